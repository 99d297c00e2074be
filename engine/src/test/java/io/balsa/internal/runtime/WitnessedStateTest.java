package io.balsa.internal.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.CapturedLog;
import io.balsa.api.NodeStatus.Divergence.State;
import io.balsa.codec.CheckReportDecoder;
import io.balsa.codec.SnapshotOfferDecoder;
import io.balsa.config.DivergenceConfig;
import io.balsa.internal.divergence.Resolution;
import io.balsa.internal.divergence.ResolveReply;
import io.balsa.internal.divergence.ResolveReply.Step;
import io.balsa.internal.runtime.TurnedCluster.Node;
import io.balsa.internal.wire.Envelope;
import io.balsa.node.Counter;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Rule 53: a state that only one member has computed does not replace another member's. */
@Timeout(60)
class WitnessedStateTest extends DisputeFixture {
    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aLaggingMemberKeepsItsStateWhileTheLeaderIsInADispute(boolean hashes) {
        Node paused = leaveThirdBehind(hashes);
        long sum = paused.adder.sum();
        node(1).adder.corrupt(100);
        write(1);
        purge();

        resume(paused);
        cluster.turns(2_000);

        assertThat(node(3).adder.sum()).isEqualTo(sum);
        assertDisputeStays();
    }

    @Test
    void theLeaderLogsWhyALaggingMemberGetsNoSnapshot() {
        Node paused = leaveThirdBehind(true);
        node(1).adder.corrupt(100);
        write(1);
        purge();

        try (CapturedLog log = new CapturedLog("io.balsa.node")) {
            resume(paused);
            cluster.turns(2_000);

            Awaitility.await()
                    .until(() -> !log.containing("sends no snapshot to node 3, which is behind the log")
                            .isEmpty());
        }
    }

    @Test
    void aLaggingMemberGetsTheSnapshotFromBeforeADisputeAndDecidesIt() {
        Node paused = leaveThirdBehind(true);
        node(1).adder.corrupt(100);
        write(1);
        node(1).loop.wantSnapshot();
        cluster.turns(10);

        resume(paused);
        cluster.until("the repair", () -> node(1).adder.sum() == rightSum && stateOf(1) == State.REPAIRED);

        assertThat(fenced).containsExactly(1);
        assertThat(cluster.nodes.values()).allMatch(node -> node.adder.sum() == rightSum);
    }

    @Test
    void aRestartedLeaderWithoutAWitnessOffersItsOlderSnapshot() {
        Node paused = leaveThirdBehind(true);
        node(1).adder.corrupt(100);
        add(1);
        cluster.kill(node(2));
        node(1).loop.wantSnapshot();
        cluster.turns(10);
        restart(1);

        resume(paused);

        cluster.until("the right state", () -> node(3).adder.sum() == rightSum);
    }

    @Test
    void aSnapshotWaitsForItsComparison() {
        Node paused = leaveThirdBehind(true);
        long sum = paused.adder.sum();
        node(1).adder.corrupt(100);
        for (int i = 0; i < 2; i++) {
            add(1);
            node(1).loop.wantSnapshot();
            cluster.turns(5);
        }

        resume(paused);
        cluster.turns(2_000);

        assertThat(node(3).adder.sum()).isEqualTo(sum);
    }

    /** A query, or another thread, can change the state while no entry is applied. */
    @ParameterizedTest
    @ValueSource(longs = {0, 100})
    void aCheckIsNoWitnessOfAChangeBetweenItAndASnapshotOfItsIndex(long change) {
        Node paused = leaveThirdBehind(true);
        add(1);
        cluster.turns(300);
        node(1).adder.corrupt(change);
        node(1).loop.wantSnapshot();
        cluster.turns(300);

        resume(paused);
        cluster.until(
                "the catch-up", () -> paused.loop.appliedIndex() == node(1).loop.appliedIndex());
        assertThat(node(3).adder.sum()).isEqualTo(rightSum);
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 3})
    void theLogIsKeptForTheOnlyMemberThatCanComputeTheStateAgain(int leader) {
        begin(true);
        cluster.kill(node(3));
        purge();
        node(1).adder.corrupt(100);
        add(1);
        node(1).loop.wantSnapshot();
        Node paused = pause(2);
        cluster.turns(10);
        copyTo(3);
        endTransfer();
        lead(leader);
        write(1);
        purge();
        List.of(1, 3).forEach(this::restart);
        purge();

        resume(paused);
        cluster.turns(2_000);
        write(1);

        assertThat(node(2).count(Counter.SNAPSHOTS_INSTALLED)).isZero();
        assertDisputeStays();
    }

    /** The restarted leader's digest begins at its snapshot, and so covers other entries than that of its witness. */
    @Test
    void aMemberCatchesUpWithAnIdleClusterThatHasNoStateHash() {
        Node paused = leaveThirdBehind(false);
        dropReports(2, 1);
        dropReports(1, 2);
        purge();
        restart(1);
        cluster.network.heal();
        lead(1);

        resume(paused);

        cluster.until("the catch-up", () -> node(3).adder.sum() == rightSum);
    }

    @Test
    void noTimeoutLetsAStateWithoutAWitnessReplaceAnother() {
        Node paused = loseEveryWitnessedSnapshot(100);
        long sum = paused.adder.sum();

        resume(paused);
        cluster.turns(5_000);

        assertThat(node(3).adder.sum()).isEqualTo(sum);
        assertThat(node(3).count(Counter.SNAPSHOTS_INSTALLED)).isZero();
    }

    @Test
    void theWaitEndsWhenTheWitnessReturns() {
        resume(loseEveryWitnessedSnapshot(0));
        cluster.turns(2_000);
        assertThat(node(1).loop.statusValues()).containsEntry("awaiting_witness", "3");

        start(2);

        cluster.until("the state", () -> node(3).adder.sum() == rightSum);
        cluster.until("the status", () -> !node(1).loop.statusValues().containsKey("awaiting_witness"));
        assertThat(cluster.store(3).evidence()).isEmpty();
    }

    @Test
    void theLeaderNamesTheStepThatEndsTheWaitForALostWitness() {
        try (CapturedLog log = new CapturedLog("io.balsa.node")) {
            resume(loseEveryWitnessedSnapshot(0));
            cluster.turns(2_000);
            Awaitility.await()
                    .until(() -> !log.containing("balsa dispute resolve 1").isEmpty());
        }

        Resolution resolution = node(1).loop.divergence().resolution;
        long token = resolution.onRequest(ResolveReply.QUERY).token();
        cluster.until("the decision", () -> resolution.onRequest(token).step() == Step.DONE);

        cluster.until("the state", () -> node(3).adder.sum() == rightSum && stateOf(3) == State.REPAIRED);
        assertThat(cluster.store(3).evidence()).isNotEmpty();
        write(1);
    }

    @Test
    void snapshotsThatAreDueDoNotDisplaceTheLastOneWithAWitness() {
        snapshots = TestConfigs.snapshots(256);
        Node paused = leaveThirdBehind(true);
        dropReports(2, 1);
        node(1).adder.corrupt(100);
        for (int i = 0; i < 10; i++) {
            write(1);
        }
        cluster.kill(node(2));
        restart(1);

        resume(paused);

        cluster.until("the right state", () -> node(3).adder.sum() == rightSum);
    }

    @Test
    void theCompactionOfAHostDoesNotDisplaceTheLastSnapshotWithAWitness() {
        Node paused = leaveThirdBehind(true);
        dropReports(2, 1);
        for (int i = 0; i < 3; i++) {
            write(1);
            node(1).loop.compactLog(false);
            cluster.turns(10);
        }
        cluster.kill(node(2));

        resume(paused);

        cluster.until("the state", () -> node(3).adder.sum() == rightSum);
    }

    @Test
    void theLogIsKeptIfASnapshotGetsItsWitnessWhileItIsBeingDisplaced() {
        List<Runnable> held = new ArrayList<>();
        AtomicBoolean isSlow = new AtomicBoolean();
        cluster.background = task -> {
            if (isSlow.get()) {
                held.add(task);
            } else {
                task.run();
            }
        };
        begin(true);
        Node paused = pause(3);
        dropReports(2, 1);
        write(1);
        node(1).loop.wantSnapshot();
        List<DirectBuffer> lateReports = delayReportsOfSecond();
        add(1);
        node(1).loop.wantSnapshot();
        cluster.turns(10);
        add(1);
        isSlow.set(true);
        node(1).loop.wantSnapshot();
        cluster.turns(10);

        Node witness = pause(2);
        cluster.network.link(2, 1).heal();
        lateReports.forEach(report -> witness.transport.send(1, report, 0, report.capacity()));
        cluster.turns(10);
        isSlow.set(false);
        held.forEach(Runnable::run);
        cluster.turns(10);
        resume(paused);

        cluster.until("the state", () -> node(3).adder.sum() == rightSum);
    }

    @Test
    void aMemberThatHasInstalledAWitnessedSnapshotPassesItOn() {
        Node paused = leaveThirdBehind(true);
        cluster.kill(node(2));
        resume(paused);
        cluster.until("the state", () -> node(3).adder.sum() == rightSum);
        cluster.kill(node(1));
        restart(3);

        assertThat(node(3).loop.divergence().isWitnessed(cluster.store(3).list().getFirst()))
                .isTrue();
    }

    @Test
    void theOlderSnapshotKeepsItsWitnessIfTheNewerIsLost() throws IOException {
        Node paused = leaveThirdBehind(true);
        write(1);
        cluster.kill(node(2));
        cluster.kill(node(1));
        cluster.store(1).delete(cluster.store(1).list().getFirst());
        start(1);

        resume(paused);

        cluster.until("the state", () -> node(3).adder.sum() == rightSum);
    }

    @Test
    void aSingleVoterKeepsTheLogForItsLearner() {
        Node paused = leaveLearnerBehind();

        resume(paused);
        cluster.turns(2_000);
        write(1);

        assertThat(node(2).count(Counter.SNAPSHOTS_INSTALLED)).isZero();
        assertThat(node(2).adder.sum()).isEqualTo(rightSum);
        assertThat(stateOf(2)).isEqualTo(State.DISPUTED);
    }

    @Test
    void beyondTheLimitTheLearnerOfASingleVoterSavesItsStateAndCatchesUp() {
        snapshots = KEEPS_NO_LOG;
        Node paused = leaveLearnerBehind();
        long applied = paused.loop.appliedIndex();

        resume(paused);
        cluster.until("the state", () -> node(2).adder.sum() == node(1).adder.sum());
        cluster.turns(10);

        assertThat(cluster.store(2).evidence()).anyMatch(head -> head.index() == applied);
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void beyondTheLimitTwoLearnersOfASingleVoterSaveTheirStatesAndCatchUp(boolean returnTogether) {
        snapshots = KEEPS_NO_LOG;
        begin(true);
        change(members -> members.demote(2));
        change(members -> members.demote(3));
        write(1);
        List<Node> paused = List.of(pause(2), pause(3));
        long applied = paused.getFirst().loop.appliedIndex();
        cluster.turns(2_000);
        write(1);
        purge();

        resume(paused.getFirst());
        if (!returnTogether) {
            cluster.turns(2_000);
            assertThat(node(2).loop.appliedIndex())
                    .as("while the other may return as a witness")
                    .isEqualTo(applied);
            // So that node 2 has become a copy before node 3 gets its snapshot.
            cluster.network.link(1, 3).dropWhere(frame -> is(frame, SnapshotOfferDecoder.TEMPLATE_ID));
            cluster.nodes.put(3, paused.getLast());
            cluster.until("the first state", () -> node(2).adder.sum() == rightSum);
            cluster.turns(500);
            cluster.network.link(1, 3).dropWhere(_ -> false);
        }
        resume(paused.getLast());
        cluster.until(
                "the states",
                () -> node(2).adder.sum() == rightSum && node(3).adder.sum() == rightSum);
        cluster.turns(10);

        assertThat(cluster.store(2).evidence()).anyMatch(head -> head.index() == applied);
        assertThat(cluster.store(3).evidence()).anyMatch(head -> head.index() == applied);
    }

    @Test
    void aMemberWithAnotherCodeVersionHoldsTheLogOnlyWhileItIsBehind() {
        begin(true);
        cluster.kill(node(3));
        change(members -> members.remove(3));
        cluster.kill(node(2));
        cluster.start(2).adder.codeVersion = 2;
        enableChecks(node(2));
        long before = node(1).loop.appliedIndex();

        write(1);
        purge();
        write(1);

        assertThat(node(1).loop.raft().firstIndex()).isGreaterThan(before + 1);
    }

    /** Returns what node 2 reports in the next two intervals. Node 1 gets neither those reports nor later ones. */
    private List<DirectBuffer> delayReportsOfSecond() {
        List<DirectBuffer> reports = new ArrayList<>();
        cluster.network
                .link(2, 1)
                .dropWhere(frame -> is(frame, CheckReportDecoder.TEMPLATE_ID)
                        && reports.add(new UnsafeBuffer(frame.byteArray().clone())));
        cluster.turns(200);
        dropReports(2, 1);
        return reports;
    }

    /** Node 3 keeps its state, behind the log. Node 2 is down, and has compared neither of the snapshots of node 1. */
    private Node loseEveryWitnessedSnapshot(long error) {
        Node paused = leaveThirdBehind(true);
        dropReports(2, 1);
        dropReports(1, 2);
        node(1).adder.corrupt(error);
        purge();
        cluster.kill(node(2));
        return paused;
    }

    /** The only voter has miscounted while its learner was away. */
    private Node leaveLearnerBehind() {
        begin(true);
        cluster.kill(node(3));
        change(members -> members.remove(3));
        change(members -> members.demote(2));
        write(1);
        Node paused = pause(2);
        node(1).adder.corrupt(100);
        cluster.turns(2_000);
        purge();
        return paused;
    }

    @Test
    void aSingleVoterDoesNotOutvoteALearner() {
        begin(true);
        cluster.kill(node(3));
        change(members -> members.remove(3));
        change(members -> members.demote(2));

        node(1).adder.corrupt(100);
        write(1);
        write(1);

        assertThat(fenced).isEmpty();
        assertThat(node(2).adder.sum()).isEqualTo(rightSum);
        assertThat(stateOf(2)).isEqualTo(State.DISPUTED);
    }

    @Test
    void aVoterAndItsCopyDoNotOutvoteALearner() {
        begin(true);
        change(members -> members.demote(2));
        Node paused = pause(2);
        node(1).adder.corrupt(100);
        add(1);
        node(1).loop.wantSnapshot();
        cluster.kill(node(3));
        cluster.turns(10);
        copyTo(3);
        write(1);

        resume(paused);
        cluster.turns(2_000);
        write(1);

        assertThat(fenced).isEmpty();
        assertThat(node(2).adder.sum()).isEqualTo(rightSum);
    }

    enum Cluster {
        ALL_UP,
        NO_STATE_HASH,
        ONE_DOWN,
        ONE_DOWN_AND_A_RESTART,
        OTHER_HAS_CHECKS_OFF,
        LEADER_HAS_CHECKS_OFF,
        EARLIER_RELEASE
    }

    @ParameterizedTest
    @EnumSource
    void aLaggingMemberOfAHealthyClusterCatchesUpBySnapshot(Cluster kind) {
        cluster.beginLogWith(Envelope.OLDEST_VERSION);
        Node paused = leaveThirdBehind(kind != Cluster.NO_STATE_HASH);
        switch (kind) {
            case ONE_DOWN -> cluster.kill(node(2));
            case ONE_DOWN_AND_A_RESTART -> {
                cluster.kill(node(2));
                restart(1);
            }
            case OTHER_HAS_CHECKS_OFF, LEADER_HAS_CHECKS_OFF -> {
                int id = kind == Cluster.OTHER_HAS_CHECKS_OFF ? 2 : 1;
                cluster.kill(node(id));
                cluster.start(id).loop.divergence().start(new DivergenceConfig(0, true, 2, 0));
                cluster.turns(2_000);
            }
            case EARLIER_RELEASE -> {
                cluster.aroundTransports = EarlierRelease.speaking(Envelope.OLDEST_VERSION);
                restart(2);
            }
            default -> {}
        }

        resume(paused);

        cluster.until("the state", () -> node(3).adder.sum() == rightSum);
        assertThat(node(3).count(Counter.SNAPSHOTS_INSTALLED)).isOne();
        write(1);
        assertThat(cluster.nodes.keySet()).allMatch(id -> stateOf(id) == State.NONE);
    }

    /** Node 3 keeps its state, behind the others' logs. */
    private Node leaveThirdBehind(boolean hashes) {
        begin(hashes);
        Node paused = pause(3);
        cluster.turns(2_000);
        purge();
        assertThat(node(1).loop.raft().firstIndex()).isGreaterThan(paused.loop.appliedIndex() + 1);
        return paused;
    }
}
