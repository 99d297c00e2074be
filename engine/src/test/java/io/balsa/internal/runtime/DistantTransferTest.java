package io.balsa.internal.runtime;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatNoException;

import io.balsa.api.ClusterOutcome;
import io.balsa.api.ClusterRefusal;
import io.balsa.api.MembershipChange;
import io.balsa.config.RaftConfig;
import io.balsa.config.SnapshotConfig;
import io.balsa.internal.runtime.TurnedCluster.Node;
import io.balsa.node.Counter;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A snapshot crosses a round trip of 100 ms. A turn is a millisecond. */
class DistantTransferTest {
    private static final int MIB = 1 << 20;
    private static final int PIECE = 256 * 1024;
    private static final int ROUND_TRIP_MS = 100;
    private static final long SECOND_NS = 1_000_000_000L;
    private static final long LEARNER_TIMEOUT_NS = 3 * SECOND_NS;

    private final TurnedCluster cluster = new TurnedCluster(
            3,
            TestConfigs.raft().toBuilder()
                    .electionTimeoutNs(SECOND_NS / 2)
                    .heartbeatIntervalNs(SECOND_NS / 20)
                    .changes(new RaftConfig.Changes(
                            LEARNER_TIMEOUT_NS,
                            10 * SECOND_NS,
                            0,
                            10 * SECOND_NS,
                            0,
                            RaftConfig.Changes.USUAL.bootstrapWaitNs(),
                            RaftConfig.Changes.USUAL.upgradeWaitNs(),
                            RaftConfig.Changes.USUAL.lostMemberContactNs()))
                    .build(),
            TestConfigs.limits());
    private final List<Runnable> heldTasks = new ArrayList<>();
    private long rate = 128 * MIB;
    private long window = 32 * MIB;
    private boolean holdsTasks;

    /** @return the id of a stopped member that needs a snapshot of that length */
    private int prepare(int length) {
        cluster.aroundTransports = inner -> new DistantTransport(inner, () -> cluster.clock.nowNs() / 1_000_000);
        cluster.keepSnapshots(new SnapshotConfig(1 << 30, 0, 0, rate, 0, 0, 100, 0, 1 << 30, 10 * SECOND_NS, window));
        for (Node node : List.copyOf(cluster.nodes.values())) {
            cluster.kill(node);
            cluster.start(node.id);
        }
        Node leader = cluster.leader();
        Node away = cluster.follower();
        cluster.kill(away);
        compact();
        compact();
        leader.adder.padding = length;
        compact();
        leader.adder.padding = 0;
        cluster.nodes.values().forEach(node -> link(node).delayMs = ROUND_TRIP_MS / 2);
        cluster.background = task -> {
            if (holdsTasks) {
                heldTasks.add(task);
            } else {
                task.run();
            }
        };
        return away.id;
    }

    private void compact() {
        Node leader = cluster.leader();
        cluster.outcome(leader.add(1));
        leader.loop.wantSnapshot();
        cluster.turns(10);
    }

    private Node returning(int length) {
        return begun(cluster.start(prepare(length)));
    }

    private static Node begun(Node node) {
        link(node).delayMs = ROUND_TRIP_MS / 2;
        return node;
    }

    private static DistantTransport link(Node node) {
        return (DistantTransport) node.transport;
    }

    private Node leader() {
        return cluster.nodes.values().stream()
                .filter(Node::isLeader)
                .findFirst()
                .orElseThrow();
    }

    /** Once the window has grown. */
    private double mibPerSecond(Node back) {
        cluster.until("a chunk", () -> link(back).chunkBytes > 0);
        cluster.turns(1000);
        long before = link(back).chunkBytes;
        cluster.turns(500);
        return 2.0 * (link(back).chunkBytes - before) / MIB;
    }

    private void assertInstalls(Node back) {
        for (int turn = 0; turn < 60_000 && back.adder.sum() != leader().adder.sum(); turn++) {
            cluster.turn();
        }
        assertThat(back.adder.sum()).isEqualTo(leader().adder.sum());
        assertThat(back.count(Counter.SNAPSHOTS_INSTALLED)).isEqualTo(1);
    }

    private void assertSentOnce(Node back, int length) {
        assertInstalls(back);
        assertThat(link(back).chunkBytes).isBetween((long) length, length + length / 100L + 2 * PIECE);
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 8, 32})
    void theLinkIsTheLimitAndItsQueueStaysShort(int linkMib) {
        int length = 2 * linkMib * MIB;
        Node back = returning(length);
        link(back).bytesPerMs = linkMib * MIB / 1000.0;

        assertThat(mibPerSecond(back)).isGreaterThan(0.95 * linkMib);
        assertSentOnce(back, length);
        // One piece is what a transfer without a window queues. The first request may be repeated.
        assertThat(link(back).longestQueueMs).isLessThan(2 * PIECE / link(back).bytesPerMs + ROUND_TRIP_MS / 2.0);
    }

    @Test
    void theTransferRateIsTheLimit() {
        rate = 10 * MIB;
        Node back = returning(20 * MIB);

        assertThat(mibPerSecond(back)).isBetween(9.5, 10.5);
        assertSentOnce(back, 20 * MIB);
    }

    @Test
    void aLinkThatSlowsDownUnderALargeWindowCostsNoLeader() {
        Node back = returning(24 * MIB);
        Node leader = leader();
        link(back).bytesPerMs = 32 * MIB / 1000.0;
        cluster.until("a large window", () -> link(back).chunkBytes > 14 * MIB);
        cluster.kill(Objects.requireNonNull(cluster.nodes.get(6 - leader.id - back.id)));
        link(back).bytesPerMs = MIB / 2000.0;

        for (int turn = 0; turn < 10_000; turn++) {
            cluster.turn();
            assertThat(back.loop.raft().leaderId()).isEqualTo(leader.id);
        }
        link(back).longestQueueMs = 0;
        cluster.turns(2000);
        assertThat(link(back).longestQueueMs).as("the window has shrunk").isLessThan(1000);
        assertInstalls(back);
    }

    @ParameterizedTest
    @ValueSource(doubles = {0.003, 0.02, 0.1})
    void chunksAndRequestsMayBeLostDuplicatedAndReordered(double faultRate) {
        Node back = returning(faultRate > 0.05 ? 2 * MIB : 12 * MIB);
        cluster.nodes.values().forEach(node -> link(node).faultRate = faultRate);

        assertInstalls(back);
    }

    @Test
    void aSourceThatSendsOnePieceForEachRequestNeedsNoRetry() {
        Node back = returning(5 * MIB);
        link(leader()).longestRequest = PIECE;

        assertThat(mibPerSecond(back)).isBetween(2.0, 3.1);
        assertSentOnce(back, 5 * MIB);
    }

    @Test
    void withoutAWindowOnePieceIsInFlight() {
        window = 0;
        Node back = returning(5 * MIB);

        assertThat(mibPerSecond(back)).isBetween(2.0, 3.1);
        assertSentOnce(back, 5 * MIB);
    }

    @Test
    void aSlowDiskStopsTheTransferAtTheWindow() {
        window = MIB;
        Node back = returning(12 * MIB);
        cluster.until("a full window", () -> link(back).chunkBytes > 4 * MIB);
        holdsTasks = true;
        long before = link(back).chunkBytes;
        cluster.turns(3000);

        assertThat(link(back).chunkBytes - before).isLessThan(MIB + PIECE + PIECE / 8);
        holdsTasks = false;
        heldTasks.forEach(Runnable::run);
        assertSentOnce(back, 12 * MIB);
    }

    @ParameterizedTest
    @ValueSource(ints = {0, MIB})
    void theLogIsReleasedWhenTheReceiversDiskHangs(int afterBytes) {
        Node back = returning(8 * MIB);
        long snapshotIndex = cluster.store(leader().id).list().getFirst().index();
        cluster.until("some chunks", () -> link(back).chunkBytes >= afterBytes);
        holdsTasks = true;
        cluster.turns(2000);
        assertReleasedAfter30Seconds(back, snapshotIndex);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void theLogIsReleasedWhenTheFinalSyncHangs(boolean discards) {
        Node back = returning(8 * MIB);
        back.adder.discards = discards;
        long snapshotIndex = cluster.store(leader().id).list().getFirst().index();
        holdFinalSync(back);
        cluster.turns(2000);
        assertReleasedAfter30Seconds(back, snapshotIndex);
    }

    @Test
    void aRestoreKeepsTheLogWhileItReadsAndWhileItComputes() {
        Node back = returning(8 * MIB);
        long snapshotIndex = cluster.store(leader().id).list().getFirst().index();
        holdFinalSync(back);
        List<Node> others = othersWithNewerSnapshots(back);
        List<Long> firstIndexes = new ArrayList<>();
        back.adder.restoring = state -> {
            for (int i = 0; i < 3; i++) {
                cluster.turns(20_000);
                assertThatNoException().isThrownBy(() -> state.readNBytes(MIB));
            }
            cluster.turns(50_000);
            others.forEach(node -> firstIndexes.add(node.loop.raft().firstIndex()));
        };

        heldTasks.removeFirst().run();

        assertThat(firstIndexes).containsExactly(snapshotIndex + 1, snapshotIndex + 1);
    }

    /** Runs the member's tasks until it has written all bytes, and holds the next. */
    private void holdFinalSync(Node back) {
        holdsTasks = true;
        cluster.until("the last write", () -> {
            while (!heldTasks.isEmpty()) {
                heldTasks.removeFirst().run();
            }
            return cluster.store(back.id).hasReceivedAll();
        });
        cluster.until("the final sync", () -> !heldTasks.isEmpty());
    }

    private List<Node> othersWithNewerSnapshots(Node back) {
        List<Node> others =
                cluster.nodes.values().stream().filter(node -> node != back).toList();
        for (int i = 0; i < 3; i++) {
            cluster.outcome(leader().add(1));
            cluster.turns(2 * ROUND_TRIP_MS);
            others.forEach(node -> node.loop.wantSnapshot());
            cluster.turns(10);
        }
        return others;
    }

    private void assertReleasedAfter30Seconds(Node back, long snapshotIndex) {
        List<Node> others = othersWithNewerSnapshots(back);
        cluster.turns(24_000);
        assertThat(others)
                .allSatisfy(node -> assertThat(node.loop.raft().firstIndex()).isEqualTo(snapshotIndex + 1));
        cluster.turns(5000);
        assertThat(others)
                .allSatisfy(node -> assertThat(node.loop.raft().firstIndex()).isGreaterThan(snapshotIndex + 1));
    }

    private CompletableFuture<ClusterOutcome> add(int id) {
        ClusterOutcome members = cluster.outcome(leader().cluster.members(Duration.ofMinutes(1)));
        MembershipChange change = MembershipChange.from(((ClusterOutcome.Done) members).index());
        return leader().cluster.change(change.put(TurnedCluster.member(id)), Duration.ofMinutes(1));
    }

    @Test
    void aTransferThatMakesProgressOutlastsTheLearnerTimeout() {
        rate = MIB / 2;
        begun(cluster.start(prepare(4 * MIB)));
        Node joiner = begun(cluster.join(4));
        long startNs = cluster.clock.nowNs();

        assertThat(cluster.outcome(add(joiner.id))).isInstanceOf(ClusterOutcome.Done.class);
        assertThat(cluster.clock.nowNs() - startNs).isGreaterThan(2 * LEARNER_TIMEOUT_NS);
    }

    @Test
    void aTransferThatStopsDoesNot() {
        rate = MIB / 2;
        begun(cluster.start(prepare(4 * MIB)));
        Node joiner = begun(cluster.join(4));
        CompletableFuture<ClusterOutcome> change = add(joiner.id);
        cluster.until("some chunks", () -> link(joiner).chunkBytes > MIB);
        holdsTasks = true;

        assertThat(cluster.outcome(change))
                .isInstanceOfSatisfying(
                        ClusterOutcome.Refused.class,
                        refused -> assertThat(refused.why()).isEqualTo(ClusterRefusal.NOT_CAUGHT_UP));
    }
}
