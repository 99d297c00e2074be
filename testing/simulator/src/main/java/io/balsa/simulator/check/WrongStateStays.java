package io.balsa.simulator.check;

import io.balsa.api.NodeStatus.Divergence.State;
import io.balsa.internal.core.Raft;
import io.balsa.simulator.Divergences;
import io.balsa.simulator.Node;
import io.balsa.simulator.frame.SentFrame;
import org.agrona.collections.LongHashSet;

/**
 * 39: a wrong state stays on the node that computed it. That node offers a snapshot of it only after a third member has had three check
 * intervals to contradict it, and never in a dispute. Snapshots are told apart by the index of the injected fault.
 */
final class WrongStateStays extends Checker {
    private static final int INTERVALS = 3;

    /** The indexes of the wrong snapshots that were offered. A transfer that has begun goes on. */
    private final LongHashSet offered = new LongHashSet();

    WrongStateStays(ClusterView cluster) {
        super(cluster);
    }

    @Override
    void onSent(NodeView view, SentFrame frame) {
        if (frame.kind() != SentFrame.Kind.SNAPSHOT_OFFER || !(view.node() instanceof Node node)) {
            return;
        }
        Divergences.Fault fault = Divergences.onlyFault(node);
        if (fault == null || fault.node() != node.id() || !Divergences.hasWrongState(node)) {
            return;
        }
        // An operator's choice overrules the rule, and a fenced member has no state to lose.
        Node receiver =
                cluster.has(frame.receiver()) ? cluster.node(frame.receiver()).node() : null;
        boolean isExempt = Divergences.operatorOf(node).hasNamed(node.id())
                || Divergences.hasInstalledFault(node)
                || (receiver != null && Divergences.wasMadeToDiverge(receiver));
        count.judgeUnless(isExempt);
        if (isExempt || frame.snapshotIndex() <= fault.index() || !offered.add(frame.snapshotIndex())) {
            return;
        }
        require(Divergences.stateOf(node) != State.DISPUTED, view, "is in a dispute, and offers its wrong state");
        Raft raft = node.raft();
        require(
                raft == null
                        || raft.membership().all().stream()
                                .allMatch(member -> member.id() == node.id() || member.id() == frame.receiver())
                        || node.monotonicNs() - fault.atNs() >= INTERVALS * fault.checkIntervalNs(),
                view,
                "offers its wrong state before another member could compare it");
    }
}
