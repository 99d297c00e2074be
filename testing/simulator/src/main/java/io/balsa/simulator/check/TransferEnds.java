package io.balsa.simulator.check;

import io.balsa.simulator.Divergences;
import io.balsa.simulator.Node;
import io.balsa.spi.EntryFrame;
import io.balsa.spi.Recovered;

/** 26: a transfer of leadership ends within an election timeout, and with the leadership: a new one takes commands at once. */
final class TransferEnds extends Checker {
    /** One may follow the other. */
    private static final int MOST_TIMEOUTS = 4;

    private final Stretches transfers = new Stretches();
    private final AppendedCode appended = new AppendedCode();

    TransferEnds(ClusterView cluster) {
        super(cluster);
    }

    @Override
    void onStart(NodeView node, Recovered recovered) {
        transfers.end(node);
    }

    @Override
    void onAppend(NodeView view, EntryFrame entry) {
        appended.onAppend(view, entry);
    }

    @Override
    void onTurnEnd(NodeView view) {
        Node node = view.node();
        if (node == null || !view.now().isLeader()) {
            return;
        }
        // The node's claim counts only if the log bears it out.
        boolean isOutdated = node.isOutdated() && appended.mayExceed(node);
        if (!view.now().takesCommands()) {
            count.judgeUnless(Divergences.isFenced(node) || isOutdated);
        }
        if (view.now().takesCommands() || Divergences.isFenced(node) || isOutdated) {
            transfers.end(view);
            return;
        }
        require(!view.becameLeader(), view, "begins to lead, and hands over since an earlier leadership");
        long timeoutNs = node.options().raft().electionTimeoutNs();
        // A paused leader ends its transfer in the next turn, and may begin one in the same turn that was requested
        // meanwhile.
        long forNs = transfers.last(view, 0, node.monotonicNs(), timeoutNs);
        long mostNs = MOST_TIMEOUTS * timeoutNs;
        require(forNs <= mostNs, view, "hands over for %d ns, limit %d", forNs, mostNs);
    }
}
