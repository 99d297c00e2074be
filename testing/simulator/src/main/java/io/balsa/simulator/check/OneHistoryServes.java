package io.balsa.simulator.check;

import io.balsa.api.Command;
import io.balsa.api.RemovedException;
import io.balsa.internal.core.Raft;
import io.balsa.simulator.Node;
import io.balsa.simulator.NodeObserver;
import io.balsa.simulator.Simulation;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;

/**
 * Invariant 66: only a deliberate recovery stops a history, and a stopped member applies nothing until it is resumed. It judges from what the operator
 * did, and from which processes ended and which commands were applied. That a replaced history does stop is a demand of the healing.
 *
 * @hidden Internal, not part of the API.
 */
public final class OneHistoryServes implements NodeObserver {
    public static final String NAME = "OneHistoryServes";

    private final Simulation simulation;
    private final boolean isJudging;
    private final Set<Integer> replaced = new TreeSet<>();
    private final Set<Integer> stopped = new TreeSet<>();

    /** Before the first step. */
    public OneHistoryServes(Simulation simulation, boolean isJudging) {
        this.simulation = simulation;
        this.isJudging = isJudging;
        simulation.observe(this);
    }

    /** Whether a node is down because it has heard of a newer history. */
    public static boolean hasStopped(Node node) {
        return !node.isUp()
                && node.failure() instanceof RemovedException cause
                && String.valueOf(cause.getMessage()).contains("a recovery has replaced its history");
    }

    /** The operator has made a recovery in order to replace the history of these nodes. */
    public void onReplaced(List<Integer> nodes) {
        replaced.addAll(nodes);
    }

    /** A node of a replaced history was recovered too, so that no history is newer than its own. */
    public void onTwin(int node) {
        replaced.remove(node);
        stopped.remove(node);
    }

    /** The operator has stopped the new history, and resumed the original. */
    public void onResumed() {
        replaced.clear();
        stopped.clear();
    }

    /** A member of a replaced history must have stopped, because the newer one has served and reached it for long enough. */
    public void requireStopped(Node node) {
        require(!node.isUp(), node, "has not stopped, although it hears a history that has replaced its own");
    }

    /** With the name of the newer history, a replaced member would be believed there, even if it has ended as removed for now. */
    public void requireOwnName(Node node, Node newer) {
        if (nameOf(node) != 0 && !node.history().equals(newer.history())) {
            require(nameOf(node) != nameOf(newer), node, "has adopted the name of a history that has replaced its own");
        }
    }

    private static long nameOf(Node node) {
        return node.raft() instanceof Raft raft
                ? raft.envelope().history().ancestry().name()
                : 0;
    }

    @Override
    public boolean watchesAllHistories() {
        return true;
    }

    @Override
    public void onEnd(Node node) {
        if (hasStopped(node)) {
            require(replaced.contains(node.id()), node, "was stopped by a history that was not meant to replace it");
            stopped.add(node.id());
        }
    }

    @Override
    public void onWipe(Node node) {
        stopped.remove(node.id());
    }

    @Override
    public void onApply(Node node, Command command) {
        if (!stopped.isEmpty()) {
            require(!stopped.contains(node.id()), node, "applies a command after it was stopped");
        }
    }

    private void require(boolean holds, Node node, String what) {
        simulation.judgements.of(NAME).judge();
        if (!holds && isJudging) {
            throw new Violation(NAME, node + " " + what, simulation.where());
        }
    }
}
