package io.balsa.internal.runtime;

import io.balsa.api.Member;
import io.balsa.api.MemberStatus;
import io.balsa.api.NodeStatus;
import io.balsa.config.RaftConfig;
import io.balsa.internal.membership.Quorum;
import io.balsa.node.Counter;
import io.balsa.node.Counters;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.StringJoiner;
import org.jspecify.annotations.Nullable;

/**
 * A node's status as named values, which {@code balsa status} reads. The Raft port and the Redis server's {@code INFO raft} both use these
 * names. There are no lambdas here, because linking one would hold up the event loop.
 */
public final class StatusValues {
    private StatusValues() {}

    /** A new, modifiable map. */
    public static Map<String, Object> of(NodeStatus status, long snapshotIndex) {
        Map<String, Object> values = new LinkedHashMap<>();
        values.put("node_id", status.nodeId());
        values.put("role", word(status.role()));
        values.put("term", status.term());
        values.put("voted_for", status.votedFor());
        values.put("leader_id", status.leaderId());
        values.put("commit_index", status.commitIndex());
        values.put("applied_index", status.appliedIndex());
        values.put("durable_index", status.durableIndex());
        values.put("first_index", status.firstIndex());
        values.put("last_index", status.lastIndex());
        values.put("snapshot_index", snapshotIndex);
        values.put("durability", status.durability());
        values.put("members", list(status.membership().all(), true));
        values.put("learners", list(Quorum.nonVoters(status.membership()), false));
        values.put("divergence", word(status.divergence().state()));
        values.put("diverged_from", status.divergence().fromIndex());
        values.put("diverged_to", status.divergence().toIndex());
        values.put("checked_index", status.divergence().checkedIndex());
        for (MemberStatus member : status.members()) {
            values.put("member" + member.nodeId(), describe(member));
        }
        return values;
    }

    /** Adds whether the disk is full and why, and what damage was found and repaired. */
    public static void addStorage(Map<String, Object> values, Counters counters) {
        values.put("disk_full", counters.get(Counter.DISK_FULL) == 0 ? "no" : "yes");
        values.put("read_only", counters.get(Counter.READ_ONLY) == 0 ? "no" : "yes");
        String shortage = counters.diskShortage();
        if (!shortage.isEmpty()) {
            values.put("disk_full_cause", shortage);
        }
        String cursor = counters.holdingCursor();
        if (!cursor.isEmpty()) {
            values.put("holding_cursor", cursor);
            values.put("cursor_held_entries", counters.get(Counter.CURSOR_HELD_ENTRIES));
        }
        long member = counters.get(Counter.HOLDING_MEMBER);
        if (member != 0) {
            values.put("holding_member", member);
            values.put("member_held_entries", counters.get(Counter.MEMBER_HELD_ENTRIES));
        }
        values.put("journal_damaged", counters.get(Counter.JOURNAL_DAMAGE_FOUND));
        values.put("journal_repaired", counters.get(Counter.JOURNAL_DAMAGE_REPAIRED));
        values.put("journal_entries_lost", counters.get(Counter.JOURNAL_ENTRIES_LOST));
        values.put("snapshots_damaged", counters.get(Counter.SNAPSHOTS_DAMAGED));
        values.put("snapshots_repaired", counters.get(Counter.SNAPSHOTS_REPAIRED));
        values.put("missing_state_index", counters.get(Counter.MISSING_STATE_INDEX));
    }

    /** Adds how long the syncs of the disk take, and whether that is slow. */
    public static void addSyncTime(Map<String, ? super String> values, long syncNs, RaftConfig config) {
        values.put("sync_ms", Long.toString(syncNs / 1_000_000));
        values.put("disk_slow", SlowDiskLog.isSlow(syncNs, config) ? "yes" : "no");
    }

    /** Adds what a promotion would lose, if the node is a learner. */
    static void addStandby(Map<String, Object> values, @Nullable StandbyLag standby) {
        StandbyLag.Reading lag = standby == null ? null : standby.report();
        if (lag != null && lag.isLearner()) {
            values.put("standby_lag_entries", lag.entries());
            values.put("standby_lag_ms", lag.ms());
            values.put("standby_lag_estimated", lag.isEstimate() ? "yes" : "no");
            values.put("standby_unapplied_entries", lag.unappliedEntries());
            values.put("standby_apply_lag_ms", lag.applyMs());
        }
    }

    /** Names a cursor that holds the log, and ends with the command that deletes it. */
    public static String describeCursor(String name, long entries) {
        return "the cursor " + name + " holds " + entries + " entries of the log: let its reader catch up, or run"
                + " balsa cursor delete " + name + " --config FILE";
    }

    /** Adds who speaks plain text with a node that has TLS. */
    public static void addPlainText(Map<String, Object> values, NodeStatus.Security links) {
        if (!links.mode().equals("off")) {
            StringJoiner members = new StringJoiner(",");
            for (int id : links.plainTextMembers()) {
                members.add(Integer.toString(id));
            }
            values.put("plain_text_members", members.toString());
            values.put("raft_plain_text_clients", String.join(",", links.plainTextClients()));
        }
    }

    /** The name in lower case; {@code no} for null. */
    public static String word(@Nullable Enum<?> constant) {
        return constant == null ? "no" : constant.name().toLowerCase(Locale.ROOT);
    }

    private static String list(List<Member> members, boolean withAddresses) {
        StringJoiner list = new StringJoiner(",");
        for (Member member : members) {
            list.add(member.id() + (withAddresses ? "@" + member.address() : ""));
        }
        return list.toString();
    }

    /** Unknown numbers are left out. */
    private static String describe(MemberStatus member) {
        String silent = member.silentMs() < 0 ? "" : ",silent_ms=" + member.silentMs();
        String lag = member.lag() < 0 ? "" : ",lag=" + member.lag();
        return "answers=" + (member.answers() ? "yes" : "no") + silent + lag;
    }
}
