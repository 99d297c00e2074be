package io.balsa.internal.snapshot;

import io.balsa.internal.eventloop.BackgroundTasks;
import io.balsa.spi.CarrierSafeLogger;
import io.balsa.spi.SnapshotHead;
import io.balsa.spi.SnapshotStore;
import java.io.IOException;
import java.lang.System.Logger.Level;

/** After a repair, the snapshots that a node took of its diverged state must not stand in for the one that replaced it. */
public final class DivergedSnapshots {
    private static final System.Logger LOG = new CarrierSafeLogger("io.balsa.snapshot.SnapshotFetch");

    private DivergedSnapshots() {}

    /** Takes them off the store's list in the background, and keeps them as evidence. {@code then} runs on the loop, also after a failure. */
    public static void setAside(SnapshotStore store, SnapshotHead installed, BackgroundTasks tasks, Runnable then) {
        tasks.submit(() -> setAside(store, installed), done -> then.run(), e -> {
            String advice = "delete it, or on a host create the empty file groups/ID/discard before the next start: ";
            LOG.log(Level.WARNING, "the snapshot of the diverged state could not be set aside; " + advice + e, e);
            then.run();
        });
    }

    private static SnapshotHead setAside(SnapshotStore store, SnapshotHead installed) throws IOException {
        IOException first = null;
        // Also if the new one was lost meanwhile: a node without a snapshot fetches one, but would trust a wrong one.
        for (SnapshotHead head : store.list()) {
            if (!head.isSame(installed) && head.index() <= installed.index()) {
                try {
                    store.keepAsEvidence(head);
                } catch (IOException failure) {
                    // The other one must leave the list too.
                    first = first == null ? failure : first;
                }
            }
        }
        if (first != null) {
            throw first;
        }
        return installed;
    }
}
