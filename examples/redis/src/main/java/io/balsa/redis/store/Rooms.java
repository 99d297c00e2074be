package io.balsa.redis.store;

import io.balsa.api.Membership;
import java.util.Map;
import java.util.TreeMap;

/**
 * How much each node can hold, as it told through the log when it started. Nothing that a command does to keys depends on it:
 * servers look at it before a write enters the log, so that nodes that do not know of rooms, and journals from before there
 * were any, lead to the same keys. Immutable.
 *
 * @param bytesByNode also of nodes that are members no more: the log does not tell the store who is one
 */
public record Rooms(Map<Integer, Long> bytesByNode) {
    static final Rooms NONE = new Rooms(Map.of());

    Rooms with(int nodeId, long bytes) {
        Map<Integer, Long> more = new TreeMap<>(bytesByNode);
        more.put(nodeId, (Long) bytes);
        return new Rooms(more);
    }

    /** Of these members, those that told. */
    public Rooms of(Membership members) {
        Map<Integer, Long> present = new TreeMap<>(bytesByNode);
        present.keySet().removeIf(node -> members.find(node) == null);
        return new Rooms(present);
    }

    /** What the node with the least room can hold; {@link Occupancy#UNTOLD} when none told. */
    public long smallest() {
        return bytesByNode.values().stream().mapToLong(Long::longValue).min().orElse(Occupancy.UNTOLD);
    }

    public int count() {
        return bytesByNode.size();
    }
}
