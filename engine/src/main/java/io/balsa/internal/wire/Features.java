package io.balsa.internal.wire;

/**
 * The wire version of each feature that a supported peer may lack. A peer has it if the version in its frames is at least that. The versions of
 * single fields are in {@code balsa.xml}.
 */
public final class Features {
    /** A sender is told when only its slow start holds a request back. */
    public static final int SLOW_START = 19;

    /** {@code TIMERS} entries. */
    public static final int DIVIDED_DEADLINES = 19;

    /** The feed's modes with topics. */
    public static final int TOPICS = 19;

    /** A node sends a client's messages again when it asks for that, and pauses them. */
    public static final int REPEATED_MESSAGES = 19;

    private Features() {}
}
