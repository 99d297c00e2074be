package io.balsa.internal.runtime;

import static java.nio.ByteOrder.LITTLE_ENDIAN;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.api.CommandFeed;
import io.balsa.api.CommandFeed.Checkpoint;
import io.balsa.api.CommandFeed.LogChangedException;
import io.balsa.api.Member;
import io.balsa.api.Membership;
import io.balsa.api.MembershipChange;
import io.balsa.api.Outcome;
import io.balsa.config.SecurityConfig.Mode;
import io.balsa.internal.client.CallForms;
import io.balsa.internal.restore.RestorePoint;
import io.balsa.internal.restore.RestorePoint.Target;
import io.balsa.internal.runtime.TurnedCluster.Node;
import io.balsa.spi.LogSource;
import io.balsa.testing.CertifiedClient;
import io.balsa.testing.MemoryNetwork;
import io.balsa.testing.MemorySnapshotStore;
import io.balsa.testing.MemorySource;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A cluster that begins with a snapshot and the log up to a point gives the guarantees of one that begins with a backup file. */
class PointInTimeTest {
    private static final Membership THREE = MemoryNetwork.membership(3);

    private final SecuredCluster secured = new SecuredCluster(Mode.OFF);
    private final TurnedCluster cluster = secured.nodes;

    @BeforeEach
    void keepSnapshotsAndHistoryIds() {
        cluster.keepSnapshots(
                TestConfigs.snapshotsBuilder(1 << 30).maxCursorLagBytes(1 << 20).build());
        cluster.hearsSessions = true;
        cluster.keepNotes();
        cluster.nodes.values().forEach(node -> node.journal.ignorePurges(true));
    }

    /** @return the index of the command */
    private long add(long number) {
        return ((Outcome.Applied) cluster.outcome(cluster.leader().add(number))).index();
    }

    private void snapshot() {
        Node leader = cluster.leader();
        leader.loop.wantSnapshot();
        cluster.turns(10);
        assertThat(cluster.store(leader.id).list()).isNotEmpty();
    }

    private MemorySource source() {
        cluster.turns(10);
        Node leader = cluster.leader();
        return new MemorySource(leader.journal.disk().entries(), cluster.store(leader.id));
    }

    private static RestorePoint point(LogSource source, long index) throws IOException {
        return RestorePoint.of(source, new Target(index, Long.MAX_VALUE), warning -> {});
    }

    private void killAll() {
        List.copyOf(cluster.nodes.values()).forEach(cluster::kill);
    }

    private void restore(LogSource source, long index) throws IOException {
        restore(source, index, THREE);
    }

    private void restore(LogSource source, long index, Membership members) throws IOException {
        killAll();
        for (Member member : members.all()) {
            cluster.restore(member.id(), point(source, index), members);
            cluster.start(member.id(), members);
        }
        cluster.leader();
        cluster.turns(10);
    }

    private void assertSums(long sum) {
        cluster.turns(10);
        assertThat(cluster.nodes.values()).extracting(node -> node.adder.sum()).containsOnly(sum);
    }

    private long history(int id) {
        return cluster.nodes.values().stream()
                .filter(node -> node.id == id)
                .mapToLong(node -> node.loop.raft().envelope().history().id())
                .sum();
    }

    private CommandFeed after(int count, CommandFeed feed) {
        List<Long> read = new ArrayList<>();
        secured.until(count + " commands", () -> {
            feed.poll(command -> read.add(command.buffer().getLong(command.offset(), LITTLE_ENDIAN)), Duration.ZERO);
            return read.size() >= count;
        });
        return feed;
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aBatchIsCutAtTheTarget(boolean hasSnapshot) throws IOException {
        add(100);
        if (hasSnapshot) {
            snapshot();
        }
        Node leader = cluster.leader();
        List<CompletableFuture<Outcome>> batch =
                LongStream.rangeClosed(1, 10).mapToObj(leader::add).toList();
        long fourth = ((Outcome.Applied) cluster.outcome(batch.get(3))).index();
        MemorySource source = source();
        assertThat(source.entries).anyMatch(entry -> entry.index() < fourth && entry.lastIndex() > fourth);
        assertThat(point(source, fourth).snapshotIndex() > 0).isEqualTo(hasSnapshot);

        restore(source, fourth);

        assertSums(110);
        add(1);
        assertSums(111);
    }

    @Test
    void oldMembersAndTakenIdsDoNotBindTheNewCluster() throws IOException {
        add(1);
        snapshot();
        int removed = cluster.follower().id;
        assertThat(secured.remove(removed).isDone()).isTrue();
        long target = add(2);
        Membership others =
                Membership.of(Stream.of(removed, 7).map(TurnedCluster::member).toList());

        restore(source(), target, others);

        assertSums(3);
        assertThat(cluster.leader().loop.raft().membership()).isEqualTo(others);
        int former = removed % 3 + 1;
        Node joined = cluster.nodes.values().iterator().next();
        cluster.takeDirectory(former);
        cluster.join(former);
        MembershipChange change = secured.change().put(TurnedCluster.member(former));
        assertThat(secured.await(joined.cluster.change(change, SecuredCluster.TIMEOUT))
                        .isDone())
                .isTrue();
        assertSums(3);
    }

    @Test
    void membersGetTheSameLogWhateverTheirSourceHasBesides() throws IOException {
        add(1);
        snapshot();
        long target = add(2);
        MemorySource early = new MemorySource(cluster.leader().journal.disk().entries(), new MemorySnapshotStore());
        add(4);
        MemorySource grown = source();
        killAll();
        cluster.restore(1, point(early, target), THREE);
        cluster.restore(2, point(grown, target), THREE);
        cluster.restore(3, point(grown, target), THREE);

        List<byte[]> fromSnapshot = cluster.open(2).disk().entries();
        assertThat(cluster.open(3).disk().entries()).containsExactlyElementsOf(fromSnapshot);
        assertThat(cluster.open(1).disk().entries()).endsWith(fromSnapshot.toArray(byte[][]::new));
        Stream.of(1, 2, 3).forEach(cluster::start);
        add(10);
        assertSums(13);
        assertThat(history(1)).isEqualTo(history(2));
    }

    @Test
    void aMemberRestoredToAnotherPointTakesNoPart() throws IOException {
        long early = add(1);
        long late = add(2);
        MemorySource source = source();
        killAll();
        cluster.restore(1, point(source, early), THREE);
        cluster.restore(2, point(source, early), THREE);
        cluster.restore(3, point(source, late), THREE);
        Stream.of(1, 2).forEach(cluster::start);
        add(10);

        Node stray = cluster.start(3);
        cluster.turns(3_000);

        assertThat(history(3)).isNotEqualTo(history(1));
        assertThat(stray.loop.raft().leaderId()).isZero();
        cluster.kill(stray);
        assertSums(11);
    }

    /** The client's session is named by an index beyond the target, at which sessions of the new cluster open too. */
    @Test
    void aSurvivingClientNeverUsesTheSessionOfAnother() throws IOException {
        long target = add(1);
        LongStream.range(0, 9).forEach(this::add);
        CertifiedClient survivor = secured.client(null);
        secured.add(survivor, 1000);
        long session = cluster.leader().adder.session;

        restore(source(), target);
        while (cluster.leader().loop.raft().lastIndex() < session - 1) {
            cluster.outcome(cluster.leader().calls.call(CallForms.PLAIN, new UnsafeBuffer(Adder.add(0)), 0, 8));
        }
        for (int i = 0; i < 5; i++) {
            add(10);
        }
        assertThat(cluster.leader().adder.session).isEqualTo(session);

        assertThat(secured.add(survivor, 2).asLong()).isEqualTo(53);
        assertThat(cluster.leader().adder.session).isNotEqualTo(session);
    }

    @Test
    void theStateMachineSeesOldSessionsEndAndTimersSurvive() throws IOException {
        add(1);
        long inSnapshot = cluster.leader().adder.session;
        cluster.outcome(cluster.leader().submit(Adder.addLater(20, 12_000)));
        snapshot();
        CertifiedClient client = secured.client(null);
        secured.add(client, 2);
        long inLog = cluster.leader().adder.session;
        cluster.outcome(cluster.leader().submit(Adder.addLater(300, 12_000)));
        long target = add(0);

        restore(source(), target);

        for (Node node : cluster.nodes.values()) {
            assertThat(node.sessions.of(inSnapshot)).containsExactly("EVICTED");
            assertThat(node.sessions.of(inLog)).containsExactly(SessionRecorder.OPENED, "EVICTED");
        }
        assertSums(3);
        cluster.until("the timers", () -> cluster.leader().adder.sum() == 323);
    }

    @Test
    void cursorsStayAndOnlyLostPositionsAreRefused() throws IOException {
        add(1);
        CommandFeed first = after(1, cluster.leader().calls.feeds().tail("in-snapshot", 1));
        Checkpoint kept = first.checkpoint();
        snapshot();
        after(1, cluster.leader().calls.feeds().tail("in-log", 1));
        long target = add(2);
        add(3);
        Checkpoint lost = after(3, cluster.leader().calls.feeds().tail(1)).checkpoint();

        restore(source(), target);
        LongStream.range(0, 5).forEach(this::add);

        assertThat(cluster.outcome(cluster.leader().calls.feeds().cursors(SecuredCluster.TIMEOUT)))
                .containsOnlyKeys("in-snapshot", "in-log");
        after(6, cluster.leader().calls.feeds().tail(kept));
        assertThatThrownBy(() -> after(1, cluster.leader().calls.feeds().tail(lost)))
                .isInstanceOf(LogChangedException.class);
        assertThatThrownBy(() -> after(1, cluster.leader().calls.feeds().tail("plain", lost.index())))
                .isInstanceOf(LogChangedException.class);
    }

    @Test
    void aRestoredClusterIsRestoredAgainInEitherWay() throws IOException {
        long first = add(1);
        add(1000);
        restore(source(), first);
        long second = add(2);
        add(1000);

        restore(source(), second);
        assertSums(3);
        add(4);
        snapshot();
        cluster.restore(cluster.store(cluster.leader().id));
        long third = add(8);
        add(1000);
        restore(source(), third);

        assertSums(15);
    }

    @Test
    void aMemberThatWasNotRestoredGetsTheLogFromTheOthers() throws IOException {
        add(1);
        snapshot();
        long target = add(2);
        MemorySource source = source();
        killAll();
        cluster.restore(1, point(source, target), THREE);
        cluster.restore(2, point(source, target), THREE);
        cluster.empty(3);

        Stream.of(1, 2, 3).forEach(cluster::start);
        add(4);

        assertSums(7);
    }
}
