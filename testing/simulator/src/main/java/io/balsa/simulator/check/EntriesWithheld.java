package io.balsa.simulator.check;

import io.balsa.simulator.Node;
import io.balsa.simulator.frame.SentFrame;
import io.balsa.spi.EntryFrame;
import io.balsa.spi.Recovered;
import org.agrona.collections.Int2ObjectHashMap;

/** 70: a follower whose records are too short for its next entry says so and is not ready. A leader that has heard that does not send the entry again. */
final class EntriesWithheld extends Checker {
    private final Int2ObjectHashMap<Refusal> byFollower = new Int2ObjectHashMap<>();
    /** Of the entry that the node of this turn could not store; 0 for none. */
    private int refusedLength;

    private long turn;

    /** The last reply of a follower that a leader took, if that named a limit. */
    private record Refusal(long term, int limit, long sinceTurn) {}

    EntriesWithheld(ClusterView cluster) {
        super(cluster);
    }

    @Override
    void onStart(NodeView node, Recovered recovered) {
        byFollower.remove(node.id());
    }

    @Override
    void onTaken(NodeView view, SentFrame frame) {
        if (frame.isAppend() && view.node() instanceof Node node && frame.entriesLength() > recordLength(node)) {
            noteNextEntry(node, frame);
        } else if (frame.isAppendReply()
                && view.now().isLeader()
                && frame.term() == view.now().term()) {
            Refusal known = byFollower.get(frame.sender());
            // A leader ignores the late replies of an earlier process, which may have had shorter records.
            if (frame.maxEntryLength() == Integer.MAX_VALUE || !hasShorterRecords(frame.sender(), view)) {
                byFollower.remove(frame.sender());
            } else if (known == null || known.term() != frame.term()) {
                byFollower.put(frame.sender(), new Refusal(frame.term(), frame.maxEntryLength(), turn));
            }
        }
    }

    private void noteNextEntry(Node follower, SentFrame append) {
        boolean isAccepted = append.term() == follower.term()
                && append.sender() == follower.leaderId()
                && append.prevLogIndex() <= cluster.node(follower.id()).before().lastIndex()
                && append.prevLogIndex() >= follower.firstIndex()
                && follower.verifiedIndex() == follower.lastIndex();
        for (EntryFrame entry : append.entries()) {
            if (isAccepted
                    && entry.index() == follower.lastIndex() + 1
                    && entry.frameLength() > recordLength(follower)) {
                refusedLength = entry.frameLength();
            }
        }
    }

    private boolean hasShorterRecords(int member, NodeView other) {
        return cluster.node(member).node() instanceof Node follower
                && other.node() instanceof Node leader
                && recordLength(follower) < recordLength(leader);
    }

    private static int recordLength(Node node) {
        return node.options().maxRecordLength();
    }

    @Override
    void onSent(NodeView view, SentFrame frame) {
        if (refusedLength > 0 && frame.isAppendReply()) {
            require(
                    frame.maxEntryLength() < refusedLength,
                    view,
                    "does not report that it cannot store the next entry");
        } else if (frame.isAppend()
                && byFollower.get(frame.receiver()) instanceof Refusal refusal
                && refusal.term() == frame.term()
                && refusal.sinceTurn() < turn) {
            count.judge();
            int length = frame.entryCount() == 0
                    ? 0
                    : frame.entries().iterator().next().frameLength();
            require(
                    length <= refusal.limit(),
                    view,
                    "sends an entry of %d bytes, although node %d has said that it cannot store it",
                    length,
                    frame.receiver());
        }
    }

    @Override
    void onTurnEnd(NodeView view) {
        if (refusedLength > 0 && view.node() instanceof Node node) {
            count.judge();
            require(!ReadyMajority.isReady(node), view, "is ready, although it cannot store the next entry");
        }
        refusedLength = 0;
        turn++;
    }
}
