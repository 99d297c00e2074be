package io.balsa.simulator.check;

import io.balsa.simulator.frame.SentFrame;
import io.balsa.spi.EntryFrame;

/** 6: (term, index) is unique over the whole history, lost tails included; in the journals and in what leaders send, bit for bit. */
final class UniqueEntry extends Checker {
    UniqueEntry(ClusterView cluster) {
        super(cluster);
    }

    @Override
    void onAppend(NodeView node, EntryFrame appended) {
        requireUnique(node, appended);
    }

    @Override
    void onSent(NodeView node, SentFrame frame) {
        if (frame.isAppend()) {
            for (EntryFrame entry : frame.entries()) {
                requireUnique(node, entry);
            }
        }
    }

    private void requireUnique(NodeView node, EntryFrame present) {
        Ledger.Entry known = cluster.ledger().find(present.index(), present.term());
        if (known != null) {
            count.judge();
        }
        boolean isSame = known == null || cluster.ledger().isSame(known, present);
        require(isSame, node, "has another entry at index %d of term %d", present.index(), present.term());
    }
}
