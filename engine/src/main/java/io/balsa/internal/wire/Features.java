package io.balsa.internal.wire;

/**
 * The wire version of each feature that a supported peer may lack. A peer has it if the version in its frames is at least that. The versions of
 * single fields are in {@code balsa.xml}.
 */
public final class Features {
    /** The feed's modes with topics. */
    public static final int TOPICS = 19;

    private Features() {}
}
