package io.balsa.transport.aeron;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class ProbeTimeoutTest {
    private static final long MS = 1_000_000;

    private final ProbeTimeout timeout = new ProbeTimeout(0);
    private long nowNs;

    private int probesAfter(int bursts, long pauseNs) {
        int probes = 0;
        for (int i = 0; i < bursts; i++, nowNs += pauseNs) {
            long leftNs = pauseNs - timeout.onBurst(nowNs);
            for (boolean isFirst = true; leftNs > 0; isFirst = false) {
                leftNs -= timeout.onProbe(isFirst);
                probes++;
            }
        }
        return probes;
    }

    @Test
    void anOccasionalCallIsProbedOnceAfterARoundTrip() {
        assertThat(probesAfter(100, 500 * MS)).isEqualTo(100);
        assertThat(timeout.onBurst(nowNs)).isEqualTo(ProbeTimeout.MIN_NS);
        timeout.onRoundTrip(20 * MS);
        assertThat(timeout.onBurst(nowNs)).isEqualTo(20 * MS);
    }

    @Test
    void steadyTrafficWithoutLossIsProbedTwiceASecondAndWhenItStops() {
        assertThat(probesAfter(2010, 5 * MS)).isEqualTo(4 + 2 * 10);
        assertThat(timeout.onBurst(nowNs)).isEqualTo(11 * MS);
    }

    @Test
    void afterALossEveryBurstIsProbedTwiceUntilThePathHasProvedSound() {
        timeout.onLoss();
        assertThat(probesAfter(4000, 5 * MS)).isEqualTo(8000);
        probesAfter(200, 5 * MS);
        assertThat(probesAfter(200, 5 * MS)).isEqualTo(2);
    }
}
