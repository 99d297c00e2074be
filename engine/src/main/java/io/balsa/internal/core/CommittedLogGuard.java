package io.balsa.internal.core;

/**
 * Stops a node whose committed log its leader contradicts (Rule 36). Raft rules that out, so data was lost or directories were mixed, and
 * the state machine here holds a state that the cluster does not have. Without this check the node would go on serving reads from it,
 * because entries and snapshots at or below the commit index are taken for known.
 */
final class CommittedLogGuard {
    private final RaftState state;
    private int suspect;
    private long suspectTerm;

    CommittedLogGuard(RaftState state) {
        this.state = state;
    }

    /**
     * The leader of the present term says that its log has an entry with that index and term.
     *
     * @return whether that can be. The first contradiction only drops its frame, which may be damaged
     * @throws BrokenInvariantException at the second one from the same leadership
     */
    boolean admits(int leader, long index, long term) {
        if (fits(index, term)) {
            return true;
        }
        if (suspect == leader && suspectTerm == state.term()) {
            throw contradiction(leader, index, term);
        }
        suspect = leader;
        suspectTerm = state.term();
        state.observer.onDropped("contradicts the committed log");
        return false;
    }

    /** As {@link #admits}, for an entry whose checksum was verified: one contradiction is enough. */
    void require(int leader, long index, long term) {
        if (!fits(index, term)) {
            throw contradiction(leader, index, term);
        }
    }

    /** Terms never fall along a log, so they also contradict an entry that is purged here, or not committed yet. */
    private boolean fits(long index, long term) {
        long committed = nearestCommitted(index);
        long committedTerm = state.log.termAt(committed);
        return term == committedTerm
                || (index < committed ? term < committedTerm : index > committed && term > committedTerm);
    }

    private long nearestCommitted(long index) {
        return Math.clamp(index, state.log.firstIndex() - 1, state.commitIndex());
    }

    private BrokenInvariantException contradiction(int leader, long index, long term) {
        long committed = nearestCommitted(index);
        long committedTerm = state.log.termAt(committed);
        return new BrokenInvariantException("node " + state.nodeId + " stops serving: its leader, node " + leader
                + ", has entry " + index + " with term " + term + ", which contradicts entry " + committed
                + " with term " + committedTerm
                + " that is committed here. The two data directories have different histories, as after a restore, a"
                + " recovery or a loss of data on a majority. Keep a copy of this directory. To follow the cluster,"
                + " start the node with an empty one and run balsa member readmit");
    }

    /** The leader's log agrees with this one: a contradiction before was a damaged frame. */
    void onAgreed() {
        suspect = 0;
    }
}
