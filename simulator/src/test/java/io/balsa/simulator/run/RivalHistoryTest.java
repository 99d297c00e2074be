package io.balsa.simulator.run;

import static org.assertj.core.api.Assertions.assertThatNoException;

import io.balsa.simulator.nemesis.Plan;
import java.util.stream.IntStream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Rules 84 and 85, without the run that precedes this in a drawn seed. Three seeds in a row have every kind of recovery. */
class RivalHistoryTest {
    static IntStream seeds() {
        return IntStream.rangeClosed(1, 3 * Integer.getInteger("test.effort", 1));
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void onlyADeliberateRecoveryStopsTheOriginal(int seed) {
        assertThatNoException().isThrownBy(() -> RivalHistory.play(Plan.parse("seed=" + seed), _ -> {}));
    }
}
