package io.balsa.simulator.run;

import io.balsa.api.NodeStatus.Divergence.State;
import io.balsa.simulator.Divergences;
import io.balsa.simulator.Node;
import io.balsa.simulator.Simulation;
import java.util.List;

/** Plays the operator of docs/divergence.md, who knows the right state. It acts only in a dispute that the nodes must not decide. */
final class Disputes {
    /** A wrong snapshot that was being written or fetched may survive one intervention. */
    private static final int MAX_INTERVENTIONS = 3;

    private final Simulation simulation;
    private final long delayNs;
    private long decidableAtNs;
    private int interventions;

    /** @param delayNs how long a dispute lasts before the operator acts, so that a wrong decision of the nodes would show */
    Disputes(Simulation simulation, long delayNs) {
        this.simulation = simulation;
        this.delayNs = delayNs;
        this.decidableAtNs = simulation.nowNs();
    }

    int interventions() {
        return interventions;
    }

    /**
     * Whether all running nodes have one state and serve it. That is the wrong one if all others fell behind the log of a wrong leader. With
     * all nodes up, no dispute and no unconfirmed copy may remain.
     */
    boolean areSettled() {
        List<Node> up = up();
        boolean areEqual =
                up.stream().noneMatch(Divergences::hasDiverged) || up.stream().allMatch(Divergences::hasWrongState);
        return areEqual
                && up.stream().noneMatch(Divergences::isFenced)
                && (up.size() < simulation.nodes().size()
                        || up.stream().allMatch(node -> hasOwnVote(node) && !isDisputed(node)));
    }

    /** Stops the nodes with the wrong state, deletes their snapshots and starts them again. */
    void interveneIfUndecidable() {
        if (!isUndecidable()) {
            decidableAtNs = simulation.nowNs();
        } else if (simulation.nowNs() - decidableAtNs >= delayNs && interventions < MAX_INTERVENTIONS) {
            interventions++;
            decidableAtNs = simulation.nowNs();
            List<Node> wrong = up().stream().filter(Divergences::hasDiverged).toList();
            simulation.tell(() -> "the operator ends a dispute against " + wrong);
            wrong.forEach(Node::crash);
            wrong.forEach(node -> node.storage().deleteAllSnapshots());
            wrong.forEach(Node::start);
        }
    }

    /** Whether the right state has no majority of independent voters, and one of its nodes has applied all that the others purged. */
    private boolean isUndecidable() {
        List<Node> up = up();
        if (up.stream().noneMatch(Disputes::isDisputed) || up.stream().noneMatch(Divergences::hasDiverged)) {
            return false;
        }
        List<Node> right = up.stream()
                .filter(node -> !Divergences.hasDiverged(node) && !Divergences.isFenced(node) && !node.isMissingState())
                .toList();
        long purged = up.stream().mapToLong(Node::firstIndex).max().orElseThrow() - 1;
        return 2 * right.stream().filter(Disputes::hasOwnVote).count()
                        <= simulation.nodes().size()
                && right.stream().anyMatch(node -> node.appliedIndex() >= purged);
    }

    private static boolean hasOwnVote(Node node) {
        return Divergences.isIndependent(node) && !node.isMissingState();
    }

    private static boolean isDisputed(Node node) {
        return Divergences.stateOf(node) == State.DISPUTED;
    }

    private List<Node> up() {
        return simulation.nodes().stream().filter(Node::isUp).toList();
    }
}
