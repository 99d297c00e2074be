package io.balsa.internal.snapshot;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class PacerTest {
    private static final long MS = 1_000_000;

    private long nowNs;

    @ParameterizedTest
    @CsvSource({"25, true, 400", "50, true, 200", "100, true, 100", "25, false, 100"})
    void workOf100MsIsStretchedOnlyWhileCommandsAreApplied(int percent, boolean applies, long expectedMs) {
        Pacer pacer = new Pacer(percent, () -> nowNs, ns -> nowNs += ns);

        for (int i = 0; i < 1000; i++) {
            nowNs += MS / 10;
            if (applies) {
                pacer.onApplied();
            }
            pacer.onBytes(8192);
        }

        assertThat(nowNs).isEqualTo(expectedMs * MS);
    }
}
