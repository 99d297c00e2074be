package io.balsa.internal.client;

import io.balsa.spi.ArrayCost;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Counts the results that have arrived and wait for their callers: for a thread that completes futures, or for their turn in a stream or in
 * the ordered delivery. The loop cannot wait for a slow caller, so beyond the limit it drops further results. Any thread.
 */
final class WaitingResults {
    /** Of all nodes, groups and clients, because they share the heap. */
    static final WaitingResults OF_THIS_JVM =
            new WaitingResults(Runtime.getRuntime().maxMemory() / 4);

    /** For a simulated process, which can end without delivering its results. */
    static final WaitingResults UNLIMITED = new WaitingResults(Long.MAX_VALUE);

    /** A result up to this length takes no more than its call, which {@code max-pending-calls} limits. */
    private static final int SHORT_LENGTH = 256;

    private final long limit;
    private final AtomicLong bytes = new AtomicLong();

    private WaitingResults(long limit) {
        this.limit = limit;
    }

    boolean hasRoomFor(int length) {
        return length <= SHORT_LENGTH || bytes.get() < limit;
    }

    void add(int length) {
        if (length > SHORT_LENGTH) {
            bytes.addAndGet(ArrayCost.of(length));
        }
    }

    void remove(int length) {
        if (length > SHORT_LENGTH) {
            bytes.addAndGet(-ArrayCost.of(length));
        }
    }
}
