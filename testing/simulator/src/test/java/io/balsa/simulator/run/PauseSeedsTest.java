package io.balsa.simulator.run;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.simulator.generate.Generators;
import io.balsa.simulator.hosts.HostPlans;
import io.balsa.simulator.hosts.PlanOnHosts;
import io.balsa.simulator.plan.Parameter;
import io.balsa.simulator.plan.Plan;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Rule 74 among the other faults of random plans. */
@Tag("thorough")
class PauseSeedsTest {
    private static final int PLANS = Integer.getInteger("pause.plans", 40);

    @Test
    void nodesTakeTurns() {
        assertThat(plans().limit(PLANS).map(plan -> Run.of(plan).failure())).containsOnlyNulls();
    }

    @Test
    void theGroupsOfHostsTakeTurns() {
        assertThat(plans().limit(PLANS / 4)
                        .map(plan -> PlanOnHosts.of(HostPlans.applicable(plan)).failure()))
                .containsOnlyNulls();
    }

    private static Stream<Plan> plans() {
        return LongStream.iterate(1, seed -> seed + 1)
                .mapToObj(Generators::drawWithPauses)
                .filter(plan -> plan.parameters().get(Parameter.SNAPSHOT_PAUSES) != 0);
    }
}
