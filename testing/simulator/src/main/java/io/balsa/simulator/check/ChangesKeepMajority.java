package io.balsa.simulator.check;

import io.balsa.api.Member;
import io.balsa.api.Membership;
import io.balsa.internal.core.Raft;
import io.balsa.internal.membership.Quorum;
import io.balsa.simulator.Node;
import io.balsa.simulator.frame.SentFrame;
import io.balsa.spi.Recovered;
import java.util.function.IntPredicate;
import org.agrona.collections.Int2IntHashMap;
import org.agrona.collections.Int2ObjectHashMap;

/**
 * 32: a leader begins a change only if a majority of both halves has just answered it. A member that the change moves or readmits is not among
 * them.
 */
final class ChangesKeepMajority extends Checker {
    private final Int2ObjectHashMap<Knowledge> byNode = new Int2ObjectHashMap<>();

    /** What one node has seen in its present incarnation. */
    private static final class Knowledge {
        private final Int2ObjectHashMap<Reply> replies = new Int2ObjectHashMap<>();
        private final Int2IntHashMap generations = new Int2IntHashMap(-1);
        private long configurationIndex;
    }

    /** The latest reply of a member to an append. */
    private static final class Reply {
        private long term;
        private long atNs;
    }

    ChangesKeepMajority(ClusterView cluster) {
        super(cluster);
    }

    @Override
    void onStart(NodeView node, Recovered recovered) {
        byNode.remove(node.id());
    }

    private Knowledge of(NodeView view) {
        return byNode.computeIfAbsent(view.id(), id -> new Knowledge());
    }

    @Override
    void onTaken(NodeView view, SentFrame frame) {
        Node node = view.node();
        if (node != null && frame.isAppendReply() && frame.term() == view.now().term()) {
            Reply reply = of(view).replies.computeIfAbsent(frame.sender(), id -> new Reply());
            reply.term = frame.term();
            reply.atNs = node.monotonicNs();
        }
    }

    @Override
    void onTurnEnd(NodeView view) {
        Node node = view.node();
        Raft raft = node == null ? null : node.raft();
        if (node == null || raft == null || !view.now().isLeader()) {
            return;
        }
        Knowledge known = of(view);
        long index = raft.members().configurationIndex();
        if (index == known.configurationIndex && view.stayedLeader()) {
            return;
        }
        if (view.stayedLeader()) {
            check(view, node, known, index);
        }
        known.configurationIndex = index;
        view.membership().all().forEach(member -> known.generations.put(member.id(), view.generationOf(member.id())));
    }

    private void check(NodeView view, Node node, Knowledge known, long index) {
        Membership next = view.membership();
        IntPredicate isReadmitted = id -> view.generationOf(id) > Math.max(0, known.generations.get(id));
        if (!next.isJoint() && next.all().stream().mapToInt(Member::id).noneMatch(isReadmitted)) {
            return;
        }
        count.judge();
        Quorum quorum = new Quorum(next);
        IntPredicate counts = id -> !isReadmitted.test(id)
                && (quorum.voters().length == 1 || !moves(view, id))
                && (id == view.id() || hasAnswered(node, known, id));
        require(
                quorum.reached(id -> counts.test(id) ? 1 : 0) >= 1,
                view,
                "appends the configuration of index %d in term %d, which the members that answer cannot commit",
                index,
                view.now().term());
    }

    private static boolean moves(NodeView view, int id) {
        Member before = view.membershipBefore().find(id);
        Member after = view.membership().find(id);
        return before != null && after != null && !before.address().equals(after.address());
    }

    /** With room for a clock that is read after the turn. */
    private static boolean hasAnswered(Node leader, Knowledge known, int id) {
        Reply reply = known.replies.get(id);
        return reply != null
                && reply.term == leader.term()
                && leader.monotonicNs() - reply.atNs
                        <= 2 * leader.options().raft().electionTimeoutNs();
    }
}
