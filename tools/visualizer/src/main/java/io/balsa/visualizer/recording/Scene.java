package io.balsa.visualizer.recording;

import io.balsa.internal.core.Raft;
import io.balsa.simulator.Node;
import io.balsa.simulator.Simulation;
import java.util.Comparator;
import java.util.List;

/** A simulated cluster as it is now, and what was recorded of its past. Explanations rest on both. */
record Scene(Simulation simulation, Standings standings, Ballots ballots, Commits commits) {
    /** Of equal logs the leader's comes first: only it knows the nodes that are catching up. */
    private static final Comparator<Node> NEWEST = Comparator.comparingLong(Node::lastTerm)
            .thenComparingLong(Node::lastIndex)
            .thenComparing(Node::isLeader);

    Scene(Simulation simulation) {
        this(simulation, new Standings(), new Ballots(), new Commits());
    }

    void look(Node node) {
        ballots.look(node);
        commits.look(node);
    }

    void lookAtMembers(Moment moment) {
        List<Node> nodes = simulation.nodes();
        Node newest = nodes.stream().filter(Scene::knowsMembers).max(NEWEST).orElse(null);
        Raft raft = newest == null ? null : newest.raft();
        if (raft != null) {
            boolean isCommitted = raft.members().configurationIndex() <= raft.commitIndex();
            standings.look(
                    moment,
                    nodes.stream().map(Node::id).toList(),
                    raft.membership(),
                    id -> isCommitted && raft.members().isConfigured(id));
        }
    }

    private static boolean knowsMembers(Node node) {
        return node.raft() != null
                && !node.isApart()
                && (node.isUp() || !node.storage().isEmpty())
                && !node.membership().voters().isEmpty();
    }
}
