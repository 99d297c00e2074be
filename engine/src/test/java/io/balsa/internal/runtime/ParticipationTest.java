package io.balsa.internal.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.internal.core.Obstacle;
import io.balsa.internal.runtime.TurnedCluster.Node;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** What the readiness probe of a node learns. A turn is a millisecond, and the stall limit is 2 s. */
class ParticipationTest {
    private static final int TIMEOUT_MS = (int) (TestConfigs.raft().electionTimeoutNs() / 1_000_000);

    private final TurnedCluster cluster = new TurnedCluster(3);
    private final Node leader = cluster.leader();
    private final Node follower = cluster.follower();
    private final Node other = cluster.nodes.values().stream()
            .filter(node -> node != leader && node != follower)
            .findAny()
            .orElseThrow();

    @BeforeEach
    void becomeReady() {
        cluster.openSession(leader);
        cluster.until("readiness", this::areAllReady);
    }

    @Test
    void aHungFollowerIsNotReadyAlsoAfterTheOtherHasStopped() {
        follower.journal.holdDurability(true);
        load(2_100, 1_000, () -> assertThat(isReady(leader) && isReady(other)).isTrue());
        assertThat(obstacle(follower)).isEqualTo(Obstacle.LAGGING);

        cluster.kill(other);
        load(3_000, 1_000, () -> assertThat(isReady(follower)).isFalse());

        follower.journal.holdDurability(false);
        cluster.until("readiness", this::areAllReady);
    }

    @Test
    void aHungFollowerIsFoundWhileNothingCommits() {
        cluster.kill(other);
        follower.journal.holdDurability(true);

        load(8_100, 1_000, () -> {});

        assertThat(obstacle(follower)).isEqualTo(Obstacle.DISK_HUNG);
    }

    @Test
    void aSlowFollowerDoesNotBecomeReadyAtEachSync() {
        follower.journal.syncPolls(2_500);
        load(2_100, 1_000, () -> {});

        load(8_000, 1_000, () -> assertThat(isReady(follower)).isFalse());
    }

    @ParameterizedTest
    @CsvSource({"700, 100", "2500, 1000", "2500, 10", "5000, 300"})
    void equallySlowMembersStayReady(int syncMs, int intervalMs) {
        // The syncs drift apart.
        leader.journal.syncPolls(syncMs);
        follower.journal.syncPolls(syncMs * 11 / 10);
        other.journal.syncPolls(syncMs * 9 / 10);

        load(
                12 * syncMs,
                intervalMs,
                () -> assertThat(cluster.nodes.values()).allSatisfy(node -> {
                    assertThat(obstacle(node)).isEqualTo(Obstacle.NONE);
                    assertThat(isReady(node)).isTrue();
                }));
    }

    @Test
    void aMemberThatWasCutOffIsNotReadyBeforeItHasCaughtUp() {
        cluster.network.isolate(follower.id);
        load(1_000, 2, () -> {});
        long committed = leader.loop.raft().commitIndex();

        cluster.network.heal();
        cluster.until("readiness", () -> isReady(follower));

        assertThat(follower.loop.raft().durableIndex()).isGreaterThanOrEqualTo(committed);
        assertThat(follower.loop.appliedIndex()).isGreaterThanOrEqualTo(committed);
    }

    @Test
    void aFullDiskCountsUnlessTheClusterIsReadOnly() {
        follower.journal.spareBytes(1 << 20);
        cluster.turns(100);
        assertThat(obstacle(follower)).isEqualTo(Obstacle.DISK_FULL);

        cluster.nodes.values().forEach(node -> node.journal.spareBytes(1 << 20));
        cluster.turns(100);
        assertThat(areAllReady()).isTrue();
    }

    /** The last interval leaves the cluster idle after one command. */
    @ParameterizedTest
    @ValueSource(ints = {10, 1_000, 100_000})
    void aFollowerWhoseRepliesAreLostIsNotReady(int intervalMs) {
        cluster.network.link(follower.id, leader.id).cut();
        cluster.network.link(follower.id, other.id).cut();
        load(3 * TIMEOUT_MS, intervalMs, () -> {});

        load(20 * TIMEOUT_MS, intervalMs, () -> {
            assertThat(isReady(follower)).isFalse();
            assertThat(isReady(leader) && isReady(other)).isTrue();
        });

        cluster.network.heal();
        cluster.until("readiness", this::areAllReady);
    }

    @Test
    void followersThatCouldNotElectEachOtherAreNotReady() {
        cluster.network.link(follower.id, other.id).cut();
        cluster.network.link(other.id, follower.id).cut();
        load(10 * TIMEOUT_MS, 1_000, () -> assertThat(isReady(leader)).isTrue());

        assertThat(isReady(follower) || isReady(other)).isFalse();

        cluster.network.heal();
        cluster.until("readiness", this::areAllReady);
    }

    @Test
    void aMemberThatStopsAndReturnsLeavesTheOthersReady() {
        Runnable check = () -> assertThat(isReady(leader) && isReady(follower)).isTrue();
        cluster.kill(other);
        load(20 * TIMEOUT_MS, 1_000, check);

        cluster.start(other.id);
        load(20 * TIMEOUT_MS, 1_000, check);
    }

    private void load(int ms, int intervalMs, Runnable check) {
        for (int turn = 0; turn < ms; turn++) {
            if (turn % intervalMs == 0) {
                var unused = leader.add(1);
            }
            cluster.turn();
            if (turn % 20 == 0) {
                check.run();
            }
        }
    }

    private boolean areAllReady() {
        return cluster.nodes.values().stream().allMatch(ParticipationTest::isReady);
    }

    private static boolean isReady(Node node) {
        return obstacle(node) == Obstacle.NONE && !StatusDetails.of(node.loop).isCatchingUp();
    }

    private static Obstacle obstacle(Node node) {
        return StatusDetails.of(node.loop).obstacle();
    }
}
