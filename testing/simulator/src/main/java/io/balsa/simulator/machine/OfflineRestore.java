package io.balsa.simulator.machine;

import io.balsa.api.Membership;
import io.balsa.internal.restore.KeptLog;
import io.balsa.internal.restore.RestorePoint;
import io.balsa.internal.restore.RestorePoint.Target;
import io.balsa.journal.JournalConfig;
import io.balsa.journal.JournalSource;
import io.balsa.journal.JournalThreads;
import io.balsa.journal.RecordJournal;
import io.balsa.spi.LogSource;
import io.balsa.spi.NodeIdentity;
import io.balsa.spi.SnapshotStore;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/** A backup, and its restore onto a simulated disk by the code that {@code balsa restore} runs. Takes no simulated time. */
public final class OfflineRestore {
    private final RestorePoint point;

    private OfflineRestore(RestorePoint point) {
        this.point = point;
    }

    public static OfflineRestore ofNewest(SimStore store, SimSnapshots snapshots) {
        try {
            CopiedSnapshots copied = new CopiedSnapshots(snapshots);
            SnapshotStore.Content file = copied.toBackupFile(JournalSource.of(store.copy(), copied, _ -> copied));
            return new OfflineRestore(
                    RestorePoint.of("the backup", copied.snapshots().getFirst(), () -> file));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** A copy of a data directory, to be restored to an index that is committed. */
    public static OfflineRestore ofLog(SimStore store, SimSnapshots snapshots, long index) {
        try {
            LogSource copied = new CopiedSnapshots(snapshots);
            LogSource source = JournalSource.of(store.copy(), copied, groupId -> copied);
            RestorePoint point = RestorePoint.of(source, new Target(index, Long.MAX_VALUE, index), warning -> {
                throw new IllegalStateException(warning);
            });
            return new OfflineRestore(point);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Last index that the backup reflects. */
    public long index() {
        return point.index();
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
            new KeptLog(point, journal, members).write(0, Integer.MAX_VALUE, wallMs::getAsLong);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Does the work of the journal's threads in the caller's. */
    static final class AtOnce implements JournalThreads {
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
