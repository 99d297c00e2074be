package io.balsa.transport.aeron;

/**
 * How long the streams to one destination may be silent after a burst before they send a {@link TailProbe}.
 *
 * <p>Aeron does not acknowledge a burst, so a sender cannot tell whether a probe is needed, and one after every burst would double the datagrams
 * of many clients. Early probes, after one round trip, therefore have a budget. It suffices for an occasional call, and a loss raises it for
 * thousands. Without budget, a stream probes only when it has been silent for much longer than is usual for it.
 */
final class ProbeTimeout {
    /** A sleeping loop cannot wake sooner. */
    static final long MIN_NS = 1_000_000;

    /** At two probes for a burst, a path that loses one datagram in 1,000 hardly ever runs out. */
    static final int BUDGET_AFTER_LOSS = 8192;

    private static final int BUDGET_WITHOUT_LOSS = 4;
    private static final long REFILL_EVERY_NS = 500_000_000;
    private static final long MAX_PAUSE_NS = 100_000_000;
    private static final int DECAY_DIVISOR = 8;

    private int budget = BUDGET_WITHOUT_LOSS;
    private long refilledAtNs;
    private long burstAtNs;
    /** The longest of the recent pauses between bursts. */
    private long pauseNs;

    private long earlyNs = MIN_NS;

    ProbeTimeout(long nowNs) {
        refilledAtNs = nowNs;
        burstAtNs = nowNs;
    }

    /** @return the time until the first probe */
    long onBurst(long nowNs) {
        if (nowNs != burstAtNs) {
            pauseNs = Math.clamp(nowNs - burstAtNs, pauseNs - pauseNs / DECAY_DIVISOR, MAX_PAUSE_NS);
            burstAtNs = nowNs;
        }
        long refills = (nowNs - refilledAtNs) / REFILL_EVERY_NS;
        refilledAtNs += refills * REFILL_EVERY_NS;
        budget = (int) Math.max(budget, Math.min(budget + refills, BUDGET_WITHOUT_LOSS));
        return budget > 0 ? earlyNs : earlyNs + 2 * pauseNs;
    }

    /**
     * A second probe follows on a lossy path, which may lose the first too.
     *
     * @return the time until the next probe; {@link Long#MAX_VALUE} for none
     */
    long onProbe(boolean isFirst) {
        budget = Math.max(0, budget - 1);
        return isFirst && budget > BUDGET_WITHOUT_LOSS ? 2 * earlyNs : Long.MAX_VALUE;
    }

    void onLoss() {
        budget = BUDGET_AFTER_LOSS;
    }

    void onRoundTrip(long ns) {
        earlyNs = Math.max(MIN_NS, ns);
    }
}
