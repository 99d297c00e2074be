package io.balsa.internal.cli;

import io.balsa.internal.platform.ShutdownLog;
import java.time.Duration;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;

/**
 * Closes a node or host when the process is told to end, and ends the process without it when closing takes too long: whatever hangs
 * then, the journal recovers from a process that was killed.
 */
public final class StopOnSignal {
    private static final int HALTED = 1;

    private StopOnSignal() {}

    public static void install(Runnable close, Duration limit) {
        Runtime.getRuntime().addShutdownHook(new Thread(() -> close(close, limit), "balsa-stop"));
    }

    /** Closes on this thread, and halts the JVM after the limit. */
    public static void close(Runnable close, Duration limit) {
        CountDownLatch closed = new CountDownLatch(1);
        Thread watchdog = new Thread(() -> haltUnless(closed, limit), "balsa-stop-limit");
        watchdog.setDaemon(true);
        watchdog.start();
        close.run();
        closed.countDown();
    }

    private static void haltUnless(CountDownLatch closed, Duration limit) {
        try {
            if (!closed.await(limit.toMillis(), TimeUnit.MILLISECONDS)) {
                ShutdownLog.write(() ->
                        System.err.println("balsa: closing took longer than " + limit.toSeconds() + " s; exiting now"));
                Runtime.getRuntime().halt(HALTED);
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
