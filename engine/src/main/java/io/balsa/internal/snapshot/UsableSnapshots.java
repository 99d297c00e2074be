package io.balsa.internal.snapshot;

import io.balsa.internal.eventloop.BackgroundTasks;
import io.balsa.spi.CarrierSafeLogger;
import io.balsa.spi.DamagedSnapshotException;
import io.balsa.spi.SnapshotHead;
import io.balsa.spi.SnapshotStore;
import java.io.IOException;
import java.lang.System.Logger.Level;
import java.nio.file.NoSuchFileException;
import java.util.List;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Knows which of the store's snapshots can still be read. A file may be deleted, damaged or made unreadable while the node runs. Such a snapshot
 * is reported, is not offered, justifies no purge, and is replaced by a new one. Loop thread, where nothing else is said.
 */
public final class UsableSnapshots {
    private static final System.Logger LOG = new CarrierSafeLogger("io.balsa.snapshot.UsableSnapshots");

    /** A node cannot restart without its snapshot, so it looks for it also while no member needs it. */
    private static final long PROBE_INTERVAL_NS = 60_000_000_000L;
    /** A disk that takes snapshots and returns none must not be kept busy. */
    private static final long REPLACE_INTERVAL_NS = 10_000_000_000L;

    /** The same while no snapshot is left, so that the node could not restart by itself. */
    private static final long URGENT_INTERVAL_NS = 1_000_000_000L;

    private final SnapshotStore store;
    private final BackgroundTasks tasks;
    /** These stay in the store, because the cause may pass: too many open files, for instance. */
    private volatile List<SnapshotHead> unreadable = List.of();

    private volatile boolean needsReplacement;
    /** Snapshots that were found damaged or missing, and the highest index among them. The index is raised first. */
    private volatile long lostCount;

    private volatile long lostIndex;
    private long repairedCount;
    private boolean isStarted;
    private boolean isProbing;
    private long probedAtNs;
    private long replacedAtNs;

    public UsableSnapshots(SnapshotStore store, BackgroundTasks tasks) {
        this.store = store;
        this.tasks = tasks;
        store.rejectedIndexes().forEach(this::countLoss);
        store.onDamage(this::onScrubbed);
    }

    /** The result of the task wakes a sleeping loop. Any thread. */
    private void onScrubbed(SnapshotHead head, IOException failure) {
        tasks.submit(
                () -> {
                    onFailure(head, failure);
                    return head;
                },
                handled -> {},
                e -> LOG.log(Level.WARNING, "a damaged snapshot could not be set aside: " + e, e));
    }

    private synchronized void countLoss(long index) {
        lostIndex = Math.max(lostIndex, index);
        lostCount = lostCount + 1;
    }

    /** The state up to that index is lost. Snapshots that were deleted before the start show only in this way. */
    public void onStateLost(long index) {
        if (index > lostIndex) {
            countLoss(index);
        }
    }

    /** How many snapshots were found damaged or missing. */
    public long lostCount() {
        return lostCount;
    }

    /** How many of them an intact snapshot covers by now. */
    public long repairedCount() {
        return repairedCount;
    }

    /** Whether a snapshot has yet to be taken in the place of a lost one. */
    boolean isReplacementPending() {
        return needsReplacement || repairedCount != lostCount;
    }

    /**
     * Once a turn.
     *
     * @param reachableIndex what a snapshot would reflect if it were taken now; 0 if none can be
     * @return whether a snapshot is to be taken in the place of a lost one
     */
    boolean poll(long nowNs, long reachableIndex) {
        if (!isStarted) {
            isStarted = true;
            probedAtNs = nowNs;
            replacedAtNs = nowNs - REPLACE_INTERVAL_NS;
        }
        if (!isProbing && nowNs - probedAtNs >= PROBE_INTERVAL_NS) {
            probedAtNs = nowNs;
            probeElsewhere();
        }
        if (!isReplacementPending()) {
            return false;
        }
        long lost = lostCount;
        SnapshotHead newest = newest();
        if (newest != null && newest.index() >= lostIndex) {
            repairedCount = lost;
        }
        boolean isDue = needsReplacement || (repairedCount != lost && reachableIndex >= lostIndex);
        if (!isDue || nowNs - replacedAtNs < (newest == null ? URGENT_INTERVAL_NS : REPLACE_INTERVAL_NS)) {
            return false;
        }
        needsReplacement = false;
        replacedAtNs = nowNs;
        return true;
    }

    private void probeElsewhere() {
        if (store.list().isEmpty()) {
            return;
        }
        isProbing = true;
        tasks.submit(
                () -> {
                    probe();
                    return store;
                },
                probed -> isProbing = false,
                e -> {
                    isProbing = false;
                    LOG.log(Level.WARNING, "the snapshots could not be checked: " + e, e);
                });
    }

    /** The newest snapshot that is not known to be unreadable; null for none. */
    public @Nullable SnapshotHead newest() {
        return newest(_ -> true);
    }

    /** As {@link #newest()}, among those that meet a condition. */
    @Nullable
    SnapshotHead newest(Predicate<SnapshotHead> condition) {
        List<SnapshotHead> kept = store.list();
        for (int i = 0; i < kept.size(); i++) {
            if (!isAmong(unreadable, kept.get(i)) && condition.test(kept.get(i))) {
                return kept.get(i);
            }
        }
        return null;
    }

    /** The last index that {@link #newest} reflects; 0 for none. */
    public long newestIndex() {
        SnapshotHead newest = newest();
        return newest == null ? 0 : newest.index();
    }

    /** Whether none of these is known to be unreadable. */
    boolean areReadable(List<SnapshotHead> heads) {
        for (int i = 0; i < heads.size(); i++) {
            if (isAmong(unreadable, heads.get(i))) {
                return false;
            }
        }
        return true;
    }

    private static boolean isAmong(List<SnapshotHead> heads, SnapshotHead head) {
        for (int i = 0; i < heads.size(); i++) {
            if (heads.get(i).isSame(head)) {
                return true;
            }
        }
        return false;
    }

    /** Opens each snapshot of the store, which reads its head and no more. A thread that may wait. */
    void probe() {
        for (SnapshotHead head : store.list()) {
            try {
                store.open(head).close();
                mark(head, false);
            } catch (IOException failure) {
                onFailure(head, failure);
            }
        }
    }

    /** Reading a snapshot failed, perhaps on several threads at once. A thread that may wait. */
    public synchronized void onFailure(SnapshotHead head, IOException failure) {
        if (!isAmong(store.list(), head)) {
            // Newer ones have replaced it, or its loss was reported before.
            return;
        }
        NoSuchFileException missing = causeOf(failure, NoSuchFileException.class);
        String which = "the snapshot at index " + head.index();
        if (missing != null) {
            String advice = "; a new one is taken. Do not delete snapshots: a node needs them to restart";
            LOG.log(Level.WARNING, which + " is gone (" + missing.getFile() + ")" + advice, failure);
            reject(head);
        } else if (causeOf(failure, DamagedSnapshotException.class) != null) {
            LOG.log(Level.WARNING, which + " is damaged, and a new one is taken: " + failure.getMessage(), failure);
            reject(head);
        } else if (mark(head, true)) {
            LOG.log(Level.WARNING, which + " cannot be read, and a new one is taken: " + failure.getMessage(), failure);
        } else {
            return;
        }
        needsReplacement = true;
    }

    private void reject(SnapshotHead head) {
        boolean isNews = true;
        try {
            store.reject(head);
        } catch (IOException failure) {
            isNews = mark(head, true);
            // A file that is gone cannot be moved, and need not be.
            if (causeOf(failure, NoSuchFileException.class) == null) {
                LOG.log(
                        Level.WARNING,
                        "a snapshot could not be moved out of the way: " + failure.getMessage(),
                        failure);
            }
        }
        if (isNews) {
            countLoss(head.index());
        }
    }

    /** @return whether this is news */
    private synchronized boolean mark(SnapshotHead head, boolean isUnreadable) {
        boolean isNews = isAmong(unreadable, head) != isUnreadable;
        List<SnapshotHead> kept = store.list();
        Stream<SnapshotHead> others = unreadable.stream().filter(other -> !other.isSame(head) && isAmong(kept, other));
        unreadable = (isUnreadable ? Stream.concat(others, Stream.of(head)) : others).toList();
        return isNews;
    }

    /** Whether the failure shows that a snapshot is damaged or gone, and not only unreadable for now. */
    static boolean isLoss(Throwable failure) {
        return causeOf(failure, DamagedSnapshotException.class) != null
                || causeOf(failure, NoSuchFileException.class) != null;
    }

    /** The failure, or its first cause, of that type; null for none. */
    static <T extends Throwable> @Nullable T causeOf(Throwable failure, Class<T> type) {
        for (Throwable cause = failure; cause != null; cause = cause.getCause()) {
            if (type.isInstance(cause)) {
                return type.cast(cause);
            }
        }
        return null;
    }
}
