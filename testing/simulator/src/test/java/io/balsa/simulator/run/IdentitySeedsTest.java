package io.balsa.simulator.run;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.simulator.generate.Generators;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The plans of the first seeds hold with TLS, while clients exchange their certificates. */
@Tag("thorough")
class IdentitySeedsTest {
    private static final int SEEDS = 12 * Integer.getInteger("test.effort", 1);

    @Test
    void everySeedHolds() {
        assertThat(LongStream.rangeClosed(1, SEEDS)
                        .parallel()
                        .mapToObj(seed -> Run.of(Generators.drawWithIdentities(seed)))
                        .filter(result -> !result.isOk())
                        .map(result -> result.failure() + "\n" + result.plan()))
                .isEmpty();
    }
}
