package io.balsa.simulator.check;

import io.balsa.config.SnapshotConfig;
import io.balsa.simulator.Node;
import io.balsa.simulator.Storage;
import io.balsa.simulator.frame.SentFrame;
import io.balsa.simulator.machine.SimEventFiles;
import io.balsa.spi.SnapshotHead;
import java.util.List;
import org.agrona.collections.Int2ObjectHashMap;

/**
 * 62: the log before a node's older snapshot, with its events, stays within the configured size, and is not kept for a member that falls ever further behind. A
 * node is judged at each new snapshot, provided that cursors and disputes may hold none of its log.
 */
final class KeptLogsBounded extends Checker {
    /** The windows of the engine begin at other times, and a follower hears of progress late. */
    private static final int MOST_LOSING_WINDOWS = 2;

    private final PerHistory<Int2ObjectHashMap<Trend>> trends =
            new PerHistory<>(cluster.histories, _ -> new Int2ObjectHashMap<>());
    private long longestRetainedBytes;
    private long longestRetainedEvents;

    /** The lag of a member since it began to fetch its latest snapshot. */
    private static final class Trend {
        long snapshotIndex;
        /** Its highest commit index, or that of the snapshot. Reaching it again after a restart is no progress. */
        long reached;

        long sampledAtNs;
        /** 0 until it has the snapshot. */
        long windowNs;

        long lag = Long.MAX_VALUE;
        int losingWindows;
    }

    KeptLogsBounded(ClusterView cluster) {
        super(cluster);
    }

    @Override
    void onSent(NodeView node, SentFrame frame) {
        Node member = node.node();
        if (member == null || !frame.asksForSnapshotBytes()) {
            return;
        }
        Trend known = trends().get(node.id());
        if (known == null || known.snapshotIndex != frame.snapshotIndex()) {
            Trend trend = new Trend();
            trend.snapshotIndex = frame.snapshotIndex();
            trend.reached = frame.snapshotIndex();
            trend.sampledAtNs = member.virtualTimeNs();
            trends().put(node.id(), trend);
        }
    }

    @Override
    void onTurn(NodeView node) {
        Node member = node.node();
        SnapshotConfig config = member == null ? null : member.options().snapshots();
        if (member == null || config == null || config.maxCursorLagBytes() > 0) {
            return;
        }
        sample(node, member.virtualTimeNs(), config);
        // The purge may follow a snapshot in a later turn, so the earlier snapshots count.
        List<SnapshotHead> kept = node.before().snapshots();
        if (kept.size() < 2 || kept.equals(node.now().snapshots())) {
            return;
        }
        Storage disk = member.storage();
        boolean mayBeUnreadable = disk.wasSnapshotHarmed() || disk.isJournalDamaged();
        count.judgeUnless(mayBeUnreadable);
        if (!mayBeUnreadable) {
            judge(
                    node,
                    kept.getLast().index(),
                    config,
                    disk.content(disk.segments().getFirst()).length);
            judgeEvents(node, disk.eventFiles(), kept.getLast().index(), config);
        }
    }

    private void sample(NodeView node, long nowNs, SnapshotConfig config) {
        Trend trend = trends().get(node.id());
        long commit = node.now().commit();
        if (trend == null || commit <= trend.reached) {
            return;
        }
        trend.reached = commit;
        if (nowNs - trend.sampledAtNs < trend.windowNs) {
            return;
        }
        if (trend.windowNs == 0) {
            trend.windowNs = Math.max(config.catchUpWindowNs(), nowNs - trend.sampledAtNs);
        }
        long lag = cluster.committed().last() - commit;
        trend.losingWindows = lag > trend.lag ? trend.losingWindows + 1 : 0;
        trend.lag = lag;
        trend.sampledAtNs = nowNs;
    }

    private void judge(NodeView node, long snapshotIndex, SnapshotConfig config, int segmentBytes) {
        longestRetainedBytes = Math.max(
                longestRetainedBytes,
                cluster.committedBytes(snapshotIndex, node.before().applied()));
        long keptBytes = cluster.committedBytes(node.now().firstIndex() - 1, snapshotIndex);
        // Only whole segments are purged.
        long allowed = segmentBytes + longestRetainedBytes + config.maxCatchUpLogBytes();
        require(
                keptBytes <= allowed,
                node,
                "keeps %d bytes of log before its snapshots, more than %d",
                keptBytes,
                allowed);
        int losing = 0;
        for (NodeView other : cluster.nodes()) {
            Trend trend = trends().get(other.id());
            if (trend == null || other.now().commit() >= snapshotIndex) {
                continue;
            }
            if (trend.losingWindows <= MOST_LOSING_WINDOWS) {
                return;
            }
            // A log that begins beyond the end of the member's own is not kept for that member.
            if (Math.max(trend.reached, other.now().lastIndex()) >= node.now().firstIndex() - 1) {
                losing = other.id();
            }
        }
        require(
                losing == 0 || keptBytes <= segmentBytes,
                node,
                "keeps %d bytes of log for node %d, which falls ever further behind",
                keptBytes,
                losing);
    }

    /** They do not wait for their segment. A disk that refuses changes may keep them. */
    private void judgeEvents(NodeView node, SimEventFiles files, long snapshotIndex, SnapshotConfig config) {
        longestRetainedEvents = Math.max(longestRetainedEvents, files.bytesBetween(snapshotIndex, Long.MAX_VALUE));
        long keptBytes = files.bytesBetween(0, snapshotIndex);
        long allowed = longestRetainedEvents + config.maxCatchUpLogBytes() + config.minLogBytes() / 4;
        require(
                files.hasRefused() || keptBytes <= allowed,
                node,
                "keeps %d bytes of events before its snapshots, more than %d",
                keptBytes,
                allowed);
    }

    private Int2ObjectHashMap<Trend> trends() {
        return trends.of(cluster.followed().id);
    }
}
