package io.balsa.internal.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.api.Outcome;
import io.balsa.codec.AppendEntriesEncoder;
import io.balsa.codec.MessageHeaderEncoder;
import io.balsa.codec.RepliesEncoder;
import io.balsa.codec.SnapshotChunkEncoder;
import io.balsa.config.LimitsConfig;
import io.balsa.config.LoopConfig;
import io.balsa.internal.client.CallEvents;
import io.balsa.internal.client.CallForms;
import io.balsa.internal.client.PendingCalls;
import io.balsa.internal.client.remote.ClientLoop;
import io.balsa.internal.client.remote.ClientSettings;
import io.balsa.internal.runtime.TurnedCluster.Node;
import io.balsa.internal.wire.Envelope;
import io.balsa.testing.MemoryNetwork;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Rule 31: a frame that takes longer than an election timeout to arrive costs no leader. A turn is a millisecond. */
class SlowLinksTest {
    private static final int LONG = 60_000;
    /** A long frame takes three election timeouts. */
    private static final int BYTES_PER_TURN = 100;

    private static final int TIMEOUT_TURNS = 200;
    private static final LimitsConfig LIMITS = TestConfigs.limitsBuilder()
            .maxCommandLength(LONG)
            .maxResultLength(LONG + Long.BYTES)
            .submitRingBytes(1 << 20)
            .backlogs(LimitsConfig.Backlogs.behind(1 << 20))
            .build();

    private final TurnedCluster cluster = new TurnedCluster(3, TestConfigs.raft(), LIMITS);

    @BeforeEach
    void startWithSlowTransports() {
        cluster.aroundTransports = SlowTransport::new;
        cluster.keepSnapshots(TestConfigs.snapshots(1 << 30));
        for (Node node : List.copyOf(cluster.nodes.values())) {
            cluster.kill(node);
            cluster.start(node.id);
        }
        cluster.openSession(cluster.leader());
        cluster.openSession(cluster.follower());
    }

    private void slowDown(int bytesPerTurn) {
        cluster.nodes.values().forEach(node -> ((SlowTransport) node.transport).bytesPerTurn = bytesPerTurn);
    }

    /** Leaves the leader with one follower, so that it depends on that one. */
    private Node onlyFollower() {
        Node leader = cluster.leader();
        Node follower = cluster.follower();
        cluster.kill(third(leader, follower));
        return follower;
    }

    private Node third(Node one, Node other) {
        return cluster.nodes.values().stream()
                .filter(node -> node != one && node.id != other.id)
                .findFirst()
                .orElseThrow();
    }

    private boolean followAll(Node leader) {
        assertThat(cluster.nodes.values())
                .allMatch(node -> node.loop.raft().leaderId() == leader.id, "follow " + leader.id);
        return true;
    }

    private void assertAppliedUnderOneLeader(Node leader, CompletableFuture<Outcome> outcome) {
        long startNs = cluster.clock.nowNs();
        cluster.until("an outcome", () -> followAll(leader) && outcome.isDone());
        assertThat(outcome.join().isApplied()).isTrue();
        assertThat(cluster.clock.nowNs() - startNs)
                .isGreaterThan(2 * TestConfigs.raft().electionTimeoutNs());
    }

    @Test
    void aLongEntryCostsNoLeader() {
        Node leader = cluster.leader();
        slowDown(BYTES_PER_TURN);
        assertAppliedUnderOneLeader(leader, leader.submit(new byte[LONG]));
    }

    @Test
    void aLongForwardedCommandCostsNoLeader() {
        Node leader = cluster.leader();
        Node follower = onlyFollower();
        slowDown(BYTES_PER_TURN);
        assertAppliedUnderOneLeader(leader, follower.submit(new byte[LONG]));
    }

    @Test
    void aLongReplyCostsNoLeader() {
        Node leader = cluster.leader();
        Node follower = onlyFollower();
        UnsafeBuffer frame = new UnsafeBuffer(new byte[LONG]);
        envelope(leader, frame, RepliesEncoder.TEMPLATE_ID, RepliesEncoder.BLOCK_LENGTH);
        RepliesEncoder replies =
                new RepliesEncoder().wrap(frame, Envelope.LENGTH).leaderId(leader.id);
        replies.replyCount(1).next().putPayload(new byte[LONG], 0, LONG - 1000);
        slowDown(BYTES_PER_TURN);
        leader.transport.send(follower.id, frame, 0, replies.limit());
        assertAppliedUnderOneLeader(leader, leader.add(1));
    }

    @Test
    void aClientStaysWithItsNodeWhileItsLongCommandArrives() {
        Node leader = cluster.leader();
        PendingCalls pendingCalls = new PendingCalls(LIMITS, cluster.clock::nowNs, 1, CallEvents.logged());
        ClientLoop client = new ClientLoop(
                new ClientSettings(
                        "test",
                        0,
                        List.of(MemoryNetwork.address(leader.id)),
                        LIMITS,
                        LoopConfig.builder().build(),
                        new ClientSettings.Times(100_000_000, 50_000_000, 200_000_000)),
                cluster.network.client(),
                pendingCalls,
                cluster.clock::nowNs,
                4711);
        ((SlowTransport) leader.transport).bytesPerTurn = BYTES_PER_TURN;
        CompletableFuture<Outcome> outcome =
                pendingCalls.forms().call(CallForms.SUBMIT, new UnsafeBuffer(new byte[LONG]), 0, LONG);
        cluster.until("an outcome", () -> {
            client.turn();
            pendingCalls.completions().drain();
            return outcome.isDone();
        });
        assertThat(outcome.join().isApplied()).isTrue();
        assertThat(((SlowTransport) leader.transport).clientLinks).hasSize(1);
    }

    @Test
    void aFollowerThatHasOnlyRefusedAppendsKeepsItsLeaderWhileTheMissingEntryArrives() {
        Node leader = cluster.leader();
        Node behind = cluster.follower();
        ((SlowTransport) behind.transport).bytesPerTurn = 0;
        assertThat(cluster.outcome(leader.submit(new byte[LONG])).isApplied()).isTrue();
        cluster.kill(behind);
        cluster.kill(third(leader, behind));
        Node back = cluster.start(behind.id);
        slowDown(BYTES_PER_TURN);
        cluster.until("a leader", () -> back.loop.raft().leaderId() == leader.id);
        assertAppliedUnderOneLeader(leader, leader.add(1));
    }

    @Test
    void aSnapshotCostsNoLeaderAndIsNotSentAgainForBeingSlow() {
        int length = 1 << 20;
        Node leader = cluster.leader();
        Node behind = cluster.follower();
        cluster.kill(behind);
        leader.adder.padding = length;
        cluster.until("a shorter log", () -> {
            cluster.outcome(leader.add(1));
            leader.loop.wantSnapshot();
            return leader.loop.raft().firstIndex() > behind.loop.raft().lastIndex() + 1;
        });
        cluster.turns(TIMEOUT_TURNS);
        cluster.kill(third(leader, behind));
        Node back = cluster.start(behind.id);
        slowDown(5 * BYTES_PER_TURN);
        cluster.until("a leader", () -> back.loop.raft().leaderId() == leader.id);
        assertAppliedUnderOneLeader(leader, leader.add(1));
        assertThat(((SlowTransport) back.transport).chunkBytes).isBetween((long) length, 2L * length);
    }

    @Test
    void aFrameThatStopsArrivingKeepsNoLeader() {
        Node leader = cluster.leader();
        slowDown(BYTES_PER_TURN);
        CompletableFuture<Outcome> outcome = leader.submit(new byte[LONG]);
        cluster.turns(TIMEOUT_TURNS);
        slowDown(0);
        cluster.turns(2 * TIMEOUT_TURNS);
        assertThat(outcome).isNotDone();
        assertThat(cluster.nodes.values()).allMatch(node -> node.loop.raft().leaderId() == 0);
    }

    @Test
    void onlyAnAppendOfTheCurrentLeaderAndTermCounts() {
        assertThat(keepsLeaderByPartOfAppend(_ -> {})).isTrue();
        assertThat(keepsLeaderByPartOfAppend(
                        frame -> append(frame).term(cluster.leader().loop.raft().term() - 1)))
                .isFalse();
        assertThat(keepsLeaderByPartOfAppend(frame -> header(frame).senderIncarnation(77)))
                .isFalse();
        assertThat(keepsLeaderByPartOfAppend(frame -> header(frame).clusterId(77)))
                .isFalse();
        assertThat(keepsLeaderByPartOfAppend(frame -> {
                    Node other = third(cluster.leader(), cluster.follower());
                    envelope(other, frame, AppendEntriesEncoder.TEMPLATE_ID, AppendEntriesEncoder.BLOCK_LENGTH);
                }))
                .isFalse();
    }

    @Test
    void repliesCountOnlyWhileTheirSenderSaysThatItLeads() {
        for (boolean leads : new boolean[] {true, false}) {
            UnsafeBuffer frame = new UnsafeBuffer(new byte[256]);
            envelope(cluster.leader(), frame, RepliesEncoder.TEMPLATE_ID, RepliesEncoder.BLOCK_LENGTH);
            new RepliesEncoder().wrap(frame, Envelope.LENGTH).leaderId(leads ? cluster.leader().id : 0);
            assertThat(keepsLeader(router -> router.onPeerProgress(frame, 0, frame.capacity())))
                    .isEqualTo(leads);
        }
    }

    @Test
    void chunksWithoutHeartbeatsBetweenThemCountOnlyForAWhile() {
        for (int length : new int[] {LongFrames.MIN_LENGTH, 16 * 1024}) {
            UnsafeBuffer frame = new UnsafeBuffer(new byte[2 * length]);
            envelope(cluster.leader(), frame, SnapshotChunkEncoder.TEMPLATE_ID, SnapshotChunkEncoder.BLOCK_LENGTH);
            int limit = new SnapshotChunkEncoder()
                    .wrap(frame, Envelope.LENGTH)
                    .putBytes(new byte[length], 0, length)
                    .limit();
            assertThat(keepsLeader(router -> router.onPeerFrame(frame, 0, limit)))
                    .isEqualTo(2 * TIMEOUT_TURNS * limit < LongFrames.MAX_CHUNK_BYTES);
        }
    }

    private boolean keepsLeaderByPartOfAppend(Consumer<UnsafeBuffer> change) {
        UnsafeBuffer frame = new UnsafeBuffer(new byte[256]);
        envelope(cluster.leader(), frame, AppendEntriesEncoder.TEMPLATE_ID, AppendEntriesEncoder.BLOCK_LENGTH);
        append(frame).term(cluster.leader().loop.raft().term());
        change.accept(frame);
        return keepsLeader(router -> router.onPeerProgress(frame, 0, frame.capacity()));
    }

    /** Whether a follower that hears nothing else for two election timeouts still has its leader. */
    private boolean keepsLeader(Consumer<FrameRouter> arrival) {
        Node follower = cluster.follower();
        SlowTransport transport = (SlowTransport) follower.transport;
        transport.bytesPerTurn = 0;
        for (int turn = 0; turn < 2 * TIMEOUT_TURNS; turn++) {
            arrival.accept(follower.loop.parts.router);
            cluster.turn();
        }
        boolean keeps = follower.loop.raft().leaderId() != 0;
        transport.bytesPerTurn = SlowTransport.UNLIMITED;
        cluster.turns(TIMEOUT_TURNS);
        return keeps;
    }

    private void envelope(Node sender, UnsafeBuffer frame, int template, int blockLength) {
        sender.loop.raft().envelope().write(frame, cluster.follower().id, template, blockLength);
    }

    private static MessageHeaderEncoder header(UnsafeBuffer frame) {
        return new MessageHeaderEncoder().wrap(frame, 0);
    }

    private static AppendEntriesEncoder append(UnsafeBuffer frame) {
        return new AppendEntriesEncoder().wrap(frame, Envelope.LENGTH);
    }
}
