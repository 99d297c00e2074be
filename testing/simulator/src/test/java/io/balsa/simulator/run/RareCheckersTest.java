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
    void aLaggingMemberAfterAFault() {
        assertJudged(
                "seed=1 safety-ms=7000 think-ms=30 segment-bytes=8192 snapshot-log-bytes=256 check-ms=250 nodes=5;"
                        + " 1s transfer successor=1; 1.5s crash node=5; 2s diverge node=2 in=state; 6s start node=5",
                "OwnStateKept",
                "UnwitnessedLogKept");
    }

    @Test
    void longResults() {
        assertJudged(QUIET + " long-output=1 check-ms=250", "ResultsInLimit");
    }

    @Test
    void droppedResults() {
        assertJudged(
                "seed=1 safety-ms=2000 think-ms=50 clients=6 in-flight=4 sessions=1 long-output=2", "ResultsBounded");
    }

    @Test
    void aFatalQuery() {
        assertJudged(QUIET + " election-ms=500; 1.5s fatal-query ms=300", "a-query-ends-one-member");
    }

    @Test
    void mixedLimits() {
        assertJudged(QUIET + " mixed-limits=4 lengths-percent=50; 1s crash-leader ms=200", "CommandsInLimit");
    }

    @Test
    void shortRecords() {
        assertJudged(
                QUIET + " command-bytes=8192; 1s transfer successor=1; 1.5s crash node=3;"
                        + " 1.5s burst from=0 commands=12 bytes=8192 timeoutMs=0; 2s start-with-short-records node=3",
                "EntriesWithheld");
    }

    @Test
    void aStuckStream() {
        assertJudged(
                QUIET + " election-ms=200 command-bytes=8192; 1s lose-long from=0 to=0 bytes=1280;"
                        + " 1s burst from=0 commands=6 bytes=8192 timeoutMs=0",
                "StuckNotReady");
    }

    @Test
    void differentHeartbeats() {
        assertJudged(
                QUIET + " election-ms=200 own-heartbeats=1; 0s configure node=1 setting=election-ms value=2000;"
                        + " 0s crash node=1; 0s start node=1; 1s transfer successor=1; 1s keep-followers ms=2000",
                "followers-stay");
    }

    @Test
    void readersBesideAHungDisk() {
        assertJudged(
                "seed=1 safety-ms=5500 election-ms=200 window-messages=2 think-ms=200 sessions=1"
                        + " snapshot-log-bytes=10000000 topics=2 feed=1 feed-events=1; 2s serve-readers hangsAfterMs=0"
                        + " ms=3000",
                "readers-served");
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
