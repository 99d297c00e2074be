package io.balsa.internal.host.server;

import io.balsa.internal.host.journal.SharedJournal;

/** Detects a journal that makes no progress. Sleeping groups write nothing, so it writes a probe now and then. Shard thread. */
final class DiskWatchdog {
    private final SharedJournal journal;
    private final long stallNs;
    private long probedAtNs;
    private long diskAtNs;
    private long diskPosition;

    DiskWatchdog(SharedJournal journal, long stallNs, long nowNs) {
        this.journal = journal;
        this.stallNs = stallNs;
        probedAtNs = nowNs;
        diskAtNs = nowNs;
    }

    /** @return whether the journal makes progress */
    boolean poll(long nowNs) {
        if (!journal.isSyncing() || journal.durablePosition() != diskPosition) {
            diskPosition = journal.durablePosition();
            diskAtNs = nowNs;
        }
        if (!journal.isSyncing() && nowNs - probedAtNs >= stallNs / 2) {
            probedAtNs = nowNs;
            journal.probe();
        }
        return nowNs - diskAtNs <= stallNs;
    }
}
