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

    /** Of the whole process. Each line holds a virtual thread while the log is blocked. */
    private static final int MAX_WAITING_LINES = 10_000;

    private static final Semaphore ROOM = new Semaphore(MAX_WAITING_LINES);
    private static final AtomicLong DROPPED = new AtomicLong();

    private final System.Logger delegate;

    public CarrierSafeLogger(String name) {
        delegate = new WarmUpAwareLogger(name);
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
