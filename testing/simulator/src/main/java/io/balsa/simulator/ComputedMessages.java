package io.balsa.simulator;

import io.balsa.config.SessionConfig;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;

/**
 * The messages that the state machine of a node has sent in one run of its process.
 *
 * @hidden Internal, not part of the API.
 */
public final class ComputedMessages {
    private final int nodeId;
    private final SessionConfig.Messages limits;
    private final Map<Long, NavigableMap<Long, Integer>> lengths = new LinkedHashMap<>();
    private long count;
    private long bytes;

    /** When the next run began. */
    long replacedAtNs = Long.MAX_VALUE;

    ComputedMessages(int nodeId, SessionConfig.Messages limits) {
        this.nodeId = nodeId;
        this.limits = limits;
    }

    void add(long session, long number, int length) {
        lengths.computeIfAbsent(session, _ -> new TreeMap<>()).put(number, length);
        count++;
        bytes += length;
    }

    public int nodeId() {
        return nodeId;
    }

    public SessionConfig.Messages limits() {
        return limits;
    }

    /** The lengths of the messages to a session, by their numbers. */
    public NavigableMap<Long, Integer> to(long session) {
        return lengths.getOrDefault(session, new TreeMap<>());
    }

    public int sessions() {
        return lengths.size();
    }

    public long count() {
        return count;
    }

    public long bytes() {
        return bytes;
    }
}
