package io.balsa.cli.survey;

import io.balsa.internal.wire.StatusFrames;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** What a node's INFO says of itself. @param fields by name */
public record NodeInfo(Map<String, String> fields) {
    private static final String CLOCK_AHEAD = "clock_ahead_ms";

    static NodeInfo parse(String info) {
        return new NodeInfo(StatusFrames.parse(info));
    }

    /** Compares clocks: the node looked at its own between these two moments of this machine's. */
    NodeInfo heard(long beforeMs, long afterMs) {
        long told = number("clock_ms");
        if (told == 0) {
            return this;
        }
        long ahead = told > afterMs ? told - afterMs : Math.min(0, told - beforeMs);
        Map<String, String> more = new HashMap<>(fields);
        more.put(CLOCK_AHEAD, Long.toString(ahead));
        return new NodeInfo(Map.copyOf(more));
    }

    /** By how much the node's clock is ahead of this machine's at least, in milliseconds; behind it below 0. */
    public long clockAheadMs() {
        return number(CLOCK_AHEAD);
    }

    public boolean isOf(String cluster) {
        return text("cluster_name").equals(cluster);
    }

    public boolean isLeader() {
        return text("role").equals("leader");
    }

    /** Id of the leader that the node follows; 0 for none. */
    public int leaderId() {
        return (int) number("leader_id");
    }

    public long term() {
        return number("term");
    }

    public long commitIndex() {
        return number("commit_index");
    }

    public long appliedIndex() {
        return number("applied_index");
    }

    public long lastIndex() {
        return number("last_index");
    }

    /** Last index that the newest snapshot reflects; 0 for none. */
    public long snapshotIndex() {
        return number("snapshot_index");
    }

    public String stateHash() {
        return text("state_hash");
    }

    public String text(String name) {
        return fields.getOrDefault(name, "");
    }

    /** The items of a value that is separated by commas. */
    public List<String> list(String name) {
        return text(name).isEmpty() ? List.of() : List.of(text(name).split(","));
    }

    /** 0 when it is not there. */
    public long number(String name) {
        return Long.parseLong(fields.getOrDefault(name, "0"));
    }
}
