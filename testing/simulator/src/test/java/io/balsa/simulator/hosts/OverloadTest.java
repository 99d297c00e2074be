package io.balsa.simulator.hosts;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.simulator.Operation;
import io.balsa.simulator.check.AnswersInTime;
import io.balsa.simulator.check.ServesAtCapacity;
import io.balsa.simulator.generate.Generators;
import io.balsa.simulator.plan.Plan;
import io.balsa.simulator.run.Result;
import io.balsa.simulator.run.Run;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvFileSource;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Under overload a cluster serves at its capacity, and a load that only looks like one loses no call. */
class OverloadTest {
    private static final int EFFORT = Integer.getInteger("test.effort", 1);
    private static final long FROM = Long.getLong("test.from", 1);

    private static final String SETTINGS =
            "seed=1 default-limits=1 sessions=1 clients=1 think-ms=4000 segment-bytes=262144";

    @Test
    void aShortOverloadIsServedAtTheCapacityAndTheRestIsRefused() {
        assertPasses(ServesAtCapacity.NAME, Run.of(fiveTimesTheCapacity(1_000)));
    }

    @Tag("thorough")
    @Test
    void aShortOverloadIsServedWithTheDefaultTimeoutToo() {
        assertPasses(ServesAtCapacity.NAME, Run.of(fiveTimesTheCapacity(5_000)));
    }

    /** For three timeouts. A command takes 1 ms. */
    private static Plan fiveTimesTheCapacity(int timeoutMs) {
        String parameters = "tick-us=5000 submit-ms=" + timeoutMs + " safety-ms=" + (6 * timeoutMs + 3_000);
        String demand = "2s keep-capacity perSecond=1000 roundMs=0 overloadMs=" + 3 * timeoutMs;
        String load = "2s offer-load at=remote callers=1 calls=commands bytes=32 perSecond=5000 ms=" + 3 * timeoutMs;
        return plan(parameters, 1_000, demand + " ms=" + 5 * timeoutMs + "; " + load);
    }

    @Test
    void tooManyReadsAreServedAtTheCapacityAndTheRestIsRefused() {
        assertPasses(
                ServesAtCapacity.NAME,
                Run.of(plan(
                        "safety-ms=18000 tick-us=5000 submit-ms=2000",
                        0,
                        "2s slow-queries us=2000; 2s keep-capacity perSecond=500 roundMs=0 overloadMs=10000 ms=13000;"
                                + " 2s offer-load at=remote callers=1 calls=reads bytes=32 perSecond=1000 ms=10000")));
    }

    /** A command costs a leader a little more, so its followers look faster. */
    @Test
    void aPreferredMemberKeepsTheLeadWithFourSecondsOfWorkInFlight() {
        String parameters = "safety-ms=141000 priorities=100 priority-delay-ms=5000";
        String demand = "10s keep-capacity perSecond=100 roundMs=0 overloadMs=120000 ms=125000";
        String load = "10s offer-burst at=remote callers=1 calls=commands count=400 refillMs=120000";

        assertPasses(ServesAtCapacity.NAME, Run.of(plan(parameters, 9_000, 10_000, demand + "; " + load)));
    }

    /** The caller that is served last has had so few results that it expects some of its calls to be late. */
    @Test
    void aBurstOfSeveralCallersThatNearlyFillsItsTimeoutLosesNoCall() {
        String actions = "0s slow-queries us=1560; 5s answer-all ms=5000;"
                + " 5s offer-load at=remote callers=8 calls=mixed bytes=32 perSecond=128 ms=2000;"
                + " 7s offer-burst at=remote callers=8 calls=mixed count=1630 refillMs=0";

        assertPasses(
                AnswersInTime.NAME,
                PlanOnHosts.of(plan("safety-ms=13500 tick-us=5000 submit-ms=3000", 1_560, actions)));
    }

    @ParameterizedTest
    @CsvSource({"remote, commands", "remote, plain", "remote, reads", "leader, commands", "follower, commands"})
    void aFirstBurstThatFitsItsTimeoutLosesNoCall(String place, String calls) {
        assertPasses(
                AnswersInTime.NAME,
                Run.of(plan(
                        "safety-ms=7000 tick-us=5000 submit-ms=2000",
                        4_000,
                        "2s slow-queries us=4000; 2s answer-all ms=2000;" + " 2s offer-burst at=" + place
                                + " callers=1 calls=" + calls + " count=400 refillMs=0")));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {"crash-leader ms=2000", "pause node=0 ms=2000", "slow-command ms=2000", "distant-clients ms=150"
            })
    void aDelayWithoutOverloadLosesNoCall(String delay) {
        assertPasses(
                AnswersInTime.NAME,
                Run.of(plan(
                        "safety-ms=13000",
                        4_000,
                        "2s answer-all ms=5000; 2s offer-load at=remote callers=2 calls=mixed bytes=32 perSecond=150"
                                + " ms=5000; 3s " + delay)));
    }

    @Test
    void aBurstThatOutlastsItsTimeoutIsNoticed() {
        Result result = Run.of(plan(
                "safety-ms=7000 submit-ms=1000",
                10_000,
                "2s answer-all ms=1000; 2s offer-burst at=remote callers=1 calls=commands count=200 refillMs=0"));

        assertThat(result.failure()).extracting(Result.Failure::kind).isEqualTo(AnswersInTime.NAME);
    }

    @Test
    void aCapacityThatIsNotReachedIsNoticed() {
        Result result = Run.of(plan(
                "safety-ms=8000 submit-ms=1000",
                10_000,
                "2s keep-capacity perSecond=150 roundMs=0 overloadMs=4000 ms=4000;"
                        + " 2s offer-load at=remote callers=1 calls=commands bytes=32 perSecond=300 ms=4000"));

        assertThat(result.failure())
                .extracting(Result.Failure::text)
                .asString()
                .containsPattern("only \\d+ % of the capacity");
    }

    @ParameterizedTest
    @ValueSource(strings = {"commands", "reads"})
    void lightCallersThatAreNotServedAreNoticed(String calls) {
        Result result = Run.of(plan(
                "safety-ms=6000 submit-ms=1000",
                0,
                "2s serve-light-callers roundMs=0 percent=0 ms=2000; 2s offer-work team=0 at=remote callers=1 calls="
                        + calls + " costUs=20000 resultBytes=0 perSecond=150 ms=2000"));

        assertThat(result.failure()).extracting(Result.Failure::text).asString().contains("light calls failed");
    }

    @ParameterizedTest
    @ValueSource(strings = {"commands", "reads"})
    void offeredWorkHasItsOwnCostAndResult(String calls) {
        List<Operation> ended = new ArrayList<>();
        Plan plan = plan(
                "safety-ms=5000 submit-ms=1000 result-bytes=500000",
                0,
                "2s serve-light-callers roundMs=0 percent=15 ms=1000; 2s offer-work-burst team=1 at=remote callers=1"
                        + " calls=" + calls + " costUs=40000 resultBytes=500000 count=4");

        assertPasses(
                ServesAtCapacity.NAME,
                Run.told(plan, false, _ -> {}, run -> run.observe((_, step) -> ended.addAll(step.ended()))));
        assertThat(ended)
                .filteredOn(call -> call.isApplied() && call.result().length == 500_000)
                .hasSize(4)
                .anyMatch(call -> call.endedNs() - call.invokedNs() >= 120_000_000);
    }

    @Tag("thorough")
    @ParameterizedTest(name = "{index}")
    @CsvFileSource(resources = "/overloads.txt", delimiter = '|')
    void recordedPlansPass(String plan) {
        assertPasses(ServesAtCapacity.NAME, Run.of(Plan.parse(plan)));
    }

    @Tag("thorough")
    @ParameterizedTest(name = "{index}")
    @CsvFileSource(resources = "/host-overloads.txt", delimiter = '|')
    void recordedPlansPassOnHosts(String plan) {
        assertPasses(ServesAtCapacity.NAME, PlanOnHosts.of(Plan.parse(plan)));
    }

    @Tag("thorough")
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void generatedPlansPass(boolean isOnHosts) {
        for (long seed = FROM; seed < FROM + 12 * EFFORT; seed++) {
            Plan plan = Generators.drawOnly("lasting-overload", seed);
            String checker = plan.toString().contains("answer-all") ? AnswersInTime.NAME : ServesAtCapacity.NAME;
            assertPasses(checker, isOnHosts ? PlanOnHosts.of(plan) : Run.of(plan));
        }
    }

    /** @param commandUs what a command costs each of three members */
    private static Plan plan(String parameters, long commandUs, String actions) {
        return plan(parameters, commandUs, commandUs, actions);
    }

    private static Plan plan(String parameters, long followingUs, long leadingUs, String actions) {
        StringBuilder text = new StringBuilder(SETTINGS + " " + parameters);
        for (int node = 1; node <= 3; node++) {
            text.append("; 0s slow-apply node=" + node + " followingUs=" + followingUs + " leadingUs=" + leadingUs);
        }
        Plan plan = Plan.parse(text + "; " + actions);
        plan.check();
        return plan;
    }

    private static void assertPasses(String checker, Result result) {
        assertThat(result.failure()).as("%s", result.plan()).isNull();
        assertThat(result.tally().judgements().of(checker).judged()).isPositive();
    }
}
