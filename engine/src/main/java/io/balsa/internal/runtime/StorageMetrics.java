package io.balsa.internal.runtime;

import io.balsa.metrics.Metric;
import io.balsa.node.Counter;
import io.balsa.node.Counters;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/** The metrics about full disks and damage, which nodes and hosts share. */
public final class StorageMetrics {
    private final List<Metric> values = new ArrayList<>();
    private final Counters counters;

    private StorageMetrics(Counters counters) {
        this.counters = counters;
    }

    public static List<Metric> of(Counters counters) {
        StorageMetrics metrics = new StorageMetrics(counters);
        metrics.space();
        metrics.damage();
        return metrics.values;
    }

    private void space() {
        gauge("balsa.disk.full", "1 while the disk of this node is full.", Counter.DISK_FULL);
        for (String cause : List.of("space", "inodes", "quota")) {
            int value = cause.equals(counters.diskShortage()) ? 1 : 0;
            gauge(
                    "balsa.disk.full.cause",
                    "1 for the resource that the full disk lacks.",
                    Map.of("cause", cause),
                    value);
        }
        String cursor = counters.holdingCursor();
        if (!cursor.isEmpty()) {
            gauge(
                    "balsa.cursor.held.entries",
                    "Entries that the oldest cursor keeps from being purged; balsa cursor delete frees them.",
                    Map.of("cursor", cursor),
                    counters.get(Counter.CURSOR_HELD_ENTRIES));
        }
        long member = counters.get(Counter.HOLDING_MEMBER);
        if (member != 0) {
            gauge(
                    "balsa.log.held.entries",
                    "Entries that are kept from being purged for a member that catches up.",
                    Map.of("member", Long.toString(member)),
                    counters.get(Counter.MEMBER_HELD_ENTRIES));
        }
        gauge("balsa.read.only", "1 on a leader that refuses commands because disks are full.", Counter.READ_ONLY);
    }

    private void damage() {
        count("balsa.journal.damaged", "Damaged or missing parts of the journal found.", Counter.JOURNAL_DAMAGE_FOUND);
        count(
                "balsa.journal.repaired",
                "Damaged or missing parts of the journal repaired.",
                Counter.JOURNAL_DAMAGE_REPAIRED);
        gauge("balsa.journal.entries.lost", "Entries of which no member has a copy.", Counter.JOURNAL_ENTRIES_LOST);
        count("balsa.snapshots.damaged", "Snapshots found damaged or missing.", Counter.SNAPSHOTS_DAMAGED);
        count(
                "balsa.snapshots.repaired",
                "Damaged or missing snapshots replaced by an intact one.",
                Counter.SNAPSHOTS_REPAIRED);
        String missing = "Index up to which the node waits for another member's snapshot; 0 while it has its state.";
        gauge("balsa.state.missing.index", missing, Counter.MISSING_STATE_INDEX);
    }

    private void count(String name, String help, Counter counter) {
        values.add(new Metric(Metric.Kind.COUNTER, name, "", help, Map.of(), (double) counters.get(counter)));
    }

    private void gauge(String name, String help, Counter counter) {
        gauge(name, help, Map.of(), counters.get(counter));
    }

    private void gauge(String name, String help, Map<String, String> tags, long value) {
        values.add(new Metric(Metric.Kind.GAUGE, name, "", help, tags, (double) value));
    }
}
