package io.balsa.simulator.run;

import io.balsa.api.NodeStatus.Divergence.State;
import io.balsa.internal.membership.Quorum;
import io.balsa.internal.wire.Decision;
import io.balsa.simulator.DisputeOperator;
import io.balsa.simulator.Divergences;
import io.balsa.simulator.Node;
import io.balsa.simulator.Simulation;
import java.util.Comparator;
import java.util.List;

/**
 * Plays the operator of docs/divergence.md, who knows the right state. It acts only in a dispute that the nodes must not decide.
 *
 * <p>Only members count. A node that runs outside the configuration takes part in no comparison, and hears of no decision.
 */
final class Disputes {
    /** A command can time out, for instance while a failed snapshot waits for its retry. */
    private static final int MAX_INTERVENTIONS = 3;

    private final Simulation simulation;
    private final Electorate electorate;
    private final DisputeOperator operator;
    private final long delayNs;
    private long decidableAtNs;
    private int interventions;

    /** @param delayNs how long a dispute lasts before the operator acts, so that a wrong decision of the nodes would show */
    Disputes(Simulation simulation, Electorate electorate, long delayNs) {
        this.simulation = simulation;
        this.electorate = electorate;
        this.operator = simulation.divergences.operator;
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
                && !operator.isRunning()
                && up.stream().allMatch(this::followsNewestDecision)
                && up.stream().noneMatch(Divergences::isFenced)
                && (up.size() < electorate.members().size() || up.stream().allMatch(Disputes::isConfirmed));
    }

    /** Names a node with the right state. If the state that was chosen before is lost, any other will do. */
    void interveneIfUndecidable() {
        if (operator.isRunning() || !(isUndecidable() || isChosenStateLost())) {
            decidableAtNs = simulation.nowNs();
        } else if (simulation.nowNs() - decidableAtNs >= delayNs && interventions < MAX_INTERVENTIONS) {
            interventions++;
            decidableAtNs = simulation.nowNs();
            up().stream()
                    .filter(node -> canCatchUp(node) && (!Divergences.isFenced(node) || !followsNewestDecision(node)))
                    .min(Comparator.comparing(Divergences::hasDiverged))
                    .ifPresent(node -> operator.resolve(node, () -> {}));
        }
    }

    /** Whether the right state has no majority of independent voters, and one of its nodes can catch up. */
    private boolean isUndecidable() {
        List<Node> up = up().stream().filter(this::followsNewestDecision).toList();
        if (up.stream().noneMatch(Disputes::isDisputed) || up.stream().noneMatch(Divergences::hasDiverged)) {
            return false;
        }
        List<Node> right = up.stream()
                .filter(node -> !Divergences.hasDiverged(node) && !Divergences.isFenced(node) && !node.isMissingState())
                .toList();
        long majority = new Quorum(electorate.inForce())
                .reached(id -> right.contains(simulation.node(id)) && hasOwnVote(simulation.node(id)) ? 1 : 0);
        return majority < 1 && right.stream().anyMatch(this::canCatchUp);
    }

    private boolean isChosenStateLost() {
        return !up().stream().allMatch(this::followsNewestDecision)
                && up().stream().filter(this::followsNewestDecision).noneMatch(this::canCatchUp);
    }

    /** Whether it has applied all that the others purged. */
    private boolean canCatchUp(Node node) {
        return !node.isMissingState() && up().stream().allMatch(other -> node.appliedIndex() >= other.firstIndex() - 1);
    }

    private boolean followsNewestDecision(Node node) {
        Decision followed = DisputeOperator.followed(node);
        return up().stream().noneMatch(other -> DisputeOperator.newest(other).isAfter(followed));
    }

    private static boolean isConfirmed(Node node) {
        return hasOwnVote(node) && !isDisputed(node);
    }

    private static boolean hasOwnVote(Node node) {
        return Divergences.isIndependent(node) && !node.isMissingState();
    }

    private static boolean isDisputed(Node node) {
        return Divergences.stateOf(node) == State.DISPUTED;
    }

    private List<Node> up() {
        return electorate.members().stream().filter(Node::isUp).toList();
    }
}
