package io.balsa.spi;

import java.util.ResourceBundle;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/**
 * The logger for all code that a loop or its carrier may run. An appender may wait for a disk, and the loop must not. And a loop that waits for
 * the lock of an appender can go on only when its carrier runs it, so a carrier that queued behind it would wait forever. On all
 * {@link ReplicationThreads}, the line is therefore written by another thread.
 *
 * @hidden Internal, not part of the API.
 */
public final class CarrierSafeLogger implements System.Logger {

    /** A system property or environment variable, because all nodes and clients of a process share its log. */
    private static final String MAX_WAITING_LINES = "BALSA_LOG_MAX_WAITING_LINES";

    /** Each line holds a virtual thread while the log is blocked. */
    private static final int DEFAULT_MAX_WAITING_LINES = 10_000;

    private static final Semaphore ROOM = new Semaphore(maxWaitingLines());
    private static final AtomicLong DROPPED = new AtomicLong();

    private final System.Logger delegate;

    public CarrierSafeLogger(String name) {
        delegate = new WarmUpAwareLogger(name);
    }

    /** A wrong value is only logged, because an exception would fail the initialization of every class that has a logger. */
    private static int maxWaitingLines() {
        String value = System.getProperty(MAX_WAITING_LINES, System.getenv(MAX_WAITING_LINES));
        if (value == null || value.isBlank()) {
            return DEFAULT_MAX_WAITING_LINES;
        }
        if (value.strip().matches("[1-9][0-9]{0,8}")) {
            return Integer.parseInt(value.strip());
        }
        String error = MAX_WAITING_LINES + " is '" + value + "': set it to a number from 1 to 999999999. Using "
                + DEFAULT_MAX_WAITING_LINES;
        // This thread may be a carrier.
        Thread.startVirtualThread(
                () -> Loggers.getLogger(CarrierSafeLogger.class.getName()).log(Level.ERROR, error));
        return DEFAULT_MAX_WAITING_LINES;
    }

    @Override
    public String getName() {
        return delegate.getName();
    }

    @Override
    public boolean isLoggable(Level level) {
        return delegate.isLoggable(level);
    }

    @Override
    public void log(
            Level level, @Nullable ResourceBundle bundle, @Nullable String message, @Nullable Throwable thrown) {
        write(level, () -> delegate.log(level, bundle, message, thrown));
    }

    @Override
    public void log(
            Level level, @Nullable ResourceBundle bundle, @Nullable String format, Object @Nullable ... parameters) {
        write(level, () -> delegate.log(level, bundle, format, parameters));
    }

    private void write(Level level, Runnable line) {
        if (!ReplicationThreads.isCurrent()) {
            line.run();
        } else if (isLoggable(level)) {
            writeLater(line);
        }
    }

    private void writeLater(Runnable line) {
        if (!ROOM.tryAcquire()) {
            DROPPED.incrementAndGet();
            return;
        }
        try {
            Thread.startVirtualThread(() -> writeWaiting(line));
        } catch (OutOfMemoryError noThread) {
            ROOM.release();
            throw noThread;
        }
    }

    private void writeWaiting(Runnable line) {
        try {
            line.run();
            long dropped = DROPPED.getAndSet(0);
            if (dropped > 0) {
                delegate.log(Level.ERROR, dropped + " log lines were dropped, because the log was blocked or too slow");
            }
        } finally {
            ROOM.release();
        }
    }
}
