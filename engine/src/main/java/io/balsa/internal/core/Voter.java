package io.balsa.internal.core;

import io.balsa.codec.VoteKind;
import io.balsa.codec.VoteRequestDecoder;
import io.balsa.spi.LogEnd;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * How any node answers a request for its vote (Raft §5.2, §5.4.1), or a pre-vote (dissertation §9.6). Never while a leader
 * is in contact (§4.2.3). A vote waits here until it is durable.
 */
final class Voter {
    private final RaftState state;
    private final Map<Integer, VoteRefusal> refusals = new TreeMap<>();
    private int owedTo;
    private long owedTerm;
    private long owedCampaign;

    Voter(RaftState state) {
        this.state = state;
    }

    /**
     * Answers a pre-vote. Changes nothing: a grant says what would be, and binds nobody. While a vote is being synced there is no answer, because
     * another campaign would void that vote, and on a slow disk the next one too (Rule 76).
     *
     * @param mayYield whether this node does not insist on a campaign of its own
     * @return whether it was granted
     */
    boolean onPreVote(VoteRequestDecoder request, int from, boolean mayYield) {
        if (!state.hardState.isDurable()) {
            return false;
        }
        boolean granted = note(from, preVoteRefusal(request, mayYield));
        long term = granted ? request.term() : state.term();
        state.outbox.sendVoteReply(from, term, request.campaignId(), VoteKind.PRE_VOTE, granted);
        return granted;
    }

    /**
     * Whether a request for a real vote may move this node to the request's term. A leader that hands over wants it to, so that one may
     * (dissertation §4.2.3).
     */
    boolean mayEnterTermOf(VoteRequestDecoder request) {
        return request.term() > state.term() && (request.kind() == VoteKind.TRANSFER || !hearsLeader());
    }

    /** The vote that entering the request's term would cast: the candidate's id, or 0. */
    int voteIn(VoteRequestDecoder request, int from) {
        return mayVoteOn(request) && isUpToDate(request) ? from : 0;
    }

    /** Answers a request for a real vote, in the present term or an older one. Returns whether it was granted. */
    boolean onVote(VoteRequestDecoder request, int from) {
        boolean granted = note(from, voteRefusal(request, from));
        if (granted) {
            state.hardState.vote(from);
            owedTo = from;
            owedTerm = request.term();
            owedCampaign = request.campaignId();
        } else if (state.hardState.isDurable()) {
            state.outbox.sendVoteReply(from, state.term(), request.campaignId(), VoteKind.VOTE, false);
        }
        return granted;
    }

    /** Sends the vote owed, once it is durable. A vote of an older term is owed no more. */
    void settle() {
        if (owedTo == 0 || !state.hardState.isDurable()) {
            return;
        }
        boolean current = owedTerm == state.term() && state.hardState.votedFor() == owedTo;
        if (!current || state.outbox.sendVoteReply(owedTo, owedTerm, owedCampaign, VoteKind.VOTE, true)) {
            owedTo = 0;
        }
    }

    /** Why a pre-vote is refused; null when it is granted. */
    private @Nullable VoteRefusal preVoteRefusal(VoteRequestDecoder request, boolean mayYield) {
        if (!mayVoteOn(request)) {
            return VoteRefusal.MAY_NOT_VOTE;
        }
        if (request.term() <= state.term()) {
            return VoteRefusal.OLD_TERM;
        }
        if (!mayYield) {
            return VoteRefusal.CAMPAIGNS_ITSELF;
        }
        if (hearsLeader()) {
            return VoteRefusal.HEARS_LEADER;
        }
        return isUpToDate(request) ? null : VoteRefusal.LOG_IS_NEWER;
    }

    /** Why a vote is refused; null when it is granted. A later term than ours is one that a leader in contact kept us from entering. */
    private @Nullable VoteRefusal voteRefusal(VoteRequestDecoder request, int from) {
        int votedFor = state.hardState.votedFor();
        if (!mayVoteOn(request)) {
            return VoteRefusal.MAY_NOT_VOTE;
        }
        if (request.term() < state.term()) {
            return VoteRefusal.OLD_TERM;
        }
        if (request.term() == state.term() && votedFor == from) {
            return null;
        }
        if (request.term() == state.term() && votedFor != 0) {
            return VoteRefusal.VOTED_FOR_ANOTHER;
        }
        boolean isPledged = state.pledge.binds() && request.kind() != VoteKind.TRANSFER;
        if (request.term() > state.term() || state.leaderId() != 0 || isPledged) {
            return VoteRefusal.HEARS_LEADER;
        }
        return isUpToDate(request) ? null : VoteRefusal.LOG_IS_NEWER;
    }

    private boolean note(int candidate, @Nullable VoteRefusal refusal) {
        if (refusal == null) {
            refusals.remove(candidate);
        } else {
            refusals.put(candidate, refusal);
        }
        return refusal == null;
    }

    /** Why that candidate was refused last; null when it was not. */
    @Nullable
    VoteRefusal refusalOf(int candidate) {
        return refusals.get(candidate);
    }

    /** A candidate without a log would found a cluster (Rule 35). */
    private boolean mayVoteOn(VoteRequestDecoder request) {
        return state.own.mayVote() && (request.lastLogIndex() > 0 || state.bootstrap.isAllowed());
    }

    private boolean hearsLeader() {
        return state.leaderId() == state.nodeId || state.timer.hasContact(state.nowNs()) || state.pledge.binds();
    }

    /** Whether the candidate's log is ahead of ours, so that it will not vote for this node. */
    boolean isAheadOfUs(VoteRequestDecoder request) {
        long lastTerm = state.log.lastTerm();
        return request.lastLogTerm() > lastTerm
                || request.lastLogTerm() == lastTerm && request.lastLogIndex() > state.log.lastIndex();
    }

    private boolean isUpToDate(VoteRequestDecoder request) {
        LogEnd floor = state.floor();
        if (floor != null) {
            return floor.isReachedBy(request.lastLogTerm(), request.lastLogIndex());
        }
        long lastTerm = state.log.lastTerm();
        return request.lastLogTerm() > lastTerm
                || request.lastLogTerm() == lastTerm && request.lastLogIndex() >= state.log.lastIndex();
    }
}
