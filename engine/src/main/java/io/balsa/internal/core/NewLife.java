package io.balsa.internal.core;

import io.balsa.api.RoleName;
import io.balsa.codec.ReadmissionDecoder;
import io.balsa.internal.membership.OwnIncarnation;

/** What a node does that a leader readmits (Rule 28). The leader asks again and again, so nothing here waits or is remembered. */
final class NewLife {
    private final RaftState state;
    private final Roles roles;

    NewLife(RaftState state, Roles roles) {
        this.state = state;
        this.roles = roles;
    }

    /** A node that campaigns or leads follows soon, because the others have retired it. */
    void onReadmission(ReadmissionDecoder message, int from) {
        OwnIncarnation own = state.own;
        boolean isMeant = own.is(message.life()) && message.generation() > own.generation() && message.index() > 0;
        if (isMeant && roles.present() == RoleName.FOLLOWER) {
            take(message);
        }
        if (state.contacts.reached().find(from) != null) {
            boolean mayVote = own.mayVote() && own.isDurable();
            state.outbox.sendReadmissionReply(from, message.term(), message.attempt(), mayVote);
        }
    }

    /** The term comes first, and durably: the old life may have deposed earlier leaders, so the new one acknowledges nothing to them. */
    private void take(ReadmissionDecoder message) {
        if (state.term() < message.term()) {
            roles.follower.enterTerm(message.term(), 0, 0);
        } else if (state.hardState.isDurable()) {
            state.own.readmit(message.generation(), message.index());
            state.own.retireBefore(state.configurations.generationOf(state.nodeId));
            roles.follower.stepDown(0);
            state.observer.onReadmitted();
        }
    }
}
