package io.balsa.simulator.check;

import io.balsa.config.SnapshotConfig;
import io.balsa.simulator.Divergences;
import io.balsa.simulator.Node;
import io.balsa.simulator.Storage;
import io.balsa.simulator.frame.SentFrame;
import org.agrona.collections.Int2ObjectHashMap;

/**
 * 57: a member that is behind does not fetch one snapshot after another. The count starts over when it has caught up, and with whatever may cost
 * it a transfer: a restart, another term or sender, a fault of either disk, or a leap of the sender's clock.
 * It also starts over if the member is too slow for the log to be kept, which {@link KeptLogsBounded} demands.
 */
final class SnapshotsEnd extends Checker {
    /** One should do. A delayed offer, or a partition that outlasts the sender's hold, adds another. */
    private static final int MOST_IN_A_ROW = 3;

    private static final long LEAP_NS = 10_000_000_000L;

    private final Int2ObjectHashMap<Fetches> byNode = new Int2ObjectHashMap<>();

    /** The snapshots of which a node has received bytes since it last caught up. */
    private static final class Fetches {
        int source;
        long term;
        long faults;
        long clockOffsetNs;
        long requestedIndex;
        long fetchedIndex;
        long excusedIndex;
        int count;
        /** What the cluster had committed when the node reached {@link #fetchedIndex}. */
        long goal = Long.MAX_VALUE;
        /** Its lowest lag since then, and when it had it. */
        long leastLag = Long.MAX_VALUE;

        long leastLagAtNs;
    }

    SnapshotsEnd(ClusterView cluster) {
        super(cluster);
    }

    @Override
    void onEnd(NodeView node) {
        byNode.remove(node.id());
    }

    @Override
    void onSent(NodeView node, SentFrame frame) {
        if (frame.asksForSnapshotBytes()) {
            byNode.computeIfAbsent(node.id(), id -> new Fetches()).requestedIndex = frame.snapshotIndex();
        }
    }

    @Override
    void onTaken(NodeView node, SentFrame frame) {
        Fetches fetches = byNode.get(node.id());
        if (fetches == null) {
            return;
        }
        if (frame.isAppend() && node.now().commit() >= frame.leaderCommit()) {
            fetches.count = 0;
        } else if (frame.hasSnapshotBytes() && fetches.requestedIndex != fetches.fetchedIndex) {
            onAnother(node, fetches, frame.sender());
        }
    }

    private void onAnother(NodeView node, Fetches fetches, int sender) {
        Node member = node.node();
        Node source = cluster.node(sender).node();
        if (member == null || source == null || isExcused(member) || isExcused(source)) {
            if (fetches.excusedIndex != fetches.requestedIndex) {
                fetches.excusedIndex = fetches.requestedIndex;
                count.exempt();
            }
            return;
        }
        long faults = member.storage().faultsInjected() + source.storage().faultsInjected();
        long clockOffsetNs = source.monotonicNs() - source.virtualTimeNs();
        boolean isUndisturbed = sender == fetches.source
                && source.isLeader()
                && source.term() == fetches.term
                && faults == fetches.faults
                && !isTooSlow(fetches, source)
                && clockOffsetNs - fetches.clockOffsetNs < LEAP_NS;
        count.judgeUnless(!isUndisturbed && fetches.count > 0);
        fetches.count = isUndisturbed ? fetches.count + 1 : 1;
        fetches.source = sender;
        fetches.term = source.term();
        fetches.faults = faults;
        fetches.clockOffsetNs = clockOffsetNs;
        fetches.fetchedIndex = fetches.requestedIndex;
        fetches.goal = Long.MAX_VALUE;
        fetches.leastLag = Long.MAX_VALUE;
        require(
                fetches.count <= MOST_IN_A_ROW,
                node,
                "fetches %d snapshots in a row from node %d, and does not catch up",
                fetches.count,
                sender);
    }

    /** Its lowest lag may lie within the window over which it has lost ground, hence the half. */
    private boolean isTooSlow(Fetches fetches, Node source) {
        SnapshotConfig config = source.options().snapshots();
        return config != null
                && (cluster.committedBytes(fetches.fetchedIndex, Long.MAX_VALUE) > config.maxCatchUpLogBytes()
                        || (fetches.leastLag != Long.MAX_VALUE
                                && source.virtualTimeNs() - fetches.leastLagAtNs >= config.catchUpWindowNs() / 2));
    }

    /** Their snapshots may be useless, or their disk may have no room for the log. */
    private static boolean isExcused(Node node) {
        Storage disk = node.storage();
        return disk.wasSnapshotHarmed()
                || disk.reserve().wasEverFull()
                || disk.needsRestart()
                || Divergences.wasMadeToDiverge(node)
                || Divergences.isFenced(node);
    }

    @Override
    void onTurn(NodeView node) {
        Fetches fetches = byNode.get(node.id());
        if (fetches == null || node.now().commit() < fetches.fetchedIndex) {
            return;
        }
        Node member = node.node();
        long lag = cluster.committed().last() - node.now().commit();
        if (member != null && lag < fetches.leastLag) {
            fetches.leastLag = lag;
            fetches.leastLagAtNs = member.virtualTimeNs();
        }
        fetches.goal = Math.min(fetches.goal, cluster.committed().last());
        if (node.now().commit() >= fetches.goal) {
            fetches.count = 0;
        }
    }
}
