package io.balsa.typed.internal.binary;

/** What a codec is for, which decides how strictly it decodes. */
public enum Purpose {
    /** Accepts only canonical bytes, and no null. */
    REQUEST,
    /** Skips unknown components. */
    REPLY,
    /** Skips only components that were removed on purpose. */
    STATE
}
