package io.balsa.simulator.run;

import io.balsa.api.Command;
import io.balsa.simulator.Node;
import io.balsa.simulator.NodeObserver;
import io.balsa.simulator.Operation;
import io.balsa.simulator.Simulation;
import io.balsa.simulator.check.Violation;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/**
 * Invariant 66: only a deliberate recovery stops a history, and it does so once it serves and reaches a member. A stopped member applies
 * nothing until it is resumed. It judges from what the operator did, and from which processes ended and which commands were applied.
 */
final class OneHistoryServes implements NodeObserver {
    static final String NAME = "OneHistoryServes";

    private final Simulation simulation;
    private final List<Node> original;
    private final Set<Node> stopped = new LinkedHashSet<>();
    private boolean isReplaced;

    /** From then on the original must acknowledge no new command. */
    private long deadlineNs = Long.MAX_VALUE;

    OneHistoryServes(Simulation simulation) {
        this.simulation = simulation;
        original = List.copyOf(simulation.nodes());
        simulation.observe(this);
    }

    /** The operator has recovered a node in order to replace the original. */
    void onReplaced() {
        isReplaced = true;
    }

    /** The new history serves, and reaches the original from now on. */
    void onReachable(long graceNs) {
        deadlineNs = isReplaced ? simulation.nowNs() + graceNs : Long.MAX_VALUE;
    }

    /** The operator has stopped the new history, and resumed the original. */
    void onResumed() {
        isReplaced = false;
        deadlineNs = Long.MAX_VALUE;
        stopped.clear();
    }

    /** Between steps. */
    void checkProcesses() {
        for (Node node : simulation.nodes()) {
            if (!node.isUp() && node.isRemoved()) {
                require(isReplaced && original.contains(node), node + " has stopped: " + node.failure());
                stopped.add(node);
            } else if (node.isUp() && original.contains(node)) {
                require(simulation.nowNs() < deadlineNs || stopped.contains(node), node + " has not stopped");
            }
        }
    }

    @Override
    public void onApply(Node node, Command command) {
        require(!stopped.contains(node), node + " applies index " + command.index() + " after it was stopped");
    }

    /** @param isInState whether the original has it in the end */
    void checkWriteToOriginal(Operation write, boolean isInState) {
        require(isInState || !write.isApplied(), "the original has lost " + write);
    }

    void require(boolean holds, String what) {
        simulation.judgements.of(NAME).judge();
        if (!holds) {
            throw new Violation(NAME, "beside a recovered node, " + what, simulation.where());
        }
    }
}
