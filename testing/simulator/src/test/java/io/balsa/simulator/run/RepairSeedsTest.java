package io.balsa.simulator.run;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.node.Counter;
import io.balsa.simulator.Divergences;
import io.balsa.simulator.Node;
import io.balsa.simulator.RepairLimits;
import io.balsa.simulator.StepObserver;
import io.balsa.simulator.generate.Generators;
import io.balsa.simulator.plan.DiskAction;
import io.balsa.simulator.plan.LifeAction;
import io.balsa.simulator.plan.Parameter;
import io.balsa.simulator.plan.Plan;
import java.util.List;
import java.util.Objects;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Ordinary seeds reach the hard cases of a journal repair, and the cluster recovers from them. */
class RepairSeedsTest {
    private static final int SEEDS = 3_000;

    @Test
    void aMajorityRepairsAtOnce() {
        assertReached(
                plan -> 2 * corrupted(plan).distinct().count()
                        > plan.parameters().get(Parameter.NODES),
                nodes -> 2 * nodes.stream().filter(RepairSeedsTest::isRepairing).count() > nodes.size());
    }

    @Tag("thorough")
    @Test
    void aLogIsDamagedWhileItIsRebuilt() {
        assertReached(
                plan -> corrupted(plan).count() > 6,
                nodes -> nodes.stream()
                        .anyMatch(node -> isRepairing(node)
                                && Objects.requireNonNull(node.raft()).repair().floor() != null
                                && !RepairLimits.journal(node).holes().isEmpty()));
    }

    @Test
    void aJournalIsRepairedWhileAReplicaHasDiverged() {
        assertReached(
                plan -> corrupted(plan).count() > 0
                        && plan.actions().stream().anyMatch(timed -> timed.action() instanceof LifeAction.Diverge),
                nodes -> nodes.stream().anyMatch(RepairSeedsTest::isRepairing)
                        && nodes.stream().anyMatch(Divergences::hasDiverged));
    }

    @Test
    void aRunIsCountedIfAMajorityLosesTheEndOfItsLog() {
        Result result = Run.of(Plan.parse("seed=1 nodes=3 safety-ms=4000; 3.000s crash node=1; 3.000s crash node=2;"
                + " 3.000s crash node=3; 3.000s delete-segment node=1; 3.000s delete-segment node=2"));

        assertThat(result.failure()).isNull();
        assertThat(result.tally().faults()).containsEntry(Tally.BEYOND_REPAIR, 1L);
    }

    private static IntStream corrupted(Plan plan) {
        return plan.actions().stream()
                .mapToInt(timed -> timed.action() instanceof DiskAction.Corrupt corrupt ? corrupt.node() : 0)
                .filter(node -> node != 0);
    }

    private static boolean isRepairing(Node node) {
        return node.isUp() && node.count(Counter.JOURNAL_DAMAGE_FOUND) > node.count(Counter.JOURNAL_DAMAGE_REPAIRED);
    }

    private static void assertReached(Predicate<Plan> isCandidate, Predicate<List<Node>> state) {
        boolean isReached = LongStream.rangeClosed(1, SEEDS)
                .mapToObj(Generators::draw)
                .filter(isCandidate)
                .anyMatch(plan -> recoversFrom(plan, state));
        assertThat(isReached).as("some seed reaches that state and recovers").isTrue();
    }

    private static boolean recoversFrom(Plan plan, Predicate<List<Node>> state) {
        boolean[] isReached = {false};
        StepObserver observer = (simulation, step) -> {
            Node turned = step.turned();
            isReached[0] = isReached[0] || turned != null && isRepairing(turned) && state.test(simulation.nodes());
        };
        Result result = Run.watched(plan, simulation -> simulation.observe(observer));
        assertThat(result.failure()).as("seed %d", plan.seed()).isNull();
        return isReached[0] && !result.tally().faults().containsKey(Tally.BEYOND_REPAIR);
    }
}
