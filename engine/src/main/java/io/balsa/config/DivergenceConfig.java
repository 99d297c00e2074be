package io.balsa.config;

/**
 * {@code balsa.divergence}: how replicas compare their state machines. {@code reference.conf} explains the keys.
 *
 * @hidden Internal, not part of the API.
 */
public record DivergenceConfig(
        long checkIntervalNs, boolean comparesResults, int stateHashPercent, long repairBackoffNs) {
    private static final long MIN_INTERVAL_NS = 10_000_000;

    /** @throws IllegalArgumentException if the values are invalid; the message has a line for each error */
    public DivergenceConfig {
        new Rules("balsa.divergence")
                .require(
                        checkIntervalNs == 0 || checkIntervalNs >= MIN_INTERVAL_NS,
                        "must be at least 10ms, or 0s for no checks",
                        "check-interval")
                .require(stateHashPercent >= 0, "must not be negative", "state-hash-percent")
                .require(repairBackoffNs >= 0, "must not be negative", "repair-backoff")
                .enforce();
    }
}
