package io.balsa.internal.core;

import io.balsa.api.RoleName;
import io.balsa.codec.AppendEntriesDecoder;
import io.balsa.codec.BooleanType;
import io.balsa.codec.VoteKind;
import io.balsa.codec.VoteReplyDecoder;
import io.balsa.codec.VoteRequestDecoder;
import io.balsa.config.RaftConfig;
import io.balsa.internal.membership.Quorum;
import io.balsa.internal.membership.Votes;
import java.util.Map;
import java.util.TreeMap;

/**
 * Asks for votes: first whether it would win (pre-vote, dissertation §9.6), which disturbs nobody, then for real in the
 * next term (Raft §5.2). Each of the two is a campaign. Only replies to the present one count (Rule 3), and its own vote only
 * once it is durable (Rule 1).
 */
final class Candidate extends Role {
    /** A voter may have to finish one sync before it begins that of its vote. */
    private static final int SYNCS_PER_VOTE = 2;

    /** Times the stall limit: the longest sync that a campaign waits for. */
    private static final int LONGEST_SYNC_LIMITS = 4;

    private static final long UNHEARD = Long.MIN_VALUE;

    private final Quorum.Score grants = this::grantOf;
    private final Quorum.Score speeds = this::speedOf;
    /** By voter, as its answer to the pre-vote reported it. */
    private final Map<Integer, Long> syncTimesNs = new TreeMap<>();

    private final Votes votes = new Votes();
    private VoteKind kind = VoteKind.PRE_VOTE;
    private long campaignId;
    private boolean hasYielded;
    private boolean hasAskedAgain;
    private boolean isSuccessor;
    /** A removed leader that handed over to this node and was not asked for its vote yet, or 0. */
    private int predecessor;

    private Cause cause = Cause.TIMER;
    private boolean hasGranted;

    /** What began the present election. */
    private enum Cause {
        /** The regular deadline, or a handover. */
        TIMER,
        /** The leader's closed port (Rule 87). */
        HINT,
        /** A split vote after a hint. It is repeated early only once, because the network may just be slow. */
        SPLIT_VOTE
    }

    Candidate(RaftState state, Roles roles) {
        super(state, roles);
    }

    boolean isPreVote() {
        return kind == VoteKind.PRE_VOTE;
    }

    Candidate preVote() {
        return preVote(Cause.TIMER);
    }

    /** Campaigns before the election timeout. If that fails, the regular campaign still begins on time. */
    Candidate preVoteEarly() {
        return preVote(Cause.HINT);
    }

    private Candidate preVote(Cause why) {
        cause = why;
        if (roles.present() != RoleName.CANDIDATE) {
            roles.present(RoleName.CANDIDATE);
        }
        syncTimesNs.clear();
        return begin(VoteKind.PRE_VOTE);
    }

    /** The leader hands over to this node: it asks for votes at once, and of those who hear that leader too (dissertation §3.10). */
    Candidate succeed(int leader, long majoritySyncNs) {
        // There is no pre-vote whose answers would report these.
        for (int voter : state.quorum().voters()) {
            syncTimesNs.put(voter, majoritySyncNs);
        }
        cause = Cause.TIMER;
        vote();
        isSuccessor = true;
        predecessor = state.quorum().isVoter(leader) ? 0 : leader;
        return this;
    }

    private Candidate vote() {
        state.hardState.enter(state.term() + 1, state.nodeId);
        roles.present(RoleName.CANDIDATE);
        return begin(VoteKind.VOTE);
    }

    private Candidate begin(VoteKind round) {
        kind = round;
        campaignId++;
        hasYielded = false;
        hasAskedAgain = false;
        hasGranted = false;
        isSuccessor = false;
        predecessor = 0;
        state.leaderId(0);
        state.timer.forgetContact();
        votes.clear();
        if (isEarlyPreVote()) {
            state.timer.beginEarlyCampaign(state.nowNs());
        } else {
            state.resetCampaignTimer();
        }
        return this;
    }

    @Override
    Role onTick() {
        if (!state.timer.isExpired(state.nowNs())) {
            askAgainOnceOld();
            return state.timer.takeEarlyExpiry(state.nowNs()) ? onEarlyDeadline() : this;
        }
        if (awaitsSyncs()) {
            state.resetCampaignTimer();
            return this;
        }
        return state.mayCampaign() ? preVote() : roles.follower.stepDown(0);
    }

    private boolean isEarlyPreVote() {
        return cause != Cause.TIMER && isPreVote();
    }

    private Role onEarlyDeadline() {
        if (isPreVote()) {
            // The voters that refused may have the hint by now. A node that has let another go first leaves them to it.
            if (!hasGranted) {
                votes.forgetRefusals();
                state.timer.scheduleRepetition(state.nowNs());
            }
        } else if (awaitsSyncs()) {
            state.timer.scheduleRetry(state.nowNs());
        } else if (state.mayCampaign()) {
            return preVote(Cause.SPLIT_VOTE);
        }
        return this;
    }

    @Override
    void onRival() {
        if (cause == Cause.HINT && !isPreVote()) {
            state.timer.scheduleRetry(state.nowNs());
        }
    }

    /** Rule 76: a campaign lasts for the sync of its own vote, and then for those of a majority, which may be as slow. */
    private boolean awaitsSyncs() {
        long speed = state.quorum().reached(speeds);
        long syncNs = Math.max(state.hardState.syncNs(), speed == UNHEARD ? 0 : -speed);
        long allowanceNs = SYNCS_PER_VOTE * Math.min(syncNs, longestSyncNs(state.config));
        return kind == VoteKind.VOTE && state.hardState.isNewerThan(allowanceNs, state.nowNs());
    }

    static long longestSyncNs(RaftConfig config) {
        return LONGEST_SYNC_LIMITS * config.journalStallNs();
    }

    /** The negated time of a sync, so that the quorum finds the fastest majority. */
    private long speedOf(int id) {
        if (id == state.nodeId || votes.hasGranted(id)) {
            return 0;
        }
        Long syncNs = syncTimesNs.get(id);
        return syncNs == null || votes.hasRefused(id) ? UNHEARD : -syncNs;
    }

    /** Those who refused while they asked themselves yield now. */
    private void askAgainOnceOld() {
        if (kind == VoteKind.PRE_VOTE && !hasAskedAgain && !isYoung()) {
            hasAskedAgain = true;
            votes.forgetRefusals();
        }
    }

    /**
     * Of two nodes that ask at the same time one has to yield, or each would vote for itself. A node that has a majority does not
     * yield. Without one it yields to a lower id, and to a node whose vote it cannot get. Once its campaign is old it yields to
     * everybody: a node that reaches too few others to win must not keep another from winning.
     */
    @Override
    boolean yieldsTo(VoteRequestDecoder request, int from) {
        if (!isYoung() || hasYielded) {
            return true;
        }
        boolean wins = state.quorum().reached(grants) >= 1;
        boolean mayGrant = state.quorum().isVoter(from) && !votes.hasRefused(from) && !roles.voter.isAheadOfUs(request);
        return !wins && (from < state.nodeId || !mayGrant);
    }

    @Override
    void onPreVoteGranted() {
        hasYielded |= isYoung();
        hasGranted = true;
    }

    private boolean isYoung() {
        return kind == VoteKind.PRE_VOTE && state.timer.isCampaignYoung(state.nowNs());
    }

    @Override
    Role onAppendOfTerm(AppendEntriesDecoder append, int from) {
        return roles.follower.stepDown(from).onAppendOfTerm(append, from);
    }

    @Override
    Role onVoteReplyOfTerm(VoteReplyDecoder reply, int from) {
        boolean present = reply.campaignId() == campaignId && reply.kind() == kind;
        if (reply.kind() == VoteKind.PRE_VOTE && state.quorum().isVoter(from)) {
            syncTimesNs.put(from, Math.max(0, reply.syncNs()));
        }
        if (present && state.quorum().isVoter(from)) {
            if (reply.granted() == BooleanType.TRUE && reply.term() == soughtTerm()) {
                votes.onGranted(from);
            } else {
                votes.onRefused(from);
            }
        }
        return this;
    }

    @Override
    Role acknowledge() {
        roles.voter.settle();
        ask();
        if (state.quorum().reached(grants) < 1 || hasYielded && isYoung()) {
            return this;
        }
        if (kind == VoteKind.VOTE) {
            syncTimesNs.clear();
            return roles.leader.enter();
        }
        // It votes for itself, too.
        return state.pledge.binds() ? this : vote();
    }

    private void ask() {
        if (!state.hardState.isDurable()) {
            return;
        }
        for (int voter : state.quorum().voters()) {
            if (voter != state.nodeId && !votes.wasAsked(voter) && sendRequest(voter)) {
                votes.onAsked(voter);
            }
        }
        // The vote of a removed leader does not count. But its callers wait until it hears of the next term.
        if (predecessor != 0 && sendRequest(predecessor)) {
            predecessor = 0;
        }
    }

    private boolean sendRequest(int voter) {
        state.outbox
                .voteRequest()
                .term(soughtTerm())
                .campaignId(campaignId)
                .lastLogIndex(state.log.lastIndex())
                .lastLogTerm(state.log.lastTerm())
                .kind(isSuccessor ? VoteKind.TRANSFER : kind);
        return state.outbox.sendVoteRequest(voter);
    }

    private long soughtTerm() {
        return kind == VoteKind.PRE_VOTE ? state.term() + 1 : state.term();
    }

    private long grantOf(int id) {
        if (id == state.nodeId) {
            return state.hardState.isDurable() ? 1 : 0;
        }
        return votes.hasGranted(id) && state.lives.counts(id) ? 1 : 0;
    }
}
