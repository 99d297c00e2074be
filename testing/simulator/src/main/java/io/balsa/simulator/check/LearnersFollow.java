package io.balsa.simulator.check;

import io.balsa.api.Member;
import io.balsa.api.Membership;
import io.balsa.api.RoleName;
import io.balsa.internal.core.Raft;
import io.balsa.simulator.Node;
import io.balsa.spi.Recovered;
import java.util.List;

/** 67: a member that knows a committed configuration to make it a learner does not campaign. If it leads, it soon stops. */
final class LearnersFollow extends Checker {
    /** Election timeouts; a handover takes at most one. */
    private static final int MOST_TIMEOUTS = 3;

    private final Stretches leading = new Stretches();

    LearnersFollow(ClusterView cluster) {
        super(cluster);
    }

    @Override
    void onStart(NodeView node, Recovered recovered) {
        leading.end(node);
    }

    @Override
    void onTurnEnd(NodeView view) {
        Node node = view.node();
        Raft raft = node == null ? null : node.raft();
        if (node == null || raft == null || !isLearner(view.membership(), view.id())) {
            return;
        }
        long index = raft.members().configurationIndex();
        boolean campaigns =
                view.now().role() == RoleName.CANDIDATE && view.before().role() != RoleName.CANDIDATE;
        if (index > view.now().commit()) {
            if (campaigns) {
                cluster.judgements.reach("a voter campaigns before its demotion is committed");
            }
            return;
        }
        count.judge();
        require(!campaigns, view, "campaigns although it knows that it is a learner");
        if (view.now().isLeader()) {
            long forNs = leading.last(view, index, node.monotonicNs());
            long mostNs = MOST_TIMEOUTS * node.options().raft().electionTimeoutNs();
            require(forNs <= mostNs, view, "leads as a learner for %d ns, limit %d", forNs, mostNs);
        } else {
            leading.end(view);
        }
    }

    private static boolean isLearner(Membership membership, int id) {
        return has(membership.learners(), id) && !has(membership.outgoing(), id);
    }

    private static boolean has(List<Member> members, int id) {
        for (int i = 0; i < members.size(); i++) {
            if (members.get(i).id() == id) {
                return true;
            }
        }
        return false;
    }
}
