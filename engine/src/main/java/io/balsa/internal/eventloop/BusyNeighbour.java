package io.balsa.internal.eventloop;

import io.balsa.spi.Backoff;

/**
 * Whether a loop shares its processor with a thread that does not give it back: a compiler, or another program. A yield to such a thread
 * costs its whole slice, some 3 ms, whereas the kernel runs a sleeper as soon as a datagram wakes it. So a loop that loses one slice after
 * the other sleeps instead of yielding for a while, and for twice as long each time that it finds the neighbour still there. Loop thread.
 */
final class BusyNeighbour {
    /** Other loops give the processor back sooner. */
    static final long SLICE_NS = 1_000_000;

    /** Lost slices with so many yields between them are pauses of the machine. Sleep would not help, and costs half the speed. */
    static final int YIELDS_APART = 8;

    static final long SHORTEST_NS = 8_000_000;
    static final long LONGEST_NS = 1_000_000_000;

    private int yieldsSinceLoss = YIELDS_APART;
    private final Backoff avoided = new Backoff(SHORTEST_NS, LONGEST_NS);

    /** The loop yielded, and was away between these two times. */
    void onYield(long fromNs, long toNs) {
        if (toNs - fromNs < SLICE_NS) {
            yieldsSinceLoss = Math.min(yieldsSinceLoss + 1, YIELDS_APART);
            return;
        }
        if (yieldsSinceLoss < YIELDS_APART) {
            avoided.failed(toNs);
        } else {
            avoided.reset();
        }
        yieldsSinceLoss = 0;
    }

    /** Whether the loop is to sleep instead of yielding. */
    boolean isNear(long nowNs) {
        return !avoided.isDue(nowNs);
    }
}
