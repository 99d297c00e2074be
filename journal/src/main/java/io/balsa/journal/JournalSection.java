package io.balsa.journal;

import io.balsa.config.ConfigSection;
import io.balsa.config.SectionReader;

/**
 * Reads {@link JournalConfig}.
 *
 * @hidden Internal, not part of the API.
 */
public final class JournalSection implements ConfigSection<JournalConfig> {
    private static final long MS = 1_000_000;
    private static final long LONGEST_WAIT = 600_000 * MS;
    private static final int KIB = 1 << 10;

    @Override
    public String path() {
        return "balsa.journal";
    }

    @Override
    public Class<JournalConfig> type() {
        return JournalConfig.class;
    }

    @Override
    public JournalConfig read(SectionReader in) {
        int largest = JournalConfig.MAX_SEGMENT_SIZE;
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
                (int) in.bytes("segment-size", JournalConfig.MIN_SEGMENT_SIZE, largest),
                (int) in.bytes("max-record-length", JournalConfig.MIN_RECORD_LENGTH, largest),
                (int) in.bytes("prepare-ahead", 64 * KIB, largest),
                (int) in.bytes("prepare-below", 1, largest),
                in.bytes("prepare-limit", 1, 1L << 40),
                in.bytes("pool-size", 0, 1L << 40),
                in.integer("index-entries", 64, 1 << 24),
                in.durationNs("stall-wait", 10 * MS, LONGEST_WAIT),
                in.durationNs("close-wait", 10 * MS, LONGEST_WAIT),
                in.durationNs("lock-wait", 0, LONGEST_WAIT),
                in.bytes("reserve-size", JournalConfig.MIN_RESERVE_SIZE, 1L << 40),
                in.durationNs("max-sync-delay", 0, JournalConfig.LONGEST_SYNC_DELAY_NS),
                in.bytes("cache-size", 0, 1L << 40),
                in.bytes("pacing-min-free-space", 0, 1L << 40),
                in.integer("max-pending-deletions", 0, 4096));
    }
}
