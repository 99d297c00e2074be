package io.balsa.journal.errors;

import io.balsa.spi.CarrierSafeLogger;
import java.util.concurrent.TimeUnit;

/** A warning about an operation that is retried many times a second. It is logged at once, and then at most once a minute. Any thread but the loop. */
public final class RepeatedWarning {
    private static final long INTERVAL_NS = TimeUnit.MINUTES.toNanos(1);

    private final System.Logger log;
    private final String text;
    private long nextNs = System.nanoTime();

    /** @param text what failed and what follows from it; the cause is appended */
    public RepeatedWarning(Class<?> source, String text) {
        this.log = new CarrierSafeLogger(source.getName());
        this.text = text;
    }

    public void report(Throwable cause) {
        if (isDue()) {
            log.log(System.Logger.Level.WARNING, text + ": " + FileErrors.describe(cause));
        }
    }

    private synchronized boolean isDue() {
        long nowNs = System.nanoTime();
        if (nowNs - nextNs < 0) {
            return false;
        }
        nextNs = nowNs + INTERVAL_NS;
        return true;
    }
}
