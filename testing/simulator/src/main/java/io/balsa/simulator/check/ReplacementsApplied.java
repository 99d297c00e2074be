package io.balsa.simulator.check;

import io.balsa.api.Member;
import io.balsa.api.Membership;
import io.balsa.internal.membership.MembershipCodec;
import io.balsa.simulator.frame.SentFrame;
import io.balsa.spi.EntryFrame;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.agrona.collections.Long2LongHashMap;

/** 49: a leader gives up a voter only for new ones that have applied all that it had when they began to learn from it. */
final class ReplacementsApplied extends Checker {
    /** By node, the most in any of its incarnations. */
    private final Long2LongHashMap applied = new Long2LongHashMap(0);

    private final Map<Learning, Long> required = new LinkedHashMap<>();

    private record Learning(long term, int learner) {}

    ReplacementsApplied(ClusterView cluster) {
        super(cluster);
    }

    @Override
    void onTurnEnd(NodeView node) {
        if (node.now().applied() > applied.get(node.id())) {
            applied.put(node.id(), node.now().applied());
        }
        List<Member> learners = node.membership().learners();
        for (int i = 0; node.now().isLeader() && i < learners.size(); i++) {
            required.putIfAbsent(
                    new Learning(node.now().term(), learners.get(i).id()),
                    node.log().last());
        }
    }

    @Override
    void onAppend(NodeView node, EntryFrame entry) {
        if (!SentFrame.isConfiguration(entry) || cluster.ledger().find(entry.index(), entry.term()) != null) {
            return;
        }
        Membership next = MembershipCodec.decode(entry.buffer(), entry.offset());
        List<Integer> voters = next.voters().stream().map(Member::id).toList();
        boolean removesVoter = next.outgoing().stream().anyMatch(old -> !voters.contains(old.id()));
        for (int voter : voters) {
            Long index = required.remove(new Learning(entry.term(), voter));
            if (index != null && removesVoter && next.outgoing().stream().noneMatch(old -> old.id() == voter)) {
                count.judge();
                require(
                        applied.get(voter) >= index,
                        node,
                        "gives up a voter for node %d, which has not applied index %d",
                        voter,
                        index);
            }
        }
    }
}
