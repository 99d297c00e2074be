package io.balsa.spi;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * What a journal held when it was opened. Depends only on the durable bytes.
 *
 * @param incarnation how often the data directory was opened, from 1; durable before the open returns
 * @param term latest recorded term; 0 for none
 * @param votedFor vote in that term; 0 for none
 * @param firstIndex first index held; if the log is empty, the next index: 1, or the one after the snapshot at which the log restarted
 * @param lastIndex last index held; {@code firstIndex - 1} when empty
 * @param position the position in the stream from which later writes count
 * @param clusterTimeMs cluster time of the last entry, or a higher one if a truncation came last; 0 for none. Time never decreases along the log
 * @param runs terms of the entries, and of the one before {@code firstIndex} unless that is 1: one run for each stretch of equal term, in
 *     order
 * @param configurations entries of type CONFIGURATION that were not truncated, in order; the first may precede {@code firstIndex}, and is
 *     then the configuration at that index
 * @param floor null unless the journal was damaged and is being rebuilt. It is then where the damaged log ended, which the node must respect
 *     when it votes
 */
public record Recovered(
        long incarnation,
        long term,
        int votedFor,
        long firstIndex,
        long lastIndex,
        long position,
        long clusterTimeMs,
        List<TermRun> runs,
        List<ConfigurationEntry> configurations,
        @Nullable LogEnd floor) {
    /** @hidden Internal, not part of the API. */
    public Recovered {
        runs = List.copyOf(runs);
        configurations = List.copyOf(configurations);
    }

    /** @hidden Internal, not part of the API. */
    @Override
    public @Nullable LogEnd floor() {
        return floor;
    }

    /** Entries from {@code firstIndex} up to the next run's first index, exclusive, have this term. */
    public record TermRun(long firstIndex, long term) {}

    /**
     * @param payload template {@code Configuration} without a header
     */
    public record ConfigurationEntry(long index, byte[] payload) {}

    /** A journal that never held anything. */
    public static Recovered empty(long incarnation) {
        return new Recovered(incarnation, 0, 0, 1, 0, 0, 0, List.of(), List.of(), null);
    }
}
