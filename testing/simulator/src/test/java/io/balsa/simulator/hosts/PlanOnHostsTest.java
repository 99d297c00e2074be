package io.balsa.simulator.hosts;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.simulator.generate.Generators;
import io.balsa.simulator.plan.Plan;
import io.balsa.simulator.run.Result;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

class PlanOnHostsTest {
    private static final String QUIET = "seed=1 clients=1 think-ms=4000 ";

    @Test
    @Tag("thorough")
    void theFirstSeedsPass() {
        for (long seed = 1; seed <= 50; seed++) {
            play(HostPlans.applicable(seed % 5 == 0 ? Generators.drawWithIdentities(seed) : Generators.draw(seed)));
        }
    }

    @Test
    void aFaultOfAMachineHitsOnceAndOneOfAReplicaInEachGroup() {
        Result result = play(Plan.parse("seed=1 safety-ms=6000 check-ms=250 snapshot-log-bytes=1024 remote-percent=50;"
                + " 3s corrupt node=1; 4s diverge node=2 in=state"));
        assertThat(result.tally().faults()).containsEntry("corrupt", 1L).containsEntry("diverge", 2L);
    }

    @Test
    void aWipedHostIsReadmittedToEveryGroup() {
        play(Plan.parse("seed=1 safety-ms=6000; 3s wipe node=2; 4s return-empty node=2"));
    }

    @Test
    void aMemberThatASleepingLeaderCannotHearDoesNotDeposeIt() {
        play(Plan.parse(
                QUIET + "safety-ms=40000; 3s transfer successor=2; 5s one-way from=1 to=2; 5s keep-leader ms=30000"));
    }

    @Test
    void aFatalQueryEndsOneHost() {
        Result result = play(Plan.parse(QUIET + "safety-ms=6000 election-ms=500; 3s fatal-query ms=300"));
        assertThat(result.tally().judgements().of("a-query-ends-one-member").judged())
                .isEqualTo(1);
    }

    @Test
    void aSmallLimitOnResultsDoesNotStopTheCatalogue() {
        play(Plan.parse(QUIET + "safety-ms=2000 nodes=7 command-bytes=64"));
    }

    @Tag("thorough")
    @Test
    void aReplicaThatIsFencedWhileItMeasuresASnapshotDoesNotOfferIt() {
        // Each leader keeps measuring new snapshots for node 5. Three are fenced, as one fence may miss a measurement.
        play(Plan.parse("seed=1 nodes=5 safety-ms=10000 clients=2 think-ms=20 read-percent=0 check-ms=100"
                + " segment-bytes=8192 snapshot-log-bytes=64 snapshot-work-us=100000;"
                + " 1.5s transfer successor=1; 2s crash node=5; 5.2s diverge node=1 in=state;"
                + " 6.5s transfer successor=2; 7.2s diverge node=2 in=state;"
                + " 8.5s transfer successor=3; 9.2s diverge node=3 in=state"));
    }

    @Test
    void hostsThatLoseTheirMajorityBeforeAnyGroupExistsAreBeyondRepair() {
        Result result = play(Plan.parse("seed=1 safety-ms=1000; 0s wipe node=2; 0s wipe node=3"));
        assertThat(result.tally().judgements().of(Check.SETTLES.name()).exempted())
                .isEqualTo(1);
        assertThat(result.tally().faults()).containsKey("damage beyond repair");
    }

    private static Result play(Plan plan) {
        Result result = PlanOnHosts.of(plan);
        if (result.failure() != null) {
            throw new AssertionError(
                    "./balsa simulate --hosts --plan '" + plan + "'",
                    result.failure().cause());
        }
        return result;
    }
}
