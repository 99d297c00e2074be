package io.balsa.cli.survey;

import io.balsa.internal.feed.CursorLagLog;
import io.balsa.internal.host.server.HostStorage;
import io.balsa.internal.runtime.StateGauges;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;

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
                info.number("journal_damaged"),
                info.number("journal_repaired"),
                info.number("snapshots_damaged"),
                info.number("snapshots_repaired"),
                info.number("missing_state_index"));
    }

    /** What is wrong with the disk of a host, from its status values. */
    public static List<String> problemsOfHost(Map<String, String> values) {
        NodeInfo own = new NodeInfo(values);
        String cursor = Diagnosis.holdingCursor(own);
        String group = cursor.isEmpty() ? "" : " --group " + own.text(HostStorage.CURSOR_GROUP);
        return Stream.of(
                        Diagnosis.holdingUpgrade(own),
                        Diagnosis.fullDisk(own),
                        slowDisk(own),
                        missingEvents(own),
                        cursor + group,
                        laggingCursors(own),
                        of(own).note())
                .filter(problem -> !problem.isEmpty())
                .toList();
    }

    /** Empty unless a cursor is about to lose the log that it holds, or has. */
    static String laggingCursors(NodeInfo own) {
        return Stream.of(own.text(StateGauges.LAGGING_CURSORS).split(","))
                .map(cursor -> cursor.split("=", 3))
                .filter(parts -> parts.length > 1 && parts[1].matches("\\d{1,3}"))
                .map(parts ->
                        CursorLagLog.describe(parts[0], Integer.parseInt(parts[1]), parts.length > 2 ? parts[2] : ""))
                .collect(Collectors.joining("; "));
    }

    /** Empty unless one of these members keeps its log for that one. */
    static String heldLog(int member, Stream<NodeInfo> members) {
        long entries = members.filter(other -> other.number("holding_member") == member)
                .mapToLong(other -> other.number("member_held_entries"))
                .max()
                .orElse(0);
        return entries == 0 ? "" : "the others keep " + entries + " more entries of their logs while it catches up";
    }

    /** Empty unless the member reports slow syncs. */
    static String slowDisk(NodeInfo own) {
        return own.text("disk_slow").equals("yes")
                ? "its disk is slow: a sync takes " + own.text("sync_ms")
                        + " ms; check the device, and what else writes to it"
                : "";
    }

    /** Empty unless the member lacks damaged events that a cursor holds. */
    static String missingEvents(NodeInfo own) {
        long index = own.number("missing_events_index");
        return index <= 0
                ? ""
                : "fetches damaged events from index " + index + " on from other members; if this lasts, none has them";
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
