package io.balsa.simulator.plan;

import io.balsa.journal.JournalConfig;
import io.balsa.simulator.NodeOptions;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.BooleanSupplier;

/** The machines whose limits were lowered so far that they cannot store the long entries of the others (Rule 88). */
final class ShortRecords {
    private final Set<Integer> started = new TreeSet<>();
    /** 0 for none. */
    private int starting;

    boolean start(int id, BooleanSupplier start) {
        starting = id;
        try {
            return start.getAsBoolean();
        } finally {
            starting = 0;
        }
    }

    NodeOptions atStartOf(int id, NodeOptions options) {
        if (id != starting) {
            started.remove(id);
            return options;
        }
        started.add(id);
        int limit = Math.min(options.limits().maxCommandLength(), JournalConfig.MIN_RECORD_LENGTH / 2);
        return options.maxRecordLength(JournalConfig.MIN_RECORD_LENGTH)
                .limits(options.limits().toBuilder().maxCommandLength(limit).build());
    }

    /** Those whose last start had short records. */
    List<Integer> started() {
        return List.copyOf(started);
    }
}
