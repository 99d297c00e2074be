package io.balsa.internal.host.restore;

import io.balsa.internal.host.journal.SharedJournal;
import java.util.concurrent.locks.LockSupport;

/** Drives a shared journal while no shard does. */
final class OfflineSync {
    private static final long SYNC_PAUSE_NS = 100_000;
    private static final SharedJournal.Events NO_GROUP_RUNS = new SharedJournal.Events() {
        @Override
        public void onProgress(int groupId) {}

        @Override
        public void onSnapshotWanted(int groupId) {}
    };

    private OfflineSync() {}

    static void step(SharedJournal journal) {
        journal.flush();
        journal.poll(NO_GROUP_RUNS);
    }

    static void pauseAndStep(SharedJournal journal) {
        LockSupport.parkNanos(SYNC_PAUSE_NS);
        step(journal);
    }

    /** Returns once everything is durable. */
    static void await(SharedJournal journal) {
        for (step(journal); journal.isSyncing(); step(journal)) {
            LockSupport.parkNanos(SYNC_PAUSE_NS);
        }
    }
}
