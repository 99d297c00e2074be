package io.balsa.simulator.hosts;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.simulator.plan.Plan;
import io.balsa.simulator.run.Result;
import io.balsa.simulator.run.Run;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Overload is no fault of the leader, unless its own state machine is the limit. */
class LeadUnderOverloadTest {
    private static final String SETTINGS = "seed=1 default-limits=1 sessions=1 clients=1 think-ms=4000 tick-us=5000"
            + " segment-bytes=262144 submit-ms=1000 safety-ms=9500";

    private static final String SLOWER_AS_LEADER = onAll("slow-apply node=%d followingUs=0 leadingUs=500");
    private static final String NARROW_DISKS = onAll("narrow-disk node=%d bytesPerSecond=115000");
    private static final String OVERLOAD = "; 2s keep-capacity perSecond=100 roundMs=0 overloadMs=5000 ms=6000"
            + "; 2s offer-load at=remote callers=2 calls=commands bytes=1000 perSecond=300 ms=5000";

    @ParameterizedTest
    @CsvSource({"true, false", "false, false", "true, true", "false, true"})
    void theLeadStaysIfDisksOrLinksAreTheLimit(boolean isDisk, boolean isOnHosts) {
        String limit = isDisk ? NARROW_DISKS : "; 0s narrow-members bytesPerSecond=115000";

        assertThat(run(SLOWER_AS_LEADER + limit + OVERLOAD, isOnHosts).failure())
                .isNull();
    }

    /** Followers learn of a commit later, so for a moment only the leader's commands seem costly. */
    @Tag("thorough")
    @ParameterizedTest
    @ValueSource(ints = {20_000, 200_000})
    void theLeadStaysIfSomeCommandsAreCostlyForAll(int costUs) {
        String neighbour = "; 3s offer-work team=1 at=remote callers=1 calls=commands costUs=" + costUs
                + " resultBytes=0 perSecond=2 ms=4000";

        assertThat(elections(NARROW_DISKS + OVERLOAD + neighbour)).isZero();
    }

    @Test
    void aLeaderThatIsTheLimitHandsOverAlsoWithMixedCosts() {
        String neighbour = "; 2s offer-work team=1 at=remote callers=1 calls=commands costUs=20000 resultBytes=0"
                + " perSecond=4 ms=5000";

        assertThat(elections(onAll("slow-apply node=%d followingUs=0 leadingUs=10000") + OVERLOAD + neighbour))
                .isPositive();
    }

    private static String onAll(String action) {
        return IntStream.rangeClosed(1, 3)
                .mapToObj(node -> "; 0s " + action.formatted(node))
                .collect(Collectors.joining());
    }

    private static Result run(String actions, boolean isOnHosts) {
        Plan plan = Plan.parse(SETTINGS + actions);
        return isOnHosts ? PlanOnHosts.of(plan) : Run.of(plan);
    }

    /** The terms that began during the overload. */
    private static long elections(String actions) {
        long[] terms = new long[2];
        Plan plan = Plan.parse(SETTINGS + actions.replaceAll("; 2s keep-capacity[^;]*", ""));
        Result result = Run.told(
                plan,
                false,
                _ -> {},
                run -> run.observe((simulation, step) -> {
                    if (step.turned() != null && simulation.nowNs() < 7_000_000_000L) {
                        int period = simulation.nowNs() < 2_000_000_000L ? 0 : 1;
                        terms[period] = Math.max(terms[period], step.turned().term());
                    }
                }));
        assertThat(result.failure()).isNull();
        return terms[1] - terms[0];
    }
}
