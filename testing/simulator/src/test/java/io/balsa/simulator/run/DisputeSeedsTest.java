package io.balsa.simulator.run;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.simulator.DisputeOperator;
import io.balsa.simulator.generate.Generators;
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
            Result result = Run.watched(
                    Generators.drawWithDispute(seed), simulation -> operators.add(simulation.divergences.operator));
            assertThat(result.failure()).as("seed %d", seed).isNull();
        }

        assertThat(operators).filteredOn(operator -> operator.chosen() != null).hasSizeGreaterThan(SEEDS / 8);
    }
}
