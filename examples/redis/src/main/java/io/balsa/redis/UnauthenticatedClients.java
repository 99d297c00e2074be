package io.balsa.redis;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Bounds the number and the age of connections that have yet to complete their handshake or to authenticate. At the limit, a new
 * connection waits for a place, so a burst of real clients is only slowed down. It takes the place of the oldest once that has used a
 * tenth of its time, so silent connections cannot lock others out. Any thread.
 */
final class UnauthenticatedClients {
    private final AccessConfig config;
    private final AccessFailures failures;

    /** When each was added, oldest first. */
    private final LinkedHashMap<Connection, Long> sinceNs = new LinkedHashMap<>();

    /** Why a connection is closed. */
    enum Limit {
        COUNT,
        TIME,
        BYTES
    }

    UnauthenticatedClients(AccessConfig config, AccessFailures failures) {
        this.config = config;
        this.failures = failures;
    }

    /** Adds a new connection once there is a place for it. */
    void admit(Connection connection) throws InterruptedException {
        Connection evicted = takePlace(connection);
        if (evicted != null) {
            close(
                    evicted,
                    Limit.COUNT,
                    "it has not authenticated, and another client needs its place (balsa.server.max-unauthenticated)");
        }
    }

    private synchronized @Nullable Connection takePlace(Connection connection) throws InterruptedException {
        Connection evicted = null;
        while (evicted == null && !sinceNs.containsKey(connection) && sinceNs.size() >= config.maxUnauthenticated()) {
            long leftNs = sinceNs.firstEntry().getValue() + config.authenticationTimeoutNs() / 10 - System.nanoTime();
            if (leftNs > 0) {
                TimeUnit.NANOSECONDS.timedWait(this, leftNs);
            } else {
                evicted = sinceNs.pollFirstEntry().getKey();
            }
        }
        add(connection);
        return evicted;
    }

    /** Adds a connection that is no longer authenticated, even beyond the limit. Idempotent. */
    synchronized void add(Connection connection) {
        if (!connection.isClosed()) {
            sinceNs.putIfAbsent(connection, System.nanoTime());
        }
    }

    synchronized void remove(Connection connection) {
        if (sinceNs.remove(connection) != null) {
            notifyAll();
        }
    }

    synchronized int count() {
        return sinceNs.size();
    }

    void closeExpired(long nowNs) {
        for (Connection connection : takeExpired(nowNs)) {
            close(connection, Limit.TIME, "it did not authenticate within balsa.server.authentication-timeout");
        }
    }

    private synchronized List<Connection> takeExpired(long nowNs) {
        List<Connection> expired = new ArrayList<>();
        for (Map.Entry<Connection, Long> entry : sinceNs.entrySet()) {
            if (nowNs - entry.getValue() > config.authenticationTimeoutNs()) {
                expired.add(entry.getKey());
            }
        }
        expired.forEach(this::remove);
        return expired;
    }

    private void close(Connection connection, Limit limit, String why) {
        // It may have authenticated a moment ago.
        if (!connection.isAuthenticated()) {
            failures.report(AccessFailures.Kind.LIMIT, limit, connection.session().remoteAddress, why);
            connection.close();
        }
    }
}
