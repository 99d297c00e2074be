package io.balsa.api;

import java.time.Duration;

/**
 * How new the state must be that answers a query. Less than {@link #LATEST} lets a node answer at once, without asking others, and while there is
 * no leader. Where the node's state is not new enough, the query is linearizable. Index and age must both hold. A query for an index that
 * the cluster has not committed ends with {@link Reason#FAILED}.
 *
 * @param index the state reflects the log up to there at least; 0 for anywhere
 * @param ageNs the state reflects every command that was acknowledged before so long ago; 0 for no such promise
 */
public record Freshness(long index, long ageNs) {
    /** Linearizable: every command whose outcome was known before the query began. */
    public static final Freshness LATEST = new Freshness(0, 0);

    /** @throws IllegalArgumentException when a number is negative */
    public Freshness {
        if (index < 0 || ageNs < 0) {
            throw new IllegalArgumentException(
                    "neither an index nor an age is negative: " + index + ", " + ageNs + " ns");
        }
    }

    /** At least as new as an {@linkplain Outcome.Applied#index() entry}, such as the caller's last command. */
    public static Freshness since(long index) {
        return new Freshness(index, 0);
    }

    /**
     * At most so old: whatever was acknowledged earlier is there. Measured by the node's monotonic clock alone, from when it last asked for the
     * newest state.
     */
    public static Freshness within(Duration age) {
        return new Freshness(0, age.toNanos());
    }
}
