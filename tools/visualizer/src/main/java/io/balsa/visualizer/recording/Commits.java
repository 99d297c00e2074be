package io.balsa.visualizer.recording;

import io.balsa.simulator.Node;
import io.balsa.simulator.machine.SimHistory;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;

/** The term of each entry that some node has committed. Logs are purged, and a node forgets its commit index when it restarts. */
final class Commits {
    /** By index. After a recovery, another history commits other entries at the same indexes. */
    private final Map<SimHistory, NavigableMap<Long, Long>> terms = new LinkedHashMap<>();

    void look(Node node) {
        if (node.isUp()) {
            NavigableMap<Long, Long> known = knownTo(node);
            long from = Math.max(node.firstIndex(), known.isEmpty() ? 1 : known.lastKey() + 1);
            for (long index = from; index <= Math.min(node.commitIndex(), node.lastIndex()); index++) {
                known.put(index, node.termAt(index));
            }
        }
    }

    /** Of the entry that is committed at an index in that node's history; 0 for none. */
    long termAt(Node node, long index) {
        return knownTo(node).getOrDefault(index, 0L);
    }

    private NavigableMap<Long, Long> knownTo(Node node) {
        return terms.computeIfAbsent(node.history(), _ -> new TreeMap<>());
    }
}
