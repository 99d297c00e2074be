package io.balsa.internal.core;

import io.balsa.codec.AppendEntriesDecoder;
import io.balsa.internal.wire.SilentMembers;

/**
 * Whether the links of a follower work, for {@link Participation}. A reply that was sent may never arrive, so only the leader can say that it
 * hears this member. The leader also says which voters it hears, which distinguishes a broken link to a voter from a voter that is down.
 */
final class Reachability {
    /** Election timeouts without a reply after which a leader reports a member as silent. */
    static final int SILENT_TIMEOUTS = 2;

    /** A voter that returns may reach the leader first. The failure detector probes it once in an election timeout. */
    private static final int CUT_OFF_TIMEOUTS = 3;

    private final RaftState state;

    /** Of the newest append, because appends can overtake each other. */
    private long term;

    private long requestId;
    private long silentMembers;

    private boolean missesVoter;
    private long missesSinceNs;

    Reachability(RaftState state) {
        this.state = state;
    }

    /** An append of the present term. */
    void onAppend(AppendEntriesDecoder append) {
        boolean isNewest = append.term() != term || append.requestId() > requestId;
        if (isNewest && state.outbox.hasRoomForSilentMembers(append.framesLength())) {
            term = append.term();
            requestId = append.requestId();
            silentMembers = SilentMembers.of(append);
        }
    }

    /** Once a turn. */
    void poll() {
        boolean misses = hasReport() && missesVoterThatLeaderHears();
        missesSinceNs = misses && missesVoter ? missesSinceNs : state.nowNs();
        missesVoter = misses;
    }

    private boolean hasReport() {
        return term != 0 && term == state.term();
    }

    private boolean missesVoterThatLeaderHears() {
        int[] voters = state.quorum().voters();
        for (int i = 0; i < voters.length; i++) {
            if ((silentMembers & SilentMembers.voter(i)) == 0 && state.isSilent(voters[i])) {
                return state.quorum().isVoter(state.nodeId);
            }
        }
        return false;
    }

    /** Whether the leader does not get this member's replies. */
    boolean isUnheard() {
        return hasReport() && state.leaderId() != 0 && (silentMembers & SilentMembers.RECEIVER) != 0;
    }

    /** Whether this voter does not hear another one that runs, so that the two could not elect the next leader. */
    boolean isCutOffFromVoter() {
        return missesVoter && state.nowNs() - missesSinceNs > CUT_OFF_TIMEOUTS * state.config.electionTimeoutNs();
    }
}
