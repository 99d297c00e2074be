package io.balsa.internal.runtime;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import io.balsa.api.CommandFeed.GapException;
import io.balsa.config.DivergenceConfig;
import io.balsa.internal.runtime.PublishingCluster.Reader;
import io.balsa.internal.runtime.TurnedCluster.Node;
import io.balsa.node.Counter;
import io.balsa.spi.EventStore.Span;
import io.balsa.testing.MemoryEventStore;
import java.util.ArrayDeque;
import java.util.List;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Rule 43: events live as long as their entries, on every member. */
class StoredEventsTest {
    private final PublishingCluster cluster = new PublishingCluster();
    private final TurnedCluster nodes = cluster.nodes;

    private MemoryEventStore files(int id) {
        return nodes.store(id).events();
    }

    private List<String> readAll() {
        return cluster.both(cluster.local().tail(1)).topics();
    }

    /** Damages every file of the others, so that a reader depends on this member. */
    private void leaveOnly(int id) {
        nodes.nodes.keySet().stream()
                .filter(other -> other != id)
                .forEach(other -> files(other).list().forEach(files(other)::damage));
    }

    @ParameterizedTest
    @ValueSource(ints = {18, 19})
    void aCursorHoldsThemThroughCompactionsAndPowerCuts(int clusterVersion) {
        nodes.beginAnewWith(clusterVersion);
        cluster.hold();
        cluster.compact();
        cluster.publish(0);
        cluster.snapshotAll();
        cluster.cutPowerOfAll();
        cluster.publish(100, 3);
        cluster.cutPowerOfAll();

        assertThat(readAll()).isEqualTo(cluster.published);
    }

    @Test
    void theyGoWithTheirEntriesAndAreThenAGap() {
        cluster.compact();
        long first = nodes.leader().loop.raft().firstIndex();
        Reader reader = cluster.both(cluster.local().tail(1));

        GapException gap = catchThrowableOfType(GapException.class, reader::topics);

        assertThat(first).isGreaterThan(1);
        assertThat(files(nodes.leader().id).list()).isNotEmpty().allMatch(file -> file.lastIndex() >= first);
        reader.feed.seek(gap.firstIndex());
        assertThat(reader.topics()).isEqualTo(cluster.published.subList(2 * 71, 3 * 71));
    }

    @Test
    void aLongQuietTimeIsNoGapAndTakesNoFile() {
        cluster.hold();
        cluster.publish(1);
        cluster.snapshotAll();
        for (int round = 0; round < 3; round++) {
            cluster.publish(0);
            cluster.snapshotAll();
        }
        List<Span> before = files(nodes.leader().id).list();
        cluster.cutPowerOfAll();

        assertThat(before).hasSize(1);
        assertThat(readAll()).isEqualTo(cluster.published);
    }

    @Test
    void aServiceWithoutEventsAndTimersHasNoFile() {
        nodes.aroundMachines = UnaryOperator.identity();
        nodes.keepNotes();
        cluster.compact();

        assertThat(nodes.leader().loop.service().sessions()).isPositive();
        assertThat(nodes.leader().loop.snapshotIndex()).isPositive();
        assertThat(files(nodes.leader().id).list()).isEmpty();
    }

    @Test
    void aMemberThatInstallsASnapshotCopiesWhatACursorHolds() {
        Node away = nodes.follower();
        cluster.publish(5);
        nodes.kill(away);
        cluster.compact();
        long from = nodes.leader().loop.appliedIndex() + 1;
        cluster.published.clear();
        cluster.both(cluster.local().tail("holds", from)).topics();
        cluster.compact();

        Node back = nodes.start(away.id);
        nodes.until(
                "it has caught up",
                () -> back.loop.appliedIndex() == nodes.leader().loop.appliedIndex());
        nodes.turns(200);
        leaveOnly(away.id);
        cluster.cutPowerOfAll();

        assertThat(back.count(Counter.SNAPSHOTS_INSTALLED)).isEqualTo(1);
        assertThat(cluster.both(cluster.local().tail("holds")).topics()).isEqualTo(cluster.published);
    }

    @Test
    void damageOfOtherFilesOnEachMemberIsRepaired() {
        cluster.hold();
        cluster.compact();
        for (int id = 1; id <= 3; id++) {
            files(id).damage(files(id).list().get(id));
        }
        assertThat(readAll()).isEqualTo(cluster.published);

        IntStream.rangeClosed(1, 3).forEach(id -> files(id).scrub());
        nodes.turns(200);
        leaveOnly(nodes.follower().id);

        assertThat(readAll()).isEqualTo(cluster.published);
    }

    @Test
    void aFileThatEveryMemberHasLostIsAGapOfItsOwnLength() {
        cluster.hold();
        cluster.compact();
        Span lost = files(1).list().get(2);
        IntStream.rangeClosed(1, 3).forEach(id -> files(id).damage(lost));
        Reader reader = cluster.both(cluster.local().tail(1));

        GapException gap = catchThrowableOfType(GapException.class, reader::topics);

        assertThat(reader.feed.position()).isEqualTo(lost.firstIndex());
        assertThat(gap.firstIndex()).isEqualTo(lost.lastIndex() + 1);
    }

    @Test
    void aSlowDiskSlowsTheStateMachineInsteadOfFillingTheHeap() {
        ArrayDeque<Runnable> waiting = new ArrayDeque<>();
        nodes.background = waiting::add;
        nodes.keepNotes();
        Node leader = nodes.withoutSlowStart().leader();
        nodes.openSession(leader);
        leader.adder.added.clear();
        var calls = IntStream.range(0, 20).mapToObj(_ -> leader.add(100)).toList();

        nodes.turns(50);

        // Each command makes 5 KiB.
        assertThat(leader.adder.added).hasSizeBetween(3, 6);
        nodes.until("the commands", () -> {
            for (Runnable task = waiting.poll(); task != null; task = waiting.poll()) {
                task.run();
            }
            return calls.getLast().isDone();
        });
        assertThat(leader.adder.added).hasSize(20);
    }

    @Test
    void whileTheyCannotBeWrittenTheyAreServedFromMemoryAndNoSnapshotCoversThem() {
        cluster.hold();
        IntStream.rangeClosed(1, 3).forEach(id -> files(id).setFull(true));
        cluster.publish(40, 1, 30);
        cluster.snapshotAll();
        cluster.publish(1);

        assertThat(nodes.leader().loop.snapshotIndex()).isZero();
        assertThat(readAll()).isEqualTo(cluster.published);
        IntStream.rangeClosed(1, 3).forEach(id -> files(id).setFull(false));
        nodes.until("a snapshot", () -> nodes.nodes.values().stream().allMatch(node -> node.loop.snapshotIndex() > 0));
        cluster.cutPowerOfAll();
        assertThat(readAll()).isEqualTo(cluster.published);
    }

    @Test
    void aReplicaThatPublishesOtherEventsIsRepairedAndKeepsOnlyTheComparedOnes() {
        DivergenceConfig checks = new DivergenceConfig(1_000_000_000, true, 2, 3_600_000_000_000L);
        nodes.nodes.values().forEach(node -> node.loop.divergence().start(checks));
        cluster.hold();
        cluster.compact();
        for (int check = 0; check < 2; check++) {
            nodes.turns(1_100);
            cluster.publish(1);
        }
        Node wrong = nodes.follower();
        Span compared = files(wrong.id).list().getFirst();
        PublishingCluster.publisher(wrong).error = 1000;
        cluster.publish(50);
        nodes.turns(2);
        PublishingCluster.publisher(wrong).error = 0;
        cluster.publish(1, 1);

        nodes.until("its repair", () -> {
            // The repair may be called off, and then these may be the only ones.
            assertThat(files(wrong.id).list()).contains(compared);
            return wrong.count(Counter.SNAPSHOTS_INSTALLED) == 1;
        });
        nodes.turns(500);
        leaveOnly(wrong.id);

        assertThat(cluster.both(wrong.calls.feeds().tail(1)).topics()).isEqualTo(cluster.published);
    }

    @Test
    void withoutAStoreTheOldestAreAGap() {
        nodes.snapshots = null;
        nodes.keepNotes();
        cluster.publish(200, 200, 200);
        cluster.publish(3);
        Reader reader = cluster.both(cluster.local().tail(1));

        assertThatThrownBy(reader::topics)
                .isInstanceOfSatisfying(GapException.class, gap -> reader.feed.seek(gap.firstIndex()));
        assertThat(reader.topics()).isEqualTo(cluster.published.subList(400, 603));
    }
}
