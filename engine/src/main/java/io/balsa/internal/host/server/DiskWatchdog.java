package io.balsa.internal.host.server;

import io.balsa.config.RaftConfig;
import io.balsa.internal.core.SyncTime;
import io.balsa.internal.host.journal.SharedJournal;
import io.balsa.internal.runtime.SlowDiskLog;

/** Detects a journal that is slow or makes no progress. Sleeping groups write nothing, so it writes a probe now and then. Shard thread. */
final class DiskWatchdog {
    /** Another host may have begun its probe up to half the stall limit later, so its disk must be much faster to count. */
    static final int FASTER_FACTOR = 4;

    final SyncTime syncs;

    private final SharedJournal journal;
    private final SlowDiskLog log;
    private final long stallNs;
    private long probedAtNs;

    DiskWatchdog(SharedJournal journal, RaftConfig config, long nowNs) {
        this.journal = journal;
        stallNs = config.journalStallNs();
        syncs = new SyncTime(2 * config.heartbeatIntervalNs(), config.electionTimeoutNs());
        log = new SlowDiskLog("host", config);
        probedAtNs = nowNs;
    }

    /** @return false if the journal has stalled, unless no majority has faster disks (Rule 76) */
    boolean poll(long nowNs, HostLinks hosts) {
        syncs.poll(nowNs, journal.durablePosition(), journal.isSyncing());
        if (!journal.isSyncing() && nowNs - probedAtNs >= stallNs / 2) {
            probedAtNs = nowNs;
            journal.probe();
        }
        log.onSyncTime(hosts.self(), syncs.expectedNs(), nowNs);
        hosts.reportSyncTime(syncs.expectedNs());
        return syncs.stalledNs() <= stallNs || hosts.areOthersSlow(syncs.stalledNs() / FASTER_FACTOR);
    }
}
