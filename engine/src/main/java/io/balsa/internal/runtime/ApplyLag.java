package io.balsa.internal.runtime;

import org.agrona.collections.LongArrayQueue;

/**
 * How long the oldest stored entry has waited for the state machine. It is measured by this node's clock, because the times of entries
 * would count an idle hour as a lag. Loop thread.
 */
final class ApplyLag {
    /** Marks are this part of the lag apart, so that their number grows only with its logarithm. */
    private static final int RESOLUTION = 32;

    /** Oldest first: an index that is not applied yet, and when it was found stored. */
    private final LongArrayQueue indexes = new LongArrayQueue();

    private final LongArrayQueue timesNs = new LongArrayQueue();
    private long newestIndex;
    private long newestAtNs;

    /** A few times a second. */
    void sample(long storedIndex, long appliedIndex, long nowNs) {
        long lagNs = ns(appliedIndex, nowNs);
        boolean isDue = indexes.isEmpty() || (storedIndex > newestIndex && nowNs - newestAtNs >= lagNs / RESOLUTION);
        if (isDue && storedIndex > appliedIndex) {
            newestIndex = storedIndex;
            newestAtNs = nowNs;
            indexes.addLong(storedIndex);
            timesNs.addLong(nowNs);
        }
    }

    long ns(long appliedIndex, long nowNs) {
        while (!indexes.isEmpty() && indexes.peekLong() <= appliedIndex) {
            indexes.pollLong();
            timesNs.pollLong();
        }
        return indexes.isEmpty() ? 0 : nowNs - timesNs.peekLong();
    }
}
