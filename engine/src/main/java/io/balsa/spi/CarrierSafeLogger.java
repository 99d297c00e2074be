package io.balsa.spi;

import java.util.ResourceBundle;
import org.jspecify.annotations.Nullable;

/**
 * A logger for code that a host's shard calls, such as the transport and the journal. A group that waits for the lock of a log appender can go
 * on only when its shard runs it, so a shard that queued behind it would wait forever. On a shard the line is therefore written by another thread.
 *
 * @hidden Internal, not part of the API.
 */
public final class CarrierSafeLogger implements System.Logger {
    private static final ThreadLocal<Boolean> IS_CARRIER = ThreadLocal.withInitial(() -> false);

    private final System.Logger delegate;

    public CarrierSafeLogger(String name) {
        delegate = System.getLogger(name);
    }

    /** The calling thread is the carrier of groups from now on. */
    public static void markCarrier() {
        IS_CARRIER.set(true);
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
        if (!IS_CARRIER.get()) {
            line.run();
        } else if (isLoggable(level)) {
            Thread.startVirtualThread(line);
        }
    }
}
