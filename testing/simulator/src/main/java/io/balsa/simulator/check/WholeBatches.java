package io.balsa.simulator.check;

import io.balsa.api.Command;
import io.balsa.api.CommandStream;
import io.balsa.spi.EntryFrame;
import io.balsa.spi.Recovered;
import io.balsa.spi.SnapshotHead;
import java.util.Objects;
import org.agrona.collections.IntHashSet;
import org.agrona.collections.Long2LongHashMap;

/** 34: no log and no snapshot ends inside a batch, and a state machine gets all commands of a batch, those up to a rejection, or none. */
final class WholeBatches extends Checker {
    private static final long NONE = 0;

    /** By node: the index that its state machine must get next, while it is inside a batch. */
    private final Long2LongHashMap expected = new Long2LongHashMap(NONE);

    /** The nodes whose last command is the one that plans reject. {@link StreamPrefix} checks that nothing follows it. */
    private final IntHashSet rejecting = new IntHashSet();

    WholeBatches(ClusterView cluster) {
        super(cluster);
    }

    @Override
    void onStart(NodeView node, Recovered recovered) {
        expected.remove(node.id());
        long last = recovered.lastIndex();
        long term = recovered.runs().isEmpty() ? 0 : recovered.runs().getLast().term();
        requireEdge(node, last, term, "recovers a log that ends at %d, inside a batch that ends at %d");
    }

    @Override
    void onAppend(NodeView node, EntryFrame entry) {
        Ledger.Entry known = cluster.ledger().find(entry.index(), entry.term());
        if (known != null && known.batch != null) {
            count.judge();
        }
        boolean isSame = known == null || Objects.equals(known.batch, cluster.openBatch());
        require(isSame, node, "writes index %d of term %d in another batch than others", entry.index(), entry.term());
    }

    @Override
    void onTruncate(NodeView node, long fromIndex) {
        long last = fromIndex - 1;
        long term = node.journal().written().log().termAt(last);
        requireEdge(node, last, term, "truncates behind %d, inside a batch that ends at %d");
    }

    @Override
    void onRestore(NodeView node, long index) {
        expected.remove(node.id());
    }

    @Override
    void onApply(NodeView node, Command command) {
        long index = command.index();
        long next = expected.remove(node.id());
        boolean mayEnd = rejecting.remove(node.id());
        if (next != NONE && next != index && mayEnd) {
            count.exempt();
        }
        require(
                next == NONE || next == index || mayEnd,
                node,
                "applies %d, and left a batch unfinished before %d",
                index,
                next);
        Ledger.Batch batch = cluster.ledger().batchAt(index, command.term());
        if (batch != null) {
            count.judge();
            long first = batch.firstIndex();
            require(next == index || first == index, node, "begins at %d with the batch from %d", index, first);
            if (index < batch.lastIndex()) {
                expected.put(node.id(), index + 1);
                if (command.length() == 1 && command.buffer().getByte(command.offset()) == CommandStream.REJECTED) {
                    rejecting.add(node.id());
                }
            }
        }
    }

    @Override
    void onTurn(NodeView node) {
        NodeView.Seen now = node.now();
        long next = expected.get(node.id());
        if (next != NONE && !rejecting.contains(node.id())) {
            require(now.applied() < next, node, "is at %d, and left a batch unfinished before %d", now.applied(), next);
            long term = node.termAt(now.commit());
            Ledger.Batch open = cluster.ledger().batchAt(now.commit(), term);
            boolean isCommitted = open == null || open.lastIndex() == now.commit() || open.firstIndex() >= next;
            require(isCommitted, node, "applies %d of a batch that is committed up to %d only", next - 1, now.commit());
        }
        if (now.snapshots() != node.before().snapshots()) {
            for (SnapshotHead head : now.snapshots()) {
                requireEdge(node, head.index(), head.term(), "has a snapshot of %d, inside a batch that ends at %d");
            }
        }
    }

    private void requireEdge(NodeView node, long index, long term, String format) {
        Ledger.Batch batch = cluster.ledger().batchAt(index, term);
        if (batch != null) {
            count.judge();
            require(batch.lastIndex() == index, node, format, index, batch.lastIndex());
        }
    }
}
