package io.balsa.redis.script;

/** Something that counts as a script's memory for as long as the script can reach it. */
abstract class HeapObject {
    /** The mark of what all runs share. It is never counted, so no run writes to it. */
    static final int SHARED = -1;

    /** The last {@link Census} that counted it, or {@link #SHARED}. */
    int mark;

    /** Bytes of the Java heap that it takes, approximately, including its boxed numbers. */
    abstract long size();

    /** Adds what it refers to. */
    void trace(Census census) {}
}
