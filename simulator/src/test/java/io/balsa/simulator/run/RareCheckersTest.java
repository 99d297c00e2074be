package io.balsa.simulator.run;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.simulator.plan.Plan;
import org.junit.jupiter.api.Test;

/** The checkers that few seeds reach count what they judge, and nothing in a run that does not reach them. */
class RareCheckersTest {
    private static final String QUIET = "seed=1 safety-ms=3000 think-ms=100";

    @Test
    void aDispute() {
        assertJudged(
                "seed=1 nodes=2 safety-ms=7000 think-ms=100 snapshot-log-bytes=10000000 check-ms=250;"
                        + " 3s diverge node=1 in=state; 5s resolve-dispute node=1 crash=1 ms=0",
                "DivergedFenced",
                "ChosenStateStays",
                "a-diverged-node-repaired");
    }

    @Test
    void longResults() {
        assertJudged(QUIET + " long-output=1 check-ms=250", "ResultsInLimit");
    }

    @Test
    void mixedLimits() {
        assertJudged(QUIET + " mixed-limits=4 lengths-percent=50; 1s crash-leader ms=200", "CommandsInLimit");
    }

    @Test
    void damagedSnapshots() {
        assertJudged(
                QUIET + " snapshot-log-bytes=10000000; 2s take-snapshot node=3; 2.9s lose-snapshots node=3 how=damaged",
                "intact-snapshots");
    }

    private static void assertJudged(String plan, String... checkers) {
        Result result = Run.of(Plan.parse(plan));
        Result quiet = Run.of(Plan.parse(QUIET));
        assertThat(result.failure()).isNull();
        for (String checker : checkers) {
            assertThat(result.tally().judgements().of(checker).judged())
                    .as(checker)
                    .isPositive();
            assertThat(quiet.tally().judgements().of(checker).judged())
                    .as(checker)
                    .isZero();
        }
    }
}
