package io.balsa.simulator.run;

import static org.assertj.core.api.Assertions.assertThatNoException;

import io.balsa.simulator.nemesis.Plan;
import java.util.stream.IntStream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Rules 81 to 83, without the run that precedes the standby site in a drawn seed. */
class StandbySiteTest {
    static IntStream seeds() {
        return IntStream.rangeClosed(1, 4 * Integer.getInteger("test.effort", 1));
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void promotesAndReturnsUnderLoad(int seed) {
        assertThatNoException().isThrownBy(() -> StandbySite.play(Plan.parse("seed=" + seed), _ -> {}));
    }
}
