package io.balsa.internal.client;

import io.balsa.spi.HelperThreads;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.LockSupport;
import org.agrona.concurrent.NanoClock;

/**
 * Wakes blocked callers whose event loop is stuck, and so cannot end their calls at the deadline, or whose outcome is held up. A timed park of a virtual thread schedules
 * and cancels a JDK timer, which costs more than replicating a command. So callers park without a timeout, and one thread checks the
 * deadlines of the whole process. That is a platform thread, because a caller may keep the last carrier. It ends when no caller is blocked. Thread safe.
 */
final class Watchdog {
    private static final long INTERVAL_NS = 250_000_000;

    private static final Map<Thread, Deadline> PARKED = new ConcurrentHashMap<>();
    private static final AtomicBoolean IS_RUNNING = new AtomicBoolean();

    private record Deadline(Waiter waiter, NanoClock clock, long atNs) {
        boolean hasPassed() {
            return waiter.isResolved() || clock.nanoTime() - atNs >= 0;
        }
    }

    private Watchdog() {}

    /** Parks the current thread until it is unparked or interrupted, or shortly after the deadline. May return spuriously. */
    static void park(Waiter blocker, NanoClock clock, long deadlineNs) {
        Thread caller = Thread.currentThread();
        if (!caller.isVirtual()) {
            LockSupport.parkNanos(blocker, deadlineNs - clock.nanoTime());
            return;
        }
        try {
            PARKED.put(caller, new Deadline(blocker, clock, deadlineNs));
            if (!IS_RUNNING.get() && IS_RUNNING.compareAndSet(false, true)) {
                start();
            }
            LockSupport.park(blocker);
        } finally {
            PARKED.remove(caller);
        }
    }

    private static void start() {
        try {
            HelperThreads.create("balsa-watchdog", Watchdog::run).start();
        } catch (OutOfMemoryError noThread) {
            // The loop still ends the call, unless it is stuck. The next caller tries again.
            IS_RUNNING.set(false);
        }
    }

    private static void run() {
        boolean isNeeded = true;
        while (isNeeded) {
            try {
                LockSupport.parkNanos(INTERVAL_NS);
                PARKED.forEach(Watchdog::wakeIfOverdue);
                isNeeded = !PARKED.isEmpty() || !tryStop();
            } catch (OutOfMemoryError ignored) {
                // The parked callers have no other timeout, so the next round tries again.
            }
        }
    }

    private static void wakeIfOverdue(Thread caller, Deadline deadline) {
        if (deadline.hasPassed()) {
            LockSupport.unpark(caller);
        }
    }

    /** A caller that parks meanwhile either sees the cleared flag and starts a thread, or is seen here. */
    private static boolean tryStop() {
        IS_RUNNING.set(false);
        // isEmpty() is only an estimate during updates.
        return !PARKED.keySet().iterator().hasNext() || !IS_RUNNING.compareAndSet(false, true);
    }
}
