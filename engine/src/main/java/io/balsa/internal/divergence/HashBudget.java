package io.balsa.internal.divergence;

import io.balsa.config.DivergenceConfig;

/**
 * The time that all groups of a host together may spend on hashing typed states: a token bucket that holds one check interval's share.
 * Those hashes are on by default, so a share for each group would let many groups occupy the whole shard. Shard thread.
 */
public final class HashBudget {
    private final long capacityNs;
    private final int percent;
    private long spentNs;
    private long refilledAtNs;

    public HashBudget(DivergenceConfig config) {
        percent = config.stateHashPercent();
        capacityNs = config.checkIntervalNs() / 100 * percent;
    }

    boolean isExhausted(long nowNs) {
        return refill(nowNs) >= capacityNs;
    }

    boolean isScarce(long nowNs) {
        return refill(nowNs) >= capacityNs / 2;
    }

    void spend(long ns, long nowNs) {
        spentNs = refill(nowNs) + ns;
    }

    private long refill(long nowNs) {
        long passedNs = nowNs - refilledAtNs;
        if (spentNs == 0 || passedNs > 0) {
            spentNs = Math.max(0, spentNs - Math.max(0, passedNs) / 100 * percent);
            refilledAtNs = nowNs;
        }
        return spentNs;
    }
}
