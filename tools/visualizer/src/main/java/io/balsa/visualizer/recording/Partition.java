package io.balsa.visualizer.recording;

import io.balsa.simulator.Node;
import io.balsa.simulator.Simulation;
import java.util.ArrayList;
import java.util.List;
import java.util.function.IntPredicate;

/** What the links that are cut mean for one node. */
record Partition(Simulation simulation, Node node) {
    /** Whether messages between this node and another are lost, in either direction. */
    boolean separates(int other) {
        return isMute(other) || isDeaf(other);
    }

    /** Sentences that each end with a blank; empty when no link of the node is cut. */
    String explain() {
        List<Integer> both = others(id -> isMute(id) && isDeaf(id));
        List<Integer> mute = others(id -> isMute(id) && !isDeaf(id));
        List<Integer> deaf = others(id -> !isMute(id) && isDeaf(id));
        List<String> effects = new ArrayList<>();
        if (!both.isEmpty()) {
            effects.add("cuts " + node + " off from " + Voters.names(both));
        }
        if (!mute.isEmpty()) {
            effects.add("drops what " + node + " sends to " + Voters.names(mute));
        }
        if (!deaf.isEmpty()) {
            effects.add("drops what " + node + " should receive from " + Voters.names(deaf));
        }
        if (effects.isEmpty()) {
            return "";
        }
        return "A partition " + String.join(", and ", effects) + ". " + side();
    }

    private String side() {
        if (node.membership().voters().isEmpty()) {
            return "";
        }
        return Voters.isMajority(node.membership(), voter -> !separates(voter))
                ? "Its side still has a majority of the voters. "
                : "Its side has no majority of the voters. ";
    }

    private List<Integer> others(IntPredicate test) {
        return simulation.nodes().stream().map(Node::id).filter(test::test).toList();
    }

    private boolean isMute(int other) {
        return isCut(node.id(), other);
    }

    private boolean isDeaf(int other) {
        return isCut(other, node.id());
    }

    private boolean isCut(int from, int to) {
        return from != to
                && simulation.has(from)
                && simulation.has(to)
                && simulation.network().link(from, to).isCut();
    }
}
