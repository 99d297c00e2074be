package io.balsa.api;

import java.time.Duration;

/**
 * How up to date the state must be to answer a query. With anything weaker than {@link #LATEST} (a stale read), a node can answer locally,
 * even without a leader. If its state is too old, the query falls back to a linearizable read. Both index and age must be satisfied, and
 * the state reflects every result that the same node or client returned before the query. A query for an index that the cluster has not committed ends with {@link Reason#FAILED}.
 *
 * @param index the state reflects the log at least up to this index; 0 for no bound
 * @param ageNs the state reflects every command acknowledged more than this long ago; 0 for no bound
 */
public record Freshness(long index, long ageNs) {
    /** Linearizable: reflects every command whose outcome was known before the query began. */
    public static final Freshness LATEST = new Freshness(0, 0);

    /** @throws IllegalArgumentException when a number is negative */
    public Freshness {
        if (index < 0 || ageNs < 0) {
            throw new IllegalArgumentException(
                    "neither an index nor an age is negative: " + index + ", " + ageNs + " ns");
        }
    }

    /** At least as new as a {@linkplain Outcome.Applied#index() log index}. Pass that of a command to read its write through another node or client. */
    public static Freshness since(long index) {
        return new Freshness(index, 0);
    }

    /**
     * Bounded staleness: reflects every command acknowledged more than {@code age} ago. Measured only by the node's monotonic clock, from
     * when it last requested the latest state.
     */
    public static Freshness within(Duration age) {
        return new Freshness(0, age.toNanos());
    }
}
