package io.balsa.redis;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.api.NodeStatus;
import io.balsa.api.OutcomeHandler;
import io.balsa.api.Reason;
import io.balsa.redis.store.Operation;
import io.balsa.redis.store.RequestEncoder;
import io.balsa.redis.store.Users;
import org.agrona.DirectBuffer;
import org.junit.jupiter.api.Test;

/** A question that needs the node's own store, while the node passes queries to the leader. */
class ForwardedQuestionTest {
    private static final long OWN_INDEX = 7;

    @Test
    void theLeadersAnswerForAnOverloadedNodeIsAskedAgain() {
        Question question = ask(new Forwarding(true, OWN_INDEX + 1));

        assertThat(question.reason()).isEqualTo(Reason.BUSY);
        assertThat(question.lacksOwnStore()).isFalse();
    }

    @Test
    void anAnswerFromTheStateOfAnOverloadedNodeCounts() {
        assertThat(ask(new Forwarding(true, OWN_INDEX)).reason()).isNull();
    }

    @Test
    void noAnswerCountsBehindAFullDiskOrInADispute() {
        Question question = ask(new Forwarding(false, OWN_INDEX));

        assertThat(question.reason()).isEqualTo(Reason.DISK_FULL);
        assertThat(question.lacksOwnStore()).isTrue();
    }

    private static Question ask(Replicated node) {
        return Question.queryHere(node, new RequestEncoder().begin(Operation.SIZE), _ -> {});
    }

    private static final class Forwarding implements Replicated {
        private final boolean isOverloaded;
        private final long answeredAt;
        private long forwarded;

        Forwarding(boolean isOverloaded, long answeredAt) {
            this.isOverloaded = isOverloaded;
            this.answeredAt = answeredAt;
        }

        @Override
        public boolean query(DirectBuffer request, int offset, int length, long id, OutcomeHandler handler) {
            forwarded++;
            handler.onApplied(id, answeredAt, request, offset, length);
            return true;
        }

        @Override
        public long forwardedQueries() {
            return forwarded;
        }

        @Override
        public long offloadedQueries() {
            return isOverloaded ? forwarded : 0;
        }

        @Override
        public long appliedIndex() {
            return OWN_INDEX;
        }

        @Override
        public boolean submit(DirectBuffer request, int offset, int length, long id, OutcomeHandler handler) {
            throw new UnsupportedOperationException();
        }

        @Override
        public NodeStatus status() {
            throw new UnsupportedOperationException();
        }

        @Override
        public Users users() {
            throw new UnsupportedOperationException();
        }
    }
}
