package io.balsa.spi;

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

    /** As {@link System#getLogger(String)}. */
    public static System.Logger getLogger(String name) {
        return NESTED == null ? System.getLogger(name) : NESTED.getLogger(name, Loggers.class.getModule());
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
}
