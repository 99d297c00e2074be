package io.balsa.simulator.run;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.simulator.generate.Generators;
import io.balsa.simulator.plan.Parameter;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The first seeds that draw results and messages above their limits, or dropped results, hold. */
@Tag("thorough")
class LongOutputSeedsTest {
    private static final int SEEDS = 12 * Integer.getInteger("test.effort", 1);

    @Test
    void everySeedHolds() {
        assertThat(LongStream.iterate(1, seed -> seed + 1)
                        .mapToObj(Generators::draw)
                        .filter(plan -> plan.parameters().get(Parameter.LONG_OUTPUT) != 0)
                        .limit(SEEDS)
                        .map(Run::of)
                        .filter(result -> !result.isOk())
                        .map(result -> result.failure() + "\n" + result.plan()))
                .isEmpty();
    }
}
