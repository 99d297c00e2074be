package io.balsa.simulator.operator;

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
                .filter(node ->
                        survivors.stream().allMatch(own -> own.membership().find(node.id()) != null))
                .toList();
        return new Replacement(
                List.copyOf(survivors),
                known,
                survivors.stream().mapToLong(Node::wallMs).min().orElseThrow());
    }
}
