package io.balsa.internal.request;

import io.balsa.config.SessionConfig;
import io.balsa.internal.statemachine.Service;

/**
 * Counts the results that a replica's sessions retain against {@code balsa.sessions.max-total-result-bytes}. Exactly-once forbids dropping
 * them, so the leader admits less instead. Nothing replicated depends on it. Loop thread.
 */
final class ResultMemory {
    /** A session or group that retains no more than this is never held back. */
    private static final int SMALL_BYTES = 64 * 1024;

    private static final long DEFAULT_LIMIT = Runtime.getRuntime().maxMemory() / 4;

    /** The groups of a host share one. */
    static final class Total {
        private long bytes;

        /** Those that retain anything. */
        private int groups;
    }

    private final Total total;
    private long held;

    ResultMemory(Total total) {
        this.total = total;
    }

    /** Once a turn, and with 0 when the loop has ended. */
    void update(long retainedBytes) {
        total.bytes += retainedBytes - held;
        total.groups += Long.signum(retainedBytes) - Long.signum(held);
        held = retainedBytes;
    }

    /** From half the limit on, a session that retains much must acknowledge results before it adds more. */
    boolean admits(Service service, long session, long sequence, int count) {
        return total.bytes < limit(service.sessionConfig()) / 2
                || service.limits().staysWithin(SMALL_BYTES, session, sequence, count);
    }

    /**
     * Every session can leave its last results behind, so at the limit there are no new ones. A group that retains less than an equal share
     * is exempt.
     */
    boolean mayOpen(SessionConfig config) {
        long limit = limit(config);
        return total.bytes < limit || held <= SMALL_BYTES || held < limit / total.groups;
    }

    private static long limit(SessionConfig config) {
        long configured = config.maxTotalResultBytes();
        return configured == 0 ? DEFAULT_LIMIT : configured;
    }
}
