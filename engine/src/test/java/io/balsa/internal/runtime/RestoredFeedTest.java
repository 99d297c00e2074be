package io.balsa.internal.runtime;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import io.balsa.api.CommandFeed;
import io.balsa.api.CommandFeed.Checkpoint;
import io.balsa.api.CommandFeed.GapException;
import io.balsa.api.CommandFeed.LogChangedException;
import io.balsa.internal.client.feed.LogFeed;
import io.balsa.internal.restore.RestorePoint;
import io.balsa.internal.restore.RestorePoint.Target;
import io.balsa.internal.runtime.PublishingCluster.Reader;
import io.balsa.node.Counter;
import io.balsa.testing.MemoryNetwork;
import io.balsa.testing.MemorySource;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Rule 67: a restore is a branch of the log, and continues the feed as far as both are the same. */
class RestoredFeedTest {
    private final PublishingCluster cluster = new PublishingCluster();
    private final TurnedCluster nodes = cluster.nodes;

    private MemorySource directory() {
        nodes.turns(30);
        MemorySource source = new MemorySource(nodes.leader().journal.disk().entries(), nodes.store(nodes.leader().id));
        source.isDirectory = true;
        return source;
    }

    private RestorePoint restore(MemorySource source, long index) throws IOException {
        RestorePoint point = RestorePoint.of(source, new Target(index, Long.MAX_VALUE), warning -> {});
        List.copyOf(nodes.nodes.values()).forEach(nodes::kill);
        for (int id = 1; id <= 3; id++) {
            nodes.restore(id, point, MemoryNetwork.membership(3));
            nodes.start(id);
        }
        nodes.leader();
        nodes.turns(30);
        return point;
    }

    private RestorePoint restoreAll(MemorySource source) throws IOException {
        return restore(source, source.lastIndex());
    }

    private Reader readToEnd(CommandFeed feed) {
        Reader reader = cluster.both(feed);
        reader.topics();
        return reader;
    }

    private Checkpoint exportAndCommit(String cursor) {
        try (CommandFeed feed = cluster.local().tail(cursor)) {
            readToEnd(feed);
            cluster.secured.await(feed.commit());
            cluster.published.clear();
            return feed.checkpoint();
        }
    }

    private Map<String, Long> cursors() {
        return nodes.outcome(cluster.local().cursors(Duration.ofSeconds(5)));
    }

    @Test
    void theExporterOfAQuietTopicResumesAlthoughItsCursorIsAhead() throws IOException {
        cluster.publish(2);
        Reader first = cluster.new Reader(cluster.local().tail("x").topics(Publisher.EVEN));
        first.topics();
        Checkpoint stored = first.checkpoints.getLast();
        cluster.publish(1, 1);
        first.topics();
        cluster.secured.await(first.feed.commit());
        first.feed.close();
        restoreAll(directory());
        long index = cluster.publish(2).getFirst();

        Reader next = cluster.new Reader(cluster.local().tail("x", stored).topics(Publisher.EVEN));

        assertThat(next.topics()).containsExactly(Publisher.EVEN + " 2 at " + index);
    }

    @Test
    void everyCheckpointUpToThePointResumesExactly() throws IOException {
        cluster.publish(3, 2);
        cluster.publish(4);
        Reader before = readToEnd(cluster.local().tail(1));
        Checkpoint atEnd = before.feed.checkpoint();
        restore(directory(), atEnd.index() - 1);
        cluster.publish(2);

        for (int seen = 1; seen <= before.checkpoints.size(); seen++) {
            Checkpoint at = before.checkpoints.get(seen - 1);
            List<String> rest = cluster.published.subList(seen, cluster.published.size());
            assertThat(cluster.both(cluster.remote().tail(at)).topics()).isEqualTo(rest);
            assertThat(cluster.both(cluster.local().tail("x", at)).topics()).isEqualTo(rest);
        }
        assertThat(cluster.both(cluster.local().tail("x", atEnd)).topics()).hasSize(2);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aReaderThatIsAheadLearnsTheLastSharedCheckpoint(boolean hasCursor) throws IOException {
        long point = cluster.publish(3).getLast();
        MemorySource source = directory();
        nodes.outcome(nodes.leader().cluster.transfer(nodes.follower().id, Duration.ofSeconds(5)));
        cluster.publish(4);
        Checkpoint ahead = readToEnd(cluster.local().tail(1)).feed.checkpoint();
        restore(source, point);
        cluster.published.clear();
        cluster.publish(1, 1, 1, 1, 1, 1);

        Reader refused = cluster.both(
                hasCursor ? cluster.remote().tail("x", ahead) : cluster.remote().tail(ahead));
        LogChangedException changed = catchThrowableOfType(LogChangedException.class, refused::topics);

        Checkpoint shared = changed.lastShared().orElseThrow();
        assertThat(shared.index()).isEqualTo(point + 1);
        assertThat(changed).hasMessageContaining(shared.toString());
        assertThat(cluster.both(cluster.remote().tail("x", shared)).topics()).isEqualTo(cluster.published);
    }

    @Test
    void aRecoveryNamesTheLastSharedCheckpointToo() throws IOException {
        cluster.publish(1);
        nodes.turns(30);
        var survivor = nodes.follower();
        long last = survivor.loop.appliedIndex();
        nodes.kill(survivor);
        cluster.publish(2);
        Checkpoint ahead = readToEnd(cluster.local().tail(1)).feed.checkpoint();
        nodes.recover(survivor.id);
        cluster.publish(1);

        assertThatThrownBy(cluster.both(cluster.local().tail(ahead))::topics)
                .isInstanceOfSatisfying(
                        LogChangedException.class,
                        changed -> assertThat(changed.lastShared().map(Checkpoint::index))
                                .contains(last + 1));
    }

    @Test
    void aCheckpointOfAnotherBranchIsValidOnlyBeforeTheyPart() throws IOException {
        long early = cluster.publish(2).getLast();
        long late = cluster.publish(2).getLast();
        MemorySource source = directory();
        restore(source, early);
        cluster.publish(1);
        Reader sibling = readToEnd(cluster.local().tail(1));
        restore(source, late);
        cluster.publish(0, 0, 0, 0, 0);

        assertThat(cluster.both(cluster.local().tail(sibling.checkpoints.get(1)))
                        .topics())
                .isEqualTo(cluster.published.subList(2, 4));
        assertThatThrownBy(cluster.both(cluster.local().tail(sibling.feed.checkpoint()))::topics)
                .isInstanceOfSatisfying(
                        LogChangedException.class,
                        changed -> assertThat(changed.lastShared()).isEmpty());
    }

    @Test
    void aCheckpointOfAnotherClusterIsRefused() throws IOException {
        cluster.publish(2);
        Checkpoint own = readToEnd(cluster.local().tail(1)).feed.checkpoint();
        cluster.publish(2);
        restoreAll(directory());

        for (Checkpoint other : List.of(
                new Checkpoint(own.index(), own.term(), own.timeMs() + 1, own.history()),
                new Checkpoint(own.index(), own.term(), 0, own.history()),
                new Checkpoint(own.index(), 0, 0, own.history()))) {
            assertThatThrownBy(cluster.both(cluster.local().tail(other))::topics)
                    .isInstanceOf(LogChangedException.class);
            assertThatThrownBy(cluster.both(cluster.local().tail("x", other))::topics)
                    .isInstanceOf(LogChangedException.class);
        }
    }

    /** The restore has replaced the configurations in it, so a copy of the old log is none of this one. */
    @Test
    void aContinuousBackupIsRefusedAndLosesItsCursor() throws IOException {
        cluster.publish(2);
        Checkpoint copied = exportAndCommit("backup-0123abcd");
        exportAndCommit("mailer");
        restoreAll(directory());

        LogFeed log = LogFeed.of(cluster.local().tail(copied));
        assertThatThrownBy(() -> nodes.until("entries", () -> log.pollEntries(_ -> {}, Duration.ZERO) > 0))
                .isInstanceOf(LogChangedException.class);
        assertThat(cursors()).containsOnlyKeys("mailer");
    }

    @Test
    void aCursorContinuesInALogWithoutASnapshot() throws IOException {
        cluster.publish(3);
        exportAndCommit("mailer");
        long next = cluster.publish(2).getLast();
        restoreAll(directory());

        assertThat(cluster.new Reader(cluster.local().tail("mailer")).commands())
                .containsExactly("command at " + next);
        assertThat(cluster.both(cluster.local().tail("mailer")).topics()).isEqualTo(cluster.published);
    }

    @Test
    void aCursorBeforeTheSnapshotGetsItsCommandsAndEventsAlsoAfterASecondRestore() throws IOException {
        cluster.compact();
        try (CommandFeed feed = cluster.local().tail("exporter", CommandFeed.END)) {
            nodes.until("the cursor", () -> feed.poll(_ -> {}, Duration.ZERO) == 0 && feed.position() > 0);
        }
        cluster.publish(5);
        Checkpoint stored = exportAndCommit("exporter");
        cluster.compact();
        List<String> expected =
                new ArrayList<>(cluster.both(cluster.local().tail(stored)).everything());

        for (int restores = 0; restores < 2; restores++) {
            RestorePoint point = restoreAll(directory());
            cluster.cutPowerOfAll();

            assertThat(point.snapshotIndex()).isGreaterThan(stored.index());
            assertThat(point.describeGaps()).isEmpty();
            assertThat(cluster.both(cluster.local().tail("exporter")).everything())
                    .isEqualTo(expected);
            assertThat(cluster.both(cluster.remote().tail("exporter", stored)).topics())
                    .isEqualTo(cluster.published);
            cluster.snapshotAll();
        }
    }

    /** The learner of a standby site begins with a snapshot, and has to copy what the cursor holds. */
    @Test
    void aPromotedLearnerServesTheCursorsOfTheLostSite() throws IOException {
        cluster.publish(3);
        exportAndCommit("exporter");
        cluster.compact();
        Checkpoint stored = exportAndCommit("exporter");
        cluster.compact();
        var learner = nodes.join(4);
        cluster.secured.await(nodes.leader()
                .cluster
                .change(cluster.secured.change().putLearner(TurnedCluster.member(4)), Duration.ofSeconds(5)));
        nodes.until(
                "it has caught up",
                () -> learner.loop.appliedIndex() == nodes.leader().loop.appliedIndex());
        nodes.turns(500);

        nodes.recover(learner.id);
        cluster.publish(2);

        assertThat(learner.count(Counter.SNAPSHOTS_INSTALLED)).isOne();
        assertThat(cluster.both(cluster.local().tail("exporter")).topics()).isEqualTo(cluster.published);
        assertThat(cluster.both(cluster.local().tail("exporter", stored)).topics())
                .isEqualTo(cluster.published);
    }

    @Test
    void aSourceWithoutEventsComputesThemAgainFromAnEarlierBeginning() throws IOException {
        cluster.hold();
        cluster.compact();
        MemorySource source = directory();
        source.isDirectory = false;

        assertThat(restoreAll(source).snapshotIndex()).isZero();
        assertThat(cluster.both(cluster.local().tail("holds")).topics()).isEqualTo(cluster.published);
    }

    @Test
    void aCursorThatTheSourceCannotServeIsNamedAndMeetsAGap() throws IOException {
        cluster.hold();
        cluster.compact();
        RestorePoint file = TurnedCluster.newestIn(nodes.store(nodes.leader().id));
        List.copyOf(nodes.nodes.values()).forEach(nodes::kill);
        for (int id = 1; id <= 3; id++) {
            nodes.restore(id, file, MemoryNetwork.membership(3));
            nodes.start(id);
        }
        cluster.publish(1);

        assertThat(file.describeGaps()).singleElement().asString().contains("the cursor holds is at index 1");
        assertThatThrownBy(cluster.both(cluster.local().tail("holds"))::topics)
                .isInstanceOfSatisfying(
                        GapException.class, gap -> assertThat(gap.firstIndex()).isEqualTo(file.index() + 1));
    }
}
