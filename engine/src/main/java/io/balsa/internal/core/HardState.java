package io.balsa.internal.core;

/**
 * Term and vote (Raft Figure 2, "persistent state"): written together, once, and durable before any message leaves that
 * depends on them.
 */
final class HardState {
    private final RaftLog log;
    private long term;
    private int votedFor;
    private long position;
    private boolean isSyncing;
    /** Whether term or vote were written since the last poll. */
    private boolean isWritten;

    private long writtenAtNs;
    private long syncedAtNs;
    private long syncNs;

    HardState(RaftLog log, long term, int votedFor) {
        this.log = log;
        this.term = term;
        this.votedFor = votedFor;
        this.position = log.durablePosition();
    }

    long term() {
        return term;
    }

    /** Whom this node voted for in the present term; 0 for nobody. */
    int votedFor() {
        return votedFor;
    }

    /** Whether messages that speak in the present term, or of its vote, may leave. */
    boolean isDurable() {
        return log.durablePosition() >= position;
    }

    /** Times the sync of term and vote, at the end of each turn. @return whether one has just ended */
    boolean poll(long nowNs) {
        // A fast disk can finish a sync between two polls. A campaign must still count from then.
        if (isWritten && isDurable()) {
            syncedAtNs = nowNs;
            syncNs = 0;
        }
        isWritten = false;
        if (isSyncing != isDurable()) {
            return false;
        }
        isSyncing = !isSyncing;
        if (isSyncing) {
            writtenAtNs = nowNs;
        } else {
            syncedAtNs = nowNs;
            syncNs = nowNs - writtenAtNs;
        }
        return !isSyncing;
    }

    /** How long the last sync of term and vote took. */
    long syncNs() {
        return syncNs;
    }

    /** Whether term and vote are not durable yet, or have been for less than that long. */
    boolean isNewerThan(long ns, long nowNs) {
        return !isDurable() || nowNs - syncedAtNs < ns && syncedAtNs != 0;
    }

    /** Enters a later term with a vote already cast, or 0. */
    void enter(long newTerm, int newVote) {
        Check.that(newTerm > term, "the term only rises", newTerm, term);
        term = newTerm;
        votedFor = newVote;
        position = log.storeVote(newTerm, newVote);
        isWritten = true;
    }

    /** Casts the vote of the present term. */
    void vote(int candidate) {
        Check.that(votedFor == 0 || votedFor == candidate, "one vote in a term", votedFor, candidate);
        if (votedFor == 0) {
            votedFor = candidate;
            position = log.storeVote(term, candidate);
            isWritten = true;
        }
    }
}
