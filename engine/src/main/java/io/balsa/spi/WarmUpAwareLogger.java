package io.balsa.spi;

import java.util.ResourceBundle;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;

/**
 * A logger for code that also runs in the throwaway clusters of a warm-up. Their members are paused and stopped on purpose, so on their threads
 * everything below {@code ERROR} becomes {@code DEBUG}. Real nodes in the same process log as usual.
 *
 * @hidden Internal, not part of the API.
 */
public final class WarmUpAwareLogger implements System.Logger {
    /** Inherited by the threads of a warm-up. False after it, because a thread of a shared pool may have begun there. */
    private static final InheritableThreadLocal<AtomicBoolean> IS_WARMING_UP = new InheritableThreadLocal<>();

    private final System.Logger delegate;

    public WarmUpAwareLogger(String name) {
        delegate = Loggers.getLogger(name);
    }

    /** Runs a warm-up on this thread, and on those that it starts. */
    public static void quietly(Runnable warmUp) {
        AtomicBoolean isRunning = new AtomicBoolean(true);
        IS_WARMING_UP.set(isRunning);
        try {
            warmUp.run();
        } finally {
            isRunning.set(false);
            IS_WARMING_UP.remove();
        }
    }

    private static Level effective(Level level) {
        AtomicBoolean isWarmingUp = IS_WARMING_UP.get();
        boolean isQuiet = isWarmingUp != null && isWarmingUp.get();
        return isQuiet && (level == Level.INFO || level == Level.WARNING) ? Level.DEBUG : level;
    }

    @Override
    public String getName() {
        return delegate.getName();
    }

    @Override
    public boolean isLoggable(Level level) {
        return delegate.isLoggable(effective(level));
    }

    @Override
    public void log(
            Level level, @Nullable ResourceBundle bundle, @Nullable String message, @Nullable Throwable thrown) {
        delegate.log(effective(level), bundle, message, thrown);
    }

    @Override
    public void log(
            Level level, @Nullable ResourceBundle bundle, @Nullable String format, Object @Nullable ... parameters) {
        delegate.log(effective(level), bundle, format, parameters);
    }
}
