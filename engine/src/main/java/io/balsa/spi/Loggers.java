package io.balsa.spi;

import java.util.Arrays;
import java.util.ResourceBundle;
import java.util.ServiceConfigurationError;
import java.util.ServiceLoader;
import org.jspecify.annotations.Nullable;

/**
 * Finds the application's logging. The JDK looks for a {@link System.LoggerFinder} only on the system class path, so it misses a bridge
 * that is nested in an executable jar or a web application. It then uses {@code java.util.logging}, which drops what is logged at shutdown.
 *
 * @hidden Internal, not part of the API.
 */
public final class Loggers {
    private static final System.@Nullable LoggerFinder NESTED = nested();

    private Loggers() {}

    /** As {@link System#getLogger(String)}, but the backend gets every line and exception with {@linkplain LogText escapes}. */
    public static System.Logger getLogger(String name) {
        return new Escaping(
                NESTED == null ? System.getLogger(name) : NESTED.getLogger(name, Loggers.class.getModule()));
    }

    private static System.@Nullable LoggerFinder nested() {
        ClassLoader own = Loggers.class.getClassLoader();
        if (ClassLoader.getSystemClassLoader().equals(own)) {
            return null;
        }
        try {
            return ServiceLoader.load(System.LoggerFinder.class, own)
                    .findFirst()
                    .orElse(null);
        } catch (ServiceConfigurationError | LinkageError e) {
            System.getLogger("io.balsa").log(System.Logger.Level.WARNING, "the logging bridge cannot be loaded", e);
            return null;
        }
    }

    private record Escaping(System.Logger backend) implements System.Logger {
        @Override
        public String getName() {
            return backend.getName();
        }

        @Override
        public boolean isLoggable(Level level) {
            return backend.isLoggable(level);
        }

        @Override
        public void log(
                Level level, @Nullable ResourceBundle bundle, @Nullable String message, @Nullable Throwable thrown) {
            if (isLoggable(level)) {
                backend.log(level, bundle, escape(message), thrown == null ? null : LogText.escape(thrown));
            }
        }

        @Override
        public void log(
                Level level,
                @Nullable ResourceBundle bundle,
                @Nullable String format,
                Object @Nullable ... parameters) {
            if (isLoggable(level)) {
                backend.log(level, bundle, escape(format), parameters == null ? null : escapeAll(parameters));
            }
        }

        /** Numbers stay numbers, because the format may say how to print them. */
        private static Object[] escapeAll(Object[] parameters) {
            return Arrays.stream(parameters)
                    .map(value -> value instanceof Number ? value : escape(value))
                    .toArray();
        }

        private static String escape(@Nullable Object value) {
            return LogText.escape(String.valueOf(value));
        }
    }
}
