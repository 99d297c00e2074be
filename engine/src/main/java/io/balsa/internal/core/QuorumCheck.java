package io.balsa.internal.core;

import io.balsa.api.Member;
import io.balsa.api.Membership;
import io.balsa.internal.membership.Quorum;
import io.balsa.internal.membership.ReadRounds;
import java.util.function.IntPredicate;

/**
 * Checks that the members that answer could commit a configuration, before the leader appends it (Rule 32). A configuration is in force once
 * it is appended, so one that cannot be committed blocks the cluster, and no further change can undo it.
 */
final class QuorumCheck {
    /** In place of a member that does not count. */
    static final int NOBODY = 0;

    enum Result {
        PENDING,
        CONFIRMED,
        FAILED
    }

    private final RaftState state;
    private final ProgressTracker progress;
    private final ReadRounds rounds;

    private long round = ReadRounds.NONE;
    private long openedAtNs;

    QuorumCheck(RaftState state, ProgressTracker progress, ReadRounds rounds) {
        this.state = state;
        this.progress = progress;
        this.rounds = rounds;
    }

    /**
     * Whether a majority may answer, judged by the last election timeout. A new member that was not asked yet is assumed to answer.
     *
     * @param excluded a member that does not count, or {@link #NOBODY}
     */
    boolean isPossible(Membership next, int excluded) {
        return hasMajority(next, excluded, id -> {
            Progress peer = progress.find(id);
            return peer == null || state.nowNs() - peer.heardAtNs() <= state.config.electionTimeoutNs();
        });
    }

    /**
     * Asks all members in a round of its own, and reports whether a majority has answered that round. Earlier answers prove too little: a
     * member may have stopped a moment ago, and a new leader has heard nobody yet. Called once a turn until the result is not pending.
     */
    Result confirm(Membership next, int excluded) {
        if (round == ReadRounds.NONE) {
            round = rounds.open();
            openedAtNs = state.nowNs();
        }
        if (state.nowNs() - openedAtNs > state.config.electionTimeoutNs()) {
            return Result.FAILED;
        }
        return hasMajority(next, excluded, this::hasAnsweredRound) ? Result.CONFIRMED : Result.PENDING;
    }

    /** The next {@link #confirm} asks again. */
    void reset() {
        round = ReadRounds.NONE;
    }

    private boolean hasAnsweredRound(int id) {
        Progress peer = progress.find(id);
        return peer != null && peer.ackedRound() >= round;
    }

    private boolean hasMajority(Membership next, int excluded, IntPredicate answers) {
        Quorum quorum = new Quorum(next);
        // A sole voter needs nobody to reach it.
        boolean isAlone = quorum.voters().length == 1 && quorum.isVoter(state.nodeId);
        IntPredicate counts =
                id -> id != excluded && (isAlone || !moves(id, next)) && (id == state.nodeId || answers.test(id));
        return quorum.reached(id -> counts.test(id) ? 1 : 0) >= 1;
    }

    /** A member that moves has answered at its old address. That says nothing about the new one. */
    private boolean moves(int id, Membership next) {
        Member present = state.configurations.membership().find(id);
        Member moved = next.find(id);
        return present != null && moved != null && !present.address().equals(moved.address());
    }
}
