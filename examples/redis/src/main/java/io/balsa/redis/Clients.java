package io.balsa.redis;

import java.util.Collection;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.atomic.AtomicInteger;

/** The connections that are open, ordered by id. Any thread. */
final class Clients {
    private final ConcurrentSkipListMap<Long, Connection> byId = new ConcurrentSkipListMap<>();
    private final AtomicInteger count = new AtomicInteger();
    private final int limit;

    Clients(int limit) {
        this.limit = limit;
    }

    /** Takes a place; false when there is none. */
    boolean reserve() {
        if (count.incrementAndGet() > limit) {
            count.decrementAndGet();
            return false;
        }
        return true;
    }

    /** Gives a place back that no connection took. */
    void release() {
        count.decrementAndGet();
    }

    void add(Connection connection) {
        byId.put(connection.session().id, connection);
    }

    void remove(Connection connection) {
        if (byId.remove(connection.session().id) != null) {
            count.decrementAndGet();
        }
    }

    Collection<Connection> all() {
        return byId.values();
    }

    /** How many have sent requests without TLS. */
    long plainText() {
        return all().stream().filter(Connection::isPlainText).count();
    }

    /** Most at a time. */
    int limit() {
        return limit;
    }

    int count() {
        return count.get();
    }
}
