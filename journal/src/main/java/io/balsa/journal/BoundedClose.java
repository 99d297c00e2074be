package io.balsa.journal;

import io.balsa.journal.errors.FileErrors;
import io.balsa.spi.SnapshotStore;
import java.io.IOException;
import org.jspecify.annotations.Nullable;

/**
 * How a journal ends. Its node does not wait long for a disk that hangs. Once the disk answers, nothing stays open or locked.
 */
final class BoundedClose {
    private static final System.Logger LOG = System.getLogger(RecordJournal.class.getName());

    private BoundedClose() {}

    /** Ends the threads and the snapshots, and then the store: now where that takes no longer than {@code timeoutNs}, or later. */
    static void run(JournalThreads threads, @Nullable SnapshotStore snapshots, RecordStore store, long timeoutNs) {
        long deadline = System.nanoTime() + timeoutNs;
        // A file closes only when whoever syncs it has come back.
        Thread ending = Thread.ofPlatform()
                .daemon()
                .name("balsa-journal-close-snapshots")
                .start(() -> close(snapshots));
        boolean haveThreadsEnded = threads.stop(timeoutNs);
        if (Joining.within(ending, deadline - System.nanoTime()) && haveThreadsEnded) {
            store.close();
            return;
        }
        LOG.log(
                System.Logger.Level.ERROR,
                "the journal still syncs, reads or deletes, or a snapshot is still synced; their directory stays locked"
                        + " until that ends");
        Thread.ofPlatform().daemon().name("balsa-journal-close").start(() -> {
            threads.stop(Long.MAX_VALUE);
            Joining.within(ending, Long.MAX_VALUE);
            store.close();
        });
    }

    private static void close(@Nullable SnapshotStore snapshots) {
        try {
            if (snapshots != null) {
                snapshots.close();
            }
        } catch (IOException | RuntimeException failure) {
            LOG.log(System.Logger.Level.WARNING, "a snapshot was not closed: " + FileErrors.describe(failure));
        }
    }
}
