package io.balsa.internal.runtime;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.api.Outcome;
import io.balsa.codec.SnapshotChunkDecoder;
import io.balsa.config.SnapshotConfig;
import io.balsa.internal.runtime.TurnedCluster.Node;
import io.balsa.internal.snapshot.SnapshotRestore;
import io.balsa.internal.statemachine.Service;
import io.balsa.internal.wire.Envelope;
import io.balsa.internal.wire.ReceivedFrame;
import io.balsa.node.Counter;
import io.balsa.spi.SnapshotHead;
import io.balsa.spi.SnapshotStore;
import io.balsa.testing.MemorySnapshotStore;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Snapshots are taken, restored at a start, make the log shorter, and reach members that need them. */
@Timeout(60)
class NodeSnapshotsTest {
    private static final int LOG_BYTES = 4096;
    /** A member asks for 256 KiB at a time. */
    private static final int MANY_PIECES = 1 << 20;

    private final TurnedCluster cluster = new TurnedCluster(3);

    @BeforeEach
    void keepSnapshots() {
        keepSnapshots(TestConfigs.snapshots(LOG_BYTES));
    }

    private void keepSnapshots(SnapshotConfig config) {
        cluster.keepSnapshots(config);
        for (Node node : List.copyOf(cluster.nodes.values())) {
            cluster.kill(node);
            cluster.start(node.id);
        }
        cluster.leader();
    }

    private void add(Node node, int times) {
        for (int i = 0; i < times; i++) {
            CompletableFuture<Outcome> outcome = node.add(1);
            cluster.until("an outcome", outcome::isDone);
            assertThat(outcome.join().isApplied()).isTrue();
        }
    }

    private long sum(Node node) {
        CompletableFuture<Outcome> outcome = node.sum();
        cluster.until("a sum", outcome::isDone);
        return outcome.join().asLong();
    }

    @Test
    void aNodeThatStartsAppliesOnlyWhatCameAfterItsSnapshot() {
        add(cluster.leader(), 200);
        cluster.turns(100);
        Node follower = cluster.follower();
        SnapshotHead newest = cluster.store(follower.id).list().getFirst();

        cluster.kill(follower);
        Node again = cluster.start(follower.id);
        cluster.leader();

        assertThat(newest.index()).isGreaterThan(50);
        assertThat(sum(again)).isEqualTo(200);
        assertThat(again.adder.added).hasSizeLessThanOrEqualTo((int) (203 - newest.index()));
    }

    @Test
    void theLogBeforeTheOlderSnapshotGoes() {
        add(cluster.leader(), 400);
        cluster.turns(100);

        for (Node node : cluster.nodes.values()) {
            assertThat(cluster.store(node.id).list()).hasSize(2);
            long older = cluster.store(node.id).list().getLast().index();
            assertThat(node.loop.raft().firstIndex()).isEqualTo(older + 1);
        }
    }

    @Test
    void theLogGoesEarlierWhereRoomIsShort() {
        long minFreeBytes = 1000;
        keepSnapshots(TestConfigs.snapshotsBuilder(4 * LOG_BYTES)
                .minFreeBytes(minFreeBytes)
                .build());
        Node node = cluster.follower();
        add(cluster.leader(), 200);
        cluster.turns(2000);
        assertThat(cluster.store(node.id).list()).isEmpty();

        cluster.store(node.id).leaveFree(minFreeBytes);
        for (int i = 0; i < 6; i++) {
            add(cluster.leader(), 40);
            cluster.turns(1000);
        }

        assertThat(node.loop.raft().firstIndex()).isGreaterThan(200);
        assertThat(cluster.leader().loop.raft().firstIndex()).isEqualTo(1);
    }

    @Test
    void aMemberWhoseLogEndedBeforeTheOthersBeginGetsASnapshot() {
        Node away = cluster.follower();
        long before = away.loop.raft().lastIndex();
        cluster.kill(away);
        add(cluster.leader(), 400);
        assertThat(cluster.leader().loop.raft().firstIndex()).isGreaterThan(before + 1);

        Node back = cluster.start(away.id);

        cluster.until("the sum", () -> back.adder.sum() == 400);
        assertThat(sum(back)).isEqualTo(400);
        assertThat(back.loop.raft().firstIndex()).isGreaterThan(before + 1);
        add(back, 10);
        assertThat(sum(back)).isEqualTo(410);
    }

    /** Both snapshots that it keeps reach further than its log then, which has to stay. */
    @Test
    void aMemberThatFailsToRestoreSnapshotsGoesOnTrying() {
        Node away = cluster.follower();
        cluster.kill(away);
        Node leader = cluster.leader();
        add(leader, 400);
        Node back = cluster.start(away.id);
        back.adder.failsToRestore = true;
        cluster.until("a snapshot", () -> cluster.store(back.id).list().size() == 1);
        add(leader, 400);
        cluster.until("a newer one", () -> cluster.store(back.id).list().size() == 2);
        cluster.turns(100);

        back.adder.failsToRestore = false;
        cluster.until("the sum", () -> back.adder.sum() == 800);
    }

    /** Each try costs the leader the reading and sending of a whole state. */
    @Test
    void aMemberThatFailsToRestoreTriesMoreAndMoreSeldom() {
        Node away = cluster.follower();
        cluster.kill(away);
        add(cluster.leader(), 400);
        Node back = cluster.start(away.id);
        back.adder.failsToRestore = true;

        cluster.turns(20_000);

        assertThat(back.adder.failedRestores).isBetween(3, 12);
    }

    /** Who is slow would begin again for ever, and the log behind what it got would be gone. */
    @Test
    void aTransferGoesOnWhileNewerSnapshotsAreTaken() {
        Node away = cluster.follower();
        SnapshotHead sent = newestWithout(away, 2 * Envelope.USUAL_FRAME_LENGTH);
        Node leader = cluster.leader();
        AtomicBoolean wasSent = new AtomicBoolean();
        cluster.network.link(leader.id, away.id).dropWhere(frame -> isLaterChunk(frame, wasSent));
        Node back = cluster.start(away.id);
        cluster.until("the second part of the snapshot", wasSent::get);

        add(leader, 400);
        cluster.turns(100);
        assertThat(cluster.store(leader.id).list()).doesNotContain(sent);
        assertThat(leader.loop.raft().firstIndex()).isLessThanOrEqualTo(sent.index() + 1);
        cluster.network.heal();

        cluster.until("the sum", () -> back.adder.sum() == 800);
        assertThat(back.count(Counter.SNAPSHOTS_INSTALLED)).isEqualTo(1);
        assertThat(back.loop.raft().firstIndex()).isEqualTo(sent.index() + 1);
    }

    /** Its disk may be full. */
    @Test
    void aMemberThatDoesNotGetOnLeavesTheLogFree() {
        Node away = cluster.follower();
        SnapshotHead sent = newestWithout(away, MANY_PIECES);
        Node leader = cluster.leader();
        cluster.network.link(leader.id, away.id).dropWhere(frame -> isLaterChunk(frame, new AtomicBoolean()));
        cluster.start(away.id);
        cluster.turns(1000);

        add(leader, 400);
        assertThat(leader.loop.raft().firstIndex()).isEqualTo(sent.index() + 1);
        cluster.turns(31_000);
        assertThat(leader.loop.raft().firstIndex()).isGreaterThan(sent.index() + 1);
    }

    /** @return a snapshot that takes several frames, of which that node needs one */
    private SnapshotHead newestWithout(Node away, int length) {
        cluster.kill(away);
        cluster.nodes.values().forEach(node -> node.adder.padding = length);
        add(cluster.leader(), 400);
        cluster.turns(100);
        return cluster.store(cluster.leader().id).list().getFirst();
    }

    private static boolean isLaterChunk(UnsafeBuffer frame, AtomicBoolean wasSent) {
        ReceivedFrame received = new ReceivedFrame();
        boolean isLater = received.wrap(frame, 0, frame.capacity())
                && received.template() == SnapshotChunkDecoder.TEMPLATE_ID
                && new SnapshotChunkDecoder()
                                .wrap(
                                        frame,
                                        Envelope.LENGTH,
                                        SnapshotChunkDecoder.BLOCK_LENGTH,
                                        SnapshotChunkDecoder.SCHEMA_VERSION)
                                .position()
                        > 0;
        wasSent.compareAndSet(false, isLater);
        return isLater;
    }

    /** Rule 1: a snapshot that ends with an entry of that term would outlive the term in a crash. */
    @Test
    void aMemberFetchesNothingBeforeTheTermOfItsLeaderIsDurable() {
        Node back = returnsWithASlowDiskAfter(400);
        cluster.until("the leader's term", () -> back.loop.raft().leaderId() != 0);
        cluster.turns(500);

        assertThat(cluster.store(back.id).list()).isEmpty();
        back.journal.holdDurability(false);
        cluster.until("the sum", () -> back.adder.sum() == 400);
    }

    /** Rule 1: a follower applies what the others committed, whatever its own disk does. */
    @Test
    void aNodeTakesNoSnapshotBeforeItsTermIsDurable() {
        Node back = returnsWithASlowDiskAfter(100);
        cluster.until("the sum", () -> back.adder.sum() == 100);
        cluster.turns(100);

        assertThat(cluster.store(back.id).list()).isEmpty();
        back.journal.holdDurability(false);
        cluster.until("a snapshot", () -> !cluster.store(back.id).list().isEmpty());
    }

    /** A node that was away while another term began. Nothing becomes durable on it. */
    private Node returnsWithASlowDiskAfter(int commands) {
        Node away = cluster.follower();
        cluster.kill(away);
        Node leader = cluster.leader();
        cluster.kill(leader);
        cluster.start(leader.id);
        add(cluster.leader(), commands);
        Node back = cluster.start(away.id);
        back.journal.holdDurability(true);
        return back;
    }

    @Test
    void aWholeSnapshotThatTheStateMachineCannotReadStays() throws Exception {
        MemorySnapshotStore store = new MemorySnapshotStore();
        SnapshotHead head = new SnapshotHead(5, 1, 0, 1, new byte[0], 7);
        try (SnapshotStore.Writing file = store.write(head)) {
            file.state().write(1);
            file.finish();
        }

        assertThatThrownBy(() -> SnapshotRestore.newest(store, 1, Service.of(new Adder())))
                .isInstanceOf(IllegalStateException.class)
                .hasMessageContaining("index 5 cannot be read");
        assertThat(store.list()).hasSize(1);
    }

    @Test
    void aLeaderGivesUpASnapshotThatAMemberFindsDamaged() throws Exception {
        Node away = cluster.follower();
        cluster.kill(away);
        add(cluster.leader(), 400);
        cluster.turns(100);
        Node leader = cluster.leader();
        SnapshotHead newest = cluster.store(leader.id).list().getFirst();
        cluster.store(leader.id).damage(newest);

        Node back = cluster.start(away.id);

        cluster.until("the sum", () -> back.adder.sum() == 400);
        assertThat(cluster.store(leader.id).list()).doesNotContain(newest);
    }

    @Test
    void aDamagedSnapshotFallsBackToTheOneBefore() throws Exception {
        add(cluster.leader(), 400);
        cluster.turns(100);
        Node follower = cluster.follower();
        cluster.kill(follower);
        cluster.store(follower.id).damage(cluster.store(follower.id).list().getFirst());

        Node again = cluster.start(follower.id);
        cluster.leader();

        assertThat(sum(again)).isEqualTo(400);
    }
}
