package io.balsa.internal.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.api.Outcome;
import io.balsa.api.OutcomeHandler;
import io.balsa.api.Reason;
import io.balsa.config.LimitsConfig;
import io.balsa.internal.client.CallEvents;
import io.balsa.internal.client.CallForms;
import io.balsa.internal.client.PendingCalls;
import io.balsa.internal.client.remote.ClientLoop;
import io.balsa.internal.request.ReplyBatch;
import io.balsa.internal.runtime.TurnedCluster.Node;
import io.balsa.node.Counter;
import io.balsa.node.StateMachineException;
import io.balsa.spi.JournalException;
import io.balsa.testing.MemoryNetwork;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;
import org.assertj.core.api.Assertions;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Whole nodes at their limits: what is refused, what stops them, and that every caller is told. */
@Timeout(60)
class NodeLimitsTest {
    @Test
    void aQueryTheStateMachineCannotAnswerFailsAloneAndTheNodeGoesOn() {
        TurnedCluster cluster = new TurnedCluster(1);
        Node node = cluster.leader();

        CompletableFuture<Outcome> bad = node.calls.call(CallForms.QUERY, new UnsafeBuffer(new byte[] {'x'}), 0, 1);

        assertThat(cluster.outcome(bad)).isEqualTo(new Outcome.NotAppended(Reason.FAILED));
        assertThat(cluster.outcome(node.add(1)).asLong()).isEqualTo(1);
    }

    @Test
    void theLongestResultThatTheFramesAllowReachesAClient() {
        int length = MemoryNetwork.MAX_FRAME_LENGTH - ReplyBatch.frameLength(0);
        var limits = LimitsConfig.builder()
                .maxResultLength(length)
                .maxReplyBacklogBytes(2 * length)
                .build();
        TurnedCluster cluster = new TurnedCluster(1, TestConfigs.raft(), limits);
        cluster.leader().adder.queryPadding = length - Long.BYTES;
        PendingCalls calls = new PendingCalls(limits, cluster.clock::nowNs, 1, CallEvents.logged());
        ClientLoop client = cluster.client(calls);

        var answer = calls.forms().call(CallForms.QUERY, new UnsafeBuffer(new byte[0]), 0, 0);
        cluster.until("the answer", () -> {
            client.turn();
            calls.completions().drain();
            return answer.isDone();
        });

        assertThat(answer.join().asBytes().length).isEqualTo(length);
    }

    @Test
    void withoutALeaderACallEndsAtItsDeadlineCertainlyNotAppended() {
        TurnedCluster cluster = new TurnedCluster(3);
        cluster.kill(cluster.nodes.get(1));
        cluster.kill(cluster.nodes.get(2));

        CompletableFuture<Outcome> command = cluster.nodes.get(3).add(4);
        CompletableFuture<Outcome> query = cluster.nodes.get(3).sum();
        long startNs = cluster.clock.nowNs();

        assertThat(cluster.outcome(command)).isEqualTo(new Outcome.NotAppended(Reason.NO_LEADER));
        assertThat(cluster.outcome(query)).isEqualTo(new Outcome.NotAppended(Reason.NO_LEADER));
        assertThat(cluster.clock.nowNs() - startNs)
                .isBetween(TestConfigs.SUBMIT_TIMEOUT_NS, TestConfigs.SUBMIT_TIMEOUT_NS + 100_000_000);
    }

    @Test
    void eachFormMayNameItsOwnPatience() {
        TurnedCluster cluster = new TurnedCluster(3);
        Node alone = cluster.nodes.get(1);
        cluster.network.isolate(alone.id);
        Recorder recorder = new Recorder();
        UnsafeBuffer command = new UnsafeBuffer(Adder.add(4));
        CompletableFuture<Outcome> usual = alone.add(4);
        CompletableFuture<Outcome> hasty =
                alone.calls.call(CallForms.SUBMIT, command, 0, Long.BYTES, TestConfigs.SUBMIT_TIMEOUT_NS / 10);
        alone.calls.call(CallForms.QUERY, command, 0, 0, TestConfigs.SUBMIT_TIMEOUT_NS / 10, 42, recorder);
        long startNs = cluster.clock.nowNs();

        assertThat(cluster.outcome(hasty)).isEqualTo(new Outcome.NotAppended(Reason.NO_LEADER));
        cluster.turns(20);
        assertThat(recorder.said).containsExactly("not appended 42 NO_LEADER");
        assertThat(cluster.clock.nowNs() - startNs).isLessThan(TestConfigs.SUBMIT_TIMEOUT_NS / 5);
        assertThat(usual).isNotDone();
    }

    @Test
    void whatExpiredInTheRingIsNotAppended() {
        TurnedCluster cluster = new TurnedCluster(1);
        Node node = cluster.leader();
        CompletableFuture<Outcome> command = node.add(4);
        CompletableFuture<Outcome> query = node.sum();
        cluster.clock.advanceNs(TestConfigs.SUBMIT_TIMEOUT_NS);

        assertThat(cluster.outcome(command)).isEqualTo(new Outcome.NotAppended(Reason.DEADLINE));
        assertThat(cluster.outcome(query)).isEqualTo(new Outcome.NotAppended(Reason.DEADLINE));
        assertThat(cluster.outcome(node.sum()).asLong()).isZero();
    }

    @Test
    void tooLongCommandsAreRefusedAtOnce() {
        TurnedCluster cluster = new TurnedCluster(1);
        Node node = cluster.leader();
        UnsafeBuffer tooLong = new UnsafeBuffer(new byte[TestConfigs.MAX_COMMAND_LENGTH + 1]);

        assertThat(node.calls
                        .call(CallForms.SUBMIT, tooLong, 0, tooLong.capacity())
                        .join())
                .isEqualTo(new Outcome.NotAppended(Reason.TOO_LARGE));
        Assertions.assertThatThrownBy(
                        () -> node.calls.call(CallForms.SUBMIT, tooLong, 0, tooLong.capacity(), 1, new Recorder()))
                .hasMessageContaining("balsa.limits.max-command-length");
    }

    @Test
    void aFullRingIsARefusal() {
        TurnedCluster cluster = new TurnedCluster(1);
        Node node = cluster.leader();
        UnsafeBuffer large = new UnsafeBuffer(new byte[TestConfigs.MAX_COMMAND_LENGTH]);

        CompletableFuture<Outcome> last = new CompletableFuture<>();
        int accepted = 0;
        while (!last.isDone()) {
            last = node.calls.call(CallForms.SUBMIT, large, 0, large.capacity());
            accepted++;
        }

        assertThat(last.join()).isEqualTo(new Outcome.NotAppended(Reason.BUSY));
        assertThat(accepted).isBetween(10, 17);
        assertThat(node.loop.counters().get(Reason.BUSY)).isEqualTo(1);
        cluster.turn();
        assertThat(node.calls.call(CallForms.SUBMIT, large, 0, large.capacity()))
                .isNotDone();
    }

    @Test
    void aLeaderThatMayNotAppendMoreHoldsAndThenRefuses() {
        TurnedCluster cluster = new TurnedCluster(3, TestConfigs.raft(16 * 1024), TestConfigs.limits());
        Node leader = cluster.leader();
        cluster.openSession(leader);
        cluster.network.isolate(leader.id);
        UnsafeBuffer kilobyte = new UnsafeBuffer(new byte[1024]);

        int accepted = 0;
        while (!leader.calls.call(CallForms.SUBMIT, kilobyte, 0, 1024).isDone()) {
            accepted++;
            leader.turn();
        }

        assertThat(accepted).isBetween(70, 100);
        cluster.network.heal();
        cluster.until("everything is applied", () -> leader.adder.added.size() >= 10);
    }

    @Test
    void aLeaderThatMayNotAppendMoreForAMomentAppliesEverythingInOrder() {
        TurnedCluster cluster = new TurnedCluster(3, TestConfigs.raft(4 * 1024), TestConfigs.limits());
        Node leader = cluster.leader();

        List<CompletableFuture<Outcome>> outcomes = new ArrayList<>();
        for (long i = 0; i < 500; i++) {
            outcomes.add(leader.add(i));
        }

        outcomes.forEach(
                outcome -> assertThat(cluster.outcome(outcome).isApplied()).isTrue());
        assertThat(leader.adder.added).isSorted().hasSize(500);
    }

    @Test
    void aStateMachineThatThrowsStopsTheNodeWithTheIndex() {
        TurnedCluster cluster = new TurnedCluster(1);
        Node node = cluster.leader();
        cluster.openSession(node);
        CompletableFuture<Outcome> poison = node.add(Adder.POISON);

        Assertions.assertThatThrownBy(() -> cluster.turns(10))
                .isInstanceOf(StateMachineException.class)
                .hasMessageContaining("at index 4, term 1")
                .hasMessageContaining("Correct the state machine");
        node.loop.finish(false);
        node.loop.pendingCalls().completions().drain();

        assertThat(poison.join()).isEqualTo(new Outcome.Unknown(Reason.CLOSED));
    }

    @Test
    void aFailingSyncStopsTheNodeBeforeAnythingIsAcknowledged() {
        TurnedCluster cluster = new TurnedCluster(1);
        Node node = cluster.leader();
        cluster.openSession(node);
        node.journal.failNextSync();
        CompletableFuture<Outcome> command = node.add(1);

        Assertions.assertThatThrownBy(() -> cluster.turns(10)).isInstanceOf(JournalException.class);
        node.loop.finish(false);
        node.loop.pendingCalls().completions().drain();

        assertThat(command.join()).isEqualTo(new Outcome.Unknown(Reason.CLOSED));
        assertThat(node.adder.sum()).isZero();
    }

    @Test
    void theEndLeavesNoCallWithoutAnOutcome() {
        TurnedCluster cluster = new TurnedCluster(3);
        Node leader = cluster.leader();
        Node follower = cluster.follower();
        cluster.openSession(leader);
        cluster.network.isolate(leader.id);
        CompletableFuture<Outcome> appended = leader.add(1);
        CompletableFuture<Outcome> read = leader.sum();
        leader.turn();
        CompletableFuture<Outcome> queued = leader.add(2);
        cluster.network.isolate(follower.id);

        leader.loop.pendingCalls().close();
        assertThat(leader.add(3).join()).isEqualTo(new Outcome.NotAppended(Reason.CLOSED));
        Recorder recorder = new Recorder();
        UnsafeBuffer late = new UnsafeBuffer(Adder.add(4));
        assertThat(leader.calls.call(CallForms.SUBMIT, late, 0, Long.BYTES, 42, recorder))
                .isTrue();
        assertThat(recorder.said).containsExactly("not appended 42 CLOSED");
        leader.loop.finish(true);
        leader.loop.pendingCalls().completions().drain();

        assertThat(appended.join()).isEqualTo(new Outcome.Unknown(Reason.CLOSED));
        assertThat(read.join()).isEqualTo(new Outcome.NotAppended(Reason.CLOSED));
        assertThat(queued.join()).isEqualTo(new Outcome.NotAppended(Reason.CLOSED));
    }

    @Test
    void handlersThatThrowAtTheEndStrandNobody() {
        TurnedCluster cluster = new TurnedCluster(3);
        Node leader = cluster.leader();
        cluster.network.isolate(leader.id);
        List<CompletableFuture<Outcome>> others = new ArrayList<>();
        UnsafeBuffer command = new UnsafeBuffer(Adder.add(1));
        for (Throwable thrown : List.of(new IllegalStateException("handler"), new AssertionError("handler"))) {
            leader.turn();
            leader.calls.call(CallForms.SUBMIT, command, 0, Long.BYTES, 1, throwing(thrown));
            others.add(leader.add(1));
        }

        leader.loop.finish(true);
        leader.loop.pendingCalls().completions().drain();

        assertThat(others).allMatch(CompletableFuture::isDone);
        assertThat(leader.count(Counter.HANDLER_FAILURES)).isEqualTo(2);
        Assertions.assertThatThrownBy(leader.journal::flush).hasMessageContaining("closed");
    }

    private static OutcomeHandler throwing(Throwable thrown) {
        return new OutcomeHandler() {
            @Override
            public void onApplied(long correlationId, long index, DirectBuffer result, int offset, int length) {
                Assertions.fail("applied");
            }

            @Override
            public void onNotAppended(long correlationId, Reason reason) {
                throwAny(thrown);
            }

            @Override
            public void onUnknown(long correlationId, Reason reason) {
                throwAny(thrown);
            }
        };
    }

    private static void throwAny(Throwable thrown) {
        if (thrown instanceof Error error) {
            throw error;
        }
        throw (RuntimeException) thrown;
    }
}
