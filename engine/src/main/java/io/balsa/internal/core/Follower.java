package io.balsa.internal.core;

import io.balsa.api.RoleName;
import io.balsa.codec.AppendEntriesDecoder;
import io.balsa.codec.EntryType;
import io.balsa.internal.membership.HistoryId;
import io.balsa.spi.EntryFrame;

/**
 * Makes its log equal to the leader's (Raft §5.3; Figure 2, "AppendEntries RPC: receiver implementation"), and campaigns when
 * it hears no leader (§5.2). {@link AppendReplies} answers the leader.
 */
final class Follower extends Role {
    final Reachability reachability;
    final AppendStream stream;
    private final AppendReplies replies;
    private long verifiedIndex;
    private long leaderCommit;
    private int maxBatchLength;

    Follower(RaftState state, Roles roles) {
        super(state, roles);
        replies = new AppendReplies(state);
        reachability = new Reachability(state);
        stream = new AppendStream(state.log, state.outbox, state.observer, state.config);
    }

    /**
     * Enters a later term.
     *
     * @param vote   cast in it at once, or 0: term and vote are written together
     * @param leader of it when known, or 0
     */
    Follower enterTerm(long term, int vote, int leader) {
        state.hardState.enter(term, vote);
        state.timer.forgetContact();
        return become(leader);
    }

    /** Follows, or waits, in the present term. The vote stays as it is. */
    Follower stepDown(int leader) {
        return become(leader);
    }

    private Follower become(int leader) {
        verifiedIndex = 0;
        maxBatchLength = 0;
        replies.reset();
        stream.reset();
        state.leaderId(leader);
        if (roles.present() == RoleName.LEADER) {
            roles.leader.leave();
            // It had no timer. A candidate keeps its own: a later term alone buys nobody time.
            state.resetElectionTimer();
        }
        if (roles.present() != RoleName.FOLLOWER) {
            roles.present(RoleName.FOLLOWER);
        }
        return this;
    }

    @Override
    Role onTick() {
        if (state.timer.isLeaderSilent(state.nowNs())) {
            loseLeader();
        }
        if (!state.timer.isExpired(state.nowNs())) {
            return state.timer.takeEarlyExpiry(state.nowNs()) ? campaignEarly() : this;
        }
        loseLeader();
        if (isVoteInFlight()) {
            state.resetElectionTimer();
            return this;
        }
        if (state.mayCampaign()) {
            return roles.candidate.preVote();
        }
        if (state.own.isAsking() || state.bootstrap.isWaiting()) {
            // The timer stays expired, so that it campaigns as soon as it may: a first start takes no longer for the
            // question.
            return this;
        }
        state.resetElectionTimer();
        return this;
    }

    /** Rule 87. A node that has promised a lease could neither vote nor win before its regular deadline. */
    void onLeaderPortClosed(boolean isSpread) {
        if (!state.pledge.binds()) {
            state.suspectLeader(isSpread);
        }
    }

    private Role campaignEarly() {
        if (!state.mayCampaign()) {
            return this;
        }
        loseLeader();
        return roles.candidate.preVoteEarly();
    }

    /** Rule 76: a vote leaves only after its sync. Another voter may need one sync more, and a campaign meanwhile would depose the winner. */
    private boolean isVoteInFlight() {
        long allowanceNs = Math.min(state.hardState.syncNs(), Candidate.longestSyncNs(state.config));
        return state.hardState.isNewerThan(state.timer.hasHadContact() ? 0 : allowanceNs, state.nowNs());
    }

    private void loseLeader() {
        state.leaderId(0);
        replies.forget();
        stream.reset();
    }

    @Override
    Role onAppendOfTerm(AppendEntriesDecoder append, int from) {
        Check.that(state.leaderId() == 0 || state.leaderId() == from, "a term has one leader", state.leaderId(), from);
        state.leaderId(from);
        state.timer.onContact(state.nowNs());
        state.pledge.give();
        state.resetElectionTimer();
        leaderCommit = append.leaderCommit();
        maxBatchLength = Math.max(0, append.maxBatchLength());
        reachability.onAppend(append);
        if (!HistoryId.isCommitted(state.history.id())) {
            followHistoryOf(append);
        }
        long prevIndex = append.prevLogIndex();
        if (!state.committedLog.admits(from, prevIndex, append.prevLogTerm())) {
            return this;
        }
        if (agreesAt(prevIndex, append.prevLogTerm())) {
            take(append, prevIndex);
        } else {
            replies.onRefused(append);
        }
        stream.onAppend(prevIndex, verifiedIndex, state.nowNs());
        return this;
    }

    /**
     * Rule 34: no entry of one history matches an entry of another. A tentative id that is not the leader's belongs to a first leader
     * that lost, so nothing in this log is committed, and all of it goes.
     */
    private void followHistoryOf(AppendEntriesDecoder append) {
        RaftLog log = state.log;
        long leaders = append.history();
        EntryFrame first = append.prevLogIndex() == 0 ? state.incoming.first() : null;
        long firstTerm = first == null ? 0 : first.term();
        boolean isOverwritten =
                first != null && log.firstIndex() == 1 && log.lastIndex() > 0 && log.termAt(1) != firstTerm;
        if (log.lastIndex() > 0
                && state.commitIndex() == 0
                && (isOverwritten || HistoryId.differ(state.history.id(), leaders))) {
            truncateFrom(1);
            log.beginHistory(HistoryId.EMPTY, 0);
        }
        if (log.lastIndex() == 0 && (first != null || HistoryId.isCommitted(leaders))) {
            log.beginHistory(leaders, firstTerm);
        } else if (verifiedIndex > 0 && HistoryId.isCommitted(leaders)) {
            state.history.name(leaders);
        }
    }

    /**
     * Stands in for a heartbeat that is overdue (Rule 31). The leader hears the last reply again, so it keeps its quorum. No pledge is given: a lease
     * counts from an append that arrived whole.
     */
    void onTraffic(int from) {
        if (from == state.leaderId()
                && !state.timer.hasContactWithin(state.nowNs(), state.config.heartbeatIntervalNs())) {
            state.timer.onContact(state.nowNs());
            state.resetElectionTimer();
            replies.repeat();
        }
    }

    /** A transfer may be waiting for the news. */
    void onReady() {
        replies.repeat();
    }

    /** Step 2 of AppendEntries in Figure 2. What was purged was committed, and so agrees (Rule 8). */
    private boolean agreesAt(long prevIndex, long prevTerm) {
        RaftLog log = state.log;
        if (prevIndex < log.firstIndex() - 1) {
            return true;
        }
        return prevIndex <= log.lastIndex() && log.termAt(prevIndex) == prevTerm;
    }

    private void take(AppendEntriesDecoder append, long prevIndex) {
        if (state.incoming.hasBatches()) {
            state.log.requireBatches();
        }
        boolean isTakenWhole = prevIndex == state.log.lastIndex() && state.log.appendAll(state.incoming);
        long lastVerified = isTakenWhole ? state.log.lastIndex() : takeOneByOne(prevIndex);
        // What was purged was committed, so every later leader has it, and need not send it after a snapshot.
        verifiedIndex = Math.max(verifiedIndex, Math.max(lastVerified, state.log.firstIndex() - 1));
        if (prevIndex >= state.commitIndex()) {
            state.committedLog.onAgreed();
        }
        state.commitTo(Math.min(append.leaderCommit(), lastVerified));
        // A follower that lags may still have a configuration from before the agreement.
        if (maxBatchLength > 0
                && state.commitIndex() == append.leaderCommit()
                && state.configurations.isFromLog()
                && state.configurations.index() <= state.commitIndex()) {
            state.batchesAgreedIn = state.configurations.index();
        }
        replies.onAccepted(append, verifiedIndex);
    }

    /** @return index of the last entry that was verified */
    private long takeOneByOne(long prevIndex) {
        long lastVerified = prevIndex;
        EntryFrame entry = state.incoming.first();
        while (entry != null && take(entry)) {
            lastVerified = entry.lastIndex();
            entry = state.incoming.next(entry);
        }
        return lastVerified;
    }

    /**
     * Steps 3 and 4 of AppendEntries in Figure 2: an entry that is here already changes nothing.
     *
     * @return false when it is too long, or the journal is so far behind that there is no room for it: then the leader sends it again
     */
    boolean take(EntryFrame entry) {
        RaftLog log = state.log;
        long index = entry.index();
        if (index <= log.lastIndex()) {
            state.committedLog.require(state.leaderId(), index, entry.term());
            if (index < log.firstIndex() || log.termAt(index) == entry.term()) {
                return true;
            }
            truncateFrom(index);
        }
        if (!stream.admits(entry) || !log.takes(entry.frameLength())) {
            return false;
        }
        log.appendFrame(entry);
        if (entry.type() == EntryType.CONFIGURATION) {
            state.configurations.append(index, entry.buffer(), entry.offset());
            state.onMembershipChanged();
        }
        return true;
    }

    /** A message that comes late finds a longer log, or another leader, and changes nothing. */
    @Override
    Role onHandover(long lastLogIndex, long majoritySyncNs, int from) {
        boolean isMeant = from == state.leaderId() && lastLogIndex == state.log.lastIndex() && !state.isFenced;
        state.isHandedOver |= isMeant;
        return isMeant && state.mayCampaign() ? roles.candidate.succeed(from, majoritySyncNs) : this;
    }

    private void truncateFrom(long index) {
        Check.that(index > state.commitIndex(), "what is committed is never removed", index, state.commitIndex());
        Check.that(index > verifiedIndex, "what this leader verified stays", index, verifiedIndex);
        state.observer.onTruncated(index);
        state.log.truncateFrom(index);
        if (state.configurations.truncateFrom(index)) {
            state.onMembershipChanged();
        }
    }

    @Override
    Role acknowledge() {
        roles.voter.settle();
        if (state.hardState.isDurable()) {
            replies.send(verifiedIndex);
        }
        return this;
    }

    /** What a leader told last of its commit index, wherever this log ends. */
    long leaderCommit() {
        return leaderCommit;
    }

    /** Last index that was reported to the present leader as durable. */
    long acknowledgedIndex() {
        return replies.acknowledgedIndex();
    }

    /** Longest batch that the present leader said it takes; 0 for none. */
    int maxBatchLength() {
        return maxBatchLength;
    }

    /** Last index verified by the present leader. */
    long verifiedIndex() {
        return verifiedIndex;
    }
}
