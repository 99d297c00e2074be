package io.balsa.simulator.check;

import io.balsa.config.RaftConfig;
import io.balsa.simulator.Node;
import io.balsa.simulator.frame.SentFrame;
import io.balsa.spi.Recovered;
import org.agrona.collections.Int2ObjectHashMap;

/**
 * 71: a follower that keeps hearing its leader, but does not get the next entry, is not ready. The wait begins when it refuses an append beyond the end of
 * its log, and is measured by its own clock. It ends with any progress, with work for its disk, and whenever the follower may have given up its leader.
 */
final class StuckNotReady extends Checker {
    private final Int2ObjectHashMap<Wait> byFollower = new Int2ObjectHashMap<>();
    /** The highest previous index of the appends that the node of this turn took from its leader; -1 for none. */
    private long offeredIndex = -1;

    private record Position(long term, int leader, long lastIndex, long verifiedIndex) {
        static Position of(Node node) {
            return new Position(node.term(), node.leaderId(), node.lastIndex(), node.verifiedIndex());
        }
    }

    private record Wait(Position position, long sinceNs, long answeredAtNs) {}

    StuckNotReady(ClusterView cluster) {
        super(cluster);
    }

    @Override
    void onStart(NodeView node, Recovered recovered) {
        byFollower.remove(node.id());
    }

    @Override
    void onTaken(NodeView view, SentFrame frame) {
        if (frame.isAppend() && frame.term() == view.now().term()) {
            offeredIndex = Math.max(offeredIndex, frame.prevLogIndex());
        }
    }

    @Override
    void onSent(NodeView view, SentFrame frame) {
        if (frame.kind() == SentFrame.Kind.VOTE_REQUEST) {
            byFollower.remove(view.id());
        } else if (offeredIndex >= 0 && frame.isAppendReply() && view.node() instanceof Node node) {
            Wait wait = byFollower.get(view.id());
            long nowNs = node.monotonicNs();
            if (wait != null && lasts(wait, node)) {
                byFollower.put(view.id(), new Wait(wait.position(), wait.sinceNs(), nowNs));
                judge(view, node, nowNs - wait.sinceNs());
            } else if (frame.isConflict() && offeredIndex > node.lastIndex()) {
                byFollower.put(view.id(), new Wait(Position.of(node), nowNs, nowNs));
            }
        }
    }

    private void judge(NodeView view, Node node, long waitedNs) {
        RaftConfig config = node.options().raft();
        long limitNs = Math.max(config.journalStallNs(), 2 * config.electionTimeoutNs());
        // If a sync has ended in the first turn, the follower's own wait begins with the next append.
        if (waitedNs > limitNs + 2 * config.electionTimeoutNs()) {
            count.judge();
            require(
                    !ReadyMajority.isReady(node),
                    view,
                    "is ready, although it has waited for entry %d for %d ms",
                    node.lastIndex() + 1,
                    waitedNs / 1_000_000);
        }
    }

    private static boolean lasts(Wait wait, Node node) {
        return wait.position().equals(Position.of(node))
                && node.monotonicNs() - wait.answeredAtNs()
                        < node.options().raft().electionTimeoutNs()
                && node.durableIndex() >= node.lastIndex()
                && !node.storage().reserve().wasEverFull();
    }

    @Override
    void onTurnEnd(NodeView view) {
        offeredIndex = -1;
        if (byFollower.get(view.id()) instanceof Wait wait && view.node() instanceof Node node && !lasts(wait, node)) {
            byFollower.remove(view.id());
        }
    }
}
