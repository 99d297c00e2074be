package io.balsa.simulator.hosts;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.api.Outcome;
import io.balsa.api.Reason;
import io.balsa.simulator.Operation;
import io.balsa.simulator.plan.Plan;
import io.balsa.simulator.run.Result;
import io.balsa.simulator.run.Run;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Rule 90: a leader that waits for a stalled majority refuses even a light load. To its callers that is an outage, and no overload. */
class StalledMajorityTest {
    private static final String SETTINGS = "seed=1 default-limits=1 sessions=1 clients=1 think-ms=4000 tick-us=5000"
            + " segment-bytes=262144 command-bytes=8192 safety-ms=8000 election-ms=1000 priorities=100"
            + " priority-delay-ms=200";
    private static final String STALL = onAllNodes("3s stall node=%d ms=3000");

    /** Several commands are in flight when the disks stop, so the round looks like a queue. */
    @ParameterizedTest
    @ValueSource(strings = {"commands", "plain"})
    void commandsThatStalledDisksMakeLateAreNotBusy(String calls) {
        assertThat(refusals(commands("at=remote callers=50", calls) + STALL)).containsExactly(Reason.DEADLINE);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {"at=remote callers=50", "at=remote callers=1", "at=leader callers=1", "at=follower callers=1"})
    void thatHoldsWhileTheirCallersGetAnswersToReads(String callers) {
        String reads = "; 2s offer-load " + callers + " calls=reads bytes=32 perSecond=200 ms=3500";

        assertThat(refusals(commands(callers, "commands") + reads + STALL)).containsExactly(Reason.DEADLINE);
    }

    /** No single round takes half of the timeout. */
    @ParameterizedTest
    @ValueSource(ints = {350_000, 700_000})
    void severalSlowSyncsAreAnOutageToo(int syncUs) {
        String slowSyncs = onAllNodes("3s slow-sync node=%d minUs=" + syncUs + " maxUs=" + syncUs);

        assertThat(refusals(commands("at=remote callers=50", "commands") + slowSyncs))
                .containsExactly(Reason.DEADLINE);
    }

    /** The burst has more calls than a leader takes on trust in a long round. */
    @ParameterizedTest
    @ValueSource(strings = {"plain", "reads"})
    void callsInTheSlowStartThatWaitForPausedFollowersAreNotBusy(String calls) {
        String plan = "submit-ms=600; 2s offer-load at=remote callers=50 calls=" + calls
                + " bytes=32 perSecond=20 ms=1000; 4s pause node=2 ms=900; 4s pause node=3 ms=900;"
                + " 4.05s offer-burst at=remote callers=50 calls=" + calls + " count=150 refillMs=0";

        assertThat(refusals(plan)).doesNotContain(Reason.BUSY).contains(Reason.DEADLINE);
    }

    @ParameterizedTest
    @ValueSource(strings = {"commands", "reads"})
    void aSlowStateMachineIsNoStall(String calls) {
        String plan = "submit-ms=2000; 2s offer-work team=1 at=remote callers=50 calls=" + calls
                + " costUs=400000 resultBytes=0 perSecond=30 ms=2000";

        assertThat(refusals(plan)).contains(Reason.BUSY);
    }

    private static String commands(String callers, String calls) {
        return "submit-ms=2000" + onAllNodes("0s slow-sync node=%d minUs=20000 maxUs=20000") + "; 2s offer-load "
                + callers + " calls=" + calls + " bytes=4000 perSecond=200 ms=1300";
    }

    private static String onAllNodes(String action) {
        return IntStream.rangeClosed(1, 3).mapToObj(("; " + action)::formatted).collect(Collectors.joining());
    }

    /** The reasons for which calls ended as {@code NotAppended}. */
    private static Set<Reason> refusals(String parametersAndActions) {
        Plan plan = Plan.parse(SETTINGS + " " + parametersAndActions);
        plan.check();
        List<Operation> ended = new ArrayList<>();
        Result result = Run.told(plan, false, _ -> {}, run -> run.observe((_, step) -> ended.addAll(step.ended())));
        assertThat(result.failure()).as("%s", result.plan()).isNull();
        Set<Reason> reasons = EnumSet.noneOf(Reason.class);
        for (Operation call : ended) {
            if (call.outcome() instanceof Outcome.NotAppended(Reason reason)) {
                reasons.add(reason);
            }
        }
        return reasons;
    }
}
