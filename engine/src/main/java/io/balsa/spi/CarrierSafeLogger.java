package io.balsa.spi;

import java.util.ResourceBundle;
import org.jspecify.annotations.Nullable;

/**
 * The logger for all code that a loop or its carrier may run. An appender may wait for a disk, and the loop must not. And a loop that waits for
 * the lock of an appender can go on only when its carrier runs it, so a carrier that queued behind it would wait forever. On all
 * {@link ReplicationThreads}, the line is therefore written by another thread.
 *
 * @hidden Internal, not part of the API.
 */
public final class CarrierSafeLogger implements System.Logger {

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
            Thread.startVirtualThread(line);
        }
    }
}
