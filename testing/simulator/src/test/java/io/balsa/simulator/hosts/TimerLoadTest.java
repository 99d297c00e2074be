package io.balsa.simulator.hosts;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.simulator.check.TimersKeepPace;
import io.balsa.simulator.generate.Generators;
import io.balsa.simulator.plan.Plan;
import io.balsa.simulator.run.Result;
import io.balsa.simulator.run.Run;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Timers that need more time than there is keep their backlog outside the log, and share the time with callers. */
class TimerLoadTest {
    private static final int EFFORT = Integer.getInteger("test.effort", 1);

    private static final String LIGHT_CALLERS = "; 3s serve-light-callers roundMs=0 percent=0 ms=16000"
            + "; 3s offer-load at=remote callers=1 calls=mixed bytes=32 perSecond=40 ms=16000";

    /** The clients call once, and then only keep their sessions alive. */
    @ParameterizedTest
    @ValueSource(ints = {0, 1_000})
    void timersThatOverloadTheClusterCanBeCancelled(int spreadMs) {
        assertPasses(Run.of(plan(
                "session-ms=3000",
                twiceTheTime(spreadMs, 70)
                        + "; 1s offer-burst at=remote callers=4 calls=commands count=20 refillMs=0")));
    }

    @ParameterizedTest
    @CsvSource({"0, 70, false", "0, 70, true", "1000, 70, false", "1000, 70, true"})
    void lightCallersAreServedBesideThem(int spreadMs, int percent, boolean isOnHosts) {
        Plan plan = plan("", twiceTheTime(spreadMs, percent) + LIGHT_CALLERS);

        assertPasses(isOnHosts ? PlanOnHosts.of(plan) : Run.of(plan));
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1_000})
    void theyShareTheTimeWithCallersThatOverloadTheClusterToo(int spreadMs) {
        assertPasses(Run.of(plan(
                "",
                twiceTheTime(spreadMs, 50)
                        + "; 3s serve-light-callers roundMs=0 percent=15 ms=12000; 3s offer-work"
                        + " team=1 at=remote callers=1 calls=commands costUs=10000 resultBytes=0"
                        + " perSecond=100 ms=12000")));
    }

    @Test
    void aTimerThatTakesHalfOfTheTimeGetsIt() {
        assertPasses(Run.of(plan(
                "",
                "2s repeat-timers timers=1 timerUs=60000 periodMs=120 spreadMs=0 percent=47 ms=16000"
                        + LIGHT_CALLERS)));
    }

    /** Each entry with a new time would fire it again. */
    @Test
    void aTimerThatOutlastsItsPeriodLocksNobodyOut() {
        assertPasses(Run.of(plan(
                "",
                "2s repeat-timers timers=1 timerUs=60000 periodMs=1 spreadMs=0 percent=40 ms=16000" + LIGHT_CALLERS)));
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1_000})
    void aNewLeaderInheritsNoBacklog(int spreadMs) {
        assertPasses(Run.of(plan("", twiceTheTime(spreadMs, 50) + LIGHT_CALLERS + "; 9s crash-leader ms=60000")));
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1_000})
    void aSlowerMajoritySetsTheirPace(int spreadMs) {
        assertPasses(Run.of(plan(
                "",
                twiceTheTime(spreadMs, 15) + "; 3s serve-light-callers roundMs=0 percent=0 ms=16000; 0s"
                        + " slow-apply node=1 followingUs=20000 leadingUs=0; 0s"
                        + " slow-apply node=2 followingUs=20000 leadingUs=0; 0s"
                        + " slow-apply node=3 followingUs=20000 leadingUs=0")));
    }

    /** The callers' own timers are due during the rest that follows the last round. */
    @Test
    void cancelledTimersHoldNoOthersBack() {
        assertPasses(PlanOnHosts.of(Plan.parse("seed=179918251700530 safety-ms=23000 tick-us=5000"
                + " segment-bytes=262144 clients=1 think-ms=4000 commit-notice-us=100 snapshot-log-bytes=32768"
                + " sessions=1 session-ms=7000 default-limits=1"
                + "; 3s repeat-timers timers=130 timerUs=5671 periodMs=148 spreadMs=0 percent=25 ms=12000"
                + "; 3s serve-light-callers roundMs=0 percent=0 ms=14500"
                + "; 3s offer-load at=leader callers=1 calls=mixed bytes=32 perSecond=15 ms=14500")));
    }

    @Tag("thorough")
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void generatedPlansPass(boolean isOnHosts) {
        for (int seed = 1; seed <= 6 * EFFORT; seed++) {
            Plan plan = Generators.drawOnly("costly-timers", seed);
            assertPasses(isOnHosts ? PlanOnHosts.of(plan) : Run.of(plan));
        }
    }

    /** @param spreadMs 0 for timers that are all due at once */
    private static String twiceTheTime(int spreadMs, int percent) {
        return "2s repeat-timers timers=200 timerUs=10000 periodMs=1000 spreadMs=" + spreadMs + " percent=" + percent
                + " ms=16000";
    }

    private static Plan plan(String parameters, String actions) {
        Plan plan = Plan.parse("seed=1 default-limits=1 sessions=1 clients=1 think-ms=4000 segment-bytes=262144"
                + " tick-us=5000 submit-ms=5000 safety-ms=24500 " + parameters + "; " + actions);
        plan.check();
        return plan;
    }

    private static void assertPasses(Result result) {
        assertThat(result.failure()).as("%s", result.plan()).isNull();
        assertThat(result.tally().judgements().of(TimersKeepPace.NAME).judged()).isPositive();
    }
}
