package io.balsa.internal.host.server;

import io.balsa.internal.eventloop.BackgroundTasks;
import io.balsa.spi.CarrierSafeLogger;
import io.balsa.spi.SnapshotStore;
import java.lang.System.Logger.Level;
import java.util.LinkedHashSet;
import java.util.SequencedSet;
import org.jspecify.annotations.Nullable;

/**
 * Spreads the snapshots that compaction wants over time, and has the small ones written together. Equally busy groups are all due at once.
 * Shard thread.
 */
final class SnapshotScheduler {
    private static final System.Logger LOG = new CarrierSafeLogger("io.balsa.host");

    /** So many groups are asked in a period. Small snapshots wait as long for others. */
    static final int BATCH = 128;

    static final long PERIOD_NS = 100_000_000;

    /** Batches grow with very many groups, so that the log need not wait longer for them than a few times this many periods. */
    private static final int PERIODS = 16;

    /** Fewer snapshots gain nothing from sharing a write. */
    private static final int LEAST_SHARING = 4;

    /** After a failed flush. It is short, because the snapshots of other groups wait too. */
    private static final long PAUSE_NS = 1_000_000_000;

    private final SequencedSet<Integer> wanted = new LinkedHashSet<>();
    private final @Nullable SnapshotStore store;
    private final BackgroundTasks tasks;
    private final Groups groups;
    private long periodAtNs;
    private int asked;
    private long flushAtNs;
    private boolean isFlushing;
    private boolean hasFailed;

    interface Groups {
        /** @param mayShare whether the snapshot, if it is small, may wait for a write that it shares with others */
        void askForSnapshot(int groupId, boolean mayShare);
    }

    SnapshotScheduler(@Nullable SnapshotStore store, BackgroundTasks tasks, Groups groups, long nowNs) {
        this.store = store;
        this.tasks = tasks;
        this.groups = groups;
        periodAtNs = nowNs;
        flushAtNs = nowNs;
    }

    void want(int groupId) {
        wanted.add(groupId);
    }

    /** @param mayShare whether every release that may still run here reads shared snapshots */
    void poll(long nowNs, boolean mayShare) {
        // A state that waits for a thread only holds memory.
        if (!wanted.isEmpty() && !tasks.isSaturated()) {
            ask(nowNs, mayShare);
        }
        if (store == null || isFlushing || !store.needsFlush()) {
            flushAtNs = nowNs + PERIOD_NS;
        } else if (nowNs - flushAtNs >= (hasFailed ? PAUSE_NS : 0)) {
            flushAtNs = nowNs;
            flush(store);
        }
    }

    private void ask(long nowNs, boolean mayShare) {
        if (nowNs - periodAtNs >= PERIOD_NS) {
            periodAtNs = nowNs;
            asked = 0;
        }
        int all = asked + wanted.size();
        for (; asked < Math.min(all, Math.max(BATCH, all / PERIODS)); asked++) {
            groups.askForSnapshot(wanted.removeFirst(), mayShare && all >= LEAST_SHARING);
        }
    }

    private void flush(SnapshotStore shared) {
        isFlushing = true;
        tasks.submit(
                () -> {
                    shared.flush();
                    return shared;
                },
                _ -> {
                    isFlushing = false;
                    hasFailed = false;
                },
                failure -> {
                    isFlushing = false;
                    LOG.log(
                            hasFailed ? Level.DEBUG : Level.WARNING,
                            "small snapshots could not be written again, which is tried every second: " + failure,
                            failure);
                    hasFailed = true;
                });
    }
}
