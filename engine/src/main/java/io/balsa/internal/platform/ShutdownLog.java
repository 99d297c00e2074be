package io.balsa.internal.platform;

import io.balsa.spi.HelperThreads;
import java.util.concurrent.CountDownLatch;

/** Writes the last lines of a node, a client or a process. They should appear before the exit, but a blocked log must not prevent it. */
public final class ShutdownLog {
    private static final long TIMEOUT_NS = 2_000_000_000;

    private ShutdownLog() {}

    /** Runs {@code line} on another thread, and waits a bounded time for it. */
    public static void write(Runnable line) {
        CountDownLatch written = new CountDownLatch(1);
        Runnable writer = () -> {
            try {
                line.run();
            } finally {
                written.countDown();
            }
        };
        try {
            HelperThreads.create("balsa-last-line", writer).start();
        } catch (OutOfMemoryError noThread) {
            writer.run();
        }
        Interrupts.await(written, TIMEOUT_NS);
    }
}
