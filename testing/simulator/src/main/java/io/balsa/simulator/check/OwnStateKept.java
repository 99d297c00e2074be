package io.balsa.simulator.check;

import io.balsa.simulator.Divergences;
import io.balsa.simulator.Node;
import io.balsa.spi.Recovered;
import org.agrona.collections.IntHashSet;
import org.agrona.collections.Long2LongHashMap;

/**
 * 39: a state that only one node has computed never replaces another node's own, however long that node has waited. The injected fault shows which
 * state that is. It may do so only after the node has saved its own, in a cluster without a third member, or where all learners of a single voter
 * have run behind its log or as copies.
 */
final class OwnStateKept extends Checker {
    private static final long NONE = -1;

    /** By node: what it had applied at the end of its last turn, if it has computed that state itself and has not given it up. */
    private final Long2LongHashMap own = new Long2LongHashMap(NONE);
    /** By node: the index of the snapshot that it last restored. */
    private final Long2LongHashMap restored = new Long2LongHashMap(NONE);
    /** By node: the last state of which it had a snapshot. */
    private final Long2LongHashMap saved = new Long2LongHashMap(NONE);

    /** Nodes that have had a turn since their start, so that a snapshot which they restore is a fetched one. */
    private final IntHashSet running = new IntHashSet();

    /** Nodes that in their last turn were copies, or had not applied what another node had purged. */
    private final IntHashSet dependent = new IntHashSet();

    OwnStateKept(ClusterView cluster) {
        super(cluster);
    }

    @Override
    void onStart(NodeView view, Recovered recovered) {
        own.remove(view.id());
        running.remove(view.id());
    }

    @Override
    void onEnd(NodeView view) {
        running.remove(view.id());
    }

    @Override
    void onTurnEnd(NodeView view) {
        if (!(view.node() instanceof Node node) || !Divergences.areChecked(node)) {
            return;
        }
        running.add(view.id());
        long applied = view.now().applied();
        if (!Divergences.isIndependent(node) || isBehindPurgedLog(applied)) {
            dependent.add(view.id());
        } else {
            dependent.remove(view.id());
        }
        if (Divergences.wasMadeToDiverge(node) || Divergences.isFenced(node) || node.isMissingState()) {
            own.remove(view.id());
        } else if (applied > Math.max(0, restored.get(view.id()))) {
            own.put(view.id(), applied);
        }
        if (view.now().snapshots().stream().anyMatch(head -> head.index() == applied)) {
            saved.put(view.id(), applied);
        }
    }

    private boolean isBehindPurgedLog(long applied) {
        for (NodeView other : cluster.nodes()) {
            if (other.node() instanceof Node node && node.isUp() && node.firstIndex() - 1 > applied) {
                return true;
            }
        }
        return false;
    }

    @Override
    void onRestore(NodeView view, long index) {
        if (!(view.node() instanceof Node node)) {
            return;
        }
        long applied = own.remove(view.id());
        if (!running.contains(view.id())) {
            // Its own snapshot is its own state.
            restored.put(view.id(), Math.clamp(restored.get(view.id()), 0, index));
            return;
        }
        restored.put(view.id(), index);
        Divergences.Fault fault = Divergences.onlyFault(node);
        if (applied == NONE || fault == null || index < fault.index()) {
            return;
        }
        boolean isChosen = Divergences.operatorOf(node).hasNamedAny();
        count.judgeUnless(isChosen);
        require(
                !Divergences.hasInstalledFault(node)
                        || isChosen
                        || (lacksWitness(view) && saved.get(view.id()) == applied),
                view,
                "had its own state at index %d, and has installed one that only node %d computed",
                applied,
                fault.node());
    }

    /** The node itself may not know of the latest changes. */
    private boolean lacksWitness(NodeView receiver) {
        return cluster.nodes().stream()
                .anyMatch(sender -> sender.id() != receiver.id()
                        && sender.node() instanceof Node node
                        && Divergences.hasWrongState(node)
                        && sender.membership().all().stream()
                                .allMatch(member -> member.id() == sender.id()
                                        || member.id() == receiver.id()
                                        || (sender.membership().voters().size() == 1
                                                && dependent.contains(member.id()))));
    }
}
