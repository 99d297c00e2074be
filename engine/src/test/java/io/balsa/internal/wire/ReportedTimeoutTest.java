package io.balsa.internal.wire;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class ReportedTimeoutTest {
    @Test
    void aByteHoldsEveryTimeoutAndNeverShortensIt() {
        assertThat(IntStream.rangeClosed(10, 60_000)).allMatch(ms -> {
            int reported = ReportedTimeout.fromByte(ReportedTimeout.toByte(ms));
            return reported >= ms && reported <= ms * 1.05 + 1;
        });
    }

    @Test
    void theIntervalStaysForEqualSettingsAndForEarlierReleases() {
        assertThat(ReportedTimeout.heartbeatIntervalNs(5_200_000, ReportedTimeout.toMs(10_500_000)))
                .isEqualTo(5_200_000);
        assertThat(ReportedTimeout.heartbeatIntervalNs(29_000_000_000L, ReportedTimeout.fromByte((short) 1)))
                .isEqualTo(29_000_000_000L);
    }
}
