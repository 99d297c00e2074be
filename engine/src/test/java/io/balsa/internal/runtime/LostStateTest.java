package io.balsa.internal.runtime;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.api.Outcome;
import io.balsa.internal.core.Raft;
import io.balsa.internal.runtime.TurnedCluster.Node;
import io.balsa.node.Counter;
import io.balsa.spi.SnapshotHead;
import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.logging.Handler;
import java.util.logging.LogRecord;
import java.util.logging.Logger;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Rule 52: a node that has no intact snapshot of what precedes its log gets one from any member. Snapshots are taken only on request. */
@Timeout(60)
class LostStateTest {
    private final Logger logger = Logger.getLogger("io.balsa.snapshot.LostState");
    private final List<String> lines = new CopyOnWriteArrayList<>();
    private final Handler handler = new Handler() {
        @Override
        public void publish(LogRecord line) {
            lines.add(line.getMessage());
        }

        @Override
        public void flush() {}

        @Override
        public void close() {}
    };

    private TurnedCluster cluster = withSnapshots(3);

    private static TurnedCluster withSnapshots(int size) {
        TurnedCluster made = new TurnedCluster(size);
        made.keepSnapshots(TestConfigs.snapshots(1 << 30));
        for (Node node : List.copyOf(made.nodes.values())) {
            made.kill(node);
            made.start(node.id);
        }
        return made;
    }

    @BeforeEach
    void listen() {
        logger.addHandler(handler);
    }

    @AfterEach
    void stopListening() {
        logger.removeHandler(handler);
    }

    private void add(int times) {
        Node leader = cluster.leader();
        for (int i = 0; i < times; i++) {
            assertThat(cluster.outcome(leader.add(1)).isApplied()).isTrue();
        }
        cluster.turns(200);
    }

    /** Adds 10, and has the nodes purge the first half. */
    private void addAndPurge(Node... nodes) {
        for (int round = 0; round < 2; round++) {
            add(5);
            List.of(nodes).forEach(node -> node.loop.wantSnapshot());
            cluster.turns(10);
        }
        assertThat(nodes).allMatch(node -> node.loop.raft().firstIndex() > 1);
    }

    private Node restartDamaged(Node node) throws IOException {
        cluster.kill(node);
        for (SnapshotHead head : cluster.store(node.id).list()) {
            cluster.store(node.id).damage(head);
        }
        return cluster.start(node.id);
    }

    private List<Node> others(Node node) {
        return cluster.nodes.values().stream().filter(other -> other != node).toList();
    }

    private void awaitLine(String text) {
        Awaitility.await().until(() -> lines.stream().anyMatch(line -> line.contains(text)));
    }

    @Test
    void aMemberTakesASnapshotForItAndItKeepsItsLog() throws IOException {
        Node follower = cluster.follower();
        addAndPurge(follower);
        long firstIndex = follower.loop.raft().firstIndex();

        Node again = restartDamaged(follower);
        assertThat(again.count(Counter.MISSING_STATE_INDEX)).isEqualTo(firstIndex - 1);
        assertThat(again.loop.appliedIndex()).isZero();

        assertThat(cluster.outcome(again.sum()).asLong()).isEqualTo(10);
        assertThat(again.loop.raft().firstIndex()).isEqualTo(firstIndex);
        assertThat(again.count(Counter.MISSING_STATE_INDEX)).isZero();
        cluster.turns(2);
        assertThat(again.count(Counter.SNAPSHOTS_REPAIRED))
                .isEqualTo(again.count(Counter.SNAPSHOTS_DAMAGED))
                .isPositive();
    }

    @Test
    void itCountsForTheMajorityWhileItWaits() throws IOException {
        Node follower = cluster.follower();
        addAndPurge(follower);
        Node leader = cluster.leader();
        Node again = restartDamaged(follower);
        again.adder.failsToRestore = true;
        others(leader).stream().filter(node -> node != again).forEach(cluster::kill);

        CompletableFuture<Outcome> read = again.sum();
        assertThat(cluster.outcome(leader.add(1)).asLong()).isEqualTo(11);
        assertThat(read).isNotDone();

        again.adder.failsToRestore = false;
        cluster.until("the state", () -> again.adder.sum() == 11);
    }

    /** Neither can be elected at first, and the other one does not know that anything is committed. */
    @Test
    void theNodeWithTheLongestLogRecoversWithoutALeader() throws IOException {
        Node leader = cluster.leader();
        addAndPurge(leader);
        Node behind = others(leader).getFirst();
        Node gone = others(leader).getLast();
        cluster.kill(behind);
        add(3);
        cluster.kill(gone);

        Node again = restartDamaged(leader);
        Node helper = cluster.start(behind.id);

        assertThat(cluster.leader()).isSameAs(again);
        assertThat(cluster.outcome(helper.sum()).asLong()).isEqualTo(13);
        assertThat(again.adder.sum()).isEqualTo(13);
    }

    @Test
    void anEntryIsNotTakenForCommittedUnlessItsTermIsTheSame() {
        add(2);
        Raft raft = cluster.follower().loop.raft();
        long index = raft.lastIndex();
        long term = raft.term();

        assertThat(raft.holdsCommitted(term, index, term)).isTrue();
        assertThat(raft.holdsCommitted(term, index, term - 1)).isFalse();
        assertThat(raft.holdsCommitted(term, index + 1, term)).isFalse();
        assertThat(raft.holdsCommitted(Long.MAX_VALUE, index, term)).isFalse();
        assertThat(raft.holdsCommitted(term + 1, index, term))
                .as("before the later term is durable")
                .isFalse();
        assertThat(raft.term()).isEqualTo(term + 1);
    }

    @Test
    void withoutAnyCopyTheClusterNamesTheEntriesAndAnswersNothing() throws IOException {
        add(2);
        Node behind = cluster.follower();
        long kept = behind.loop.raft().lastIndex();
        cluster.kill(behind);
        List<Node> rest = List.copyOf(cluster.nodes.values());
        addAndPurge(rest.toArray(Node[]::new));
        long purged = rest.getFirst().loop.raft().firstIndex() - 1;
        for (Node node : rest) {
            restartDamaged(node);
        }
        cluster.start(behind.id);

        List<CompletableFuture<Outcome>> reads =
                cluster.nodes.values().stream().map(Node::sum).toList();
        reads.forEach(read -> assertThat(cluster.outcome(read).isApplied()).isFalse());
        awaitLine("entries " + (kept + 1) + " to " + purged + " are gone");
    }

    @Test
    void theOnlyMemberRefusesToStart() {
        cluster = withSnapshots(1);
        Node only = cluster.leader();
        addAndPurge(only);
        long purged = only.loop.raft().firstIndex() - 1;

        assertThatThrownBy(() -> restartDamaged(only))
                .isInstanceOf(IllegalStateException.class)
                .hasMessageContaining("entries 1 to " + purged + " are gone");
    }

    @Test
    void aSnapshotThatIsLostAfterTheStateWasDiscardedIsFetchedAgain() {
        Node away = cluster.follower();
        cluster.kill(away);
        addAndPurge(cluster.nodes.values().toArray(Node[]::new));
        SnapshotHead offered = cluster.store(cluster.leader().id).list().getFirst();
        cluster.store(away.id).failToOpen(offered, new NoSuchFileException("deleted"));

        Node back = cluster.start(away.id);
        back.adder.discards = true;
        cluster.until("the loss", () -> back.count(Counter.MISSING_STATE_INDEX) > 0);
        cluster.store(away.id).failToOpen(offered, null);

        assertThat(cluster.outcome(back.sum()).asLong()).isEqualTo(10);
    }

    /** Otherwise a crash, with damage to the snapshot, would leave the node with less than its leader counts on. */
    @Test
    void aLogThatBeginsBehindASnapshotIsAcknowledgedOnlyOnceThatIsDurable() {
        Node away = cluster.follower();
        cluster.kill(away);
        addAndPurge(cluster.nodes.values().toArray(Node[]::new));
        Node leader = cluster.leader();
        long index = leader.loop.snapshotIndex();

        Node back = cluster.start(away.id);
        back.journal.holdDurability(true);
        cluster.until("the install", () -> back.loop.appliedIndex() == index);
        cluster.turns(300);
        assertThat(leader.loop.raft().lagOf(back.id)).isNotZero();

        back.journal.holdDurability(false);
        cluster.until("the acknowledgement", () -> leader.loop.raft().lagOf(back.id) == 0);
    }
}
