package io.balsa.internal.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.api.ClockEvent;
import io.balsa.internal.runtime.TurnedCluster.Node;
import io.balsa.node.Counter;
import io.balsa.spi.TimeStamps;
import java.time.Duration;
import java.util.Objects;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Rule 33: the wrong clock of one node is kept out of the log, and reported. */
class WrongClockTest {
    private static final long YEAR_MS = 365 * 86_400_000L;
    private static final long BEGIN_MS = 56 * YEAR_MS;

    private TurnedCluster cluster = ofSize(3);

    private static TurnedCluster ofSize(int size) {
        TurnedCluster made = new TurnedCluster(size);
        made.clock.jump(BEGIN_MS);
        return made;
    }

    private void write(Node node) {
        assertThat(cluster.outcome(node.add(1)).isApplied()).isTrue();
    }

    private long logAheadMs(Node node) {
        return TimeStamps.millis(node.loop.raft().lastTimeStamp()) - BEGIN_MS - cluster.clock.nowNs() / 1_000_000;
    }

    @ParameterizedTest
    @ValueSource(longs = {YEAR_MS, -YEAR_MS})
    void aLeaderWhoseClockLeapsLeadsOnByTheMajorityTime(long skewMs) {
        Node leader = cluster.leader();
        write(leader);
        long term = leader.loop.raft().term();
        cluster.skewMs.put(leader.id, skewMs);
        write(leader);
        assertThat(logAheadMs(leader)).isBetween(-50L, 0L);

        assertThat(cluster.outcome(leader.submit(Adder.addLater(7, 300))).isApplied())
                .isTrue();
        cluster.turns(200);
        assertThat(leader.adder.added).doesNotContain(7L);
        cluster.turns(200);
        assertThat(leader.adder.added).contains(7L);

        cluster.until("the warning", () -> !cluster.clockEvents(leader.id).isEmpty());
        assertThat(leader.count(Counter.CLOCK_SKEW_MS)).isBetween(skewMs - 50, skewMs + 50);
        cluster.skewMs.clear();
        cluster.turns(300);
        assertThat(cluster.clockEvents(leader.id)).containsExactly(ClockEvent.SKEWED, ClockEvent.SKEW_ENDED);
        assertThat(leader.count(Counter.CLOCK_SKEW_MS)).isZero();
        assertThat(cluster.clockEvents(cluster.follower().id)).isEmpty();
        assertThat(cluster.leader().loop.raft().term()).isEqualTo(term);
    }

    @Test
    void aNewLeaderKeepsItsClockOutOfItsFirstCommands() {
        Node leader = cluster.leader();
        Node wrong = cluster.follower();
        cluster.openSession(wrong);
        cluster.skewMs.put(wrong.id, YEAR_MS);
        leader.cluster.transfer(wrong.id, Duration.ofSeconds(5)).isDone();
        while (!wrong.isLeader()) {
            wrong.add(1).isDone();
            cluster.turn();
        }
        // Its turn comes before any reply to its first append.
        wrong.add(1).isDone();
        wrong.turn();
        write(wrong);
        assertThat(logAheadMs(wrong)).isBetween(-50L, 0L);
    }

    @Test
    void aWrongLeaderWithOneOtherMemberStillCommitsByTheRightClock() {
        Node leader = cluster.leader();
        write(leader);
        cluster.kill(cluster.follower());
        cluster.turns(3_000);
        cluster.skewMs.put(leader.id, YEAR_MS);
        write(leader);
        assertThat(logAheadMs(leader)).isBetween(-50L, 0L);
    }

    @ParameterizedTest
    @ValueSource(longs = {YEAR_MS, -YEAR_MS})
    void aFollowerLearnsThatItsClockIsWrongAndDoesNotBlameTheClusterTime(long skewMs) {
        write(cluster.leader());
        Node wrong = cluster.follower();
        cluster.skewMs.put(wrong.id, skewMs);
        cluster.turns(3_000);
        assertThat(cluster.clockEvents(wrong.id)).containsExactly(ClockEvent.SKEWED);
        assertThat(wrong.count(Counter.CLOCK_SKEW_MS)).isBetween(skewMs - 50, skewMs + 50);
        assertThat(cluster.clockEvents(cluster.leader().id)).isEmpty();
    }

    /** The machine stands still while replies are on their way. */
    private Node pauseWithWaitingReplies() {
        Node leader = cluster.leader();
        write(leader);
        cluster.turns(300);
        leader.add(1).isDone();
        leader.turn();
        cluster.nodes.values().stream().filter(node -> node != leader).forEach(Node::turn);
        cluster.clock.advanceNs(Duration.ofSeconds(19).toNanos());
        return leader;
    }

    @Test
    void repliesThatWaitedThroughAPauseSayNothingAboutClocks() {
        pauseWithWaitingReplies().turn();
        cluster.turns(3_000);

        assertThat(cluster.nodes.keySet())
                .allSatisfy(id -> assertThat(cluster.clockEvents(id)).isEmpty());
    }

    @Test
    void aLeaderThatHearsOnlyWaitingRepliesDoesNotBlameItsClock() {
        cluster = new TurnedCluster(
                3,
                TestConfigs.raft().toBuilder().electionTimeoutNs(1_500_000_000).build(),
                TestConfigs.limits());
        cluster.clock.jump(BEGIN_MS);
        Node leader = pauseWithWaitingReplies();
        leader.turn();
        cluster.network.isolate(leader.id);
        cluster.turns(3_000);

        assertThat(cluster.clockEvents(leader.id)).isEmpty();
    }

    @Test
    void aNoticeFromBeforeAPauseSaysNothingAboutClocks() {
        Node leader = cluster.leader();
        Node wrong = cluster.follower();
        Node right = Objects.requireNonNull(cluster.nodes.get(6 - leader.id - wrong.id));
        cluster.skewMs.put(wrong.id, YEAR_MS);
        cluster.turns(2_000);
        cluster.skewMs.clear();
        cluster.turns(50);
        cluster.clock.advanceNs(Duration.ofSeconds(19).toNanos());
        cluster.turns(3_000);

        assertThat(cluster.clockEvents(right.id)).isEmpty();
    }

    @Test
    void aWrongClockIsStillReportedAfterAPause() {
        Node leader = pauseWithWaitingReplies();
        cluster.skewMs.put(leader.id, YEAR_MS);
        cluster.turns(3_000);

        assertThat(cluster.clockEvents(leader.id)).containsExactly(ClockEvent.SKEWED);
        assertThat(leader.count(Counter.CLOCK_SKEW_MS)).isBetween(YEAR_MS - 50, YEAR_MS + 50);
    }

    @Test
    void aClusterOfOneReportsTheLeapAndThenTheTimeThatStandsAhead() {
        cluster = ofSize(1);
        Node node = cluster.leader();
        cluster.skewMs.put(1, YEAR_MS);
        write(node);
        cluster.turns(300);
        cluster.skewMs.clear();
        cluster.turns(1_500);
        assertThat(cluster.clockEvents(node.id)).containsExactly(ClockEvent.LEAPT, ClockEvent.CLUSTER_TIME_AHEAD);
        assertThat(node.count(Counter.CLUSTER_TIME_AHEAD_MS)).isBetween(YEAR_MS - 2_000, YEAR_MS);
    }
}
