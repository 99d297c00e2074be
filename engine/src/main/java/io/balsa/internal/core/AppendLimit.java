package io.balsa.internal.core;

/** What keeps a leader's core from sending more entries to a member. */
public enum AppendLimit {
    WINDOW_MESSAGES,
    WINDOW_BYTES,
    /** The entries are being read. */
    JOURNAL,
    /** Nothing, so it is the link or the time of the loop. */
    NONE
}
