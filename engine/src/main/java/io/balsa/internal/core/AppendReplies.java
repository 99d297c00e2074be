package io.balsa.internal.core;

import io.balsa.codec.AppendEntriesDecoder;
import io.balsa.codec.AppendResult;

/**
 * What a follower owes its leader in answer to appends. One acceptance speaks for all that a turn brought. It tells only what is
 * both verified against this leader's log and durable here (Rule 9). Of refusals the last is told.
 */
final class AppendReplies {
    private final RaftState state;
    private boolean acceptanceOwed;
    private boolean urgent;
    /** Whether an append has arrived since the last acceptance, and when the first one did. */
    private boolean isUnanswered;

    private long unansweredSinceNs;
    private long requestId;
    private long readRound;
    private long acknowledgedIndex;
    private long refusedRequestId;
    private long lastRefusedRequestId;
    private long refusedIndex;
    private long refusedRound;

    AppendReplies(RaftState state) {
        this.state = state;
    }

    /** Another leader may follow, whose requests have numbers of their own. */
    void reset() {
        forget();
        requestId = 0;
        lastRefusedRequestId = 0;
        readRound = 0;
        acknowledgedIndex = 0;
    }

    long acknowledgedIndex() {
        return acknowledgedIndex;
    }

    /** Nobody is left to whom a reply is owed. */
    void forget() {
        acceptanceOwed = false;
        isUnanswered = false;
        refusedRequestId = 0;
    }

    /** The append fitted the log, which is verified up to {@code verifiedIndex} now. A heartbeat is answered at once. */
    void onAccepted(AppendEntriesDecoder append, long verifiedIndex) {
        requestId = Math.max(requestId, append.requestId());
        readRound = Math.max(readRound, append.readRound());
        acceptanceOwed = true;
        urgent |= append.entryCount() == 0 || isLeaderWaiting();
        if (verifiedIndex >= refusedIndex) {
            refusedRequestId = 0;
        }
    }

    /** Rule 76: a leader under load sends no heartbeats, and must not take a long sync for silence. */
    private boolean isLeaderWaiting() {
        if (!isUnanswered) {
            isUnanswered = true;
            unansweredSinceNs = state.nowNs();
        }
        return state.nowNs() - unansweredSinceNs >= state.config.heartbeatIntervalNs() / 2;
    }

    /** The log does not agree with the leader's where the append begins. */
    void onRefused(AppendEntriesDecoder append) {
        refusedRequestId = append.requestId();
        lastRefusedRequestId = refusedRequestId;
        refusedIndex = append.prevLogIndex();
        refusedRound = append.readRound();
    }

    /** Owes an earlier reply once more. To the leader it is a duplicate, which only shows that this node is alive. */
    void repeat() {
        if (requestId != 0) {
            acceptanceOwed = true;
            urgent = true;
        } else {
            refusedRequestId = lastRefusedRequestId;
        }
    }

    /** Sends what is owed and may be told by now. The acceptance goes first, because a refusal voids what was sent before it. */
    void send(long verifiedIndex) {
        if (acceptanceOwed && state.log.isResetDurable()) {
            accept(verifiedIndex);
        }
        if (refusedIndex <= state.commitIndex()) {
            // A snapshot came meanwhile, and the log agrees there now.
            refusedRequestId = 0;
        }
        if (refusedRequestId != 0) {
            refuse();
        }
    }

    private void accept(long verifiedIndex) {
        long match = Math.min(verifiedIndex, state.log.durableIndex());
        if (!urgent && match <= acknowledgedIndex && match < verifiedIndex) {
            return;
        }
        state.outbox
                .appendReply(AppendResult.ACCEPTED, state.term(), requestId, readRound)
                .matchIndex(match)
                .appliedIndex(state.usableIndex)
                .votesWithheldNs(state.pledge.givenNs());
        if (state.outbox.sendAppendReply(state.leaderId())) {
            acknowledgedIndex = match;
            urgent = false;
            isUnanswered = false;
            acceptanceOwed = match < verifiedIndex;
        }
    }

    /** Tells the leader where to look next: the first entry of the term that conflicts, as §5.3 suggests. */
    private void refuse() {
        RaftLog log = state.log;
        boolean missing = refusedIndex > log.lastIndex();
        long term = missing ? 0 : log.termAt(refusedIndex);
        long index =
                missing ? log.lastIndex() + 1 : Math.max(log.terms().runStart(refusedIndex), state.commitIndex() + 1);
        state.outbox
                .appendReply(AppendResult.CONFLICT, state.term(), refusedRequestId, refusedRound)
                .conflictTerm(term)
                .conflictIndex(index)
                .rejectedIndex(refusedIndex)
                .votesWithheldNs(state.pledge.givenNs());
        if (state.outbox.sendAppendReply(state.leaderId())) {
            refusedRequestId = 0;
        }
    }
}
