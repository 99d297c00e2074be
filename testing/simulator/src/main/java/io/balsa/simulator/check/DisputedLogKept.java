package io.balsa.simulator.check;

import io.balsa.api.NodeStatus.Divergence.State;
import io.balsa.config.SnapshotConfig;
import io.balsa.simulator.Divergences;
import io.balsa.simulator.Node;
import io.balsa.spi.SnapshotHead;
import java.util.LinkedHashMap;
import java.util.Map;
import org.agrona.collections.Long2LongHashMap;

/**
 * 39: a node in a dispute keeps the entries that its opponent lacks, up to the configured limit. Otherwise the member with the right state could not catch up,
 * and the operator would have to name a wrong one.
 */
final class DisputedLogKept extends Checker {
    /** What the node had applied when it first reported the dispute. It may have purged that before. */
    private final Map<Pair, Long> beganAt = new LinkedHashMap<>();

    /** By node, over all its lives. */
    private final Long2LongHashMap mostApplied = new Long2LongHashMap(-1);

    private record Pair(int node, int opponent) {}

    DisputedLogKept(ClusterView cluster) {
        super(cluster);
    }

    @Override
    void onBeginAfter(NodeView view, SnapshotHead head) {
        forget(view);
    }

    private void forget(NodeView view) {
        if (!beganAt.isEmpty()) {
            beganAt.keySet().removeIf(pair -> pair.node == view.id());
        }
    }

    @Override
    void onTurnEnd(NodeView view) {
        mostApplied.put(
                view.id(), Math.max(mostApplied.get(view.id()), view.now().applied()));
        if (!(view.node() instanceof Node node) || Divergences.stateOf(node) != State.DISPUTED) {
            forget(view);
            return;
        }
        for (NodeView other : cluster.nodes()) {
            Pair pair = new Pair(view.id(), other.id());
            if (Divergences.isOpponent(node, other.id())) {
                long began = beganAt.computeIfAbsent(pair, _ -> mostApplied.get(view.id()));
                judge(view, node, Math.max(began, mostApplied.get(other.id())));
            } else {
                beganAt.remove(pair);
            }
        }
    }

    private void judge(NodeView view, Node node, long neededAfter) {
        SnapshotConfig config = node.options().snapshots();
        long purged = view.now().firstIndex() - 1;
        if (config == null
                || (purged < view.before().firstIndex()
                        && view.now().snapshots().equals(view.before().snapshots()))) {
            return;
        }
        // The journal's records are longer than the entries, hence the half.
        boolean mayPurge = node.storage().isDamaged()
                || cluster.committedBytes(0, Long.MAX_VALUE) > config.maxCursorLagBytes() / 2;
        count.judgeUnless(mayPurge);
        require(
                mayPurge || purged <= neededAfter,
                view,
                "purges its log up to %d, and its opponent needs the entries after %d",
                purged,
                neededAfter);
    }
}
