package io.balsa.config;

import static io.balsa.config.Units.KIB;
import static io.balsa.config.Units.SECOND;
import static io.balsa.config.Units.YEAR;

/**
 * {@code balsa.snapshots}: when a node takes a snapshot, which allows log compaction, and how fast it sends one.
 *
 * @param minLogBytes bytes of log since the newest snapshot that are needed before the next one is taken
 * @param logToStatePercent that log must also be at least this percentage of the snapshot's size
 * @param intervalNs a snapshot is taken after this long, however short the log is; 0 for never
 * @param transferRate maximum bytes of snapshots that a node sends per second
 * @param minFreeBytes snapshots are taken earlier when less than this would be free after another snapshot; 0 for never
 * @param maxCursorLagBytes bytes of applied log that a named cursor of the feed may keep from being purged
 * @param cpuPercent share of one processor for writing and verifying a snapshot while commands are applied
 * @param maxPauseWaitNs how long a snapshot that pauses applying waits for the pauses of other members
 * @param maxCatchUpLogBytes bytes by which the log may grow beyond its retained size for members that catch up from a snapshot
 * @param catchUpWindowNs that log is released if a member's lag has not shrunk in this time, or in the time that its snapshot took if that is longer
 * @param transferWindowBytes bytes of snapshots and repaired entries that a node or host may have asked for and not yet stored, beyond one piece of each transfer
 */
public record SnapshotConfig(
        long minLogBytes,
        int logToStatePercent,
        long intervalNs,
        long transferRate,
        long minFreeBytes,
        long maxCursorLagBytes,
        int cpuPercent,
        long maxPauseWaitNs,
        long maxCatchUpLogBytes,
        long catchUpWindowNs,
        long transferWindowBytes) {
    private static final long MAX_TRANSFER_WINDOW_BYTES = 1L << 30;

    /** Log that a snapshot has to cover while room is short, where min-log-bytes does not say less. */
    private static final long WORTHWHILE_BYTES = 64L << 20;
    /** And in relation to its own size, so that a disk that stays full is not kept busy with snapshots. */
    private static final int WORTHWHILE_PERCENT = 12;

    /** @throws IllegalArgumentException if the values are invalid; the message has a line for each error */
    public SnapshotConfig {
        new Rules("balsa.snapshots")
                .require(minLogBytes > 0, "must be positive", "min-log-bytes")
                .require(logToStatePercent >= 0, "must not be negative", "log-to-state-percent")
                .require(intervalNs >= 0, "must not be negative", "interval")
                .require(transferRate > 0, "must be positive", "transfer-rate")
                .require(minFreeBytes >= 0, "must not be negative", "min-free-space")
                .require(maxCursorLagBytes >= 0, "must not be negative", "max-cursor-lag")
                .require(cpuPercent > 0 && cpuPercent <= 100, "must be from 1 to 100", "cpu-percent")
                .require(maxPauseWaitNs >= 0, "must not be negative", "max-pause-wait")
                .require(maxCatchUpLogBytes >= 0, "must not be negative", "max-catch-up-log")
                .require(catchUpWindowNs > 0, "must be positive", "catch-up-window")
                .require(
                        transferWindowBytes >= 0 && transferWindowBytes <= MAX_TRANSFER_WINDOW_BYTES,
                        "must be from 0 B to 1GiB",
                        "transfer-window")
                .enforce();
    }

    static SnapshotConfig read(SectionReader in) {
        return new SnapshotConfig(
                in.bytes("min-log-bytes", KIB, Long.MAX_VALUE / 2),
                in.integer("log-to-state-percent", 0, 10_000),
                in.durationNs("interval", 0, YEAR),
                in.bytes("transfer-rate", 64 * KIB, Long.MAX_VALUE / 2),
                in.bytes("min-free-space", 0, Long.MAX_VALUE / 2),
                in.bytes("max-cursor-lag", 0, Long.MAX_VALUE / 2),
                in.integer("cpu-percent", 1, 100),
                in.durationNs("max-pause-wait", 0, YEAR),
                in.bytes("max-catch-up-log", 0, Long.MAX_VALUE / 2),
                in.durationNs("catch-up-window", SECOND, YEAR),
                in.bytes("transfer-window", 0, MAX_TRANSFER_WINDOW_BYTES));
    }

    /** A builder with the defaults of {@code reference.conf}. */
    public static Builder builder() {
        return Builder.DEFAULTS.toBuilder();
    }

    /** A builder with these values. */
    public Builder toBuilder() {
        return new Builder()
                .minLogBytes(minLogBytes)
                .logToStatePercent(logToStatePercent)
                .intervalNs(intervalNs)
                .transferRate(transferRate)
                .minFreeBytes(minFreeBytes)
                .maxCursorLagBytes(maxCursorLagBytes)
                .cpuPercent(cpuPercent)
                .maxPauseWaitNs(maxPauseWaitNs)
                .maxCatchUpLogBytes(maxCatchUpLogBytes)
                .catchUpWindowNs(catchUpWindowNs)
                .transferWindowBytes(transferWindowBytes);
    }

    /** Whether the next snapshot is due, given the log since the newest one and that one's size and age. */
    public boolean isDue(long logBytes, long snapshotBytes, long ageNs) {
        boolean isLongEnough = logBytes >= minLogBytes && logBytes >= snapshotBytes / 100 * logToStatePercent;
        return logBytes > 0 && (isLongEnough || intervalNs > 0 && ageNs >= intervalNs);
    }

    /** Whether disk space is low, given the free bytes and the size of a snapshot. */
    public boolean isShort(long freeBytes, long snapshotBytes) {
        return freeBytes - snapshotBytes < minFreeBytes;
    }

    /** Whether a snapshot is due early while disk space is low, although {@link #isDue} is false. */
    public boolean isDueWhileShort(long logBytes, long snapshotBytes) {
        return minFreeBytes > 0
                && logBytes >= Math.min(minLogBytes / 4, WORTHWHILE_BYTES)
                && logBytes >= snapshotBytes / 100 * WORTHWHILE_PERCENT;
    }

    /** Builds a {@link SnapshotConfig}. Each method sets the component of the same name. */
    public static final class Builder {
        private static final SnapshotConfig DEFAULTS = read(SectionReader.ofDefaults("engine", "balsa.snapshots"));

        private long minLogBytes;
        private int logToStatePercent;
        private long intervalNs;
        private long transferRate;
        private long minFreeBytes;
        private long maxCursorLagBytes;
        private int cpuPercent;
        private long maxPauseWaitNs;
        private long maxCatchUpLogBytes;
        private long catchUpWindowNs;
        private long transferWindowBytes;

        private Builder() {}

        public Builder minLogBytes(long value) {
            minLogBytes = value;
            return this;
        }

        public Builder logToStatePercent(int value) {
            logToStatePercent = value;
            return this;
        }

        public Builder intervalNs(long value) {
            intervalNs = value;
            return this;
        }

        public Builder transferRate(long value) {
            transferRate = value;
            return this;
        }

        public Builder minFreeBytes(long value) {
            minFreeBytes = value;
            return this;
        }

        public Builder maxCursorLagBytes(long value) {
            maxCursorLagBytes = value;
            return this;
        }

        public Builder cpuPercent(int value) {
            cpuPercent = value;
            return this;
        }

        public Builder maxPauseWaitNs(long value) {
            maxPauseWaitNs = value;
            return this;
        }

        public Builder maxCatchUpLogBytes(long value) {
            maxCatchUpLogBytes = value;
            return this;
        }

        public Builder catchUpWindowNs(long value) {
            catchUpWindowNs = value;
            return this;
        }

        public Builder transferWindowBytes(long value) {
            transferWindowBytes = value;
            return this;
        }

        /** @throws IllegalArgumentException if the values are invalid; the message has a line for each error */
        public SnapshotConfig build() {
            return new SnapshotConfig(
                    minLogBytes,
                    logToStatePercent,
                    intervalNs,
                    transferRate,
                    minFreeBytes,
                    maxCursorLagBytes,
                    cpuPercent,
                    maxPauseWaitNs,
                    maxCatchUpLogBytes,
                    catchUpWindowNs,
                    transferWindowBytes);
        }
    }
}
