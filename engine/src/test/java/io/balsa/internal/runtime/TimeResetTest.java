package io.balsa.internal.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.api.ClockEvent;
import io.balsa.api.ClusterOutcome;
import io.balsa.api.ClusterRefusal;
import io.balsa.codec.EntryType;
import io.balsa.internal.runtime.TurnedCluster.Node;
import io.balsa.spi.EntryFrame;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** A cluster time that all clocks put a year ahead is set back. */
class TimeResetTest {
    private static final long YEAR_MS = 365 * 86_400_000L;

    private final TurnedCluster cluster = new TurnedCluster(3);

    @BeforeEach
    void allClocksWereAYearAhead() {
        cluster.keepSnapshots(TestConfigs.snapshots(4096));
        restartAll();
        cluster.clock.jump(YEAR_MS);
        fill(1);
        cluster.clock.jump(-YEAR_MS);
        cluster.turns(100);
    }

    private void restartAll() {
        List<Node> all = List.copyOf(cluster.nodes.values());
        all.forEach(cluster::kill);
        all.forEach(node -> cluster.start(node.id));
    }

    private void fill(int commands) {
        for (int i = 0; i < commands; i++) {
            assertThat(cluster.outcome(cluster.leader().add(0)).isApplied()).isTrue();
        }
    }

    private ClusterOutcome reset(boolean keepDeadlines) {
        return cluster.outcome(cluster.follower().cluster.resetTime(keepDeadlines, Duration.ofSeconds(5)));
    }

    private void addLater(long number, long delayMs) {
        assertThat(cluster.outcome(cluster.leader().submit(Adder.addLater(number, delayMs)))
                        .isApplied())
                .isTrue();
    }

    private List<Long> sums() {
        return cluster.nodes.values().stream()
                .map(node -> node.adder.sum())
                .distinct()
                .toList();
    }

    /** The sum rises by that number on every replica, after 300 ms and not before. */
    private void assertFiresIn300Ms(long number) {
        cluster.turns(250);
        long before = cluster.leader().adder.sum();
        cluster.turns(100);
        assertThat(sums()).containsExactly(before + number);
    }

    private void assertTimersWork() {
        addLater(5, 300);
        assertFiresIn300Ms(5);
    }

    @Test
    void everyNodeReportsItAndTimersStandStillUntilTheReset() {
        addLater(7, 300);
        cluster.turns(2_000);
        assertThat(sums()).containsExactly(0L);
        assertThat(reset(false).isDone()).isTrue();
        assertFiresIn300Ms(7);
        assertTimersWork();
        cluster.nodes
                .values()
                .forEach(node -> assertThat(cluster.clockEvents(node.id))
                        .containsExactly(ClockEvent.CLUSTER_TIME_AHEAD, ClockEvent.CLUSTER_TIME_CURRENT));
        assertThat(reset(false)).isEqualTo(new ClusterOutcome.Refused(ClusterRefusal.TIME_NOT_AHEAD));
    }

    @Test
    void aTruncatedResetThatTakesEffectLaterGoesToThePresent() {
        Node holder = cluster.leader();
        cluster.network.isolate(holder.id);
        long lastIndex = holder.loop.raft().lastIndex();
        holder.cluster.resetTime(false, Duration.ofSeconds(1));
        cluster.until("the entry", () -> holder.loop.raft().lastIndex() > lastIndex);
        cluster.turns(2_000);
        cluster.network.heal();
        cluster.turns(3_000);
        addLater(7, 300);

        assertThat(cluster.outcome(holder.cluster.transfer(holder.id, Duration.ofSeconds(5)))
                        .isDone())
                .isTrue();

        cluster.turns(10);
        assertThat(sums()).containsExactly(0L);
        assertFiresIn300Ms(7);
    }

    @Test
    void ofTwoConcurrentResetsWithDifferentChoicesOnlyOneIsDone() {
        Node leader = cluster.leader();
        var first = leader.cluster.resetTime(false, Duration.ofSeconds(5));
        var second = leader.cluster.resetTime(true, Duration.ofSeconds(5));

        assertThat(cluster.outcome(first).isDone()).isTrue();
        assertThat(cluster.outcome(second)).isEqualTo(new ClusterOutcome.Refused(ClusterRefusal.TIME_NOT_AHEAD));
    }

    @Test
    void aTimerMayKeepItsDate() {
        addLater(7, 300);
        assertThat(reset(true).isDone()).isTrue();
        assertTimersWork();
        cluster.turns(500);
        assertThat(sums()).containsExactly(5L);
        cluster.clock.jump(YEAR_MS);
        cluster.until("the timer", () -> sums().equals(List.of(12L)));
    }

    @Test
    void itOutlivesLeadersRestartsAndTheLogThatHeldIt() {
        Node away = cluster.follower();
        assertThat(reset(false).isDone()).isTrue();
        cluster.kill(away);
        fill(400);
        assertThat(cluster.leader().loop.raft().firstIndex()).isGreaterThan(10);
        cluster.start(away.id);
        assertTimersWork();
        restartAll();
        assertTimersWork();
        cluster.kill(cluster.leader());
        assertTimersWork();
    }

    @Test
    void aReplicaThatBeginsWithASnapshotJustBeforeItMovesTimersAlike() {
        addLater(7, 2_000);
        Node again = cluster.follower();
        cluster.turns(10);
        again.loop.wantSnapshot();
        cluster.until(
                "a snapshot",
                () -> again.loop.snapshotIndex() == again.loop.raft().lastIndex());
        cluster.kill(again);
        cluster.start(again.id);
        assertThat(reset(false).isDone()).isTrue();
        cluster.turns(1_700);
        assertFiresIn300Ms(7);
    }

    @Test
    void itOutlivesABackupAndARecovery() throws IOException {
        assertThat(reset(false).isDone()).isTrue();
        fill(100);
        cluster.restore(cluster.store(cluster.leader().id));
        assertTimersWork();
        cluster.recover(cluster.leader().id);
        assertTimersWork();
    }

    @Test
    void aBackupFromBeforeItIsResetInTheSameWay() throws IOException {
        fill(100);
        cluster.restore(cluster.store(cluster.leader().id));
        assertThat(reset(false).isDone()).isTrue();
        assertTimersWork();
    }

    @Test
    void eachLaterTermOpensWithAnEntryThatEarlierReleasesRefuse() {
        assertThat(reset(false).isDone()).isTrue();
        cluster.kill(cluster.leader());
        Node next = cluster.leader();
        EntryFrame opening = new EntryFrame();
        assertThat(next.loop.raft().entryAt(next.loop.raft().lastIndex(), opening))
                .isTrue();
        assertThat(opening.type()).isEqualTo(EntryType.TIME_ERA);
    }

    @Test
    void itIsRefusedWhileNoMajorityOfClocksAgrees() {
        cluster.skewMs.put(1, 60_000L);
        cluster.skewMs.put(2, 120_000L);
        cluster.turns(200);
        assertThat(reset(false)).isEqualTo(new ClusterOutcome.Refused(ClusterRefusal.CLOCKS_DISAGREE));
    }
}
