package io.balsa.internal.runtime;

import static java.nio.ByteOrder.LITTLE_ENDIAN;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.api.CommandFeed;
import io.balsa.api.NodeStatus.Divergence.State;
import io.balsa.config.DivergenceConfig;
import io.balsa.internal.runtime.TurnedCluster.Node;
import io.balsa.node.Counter;
import io.balsa.spi.SnapshotHead;
import java.io.DataInputStream;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** A state that is or may be wrong reaches no feed reader, backup or other member, and a node that cannot apply stalls no feed. */
@Timeout(60)
class FencedNodeTest {
    private static final long SECOND_NS = 1_000_000_000;
    private static final DivergenceConfig ON = new DivergenceConfig(SECOND_NS, true, 2, 3_600 * SECOND_NS);
    private static final DivergenceConfig OFF = new DivergenceConfig(0, true, 2, SECOND_NS);

    private final TurnedCluster cluster = new TurnedCluster(3);

    @BeforeEach
    void startWithChecks() {
        cluster.keepSnapshots(TestConfigs.snapshots(1 << 30));
        cluster.keepNotes();
        cluster.nodes.values().forEach(node -> node.loop.divergence().start(ON));
        add(1);
    }

    @Test
    void aFeedOnAFencedNodeGetsTheSnapshotAndTheCommandsOfAnotherMember() throws Exception {
        cluster.nodes.values().forEach(node -> node.adder.padding = 600_000);
        Node fenced = fenceForAnHour();
        add(1);
        cluster.nodes.values().forEach(node -> node.loop.wantSnapshot());
        cluster.turns(10);
        CommandFeed feed = fenced.calls.feeds().tail(CommandFeed.END);

        assertThat(restoredSum(feed)).isEqualTo(cluster.leader().adder.sum());

        assertThat(readFor(feed, 10_000)).as("no gap at the end of the log").isEmpty();
        add(5);
        assertThat(readFor(feed, 500)).containsExactly(5L);
    }

    @Test
    void aFeedOnAFencedNodeGetsNoSnapshotIfNoOtherMemberHasOne() throws IOException {
        Node fenced = fenceForAnHour();
        for (SnapshotHead head : cluster.store(cluster.leader().id).list()) {
            cluster.store(cluster.leader().id).reject(head);
        }

        assertThatThrownBy(() -> restoredSum(fenced.calls.feeds().tail(1))).hasMessageContaining("has no snapshot");
    }

    @Test
    void aFeedGoesOnWhileTheDiskOfItsFollowerIsFullAndAfterwards() {
        Node leader = cluster.leader();
        Node full = cluster.follower();
        CommandFeed feed = full.calls.feeds().tail(full.loop.appliedIndex() + 1);
        full.journal.spareBytes(1 << 20);
        cluster.turns(500);
        cluster.outcome(leader.add(2));

        assertThat(readFor(feed, 500)).containsExactly(2L);
        assertThat(full.loop.appliedIndex()).isLessThan(leader.loop.appliedIndex());

        full.journal.spareBytes(Long.MAX_VALUE);
        cluster.outcome(leader.add(3));
        assertThat(readFor(feed, 1_000)).containsExactly(3L);
        assertThat(full.loop.isIdle()).isTrue();
    }

    @Test
    void aSnapshotThatAFeedFindsDamagedIsReplaced() throws Exception {
        Node leader = cluster.leader();
        leader.loop.wantSnapshot();
        cluster.turns(10);
        cluster.store(leader.id).damage(cluster.store(leader.id).list().getFirst());
        CommandFeed feed = leader.calls.feeds().tail(1);

        assertThatThrownBy(() -> restoredSum(feed)).hasCauseInstanceOf(IOException.class);
        cluster.turns(10);

        assertThat(leader.count(Counter.SNAPSHOTS_REPAIRED)).isOne();
        assertThat(restoredSum(feed)).isOne();
    }

    @Test
    void aNodeWithoutStateGetsNoneUntilTheOperatorHasEndedADispute() throws IOException {
        Node wrong = cluster.leader();
        Node losing = cluster.follower();
        Node right = Objects.requireNonNull(cluster.nodes.get(6 - wrong.id - losing.id));
        for (int i = 0; i < 2; i++) {
            add(1);
            cluster.nodes.values().forEach(node -> node.loop.wantSnapshot());
            // The log is purged only once the snapshot has been compared.
            cluster.turns(1_000);
        }
        cluster.kill(losing);
        diverge(wrong);
        cluster.until("a dispute", () -> stateOf(wrong) == State.DISPUTED && stateOf(right) == State.DISPUTED);

        Node lost = startWithoutSnapshots(losing.id);
        CompletableFuture<Long> snapshot =
                Objects.requireNonNull(lost.loop.parts.snapshots).requests.add();
        cluster.turns(3_000);

        assertThat(lost.count(Counter.SNAPSHOTS_INSTALLED)).isZero();
        assertThatThrownBy(snapshot::join).hasMessageContaining("has lost its state");
        cluster.kill(wrong);
        startWithoutSnapshots(wrong.id);
        cluster.until("one state", () -> cluster.nodes.values().stream().allMatch(node -> node.adder.sum() == 4));
    }

    @Test
    void aFencedNodeRefusesToReportASnapshot() {
        CompletableFuture<Long> snapshot = Objects.requireNonNull(fenceForAnHour().loop.parts.snapshots)
                .requests
                .add();

        assertThatThrownBy(() -> cluster.outcome(snapshot)).hasMessageContaining("has diverged");
    }

    @Test
    void aFenceThatIsLiftedByDisablingTheChecksIsForgottenEverywhere() {
        Node lifted = restart(fenceForAnHour(), OFF);
        add(1);

        var unused = cluster.leader().cluster.transfer(lifted.id, Duration.ofSeconds(5));
        cluster.until("the transfer", lifted::isLeader);

        assertThat(stateOf(restart(lifted, ON))).isEqualTo(State.NONE);
    }

    @Test
    void theEvidenceIsSetAsideAlsoIfTheFetchedSnapshotIsLost() throws IOException {
        Node follower = cluster.follower();
        follower.adder.corrupt(100);
        add(1);
        cluster.until("the install", () -> follower.count(Counter.SNAPSHOTS_INSTALLED) == 1);
        SnapshotHead installed = cluster.store(follower.id).list().getFirst();
        cluster.store(follower.id).reject(installed);

        cluster.until("the repair", () -> stateOf(follower) == State.REPAIRED);
        cluster.turns(10);

        assertThat(restart(follower, ON).adder.sum()).isEqualTo(2);
    }

    private Node startWithoutSnapshots(int id) throws IOException {
        for (SnapshotHead head : cluster.store(id).list()) {
            cluster.store(id).reject(head);
        }
        Node node = cluster.start(id);
        node.loop.divergence().start(ON);
        return node;
    }

    private long restoredSum(CommandFeed feed) throws ExecutionException, InterruptedException {
        return restoredSum(cluster, feed);
    }

    static long restoredSum(TurnedCluster cluster, CommandFeed feed) throws ExecutionException, InterruptedException {
        long[] sum = new long[1];
        CommandFeed.SnapshotReader reader = state -> {
            sum[0] = new DataInputStream(state).readLong();
            state.readAllBytes();
        };
        FutureTask<Long> restore = new FutureTask<>(() -> feed.restore(reader, Duration.ofDays(1)));
        Thread.ofPlatform().daemon().start(restore);
        while (!restore.isDone()) {
            cluster.turn();
            Thread.yield();
        }
        restore.get();
        return sum[0];
    }

    private List<Long> readFor(CommandFeed feed, int ms) {
        List<Long> read = new ArrayList<>();
        for (int i = 0; i < ms; i++) {
            feed.poll(command -> read.add(command.buffer().getLong(command.offset(), LITTLE_ENDIAN)), Duration.ZERO);
            cluster.turn();
        }
        return read;
    }

    /** The second divergence waits for the backoff. */
    private Node fenceForAnHour() {
        Node follower = cluster.follower();
        diverge(follower);
        diverge(follower);
        assertThat(stateOf(follower)).isEqualTo(State.FENCED);
        return follower;
    }

    private void diverge(Node node) {
        node.adder.corrupt(100);
        add(1);
        cluster.turns(2_000);
    }

    private void add(long number) {
        assertThat(cluster.outcome(cluster.leader().add(number)).isApplied()).isTrue();
        cluster.turns(200);
    }

    private Node restart(Node node, DivergenceConfig config) {
        cluster.kill(node);
        Node again = cluster.start(node.id);
        again.loop.divergence().start(config);
        return again;
    }

    private static State stateOf(Node node) {
        return node.loop.status().divergence().state();
    }
}
