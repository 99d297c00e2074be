package io.balsa.internal.runtime;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;

import io.balsa.api.Outcome;
import io.balsa.api.OutcomeHandler;
import io.balsa.api.Reason;
import io.balsa.codec.MessageHeaderDecoder;
import io.balsa.codec.RepliesDecoder;
import io.balsa.internal.client.CallForms;
import io.balsa.internal.runtime.TurnedCluster.Node;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.LongStream;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Test;

/** A command whose result exceeds its limit is applied once, and its caller is told so. */
class LongResultsTest {
    private static final int LIMIT = 256;
    private static final long PATIENCE_NS = 60_000_000_000L;

    private final TurnedCluster cluster = new TurnedCluster(
            3,
            TestConfigs.raft(),
            TestConfigs.limitsBuilder().maxResultLength(LIMIT).build());

    private void resultsHave(int length) {
        cluster.nodes.values().forEach(node -> node.adder.resultPadding = length - Long.BYTES);
    }

    private void awaitSum(long sum) {
        cluster.turns(100);
        assertThat(cluster.nodes.values()).hasSize(3).allMatch(node -> node.adder.sum() == sum);
    }

    private static void assertTooLong(Outcome outcome) {
        assertThat(outcome.isApplied()).isTrue();
        assertThatIllegalStateException()
                .isThrownBy(outcome::asLong)
                .withMessageContainingAll(
                        "was applied", "do not submit it again", LIMIT + 1 + " bytes", "max-result-length");
    }

    @Test
    void theCommandCountsOnceAndTheClusterGoesOn() {
        resultsHave(LIMIT + 1);
        assertTooLong(cluster.outcome(cluster.leader().add(1)));
        assertTooLong(cluster.outcome(cluster.follower().add(2)));

        resultsHave(LIMIT);
        assertThat(cluster.outcome(cluster.follower().add(4)).asLong()).isEqualTo(7);
        awaitSum(7);
    }

    @Test
    void theOtherCommandsOfItsBatchGetTheirResults() {
        for (Node node : cluster.nodes.values()) {
            node.adder.labour = () -> node.adder.resultPadding = node.adder.sum() % 3 == 1 ? LIMIT + 1 - Long.BYTES : 0;
        }
        Node caller = cluster.follower();
        List<CompletableFuture<Outcome>> calls =
                LongStream.range(0, 9).mapToObj(_ -> caller.add(1)).toList();

        for (int i = 0; i < calls.size(); i++) {
            Outcome outcome = cluster.outcome(calls.get(i));
            if (i % 3 == 1) {
                assertTooLong(outcome);
            } else {
                assertThat(outcome.asLong()).isEqualTo(i + 1);
            }
        }
        awaitSum(9);
    }

    @Test
    void aRetryAtTheNextLeaderIsToldTheSame() {
        resultsHave(LIMIT + 1);
        Node caller = cluster.follower();
        Node leader = cluster.leader();
        cluster.openSession(caller);
        cluster.network.link(leader.id, caller.id).dropWhere(LongResultsTest::isReply);
        CompletableFuture<Outcome> call =
                caller.calls.call(CallForms.SUBMIT, new UnsafeBuffer(Adder.add(4)), 0, Long.BYTES, PATIENCE_NS);
        cluster.until("it is applied", () -> caller.adder.sum() == 4);
        cluster.kill(leader);

        assertTooLong(cluster.outcome(call));
        assertThat(caller.adder.sum()).isEqualTo(4);
    }

    @Test
    void anUnknownOutcomeIsResolvedAsApplied() {
        resultsHave(LIMIT + 1);
        Node caller = cluster.follower();
        cluster.openSession(caller);
        cluster.network.link(cluster.leader().id, caller.id).dropWhere(LongResultsTest::isReply);
        Outcome outcome = cluster.outcome(caller.add(4));
        cluster.network.heal();
        assertThat(outcome).isEqualTo(new Outcome.Unknown(Reason.DEADLINE));

        assertTooLong(cluster.outcome(caller.calls.whatBecameOf((Outcome.Unknown) outcome, PATIENCE_NS)));
        awaitSum(4);
    }

    @Test
    void aQueryIsRefused() {
        Node leader = cluster.leader();
        leader.adder.answerPadding = LIMIT;

        assertThat(cluster.outcome(leader.sum())).isEqualTo(new Outcome.NotAppended(Reason.TOO_LARGE));
    }

    @Test
    void aHandlerIsToldByItsOwnMethodOrElseCannotReadTheResult() {
        resultsHave(LIMIT + 1);
        List<String> heard = new ArrayList<>();
        OutcomeHandler aware = new Unaware(heard) {
            @Override
            public void onResultTooLong(long correlationId, long index, long length) {
                heard.add(correlationId + " has " + length + " bytes");
            }
        };
        Node caller = cluster.follower();
        UnsafeBuffer command = new UnsafeBuffer(Adder.add(4));
        caller.calls.call(CallForms.SUBMIT, command, 0, Long.BYTES, 1, aware);
        caller.calls.call(CallForms.SUBMIT, command, 0, Long.BYTES, 2, new Unaware(heard));
        cluster.until("two outcomes", () -> heard.size() == 2);

        assertThat(heard.getFirst()).isEqualTo("1 has 257 bytes");
        assertThat(heard.getLast()).startsWith("257 bytes: the command was applied at index");
    }

    @Test
    void aHandlerThatReadsTheMissingResultFailsOnlyItsCall() {
        resultsHave(LIMIT + 1);
        List<String> heard = new ArrayList<>();
        OutcomeHandler reading = new Unaware(heard) {
            @Override
            public void onApplied(long correlationId, long index, DirectBuffer result, int offset, int length) {
                heard.add("applied");
                heard.add("read " + result.getLong(offset));
            }
        };
        SessionCluster clients = new SessionCluster(cluster);
        for (CallForms calls : List.of(cluster.follower().calls, clients.client().calls)) {
            UnsafeBuffer command = new UnsafeBuffer(Adder.add(4));
            calls.call(CallForms.SUBMIT, command, 0, Long.BYTES, 1, reading);
            assertTooLong(clients.await(calls.call(CallForms.SUBMIT, command, 0, Long.BYTES)));
        }

        assertThat(heard).containsExactly("applied", "applied");
    }

    private static boolean isReply(UnsafeBuffer frame) {
        return new MessageHeaderDecoder().wrap(frame, 0).templateId() == RepliesDecoder.TEMPLATE_ID;
    }

    private static class Unaware implements OutcomeHandler {
        private final List<String> heard;

        Unaware(List<String> heard) {
            this.heard = heard;
        }

        @Override
        public void onApplied(long correlationId, long index, DirectBuffer result, int offset, int length) {
            try {
                heard.add("read " + result.getLong(offset));
            } catch (IllegalStateException e) {
                heard.add(length + " bytes: " + e.getMessage());
            }
        }

        @Override
        public void onNotAppended(long correlationId, Reason reason) {
            heard.add("not appended");
        }

        @Override
        public void onUnknown(long correlationId, Reason reason) {
            heard.add("unknown");
        }
    }
}
