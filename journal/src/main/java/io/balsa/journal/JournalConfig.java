package io.balsa.journal;

import io.balsa.config.Rules;
import io.balsa.config.SectionReader;
import java.nio.file.Path;

/**
 * {@code balsa.journal}: the journal's directory, durability and disk usage.
 *
 * @param directory used by this node only; created if missing
 * @param durability when a write counts as durable
 * @param writeMode how records get into the page cache
 * @param segmentSize bytes of one segment file; compaction deletes whole segments
 * @param maxRecordLength bytes of one record; longer batches become several records; at most a quarter of a segment
 * @param prepareAhead bytes preallocated ahead of the writes, while preallocation is on
 * @param prepareBelow space is preallocated only while a sync covers fewer bytes than this on average
 * @param prepareLimit maximum bytes of segment files created in advance; one is always created
 * @param poolSize maximum bytes of purged files kept for reuse; 0 for none
 * @param indexEntries maximum entries of the in-memory index for reads from disk; when full it becomes coarser
 * @param stallNs how long one write may wait for space to be allocated
 * @param closeNs how long close waits for syncs and snapshots, and then for its files; after that they finish in the background
 * @param lockNs how long open waits for another process to release the directory
 * @param reserveSize bytes that are set aside, so that the node keeps running when its disk is full
 * @param maxSyncDelayNs how long a leader may hold entries for one sync under a steady stream; 0 for never
 * @param cacheSize bytes of full segments that stay in the page cache under heavy writes
 * @param pacingMinFreeSpace with fewer bytes free, background work is not paced, and files are deleted in one call
 * @param maxPendingDeletions how many deleted files may wait to be freed in steps; further ones are deleted in one call
 */
public record JournalConfig(
        Path directory,
        Durability durability,
        WriteMode writeMode,
        int segmentSize,
        int maxRecordLength,
        int prepareAhead,
        int prepareBelow,
        long prepareLimit,
        long poolSize,
        int indexEntries,
        long stallNs,
        long closeNs,
        long lockNs,
        long reserveSize,
        long maxSyncDelayNs,
        long cacheSize,
        long pacingMinFreeSpace,
        int maxPendingDeletions) {
    /** The minimum segment size, in bytes. */
    public static final int MIN_SEGMENT_SIZE = 256 * 1024;
    /** The maximum segment size, in bytes. */
    public static final int MAX_SEGMENT_SIZE = 1 << 30;

    /** The minimum of {@code maxRecordLength}, in bytes. */
    public static final int MIN_RECORD_LENGTH = 4 * 1024;

    private static final int KIB = 1 << 10;
    private static final long MS = 1_000_000;
    private static final long LONGEST_WAIT = 600_000 * MS;
    static final long MIN_RESERVE_SIZE = 4L << 20;
    static final long LONGEST_SYNC_DELAY_NS = 20_000_000;

    /** @throws IllegalArgumentException if the values are invalid; the message has a line for each error */
    public JournalConfig {
        new Rules("balsa.journal")
                .require(
                        segmentSize >= MIN_SEGMENT_SIZE && segmentSize <= MAX_SEGMENT_SIZE,
                        "must be " + MIN_SEGMENT_SIZE + " to " + MAX_SEGMENT_SIZE + " bytes",
                        "segment-size")
                .require(
                        maxRecordLength >= MIN_RECORD_LENGTH,
                        "must be " + MIN_RECORD_LENGTH + " bytes or more",
                        "max-record-length")
                .require(
                        maxRecordLength <= segmentSize / 4,
                        "must fit into a quarter of segment-size; use at most " + segmentSize / 4
                                + " bytes or larger segments",
                        "max-record-length",
                        "segment-size")
                .require(prepareAhead > 0, "must be positive", "prepare-ahead")
                .require(prepareBelow > 0, "must be positive", "prepare-below")
                .require(prepareLimit > 0, "must be positive", "prepare-limit")
                .require(poolSize >= 0, "must not be negative", "pool-size")
                .require(cacheSize >= 0, "must not be negative", "cache-size")
                .require(pacingMinFreeSpace >= 0, "must not be negative", "pacing-min-free-space")
                .require(maxPendingDeletions >= 0, "must not be negative", "max-pending-deletions")
                .require(
                        reserveSize >= MIN_RESERVE_SIZE,
                        "must be " + MIN_RESERVE_SIZE + " bytes or more",
                        "reserve-size")
                .require(indexEntries > 0, "must be positive", "index-entries")
                .require(
                        maxSyncDelayNs >= 0 && maxSyncDelayNs <= LONGEST_SYNC_DELAY_NS,
                        "must be 0 to 20 ms",
                        "max-sync-delay")
                .enforce();
    }

    static JournalConfig read(SectionReader in) {
        int largest = MAX_SEGMENT_SIZE;
        Durability durability = in.choice("durability", Durability.class);
        WriteMode writeMode = in.choice("write-mode", WriteMode.class);
        if (durability != Durability.FSYNC) {
            in.warnOfNoEffect("without durability = fsync; remove it", "max-sync-delay", "cache-size");
        } else if (writeMode != WriteMode.MAPPED) {
            in.warnOfNoEffect("without write-mode = mapped; remove it", "cache-size");
        }
        return new JournalConfig(
                in.path("directory"),
                durability,
                writeMode,
                (int) in.bytes("segment-size", MIN_SEGMENT_SIZE, largest),
                (int) in.bytes("max-record-length", MIN_RECORD_LENGTH, largest),
                (int) in.bytes("prepare-ahead", 64 * KIB, largest),
                (int) in.bytes("prepare-below", 1, largest),
                in.bytes("prepare-limit", 1, 1L << 40),
                in.bytes("pool-size", 0, 1L << 40),
                in.integer("index-entries", 64, 1 << 24),
                in.durationNs("stall-wait", 10 * MS, LONGEST_WAIT),
                in.durationNs("close-wait", 10 * MS, LONGEST_WAIT),
                in.durationNs("lock-wait", 0, LONGEST_WAIT),
                in.bytes("reserve-size", MIN_RESERVE_SIZE, 1L << 40),
                in.durationNs("max-sync-delay", 0, LONGEST_SYNC_DELAY_NS),
                in.bytes("cache-size", 0, 1L << 40),
                in.bytes("pacing-min-free-space", 0, 1L << 40),
                in.integer("max-pending-deletions", 0, 4096));
    }

    /** The defaults of reference.conf, in that directory. */
    public static JournalConfig of(Path directory) {
        return builder(directory).build();
    }

    /** A builder with the defaults of {@code reference.conf}, for that directory. */
    public static Builder builder(Path directory) {
        return Builder.DEFAULTS.toBuilder().directory(directory);
    }

    /** A builder with these values. */
    public Builder toBuilder() {
        return new Builder(directory, durability, writeMode)
                .segmentSize(segmentSize)
                .maxRecordLength(maxRecordLength)
                .prepareAhead(prepareAhead)
                .prepareBelow(prepareBelow)
                .prepareLimit(prepareLimit)
                .poolSize(poolSize)
                .indexEntries(indexEntries)
                .stallNs(stallNs)
                .closeNs(closeNs)
                .lockNs(lockNs)
                .reserveSize(reserveSize)
                .maxSyncDelayNs(maxSyncDelayNs)
                .cacheSize(cacheSize)
                .pacingMinFreeSpace(pacingMinFreeSpace)
                .maxPendingDeletions(maxPendingDeletions);
    }

    /** A copy with another directory. */
    public JournalConfig in(Path other) {
        return toBuilder().directory(other).build();
    }

    /** A copy with another durability. */
    public JournalConfig withDurability(Durability other) {
        return toBuilder().durability(other).build();
    }

    /** A copy with other sizes, in bytes. */
    public JournalConfig withSizes(int segment, int maxRecord, int ahead) {
        return toBuilder()
                .segmentSize(segment)
                .maxRecordLength(maxRecord)
                .prepareAhead(ahead)
                .build();
    }

    /** Builds a {@link JournalConfig}. Each method sets the component of the same name. */
    public static final class Builder {
        private static final JournalConfig DEFAULTS = read(SectionReader.ofDefaults("journal", "balsa.journal"));

        private Path directory;
        private Durability durability;
        private WriteMode writeMode;
        private int segmentSize;
        private int maxRecordLength;
        private int prepareAhead;
        private int prepareBelow;
        private long prepareLimit;
        private long poolSize;
        private int indexEntries;
        private long stallNs;
        private long closeNs;
        private long lockNs;
        private long reserveSize;
        private long maxSyncDelayNs;
        private long cacheSize;
        private long pacingMinFreeSpace;
        private int maxPendingDeletions;

        private Builder(Path directory, Durability durability, WriteMode writeMode) {
            this.directory = directory;
            this.durability = durability;
            this.writeMode = writeMode;
        }

        public Builder directory(Path value) {
            directory = value;
            return this;
        }

        public Builder durability(Durability value) {
            durability = value;
            return this;
        }

        public Builder writeMode(WriteMode value) {
            writeMode = value;
            return this;
        }

        public Builder segmentSize(int value) {
            segmentSize = value;
            return this;
        }

        public Builder maxRecordLength(int value) {
            maxRecordLength = value;
            return this;
        }

        public Builder prepareAhead(int value) {
            prepareAhead = value;
            return this;
        }

        public Builder prepareBelow(int value) {
            prepareBelow = value;
            return this;
        }

        public Builder prepareLimit(long value) {
            prepareLimit = value;
            return this;
        }

        public Builder poolSize(long value) {
            poolSize = value;
            return this;
        }

        public Builder indexEntries(int value) {
            indexEntries = value;
            return this;
        }

        public Builder stallNs(long value) {
            stallNs = value;
            return this;
        }

        public Builder closeNs(long value) {
            closeNs = value;
            return this;
        }

        public Builder lockNs(long value) {
            lockNs = value;
            return this;
        }

        public Builder reserveSize(long value) {
            reserveSize = value;
            return this;
        }

        public Builder maxSyncDelayNs(long value) {
            maxSyncDelayNs = value;
            return this;
        }

        public Builder cacheSize(long value) {
            cacheSize = value;
            return this;
        }

        public Builder pacingMinFreeSpace(long value) {
            pacingMinFreeSpace = value;
            return this;
        }

        public Builder maxPendingDeletions(int value) {
            maxPendingDeletions = value;
            return this;
        }

        /** @throws IllegalArgumentException if the values are invalid; the message has a line for each error */
        public JournalConfig build() {
            return new JournalConfig(
                    directory,
                    durability,
                    writeMode,
                    segmentSize,
                    maxRecordLength,
                    prepareAhead,
                    prepareBelow,
                    prepareLimit,
                    poolSize,
                    indexEntries,
                    stallNs,
                    closeNs,
                    lockNs,
                    reserveSize,
                    maxSyncDelayNs,
                    cacheSize,
                    pacingMinFreeSpace,
                    maxPendingDeletions);
        }
    }
}
