package io.balsa.simulator.check;

import io.balsa.api.Member;
import io.balsa.api.NodeStatus.Divergence.State;
import io.balsa.config.SnapshotConfig;
import io.balsa.internal.core.Raft;
import io.balsa.simulator.Divergences;
import io.balsa.simulator.Node;
import io.balsa.spi.Recovered;
import io.balsa.spi.SnapshotHead;
import org.agrona.collections.IntHashSet;
import org.agrona.collections.Long2LongHashMap;

/**
 * 39: a node keeps the entries that another member lacks, unless a second node has computed its state that far, or the configured limit is reached.
 * Otherwise that member could not catch up without an operator. {@link DisputedLogKept} judges a node in a dispute.
 */
final class UnwitnessedLogKept extends Checker {
    /** By node, over all its lives. */
    private final Long2LongHashMap mostApplied = new Long2LongHashMap(-1);
    /** Nodes whose log has begun anew in this turn, which is no purge. */
    private final IntHashSet begun = new IntHashSet();

    UnwitnessedLogKept(ClusterView cluster) {
        super(cluster);
    }

    @Override
    void onStart(NodeView view, Recovered recovered) {
        begun.add(view.id());
    }

    @Override
    void onBeginAfter(NodeView view, SnapshotHead head) {
        begun.add(view.id());
    }

    @Override
    void onTurnEnd(NodeView view) {
        if (!(view.node() instanceof Node node) || !Divergences.areChecked(node)) {
            return;
        }
        mostApplied.put(
                view.id(), Math.max(mostApplied.get(view.id()), view.now().applied()));
        long purged = view.now().firstIndex() - 1;
        if (begun.remove(view.id()) || purged < view.before().firstIndex()) {
            return;
        }
        boolean isExempt = mayPurge(node);
        count.judgeUnless(isExempt);
        long limit = Math.max(computedByAnother(node), appliedByAll(view));
        if (purged > appliedByAll(view) && cluster.nodes().size() < mostApplied.size()) {
            cluster.judgements.reach("a log is purged after its witness has left");
        }
        require(
                isExempt || purged <= limit,
                view,
                "purges its log up to %d, and a member needs the entries after %d, which have no witness",
                purged,
                limit);
    }

    private boolean mayPurge(Node node) {
        SnapshotConfig config = node.options().snapshots();
        Raft raft = node.raft();
        // The journal's records are longer than the entries, hence the half.
        return config == null
                || raft == null
                || raft.diskSpace().isFull()
                || node.isOutdated()
                || Divergences.stateOf(node) != State.NONE
                || Divergences.operatorOf(node).hasNamedAny()
                || cluster.committedBytes(0, Long.MAX_VALUE) > config.maxCursorLagBytes() / 2;
    }

    private long computedByAnother(Node node) {
        Divergences.Fault fault = Divergences.onlyFault(node);
        // A node that a recovery has left out since was a witness all the same.
        long computed = mostApplied.keySet().stream()
                .filter(other -> other != node.id())
                .mapToLong(other -> mostApplied.get(other.longValue()))
                .max()
                .orElse(0);
        boolean isAlone = fault != null
                && Divergences.hasWrongState(node)
                && cluster.nodes().stream()
                        .anyMatch(other -> other.node() instanceof Node right
                                && node.membership().find(right.id()) != null
                                && !Divergences.wasMadeToDiverge(right));
        return fault != null && isAlone ? Math.min(computed, fault.index()) : computed;
    }

    private long appliedByAll(NodeView view) {
        long lowest = Long.MAX_VALUE;
        for (Member member : view.membership().all()) {
            boolean isFenced = cluster.has(member.id())
                    && cluster.node(member.id()).node() instanceof Node other
                    && Divergences.isFenced(other);
            // It may have joined after the purge, in the same turn.
            boolean isNew = view.membershipBefore().find(member.id()) == null;
            lowest = member.id() == view.id() || isFenced || isNew
                    ? lowest
                    : Math.min(lowest, Math.max(0, mostApplied.get(member.id())));
        }
        return lowest;
    }
}
