package io.balsa.internal.client;

/**
 * Finds requests and answers that were lost although the leader stays. When a request is overdue, the sender sends a probe. The leader answers
 * it after everything that it received before. So what is still unanswered then was lost, and a slow leader is never sent anything twice. Loop
 * thread.
 */
public final class LossProbe {
    /** Schema version of the first nodes that answer probes. */
    public static final int KNOWN_FROM = 5;

    /** The lower half of a token is never negative, so no call has the correlation id of a probe. */
    private static final long MARK = 0xFFFF_FFFFL;

    private final OpenRequests requests;

    private long checkedAtNs;
    /** Began at the last check; 0 before the first. */
    private long checkedEpoch;

    public LossProbe(OpenRequests requests) {
        this.requests = requests;
    }

    /** Whether it is time for {@link #check}. */
    public boolean isDue(long nowNs, long electionTimeoutNs) {
        return checkedEpoch == 0 || nowNs - checkedAtNs >= electionTimeoutNs / 2;
    }

    /**
     * Looks for requests that were sent before the last check, and are not answered.
     *
     * @param epoch a new one, in which nothing was sent yet
     * @return the correlation id of the probe to send, or 0 when nothing is overdue. A probe that cannot be sent is made up for by the next check
     */
    public long check(long epoch, long nowNs) {
        long covered = checkedEpoch;
        checkedEpoch = epoch;
        checkedAtNs = nowNs;
        return requests.hasSentBefore(covered) ? covered << Integer.SIZE | MARK : 0;
    }

    static boolean isProbe(long correlationId) {
        return (correlationId & MARK) == MARK;
    }

    /**
     * The leader answered a probe.
     *
     * @param firstEpoch in which requests went to this leader
     * @return false when no such probe was sent
     */
    public boolean onAnswer(long correlationId, long firstEpoch) {
        // Only the lower half of the epoch travels.
        int age = (int) checkedEpoch - (int) (correlationId >>> Integer.SIZE);
        boolean wasSent = age > 0 && age < checkedEpoch;
        if (wasSent) {
            requests.recoverSentBetween(firstEpoch, checkedEpoch - age);
        }
        return wasSent;
    }
}
