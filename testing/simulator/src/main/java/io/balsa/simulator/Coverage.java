package io.balsa.simulator;

import java.util.EnumSet;
import java.util.List;
import java.util.Set;

/** What a run has put its state machine through. */
final class Coverage {
    /** Something that production asks of a state machine. */
    enum Feature {
        COMMAND("commands"),
        SESSION("commands in a session"),
        QUERY("queries"),
        HASH("comparing states (stateHash() was always 0)"),
        RESTART("restarting a node"),
        SNAPSHOT("taking a snapshot"),
        RESTORE("restoring a snapshot at a start"),
        INSTALL("installing a leader's snapshot over an older state"),
        TIMER("timers"),
        MESSAGE("delivering a message");

        private final String text;

        Feature(String text) {
            this.text = text;
        }
    }

    private final Set<Feature> missing = EnumSet.allOf(Feature.class);
    private boolean wasSnapshotDeclined;

    void exercised(Feature feature) {
        missing.remove(feature);
    }

    void onSnapshotDeclined() {
        wasSnapshotDeclined = true;
    }

    /** Whether the state machine was asked for a snapshot, and never gave one. */
    boolean lacksSnapshots() {
        return wasSnapshotDeclined && missing.contains(Feature.SNAPSHOT);
    }

    List<String> missing() {
        return missing.stream()
                .filter(feature -> !lacksSnapshots() || feature != Feature.RESTORE && feature != Feature.INSTALL)
                .map(feature -> feature == Feature.SNAPSHOT && lacksSnapshots()
                        ? "snapshots (snapshot() returns null)"
                        : feature.text)
                .toList();
    }
}
