package io.balsa.spi;

import java.util.concurrent.ExecutorService;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;

/**
 * Protects threads from the rest of their process. Those created here ignore interrupts, which would close their files. A failure, as on a
 * full heap, either restarts the thread's work or reaches its owner, which stops the node.
 *
 * @hidden Internal, not part of the API.
 */
public final class HelperThreads {
    private static final long FIRST_PAUSE_NS = 10_000_000;
    private static final long MAX_PAUSE_NS = 5_000_000_000L;

    private HelperThreads() {}

    /** An unstarted daemon platform thread that other threads cannot interrupt. */
    public static Thread create(String name, Runnable body) {
        return new UninterruptibleThread(name, body, false);
    }

    /** Shuts down a pool of such threads. It wakes its idle ones with an interrupt. */
    public static void shutDown(ExecutorService pool) {
        UninterruptibleThread.allowingInterrupts(pool::shutdown);
    }

    /** Repeats the body until it returns, with a log line and a growing pause after each failure. A full heap could not load {@link Backoff}. */
    public static Runnable restarting(Runnable body) {
        return () -> {
            for (long pauseNs = FIRST_PAUSE_NS; ; pauseNs = Math.min(2 * pauseNs, MAX_PAUSE_NS)) {
                try {
                    body.run();
                    return;
                } catch (Throwable failure) {
                    report(failure, true);
                    pause(pauseNs);
                }
            }
        };
    }

    /**
     * For a body that must not be repeated, such as a sync.
     *
     * @param owner receives the failure on the same thread, and again for as long as it runs out of memory
     */
    public static Runnable reportingTo(Consumer<Throwable> owner, Runnable body) {
        return () -> {
            try {
                body.run();
            } catch (Throwable failure) {
                while (!tryDeliver(owner, failure)) {
                    pause(FIRST_PAUSE_NS);
                }
                report(failure, false);
            }
        };
    }

    private static boolean tryDeliver(Consumer<Throwable> owner, Throwable failure) {
        try {
            owner.accept(failure);
            return true;
        } catch (OutOfMemoryError stillFull) {
            return false;
        }
    }

    private static void report(Throwable failure, boolean restarts) {
        Thread thread = Thread.currentThread();
        try {
            // A process that exits on a full heap does so in this handler.
            Thread.UncaughtExceptionHandler handler = Thread.getDefaultUncaughtExceptionHandler();
            if (failure instanceof OutOfMemoryError && handler != null) {
                handler.uncaughtException(thread, failure);
            }
            String line = "the thread " + thread.getName() + " has failed" + (restarts ? ", and restarts: " : ": ");
            new CarrierSafeLogger("io.balsa.threads").log(System.Logger.Level.ERROR, line + failure, failure);
        } catch (Throwable ignored) {
            // The heap is still full, or the log is what failed. The thread's work matters more than this line.
        }
    }

    private static void pause(long ns) {
        try {
            Thread.interrupted();
            LockSupport.parkNanos(ns);
        } catch (OutOfMemoryError ignored) {
            // A virtual thread allocates its timer. The failed collection was a pause too.
        }
    }
}
