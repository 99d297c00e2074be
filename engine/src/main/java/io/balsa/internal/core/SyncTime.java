package io.balsa.internal.core;

import io.balsa.config.RaftConfig;
import org.jspecify.annotations.Nullable;

/**
 * Measures how long the syncs of a journal take, from the durable position that its loop sees in each turn. Members report the result to each other,
 * so that a leader can tell its own slow disk from a cluster in which all are slow (Rule 76). Loop thread.
 *
 * @hidden Internal, not part of the API.
 */
public final class SyncTime {
    /** Each faster sync lowers the expectation by one such part. */
    private static final int DECAY_DIVISOR = 4;

    /** An idle journal forgets a slow sync after this many election timeouts, which is longer than a campaign waits for the next. */
    private static final int MEMORY_TIMEOUTS = 3;

    private final long longestStepNs;
    private final long memoryNs;
    /** For a replica on a host, the measurement of the journal that it shares. */
    private @Nullable SyncTime shared;

    private long position = -1;
    private long nowNs;
    private long stalledNs;
    private long syncedAtNs;
    private long lastNs;
    private long peakNs;
    private boolean wasSyncing;

    /** @param longestStepNs the most that one turn adds: while the whole process stood still, the journal could not report */
    public SyncTime(long longestStepNs, long electionTimeoutNs) {
        this.memoryNs = MEMORY_TIMEOUTS * electionTimeoutNs;
        this.longestStepNs = longestStepNs;
    }

    /** Whether such syncs take half of what would cost a member the lead, or its election would outlast a transfer. */
    public static boolean isSlowForLeader(long syncNs, RaftConfig config) {
        long limitNs = config.changes().slowDiskNs();
        return syncNs >= config.electionTimeoutNs() / 2 || (limitNs > 0 && syncNs >= limitNs / 2);
    }

    /**
     * A replica on a host stores and acknowledges entries without a turn, and so sees only parts of its syncs. Its host sees them in every
     * round. The host's peak is left out, because it falls only with each probe, and a stall that is over would count for long.
     */
    void shareDiskWith(SyncTime host) {
        shared = host;
    }

    /** Once a turn. The time since the last one counts only if a sync was pending then, because an idle replica of a host has no turns. */
    public void poll(long turnNs, long durablePosition, boolean isSyncing) {
        long elapsedNs = wasSyncing ? turnNs - nowNs : 0;
        wasSyncing = isSyncing;
        nowNs = turnNs;
        if (stalledNs == 0 && nowNs - syncedAtNs > memoryNs) {
            peakNs = 0;
        }
        if (durablePosition != position) {
            position = durablePosition;
            onSynced(stalledNs);
            stalledNs = 0;
        } else {
            stalledNs = isSyncing ? stalledNs + Math.min(elapsedNs, longestStepNs) : 0;
        }
    }

    /** After the writes of a turn, which follow its {@link #poll}. */
    public void afterWrites(boolean isSyncing) {
        wasSyncing = isSyncing;
    }

    /** Adds a measurement. */
    public void onSynced(long tookNs) {
        lastNs = tookNs;
        syncedAtNs = nowNs;
        peakNs = Math.max(tookNs, peakNs - peakNs / DECAY_DIVISOR);
    }

    /** How long the journal has made no progress although it has something to sync. */
    public long stalledNs() {
        return stalledNs;
    }

    /** How long the next sync may be expected to take: as long as the current one so far, or as a recent one. */
    public long expectedNs() {
        long sharedNs = shared == null ? 0 : Math.max(shared.stalledNs, shared.lastNs);
        return Math.max(Math.max(stalledNs, peakNs), sharedNs);
    }

    /** For operators: as {@link #expectedNs}, but an idle journal keeps the time of its last sync. */
    public long observedNs() {
        return Math.max(expectedNs(), lastNs);
    }
}
