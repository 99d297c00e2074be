package io.balsa.server.survey;

import io.balsa.server.cluster.NodeInfo;

/**
 * The damage that one member has found on its disk since it started, and how much of it is repaired.
 *
 * @param missingStateIndex up to which it has lost its state, and waits for another member's snapshot; 0 while it has its state
 */
public record StorageReport(
        int id,
        long journalDamaged,
        long journalRepaired,
        long snapshotsDamaged,
        long snapshotsRepaired,
        long missingStateIndex) {
    static StorageReport of(NodeInfo info) {
        return new StorageReport(
                (int) info.number("node_id"),
                count(info, "journal_damaged"),
                count(info, "journal_repaired"),
                count(info, "snapshots_damaged"),
                count(info, "snapshots_repaired"),
                count(info, "missing_state_index"));
    }

    /** A node of an earlier release reports none of these. */
    private static long count(NodeInfo info, String field) {
        return info.text(field).isEmpty() ? 0 : info.number(field);
    }

    /** Whether there is anything to show. */
    public boolean foundDamage() {
        return journalDamaged + snapshotsDamaged > 0;
    }

    boolean lacksEntries() {
        return journalRepaired < journalDamaged;
    }

    /** What is not repaired yet; empty if all is. */
    String note() {
        if (missingStateIndex > 0) {
            return "has lost its state up to index " + missingStateIndex
                    + ", and waits for a snapshot from another member; its log says if none has one";
        }
        if (lacksEntries()) {
            return "repairs its journal from other members; its log says if entries are gone";
        }
        return snapshotsRepaired < snapshotsDamaged ? "replaces a damaged snapshot" : "";
    }
}
