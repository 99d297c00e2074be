package io.balsa.simulator.run;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.simulator.generate.Generators;
import io.balsa.simulator.plan.Parameter;
import io.balsa.simulator.plan.Plan;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The plans of the first seeds hold with elastic nodes and clients, which release their buffers seldom, often or after every turn. */
@Tag("thorough")
class ElasticSeedsTest {
    private static final int SEEDS = 12 * Integer.getInteger("test.effort", 1);
    private static final int[] RELEASE_PERCENTS = {1, 20, 100};

    @Test
    void everySeedHolds() {
        assertThat(LongStream.rangeClosed(1, SEEDS)
                        .parallel()
                        .mapToObj(seed -> Run.of(elastic(seed)))
                        .filter(result -> !result.isOk())
                        .map(result -> result.failure() + "\n" + result.plan()))
                .isEmpty();
    }

    private static Plan elastic(long seed) {
        Plan plan = Generators.draw(seed);
        int percent = RELEASE_PERCENTS[(int) (seed % RELEASE_PERCENTS.length)];
        return plan.with(plan.parameters().with(Parameter.RELEASE_PERCENT, percent));
    }
}
