package io.balsa.internal.core;

import io.balsa.codec.AppendEntriesDecoder;
import io.balsa.codec.AppendReplyDecoder;
import io.balsa.codec.AppendResult;
import io.balsa.codec.BooleanType;
import io.balsa.codec.VoteKind;
import io.balsa.codec.VoteReplyDecoder;
import io.balsa.codec.VoteRequestDecoder;

/**
 * What a node does as follower, candidate or leader (Raft Figure 2, "Rules for Servers"). A handler returns the role that
 * handles the next event. Whatever its role, a node enters a later term as a follower when it hears of one (§5.1).
 */
abstract sealed class Role permits Follower, Candidate, Leader {
    final RaftState state;
    final Roles roles;

    Role(RaftState state, Roles roles) {
        this.state = state;
        this.roles = roles;
    }

    /** Time has passed. */
    abstract Role onTick();

    /** An append whose term is the present one. */
    abstract Role onAppendOfTerm(AppendEntriesDecoder append, int from);

    /** A reply whose term is the present one. */
    Role onAppendReplyOfTerm(AppendReplyDecoder reply, int from) {
        return this;
    }

    /** A reply that brings no later term. */
    Role onVoteReplyOfTerm(VoteReplyDecoder reply, int from) {
        return this;
    }

    /** Sends what became due, before this turn's write to the journal. */
    void replicate() {}

    /** Sends what had to wait for the journal. */
    Role acknowledge() {
        roles.voter.settle();
        return this;
    }

    /** Counts what a majority has. */
    void commit() {}

    final Role onVoteRequest(VoteRequestDecoder request, int from) {
        if (!state.contacts.mayAnswer(request.term())) {
            return this;
        }
        if (request.kind() == VoteKind.PRE_VOTE) {
            if (roles.voter.onPreVote(request, from, yieldsTo(request, from))) {
                onPreVoteGranted();
            }
            return this;
        }
        if (request.term() == state.term()) {
            onRival();
        }
        Role next = this;
        if (roles.voter.mayEnterTermOf(request)) {
            next = roles.follower.enterTerm(request.term(), roles.voter.voteIn(request, from), 0);
        }
        if (roles.voter.onVote(request, from)) {
            // Only a vote that was granted buys the candidate time (Rule 5).
            state.resetElectionTimer();
        }
        return next;
    }

    /** Whether that node may have a pre-vote, for all that this one wants itself. */
    boolean yieldsTo(VoteRequestDecoder request, int from) {
        return true;
    }

    /** Somebody was told that this node would vote for it. */
    void onPreVoteGranted() {}

    /** Another node asks for votes in the present term. */
    void onRival() {}

    /** The leader of this term hands over to this node, whose log is as long as its own. */
    Role onHandover(long lastLogIndex, long majoritySyncNs, int from) {
        return this;
    }

    final Role onVoteReply(VoteReplyDecoder reply, int from) {
        boolean preVoteGranted = reply.kind() == VoteKind.PRE_VOTE && reply.granted() == BooleanType.TRUE;
        if (reply.term() > state.term() && !preVoteGranted) {
            return roles.follower.enterTerm(reply.term(), 0, 0);
        }
        return onVoteReplyOfTerm(reply, from);
    }

    final Role onAppend(AppendEntriesDecoder append, int from) {
        if (append.term() < state.term()) {
            if (state.hardState.isDurable() && state.contacts.mayAnswer(append.term())) {
                state.outbox.appendReply(AppendResult.STALE_TERM, state.term(), append.requestId(), 0);
                state.outbox.sendAppendReply(from);
            }
            return this;
        }
        if (append.term() > state.term()) {
            return roles.follower.enterTerm(append.term(), 0, from).onAppendOfTerm(append, from);
        }
        return onAppendOfTerm(append, from);
    }

    final Role onAppendReply(AppendReplyDecoder reply, int from) {
        if (reply.term() > state.term()) {
            return roles.follower.enterTerm(reply.term(), 0, 0);
        }
        return reply.term() < state.term() ? this : onAppendReplyOfTerm(reply, from);
    }
}
