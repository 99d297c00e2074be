package io.balsa.server.node;

import io.balsa.config.BalsaConfig;
import io.balsa.journal.JournalConfig;
import java.io.File;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.agrona.concurrent.SystemEpochClock;

/** Where a node lives: its cluster, its clock, and the disk that holds its data. Any thread but the node's loop. */
final class Home {
    /** Clients may ask for INFO all the time. */
    private static final long FRESH_NS = TimeUnit.SECONDS.toNanos(1);

    /** What was read, and when. */
    private record Reading(long freeBytes, long atNs) {}

    private final String cluster;
    private final File directory;
    private final long limitBytes;
    private volatile Reading last;

    /** @param config of the node, whose data directory is there */
    public Home(BalsaConfig config) {
        cluster = config.cluster().name();
        directory = config.section(JournalConfig.class).directory().toFile();
        limitBytes = config.snapshots().minFreeBytes();
        last = read();
    }

    /** What INFO tells of it, by name. */
    public Map<String, Object> facts() {
        Map<String, Object> facts = new LinkedHashMap<>();
        facts.put("cluster_name", cluster);
        facts.put("clock_ms", SystemEpochClock.INSTANCE.time());
        facts.put("disk_free", freeBytes());
        facts.put("disk_free_limit", limitBytes);
        return facts;
    }

    private long freeBytes() {
        Reading reading = last;
        if (System.nanoTime() - reading.atNs > FRESH_NS) {
            reading = read();
            last = reading;
        }
        return reading.freeBytes;
    }

    private Reading read() {
        return new Reading(directory.getUsableSpace(), System.nanoTime());
    }
}
