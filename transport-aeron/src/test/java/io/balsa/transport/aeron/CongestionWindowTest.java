package io.balsa.transport.aeron;

import static org.assertj.core.api.Assertions.assertThat;

import io.aeron.driver.CongestionControl;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The test plays the driver, with a clock of its own. */
class CongestionWindowTest {
    private static final long MS = 1_000_000;
    private static final int MTU = 1344;
    private static final int TERM = 4 << 20;
    private static final int MAX = 1 << 20;
    private static final InetSocketAddress SENDER = new InetSocketAddress(InetAddress.getLoopbackAddress(), 1);

    private final CongestionWindow control = new CongestionWindow(TERM, MTU, MAX, _ -> {});
    private long nowNs;
    private long rttNs;
    private long position;
    private long highest;

    private void measure(long ns) {
        rttNs = ns;
        control.onRttMeasurementSent(nowNs);
        control.onRttMeasurement(nowNs, ns, SENDER);
    }

    /** @return the window */
    private int arrive(int bytes) {
        long before = position;
        position += bytes;
        highest = Math.max(highest, position);
        return CongestionControl.receiverWindowLength(
                control.onTrackRebuild(nowNs, position, position, highest, before, position, false));
    }

    private int gap(int length) {
        highest = Math.max(highest, position + length + MTU);
        arrive(0);
        return control.onGap(nowNs, (int) (position % TERM), length);
    }

    /** A gap that stays. @return what is asked for */
    private int lose(int length) {
        assertThat(gap(length)).isZero();
        nowNs += rttNs / 4;
        return gap(length);
    }

    /** A full window arrives in a round trip. */
    private int round() {
        nowNs += rttNs;
        return arrive(arrive(0));
    }

    @Test
    void withoutLossTheWindowIsWholeFromTheStartAndOneProbeIsAll() {
        assertThat(control.initialWindowLength()).isEqualTo(MAX);
        assertThat(control.shouldMeasureRtt(nowNs)).isTrue();
        measure(20 * MS);
        for (int i = 0; i < 1000; i++) {
            assertThat(round()).isEqualTo(MAX);
            assertThat(control.shouldMeasureRtt(nowNs)).isFalse();
        }
    }

    @Test
    void reorderingIsNoLoss() {
        measure(20 * MS);
        assertThat(gap(MTU)).isZero();
        nowNs += MS;
        assertThat(gap(MTU)).isZero();
        assertThat(arrive(2 * MTU)).isEqualTo(MAX);
    }

    @ParameterizedTest
    @ValueSource(longs = {100_000, 20 * MS, 200 * MS})
    void aNakIsRepeatedAfterTwoRoundTrips(long roundTripNs) {
        measure(roundTripNs);
        assertThat(lose(MTU)).isEqualTo(MTU);
        nowNs += 2 * roundTripNs;
        assertThat(gap(MTU)).isZero();
        nowNs += 2 * MS;
        assertThat(gap(MTU)).isPositive();
    }

    @Test
    void aLongGapIsAskedForWindowByWindowAndNotAgainWhileItArrives() {
        measure(20 * MS);
        int missing = 300 * MTU;
        int asked = lose(missing);
        assertThat(asked).isBetween(MTU, arrive(0)).isLessThanOrEqualTo(16 * 1024);
        for (int arrived = MTU; arrived < asked; arrived += MTU) {
            nowNs += 30 * MS;
            arrive(MTU);
            assertThat(gap(missing - arrived)).isZero();
        }
        arrive(MTU);
        assertThat(gap(missing - asked)).isPositive();
    }

    @Test
    void theGapsOfOneWindowReduceItOnceAndAreRepairedTogether() {
        measure(20 * MS);
        highest = 10 * MTU;
        lose(MTU);
        int window = arrive(2 * MTU);
        assertThat(gap(MTU)).isEqualTo(8 * MTU);
        assertThat(arrive(0)).isEqualTo(window);
    }

    @Test
    void aPathThatStaysSilentGetsTheSmallestWindow() {
        measure(20 * MS);
        lose(100 * MTU);
        for (int i = 0; i < 20; i++) {
            nowNs += 50 * MS;
            assertThat(gap(100 * MTU)).isGreaterThanOrEqualTo(MTU);
        }
        assertThat(arrive(0)).isEqualTo(4096);
    }

    @Test
    void theWindowOpensAgainUnderLoadButNotUnderLightTraffic() {
        measure(20 * MS);
        lose(MTU);
        int reduced = arrive(2 * MTU);
        for (int i = 0; i < 1000; i++) {
            nowNs += 50 * MS;
            assertThat(arrive(128)).isEqualTo(reduced);
        }
        for (int i = 0; i < 60; i++) {
            round();
        }
        assertThat(arrive(0)).isEqualTo(MAX);
        lose(MTU);
        assertThat(arrive(0)).isEqualTo((int) (0.7 * MAX));
    }

    @Test
    void anImpossibleRoundTripIsIgnored() {
        measure(20 * MS);
        control.onRttMeasurement(nowNs, Long.MAX_VALUE, SENDER);
        control.onRttMeasurement(nowNs, -1, SENDER);
        lose(MTU);
        nowNs += 42 * MS;
        assertThat(gap(MTU)).isPositive();
    }
}
