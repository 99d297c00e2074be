package io.balsa.internal.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.api.Outcome;
import io.balsa.config.SlowCommitConfig;
import io.balsa.internal.request.SlowCommits;
import io.balsa.metrics.Stage;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.HdrHistogram.Histogram;
import org.junit.jupiter.api.Test;

/** How long commands take from stage to stage, in virtual time: a turn every millisecond. */
class StageTimesTest {
    private final TurnedCluster cluster = new TurnedCluster(3).withoutSlowStart();

    private static Histogram times(TurnedCluster.Node node, Stage stage) {
        return node.loop.parts.stages.latencies().of(stage).copy();
    }

    @Test
    void aCommandIsTimedAtEachStageInOrder() {
        TurnedCluster.Node leader = cluster.leader();
        assertThat(cluster.outcome(leader.add(1))).isInstanceOf(Outcome.Applied.class);
        cluster.turns(3);
        for (Stage stage : Stage.values()) {
            assertThat(times(leader, stage).getTotalCount()).as("%s", stage).isOne();
        }
        assertThat(times(leader, Stage.SENT).getMaxValue())
                .isLessThan(times(leader, Stage.COMMITTED).getMaxValue());
        assertThat(times(leader, Stage.COMMITTED).getMaxValue())
                .isLessThanOrEqualTo(times(leader, Stage.ANSWERED).getMaxValue());
    }

    @Test
    void slowDisksOfTheFollowersAreReportedByThemAndByTheLeader() {
        TurnedCluster.Node leader = cluster.leader();
        cluster.openSession(leader);
        cluster.turns(5);
        List<String> reports = new ArrayList<>();
        for (TurnedCluster.Node node : cluster.nodes.values()) {
            node.journal.holdDurability(node != leader);
            node.loop
                    .parts
                    .stages
                    .latencies()
                    .reportTo(new SlowCommits(
                            new SlowCommitConfig(10_000_000, 0),
                            0,
                            new SlowCommits.Source(false, node.id, cluster.clock::nowNs, () -> 0, _ -> 0),
                            slow -> reports.add(slow.message())));
        }

        CompletableFuture<Outcome> waiting = leader.add(1);
        cluster.turns(20);
        cluster.nodes.values().forEach(node -> node.journal.holdDurability(false));
        cluster.outcome(waiting);
        cluster.turns(3);

        assertThat(reports).hasSize(3);
        assertThat(reports)
                .filteredOn(line -> line.contains("storing an entry took"))
                .hasSize(2);
        assertThat(reports)
                .filteredOn(line -> line.startsWith("node " + leader.id))
                .singleElement()
                .asString()
                .containsPattern(
                        "a commit took 2\\d ms, and waited 2\\d ms for the followers. It overlapped no slow sync");
    }

    @Test
    void theWaitInTheCallersQueueCounts() {
        TurnedCluster.Node leader = cluster.leader();
        cluster.openSession(leader);
        CompletableFuture<Outcome> waiting = leader.add(1);
        cluster.clock.advanceNs(7_000_000);
        cluster.outcome(waiting);
        assertThat(times(leader, Stage.QUEUED).getMaxValue()).isBetween(6_900_000L, 7_100_000L);
    }

    @Test
    void aCommandThatWasPassedOnIsTimedWhereItIsReplicated() {
        TurnedCluster.Node follower = cluster.follower();
        cluster.outcome(follower.add(1));
        assertThat(times(follower, Stage.FRAMED).getTotalCount()).isZero();
        assertThat(times(cluster.leader(), Stage.ANSWERED).getTotalCount()).isOne();
    }

    @Test
    void oneCommandAMillisecondIsTimed() {
        TurnedCluster.Node leader = cluster.leader();
        for (int i = 0; i < 10; i++) {
            leader.add(1);
        }
        cluster.outcome(leader.add(1));
        assertThat(times(leader, Stage.FRAMED).getTotalCount()).isOne();
    }

    /** What an index stands for after a leadership is not known by the index alone. */
    @Test
    void aLeadershipThatEndsForgetsWhatWasUnderWay() {
        TurnedCluster.Node first = cluster.leader();
        cluster.openSession(first);
        cluster.network.isolate(first.id);
        first.add(1);
        cluster.until("it gives up", () -> !first.isLeader());
        cluster.network.heal();
        cluster.leader();
        cluster.turns(10);
        assertThat(times(first, Stage.FRAMED).getTotalCount()).isEqualTo(2);
        assertThat(times(first, Stage.COMMITTED).getTotalCount()).isOne();
    }
}
