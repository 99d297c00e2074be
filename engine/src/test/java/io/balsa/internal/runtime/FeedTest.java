package io.balsa.internal.runtime;

import static io.balsa.api.Identity.Role.OPERATE;
import static io.balsa.api.Identity.Role.WRITE;
import static java.nio.ByteOrder.LITTLE_ENDIAN;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import io.balsa.api.CommandFeed;
import io.balsa.api.CommandFeed.GapException;
import io.balsa.api.Outcome;
import io.balsa.config.SecurityConfig.Mode;
import io.balsa.internal.client.CallForms;
import io.balsa.internal.client.SessionCalls;
import io.balsa.internal.client.feed.LogFeed;
import io.balsa.internal.runtime.TurnedCluster.Node;
import io.balsa.node.Counter;
import io.balsa.testing.CertifiedClient;
import io.balsa.testing.MemoryNetwork;
import io.balsa.testing.MemorySnapshotStore;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.FutureTask;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

/** Rule 43: a feed delivers exactly the commands that were applied, and cursors hold back compaction. */
class FeedTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(5);

    private final SecuredCluster secured = new SecuredCluster(Mode.OFF);
    private final TurnedCluster cluster = secured.nodes;

    private void keepSnapshots(long maxCursorLag) {
        cluster.keepSnapshots(TestConfigs.snapshotsBuilder(1024)
                .maxCursorLagBytes(maxCursorLag)
                .build());
        restartAll();
    }

    private void restartAll() {
        List<Node> all = List.copyOf(cluster.nodes.values());
        all.forEach(cluster::kill);
        all.forEach(node -> cluster.start(node.id));
        cluster.leader();
    }

    private static List<Long> numbers(long first, long last) {
        return LongStream.rangeClosed(first, last).boxed().toList();
    }

    /** @return the index of the last */
    private long add(long first, long last) {
        long index = 0;
        for (long number = first; number <= last; number++) {
            index = ((Outcome.Applied) cluster.outcome(cluster.leader().add(number))).index();
        }
        return index;
    }

    private List<Long> read(CommandFeed feed, int count) {
        List<Long> read = new ArrayList<>();
        secured.until(count + " commands", () -> {
            feed.poll(command -> read.add(command.buffer().getLong(command.offset(), LITTLE_ENDIAN)), Duration.ZERO);
            return read.size() >= count;
        });
        return read;
    }

    private CommandFeed opened(CommandFeed feed) {
        secured.until("a position", () -> {
            feed.poll(command -> {}, Duration.ZERO);
            return feed.position() != CommandFeed.END;
        });
        return feed;
    }

    private Map<String, Long> cursors() {
        return cluster.outcome(cluster.follower().calls.feeds().cursors(TIMEOUT));
    }

    /** The leader applies the command and is killed before its answer is read, so the log gets it a second time. */
    private void addTwice(CertifiedClient client, long number) {
        Node leader = cluster.leader();
        long before = leader.count(Counter.COMMANDS);
        CompletableFuture<Outcome> outcome = client.call(CallForms.SUBMIT, Adder.add(number));
        secured.until("the command in the log", () -> leader.count(Counter.COMMANDS) > before);
        cluster.until(
                "its commit",
                () -> leader.loop.appliedIndex() == leader.loop.raft().lastIndex());
        cluster.kill(leader);
        Node successor = cluster.leader();
        long appended = successor.count(Counter.COMMANDS);
        cluster.start(leader.id);
        assertThat(secured.await(outcome).isApplied()).isTrue();
        assertThat(successor.count(Counter.COMMANDS)).as("the retry").isEqualTo(appended + 1);
    }

    @Test
    void everyMemberAndAClientDeliverEachCommandOnceAcrossAFailover() {
        CertifiedClient client = secured.client(null);
        CommandFeed remote = client.calls.feeds().tail(1);
        secured.add(client, 1);
        assertThat(read(remote, 1)).containsExactly(1L);

        addTwice(client, 2);
        add(3, 4);

        assertThat(read(remote, 3)).isEqualTo(numbers(2, 4));
        for (Node node : cluster.nodes.values()) {
            assertThat(read(node.calls.feeds().tail(1), 4)).isEqualTo(numbers(1, 4));
        }
    }

    @Test
    void aRetryBeforeTheLatestSnapshotStaysHiddenAfterARestart() {
        keepSnapshots(1 << 20);
        opened(cluster.leader().calls.feeds().tail("audit")).close();
        CertifiedClient client = secured.client(null);
        secured.add(client, 1);
        addTwice(client, 2);
        long last = add(3, 100);

        restartAll();

        for (Node node : cluster.nodes.values()) {
            assertThat(node.loop.snapshotIndex()).isGreaterThan(last / 2);
            assertThat(node.loop.raft().firstIndex()).isEqualTo(1);
            assertThat(read(node.calls.feeds().tail("audit"), 100)).isEqualTo(numbers(1, 100));
        }
    }

    @Test
    void aSnapshotWithoutTheRecordEndsTheFeedThatItsLogCouldNotGiveExactly() {
        cluster.keepSnapshots(TestConfigs.snapshots(1 << 30));
        restartAll();
        long last = add(1, 3);
        cluster.turns(5);
        cluster.nodes.values().forEach(node -> node.loop.wantSnapshot());
        cluster.turns(5);
        cluster.nodes
                .values()
                .forEach(node -> assertThat(node.loop.snapshotIndex()).isGreaterThanOrEqualTo(last));
        restartAll();

        GapException gap = gapOf(cluster.leader().calls.feeds().tail(1));

        assertThat(gap.firstIndex()).isEqualTo(gap.snapshotIndex() + 1);
    }

    @Test
    void theFirstCursorReplacesASnapshotWithoutTheRecord() {
        cluster.keepSnapshots(TestConfigs.snapshots(1 << 30));
        restartAll();
        add(1, 3);
        cluster.nodes.values().forEach(node -> node.loop.wantSnapshot());
        cluster.turns(5);
        opened(cluster.leader().calls.feeds().tail("late")).close();
        cluster.turns(10);
        restartAll();

        assertThat(read(cluster.leader().calls.feeds().tail("late"), 3)).isEqualTo(numbers(1, 3));
    }

    private GapException gapOf(CommandFeed feed) {
        return catchThrowableOfType(GapException.class, () -> read(feed, 1));
    }

    @Test
    void anUncommittedCommandIsNotDelivered() {
        add(1, 1);
        Node cutOff = cluster.leader();
        CommandFeed feed = cutOff.calls.feeds().tail(1);
        assertThat(read(feed, 1)).containsExactly(1L);
        cluster.network.isolate(cutOff.id);
        long lastIndex = cutOff.loop.raft().lastIndex();

        var unused = cutOff.add(2);
        cluster.turns(20);

        assertThat(cutOff.loop.raft().lastIndex()).isGreaterThan(lastIndex);
        assertThat(feed.poll(command -> {}, Duration.ZERO)).isZero();
    }

    @Test
    void onlyALeaderWithAMajorityTellsABackupWhereTheLogEnds() {
        add(1, 1);
        Node leader = cluster.leader();
        assertThat(endOfLogAt(leader)).isEqualTo(leader.loop.raft().commitIndex() + 1);

        cluster.network.isolate(leader.id);
        assertThat(endOfLogAt(leader)).isEqualTo(CommandFeed.END);
    }

    private long endOfLogAt(Node node) {
        try (CommandFeed feed = node.calls.feeds().tail(CommandFeed.END)) {
            for (int i = 0; i < 20; i++) {
                LogFeed.of(feed).pollEntries(_ -> {}, Duration.ZERO);
                cluster.turns(1);
            }
            return feed.position();
        }
    }

    @Test
    void aReaderBeginsInsideABatchOrAtTheEndAndRepeatsWhatItsHandlerRefused() {
        add(1, 1);
        Node leader = cluster.leader();
        CommandFeed fresh = opened(cluster.follower().calls.feeds().tail(CommandFeed.END));
        List<CompletableFuture<Outcome>> batch =
                numbers(2, 6).stream().map(leader::add).toList();
        long third = ((Outcome.Applied) cluster.outcome(batch.get(2))).index();
        CommandFeed feed = leader.calls.feeds().tail(third);
        cluster.turns(2);

        assertThatThrownBy(() -> feed.poll(command -> feed.seek(1), Duration.ZERO))
                .isInstanceOf(IllegalStateException.class);

        assertThat(feed.position()).isEqualTo(third);
        assertThat(read(feed, 3)).isEqualTo(numbers(4, 6));
        assertThat(read(fresh, 5)).isEqualTo(numbers(2, 6));
        feed.seek(1);
        assertThat(read(feed, 6)).isEqualTo(numbers(1, 6));
    }

    @Test
    void aCursorHoldsTheLogUntilItIsCommittedOrDeleted() {
        keepSnapshots(1 << 20);
        CommandFeed feed = opened(cluster.follower().calls.feeds().tail("a"));
        add(1, 100);
        assertThat(cluster.nodes.values()).allMatch(node -> node.loop.raft().firstIndex() == 1);

        assertThat(read(feed, 100)).isEqualTo(numbers(1, 100));
        long position = feed.position();
        cluster.outcome(feed.commit());
        long lastIndex = cluster.leader().loop.raft().lastIndex();
        cluster.outcome(feed.commit());
        assertThat(cluster.leader().loop.raft().lastIndex()).as("nothing new").isEqualTo(lastIndex);
        add(101, 200);
        restartAll();

        assertThat(cursors()).containsExactly(Map.entry("a", position));
        assertThat(cluster.nodes.values()).allMatch(node -> node.loop.raft().firstIndex() == position);
        CommandFeed resumed = cluster.leader().calls.feeds().tail("a");
        assertThat(read(resumed, 100)).isEqualTo(numbers(101, 200));
        cluster.outcome(cluster.follower().calls.feeds().delete("a", TIMEOUT));
        cluster.turns(5);
        assertThat(cluster.nodes.values()).allMatch(node -> node.loop.raft().firstIndex() > position);
        assertThatThrownBy(() -> cluster.outcome(resumed.commit())).hasMessageContaining("has been deleted");
    }

    @Test
    void beyondTheLimitTheReaderIsToldOfTheGap() {
        keepSnapshots(8192);
        opened(cluster.leader().calls.feeds().tail("slow")).close();
        add(1, 80);
        assertThat(cluster.leader().loop.raft().firstIndex()).isEqualTo(1);
        add(81, 300);
        CommandFeed feed = secured.client(null).calls.feeds().tail("slow");

        GapException gap = gapOf(feed);

        assertThat(feed.position()).isEqualTo(1);
        assertThat(gap.snapshotIndex()).isEqualTo(cluster.leader().loop.snapshotIndex());
        feed.seek(gap.firstIndex());
        assertThat(read(feed, 80)).hasSizeLessThan(140).isSorted().endsWith(300L);
    }

    @Test
    void aSlowReaderOfASnapshotHoldsTheLogOnlyUpToTheLimit() throws Exception {
        keepSnapshots(8192);
        add(1, 30);
        cluster.turns(5);
        Node leader = cluster.leader();
        long after = leader.loop.snapshotIndex() + 1;
        CommandFeed feed = leader.calls.feeds().tail(1);
        CompletableFuture<Void> loaded = new CompletableFuture<>();
        FutureTask<Long> restore = new FutureTask<>(() -> feed.restore(state -> loaded.join(), Duration.ofHours(1)));
        Thread reader = Thread.ofPlatform().daemon().start(restore);
        try {
            // It waits once it has asked for the snapshot.
            while (reader.isAlive() && reader.getState() != Thread.State.TIMED_WAITING) {
                Thread.yield();
            }
            cluster.turns(5);
            add(31, 80);
            assertThat(leader.loop.snapshotIndex()).isGreaterThan(after);
            assertThat(leader.loop.raft().firstIndex()).isLessThanOrEqualTo(after);

            add(81, 300);

            assertThat(leader.loop.raft().firstIndex()).isGreaterThan(after);
        } finally {
            loaded.complete(null);
        }
        assertThat(restore.get()).isEqualTo(after - 1);
        assertThat(gapOf(feed).firstIndex()).isGreaterThan(after);
    }

    @Test
    void aResumedSessionHasTheIdThatTheStateMachineSawAlsoAfterARestart() {
        SessionCluster sessions = new SessionCluster();
        CommandFeed holder = sessions.nodes.leader().calls.feeds().tail("audit");
        sessions.until("a cursor", () -> {
            holder.poll(command -> {}, Duration.ZERO);
            return holder.position() != CommandFeed.END;
        });
        SessionCluster.Remote first = sessions.keptAlive();
        SessionCalls.Name name = first.session();
        first.submit(Adder.add(1)).asLong();
        first.crash();
        SessionCluster.Remote second = sessions.resume(name, 0);
        second.submit(Adder.add(2)).asLong();
        assertThat(sessions.nodes.leader().adder.session).isEqualTo(name.id());
        SessionCluster.Remote other = sessions.keptAlive();
        long otherId = other.session().id();
        other.submit(Adder.add(3)).asLong();
        long last = ((Outcome.Applied) second.submit(Adder.add(4))).index();
        List<Long> expected = List.of(name.id(), name.id(), otherId, name.id());

        assertThat(sessionsIn(sessions, other.calls.feeds().tail(1), 4)).isEqualTo(expected);

        sessions.snapshotAll();
        sessions.restartAll();
        for (Node node : sessions.nodes.nodes.values()) {
            assertThat(node.loop.snapshotIndex()).isGreaterThanOrEqualTo(last);
            assertThat(sessionsIn(sessions, node.calls.feeds().tail(1), 4)).isEqualTo(expected);
        }
    }

    private static List<Long> sessionsIn(SessionCluster sessions, CommandFeed feed, int count) {
        List<Long> ids = new ArrayList<>();
        sessions.until(count + " commands", () -> {
            feed.poll(command -> ids.add(command.session()), Duration.ZERO);
            return ids.size() >= count;
        });
        return ids;
    }

    @Test
    void aReaderOfARestoredClusterIsTold() throws IOException {
        cluster.keepNotes();
        keepSnapshots(1 << 20);
        CommandFeed feed = secured.client(null).calls.feeds().tail(1);
        add(1, 5);
        Node leader = cluster.leader();
        leader.loop.wantSnapshot();
        cluster.turns(5);
        add(6, 8);
        read(feed, 8);

        MemorySnapshotStore backups = cluster.store(leader.id);
        List.copyOf(cluster.nodes.values()).forEach(cluster::kill);
        for (int id = 1; id <= 3; id++) {
            cluster.restore(id, backups, MemoryNetwork.membership(3));
            cluster.start(id);
        }
        add(1, 10);

        assertThatThrownBy(() -> read(feed, 1)).hasMessageContaining("not the one that this reader has read");
    }

    @Test
    void cursorsAreRefusedWithAReason() {
        Node leader = cluster.leader();
        assertThatThrownBy(() -> leader.calls.feeds().tail("a b")).hasMessageContaining("1 to 128 ASCII");
        assertThatThrownBy(() -> leader.calls.feeds().tail(0)).hasMessageContaining("from 1 on");
        assertThatThrownBy(() -> leader.calls.feeds().tail(1).commit()).hasMessageContaining("no cursor");
        assertThatThrownBy(() -> read(leader.calls.feeds().tail("far", 1000), 1))
                .hasMessageContaining("beyond the end of the log");
        for (int i = 0; i < TestConfigs.limits().maxClients(); i++) {
            opened(leader.calls.feeds().tail("c" + i));
        }
        assertThatThrownBy(() -> opened(leader.calls.feeds().tail("more"))).hasMessageContaining("delete one");
    }

    @Test
    void theFeedNeedsTheRoleOperateAndNamesCallersOfEarlierTerms() {
        keepSnapshots(1 << 20);
        cluster.network.security(Mode.REQUIRE);
        CertifiedClient alice = secured.client(CertifiedClient.client("alice", WRITE));
        CertifiedClient bob = secured.client(CertifiedClient.client("bob", OPERATE));
        opened(bob.calls.feeds().tail("audit")).close();
        secured.add(alice, 1);
        secured.add(bob, 2);
        restartAll();
        secured.add(alice, 3);
        secured.add(bob, 4);
        add(5, 60);
        restartAll();

        List<String> callers = new ArrayList<>();
        CommandFeed feed = bob.calls.feeds().tail(1);
        secured.until("commands", () -> {
            feed.poll(c -> callers.add(c.caller() == null ? "" : c.caller().name()), Duration.ZERO);
            return callers.size() == 60;
        });

        assertThat(callers).startsWith("alice", "bob", "alice", "bob");
        assertThatThrownBy(() -> read(alice.calls.feeds().tail(1), 1)).hasMessageContaining("role operate");
        assertThatThrownBy(() -> read(alice.calls.feeds().tail("a"), 1)).hasMessageContaining("role operate");
    }

    @Test
    void aStalledReaderCostsOnePageAndAWaitingOneLetsTheLoopIdle() {
        Node leader = cluster.leader();
        CommandFeed stalled = leader.calls.feeds().tail(1);
        cluster.turns(2);
        add(1, 50);
        cluster.turns(5);

        assertThat(stalled.poll(command -> {}, Duration.ZERO)).as("fetched").isZero();
        assertThat(read(stalled, 50)).isEqualTo(numbers(1, 50));
        cluster.turns(5);
        assertThat(leader.loop.isIdle()).isTrue();
        assertThat(leader.loop.isQuiet()).isTrue();
    }
}
