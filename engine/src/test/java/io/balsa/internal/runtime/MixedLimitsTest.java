package io.balsa.internal.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.api.Outcome;
import io.balsa.api.Reason;
import io.balsa.config.LimitsConfig;
import io.balsa.internal.core.Obstacle;
import io.balsa.internal.runtime.TurnedCluster.Node;
import io.balsa.spi.Transport;
import io.balsa.spi.TransportHandler;
import io.balsa.testing.ForwardingTransport;
import java.time.Duration;
import java.util.List;
import java.util.stream.IntStream;
import org.agrona.DirectBuffer;
import org.junit.jupiter.api.Test;

/** Members whose limits differ, as while a setting is rolled out or back (Rule 88). A turn is a millisecond. */
class MixedLimitsTest {
    private static final int LOW = 256;
    private static final int HIGH = 100_000;

    private final TurnedCluster cluster = new TurnedCluster(3);
    private int frameLimit = 2 * HIGH;
    private boolean losesLongAppends;
    private int longAppends;

    @Test
    void onlyTheLongCommandFailsUntilAllMembersTakeIt() {
        restartAll(HIGH);
        Node leader = cluster.leader();
        Node low = restart(cluster.follower(), LOW);
        cluster.turns(100);

        for (Node caller : cluster.nodes.values()) {
            assertTooLarge(submit(caller, LOW + 1));
            assertThat(submit(caller, LOW).isApplied()).isTrue();
            var burst = IntStream.range(0, 200).mapToObj(caller::add).toList();
            assertThat(burst).allMatch(call -> cluster.outcome(call).isApplied());
        }
        restart(low, HIGH);
        cluster.turns(100);
        assertThat(submit(leader, HIGH).isApplied()).isTrue();
    }

    @Test
    void aLongCommandWhoseFirstRefusalWasLostHoldsUpNoOther() {
        restartAll(LOW);
        Node high = restart(cluster.follower(), HIGH);
        Node first = cluster.leader();
        cluster.openSession(high);
        cluster.network.link(first.id, high.id).cut();
        var tooLong = high.submit(new byte[HIGH]);
        var next = high.submit(new byte[LOW]);
        cluster.turns(10);
        cluster.network.link(first.id, high.id).heal();
        assertThat(cluster.outcome(tooLong))
                .isInstanceOfSatisfying(
                        Outcome.Unknown.class,
                        unknown -> assertThat(unknown.reason()).isEqualTo(Reason.LEADER_LOST));
        assertThat(cluster.outcome(next).isApplied()).isTrue();
    }

    @Test
    void aNewLeaderKnowsTheLimitsFromItsVotes() {
        restartAll(LOW);
        Node high = restart(cluster.follower(), HIGH);
        cluster.openSession(high);
        var unused = high.cluster.transfer(high.id, Duration.ofSeconds(5));
        cluster.until("the transfer", high::isLeader);
        followers(high).forEach(node -> cluster.network.link(node.id, high.id).cut());

        assertTooLarge(submit(high, HIGH));
    }

    @Test
    void aFollowerThatCannotStoreAnEntryRunsOnAndIsNotSentItAgain() {
        int absent = commitLongCommandWithoutAFollower();
        Node leader = cluster.leader();
        cluster.raft = TestConfigs.raft().toBuilder()
                .maxAppendBytes(1024)
                .tailBytes(1 << 16)
                .build();
        cluster.limits = TestConfigs.limits();
        Node small = cluster.start(absent);
        cluster.turns(500);
        longAppends = 0;
        cluster.turns(3_000);

        assertThat(longAppends).isZero();
        assertThat(small.loop.raft().obstacle()).hasToString("ENTRY_TOO_LONG");
        assertThat(submit(leader, LOW).isApplied()).isTrue();

        cluster.raft = TestConfigs.raft();
        restart(small, LOW);
        cluster.until("readiness", this::areAllReady);
    }

    @Test
    void aLeaderWhoseTransportCannotCarryAnEntryRunsOn() {
        int absent = commitLongCommandWithoutAFollower();
        frameLimit = HIGH / 2;
        restartAll(LOW);
        Node leader = cluster.leader();
        Node behind = cluster.start(absent);
        cluster.turns(3_000);

        assertThat(submit(leader, LOW).isApplied()).isTrue();
        assertThat(behind.loop.raft().obstacle()).isNotEqualTo(Obstacle.NONE);
    }

    @Test
    void followersThatGetHeartbeatsButNotTheNextEntryAreNotReady() {
        restartAll(HIGH);
        Node leader = cluster.leader();
        cluster.openSession(leader);
        losesLongAppends = true;
        var unused = leader.submit(new byte[HIGH]);
        cluster.turns(1_000);
        assertThat(areAllReady()).isTrue();

        cluster.turns(1_500);
        for (int turn = 0; turn < 1_000; turn++) {
            cluster.turn();
            assertThat(followers(leader)).noneMatch(node -> node.loop.raft().obstacle() == Obstacle.NONE);
        }
        losesLongAppends = false;
        cluster.until("readiness", this::areAllReady);
    }

    @Test
    void aLeaderWithALongIntervalKeepsFollowersWithAShortTimeout() {
        cluster.raft = TestConfigs.raft().toBuilder()
                .heartbeatIntervalNs(Duration.ofSeconds(1).toNanos())
                .electionTimeoutNs(Duration.ofSeconds(10).toNanos())
                .build();
        Node slow = restart(cluster.follower(), LOW);
        cluster.openSession(slow);
        var unused = slow.cluster.transfer(slow.id, Duration.ofSeconds(5));
        cluster.until("the transfer", slow::isLeader);
        assertKeepsFollowers(slow);

        for (var timing : List.of(cluster.raft, TestConfigs.raft())) {
            cluster.raft = timing;
            for (Node follower : followers(slow)) {
                restart(follower, LOW);
                assertKeepsFollowers(slow);
            }
        }
    }

    private void assertKeepsFollowers(Node leader) {
        cluster.until(
                "all follow",
                () -> areAllReady()
                        && followers(leader).stream()
                                .allMatch(node -> node.loop.raft().leaderId() == leader.id));
        for (int ms = 0; ms < 2_500; ms += 50) {
            cluster.turns(50);
            assertThat(followers(leader)).allMatch(node -> node.loop.raft().leaderId() == leader.id);
            assertThat(areAllReady()).isTrue();
        }
        assertThat(submit(leader, LOW).isApplied()).isTrue();
    }

    private int commitLongCommandWithoutAFollower() {
        restartAll(HIGH);
        Node absent = cluster.follower();
        cluster.kill(absent);
        assertThat(submit(cluster.leader(), HIGH).isApplied()).isTrue();
        return absent.id;
    }

    private boolean areAllReady() {
        return cluster.nodes.values().stream().allMatch(node -> node.loop.raft().obstacle() == Obstacle.NONE);
    }

    private List<Node> followers(Node leader) {
        return cluster.nodes.values().stream()
                .filter(node -> node.id != leader.id)
                .toList();
    }

    private Outcome submit(Node caller, int length) {
        return cluster.outcome(caller.submit(new byte[length]));
    }

    private static void assertTooLarge(Outcome outcome) {
        assertThat(outcome).isEqualTo(new Outcome.NotAppended(Reason.TOO_LARGE));
    }

    private void restartAll(int limit) {
        List.copyOf(cluster.nodes.values()).forEach(node -> restart(node, limit));
    }

    private Node restart(Node node, int limit) {
        cluster.kill(node);
        cluster.aroundTransports = Limited::new;
        cluster.limits = TestConfigs.limitsBuilder()
                .maxCommandLength(limit)
                .submitRingBytes(1 << 20)
                .backlogs(LimitsConfig.Backlogs.behind(1 << 20))
                .build();
        return cluster.start(node.id);
    }

    private final class Limited extends ForwardingTransport {
        Limited(Transport inner) {
            super(inner);
        }

        @Override
        public int poll(TransportHandler handler, int limit) {
            return inner.poll(handler, limit);
        }

        @Override
        public boolean send(
                int to, DirectBuffer head, int at, int headLength, DirectBuffer body, int offset, int length) {
            assertThat(headLength + length).isLessThanOrEqualTo(frameLimit);
            longAppends += length > HIGH ? 1 : 0;
            return (losesLongAppends && length > HIGH) || super.send(to, head, at, headLength, body, offset, length);
        }

        @Override
        public int maxFrameLength() {
            return frameLimit;
        }
    }
}
