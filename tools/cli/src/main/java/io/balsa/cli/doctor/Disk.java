package io.balsa.cli.doctor;

import io.balsa.config.BalsaConfig;
import io.balsa.journal.Durability;
import io.balsa.journal.JournalConfig;
import io.balsa.journal.errors.DiskShortage;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.FileStore;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Locale;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.HdrHistogram.Histogram;

/** The disk that holds the journal. */
final class Disk {
    private static final String SPACE = "disk space";
    private static final String SYNCS = "sync latency";
    private static final Set<String> COPY_ON_WRITE = Set.of("btrfs", "zfs", "bcachefs");
    private static final int SEGMENTS_AT_LEAST = 4;
    private static final int RECORD_BYTES = 4096;
    private static final int MOST_SYNCS = 200;
    private static final long LONGEST_NS = TimeUnit.MILLISECONDS.toNanos(1500);
    private static final long SLOW_US = 5_000;

    private final JournalConfig journal;
    private final Path directory;
    private final long wantedBytes;
    private final long stallUs;

    Disk(BalsaConfig config) {
        journal = config.section(JournalConfig.class);
        directory = Sizes.existing(journal.directory());
        // Snapshots are taken earlier below that.
        wantedBytes = config.snapshots().minFreeBytes() + config.snapshots().minLogBytes();
        stallUs = TimeUnit.NANOSECONDS.toMicros(config.raft().journalStallNs());
    }

    Finding space() {
        if (Files.exists(journal.directory()) && !Files.isDirectory(journal.directory())) {
            return Finding.fail(SPACE, journal.directory() + " is not a directory", "correct balsa.journal.directory");
        }
        if (!Files.isWritable(directory)) {
            return Finding.fail(
                    SPACE, "this user cannot write in " + directory, "give permission, or mount the disk for writing");
        }
        try {
            FileStore store = Sizes.storeOf(directory);
            if (COPY_ON_WRITE.contains(store.type())) {
                return Finding.fail(
                        SPACE,
                        directory + " is on " + store.type() + ", which copies on write",
                        "put balsa.journal.directory on ext4 or XFS");
            }
            return judge(store.getUsableSpace());
        } catch (IOException e) {
            return Finding.fail(SPACE, directory + " cannot be read: " + e.getMessage(), "mount or repair that disk");
        }
    }

    /** How little room a node that ran here has left; empty when it has enough, or nothing of it is here. */
    String shortage() {
        if (!Files.isDirectory(journal.directory())) {
            return "";
        }
        try {
            long freeBytes = Sizes.storeOf(directory).getUsableSpace();
            return isTooLittle(freeBytes)
                    ? "only " + Sizes.mib(freeBytes) + " are left on the disk of " + directory
                    : "";
        } catch (IOException e) {
            return "its disk cannot be read: " + e.getMessage();
        }
    }

    private boolean isTooLittle(long freeBytes) {
        return freeBytes < (long) SEGMENTS_AT_LEAST * journal.segmentSize();
    }

    Finding judge(long freeBytes) {
        String found = directory + " has " + Sizes.mib(freeBytes) + " free";
        String remedy = "make room there, or put balsa.journal.directory on a larger disk";
        if (isTooLittle(freeBytes)) {
            return Finding.fail(SPACE, found + ", not enough for the next files of the journal", remedy);
        }
        return freeBytes < wantedBytes
                ? Finding.warn(SPACE, found + ", less than the log between two snapshots may take", remedy)
                : Finding.ok(SPACE, found);
    }

    Finding syncs() {
        if (journal.durability() == Durability.PAGE_CACHE) {
            return Finding.ok(SYNCS, "nothing is synced with balsa.journal.durability = page-cache");
        }
        try {
            return judge(measure());
        } catch (IOException e) {
            return Finding.fail(
                    SYNCS,
                    "nothing can be written in " + directory + ": " + e.getMessage(),
                    DiskShortage.adviceOr(e, directory, "make room there, and let this user write there"));
        }
    }

    private Histogram measure() throws IOException {
        Histogram micros = new Histogram(2);
        Path file = Files.createTempFile(directory, "balsa-doctor-", ".tmp");
        try (FileChannel channel = FileChannel.open(file, StandardOpenOption.WRITE)) {
            long startNs = System.nanoTime();
            ByteBuffer record = ByteBuffer.allocateDirect(RECORD_BYTES);
            for (int i = 0; i < MOST_SYNCS && System.nanoTime() - startNs < LONGEST_NS; i++) {
                long beganNs = System.nanoTime();
                channel.write(record.clear());
                channel.force(false);
                micros.recordValue(TimeUnit.NANOSECONDS.toMicros(System.nanoTime() - beganNs));
            }
        } finally {
            Files.delete(file);
        }
        return micros;
    }

    Finding judge(Histogram micros) {
        long median = micros.getValueAtPercentile(50);
        String found = String.format(
                Locale.ROOT,
                "a sync of 4 KiB takes %.1f ms, p99 %.1f ms",
                median / 1e3,
                micros.getValueAtPercentile(99) / 1e3);
        String remedy = "use a dedicated disk with power-loss protection, such as a server SSD";
        if (median >= stallUs) {
            return Finding.fail(SYNCS, found + "; a leader steps down after balsa.raft.journal-stall-limit", remedy);
        }
        return median >= SLOW_US
                ? Finding.warn(SYNCS, found + "; each command waits at least this long", remedy)
                : Finding.ok(SYNCS, found);
    }
}
