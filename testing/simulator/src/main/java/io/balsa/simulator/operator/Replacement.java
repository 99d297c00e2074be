package io.balsa.simulator.operator;

import io.balsa.internal.core.Raft;
import io.balsa.simulator.Node;
import io.balsa.simulator.Simulation;
import java.util.List;

/**
 * A recovery that is meant to replace a history.
 *
 * @param survivors the members of the new history
 * @param known the other nodes that all survivors had in their configurations, and so can contact
 * @param wallMs the earliest time of the survivors' clocks at the recovery
 */
public record Replacement(List<Node> survivors, List<Node> known, long wallMs) {
    /** @param survivors stopped, and not yet recovered */
    static Replacement of(Simulation simulation, List<Node> survivors) {
        List<Node> known = simulation.nodes().stream()
                .filter(node -> !survivors.contains(node))
                .filter(node -> survivors.stream().allMatch(own -> isInLog(node.id(), own)))
                .toList();
        return new Replacement(
                List.copyOf(survivors),
                known,
                survivors.stream().mapToLong(Node::wallMs).min().orElseThrow());
    }

    /** A leader's membership also has the nodes that catch up for a change, which no configuration names yet. */
    private static boolean isInLog(int id, Node survivor) {
        if (survivor.membership().find(id) == null) {
            return false;
        }
        return !(survivor.raft() instanceof Raft raft) || raft.members().isConfigured(id);
    }
}
