package io.balsa.simulator.check;

import io.balsa.internal.core.Raft;
import io.balsa.simulator.Node;
import io.balsa.simulator.frame.SentFrame;
import io.balsa.spi.EntryFrame;
import io.balsa.spi.Recovered;
import io.balsa.spi.SnapshotHead;
import java.util.ArrayDeque;
import org.agrona.collections.Int2ObjectHashMap;
import org.jspecify.annotations.Nullable;

/**
 * 15: the latest configuration of a node's log is in force there, committed or not, and the one before when that was truncated. At most one
 * change is not committed.
 */
final class LatestConfiguration extends Checker {
    LatestConfiguration(ClusterView cluster) {
        super(cluster);
    }

    /** Indexes of the configurations that each log holds, newest first. */
    private final Int2ObjectHashMap<ArrayDeque<Long>> held = new Int2ObjectHashMap<>();

    private ArrayDeque<Long> heldBy(NodeView node) {
        return held.computeIfAbsent(node.id(), id -> new ArrayDeque<>());
    }

    @Override
    void onStart(NodeView node, Recovered recovered) {
        ArrayDeque<Long> indexes = heldBy(node);
        indexes.clear();
        recovered.configurations().forEach(entry -> indexes.push(entry.index()));
    }

    @Override
    void onAppend(NodeView view, EntryFrame entry) {
        if (SentFrame.isConfiguration(entry)) {
            requireCommitted(view, entry, heldBy(view).peek());
            heldBy(view).push(entry.index());
        }
    }

    /** A follower may get several at once, long after they were appended. */
    private void requireCommitted(NodeView view, EntryFrame next, @Nullable Long before) {
        Node node = view.node();
        if (before != null && node != null && node.isLeader() && node.term() == next.term()) {
            count.judge();
            boolean isCommitted = before <= node.commitIndex();
            require(isCommitted, view, "changes members at index %d, and %d is not committed", next.index(), before);
        }
    }

    @Override
    void onTruncate(NodeView node, long fromIndex) {
        heldBy(node).removeIf(index -> index >= fromIndex);
    }

    @Override
    void onBeginAfter(NodeView node, SnapshotHead head) {
        heldBy(node).clear();
    }

    @Override
    void onTurn(NodeView node) {
        Long latest = heldBy(node).peek();
        Node own = node.node();
        Raft raft = own == null ? null : own.raft();
        boolean isWritten = node.journal().written().log().last() == node.now().lastIndex();
        if (latest != null && raft != null) {
            count.judgeUnless(!isWritten);
        }
        if (latest != null && raft != null && isWritten) {
            long inForce = raft.members().configurationIndex();
            require(
                    inForce == latest,
                    node,
                    "goes by the configuration of index %d, its log by that of %d",
                    inForce,
                    latest);
        }
    }
}
