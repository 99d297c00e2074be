package io.balsa.cli.backup;

import io.balsa.journal.backup.BackupWriter;
import java.time.Duration;

/**
 * The options of {@code balsa backup --follow}, which describes them.
 *
 * @param maxBytes {@link Long#MAX_VALUE} for no limit
 * @param timeout the longest silence of the cluster before a warning, and the longest wait for a part of a snapshot
 */
public record FollowSettings(
        Duration retain,
        long maxBytes,
        Duration syncInterval,
        Duration reportInterval,
        Duration snapshotInterval,
        Duration timeout,
        boolean allowsDisputed) {
    private static final int STEPS_PER_SIZE_LIMIT = 8;
    private static final long SHORTEST_SEGMENT = 64 << 10;

    /** The most log between two syncs, so that a backup that catches up does not overrun its size limit. */
    long bytesPerSync() {
        return Math.max(SHORTEST_SEGMENT, maxBytes / STEPS_PER_SIZE_LIMIT);
    }

    /** Retention frees whole segments, so they are short enough for the size limit. */
    public long segmentLength() {
        return Math.min(bytesPerSync(), BackupWriter.SEGMENT_LENGTH);
    }
}
