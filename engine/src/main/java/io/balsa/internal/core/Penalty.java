package io.balsa.internal.core;

import io.balsa.config.RaftConfig;
import io.balsa.spi.Backoff;

/** A time for which a member ranks lower. It doubles with each repetition, so that the lead cannot go round in circles (Rule 75). */
final class Penalty {
    /** The first penalty for a lost leadership, in priority delays. Commands have waited by then, so it is long. */
    static final int LOST_LEAD_DELAYS = 4;

    /** A member has led well once it was the leader for so many times its last penalty. */
    private static final int PROBATION_PENALTIES = 8;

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
        if (leftNs(nowNs) > 0) {
            endNs = nowNs + lengthNs;
        } else {
            escalate(nowNs);
        }
    }

    /** Also doubles one that is still running. */
    void escalate(long nowNs) {
        lengthNs = Backoff.after(lengthNs, firstNs, firstNs << MOST_DOUBLINGS);
        endNs = nowNs + lengthNs;
    }

    /** The member has led without a fault for so long, which may start the count anew. */
    void onLedFor(long ns) {
        if (ns > PROBATION_PENALTIES * lengthNs) {
            clear();
        }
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
