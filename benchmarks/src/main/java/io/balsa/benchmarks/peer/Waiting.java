package io.balsa.benchmarks.peer;

import java.time.Duration;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;

/** Waits for what a cluster does by itself. */
public final class Waiting {
    private static final long PAUSE_NS = 5_000_000;

    private Waiting() {}

    /** @throws IllegalStateException when it did not come true in a minute */
    public static void until(String what, BooleanSupplier condition) {
        until(what, Duration.ofMinutes(1), condition);
    }

    /** @throws IllegalStateException when it did not come true in that time */
    public static void until(String what, Duration timeout, BooleanSupplier condition) {
        long beganNs = System.nanoTime();
        while (!condition.getAsBoolean()) {
            if (System.nanoTime() - beganNs > timeout.toNanos()) {
                throw new IllegalStateException(what + " was waited for in vain, for " + timeout.toSeconds() + " s");
            }
            LockSupport.parkNanos(PAUSE_NS);
        }
    }
}
