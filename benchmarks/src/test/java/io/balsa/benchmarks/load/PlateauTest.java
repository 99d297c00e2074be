package io.balsa.benchmarks.load;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.function.IntToDoubleFunction;
import org.junit.jupiter.api.Test;

class PlateauTest {
    private static int secondsOf(int warmupS, IntToDoubleFunction rate) {
        Plateau plateau = new Plateau(warmupS);
        int second = 0;
        while (!plateau.isReached() && !plateau.isOverdue()) {
            plateau.add(rate.applyAsDouble(second++));
        }
        return second;
    }

    @Test
    void aWarmUpLastsUntilTheRateHasStoppedRisingWithinItsLimits() {
        assertThat(secondsOf(10, _ -> 100)).isEqualTo(10);
        assertThat(secondsOf(10, second -> 10 * Math.min(second, 20))).isBetween(24, 28);
        assertThat(secondsOf(10, second -> Math.pow(1.1, second))).isEqualTo(60);
        assertThat(secondsOf(0, _ -> 100)).isZero();
    }
}
