package io.balsa.simulator.check;

import io.balsa.api.Member;
import io.balsa.api.Membership;
import io.balsa.api.RoleName;
import io.balsa.internal.core.Raft;
import io.balsa.simulator.Node;
import io.balsa.simulator.frame.SentFrame;
import io.balsa.spi.Recovered;
import org.agrona.collections.Int2ObjectHashMap;
import org.agrona.collections.IntHashSet;

/**
 * 16: who was removed disturbs nobody. It does not campaign once it knows that its removal was committed. Members listen to it for a while,
 * because it may have to hand over; after that they answer none of its requests for votes.
 */
final class RemovedStayOut extends HistoryChecker {
    /** Election timeouts; members listen for four. */
    private static final int LISTENING = 6;

    /** For how long each node has known the newest configuration that it knows to be committed. */
    private final Stretches known = new Stretches();

    /**
     * The same at the end of the last turn in which something happened: a node hears before it looks at its clock, which may have leapt since
     * then.
     */
    private final Int2ObjectHashMap<Known> knownBefore = new Int2ObjectHashMap<>();

    private final IntHashSet removed = new IntHashSet();
    private long newestIndex = history.sharedIndex;

    private record Known(long configurationIndex, long forNs) {}

    RemovedStayOut(ClusterView cluster, HistoryRecord history) {
        super(cluster, history);
    }

    @Override
    void onStart(NodeView node, Recovered recovered) {
        known.end(node);
        knownBefore.remove(node.id());
    }

    @Override
    void onTurnEnd(NodeView view) {
        Node node = view.node();
        Raft raft = node == null ? null : node.raft();
        if (node != null && raft != null && raft.members().configurationIndex() <= raft.commitIndex()) {
            long index = raft.members().configurationIndex();
            knownBefore.put(view.id(), new Known(index, known.last(view, index, node.monotonicNs())));
        } else if (raft != null && raft.members().configurationIndex() > newestIndex && removed.contains(view.id())) {
            cluster.judgements.reach("a removed member has an uncommitted configuration beyond its removal");
        }
    }

    @Override
    void onTurn(NodeView view) {
        Node node = view.node();
        Raft raft = node == null ? null : node.raft();
        long index = raft == null ? 0 : raft.members().configurationIndex();
        if (node == null || raft == null || index == 0 || index > raft.commitIndex()) {
            return;
        }
        known.last(view, index, node.monotonicNs());
        if (index > newestIndex) {
            newestIndex = index;
            onCommitted(raft.membership());
        }
        boolean campaigns =
                view.now().role() == RoleName.CANDIDATE && view.before().role() != RoleName.CANDIDATE;
        boolean isOut = removed.contains(view.id()) && raft.membership().find(view.id()) == null;
        if (isOut) {
            count.judge();
        }
        require(!campaigns || !isOut, view, "campaigns although it knows that it was removed");
    }

    private void onCommitted(Membership membership) {
        removed.addAll(cluster.everMembers);
        for (Member member : membership.all()) {
            cluster.everMembers.add(member.id());
            removed.remove(member.id());
        }
    }

    @Override
    void onSent(NodeView view, SentFrame frame) {
        Node node = view.node();
        if (frame.kind() != SentFrame.Kind.VOTE_REPLY
                || !removed.contains(frame.receiver())
                || node == null
                || !node.isUp()) {
            return;
        }
        Raft raft = node.raft();
        boolean isCommitted = raft != null && raft.members().configurationIndex() <= raft.commitIndex();
        if (raft != null && isCommitted && isOutFor(node, raft, frame.receiver())) {
            Known before = knownBefore.get(view.id());
            long index = raft.members().configurationIndex();
            long forNs = before != null && before.configurationIndex() == index ? before.forNs() : 0;
            boolean mayListen = forNs <= LISTENING * node.options().raft().electionTimeoutNs();
            count.judge();
            require(mayListen, view, "answers node %d, removed for %d ns", frame.receiver(), forNs);
        } else if (raft != null && isCommitted && raft.membership().find(frame.receiver()) == null) {
            count.exempt();
        }
    }

    /** A replica may return to a host (Rule 66), and a member whose log is behind learns that from an introduction. */
    private static boolean isOutFor(Node node, Raft raft, int id) {
        boolean hasReturned = node.isHosted() && raft.repair().latest().find(id) != null;
        return raft.membership().find(id) == null && !hasReturned;
    }
}
