package io.balsa.internal.core;

import io.balsa.api.RoleName;
import io.balsa.internal.membership.Quorum;
import org.jspecify.annotations.Nullable;

/** Why a node campaigns or does not, and why it refused others its vote: for people who look at it. Read by the loop thread. */
public final class Candidacy {
    private final RaftState state;
    private final Roles roles;

    Candidacy(RaftState state, Roles roles) {
        this.state = state;
        this.roles = roles;
    }

    /** How long it still waits for word from a leader before it campaigns, by its own clock; never below 0. */
    public long patienceNs() {
        return state.timer.leftNs(state.nowNs());
    }

    /** Whether it campaigns when its patience ends. */
    public boolean isPossible() {
        return state.mayCampaign();
    }

    /** Whether it is a candidate that only asks for pre-votes, and so has not begun a new term. */
    public boolean isPreVote() {
        return roles.present() == RoleName.CANDIDATE && roles.candidate.isPreVote();
    }

    /** Whether a majority of the latest known configuration has not fallen silent. Allocates. */
    public boolean isMajorityReachable() {
        return new Quorum(state.contacts.latest()).reached(id -> state.isSilent(id) ? 0 : 1) >= 1;
    }

    /** Whether its vote counts: the others know its data directory. */
    public boolean mayVote() {
        return state.own.mayVote();
    }

    /** Why it refused that candidate when it was asked last; null when it granted, or was not asked in this life. */
    public @Nullable VoteRefusal refusalOf(int candidate) {
        return roles.voter.refusalOf(candidate);
    }
}
