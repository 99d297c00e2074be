package io.balsa.simulator.machine;

import io.balsa.api.Membership;
import io.balsa.internal.membership.OfflineLog;
import io.balsa.journal.JournalConfig;
import io.balsa.journal.JournalThreads;
import io.balsa.journal.RecordJournal;
import io.balsa.spi.NodeIdentity;
import io.balsa.spi.SnapshotHead;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/** A backup, and its restore onto a simulated disk by the code that {@code balsa restore} runs. Takes no simulated time. */
public final class OfflineRestore {
    private final SnapshotHead head;
    private final byte[] state;

    private OfflineRestore(SnapshotHead head, byte[] state) {
        this.head = head;
        this.state = state;
    }

    public static OfflineRestore ofNewest(SimSnapshots snapshots) {
        SnapshotHead head = snapshots.list().getFirst();
        try (InputStream state = snapshots.read(head)) {
            return new OfflineRestore(head, state.readAllBytes());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Last index that the backup reflects. */
    public long index() {
        return head.index();
    }

    /** Makes the backup the state of an empty machine, in a cluster of these members. */
    public void into(
            Process.Machine machine,
            NodeIdentity identity,
            JournalConfig config,
            Membership members,
            LongSupplier wallMs) {
        machine.snapshots().open();
        try (RecordJournal journal =
                new RecordJournal(machine.store(), identity, config, new AtOnce(machine.store()), machine::snapshots)) {
            new OfflineLog(journal, wallMs::getAsLong).beginWith(head, new ByteArrayInputStream(state), members);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Does the work of the journal's threads in the caller's. */
    private static final class AtOnce implements JournalThreads {
        private final SimStore store;
        private @Nullable Sync sync;

        AtOnce(SimStore store) {
            this.store = store;
        }

        @Override
        public void start(Sync step) {
            sync = step;
        }

        @Override
        public void wake() {
            if (sync != null && sync.hasWork()) {
                sync.begin();
                store.beginSync();
                sync.complete();
            }
        }

        @Override
        public void execute(Runnable task) {
            task.run();
        }

        @Override
        public boolean stop(long timeoutNs) {
            wake();
            return true;
        }
    }
}
