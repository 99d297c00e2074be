package io.balsa.core;

import io.balsa.config.RaftConfig;

/** A time for which a member ranks as slow. It doubles with each repetition, so that the lead cannot go round in circles (Rule 75). */
final class Penalty {
    private static final int LEAST_TIMEOUTS = 4;
    private static final int MOST_DOUBLINGS = 8;

    private final long firstNs;
    private long lengthNs;
    private long endNs;

    /** @param delays the first length, in priority delays */
    Penalty(RaftConfig config, int delays) {
        firstNs = Math.max(delays * config.changes().priorityDelayNs(), LEAST_TIMEOUTS * config.electionTimeoutNs());
    }

    /** One that is still running only starts again. */
    void impose(long nowNs) {
        lengthNs = leftNs(nowNs) > 0 ? lengthNs : Math.clamp(2 * lengthNs, firstNs, firstNs << MOST_DOUBLINGS);
        endNs = nowNs + lengthNs;
    }

    void clear() {
        lengthNs = 0;
    }

    /** Of the last one, also when it has run out; 0 once it is cleared. */
    long lengthNs() {
        return lengthNs;
    }

    long leftNs(long nowNs) {
        return lengthNs == 0 ? 0 : Math.max(0, endNs - nowNs);
    }
}
