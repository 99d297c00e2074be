package io.balsa.internal.runtime;

import io.balsa.internal.eventloop.Clocks;
import java.util.SplittableRandom;

/** Time that passes when a test says so. */
final class ManualClock {
    private long nowNs = 1_000_000_000;
    private long aheadMs;
    private long pauseNs;

    /** All wall clocks are set forward. */
    void jump(long ms) {
        aheadMs += ms;
    }

    void advanceNs(long ns) {
        nowNs += ns;
    }

    /** Whoever reads the clock next stands still right afterwards: a node does in the midst of its turn. */
    void pauseAfterReading(long ns) {
        pauseNs = ns;
    }

    private long read() {
        long shownNs = nowNs;
        nowNs += pauseNs;
        pauseNs = 0;
        return shownNs;
    }

    long nowNs() {
        return nowNs;
    }

    Clocks clocks(long seed) {
        SplittableRandom random = new SplittableRandom(seed);
        return new Clocks(this::read, () -> aheadMs + nowNs / 1_000_000, random::nextLong);
    }
}
