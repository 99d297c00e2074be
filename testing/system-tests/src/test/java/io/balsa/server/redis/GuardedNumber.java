package io.balsa.server.redis;

import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;

/** A number that several raise, each in two steps. It refuses whoever comes with a lower token than another. */
final class GuardedNumber {
    static final long REFUSED = -1;

    private final Map<Long, String> holders = new HashMap<>();
    private final Set<Long> shared = new HashSet<>();
    private long highest;
    private long value;
    private long written;
    private long refused;

    synchronized long read(String holder, long token) {
        String other = holders.put(token, holder);
        if (other != null) {
            shared.add(token);
        }
        return isAllowed(token) ? value : REFUSED;
    }

    synchronized long write(long token, long next) {
        if (!isAllowed(token)) {
            return REFUSED;
        }
        value = next;
        written++;
        return value;
    }

    private boolean isAllowed(long token) {
        highest = Math.max(highest, token);
        if (token < highest) {
            refused++;
        }
        return token == highest;
    }

    synchronized long value() {
        return value;
    }

    synchronized long written() {
        return written;
    }

    /** How often somebody came too late. */
    synchronized long refused() {
        return refused;
    }

    /** Tokens that were given out twice. */
    synchronized Set<Long> shared() {
        return Set.copyOf(shared);
    }

    synchronized Set<String> holders() {
        return Set.copyOf(holders.values());
    }
}
