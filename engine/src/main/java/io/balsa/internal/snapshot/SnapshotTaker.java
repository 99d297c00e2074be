package io.balsa.internal.snapshot;

import io.balsa.api.StateSnapshot;
import io.balsa.config.SnapshotConfig;
import io.balsa.internal.eventloop.BackgroundTasks;
import io.balsa.internal.platform.ProcessErrors;
import io.balsa.internal.statemachine.Service;
import io.balsa.internal.statemachine.ServiceSnapshot;
import io.balsa.metrics.FlightEvents;
import io.balsa.spi.SnapshotHead;
import io.balsa.spi.SnapshotStore;
import io.balsa.spi.WarmUpAwareLogger;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.util.List;
import java.util.function.ObjLongConsumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Takes snapshots of the state machine: decides when, and has them written elsewhere while commands go on being applied. Loop
 * thread.
 */
public final class SnapshotTaker {
    private static final System.Logger LOG = new WarmUpAwareLogger("io.balsa.snapshot.SnapshotTaker");
    /** After one that failed. */
    private static final long PAUSE_NS = 10_000_000_000L;

    private static final String DEFERRED =
            "this node takes no snapshot, and keeps its log, until its schema is in force:"
                    + " the earlier release could not restore its state. Finish the upgrade, or roll it back";

    private final SnapshotStore store;
    private final Service service;
    private final BackgroundTasks tasks;
    private final SnapshotConfig config;
    private final Room room;
    private final UsableSnapshots usable;
    private long logBytes;
    private long newestBytes;
    private long newestAtNs;
    private long pausedUntilNs;
    private boolean isPaused;
    private boolean isDeferring;
    private boolean isStarted;
    private volatile boolean isWanted;
    private boolean mayRepeatIndex;
    private boolean isWriting;
    private boolean isWithout;
    private long writtenCount;
    private long failedCount;
    private @Nullable Throwable lastFailure;
    private ObjLongConsumer<SnapshotHead> onWritten = (_, _) -> {};

    /** What one snapshot became. */
    private record Written(SnapshotHead head, long bytes) {}

    /** A snapshot that is written, but not yet verified and durable. */
    private record Draft(
            Written written, ServiceSnapshot state, SnapshotStore.Writing file, FlightEvents.Taking event) {}

    public SnapshotTaker(
            SnapshotStore store,
            Service service,
            BackgroundTasks tasks,
            SnapshotConfig config,
            UsableSnapshots usable) {
        this.store = store;
        this.service = service;
        this.tasks = tasks;
        this.config = config;
        this.usable = usable;
        this.room = new Room(store, tasks, config);
    }

    /** @param listener gets each snapshot that has become durable, and the length of its state */
    public void onWritten(ObjLongConsumer<SnapshotHead> listener) {
        onWritten = listener;
    }

    /** So many bytes of log were applied. */
    public void onApplied(long bytes) {
        logBytes += bytes;
    }

    /** The next turn takes a snapshot, whatever is due. Any thread. */
    public void want() {
        isWanted = true;
    }

    /** As {@link #want}, also if the newest snapshot is of the same index, and without the pause after a failure. */
    void wantAnother() {
        isWanted = true;
        isPaused = false;
        mayRepeatIndex = true;
    }

    boolean isWanted() {
        return isWanted;
    }

    /**
     * Once a turn, after commands were applied.
     *
     * @param percent  of the log that is due, for nodes that take turns: 100 or more
     * @param position where the state machine stands; asked only when a snapshot is taken
     */
    public void poll(long nowNs, int percent, long appliedIndex, Supplier<SnapshotHead> position) {
        if (!isStarted) {
            isStarted = true;
            newestAtNs = nowNs;
        }
        if (usable.poll(nowNs, isWriting || service.isDiscarded() ? 0 : appliedIndex)) {
            isWanted = true;
        }
        if (service.schemas().defersSnapshots()) {
            defer(nowNs);
            return;
        }
        if (isDeferring) {
            isDeferring = false;
            if (isPaused) {
                isWanted = true;
            }
        }
        if (isWriting || isWithout || !service.isBetweenEntries() || isPaused && nowNs - pausedUntilNs < 0) {
            return;
        }
        isPaused = false;
        if (isWanted || isDue(nowNs, logBytes * 100 / percent)) {
            isWanted = false;
            take(nowNs, position);
        }
    }

    /** A snapshot that is due just waits. One that was asked for fails at once, and is taken when the schema is in force. */
    private void defer(long nowNs) {
        if (!isDeferring && (isWanted || config.isDue(logBytes, newestBytes, nowNs - newestAtNs))) {
            isDeferring = true;
            tell(System.Logger.Level.WARNING, DEFERRED, null);
        }
        if (isWanted) {
            isWanted = false;
            failedCount++;
            lastFailure = new IllegalStateException(DEFERRED);
            isPaused = true;
            pausedUntilNs = nowNs;
        }
    }

    private boolean isDue(long nowNs, long bytes) {
        return config.isDue(bytes, newestBytes, nowNs - newestAtNs)
                || config.isDueWhileShort(bytes, newestBytes) && room.isShort(nowNs, bytes, newestBytes);
    }

    private void take(long nowNs, Supplier<SnapshotHead> position) {
        SnapshotHead head = position.get();
        long leastIndex = mayRepeatIndex ? newestIndex() : newestIndex() + 1;
        mayRepeatIndex = false;
        if (head.index() < leastIndex) {
            return;
        }
        ServiceSnapshot state;
        try {
            state = service.snapshot();
        } catch (Throwable e) {
            ProcessErrors.rethrow(e);
            failed(e, nowNs);
            return;
        }
        if (state == null) {
            isWithout = true;
            tell(System.Logger.Level.INFO, "the state machine has no snapshots: the whole log is kept", null);
            return;
        }
        isWriting = true;
        logBytes = 0;
        room.forget();
        newestAtNs = nowNs;
        if (state.isWrittenByLoop()) {
            writeHere(head, state, nowNs);
        } else {
            tasks.submit(() -> finish(write(head, state)), this::written, e -> failed(e, nowNs));
        }
    }

    /** 0 for none. Another of the same index would only drive out the one before. */
    long newestIndex() {
        SnapshotHead newest = usable.newest();
        return newest == null ? 0 : newest.index();
    }

    private void writeHere(SnapshotHead head, ServiceSnapshot state, long nowNs) {
        try {
            Draft draft = write(head, state);
            if (state.verifier() == null) {
                written(finish(draft));
            } else {
                tasks.submit(() -> finish(draft), this::written, e -> failed(e, nowNs));
            }
        } catch (Throwable e) {
            ProcessErrors.rethrow(e);
            failed(e, nowNs);
        }
    }

    private Draft write(SnapshotHead head, ServiceSnapshot state) throws IOException {
        FlightEvents.Taking event = new FlightEvents.Taking(head.index());
        SnapshotStore.Writing file = null;
        try {
            file = store.write(head);
            CountingStream out = new CountingStream(file.state());
            state.writeTo(out, file);
            return new Draft(new Written(head, out.count()), state, file, event);
        } catch (Throwable e) {
            try (state;
                    SnapshotStore.Writing _ = file) {
                throw e;
            }
        }
    }

    private Written finish(Draft draft) throws IOException {
        try (ServiceSnapshot state = draft.state;
                SnapshotStore.Writing file = draft.file) {
            StateSnapshot.Verifier verifier = state.verifier();
            boolean isVerified = verifier != null && verify(verifier, file.readBack());
            // Once this one is listed, the log is purged up to the one before, which must still be there.
            usable.probe();
            file.finish();
            if (verifier != null && !isVerified) {
                verifyFinished(verifier, draft.written.head());
            }
            draft.event.written(draft.written.bytes());
            return draft.written;
        }
    }

    private static boolean verify(StateSnapshot.Verifier verifier, @Nullable InputStream written) throws IOException {
        if (written == null) {
            return false;
        }
        try (written) {
            verifier.verify(written);
            return true;
        }
    }

    /** For a store that cannot read an unfinished snapshot. The log since the previous snapshot is still there. */
    private void verifyFinished(StateSnapshot.Verifier verifier, SnapshotHead head) throws IOException {
        try {
            verify(verifier, store.read(head));
        } catch (Throwable e) {
            store.reject(head);
            throw e;
        }
    }

    private void written(Written written) {
        isWriting = false;
        writtenCount++;
        newestBytes = written.bytes();
        onWritten.accept(written.head(), written.bytes());
    }

    private void failed(Throwable cause, long nowNs) {
        isWriting = false;
        failedCount++;
        lastFailure = cause;
        isPaused = true;
        pausedUntilNs = nowNs + PAUSE_NS;
        isWanted = true;
        tell(System.Logger.Level.WARNING, "a snapshot was not written, and is tried again: " + cause, cause);
    }

    /** Whether a snapshot is being written, and so holds on to the state. */
    public boolean isWriting() {
        return isWriting;
    }

    /** Whether the state machine has declined to make snapshots. */
    boolean isWithout() {
        return isWithout;
    }

    @Nullable
    Throwable lastFailure() {
        return lastFailure;
    }

    /** Whether a snapshot is being written, or is wanted and not put off after a failure. */
    public boolean isTaking() {
        return isWriting || (isWanted && !isPaused && !isWithout);
    }

    /** Whether the last snapshot failed, and the pause before the next attempt lasts. */
    public boolean awaitsRetry() {
        return isPaused;
    }

    /** False once the state machine has declined to give one. */
    public boolean isSupported() {
        return !isWithout;
    }

    /** Whether a lost snapshot is still to be replaced, which takes turns of the loop. */
    public boolean isReplacing() {
        return !isWithout && usable.isReplacementPending();
    }

    /** How many snapshots were written. */
    public long writtenCount() {
        return writtenCount;
    }

    /** How many could not be written. */
    public long failedCount() {
        return failedCount;
    }

    /** A logger may wait for a disk, and the loop must not. */
    private static void tell(System.Logger.Level level, String message, @Nullable Throwable cause) {
        Thread.startVirtualThread(() -> LOG.log(level, message, cause));
    }

    /**
     * The lowest index whose entry may still be needed: behind the older of the snapshots that are kept, so that a damaged one falls back to the
     * other, and a member that was away for a moment needs none.
     */
    public long neededFrom() {
        List<SnapshotHead> kept = store.list();
        return kept.size() < 2 || !usable.areReadable(kept) ? 1 : kept.getLast().index() + 1;
    }

    /** Counts what passes. */
    private static final class CountingStream extends OutputStream {
        private final OutputStream out;
        private long count;

        CountingStream(OutputStream out) {
            this.out = out;
        }

        long count() {
            return count;
        }

        @Override
        public void write(int b) throws IOException {
            out.write(b);
            count++;
        }

        @Override
        public void write(byte[] bytes, int offset, int length) throws IOException {
            out.write(bytes, offset, length);
            count += length;
        }

        @Override
        public void flush() throws IOException {
            out.flush();
        }
    }
}
