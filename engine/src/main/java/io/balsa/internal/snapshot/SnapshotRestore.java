package io.balsa.internal.snapshot;

import io.balsa.internal.statemachine.Service;
import io.balsa.spi.CarrierSafeLogger;
import io.balsa.spi.DamagedSnapshotException;
import io.balsa.spi.SnapshotHead;
import io.balsa.spi.SnapshotStore;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import org.jspecify.annotations.Nullable;

/** Gives a state machine that starts the state of the newest snapshot. A thread that may wait. */
public final class SnapshotRestore {
    private static final System.Logger LOG = new CarrierSafeLogger("io.balsa.snapshot.SnapshotRestore");

    private SnapshotRestore() {}

    /**
     * Restores the newest snapshot that is whole; one that is not is moved out of the way.
     *
     * @param firstIndex of the log behind which it goes on
     * @return what the state machine reflects now; null when there is no whole snapshot: it is as it was. If the log does not begin at 1, the
     *     service then has no state until it gets another member's snapshot ({@link LostState})
     * @throws IllegalStateException when a snapshot that is not damaged cannot be read
     */
    public static @Nullable SnapshotHead newest(SnapshotStore store, long firstIndex, Service service) {
        for (SnapshotHead head : store.list()) {
            if (head.index() < firstIndex - 1) {
                break;
            }
            try {
                restore(store, head, service).run();
                return head;
            } catch (IOException failure) {
                if (!isDamage(failure)) {
                    throw new IllegalStateException(
                            "the snapshot at index " + head.index() + " cannot be read: " + failure.getMessage(),
                            failure);
                }
                reject(store, head, failure);
            }
        }
        if (firstIndex > 1) {
            service.awaitState();
        }
        return null;
    }

    /** Reads a snapshot beside the present state. @return puts it in place */
    private static Runnable restore(SnapshotStore store, SnapshotHead head, Service service) throws IOException {
        try (SnapshotStore.Content content = store.open(head)) {
            return service.restore(content);
        }
    }

    /** Reads a whole snapshot. @throws IOException when it is gone, damaged or unreadable */
    static void verify(SnapshotStore store, SnapshotHead head) throws IOException {
        try (InputStream state = store.read(head)) {
            state.transferTo(OutputStream.nullOutputStream());
        }
    }

    /** Whatever else went wrong, the snapshot stays: another release, or the same one later, may read it. */
    private static boolean isDamage(IOException failure) {
        return UsableSnapshots.causeOf(failure, DamagedSnapshotException.class) != null;
    }

    private static void reject(SnapshotStore store, SnapshotHead head, IOException damaged) {
        LOG.log(
                System.Logger.Level.ERROR,
                "the snapshot at index " + head.index() + " is damaged, and is not used: " + damaged.getMessage(),
                damaged);
        try {
            store.reject(head);
        } catch (IOException e) {
            LOG.log(System.Logger.Level.WARNING, "it could not be moved out of the way: " + e.getMessage(), e);
        }
    }
}
