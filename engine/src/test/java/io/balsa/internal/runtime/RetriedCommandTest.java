package io.balsa.internal.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.api.Outcome;
import io.balsa.internal.client.CallEvents;
import io.balsa.internal.client.CallForms;
import io.balsa.internal.client.PendingCalls;
import io.balsa.internal.client.remote.ClientLoop;
import io.balsa.internal.runtime.TurnedCluster.Node;
import io.balsa.node.Counter;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Test;

/** One command of a remote client reaches leader after leader, and each of them is killed before the client reads its answer. */
class RetriedCommandTest {
    private static final long PATIENCE_NS = 600_000_000_000L;

    private final TurnedCluster cluster = new TurnedCluster(3);
    private final PendingCalls pendingCalls =
            new PendingCalls(TestConfigs.limits(), cluster.clock::nowNs, -5, CallEvents.logged());
    private final ClientLoop client = cluster.client(pendingCalls);

    @Test
    void itTakesEffectOnceAcrossFiveLeadersAnInstalledSnapshotAndARestartOfAll() {
        cluster.keepSnapshots(TestConfigs.snapshots(1024));
        restartAll();
        answer(add(0));
        long firstIndex = cluster.leader().loop.raft().lastIndex() + 1;
        CompletableFuture<Outcome> command = add(7);

        for (int change = 1; change <= 5; change++) {
            loseTheAnswer();
        }
        int installed = installSnapshot();
        restartAll();
        makeLeader(installed);
        assertThat(cluster.outcome(cluster.leader().add(100)).asLong()).isEqualTo(107);
        assertThat(command).isNotDone();

        assertThat(answer(command)).isInstanceOfSatisfying(Outcome.Applied.class, applied -> {
            assertThat(applied.asLong()).isEqualTo(7);
            assertThat(applied.index()).isEqualTo(firstIndex);
        });
        cluster.turns(100);
        assertThat(cluster.nodes.values()).allMatch(node -> node.adder.sum() == 107);
    }

    /** The client does not turn meanwhile, and so never sees its link down. */
    @Test
    void itIsSentAgainToALeaderThatRestartedUnnoticed() {
        answer(add(0));
        int leader = cluster.leader().id;
        CompletableFuture<Outcome> command = add(7);

        loseTheAnswer();
        makeLeader(leader);

        assertThat(answer(command).asLong()).isEqualTo(7);
        assertThat(cluster.leader().adder.sum()).isEqualTo(7);
    }

    private void makeLeader(int id) {
        cluster.outcome(cluster.leader().cluster.transfer(id, Duration.ofSeconds(5)));
        assertThat(cluster.leader().id).isEqualTo(id);
    }

    private CompletableFuture<Outcome> add(long number) {
        return pendingCalls
                .forms()
                .call(CallForms.SUBMIT, new UnsafeBuffer(Adder.add(number)), 0, Long.BYTES, PATIENCE_NS);
    }

    private void turnClient() {
        client.turn();
        pendingCalls.completions().drain();
    }

    private Outcome answer(CompletableFuture<Outcome> call) {
        cluster.until("an outcome", () -> {
            turnClient();
            return call.isDone();
        });
        return call.join();
    }

    private void loseTheAnswer() {
        Node leader = cluster.leader();
        long before = leader.count(Counter.COMMANDS);
        cluster.until("the command in the log once more", () -> {
            turnClient();
            return leader.count(Counter.COMMANDS) > before;
        });
        cluster.until(
                "its commit",
                () -> leader.loop.appliedIndex() == leader.loop.raft().lastIndex());
        cluster.kill(leader);
        cluster.leader();
        cluster.start(leader.id);
    }

    /** @return the node that has its state from the leader's snapshot */
    private int installSnapshot() {
        Node away = cluster.follower();
        cluster.kill(away);
        Node leader = cluster.leader();
        while (leader.loop.raft().firstIndex() <= away.loop.raft().lastIndex() + 1) {
            assertThat(cluster.outcome(leader.add(0)).isApplied()).isTrue();
        }
        Node back = cluster.start(away.id);
        cluster.until("a snapshot", () -> back.count(Counter.SNAPSHOTS_INSTALLED) > 0);
        return back.id;
    }

    private void restartAll() {
        List<Node> all = List.copyOf(cluster.nodes.values());
        all.forEach(cluster::kill);
        all.forEach(node -> cluster.start(node.id));
    }
}
