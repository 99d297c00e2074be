package io.balsa.spi;

import java.util.ResourceBundle;
import org.jspecify.annotations.Nullable;

/**
 * A logger for code that a host's shard calls, such as the transport and the journal. A group that waits for the lock of a log appender can go
 * on only when its shard runs it, so a shard that queued behind it would wait forever. On a shard, and on all other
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
