package io.balsa.journal;

import io.balsa.journal.errors.FileErrors;
import io.balsa.spi.CarrierSafeLogger;
import io.balsa.spi.HelperThreads;
import io.balsa.spi.SnapshotStore;
import java.io.IOException;
import org.jspecify.annotations.Nullable;

/** Closes the parts of a journal within a bounded time. */
record Closing(
        RecordStore store, JournalThreads threads, @Nullable SnapshotStore snapshots, Scrubber scrubber) {
    private static final System.Logger LOG = new CarrierSafeLogger(RecordJournal.class.getName());

    /**
     * Stops the threads and closes the snapshots, then the store. If the disk hangs for longer than that, another thread finishes the job.
     *
     * @param lastWrite runs before the store is closed, unless the disk hangs
     */
    void within(long timeoutNs, Runnable lastWrite) {
        long deadline = System.nanoTime() + timeoutNs;
        store.scheduler().stop();
        // Closing a file blocks while another thread syncs it.
        Thread ending = HelperThreads.create("balsa-journal-close-snapshots", this::closeSnapshots);
        ending.start();
        boolean haveThreadsEnded = threads.stop(timeoutNs);
        if (Joining.within(ending, deadline - System.nanoTime()) && haveThreadsEnded) {
            try (store) {
                lastWrite.run();
            }
            return;
        }
        LOG.log(
                System.Logger.Level.ERROR,
                "the journal still syncs, reads or deletes, or a snapshot is still synced; their directory stays locked"
                        + " until that ends");
        HelperThreads.create("balsa-journal-close", () -> {
                    threads.stop(Long.MAX_VALUE);
                    Joining.within(ending, Long.MAX_VALUE);
                    store.close();
                })
                .start();
    }

    private void closeSnapshots() {
        scrubber.stop();
        try {
            if (snapshots != null) {
                snapshots.close();
            }
        } catch (IOException | RuntimeException failure) {
            LOG.log(System.Logger.Level.WARNING, "a snapshot was not closed: " + FileErrors.describe(failure));
        }
    }
}
