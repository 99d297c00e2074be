package io.balsa.simulator.check;

import io.balsa.api.Membership;
import io.balsa.config.RaftConfig;
import io.balsa.internal.core.Raft;
import io.balsa.internal.membership.MembershipCodec;
import io.balsa.simulator.Node;
import io.balsa.simulator.frame.SentFrame;
import io.balsa.spi.EntryFrame;
import io.balsa.spi.Recovered;
import io.balsa.spi.SnapshotHead;
import org.agrona.collections.Int2ObjectHashMap;

/**
 * 25: members change by a joint configuration, and that ends. Once a majority of both halves is whole, a leader commits it, as {@code Liveness} demands; and a leader
 * that knows it committed goes on to the new configuration, unless its journal takes nothing, with which it does not lead for long.
 */
final class JointChanges extends Checker {
    private static final int MOST_TIMEOUTS = 4;

    private final Stretches joint = new Stretches();
    /** The latest configuration in each log. */
    private final Int2ObjectHashMap<Membership> latest = new Int2ObjectHashMap<>();

    JointChanges(ClusterView cluster) {
        super(cluster);
    }

    @Override
    void onStart(NodeView node, Recovered recovered) {
        joint.end(node);
        latest.remove(node.id());
    }

    @Override
    void onTruncate(NodeView node, long fromIndex) {
        latest.remove(node.id());
    }

    @Override
    void onBeginAfter(NodeView node, SnapshotHead head) {
        latest.remove(node.id());
    }

    @Override
    void onAppend(NodeView node, EntryFrame entry) {
        if (SentFrame.isConfiguration(entry)) {
            Membership next = MembershipCodec.decode(entry.buffer(), entry.offset());
            Membership before = latest.put(node.id(), next);
            if (cluster.followed().isRecovered()
                    && HistoryRecord.beginsHistory(
                            entry.term(), node.journal().written().log().end().term())) {
                count.exempt();
                return;
            }
            if (before != null) {
                count.judge();
            }
            require(
                    before == null || follows(next, before),
                    node,
                    "goes to other members without a joint configuration");
            require(
                    before == null || !before.isJoint() || next.learners().equals(before.learners()),
                    node,
                    "ends a joint configuration with other learners than it names");
        }
    }

    private static boolean follows(Membership next, Membership before) {
        return next.isJoint()
                ? next.outgoing().equals(before.voters())
                : next.voters().equals(before.voters());
    }

    @Override
    void onTurnEnd(NodeView view) {
        Node node = view.node();
        Raft raft = node == null ? null : node.raft();
        if (node == null
                || raft == null
                || !view.now().isLeader()
                || !view.membership().isJoint()) {
            return;
        }
        long index = raft.members().configurationIndex();
        if (index <= raft.commitIndex()) {
            RaftConfig config = node.options().raft();
            long forNs = joint.last(view, index, node.monotonicNs());
            if (forNs > 0) {
                count.judge();
            }
            boolean ends = forNs <= config.journalStallNs() + MOST_TIMEOUTS * config.electionTimeoutNs();
            require(ends, view, "leads with the joint configuration of index %d, committed for %d ns", index, forNs);
        }
    }
}
