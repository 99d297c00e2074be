package io.balsa.simulator.check;

import io.balsa.node.Counter;
import io.balsa.simulator.Node;
import io.balsa.simulator.frame.SentFrame;
import io.balsa.spi.LogEnd;
import io.balsa.spi.Recovered;
import org.agrona.collections.Int2ObjectHashMap;

/**
 * 18: a node whose journal was damaged keeps its term and vote, and neither campaigns with nor votes for a log that lacks a committed entry
 * which it had stored (Rule 50). Its floor covers all that was durable. No node reports damage to a journal that never had any.
 */
final class RepairKeepsPromises extends Checker {
    /** The end of each node's log when it last asked for votes. */
    private final Int2ObjectHashMap<Campaign> campaigns = new Int2ObjectHashMap<>();

    private record Campaign(long term, LogEnd end) {}

    RepairKeepsPromises(ClusterView cluster) {
        super(cluster);
    }

    @Override
    void onStart(NodeView node, Recovered recovered) {
        LogEnd floor = recovered.floor();
        if (floor == null) {
            return;
        }
        WrittenLog.State durable = node.journal().durable();
        boolean keepsVote = recovered.term() > durable.term()
                || recovered.term() == durable.term()
                        && (durable.vote() == 0 || recovered.votedFor() == durable.vote());
        require(keepsVote, node, "has forgotten its vote for node %d in term %d", durable.vote(), durable.term());
        // A node may pass its floor and crash before it has recorded that.
        Terms log = new Terms();
        log.set(recovered, cluster.committed());
        LogEnd end = floor.max(log.end());
        Node started = node.node();
        if (started != null) {
            // A snapshot is durable before the log that begins behind it, and the start has installed it again.
            end = end.max(new LogEnd(started.lastTerm(), started.lastIndex()));
        }
        requireReached(node, node.journal().leastEnd(), end, "has a floor at ");
        requireReached(node, lastCommitted(durable.log()), end, "has a floor at ");
        requireReached(node, lastCommitted(node.lostLog()), end, "has a floor at ");
    }

    @Override
    void onTurnEnd(NodeView view) {
        Node node = view.node();
        if (node != null && !node.storage().isJournalDamaged()) {
            require(
                    node.count(Counter.JOURNAL_DAMAGE_FOUND) == 0,
                    view,
                    "reports damage to its journal, although there never was any");
        }
    }

    @Override
    void onSent(NodeView node, SentFrame frame) {
        if (frame.requestsVote()) {
            LogEnd end = new LogEnd(frame.lastLogTerm(), frame.lastLogIndex());
            campaigns.put(node.id(), new Campaign(frame.term(), end));
            requireReached(node, lastCommitted(node.lostLog()), end, "campaigns with ");
        }
    }

    @Override
    void onVote(NodeView node, long term, int votedFor) {
        Campaign campaign = campaigns.get(votedFor);
        if (campaign != null && campaign.term() == term) {
            requireReached(node, lastCommitted(node.lostLog()), campaign.end(), "votes for ");
        }
    }

    private LogEnd lastCommitted(Terms log) {
        long index = Math.min(log.last(), cluster.committed().last());
        while (index > 0 && log.termAt(index) != cluster.committed().termAt(index)) {
            index--;
        }
        return new LogEnd(log.termAt(index), index);
    }

    private void requireReached(NodeView node, LogEnd promised, LogEnd end, String what) {
        if (promised.index() > 0) {
            count.judge();
        }
        if (end.compareTo(promised) < 0) {
            require(false, node, what + end + ", and had stored " + promised);
        }
    }
}
