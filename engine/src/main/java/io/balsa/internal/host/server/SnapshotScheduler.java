package io.balsa.internal.host.server;

import io.balsa.internal.eventloop.BackgroundTasks;
import io.balsa.spi.CarrierSafeLogger;
import io.balsa.spi.SnapshotStore;
import java.lang.System.Logger.Level;
import java.util.NavigableSet;
import java.util.TreeSet;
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

    /** A turn that takes a snapshot costs several others. If every group's next turn did, the wait for a turn would grow as much. */
    static final int TURNS_PER_SNAPSHOT = 8;

    /** Fewer snapshots gain nothing from sharing a write. */
    private static final int LEAST_SHARING = 4;

    /** After a failed flush. It is short, because the snapshots of other groups wait too. */
    private static final long PAUSE_NS = 1_000_000_000;

    /** Asked in the order of their ids, because neighbours share a bundle. */
    private final NavigableSet<Integer> wanted = new TreeSet<>();

    private final @Nullable SnapshotStore store;
    private final BackgroundTasks tasks;
    private final Groups groups;
    private long periodAtNs;
    private int asked;
    private int lastAsked = Integer.MIN_VALUE;

    /** The turns in which a busy host has earned further snapshots. */
    private long spareTurns = Long.MAX_VALUE;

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

    /** So many groups have had a turn in this round. */
    void onTurns(int turns, boolean isBusy) {
        spareTurns = isBusy ? Math.min(spareTurns, (long) LEAST_SHARING * TURNS_PER_SNAPSHOT) + turns : Long.MAX_VALUE;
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
        int most = Math.min(all, Math.max(BATCH, all / PERIODS));
        for (; asked < most && spareTurns >= TURNS_PER_SNAPSHOT; asked++) {
            spareTurns -= TURNS_PER_SNAPSHOT;
            lastAsked = wanted.higher(lastAsked) instanceof Integer next ? next : wanted.first();
            wanted.remove(lastAsked);
            groups.askForSnapshot(lastAsked, mayShare && all >= LEAST_SHARING);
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
