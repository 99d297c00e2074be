package io.balsa.redis;

import io.balsa.spi.Loggers;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/** Counts refused clients and logs why. Anyone can cause these lines, so each cause is logged at most once per interval. Any thread. */
final class AccessFailures {
    private static final System.Logger LOG = Loggers.getLogger("io.balsa.server");
    private static final long INTERVAL_NS = TimeUnit.SECONDS.toNanos(10);

    private final Map<Enum<?>, Tally> byCause = new HashMap<>();
    private final long[] counts = new long[Kind.values().length];

    /** What is counted separately. */
    enum Kind {
        /** A failed handshake, a refused certificate, or the wrong choice of TLS or plain text. */
        TLS,
        PASSWORD,
        /** A limit on unauthenticated connections. */
        LIMIT
    }

    private static final class Tally {
        long nextLogNs = System.nanoTime();
        long unlogged;
    }

    /** @param cause one of a small set; a frequent cause does not hide the others */
    void report(Kind kind, Enum<?> cause, String address, String message) {
        long unlogged;
        synchronized (this) {
            counts[kind.ordinal()]++;
            Tally tally = byCause.computeIfAbsent(cause, key -> new Tally());
            long nowNs = System.nanoTime();
            if (nowNs - tally.nextLogNs < 0) {
                tally.unlogged++;
                return;
            }
            unlogged = tally.unlogged;
            tally.unlogged = 0;
            tally.nextLogNs = nowNs + INTERVAL_NS;
        }
        LOG.log(
                System.Logger.Level.WARNING,
                "refused Redis client " + address + ": " + message
                        + (unlogged == 0 ? "" : " (and " + unlogged + " more since the last such line)"));
    }

    synchronized long count(Kind kind) {
        return counts[kind.ordinal()];
    }
}
