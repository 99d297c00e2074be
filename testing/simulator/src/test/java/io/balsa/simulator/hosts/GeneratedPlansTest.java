package io.balsa.simulator.hosts;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.simulator.Operation;
import io.balsa.simulator.Simulation;
import io.balsa.simulator.generate.Generators;
import io.balsa.simulator.plan.Plan;
import io.balsa.simulator.run.Result;
import io.balsa.simulator.run.Run;
import java.util.ArrayList;
import java.util.List;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** What each generator of leaders and histories adds to a healthy cluster passes, and reaches its checker. */
class GeneratedPlansTest {
    private static final int EFFORT = Integer.getInteger("test.effort", 1);

    @ParameterizedTest
    @CsvSource({
        "upgrade, VersionAgreed",
        "short-terms, SessionsEnd",
        "one-way-links, ReadyMajority",
        "recovery, SurvivorTruth",
        "promotion, StandbyTruth",
        "mistaken-recovery, OneHistoryServes",
        "long-replay, MajorityServes",
        "slow-disks, MajorityServes",
        "conditions, LeadSettles",
        "rollbacks, RollbacksUndone"
    })
    void onNodes(String generator, String checker) {
        assertReached(checker, 4 * EFFORT, seed -> Run.of(Generators.drawOnly(generator, seed)));
    }

    @ParameterizedTest
    @CsvSource({
        "recovery, SurvivorTruth",
        "long-replay, MajorityServes",
        "slow-disks, MajorityServes",
        "conditions, LeadSettles",
        "rollbacks, RollbacksUndone"
    })
    void onHosts(String generator, String checker) {
        assertReached(checker, 2 * EFFORT, seed -> PlanOnHosts.of(Generators.drawOnly(generator, seed)));
    }

    @Test
    void aRecoveryAlwaysGivesTheSameRun() {
        Plan plan = Generators.drawOnly("recovery", 1);

        assertThat(Run.twice(plan).failure()).isNull();
        assertThat(PlanOnHosts.of(plan).traceHash())
                .isEqualTo(PlanOnHosts.of(plan).traceHash());
    }

    @Test
    void theCheckersGoOnWhileTheLostSiteServesItsClients() {
        Result result = Run.of(Plan.parse("seed=1 safety-ms=9000 learners=1 sessions=1 remote-percent=100 think-ms=50;"
                + " 3s lose-site nodes=1+2+3 how=cut; 4s promote-site nodes=4 gapMs=0 interruptions=0;"
                + " 4.5s start node=4; 6s return-site"));

        assertThat(result.failure()).isNull();
        assertThat(result.tally().judgements().situations())
                .contains("a recovery loses committed entries", "a client loses a result");
        assertThat(result.tally().judgements().of("Linearizability").judged()).isEqualTo(2);
    }

    @Test
    void aDistantOrAbsentLearnerDelaysNoCommit() {
        List<Simulation> played = new ArrayList<>();
        Plan plan = Plan.parse(
                "seed=1 safety-ms=6000 learners=2 think-ms=50; 0s distance island=4+5 ms=50; 4s isolate node=5");

        assertThat(Run.told(plan, false, _ -> {}, played::add).failure()).isNull();

        assertThat(played.getFirst().clients().stream().flatMap(client -> client.operations().stream()))
                .filteredOn(call -> call.kind() == Operation.Kind.COMMAND && call.nodeId() <= 3)
                .filteredOn(call -> call.invokedNs() > 3_000_000_000L && call.invokedNs() < 6_000_000_000L)
                .isNotEmpty()
                .allMatch(call -> call.isApplied() && call.endedNs() - call.invokedNs() < 50_000_000);
    }

    @Test
    void aRecoveredClusterIsSparedTheDamageThatItCouldNotSurvive() {
        Result result = Run.of(Plan.parse("seed=1 safety-ms=6000; 2s lose-site nodes=3 how=crash;"
                + " 2s recover nodes=1+2 gapMs=0 interruptions=0; 3s start node=1; 3s start node=2; 5s wipe node=2"));

        assertThat(result.failure()).isNull();
        assertThat(result.tally().faults()).containsKey("recover").doesNotContainKey("wipe");
    }

    private static void assertReached(String checker, int seeds, IntFunction<Result> play) {
        List<Result> results = IntStream.rangeClosed(1, seeds).mapToObj(play).toList();

        assertThat(results)
                .allSatisfy(result ->
                        assertThat(result.failure()).as("%s", result.plan()).isNull());
        assertThat(results)
                .anyMatch(result -> result.tally().judgements().of(checker).judged() > 0);
    }
}
