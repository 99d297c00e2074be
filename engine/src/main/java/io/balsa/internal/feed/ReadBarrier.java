package io.balsa.internal.feed;

import io.balsa.internal.core.Raft;

/** Has a majority confirm a leader for one request, as for ReadIndex. Loop thread. */
final class ReadBarrier {
    /** In which the round was opened; 0 before. */
    private long term;

    private long round;

    /** For the next request. */
    void reset() {
        term = 0;
    }

    /** Only on a leader. The first call in a term asks the members. */
    boolean isPassed(Raft leader) {
        if (term != leader.term()) {
            term = leader.term();
            round = leader.openRead();
        }
        return leader.confirmedRound() >= round;
    }
}
