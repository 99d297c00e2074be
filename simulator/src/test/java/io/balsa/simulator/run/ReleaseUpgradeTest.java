package io.balsa.simulator.run;

import static org.assertj.core.api.Assertions.assertThatNoException;

import io.balsa.simulator.nemesis.Plan;
import java.util.stream.IntStream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Rules 77 and 80, without the run that precedes the upgrade in a drawn seed. */
class ReleaseUpgradeTest {
    static IntStream seeds() {
        return IntStream.rangeClosed(1, 4 * Integer.getInteger("test.effort", 1));
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void raisesTheVersionUnderFaults(int seed) {
        assertThatNoException()
                .isThrownBy(() -> ReleaseUpgrade.play(Plan.parse("seed=" + seed), Jury.EVERYBODY, _ -> {}));
    }
}
