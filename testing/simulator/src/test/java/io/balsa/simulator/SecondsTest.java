package io.balsa.simulator;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class SecondsTest {
    @Test
    void timesAreExactAndLimitsShort() {
        assertThat(Seconds.of(48_176_083_031L)).isEqualTo("48.176083 s");
        assertThat(Seconds.limit(20_000_000_000L)).isEqualTo("20 s");
        assertThat(Seconds.limit(380_000_000L)).isEqualTo("0.38 s");
        assertThat(Seconds.limit(100_500_000_000L)).isEqualTo("100.5 s");
    }
}
