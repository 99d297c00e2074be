package io.balsa.internal.core;

/**
 * How long a member takes to answer an append: one is timed at a time, and the newest weighs an eighth, as in TCP (RFC 6298). A member
 * answers when what it acknowledges is durable, so its disk is in it.
 */
final class RoundTrip {
    private long timedId;
    private long sentAtNs;
    private long smoothedNs = -1;
    private long shortestNs = Long.MAX_VALUE;

    /** A leadership begins, and its requests are numbered anew. */
    void reset() {
        timedId = 0;
        smoothedNs = -1;
        shortestNs = Long.MAX_VALUE;
    }

    void onSent(long requestId, long nowNs) {
        if (timedId == 0) {
            timedId = requestId;
            sentAtNs = nowNs;
        }
    }

    /**
     * A later reply stands in for one that was lost, or that was left out because one answered for a whole turn.
     *
     * @return whether it answers what was timed, or something that left later: then {@link #sentAtNs} is when that left at the earliest
     */
    boolean onReply(long replyTo, long nowNs) {
        if (timedId == 0 || replyTo < timedId) {
            return false;
        }
        long tookNs = nowNs - sentAtNs;
        smoothedNs = smoothedNs < 0 ? tookNs : smoothedNs + (tookNs - smoothedNs) / 8;
        shortestNs = Math.min(shortestNs, tookNs);
        timedId = 0;
        return true;
    }

    /** When the append left that is timed, or was timed last. */
    long sentAtNs() {
        return sentAtNs;
    }

    /** Of this leadership; {@link Long#MAX_VALUE} when not known. */
    long shortestNs() {
        return shortestNs;
    }

    /** -1 when not known. */
    long smoothedNs() {
        return smoothedNs;
    }
}
