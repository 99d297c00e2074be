package io.balsa.cli.survey;

import io.balsa.internal.host.HostReport.Groups;
import io.balsa.internal.host.HostValues;
import io.balsa.internal.runtime.CodeGauges;
import java.util.ArrayList;
import java.util.List;

/** Explains what a held or unfinished upgrade does to a member. */
public final class UpgradeNotes {
    /** For a command that needs a snapshot, and cannot know whether the member would take one. */
    public static final String BACKUP_WITHOUT_SNAPSHOT = "While a new type of state is held or not yet in force, an"
        + " upgraded member takes no snapshot. Then use balsa backup --follow DIR --config FILE, which copies the log";

    private UpgradeNotes() {}

    /** Why a member does not compact its log, and what ends that; empty if no upgrade prevents it. */
    public static String ofDeferredSnapshots(NodeInfo member) {
        if (member.number(CodeGauges.SNAPSHOTS_DEFERRED) == 0) {
            return "";
        }
        String effect = " keeps its log from being compacted: ";
        return member.number(CodeGauges.SNAPSHOTS_HELD) > 0
                ? "a hold" + effect + "run balsa upgrade release, or roll back"
                : "an unfinished upgrade" + effect + "upgrade the other members, or roll back";
    }

    /** Whether a member runs a release of Balsa whose version is not the cluster's yet. */
    static boolean awaitsClusterVersion(NodeInfo member) {
        return member.number(CodeGauges.CLUSTER_VERSION) < member.number(CodeGauges.WIRE_VERSION);
    }

    /** The lines that {@code balsa status} prints below the table of releases. Members may repeat each other's. */
    static List<String> of(NodeInfo member) {
        List<String> notes = new ArrayList<>();
        if (awaitsClusterVersion(member)) {
            notes.add("cluster version " + member.number(CodeGauges.CLUSTER_VERSION) + "; it rises to "
                    + member.number(CodeGauges.WIRE_VERSION) + " once every member has run that for"
                    + " balsa.raft.upgrade-wait and there is no hold, which ends the rollback of Balsa");
            if (member.leaderId() <= 0 && member.appliedIndex() < member.lastIndex()) {
                notes.add("member " + member.number("node_id") + " cannot apply its log without a leader, so the"
                        + " cluster's version may have risen already; do not roll back on this report");
            }
        } else {
            notes.add("cluster version " + member.number(CodeGauges.CLUSTER_VERSION));
        }
        Groups holding = Groups.in(member.fields(), HostValues.HOLDING_VERSION);
        if (holding.count() > 0) {
            int more = holding.count() - holding.names().size();
            notes.add("host " + member.number("node_id") + " holds the cluster's version for replicas that are held,"
                    + " or have not caught up since its start: " + String.join(", ", holding.names())
                    + (more > 0 ? " and " + more + " more" : ""));
        }
        for (String schema : member.list(CodeGauges.INTERIM_SCHEMAS)) {
            notes.add("schema " + schema + " is an interim schema: the earlier one without the commands that the newer"
                    + " release has removed; those are rejected");
        }
        for (String schema : member.list(CodeGauges.SCHEMAS_WITHOUT_COMMANDS)) {
            notes.add("schema " + schema + " is an interim schema: the releases have no command in common, so all"
                    + " commands are rejected until the upgrade is finished or rolled back");
        }
        String deferred = ofDeferredSnapshots(member);
        if (!deferred.isEmpty()) {
            notes.add("member " + member.number("node_id") + ": " + deferred);
        }
        return List.copyOf(notes);
    }
}
