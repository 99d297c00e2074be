package io.balsa.simulator.run;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.simulator.DisputeOperator;
import io.balsa.simulator.generate.Generators;
import io.balsa.simulator.plan.Parameter;
import io.balsa.simulator.plan.Parameters;
import io.balsa.simulator.plan.Plan;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Rule 70 among the other faults of random plans. */
@Tag("thorough")
class DisputeSeedsTest {
    private static final int SEEDS = 40;

    @Test
    void theChosenStateReachesAllNodes() {
        List<DisputeOperator> operators = new ArrayList<>();
        for (long seed = 1; seed <= SEEDS; seed++) {
            Result result = Run.watched(plan(seed), simulation -> operators.add(simulation.divergences.operator));
            assertThat(result.failure()).as("seed %d", seed).isNull();
        }

        assertThat(operators).filteredOn(operator -> operator.chosen() != null).hasSizeGreaterThan(SEEDS / 8);
    }

    /** The leader keeps the log for a member until a snapshot has a witness. That hold is short here, unless a feed's cursors need it. */
    private static Plan plan(long seed) {
        Plan plan = Generators.drawWithDispute(seed);
        Parameters parameters = plan.parameters();
        return parameters.get(Parameter.FEED) == 0 ? plan.with(parameters.with(Parameter.CATCH_UP_BYTES, 8_192)) : plan;
    }
}
