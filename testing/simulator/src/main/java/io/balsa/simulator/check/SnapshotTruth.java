package io.balsa.simulator.check;

import io.balsa.simulator.Node;
import io.balsa.spi.LogEnd;
import io.balsa.spi.Recovered;
import io.balsa.spi.SnapshotHead;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.agrona.collections.Long2LongHashMap;
import org.agrona.concurrent.UnsafeBuffer;
import org.jspecify.annotations.Nullable;

/**
 * 17, 11: a snapshot stands for what is committed up to its index, holds the configuration in force there, and says the same on all nodes; it
 * takes no node back. What a log has no more, a whole snapshot of that node reflects.
 */
final class SnapshotTruth extends Checker {
    private static final int UNKNOWN = -1;

    /** By entry: the cluster time of the first snapshot there. */
    private final Map<LogEnd, Long> times = new LinkedHashMap<>();

    /** By node: where its log began anew last. */
    private final Long2LongHashMap beganAfter = new Long2LongHashMap(0);

    /** By node: up to where it has purged its log to remove a hole. */
    private final Long2LongHashMap holesPurged = new Long2LongHashMap(UNKNOWN);

    /** By node: the last such purge that was seen to be covered by a listed snapshot. */
    private final Long2LongHashMap coveredHoles = new Long2LongHashMap(UNKNOWN);

    /** By node: the part before its log that a snapshot covered when a damaged journal was recovered. */
    private final Long2LongHashMap coveredAtStart = new Long2LongHashMap(UNKNOWN);

    SnapshotTruth(ClusterView cluster) {
        super(cluster);
    }

    @Override
    void onTurn(NodeView node) {
        NodeView.Seen now = node.now();
        List<SnapshotHead> before = node.before().snapshots();
        if (now.snapshots() != before) {
            for (SnapshotHead head : now.snapshots()) {
                if (!before.contains(head)) {
                    requireTrue(node, head);
                }
            }
        }
        if (now.firstIndex() != node.before().firstIndex() && now.firstIndex() > 1) {
            requireKept(node, now.firstIndex() - 1, now.snapshots());
        }
    }

    /** Up to the older of both, so that the newer may turn out to be damaged; or to one from another node, behind which the log began anew. */
    private void requireKept(NodeView node, long purged, List<SnapshotHead> snapshots) {
        Node real = node.node();
        if (real != null && real.storage().hasLostSnapshots() && node.before().lastIndex() == 0) {
            // It has just started. The purge was judged when it happened, and the snapshots that justified it are gone.
            count.exempt();
            return;
        }
        if (real != null && purged <= real.holesUpTo()) {
            holesPurged.put(node.id(), purged);
        }
        long oldest = snapshots.isEmpty() ? 0 : snapshots.getLast().index();
        long newest = snapshots.isEmpty() ? 0 : snapshots.getFirst().index();
        // A repair may give up the older snapshot to get rid of a hole.
        long forRepair = Math.min(newest, holesPurged.get(node.id()));
        long kept = Math.max(Math.max(oldest, forRepair), beganAfter.get(node.id()));
        kept = Math.max(kept, coveredAtStart.get(node.id()));
        if (real != null && real.storage().wasBundleHarmed() && node.before().lastIndex() == 0) {
            // It has just started, and may have lost one of the two. A superseded snapshot then takes that place.
            kept = Math.max(kept, newest);
        }
        count.judgeUnless(purged <= kept && purged > Math.max(oldest, beganAfter.get(node.id())));
        require(purged <= kept, node, "purged its log up to %d, its older snapshot is of %d", purged, kept);
        if (purged <= forRepair) {
            coveredHoles.put(node.id(), purged);
        }
    }

    private void requireTrue(NodeView node, SnapshotHead head) {
        long index = head.index();
        long committed = cluster.committed().last();
        count.judge();
        require(index <= committed, node, "has a snapshot of %d, committed is %d", index, committed);
        long term = cluster.committed().termAt(index);
        require(head.term() == term, node, "has a snapshot of %d, which was committed with term %d", index, term);
        requireConfiguration(node, head);
        long time = times.computeIfAbsent(new LogEnd(term, index), _ -> head.clusterTimeMs());
        boolean isSame = time == head.clusterTimeMs();
        require(isSame, node, "has a snapshot of %d whose time is not %d, as another node's", index, time);
    }

    /** The last one that was committed up to there; the one that files name when there was none. */
    private void requireConfiguration(NodeView node, SnapshotHead head) {
        long index = head.index();
        Ledger.@Nullable Entry entry = entryAt(index);
        while (entry == null
                ? cluster.followed().isCommandOfRecovery(cluster.committed()::termAt, index)
                : !entry.isConfiguration) {
            cluster.followed().withoutConfiguration.set((int) index);
            index = cluster.followed().withoutConfiguration.previousClearBit((int) index);
            entry = entryAt(index);
        }
        UnsafeBuffer payload = new UnsafeBuffer(head.configuration());
        boolean isTrue = head.configurationIndex() == index
                && (entry == null || entry.payload == cluster.ledger().hashOf(payload, 0, payload.capacity()));
        require(isTrue, node, "has a snapshot of %d without the configuration of %d", head.index(), index);
    }

    private Ledger.@Nullable Entry entryAt(long index) {
        return index == 0
                ? null
                : cluster.ledger().find(index, cluster.committed().termAt(index));
    }

    /**
     * The last turn may have purged a hole. With page-cache, recovery also takes a missing first segment for a purge. Both rely on the newest
     * snapshot, which the restore may then find damaged or deleted. The node is without a state in that case, which {@link StateRecovery} checks.
     */
    @Override
    void onStart(NodeView node, Recovered recovered) {
        Node real = node.node();
        if (real != null && real.storage().isJournalDamaged()) {
            holesPurged.put(node.id(), recovered.firstIndex() - 1);
            long covered = Math.max(real.storage().highestSnapshotIndex(), coveredAtStart.get(node.id()));
            if (real.storage().wasSnapshotHarmed()) {
                covered = Math.max(covered, coveredHoles.get(node.id()));
            }
            coveredAtStart.put(node.id(), Math.min(covered, recovered.firstIndex() - 1));
        } else {
            coveredAtStart.remove(node.id());
        }
        long purged = recovered.firstIndex() - 1;
        if (node.isRecoveredOffline
                && node.journal().written().log().termAt(purged)
                        != cluster.committed().termAt(purged)) {
            // The log did not reach a snapshot that had just arrived, so the recovery began it anew.
            beganAfter.put(node.id(), purged);
        }
        boolean beginsAnew = recovered.lastIndex() > 0 && recovered.lastIndex() < recovered.firstIndex();
        if (beginsAnew && recovered.floor() == null && !node.journal().mayBecome(recovered)) {
            // The write that began the log anew took effect although it failed. RecoveryTruth checks that one did fail.
            beganAfter.put(node.id(), recovered.lastIndex());
        }
    }

    @Override
    void onBeginAfter(NodeView node, SnapshotHead head) {
        long commit = node.now().commit();
        beganAfter.put(node.id(), head.index());
        count.judge();
        require(head.index() >= commit, node, "begins anew behind %d, and had committed %d", head.index(), commit);
    }

    @Override
    void onRestore(NodeView node, long index) {
        long applied = node.appliedByMachine();
        if (applied > 0) {
            count.judge();
        }
        require(index >= applied, node, "takes the state of %d after it had applied %d", index, applied);
    }
}
