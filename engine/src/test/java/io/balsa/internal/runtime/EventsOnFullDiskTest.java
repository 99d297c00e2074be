package io.balsa.internal.runtime;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.api.CommandFeed.GapException;
import io.balsa.api.Outcome;
import io.balsa.internal.runtime.TurnedCluster.Node;
import io.balsa.spi.EventStore.Span;
import io.balsa.spi.Journal;
import io.balsa.testing.MemoryEventStore;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Rule 43: events count as log, and a disk without room for them stops neither the replica nor a replay that computes them again. */
class EventsOnFullDiskTest {
    /** Commands that were admitted still find room. */
    private static final long RESERVE = 1 << 20;

    private final PublishingCluster cluster = new PublishingCluster();
    private final TurnedCluster nodes = cluster.nodes;

    private MemoryEventStore files(Node node) {
        return nodes.store(node.id).events();
    }

    private int storedBytes(Node node) {
        return files(node).list().stream().mapToInt(Span::length).sum();
    }

    private void setFull(Node node, boolean isFull) {
        files(node).setFull(isFull);
        node.journal.spareBytes(isFull ? RESERVE : Journal.UNLIMITED);
    }

    /** Its events exceed the memory, and the disks of these members fill while it runs. */
    private void publishBeyondRoom(List<Node> full) {
        nodes.turns(20);
        full.forEach(node -> files(node).setFull(true));
        cluster.publish(1_000);
        nodes.turns(20);
        full.forEach(node -> setFull(node, true));
        nodes.turns(3_000);
    }

    private List<Node> all() {
        return List.copyOf(nodes.nodes.values());
    }

    @Test
    void eventsMakeSnapshotsDueAndGoBeforeTheirSegment() {
        nodes.keepSnapshots(
                TestConfigs.snapshotsBuilder(20_000).maxCursorLagBytes(1 << 30).build());
        nodes.keepNotes();
        nodes.nodes.values().forEach(node -> node.journal.ignorePurges(true));

        for (int command = 0; command < 100; command++) {
            cluster.publish(100);
            nodes.turns(5);
        }

        assertThat(all()).allSatisfy(node -> assertThat(storedBytes(node)).isBetween(20_000, 4 * 20_000));
    }

    @Test
    void aFullClusterGoesOnReadingAndDeletesACursor() {
        cluster.hold();
        publishBeyondRoom(all());
        Node leader = nodes.leader();

        assertThat(nodes.outcome(leader.sum())).isInstanceOf(Outcome.Applied.class);
        var deleted = cluster.local().delete("holds", SecuredCluster.TIMEOUT);
        nodes.until("the deletion", deleted::isDone);
        deleted.join();
        nodes.until("a snapshot", () -> all().stream().allMatch(node -> node.loop.snapshotIndex() > 0));
    }

    @Test
    void eventsThatFoundNoRoomAnywhereAreComputedAgainByARestart() {
        cluster.hold();
        publishBeyondRoom(all());
        all().forEach(node -> setFull(node, false));
        cluster.snapshotAll();
        assertThatThrownBy(cluster.both(cluster.local().tail(1))::topics).isInstanceOf(GapException.class);
        assertThat(all()).allMatch(node -> node.loop.snapshotIndex() == 0);

        Node restarted = nodes.follower();
        nodes.kill(restarted);
        nodes.start(restarted.id);

        nodes.until(
                "the others have copied them",
                () -> all().stream().allMatch(node -> node.id == restarted.id || node.loop.snapshotIndex() > 0));
        cluster.cutPowerOfAll();
        assertThat(cluster.both(cluster.local().tail(1)).topics()).isEqualTo(cluster.published);
    }

    @Test
    void aMemberCopiesTheEventsThatFoundNoRoomBeforeItsNextSnapshot() {
        cluster.hold();
        Node full = nodes.follower();
        publishBeyondRoom(List.of(full));
        assertThat(full.loop.snapshotIndex()).isZero();

        setFull(full, false);

        nodes.until("its snapshot", () -> full.loop.snapshotIndex() > 0);
        assertThat(storedBytes(full)).isGreaterThanOrEqualTo(storedBytes(nodes.leader()));
    }

    @Test
    void withACursorALeaderAppendsOnlyCommandsWhoseEventsFitIntoTheMemory() {
        cluster.hold();
        Node leader = nodes.withoutSlowStart().leader();
        IntStream.range(0, 20).forEach(_ -> cluster.publish(40));
        var calls = IntStream.range(0, 200).mapToObj(_ -> leader.add(40)).toList();

        nodes.until("the commands", () -> {
            // Each makes 2 KiB.
            assertThat(leader.loop.raft().lastIndex() - leader.loop.appliedIndex())
                    .isLessThanOrEqualTo(10);
            return calls.stream().allMatch(call -> call.isDone());
        });

        assertThat(calls).allMatch(call -> call.join().isApplied());
    }
}
