package io.balsa.internal.snapshot;

import io.balsa.internal.eventloop.BackgroundTasks;
import io.balsa.spi.CarrierSafeLogger;
import io.balsa.spi.SnapshotHead;
import io.balsa.spi.SnapshotStore;
import java.lang.System.Logger.Level;
import java.util.function.IntPredicate;
import org.agrona.collections.IntHashSet;
import org.jspecify.annotations.Nullable;

/**
 * Takes a snapshot for the repair of fenced members although this node defers its snapshots for an upgrade. The earlier release could not restore
 * it, so it is offered only to those members, and deleted once they are repaired. This object exists only for that time. Loop thread.
 */
public final class RepairSnapshots {
    private static final System.Logger LOG = new CarrierSafeLogger("io.balsa.snapshot.RepairSnapshots");

    private final IntHashSet members = new IntHashSet();
    private final SnapshotStore store;
    private final SnapshotTaker taker;
    private final BackgroundTasks tasks;
    private final long leastIndex;
    private final long writtenBefore;
    private long askedAtNs;
    private boolean isDeleting;
    private boolean isOver;

    /** @param appliedIndex of the state that is to be written */
    public RepairSnapshots(SnapshotStore store, SnapshotTaker taker, BackgroundTasks tasks, long appliedIndex) {
        this.store = store;
        this.taker = taker;
        this.tasks = tasks;
        this.leastIndex = appliedIndex;
        this.writtenBefore = taker.writtenCount();
        taker.wantNow();
    }

    /** A fenced member with this node's type of state asks for a snapshot that reaches that index. */
    public void onRequest(int member, long index, long nowNs) {
        // Another member waits for the next snapshot, because two at once would push all earlier ones out of the store.
        SnapshotHead taken = taken();
        if (!isDeleting && index <= (taken == null ? leastIndex : taken.index())) {
            members.add(member);
            askedAtNs = nowNs;
        }
    }

    public boolean isFor(int member) {
        return members.contains(member);
    }

    private @Nullable SnapshotHead taken() {
        return taker.writtenCount() == writtenBefore ? null : taker.lastWritten();
    }

    /** The repair of a journal may have purged the log up to the newest snapshot. */
    private boolean isDispensable(SnapshotHead head, long firstIndex) {
        return store.list().stream().anyMatch(head::isSame)
                && (firstIndex == 1
                        || store.list().stream()
                                .anyMatch(other -> !other.isSame(head) && other.index() >= firstIndex - 1));
    }

    /** Once a turn, with the first index of the log. @return false when nothing is left to do */
    public boolean poll(long nowNs, long firstIndex, IntPredicate isFenced) {
        if (isDeleting || taker.isTaking()) {
            return !isOver;
        }
        members.removeIfInt(isFenced.negate());
        if (!members.isEmpty() && nowNs - askedAtNs < LogHolds.IDLE_NS) {
            return true;
        }
        SnapshotHead taken = taken();
        if (taken == null || !isDispensable(taken, firstIndex)) {
            taker.cancelWantNow();
            return false;
        }
        delete(taken);
        return true;
    }

    private void delete(SnapshotHead head) {
        isDeleting = true;
        tasks.submit(
                () -> {
                    store.delete(head);
                    return head;
                },
                deleted -> isOver = true,
                e -> {
                    isOver = true;
                    LOG.log(
                            Level.WARNING,
                            "the snapshot at index " + head.index() + " could not be deleted, and the earlier release"
                                    + " cannot restore it; delete it before a rollback: " + e,
                            e);
                });
    }
}
