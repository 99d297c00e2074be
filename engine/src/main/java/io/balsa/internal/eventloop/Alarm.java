package io.balsa.internal.eventloop;

import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Tells a loop that some milliseconds have passed, for the price of reading a flag. Reading the clock costs as much as a cheap command. A helper
 * thread clears the flag, and sleeps while it is not set. Without such a thread, as in the simulator, it is never set, and the loop reads its clock.
 *
 * <p>Each wake-up of that thread takes a processor from a busy loop. So it clears the flag no more often than the loop needs, and goes on
 * by itself while the loop keeps setting it.
 */
public final class Alarm {
    private static final long LEAST_DELAY_NS = 10_000_000;

    private volatile @Nullable Thread keeper;
    private volatile boolean isPending;

    /** Whether the keeper will clear the flag without being woken. */
    private volatile boolean isTicking;

    private final QueryWatch queries = new QueryWatch(() -> LockSupport.unpark(keeper));

    /** The same thread keeps it. */
    public QueryWatch queries() {
        return queries;
    }

    /** Sets the alarm, unless it is pending. Loop thread. */
    void set() {
        if (!isPending && keeper instanceof Thread thread) {
            isPending = true;
            if (!isTicking) {
                LockSupport.unpark(thread);
            }
        }
    }

    /** Whether it was set and has not gone off. Loop thread. */
    boolean isPending() {
        return isPending;
    }

    /**
     * Lets the alarm go off whenever it is due, for about that long. One helper thread, which must be unparked when it {@code hasEnded}.
     *
     * @param shareNs the longest time that one kind of work may take in a turn
     */
    public void keep(long forNs, long shareNs, BooleanSupplier hasEnded) {
        long delayNs = Math.max(LEAST_DELAY_NS, shareNs);
        keeper = Thread.currentThread();
        long untilNs = System.nanoTime() + forNs;
        for (long leftNs = forNs; leftNs > 0 && !hasEnded.getAsBoolean(); leftNs = untilNs - System.nanoTime()) {
            if (isTicking || isPending) {
                isTicking = true;
                LockSupport.parkNanos(this, Math.min(delayNs, queries.sleepNs()));
                if (isPending) {
                    isPending = false;
                } else {
                    isTicking = false;
                }
            } else {
                LockSupport.parkNanos(this, Math.min(leftNs, queries.sleepNs()));
            }
            queries.check(System.nanoTime());
        }
    }
}
