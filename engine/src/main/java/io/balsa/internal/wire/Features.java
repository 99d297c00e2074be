package io.balsa.internal.wire;

/**
 * The wire version of each feature that a supported peer may lack. A peer has it if the version in its frames is at least that. The versions of
 * single fields are in {@code balsa.xml}.
 */
public final class Features {
    /** Pages of the feed that begin or end inside an index. */
    public static final int DIVIDED_PAGES = 20;

    private Features() {}
}
