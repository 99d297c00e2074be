package io.balsa.visualizer.recording;

import io.balsa.internal.core.Raft;
import io.balsa.internal.membership.KnownIncarnations.Verdict;
import io.balsa.node.Counter;
import io.balsa.simulator.Divergences;
import io.balsa.simulator.Node;
import java.util.StringJoiner;

/** What is wrong with the data of a running node, and what the node does about it. */
enum Trouble {
    NONE("", ""),
    REJECTED(
            "rejected",
            "The others reject it, because it may have forgotten votes and entries. Readmit it, or replace it with a"
                    + " new node."),
    NO_STATE(
            "no state",
            "It has no intact snapshot of what precedes its log, and asks the others for one. Until then it stores"
                    + " entries and votes, but applies nothing and does not campaign."),
    FENCED(
            "fenced",
            "A majority has another state. It stores entries and votes, but serves nothing until it has the leader's"
                    + " state."),
    DIVERGED("diverged", "Its state differs from the others', which the next check will show."),
    DAMAGED_LOG("bad log", "Its journal is damaged. It fetches the entries that it has lost from the others."),
    READ_ONLY("read-only", "No majority has room on its disk, so it refuses commands. Reads go on."),
    DISK_FULL(
            "disk full",
            "Its disk is full. It votes and answers reads, and gets no entries while the others have room."),
    DAMAGED_SNAPSHOT("bad snapshot", "It has found a damaged snapshot, and takes a new one."),
    HIDDEN_SNAPSHOT_DAMAGE(
            "bad snapshot",
            "A snapshot on its disk is damaged, which it does not know yet. A scrub or a restart would show it.");

    /** Short enough for the ring. */
    final String label;

    final String explanation;

    Trouble(String label, String explanation) {
        this.label = label;
        this.explanation = explanation;
    }

    static Trouble of(Node node) {
        if (!node.isUp()) {
            return NONE;
        }
        Raft raft = node.raft();
        if (raft != null && raft.envelope().own().refusal() != Verdict.KNOWN) {
            return REJECTED;
        }
        if (Divergences.isFenced(node)) {
            return FENCED;
        }
        if (Divergences.hasDiverged(node)) {
            return DIVERGED;
        }
        if (node.isMissingState()) {
            return NO_STATE;
        }
        if (node.count(Counter.JOURNAL_DAMAGE_FOUND) > node.count(Counter.JOURNAL_DAMAGE_REPAIRED)) {
            return DAMAGED_LOG;
        }
        if (node.count(Counter.READ_ONLY) > 0) {
            return READ_ONLY;
        }
        if (node.storage().isOutOfSpace()) {
            return DISK_FULL;
        }
        if (node.damagedSnapshotCount() > node.count(Counter.SNAPSHOTS_REPAIRED)) {
            return DAMAGED_SNAPSHOT;
        }
        boolean isHidden = node.storage().wasSnapshotHarmed() && node.storage().harmedSnapshotCount() > 0;
        return isHidden ? HIDDEN_SNAPSHOT_DAMAGE : NONE;
    }

    /** What the node has found and repaired since it started; empty for nothing. */
    static String repairs(Node node) {
        StringJoiner text = new StringJoiner(", ");
        add(text, "journal", node.count(Counter.JOURNAL_DAMAGE_REPAIRED), node.count(Counter.JOURNAL_DAMAGE_FOUND));
        add(text, "snapshots", node.count(Counter.SNAPSHOTS_REPAIRED), node.damagedSnapshotCount());
        add(text, "state", node.count(Counter.DIVERGENCE_REPAIRS), node.count(Counter.DIVERGENCES));
        return text.toString();
    }

    private static void add(StringJoiner text, String what, long repaired, long found) {
        if (found > 0) {
            text.add(what + ": " + repaired + " of " + found);
        }
    }
}
