package io.balsa.internal.eventloop;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.config.LoopConfig;
import org.junit.jupiter.api.Test;

class IdleSleepTest {
    private static final long MIN_NS = 20_000;
    private static final long MAX_NS = 100_000;
    private static final long IDLE_NS = 800_000;

    private static final LoopConfig BALANCED = LoopConfig.builder()
            .idleSpins(2)
            .idleYields(0)
            .parkMinNs(MIN_NS)
            .parkMaxNs(MAX_NS)
            .parkIdleNs(IDLE_NS)
            .build();

    private final IdleSleep rest = new IdleSleep(BALANCED);

    private static IdleSleep lowLatency(int idleYields) {
        return new IdleSleep(BALANCED.toBuilder()
                .profile(LoopConfig.Profile.LOW_LATENCY)
                .idleSpins(0)
                .idleYields(idleYields)
                .build());
    }

    @Test
    void aLivelyLoopSpinsAndThenParksLongerAndLonger() {
        assertThat(rest.next(true, 0)).isZero();
        assertThat(rest.next(true, 0)).isZero();
        assertThat(rest.next(true, 0)).isEqualTo(MIN_NS);
        assertThat(rest.next(true, 0)).isEqualTo(2 * MIN_NS);
        assertThat(rest.next(true, 0)).isEqualTo(4 * MIN_NS);
        assertThat(rest.next(true, 0)).isEqualTo(MAX_NS);
        assertThat(rest.next(true, 0)).isEqualTo(MAX_NS);
    }

    @Test
    void workBeginsItAnew() {
        for (int i = 0; i < 5; i++) {
            rest.next(true, 0);
        }
        rest.end();
        assertThat(rest.next(true, 0)).isZero();
    }

    @Test
    void aQuietLoopParksForLongAtOnceAndLongerAfterASecondOfHeartbeats() {
        assertThat(rest.next(false, 5)).isEqualTo(MAX_NS);
        rest.end(); // a heartbeat
        assertThat(rest.next(false, 4 + IdleSleep.IDLE_AFTER_NS)).isEqualTo(MAX_NS);
        assertThat(rest.next(false, 5 + IdleSleep.IDLE_AFTER_NS)).isEqualTo(IDLE_NS);
    }

    @Test
    void aCommandWakesAnIdleLoopForGood() {
        rest.next(false, 0);
        assertThat(rest.next(false, IdleSleep.IDLE_AFTER_NS)).isEqualTo(IDLE_NS);
        assertThat(rest.next(true, IdleSleep.IDLE_AFTER_NS)).isZero();
        assertThat(rest.next(false, IdleSleep.IDLE_AFTER_NS + 1)).isEqualTo(MAX_NS);
    }

    @Test
    void aLoopOfLowLatencyHasItsOwnNumberOfTurnsAwake() {
        IdleSleep late = lowLatency(3);
        assertThat(late.next(true, 0)).isZero();
        assertThat(late.next(true, 0)).isZero();
        assertThat(late.next(true, 0)).isZero();
        assertThat(late.next(true, 0)).isEqualTo(MIN_NS);
    }

    @Test
    void aQuietLoopOfLowLatencyStaysAwakeForAsManyTurns() {
        IdleSleep late = lowLatency(2);
        assertThat(late.next(false, 0)).isZero();
        assertThat(late.next(false, 0)).isZero();
        assertThat(late.next(false, 0)).isEqualTo(MAX_NS);
    }

    @Test
    void aLoopBesideABusyNeighbourSleepsAtOnceForAWhile() {
        loseTwoSlices(rest);
        long endNs = BusyNeighbour.SLICE_NS + BusyNeighbour.SHORTEST_NS;
        assertThat(rest.next(true, endNs - 1)).isEqualTo(MIN_NS);
        rest.end();
        assertThat(rest.next(true, endNs)).isZero();
    }

    @Test
    void aLoopWithWorkYieldsNeitherToABusyNeighbourNorOnItsOwnProcessor() {
        assertThat(rest.gainsByYield(0)).isTrue();
        loseTwoSlices(rest);
        assertThat(rest.gainsByYield(BusyNeighbour.SLICE_NS)).isFalse();
        assertThat(lowLatency(1_000_000_000).gainsByYield(0)).isFalse();
        LoopConfig pinned = LoopConfig.builder()
                .profile(LoopConfig.Profile.LOW_LATENCY)
                .cpu(1)
                .build();
        assertThat(new IdleSleep(pinned).gainsByYield(0)).isFalse();
    }

    private static void loseTwoSlices(IdleSleep loop) {
        loop.onYield(-BusyNeighbour.SLICE_NS, 0);
        loop.onYield(0, BusyNeighbour.SLICE_NS);
    }

    @Test
    void aLoopThatIsToldNeverToSleepStaysAwakeBesideIt() {
        IdleSleep never = lowLatency(1_000_000_000);
        loseTwoSlices(never);
        assertThat(never.next(true, BusyNeighbour.SLICE_NS)).isZero();
    }
}
