package io.balsa.internal.runtime;

import static java.nio.ByteOrder.LITTLE_ENDIAN;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import io.balsa.api.CommandFeed;
import io.balsa.api.CommandFeed.Checkpoint;
import io.balsa.api.CommandFeed.CursorLostException;
import io.balsa.api.CommandFeed.FeedException;
import io.balsa.api.CommandFeed.GapException;
import io.balsa.api.CommandFeed.LogChangedException;
import io.balsa.codec.CursorChange;
import io.balsa.config.SecurityConfig.Mode;
import io.balsa.internal.client.CallForms;
import io.balsa.internal.client.feed.FeedCalls;
import io.balsa.internal.membership.OfflineLog;
import io.balsa.internal.runtime.TurnedCluster.Node;
import io.balsa.internal.wire.CursorRequest;
import io.balsa.internal.wire.CursorRequest.Claim;
import io.balsa.internal.wire.CursorRequest.Verdict;
import io.balsa.spi.SnapshotHead;
import io.balsa.testing.MemoryJournal;
import io.balsa.testing.MemoryNetwork;
import io.balsa.testing.MemorySnapshotStore;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.LongStream;
import org.agrona.DirectBuffer;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Rule 43: a reader resumes only in the log that it has read, and a cursor has one reader. */
class FeedResumeTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(5);

    private final SecuredCluster secured = new SecuredCluster(Mode.OFF);
    private final TurnedCluster cluster = secured.nodes;

    @BeforeEach
    void keepSnapshotsAndHistoryIds() {
        cluster.keepSnapshots(
                TestConfigs.snapshotsBuilder(1 << 30).maxCursorLagBytes(1 << 20).build());
        cluster.keepNotes();
    }

    private FeedCalls local() {
        return cluster.leader().calls.feeds();
    }

    private FeedCalls remote() {
        return secured.client(null).calls.feeds();
    }

    private void add(long first, long last) {
        numbers(first, last).forEach(number -> cluster.outcome(cluster.leader().add(number)));
        cluster.turns(5);
    }

    private static List<Long> numbers(long first, long last) {
        return LongStream.rangeClosed(first, last).boxed().toList();
    }

    private List<Long> read(CommandFeed feed, int count) {
        List<Long> read = new ArrayList<>();
        secured.until(count + " commands", () -> {
            feed.poll(command -> read.add(command.buffer().getLong(command.offset(), LITTLE_ENDIAN)), Duration.ZERO);
            return read.size() >= count && feed.position() != CommandFeed.END;
        });
        return read;
    }

    private CommandFeed after(int count, CommandFeed feed) {
        assertThat(read(feed, count)).hasSize(count);
        return feed;
    }

    private Map<String, Long> cursors() {
        return cluster.outcome(local().cursors(TIMEOUT));
    }

    private void stopNode1() {
        cluster.kill(cluster.nodes.values().iterator().next());
    }

    private MemorySnapshotStore snapshotAll() {
        cluster.turns(30);
        cluster.nodes.values().forEach(node -> node.loop.wantSnapshot());
        cluster.turns(5);
        return cluster.store(cluster.leader().id);
    }

    private void restartAll() {
        List<Node> all = List.copyOf(cluster.nodes.values());
        all.forEach(cluster::kill);
        all.forEach(node -> cluster.start(node.id));
        cluster.leader();
    }

    private void restore(MemorySnapshotStore backups) throws IOException {
        List.copyOf(cluster.nodes.values()).forEach(cluster::kill);
        for (int id = 1; id <= 3; id++) {
            cluster.restore(id, backups, MemoryNetwork.membership(3));
            cluster.start(id);
        }
    }

    /** As 0.10.0 restored a file. */
    private void restoreWithAJump(MemorySnapshotStore backups) throws IOException {
        SnapshotHead head = backups.list().getFirst();
        List.copyOf(cluster.nodes.values()).forEach(cluster::kill);
        for (int id = 1; id <= 3; id++) {
            cluster.empty(id);
            try (MemoryJournal journal = cluster.open(id)) {
                OfflineLog log = new OfflineLog(journal, () -> 0);
                log.awaitDurable(log.writeBeginning(head, backups.read(head), MemoryNetwork.membership(3)));
            }
            cluster.start(id);
        }
    }

    private void assertLogChanged(CommandFeed feed) {
        assertThatThrownBy(() -> read(feed, 1)).isInstanceOf(LogChangedException.class);
    }

    private void assertCursorLost(CommandFeed feed) {
        assertThatThrownBy(() -> read(feed, 1)).isInstanceOf(CursorLostException.class);
    }

    private Verdict send(CursorRequest request) {
        DirectBuffer bytes = request.encode();
        return Verdict.values()[
                cluster.outcome(cluster.leader().calls.call(CallForms.CLUSTER, bytes, 0, bytes.capacity()))
                        .asBytes()[0]];
    }

    @Test
    void aCheckpointResumesAcrossARecoveryOnlyIfItsEntrySurvived() throws IOException {
        add(1, 1);
        String survived = after(1, local().tail(1)).checkpoint().toString();
        stopNode1();
        add(2, 10);
        List<Checkpoint> lost = List.of(
                after(10, local().tail(1)).checkpoint(),
                after(0, cluster.follower().calls.feeds().tail(CommandFeed.END)).checkpoint());
        cluster.recover(1);
        add(101, 130);

        assertThat(read(remote().tail("x", Checkpoint.parse(survived)), 30)).isEqualTo(numbers(101, 130));
        for (Checkpoint checkpoint : lost) {
            assertLogChanged(local().tail(checkpoint));
            assertLogChanged(local().tail("x", checkpoint));
        }

        CommandFeed refused = local().tail("y", lost.getFirst());
        assertLogChanged(refused);
        refused.seek(1);
        secured.await(after(31, refused).commit());
        assertThat(cursors()).containsEntry("y", refused.position());
        add(131, 131);
        assertThat(read(local().tail("z", refused.checkpoint()), 1)).containsExactly(131L);
    }

    @Test
    void theForksJudgeACheckpointOnceTheLogIsCompacted() throws IOException {
        add(1, 1);
        Checkpoint survived = after(1, local().tail(1)).checkpoint();
        stopNode1();
        add(2, 3);
        Checkpoint lost = after(3, local().tail(1)).checkpoint();
        cluster.recover(1);
        for (int i = 0; i < 3; i++) {
            add(101, 105);
            snapshotAll();
        }
        restartAll();

        assertLogChanged(remote().tail(lost));
        assertLogChanged(local().tail("lost", lost));
        assertThatThrownBy(() -> read(remote().tail("kept", survived), 1)).isInstanceOf(GapException.class);
        assertThat(cursors()).containsOnlyKeys("kept");
    }

    /** Two runs from copies of the same data directories have the same history id and the same terms. */
    @Test
    void theTimeTellsLogsWithEqualTermsApartInMemoryAndInTheJournal() {
        add(1, 2);
        Checkpoint right = after(2, local().tail(1)).checkpoint();
        Checkpoint other = new Checkpoint(right.index(), right.term(), right.timeMs() + 1, right.history());
        add(3, 3);

        assertLogChanged(local().tail(other));
        assertLogChanged(local().tail("x", other));
        assertThat(cursors()).isEmpty();
        restartAll();

        assertLogChanged(remote().tail(other));
        assertThat(read(remote().tail(right), 1)).containsExactly(3L);
    }

    @Test
    void aMemberWithoutTheLogHasTheOthersCheckThePosition() {
        add(1, 2);
        Checkpoint right = after(2, local().tail(1)).checkpoint();
        add(3, 3);
        Node compacted = cluster.follower();
        compacted.loop.wantSnapshot();
        cluster.turns(5);
        cluster.kill(compacted);
        FeedCalls relaying = cluster.start(compacted.id).calls.feeds();

        assertLogChanged(relaying.tail(new Checkpoint(right.index(), right.term(), right.timeMs() + 1, 0)));
        assertThat(read(relaying.tail(right), 1)).containsExactly(3L);
    }

    @Test
    void aCursorIsOpenedAtAPositionThatTheLeaderHasPurgedOnlyIfAnotherMemberConfirmsIt() throws IOException {
        add(1, 1);
        restore(snapshotAll());
        Node leader = cluster.leader();
        long first = leader.loop.raft().firstIndex();
        long term = leader.loop.raft().termAt(first - 1);
        for (int number = 2; number <= 4; number++) {
            add(number, number);
            leader.loop.wantSnapshot();
            cluster.turns(30);
        }
        assertThat(leader.loop.raft().firstIndex()).isGreaterThan(first + 1);

        assertLogChanged(local().tail("x", first + 1));
        assertLogChanged(local().tail("x", new Checkpoint(first, term - 1, 0, 0)));

        assertThat(cursors()).isEmpty();
        CommandFeed feed = local().tail("x", new Checkpoint(first, term, 0, 0));
        assertThat(read(feed, 3)).isEqualTo(numbers(2, 4));
        secured.await(feed.commit());
    }

    @Test
    void aCheckpointIsReadFromItsTextOrFromAnIndex() {
        assertThat(Checkpoint.parse("7-2-1700000000000-7fff0000000000ab"))
                .isEqualTo(new Checkpoint(7, 2, 1_700_000_000_000L, 0x7fff0000000000abL));
        assertThat(Checkpoint.parse("7")).isEqualTo(Checkpoint.of(7));
        for (String wrong : List.of("", "0", "-1", "7-2", "7-2-3-ffffffffffffffff")) {
            assertThatThrownBy(() -> Checkpoint.parse(wrong)).hasMessageContaining("neither a checkpoint");
        }
    }

    @Test
    void anIndexOfALogThatARecoveryLostIsRefused() throws IOException {
        add(1, 1);
        long survived = after(1, local().tail(1)).position();
        stopNode1();
        add(2, 60);
        long lost = after(60, local().tail(1)).position();
        cluster.recover(1);
        add(101, 200);

        assertLogChanged(local().tail("x", lost));
        assertLogChanged(remote().tail("x", lost));

        assertThat(cursors()).isEmpty();
        CommandFeed feed = local().tail("x", survived);
        assertThat(read(feed, 100)).isEqualTo(numbers(101, 200));
        add(201, 202);
        snapshotAll();
        restartAll();
        assertThat(read(local().tail("x", feed.position()), 2)).isEqualTo(numbers(201, 202));
    }

    @Test
    void aPositionOfAnEarlierRestoreOfTheSameBackupIsRefused() throws IOException {
        add(1, 5);
        long original = after(5, local().tail("x")).position();
        MemorySnapshotStore backups = snapshotAll();
        restore(backups);
        CommandFeed feed = after(0, local().tail("x", CommandFeed.END));
        add(6, 10);
        long lost = after(5, feed).position();
        restore(backups);
        add(11, 30);

        assertLogChanged(local().tail("x", lost));
        assertLogChanged(local().tail(feed.checkpoint()));
        CommandFeed behind = local().tail("x", original);
        assertThat(read(behind, 20)).isEqualTo(numbers(11, 30));
        secured.await(behind.commit());
    }

    @Test
    void anIndexFromBeforeTheJumpOfAnEarlierReleaseMeetsAGapAfterWhichTheCursorCanBeOpened() throws IOException {
        add(1, 5);
        long stored = after(5, local().tail("x", 1)).position();
        restoreWithAJump(snapshotAll());
        add(6, 8);

        for (long from : List.of(1L, stored)) {
            String name = "from-" + from;
            GapException gap;
            try (CommandFeed feed = local().tail(name, from)) {
                gap = catchThrowableOfType(GapException.class, () -> read(feed, 1));
            }
            CommandFeed reopened = local().tail(name, gap.firstIndex());
            assertThat(read(reopened, 3)).isEqualTo(numbers(6, 8));
            after(0, local().tail(name, reopened.position()));
        }
    }

    @Test
    void aReaderOnALearnerFailsWhenAllVotersAreGone() {
        add(1, 1);
        List<Node> voters = List.copyOf(cluster.nodes.values());
        Node learner = cluster.join(4);
        secured.await(cluster.leader().cluster.change(secured.change().putLearner(TurnedCluster.member(4)), TIMEOUT));
        CommandFeed feed = after(1, learner.calls.feeds().tail(1));
        feed.leaderTimeout(Duration.ofSeconds(1));

        voters.forEach(cluster::kill);

        assertThatThrownBy(() -> read(feed, 1)).hasMessageContaining("no leader");
    }

    @Test
    void theLeaderTimeoutComesFromTheConfiguration() {
        TurnedCluster impatient = new TurnedCluster(
                3,
                TestConfigs.raft(),
                TestConfigs.limits().toBuilder()
                        .feedLeaderTimeoutNs(2_000_000_000L)
                        .build());
        Node left = impatient.follower();
        CommandFeed feed = left.calls.feeds().tail(1);

        List.copyOf(impatient.nodes.values()).stream()
                .filter(node -> node != left)
                .forEach(impatient::kill);

        assertThatThrownBy(() -> impatient.until("a command", () -> feed.poll(command -> {}, Duration.ZERO) > 0))
                .hasMessageContaining("no leader for 2000 ms");
    }

    @Test
    void aReaderOnARemovedMemberFails() {
        add(1, 1);
        Node removed = cluster.follower();
        CommandFeed feed = after(1, removed.calls.feeds().tail(1));
        feed.leaderTimeout(Duration.ofSeconds(1));

        secured.remove(removed.id);

        assertThatThrownBy(() -> read(feed, 1)).isInstanceOf(FeedException.class);
    }

    @Test
    void aRunningReaderIsToldAtOnceThatTheNewLogIsShorter() throws IOException {
        add(1, 1);
        stopNode1();
        add(2, 30);
        CommandFeed feed = after(30, remote().tail(1));

        cluster.recover(1);

        assertLogChanged(feed);
    }

    @Test
    void aCommitOfALostLogDoesNotMoveTheCursorThatSurvived() throws IOException {
        CommandFeed feed = after(0, remote().tail("x"));
        add(1, 1);
        stopNode1();
        add(2, 20);
        read(feed, 20);
        cluster.recover(1);
        add(101, 140);

        assertThatThrownBy(() -> secured.await(feed.commit())).hasCauseInstanceOf(LogChangedException.class);

        assertLogChanged(local().tail("x", feed.position()));
        assertThat(cursors()).containsExactly(Map.entry("x", 1L));
    }

    @Test
    void aPositionThatTheHandlerStoresIsAfterItsCommand() {
        add(1, 3);
        CommandFeed feed = local().tail("x");
        List<Long> stored = new ArrayList<>();
        secured.until("commands", () -> feed.poll(command -> stored.add(feed.position()), Duration.ZERO) > 0);

        assertThat(read(local().tail("x", stored.getFirst()), 2)).containsExactly(2L, 3L);
    }

    @Test
    void aCommitInTheHandlerLeavesOutTheCommandThatMayStillFail() {
        add(1, 2);
        CommandFeed feed = local().tail("x");
        CommandFeed.Handler failsAtSecond = command -> {
            var unused = feed.commit();
            if (command.buffer().getLong(command.offset(), LITTLE_ENDIAN) == 2) {
                throw new ArithmeticException();
            }
        };

        assertThatThrownBy(() -> secured.until("commands", () -> feed.poll(failsAtSecond, Duration.ZERO) > 0))
                .isInstanceOf(ArithmeticException.class);

        cluster.turns(10);
        assertThat(cursors()).containsExactly(Map.entry("x", feed.position()));
        assertThat(read(local().tail("x"), 1)).containsExactly(2L);
    }

    @Test
    void aSecondReaderTakesTheCursorOver() {
        add(1, 3);
        CommandFeed first = after(3, cluster.follower().calls.feeds().tail("x"));

        CommandFeed second = after(3, remote().tail("x"));

        assertCursorLost(first);
        assertThatThrownBy(() -> secured.await(first.commit())).hasMessageContaining("another reader");
        assertThat(cursors()).containsExactly(Map.entry("x", 1L));
        secured.await(second.commit());
        assertThat(cursors()).containsExactly(Map.entry("x", second.position()));
    }

    @Test
    void theOwnerOfACursorSurvivesSnapshotsAndRestarts() {
        add(1, 3);
        CommandFeed first = after(3, remote().tail("x"));
        CommandFeed second = after(3, remote().tail("x"));
        snapshotAll();
        restartAll();
        add(4, 4);

        assertThatThrownBy(() -> secured.await(first.commit())).hasMessageContaining("another reader");
        assertCursorLost(first);
        assertThat(read(second, 1)).containsExactly(4L);
        secured.await(second.commit());
    }

    @Test
    void aDelayedRequestNeitherTakesTheCursorBackNorRewindsIt() {
        add(1, 3);
        CursorRequest delayed = new CursorRequest(CursorChange.OPEN, "x", 1, new Claim(7, 0, null));
        assertThat(send(delayed)).isEqualTo(Verdict.DONE);
        send(new CursorRequest(CursorChange.MOVE, "x", 2, delayed.claim()));
        assertThat(send(delayed)).isEqualTo(Verdict.DONE);
        assertThat(cursors()).containsExactly(Map.entry("x", 2L));
        CommandFeed later = after(3, local().tail("x"));

        assertThat(send(delayed)).isEqualTo(Verdict.OTHER_OWNER);

        secured.await(later.commit());
    }

    @Test
    void aReaderIsToldThatItsCursorWasDeleted() {
        CommandFeed feed = after(0, remote().tail("x"));

        cluster.outcome(local().delete("x", TIMEOUT));

        assertCursorLost(feed);
    }

    @Test
    void aReaderWithoutALeaderFailsAndMayPollAgain() {
        add(1, 1);
        Node left = cluster.follower();
        List<CommandFeed> feeds = new ArrayList<>(
                List.of(after(1, remote().tail(1)), after(1, left.calls.feeds().tail(1))));
        List<Node> others =
                cluster.nodes.values().stream().filter(node -> node != left).toList();
        others.forEach(cluster::kill);
        feeds.add(remote().tail("x", feeds.getFirst().position()));
        secured.pass(1000);
        feeds.forEach(
                feed -> assertThat(feed.poll(command -> {}, Duration.ZERO)).isZero());

        cluster.clock.advanceNs(Duration.ofMinutes(1).toNanos());

        for (CommandFeed feed : feeds) {
            assertThatThrownBy(() -> read(feed, 1))
                    .isInstanceOf(FeedException.class)
                    .hasMessageContaining("no leader");
        }
        others.forEach(node -> cluster.start(node.id));
        add(2, 2);
        feeds.forEach(feed -> assertThat(read(feed, 1)).containsExactly(2L));
    }
}
