package io.balsa.server.parity;

import static io.balsa.server.parity.EmbeddedCluster.TIMEOUT;
import static io.balsa.server.parity.EmbeddedCluster.eventually;
import static io.balsa.server.parity.Tally.ADD;
import static io.balsa.server.parity.Tally.COUNT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.RaftNode;
import io.balsa.api.Outcome;
import io.balsa.api.Reason;
import io.balsa.metrics.Durations;
import io.balsa.metrics.Stage;
import io.balsa.node.StateMachineException;
import io.balsa.server.parity.EmbeddedCluster.Replica;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What a {@link RaftNode} does besides calls. */
abstract class ReplicaSuite {
    private final EmbeddedCluster cluster;

    ReplicaSuite(EmbeddedCluster cluster) {
        this.cluster = cluster;
    }

    @Test
    void listenersFollowATransferOfLeadership() {
        Replica successor = cluster.follower();

        eventually(() -> assertThat(successor
                        .node()
                        .transferLeadership(successor.id, TIMEOUT)
                        .join()
                        .isDone())
                .isTrue());

        eventually(() -> {
            Replica leader = cluster.leader();
            long term = leader.node().status().term();
            assertThat(leader.events).contains("LEADER in " + term);
            assertThat(cluster.replicas()).allMatch(replica -> replica.events.contains(leader.id + " leads " + term));
            assertThat(successor.events).anyMatch(event -> event.startsWith("LEADER"));
        });
    }

    @Test
    void aBusyLeaderReportsAMemberThatGoesAndReturns() {
        Replica follower = cluster.follower();
        cluster.replicas().forEach(replica -> replica.events.clear());
        Supplier<Stream<String>> events = () -> {
            cluster.leader().node().submitAndWait(ADD, TIMEOUT).asLong();
            return cluster.replicas().stream().flatMap(replica -> replica.events.stream());
        };

        follower.close();
        eventually(() -> assertThat(events.get()).contains(follower.id + " is silent"));
        cluster.start(follower.id);
        eventually(() -> assertThat(events.get()).contains(follower.id + " answers"));
    }

    @Test
    void everyMemberReceivesItsMessages() {
        cluster.replicas()
                .forEach(replica ->
                        replica.node().submitAndWait(Tally.NOTIFY, TIMEOUT).asLong());
        long count = cluster.count();

        for (Replica replica : cluster.replicas()) {
            List<Long> expected = LongStream.rangeClosed(count - 3 + replica.id, count)
                    .boxed()
                    .toList();
            eventually(() -> assertThat(replica.inbox.counts).containsSequence(expected));
        }
    }

    @Test
    void aTimerFiresWithoutAnyCall() {
        long count = cluster.leader()
                .node()
                .submitAndWait(Tally.ADD_AGAIN_LATER, TIMEOUT)
                .asLong();

        eventually(() -> assertThat(cluster.replicas()).allMatch(replica -> replica.tally.count == count + 1));
    }

    @Test
    void everyStageOfACommandAndTheSyncsHaveAHistogram() {
        eventually(() -> {
            Replica leader = cluster.leader();
            List<Durations> before = leader.metrics().durations();
            leader.node().submitAndWait(ADD, TIMEOUT).asLong();

            assertThat(leader.metrics().durations())
                    .hasSize(Stage.values().length + 1)
                    .zipSatisfy(
                            before,
                            (now, then) -> assertThat(now.histogram().getTotalCount())
                                    .as("%s %s", now.name(), now.tags())
                                    .isGreaterThan(then.histogram().getTotalCount()));
        });
    }

    @Test
    void aHandlerCannotWaitForItsOwnLoop() {
        Replica replica = cluster.leader();
        RaftNode node = replica.node();
        for (Callable<?> waiting : List.<Callable<?>>of(node::status, node::awaitStop)) {
            CallSuite.onTheLoop(
                    node,
                    () -> assertThatThrownBy(waiting::call)
                            .isInstanceOf(IllegalStateException.class)
                            .hasMessageContaining("loop"));
        }
    }

    @Test
    void closeEndsEveryCallAndARestartContinuesFromTheSnapshot() throws InterruptedException {
        Replica leader = cluster.leader();
        RaftNode node = leader.node();
        Outcome.Applied applied = (Outcome.Applied) node.submitAndWait(ADD, TIMEOUT);
        assertThat(node.takeSnapshot(TIMEOUT).join()).isGreaterThanOrEqualTo(applied.index());
        List<CompletableFuture<Outcome>> calls =
                Stream.generate(() -> node.submit(ADD)).limit(1000).toList();

        node.close();
        node.close();

        long acknowledged =
                calls.stream().filter(call -> call.join().isApplied()).count();
        assertThat(node.awaitStop()).isNull();
        assertThat(leader.stopped.join()).isEmpty();
        assertThat(node.submit(ADD).join()).isEqualTo(new Outcome.NotAppended(Reason.CLOSED));
        assertThat(node.submitAndWait(ADD, TIMEOUT)).isEqualTo(new Outcome.NotAppended(Reason.CLOSED));
        assertThat(node.status().nodeId()).isEqualTo(leader.id);
        leader.close();
        RaftNode restarted = cluster.start(leader.id).node();
        assertThat(restarted.queryAndWait(COUNT, TIMEOUT).asLong())
                .isGreaterThanOrEqualTo(applied.asLong() + acknowledged);
        assertThat(restarted.snapshotIndex()).isGreaterThanOrEqualTo(applied.index());
    }

    @Test
    void aLoneReplicaRestartsOnAnInterruptedThreadAndStopsWhenApplyThrows(@TempDir Path folder) throws Exception {
        try (EmbeddedCluster alone = new EmbeddedCluster(cluster.kind, folder, 1, "balsa.loop.profile = low-latency")) {
            alone.startAll();
            assertThat(alone.replica(1).node().submitAndWait(ADD, TIMEOUT).asLong())
                    .isOne();
            Thread.currentThread().interrupt();
            alone.replica(1).close();
            Replica replica = alone.start(1);
            assertThat(Thread.interrupted()).isTrue();
            assertThat(replica.node().submitAndWait(ADD, TIMEOUT).asLong()).isEqualTo(2);

            assertThat(replica.node().submitAndWait(Tally.POISON, TIMEOUT))
                    .isEqualTo(new Outcome.Unknown(Reason.CLOSED));

            assertThat(replica.node().awaitStop()).isInstanceOf(StateMachineException.class);
            assertThat(replica.stopped.join()).containsInstanceOf(StateMachineException.class);
        }
    }
}
