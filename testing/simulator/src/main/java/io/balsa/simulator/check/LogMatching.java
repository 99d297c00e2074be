package io.balsa.simulator.check;

import io.balsa.simulator.frame.SentFrame;
import io.balsa.spi.EntryFrame;

/** 5: equal (index, term) means equal prefix; in the journals and in what leaders send. */
final class LogMatching extends Checker {
    LogMatching(ClusterView cluster) {
        super(cluster);
    }

    @Override
    void onAppend(NodeView node, EntryFrame appended) {
        Terms log = node.journal().written().log();
        require(appended.index() == log.last() + 1, node, "writes index %d after %d", appended.index(), log.last());
        Ledger.Entry known = cluster.ledger().find(appended.index(), appended.term());
        if (known != null) {
            requirePrefix(node, known, log.termAt(appended.index() - 1));
        }
    }

    @Override
    void onSent(NodeView node, SentFrame frame) {
        if (!frame.isAppend()) {
            return;
        }
        long previousTerm = frame.prevLogTerm();
        for (EntryFrame entry : frame.entries()) {
            Ledger.Entry known = cluster.ledger().find(entry.index(), entry.term());
            if (known != null) {
                requirePrefix(node, known, previousTerm);
            }
            previousTerm = entry.term();
        }
    }

    private void requirePrefix(NodeView node, Ledger.Entry known, long previousTerm) {
        count.judge();
        require(
                known.previousTerm == previousTerm,
                node,
                "has term %d before an entry that elsewhere follows term %d",
                previousTerm,
                known.previousTerm);
    }
}
