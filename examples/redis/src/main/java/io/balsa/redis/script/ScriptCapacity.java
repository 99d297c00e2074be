package io.balsa.redis.script;

import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicLong;

/** The memory and the processors that all running scripts of a node share. Any thread. */
public final class ScriptCapacity {
    /** The last eighth of the memory is only for runs up to this size, so that a script out of control does not fail the ordinary ones. */
    private static final long SMALL_RUN = 256 << 10;

    private final long memoryBytes;
    private final AtomicLong reserved = new AtomicLong();
    private final Semaphore processors;

    /**
     * @param memoryBytes that all scripts together may hold
     * @param processors  how many long-running scripts may compute at a time
     */
    public ScriptCapacity(long memoryBytes, int processors) {
        this.memoryBytes = memoryBytes;
        this.processors = new Semaphore(processors, true);
    }

    long memoryBytes() {
        return memoryBytes;
    }

    /** Bytes that running scripts have reserved. */
    long reservedBytes() {
        return reserved.get();
    }

    /**
     * Reserves more, or returns memory when {@code bytes} is negative, which always succeeds.
     *
     * @param runBytes that the run has reserved so far
     */
    boolean reserve(long bytes, long runBytes) {
        long limit = bytes <= SMALL_RUN - runBytes ? memoryBytes : memoryBytes - memoryBytes / 8;
        long before;
        do {
            before = reserved.get();
            if (bytes > 0 && bytes > limit - before) {
                return false;
            }
        } while (!reserved.compareAndSet(before, before + bytes));
        return true;
    }

    Semaphore processors() {
        return processors;
    }
}
