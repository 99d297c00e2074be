package io.balsa.internal.snapshot;

import org.agrona.collections.LongArrayQueue;

/** Finds the index after which a given number of bytes has been applied, counting from its own creation. Loop thread. */
final class LogGrowth {
    /** The result is precise to this fraction of the limit. */
    private static final int STEPS = 32;

    /** Pairs of the bytes that were applied up to an index, and that index. */
    private final LongArrayQueue marks = new LongArrayQueue(4 * STEPS, Long.MIN_VALUE);

    private final long maxBytes;
    private long bytes;
    private long nextMarkBytes;
    private long withinLimitFrom;

    LogGrowth(long maxBytes) {
        this.maxBytes = maxBytes;
    }

    /** So many more bytes were applied, up to that index. */
    void onApplied(long index, long moreBytes) {
        bytes += moreBytes;
        if (bytes >= nextMarkBytes) {
            marks.addLong(bytes);
            marks.addLong(index);
            nextMarkBytes = bytes + maxBytes / STEPS + 1;
        }
        while (!marks.isEmpty() && bytes - marks.peekLong() >= maxBytes) {
            marks.removeLong();
            withinLimitFrom = marks.removeLong() + 1;
        }
    }

    /** A log that begins before this index exceeds the limit. */
    long withinLimitFrom() {
        return withinLimitFrom;
    }
}
