package io.balsa.internal.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.api.NodeStatus.Divergence;
import io.balsa.api.NodeStatus.Divergence.State;
import io.balsa.api.Outcome;
import io.balsa.api.RaftListener;
import io.balsa.api.Reason;
import io.balsa.config.DivergenceConfig;
import io.balsa.internal.runtime.TurnedCluster.Node;
import io.balsa.node.Counter;
import io.balsa.spi.SnapshotHead;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Rules 48 and 49 on three nodes. A turn of the cluster takes a millisecond. */
@Timeout(60)
class DivergenceTest {
    private static final long SECOND_NS = 1_000_000_000;
    private static final long HOUR_NS = 3_600 * SECOND_NS;

    private final TurnedCluster cluster = new TurnedCluster(3);
    private final List<Event> events = new ArrayList<>();
    private DivergenceConfig config = new DivergenceConfig(SECOND_NS, true, 2, HOUR_NS);

    private record Event(int nodeId, Divergence divergence) {}

    @BeforeEach
    void startWithChecks() {
        cluster.listeners = id -> new RaftListener() {
            @Override
            public void onDivergence(Divergence divergence) {
                events.add(new Event(id, divergence));
            }
        };
        cluster.keepSnapshots(TestConfigs.snapshots(1 << 30));
        cluster.keepNotes();
        cluster.nodes.values().forEach(node -> node.loop.divergence().start(config));
        write(1_500);
    }

    @Test
    void aFollowerWithAnotherStateIsFencedAndRepairedInAnIdleCluster() {
        Node follower = cluster.follower();
        cluster.turns(2_000);
        long rightUpTo = follower.loop.appliedIndex();
        follower.adder.corrupt(100);
        long index = ((Outcome.Applied) cluster.outcome(cluster.leader().add(1))).index();

        cluster.turns(2_000);

        assertThat(statesOf(follower)).containsExactly(State.FENCED, State.REPAIRED);
        assertThat(events).hasSize(2);
        assertThat(events.getFirst().divergence().fromIndex()).isEqualTo(rightUpTo + 1);
        assertThat(events.getFirst().divergence().toIndex()).isEqualTo(index);
        assertThat(follower.count(Counter.DIVERGENCES)).isOne();
        assertThat(follower.count(Counter.DIVERGENCE_REPAIRS)).isOne();
        assertThat(cluster.outcome(follower.sum()).asLong())
                .isEqualTo(cluster.leader().adder.sum());
        assertThat(follower.count(Counter.SNAPSHOTS)).as("the evidence").isOne();
        SnapshotHead leaders = cluster.store(cluster.leader().id).list().getFirst();
        assertThat(cluster.store(follower.id).list()).singleElement().matches(leaders::isSame);
    }

    @Test
    void aLeaderWithOtherResultsHandsOverAndIsRepaired() {
        Node leader = cluster.leader();
        leader.adder.resultPadding = 1;
        cluster.outcome(leader.add(1));
        leader.adder.resultPadding = 0;

        write(2_500);

        assertThat(statesOf(leader)).containsExactly(State.FENCED, State.REPAIRED);
        assertThat(cluster.leader()).isNotSameAs(leader);
        assertSumsAgree();
    }

    @Test
    void resultsAreComparedWhileTheClusterTimeStandsStill() {
        cluster.clock.jump(3_600_000);
        write(300);
        cluster.clock.jump(-3_600_000);
        Node follower = cluster.follower();
        write(300);
        follower.loop.wantSnapshot();
        write(300);
        Node restarted = restart(follower);
        restarted.adder.resultPadding = 1;

        write(8_000);

        assertThat(statesOf(restarted)).contains(State.FENCED);
    }

    @Test
    void resultsMayDifferWhenTheyAreNotCompared() {
        config = new DivergenceConfig(SECOND_NS, false, 2, HOUR_NS);
        List.copyOf(cluster.nodes.values()).forEach(this::restart);
        cluster.follower().adder.resultPadding = 1;

        write(3_000);

        assertThat(events).isEmpty();
        assertThat(cluster.leader().loop.status().divergence().checkedIndex()).isPositive();
    }

    @Test
    void anExcludedResultMayDifferAndTheOthersOfItsBatchAreCompared() {
        cluster.nodes.values().forEach(node -> node.adder.excludedNumber = 7);
        addBatch(1, 7, 7, 2, 7, 3);
        cluster.turns(2_000);
        assertThat(events).isEmpty();

        Node follower = cluster.follower();
        follower.adder.resultPadding = 1;
        addBatch(7, 1, 7);
        cluster.turns(2_000);

        assertThat(statesOf(follower)).containsExactly(State.FENCED, State.REPAIRED);
    }

    private void addBatch(long... numbers) {
        Arrays.stream(numbers)
                .mapToObj(cluster.leader()::add)
                .toList()
                .forEach(call -> assertThat(cluster.outcome(call).isApplied()).isTrue());
    }

    @Test
    void aNodeThatDivergesAgainStaysFencedButStoresVotesAndForwards() {
        Node fenced = fenceForAnHour();
        long appliedIndex = fenced.loop.appliedIndex();

        assertThat(cluster.outcome(fenced.sum())).isEqualTo(new Outcome.NotAppended(Reason.DIVERGED));
        cluster.kill(cluster.leader());
        assertThat(cluster.leader()).isNotSameAs(fenced);
        long sum = cluster.outcome(fenced.add(1)).asLong();

        assertThat(sum).isEqualTo(cluster.leader().adder.sum());
        assertThat(fenced.loop.appliedIndex()).isEqualTo(appliedIndex);
    }

    @Test
    void aFencedNodeWithTheLongestLogPassesItOnAndHandsOver() {
        Node fenced = fenceForAnHour();
        Node leader = cluster.leader();
        Node third = Objects.requireNonNull(cluster.nodes.get(6 - fenced.id - leader.id));
        cluster.network.isolate(third.id);
        long sum = cluster.outcome(leader.add(1)).asLong();
        cluster.kill(leader);
        cluster.network.heal();

        cluster.until("a healthy leader", third::isLeader);

        assertThat(cluster.outcome(third.sum()).asLong()).isEqualTo(sum);
    }

    @Test
    void theFenceSurvivesARestartUntilTheRepair() {
        Node again = restart(fenceForAnHour());

        assertThat(stateOf(again)).isEqualTo(State.FENCED);
        cluster.until("the repair", () -> stateOf(again) == State.REPAIRED);
        assertThat(stateOf(restart(again))).isEqualTo(State.NONE);
        assertSumsAgree();
    }

    @Test
    void withoutAMajorityNothingIsFencedUntilTheThirdNodeIsBack() {
        Node follower = cluster.follower();
        Node leader = cluster.leader();
        cluster.network.isolate(6 - follower.id - leader.id);
        follower.adder.corrupt(100);

        write(4_000);

        assertThat(statesOf(follower)).containsExactly(State.DISPUTED);
        assertThat(statesOf(leader)).containsExactly(State.DISPUTED);
        cluster.network.heal();
        write(3_000);
        assertThat(statesOf(follower)).containsExactly(State.DISPUTED, State.FENCED, State.REPAIRED);
        assertThat(statesOf(leader)).containsExactly(State.DISPUTED, State.NONE);
    }

    @Test
    void threeDifferentStatesRaiseAnAlarmAndOverwriteNothing() {
        cluster.nodes.values().forEach(node -> node.adder.corrupt(100L * node.id));

        write(4_000);

        assertThat(events).hasSize(3).allMatch(event -> event.divergence().state() == State.DISPUTED);
        assertThat(cluster.nodes.values()).allMatch(node -> node.count(Counter.SNAPSHOTS_INSTALLED) == 0);
    }

    @Test
    void aRollingUpgradeThatChangesResultsRaisesNoAlarmWithADeclaredVersion() {
        for (Node old : List.copyOf(cluster.nodes.values())) {
            old.loop.wantSnapshot();
            write(300);
            cluster.kill(old);
            Node upgraded = cluster.start(old.id);
            upgraded.adder.codeVersion = 2;
            upgraded.adder.resultPadding = 1;
            upgraded.loop.divergence().start(config);
            write(2_500);
        }
        cluster.turns(2_000);

        assertThat(events).isEmpty();
        assertThat(cluster.nodes.values())
                .allMatch(node -> node.loop.status().divergence().checkedIndex() == node.loop.appliedIndex());
    }

    @Test
    void aSlowStateHashIsTakenRarelyAndStillCompared() {
        AtomicInteger calls = new AtomicInteger();
        Node slow = cluster.follower();
        slow.adder.hashing = () -> {
            calls.incrementAndGet();
            cluster.clock.advanceNs(40_000_000);
        };
        write(2_500);
        calls.set(0);

        write(16_000);

        assertThat(calls.get()).as("calls of 40 ms within 2 percent of 16 s").isBetween(1, 8);
        assertThat(events).isEmpty();
    }

    @Test
    void aStateHashThatThrowsIsNotCalledAgain() {
        AtomicInteger calls = new AtomicInteger();
        cluster.follower().adder.hashing = () -> {
            throw new UnsupportedOperationException("call " + calls.incrementAndGet());
        };

        write(3_000);

        assertThat(calls).hasValue(1);
        assertThat(events).isEmpty();
    }

    @Test
    void aSoleSurvivorThatWasFencedServesAgain() throws Exception {
        Node fenced = fenceForAnHour();
        cluster.kill(fenced);
        cluster.recover(fenced.id);
        Node alone = cluster.leader();
        cluster.kill(alone);
        Node again = cluster.start(alone.id, alone.loop.raft().membership());
        again.loop.divergence().start(config);

        assertThat(stateOf(again)).isEqualTo(State.FENCED);
        cluster.until("its resumption", () -> stateOf(again) != State.FENCED);
        assertThat(cluster.outcome(again.add(1)).isApplied()).isTrue();
    }

    /** The second divergence waits for the backoff. */
    private Node fenceForAnHour() {
        Node follower = cluster.follower();
        follower.adder.corrupt(100);
        write(2_500);
        follower.adder.corrupt(100);
        write(4_000);
        assertThat(statesOf(follower)).containsExactly(State.FENCED, State.REPAIRED, State.FENCED);
        return follower;
    }

    private Node restart(Node node) {
        cluster.kill(node);
        Node again = cluster.start(node.id);
        again.loop.divergence().start(config);
        return again;
    }

    /** Ten commands a second, through the leader. */
    private void write(int ms) {
        for (int left = ms / 100; left > 0; left--) {
            Node caller = cluster.nodes.values().stream()
                    .filter(Node::isLeader)
                    .findFirst()
                    .orElseGet(cluster::leader);
            assertThat(cluster.outcome(caller.add(1)).isApplied()).isTrue();
            cluster.turns(100);
        }
    }

    private void assertSumsAgree() {
        long sum = cluster.outcome(cluster.leader().sum()).asLong();
        assertThat(cluster.nodes.values())
                .allMatch(node -> cluster.outcome(node.sum()).asLong() == sum);
    }

    private static State stateOf(Node node) {
        return node.loop.status().divergence().state();
    }

    private List<State> statesOf(Node node) {
        return events.stream()
                .filter(event -> event.nodeId() == node.id)
                .map(event -> event.divergence().state())
                .toList();
    }
}
