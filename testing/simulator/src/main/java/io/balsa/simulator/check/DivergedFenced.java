package io.balsa.simulator.check;

import io.balsa.api.Command;
import io.balsa.api.NodeStatus.Divergence.State;
import io.balsa.simulator.DisputeOperator;
import io.balsa.simulator.Divergences;
import io.balsa.simulator.Node;
import io.balsa.simulator.frame.SentFrame;
import io.balsa.spi.Recovered;
import org.agrona.collections.IntHashSet;

/**
 * 39: no node raises an alarm unless one has diverged, and only that one is fenced, unless an operator names another. A fenced node begins no entry, passes on no
 * snapshot and takes no command, and its fence is lifted only when its state was replaced. Copies of a wrong state never outvote a
 * right one, unless the fault has reached every node. A right state that was reported as disputed is not replaced by a wrong one.
 */
final class DivergedFenced extends Checker {
    /** Nodes that were fenced between two entries at the end of their last turn. */
    private final IntHashSet stopped = new IntHashSet();

    private final IntHashSet fenced = new IntHashSet();

    /** Nodes whose fence is from an earlier run. Their restored state may be right. */
    private final IntHashSet fencedAtStart = new IntHashSet();

    /** Nodes that have waited for the state of a node that the operator named. */
    private final IntHashSet overruled = new IntHashSet();

    /** Nodes that had the right state, and reported a dispute, at the end of their last turn. */
    private final IntHashSet rightAndDisputed = new IntHashSet();
    /** Nodes whose dispute was judged when it began. It may be with a node that a recovery has given up since. */
    private final IntHashSet disputed = new IntHashSet();

    DivergedFenced(ClusterView cluster) {
        super(cluster);
    }

    @Override
    void onStart(NodeView view, Recovered recovered) {
        stopped.remove(view.id());
        fenced.remove(view.id());
        fencedAtStart.remove(view.id());
        rightAndDisputed.remove(view.id());
        Node node = view.node();
        if (node != null && Divergences.isFenced(node)) {
            fencedAtStart.add(view.id());
        }
        if (node != null && Divergences.stateOf(node) == State.DISPUTED && Divergences.wasCaused(node)) {
            disputed.add(view.id());
        }
    }

    @Override
    void onApply(NodeView view, Command command) {
        Node node = view.node();
        boolean isStopped = node != null && Divergences.isFenced(node) && stopped.contains(view.id());
        if (stopped.contains(view.id())) {
            count.judge();
        }
        require(!isStopped, view, "applies a command while it is fenced");
    }

    @Override
    void onSent(NodeView view, SentFrame frame) {
        Node node = view.node();
        if (node != null && frame.kind() == SentFrame.Kind.SNAPSHOT_OFFER) {
            if (fenced.contains(view.id())) {
                count.judge();
            }
            require(
                    !Divergences.isFenced(node) || !fenced.contains(view.id()),
                    view,
                    "is fenced, and offers a snapshot");
        }
    }

    @Override
    void onTurnEnd(NodeView view) {
        Node node = view.node();
        State state = node == null ? State.NONE : Divergences.stateOf(node);
        if (node != null) {
            requireDisputedStateKept(view, node, state);
        }
        if (state != State.DISPUTED) {
            disputed.remove(view.id());
        }
        if (node == null || state == State.NONE) {
            // The operator has chosen a fenced node.
            fenced.remove(view.id());
            fencedAtStart.remove(view.id());
            stopped.remove(view.id());
            return;
        }
        count.judge();
        if (state == State.DISPUTED) {
            boolean isNew = disputed.add(view.id());
            require(!isNew || isAnyFaulty(), view, "reports a divergence, and no node has diverged");
            return;
        }
        if (isOverruled(node)) {
            overruled.add(view.id());
        }
        require(
                Divergences.wasMadeToDiverge(node) || overruled.contains(view.id()),
                view,
                "was fenced, and has not diverged");
        if (state == State.FENCED) {
            onFenced(view, node);
        } else if (fenced.remove(view.id())) {
            stopped.remove(view.id());
            boolean isReplaced = !Divergences.hasDiverged(node) || Divergences.hasInstalledFault(node);
            require(isReplaced, view, "serves again with its diverged state");
        }
    }

    private void requireDisputedStateKept(NodeView view, Node node, State state) {
        if (rightAndDisputed.remove(view.id()) && Divergences.hasInstalledFault(node)) {
            require(
                    Divergences.wasCausedRepeatedly(node) || isOverruled(node),
                    view,
                    "had the right state in a dispute, and has installed a wrong one");
        }
        if (state == State.DISPUTED && Divergences.hasRightState(node)) {
            rightAndDisputed.add(view.id());
        }
    }

    private void onFenced(NodeView view, Node node) {
        var raft = node.raft();
        require(raft == null || !raft.takesCommands(), view, "takes commands while it is fenced");
        if (fenced.add(view.id()) && !fencedAtStart.remove(view.id())) {
            if (!Divergences.hasDiverged(node) && (wereAllFaulty() || isOverruled(node))) {
                count.exempt();
            }
            require(
                    Divergences.hasDiverged(node) || wereAllFaulty() || isOverruled(node),
                    view,
                    "has the right state, and was outvoted");
        }
        if (Divergences.isBetweenEntries(node)) {
            stopped.add(view.id());
        }
    }

    private static boolean isOverruled(Node node) {
        return Divergences.operatorOf(node).hasNamed(DisputeOperator.awaitedMember(node));
    }

    /** {@link OwnStateKept} makes sure that the fault reached a node only by injection, or after that node had lost or given up its state. */
    private boolean wereAllFaulty() {
        for (NodeView view : cluster.nodes()) {
            Node node = view.node();
            if (node != null && !Divergences.wasMadeToDiverge(node)) {
                return false;
            }
        }
        return true;
    }

    private boolean isAnyFaulty() {
        for (NodeView view : cluster.nodes()) {
            Node node = view.node();
            if (node != null && Divergences.wasMadeToDiverge(node)) {
                return true;
            }
        }
        return false;
    }
}
