package io.balsa.internal.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.api.ClusterOutcome;
import io.balsa.api.MembershipChange;
import io.balsa.api.Outcome;
import io.balsa.api.RaftListener;
import io.balsa.api.Reason;
import io.balsa.codec.RepliesEncoder.ReplyEncoder;
import io.balsa.config.LimitsConfig;
import io.balsa.internal.client.CallForms;
import io.balsa.internal.runtime.TurnedCluster.Node;
import io.balsa.internal.wire.Envelope;
import io.balsa.node.Counter;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicInteger;
import org.agrona.concurrent.UnsafeBuffer;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** What waits behind the ring keeps within the limit that has its name. */
@Timeout(60)
class BacklogsTest {
    private static final int KIB = 1024;
    private static final LimitsConfig SMALL = TestConfigs.limitsBuilder()
            .maxHeldBytes(8 * KIB)
            .maxPendingReadBytes(8 * KIB)
            .maxReplyBacklogBytes(8 * KIB)
            .maxReadRounds(1)
            .maxListenerEvents(1)
            .maxCompleterThreads(0)
            .build();

    private final TurnedCluster cluster = new TurnedCluster(3, TestConfigs.raft(), SMALL);
    private final UnsafeBuffer kilobyte = new UnsafeBuffer(new byte[KIB]);

    private Node withoutLeader() {
        Node node = cluster.nodes.get(1);
        cluster.network.isolate(node.id);
        return node;
    }

    /** So many calls of a kilobyte until one is refused. */
    private int taken(Node node, int kind) {
        List<CompletableFuture<Outcome>> calls = new ArrayList<>();
        do {
            calls.add(node.calls.call(kind, kilobyte, 0, KIB));
            node.turn();
        } while (!calls.getLast().isDone());
        assertThat(calls.getLast().join()).isEqualTo(new Outcome.NotAppended(Reason.BUSY));
        return calls.size() - 1;
    }

    @Test
    void commandsThatWaitForALeaderKeepWithinTheirBytes() {
        assertThat(taken(withoutLeader(), CallForms.SUBMIT)).isBetween(6, 9);
    }

    @Test
    void readsThatWaitKeepWithinTheirBytes() {
        assertThat(taken(withoutLeader(), CallForms.QUERY)).isBetween(6, 8);
    }

    @Test
    void oneRoundAtATimeAnswersEveryRead() {
        List<CompletableFuture<Outcome>> reads = new ArrayList<>();
        cluster.outcome(cluster.leader().add(7));
        for (int i = 0; i < 50; i++) {
            cluster.nodes.values().forEach(node -> reads.add(node.sum()));
            cluster.turn();
        }
        reads.forEach(read -> assertThat(cluster.outcome(read).asLong()).isEqualTo(7));
    }

    @Test
    void aRequestThatWaitsForLongKeepsNoRoomFromLaterOnes() {
        Node follower = cluster.follower();
        cluster.openSession(follower);
        ClusterOutcome.Done now =
                (ClusterOutcome.Done) cluster.outcome(follower.cluster.members(Duration.ofMinutes(1)));
        MembershipChange change = MembershipChange.from(now.index()).put(TurnedCluster.member(4));
        CompletableFuture<ClusterOutcome> changed = follower.cluster.change(change, Duration.ofHours(1));
        for (int i = 0; i < 500; i++) {
            assertThat(cluster.outcome(follower.add(1)).isApplied()).isTrue();
        }
        assertThat(changed).isNotDone();
    }

    /** A command that needs a reply of its own: its timeout keeps it out of the batch of the one before. */
    private static CompletableFuture<Outcome> alone(Node node, int kind, int number) {
        long timeoutNs = TestConfigs.SUBMIT_TIMEOUT_NS + number % 2 * 10_000_000L;
        return node.calls.call(kind, new UnsafeBuffer(Adder.add(1)), 0, Long.BYTES, timeoutNs);
    }

    /** Leader and follower learn that commands cost next to nothing, so that they hold none of a burst back. */
    private static void measureCosts(TurnedCluster of, Node follower, int kind) {
        for (int round = 0; round < 3; round++) {
            List<CompletableFuture<Outcome>> calls = new ArrayList<>();
            for (int i = 0; i < of.limits.maxPendingCalls() / 2; i++) {
                calls.add(follower.calls.call(kind, new UnsafeBuffer(Adder.add(0)), 0, Long.BYTES));
            }
            calls.forEach(of::outcome);
        }
    }

    /** So many commands of a follower are applied while it takes no answers. */
    private List<CompletableFuture<Outcome>> appliedUnheard(int kind, int count) {
        Node leader = cluster.leader();
        Node follower = cluster.follower();
        cluster.openSession(follower);
        measureCosts(cluster, follower, kind);
        List<CompletableFuture<Outcome>> calls = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            calls.add(alone(follower, kind, i));
        }
        follower.turn();
        cluster.network.link(leader.id, follower.id).limitTo(0);
        cluster.until("all are applied", () -> leader.adder.sum() == count);
        cluster.turns(2);
        cluster.network.heal();
        return calls;
    }

    @Test
    void repliesThatAMemberHasNoRoomForAreCountedAndAskedForAgain() {
        List<CompletableFuture<Outcome>> calls = appliedUnheard(CallForms.SUBMIT, 500);

        assertThat(calls).allMatch(call -> cluster.outcome(call).isApplied());
        assertThat(cluster.leader().adder.sum()).isEqualTo(500);
        assertThat(cluster.leader().count(Counter.REPLIES_DROPPED)).isBetween(100L, 499L);
    }

    @Test
    void aCommandWithoutASessionWhoseReplyFoundNoRoomIsUnknownAtOnce() {
        long beganNs = cluster.clock.nowNs();
        List<Outcome> outcomes = appliedUnheard(CallForms.PLAIN, 500).stream()
                .map(cluster::outcome)
                .toList();

        assertThat(outcomes).contains(new Outcome.Unknown(Reason.LEADER_LOST));
        assertThat(outcomes)
                .allMatch(outcome -> outcome.isApplied() || outcome.equals(new Outcome.Unknown(Reason.LEADER_LOST)));
        assertThat(cluster.clock.nowNs() - beganNs).isLessThan(TestConfigs.SUBMIT_TIMEOUT_NS / 2);
    }

    @Test
    void everyCallWhoseReplyFoundNoRoomEndsAtOnceHoweverManyThereAre() {
        int many = 20_000;
        TurnedCluster large = new TurnedCluster(
                        3,
                        TestConfigs.raft(),
                        TestConfigs.limitsBuilder()
                                .submitRingBytes(4 << 20)
                                .maxHeldBytes(4 << 20)
                                .maxPendingCalls(many)
                                .maxReplyBacklogBytes(8 * KIB)
                                .build())
                .withoutSlowStart();
        Node leader = large.leader();
        Node follower = large.follower();
        measureCosts(large, follower, CallForms.PLAIN);
        List<CompletableFuture<Outcome>> calls = new ArrayList<>();
        for (int i = 0; i < many; i++) {
            calls.add(alone(follower, CallForms.PLAIN, i));
        }
        large.network.link(leader.id, follower.id).limitTo(0);
        large.until("all are applied", () -> leader.adder.sum() == many);
        large.network.heal();
        long beganNs = large.clock.nowNs();
        calls.forEach(large::outcome);
        assertThat(leader.count(Counter.REPLIES_DROPPED)).isGreaterThan(1 << 14);
        assertThat(large.clock.nowNs() - beganNs).isLessThan(TestConfigs.SUBMIT_TIMEOUT_NS / 4);
    }

    @Test
    void repliesOfOneTurnTravelInAsManyFramesAsTheyNeed() {
        int many = 1000;
        int replyLength = ReplyEncoder.sbeBlockLength() + ReplyEncoder.payloadHeaderLength() + Long.BYTES;
        assertThat(many * replyLength).isGreaterThan(Envelope.USUAL_FRAME_LENGTH);
        TurnedCluster roomy = new TurnedCluster(3);
        Node follower = roomy.follower();
        List<CompletableFuture<Outcome>> calls = new ArrayList<>();
        for (int i = 0; i < many; i++) {
            calls.add(alone(follower, CallForms.SUBMIT, i));
        }
        assertThat(calls).allMatch(call -> roomy.outcome(call).isApplied());
        assertThat(roomy.leader().adder.sum()).isEqualTo(many);
    }

    @Test
    void eventsBeyondThoseThatMayWaitForTheListenerAreDropped() throws Exception {
        CountDownLatch release = new CountDownLatch(1);
        AtomicInteger heard = new AtomicInteger();
        ListenerThread thread = new ListenerThread(
                new RaftListener() {
                    @Override
                    public void onLeader(int leaderId, long term) {
                        heard.incrementAndGet();
                        try {
                            release.await();
                        } catch (InterruptedException e) {
                            Thread.currentThread().interrupt();
                        }
                    }
                },
                Thread.ofVirtual().factory(),
                1);
        for (int term = 1; term <= 10; term++) {
            thread.onLeader(1, term);
        }
        release.countDown();
        thread.end();

        Awaitility.await().until(() -> heard.get() == 2);
    }
}
