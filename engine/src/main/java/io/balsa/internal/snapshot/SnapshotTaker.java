package io.balsa.internal.snapshot;

import io.balsa.api.StateSnapshot;
import io.balsa.config.SnapshotConfig;
import io.balsa.internal.eventloop.BackgroundTasks;
import io.balsa.internal.platform.ProcessErrors;
import io.balsa.internal.statemachine.Service;
import io.balsa.internal.statemachine.ServiceSnapshot;
import io.balsa.internal.wire.ReceivedFrame;
import io.balsa.metrics.FlightEvents;
import io.balsa.spi.CarrierSafeLogger;
import io.balsa.spi.SnapshotHead;
import io.balsa.spi.SnapshotStore;
import java.io.Flushable;
import java.io.IOException;
import java.io.InputStream;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.agrona.DirectBuffer;
import org.jspecify.annotations.Nullable;

/**
 * Takes snapshots of the state machine: decides when, and has them written elsewhere while commands go on being applied, or
 * while applying pauses if the snapshot reads the live state. Loop thread.
 */
public final class SnapshotTaker {
    private static final System.Logger LOG = new CarrierSafeLogger("io.balsa.snapshot.SnapshotTaker");
    /** After one that failed. */
    private static final long RETRY_NS = 10_000_000_000L;

    /** A snapshot is no longer paced on the disk once the log has grown by this fraction of what makes the next one due. */
    private static final int URGENT_DIVISOR = 4;

    private static final String DEFERRED =
            "this node takes no snapshot, and keeps its log, until its schema is in force:"
                    + " the earlier release could not restore its state. Finish the upgrade, or roll it back";

    private static final String HELD = ". The upgrade is held until balsa upgrade release";

    private final SnapshotStore store;
    private final Service service;
    private final BackgroundTasks tasks;
    private final SnapshotConfig config;
    private final Room room;
    private final UsableSnapshots usable;
    private final Owner owner;
    private long logBytes;
    private long newestBytes;
    private long newestAtNs;
    private long retryAtNs;
    private boolean awaitsRetry;
    private boolean isDeferring;
    /** Until the next snapshot is written. */
    private boolean overridesDeferral;

    private boolean isStarted;
    private volatile boolean isWanted;
    private boolean isMadeDue;
    private boolean mayShare;
    private boolean mayRepeatIndex;
    private boolean isWriting;
    private boolean isWithout;
    private long writtenCount;
    private @Nullable SnapshotHead lastWritten;
    private long failedCount;
    private @Nullable Throwable lastFailure;
    private Listener listener = (_, _) -> {};

    /** Null until a member wants to pause. */
    private @Nullable PauseTurns turns;

    /** Null unless a snapshot is being written or verified. */
    private @Nullable SnapshotOutput output;

    /** Of the snapshot that is being written. Set before its task begins. */
    private @Nullable Flushable prerequisite;

    private boolean sharesWrite;

    private @Nullable Runnable afterPause;

    /** The replica whose snapshots these are. */
    public interface Owner {
        /** Where the state machine stands. */
        SnapshotHead position();

        PauseTurns newPauseTurns(long maxWaitNs);

        /** Whether the older snapshot is still needed, so that one that is merely due waits. */
        default boolean needsOlderSnapshot() {
            return false;
        }

        /**
         * A snapshot of the present state begins.
         *
         * @return makes durable what a replay will no longer compute, on a thread that may wait; null if there is nothing
         */
        default @Nullable Flushable onSnapshot() {
            return null;
        }

        /** The time of this turn. */
        long nowNs();
    }

    /** Loop thread. */
    public interface Listener {
        /** A snapshot has become durable, with a state of that length. */
        void onWritten(SnapshotHead head, long bytes);

        /** Applying continues after a pause. */
        default void onResumed(long pausedNs) {}
    }

    /** What one snapshot became. */
    private record Written(SnapshotHead head, long bytes, CompletableFuture<Void> durable) {}

    /** A snapshot whose state is written, but which is not yet complete, verified and durable. */
    private record Draft(
            SnapshotHead head,
            long bytes,
            ServiceSnapshot state,
            SnapshotStore.Writing file,
            FlightEvents.Taking event,
            Pacer pace) {}

    public SnapshotTaker(
            SnapshotStore store,
            Service service,
            BackgroundTasks tasks,
            SnapshotConfig config,
            UsableSnapshots usable,
            Owner owner) {
        this.owner = owner;
        this.store = store;
        this.service = service;
        this.tasks = tasks;
        this.config = config;
        this.usable = usable;
        this.room = new Room(store, tasks, config);
    }

    public void reportTo(Listener given) {
        listener = given;
    }

    /** So many bytes of log were applied. */
    public void onApplied(long bytes) {
        logBytes += bytes;
        if (output != null && bytes > 0) {
            output.pacer.onApplied();
            if (!output.isUrgent() && config.isDue(logBytes * URGENT_DIVISOR, newestBytes, 0)) {
                output.hurry();
            }
        }
    }

    /** The next turn takes a snapshot, whatever is due. Any thread. */
    public void want() {
        isWanted = true;
    }

    /**
     * A snapshot is due, however short the log is. Unlike a wanted one, it waits while the older snapshot is needed.
     *
     * @param mayShareWrite see {@link SnapshotStore#writeShared}
     */
    public void makeDue(boolean mayShareWrite) {
        isMadeDue = true;
        mayShare = mayShareWrite;
    }

    /** As {@link #want}, also while snapshots are deferred for an upgrade. For a state that must be saved or sent before that can end. */
    public void wantNow() {
        isWanted = true;
        awaitsRetry &= !service.schemas().defersSnapshots() || overridesDeferral;
        overridesDeferral = service.schemas().defersSnapshots();
    }

    /** A snapshot that has failed since {@link #wantNow} is deferred again. */
    void cancelWantNow() {
        overridesDeferral = false;
    }

    /** As {@link #want}, also if the newest snapshot is of the same index, and without the delay after a failure. */
    public void wantAnother() {
        isWanted = true;
        awaitsRetry = false;
        mayRepeatIndex = true;
    }

    boolean isWanted() {
        return isWanted;
    }

    /**
     * Once a turn, after commands were applied.
     *
     * @param percent  of the log that is due, for nodes that take turns: 100 or more
     */
    public void poll(long nowNs, int percent, long appliedIndex) {
        if (!isStarted) {
            isStarted = true;
            newestAtNs = nowNs;
        }
        if (usable.poll(nowNs, isWriting || service.isDiscarded() ? 0 : appliedIndex)) {
            isWanted = true;
        }
        if (service.schemas().defersSnapshots() && !overridesDeferral) {
            defer(nowNs);
            return;
        }
        if (isDeferring) {
            isDeferring = false;
            if (awaitsRetry) {
                isWanted = true;
            }
        }
        if (isWriting || isWithout || !service.isBetweenEntries() || awaitsRetry && nowNs - retryAtNs < 0) {
            return;
        }
        awaitsRetry = false;
        if (awaitsPause() ? mayPause(nowNs) : isWanted || isDue(nowNs, logBytes * 100 / percent)) {
            // Somebody waits for a wanted one, or it follows a failure.
            boolean isShared = isMadeDue && mayShare && !isWanted;
            isWanted = false;
            isMadeDue = false;
            take(nowNs, isShared);
        }
    }

    /** A snapshot that is due just waits. One that was asked for fails at once, and is taken when the schema is in force. */
    private void defer(long nowNs) {
        if (!isDeferring && (isWanted || isMadeDue || config.isDue(logBytes, newestBytes, nowNs - newestAtNs))) {
            isDeferring = true;
            LOG.log(System.Logger.Level.WARNING, whyDeferred());
        }
        if (isWanted) {
            isWanted = false;
            failedCount++;
            lastFailure = new IllegalStateException(whyDeferred());
            awaitsRetry = true;
            retryAtNs = nowNs;
        }
    }

    private String whyDeferred() {
        return service.version().isHeld() ? DEFERRED + HELD : DEFERRED;
    }

    private boolean isDue(long nowNs, long bytes) {
        return (isMadeDue || config.isDue(bytes, newestBytes, nowNs - newestAtNs)) && !owner.needsOlderSnapshot()
                || config.isDueWhileShort(bytes, newestBytes) && room.isShort(nowNs, bytes, newestBytes);
    }

    private void take(long nowNs, boolean isShared) {
        SnapshotHead head = owner.position();
        long leastIndex = mayRepeatIndex ? newestIndex() : newestIndex() + 1;
        boolean mayRepeat = mayRepeatIndex;
        boolean hasTurn = awaitsPause();
        mayRepeatIndex = false;
        if (hasTurn) {
            turns().endWait();
        }
        if (head.index() < leastIndex) {
            overridesDeferral = false;
            return;
        }
        ServiceSnapshot state;
        try {
            state = service.snapshot();
            if (state != null && state.isPausing() && !hasTurn) {
                state.close();
                isWanted = true;
                mayRepeatIndex = mayRepeat;
                turns().beginWait(nowNs, newestIndex());
                return;
            }
        } catch (Throwable e) {
            ProcessErrors.rethrow(e);
            failed(e, nowNs);
            return;
        }
        if (state == null) {
            isWithout = true;
            LOG.log(System.Logger.Level.INFO, "the state machine has no snapshots: the whole log is kept");
            return;
        }
        sharesWrite = isShared && !mayRepeat;
        begin(head, state, nowNs);
    }

    private void begin(SnapshotHead head, ServiceSnapshot state, long nowNs) {
        isWriting = true;
        prerequisite = owner.onSnapshot();
        logBytes = 0;
        room.forget();
        newestAtNs = nowNs;
        SnapshotOutput out = new SnapshotOutput(config.cpuPercent());
        if (state.isPausing() || state.isWrittenByLoop()) {
            // Commands wait for this snapshot, so slowing it down would not help them.
            out.hurry();
        }
        output = out;
        service.setPaused(state.isPausing());
        if (state.isPausing()) {
            // The delay counts from the end, or a long pause that fails would be repeated with no gap.
            tasks.submit(() -> finish(write(head, state, out)), this::written, e -> failed(e, owner.nowNs()));
        } else if (state.isWrittenByLoop()) {
            writeHere(head, state, out, nowNs);
        } else {
            tasks.submit(() -> finish(write(head, state, out)), this::written, e -> failed(e, nowNs));
        }
    }

    private PauseTurns turns() {
        turns = turns == null ? owner.newPauseTurns(config.maxPauseWaitNs()) : turns;
        return turns;
    }

    /** Whether a snapshot waits until this member may pause, which takes turns of the loop. */
    public boolean awaitsPause() {
        return turns != null && turns.isWaiting() && !isDeferring;
    }

    /** A group does not pause only to queue behind the other groups of its host. */
    private boolean mayPause(long nowNs) {
        boolean isAgreed = turns().poll(nowNs);
        return (isAgreed && !tasks.isSaturated()) || turns().isOverdue(nowNs);
    }

    /** A {@code PauseRequest} or a {@code PauseReply}. */
    public void onPauseFrame(ReceivedFrame received, DirectBuffer frame, long nowNs) {
        turns().onFrame(received, frame, service.isPaused(), nowNs);
    }

    /** How long a pause has been waiting for the disk without progress. Once a turn. */
    public long stalledNs(long nowNs) {
        return output != null && service.isPaused() ? output.stalledNs(nowNs) : 0;
    }

    /** Runs one action as soon as the present pause has ended. */
    public void afterPause(Runnable action) {
        afterPause = action;
    }

    private void resume() {
        if (!service.isPaused()) {
            return;
        }
        service.setPaused(false);
        listener.onResumed(owner.nowNs() - newestAtNs);
        Runnable action = afterPause;
        afterPause = null;
        if (action != null) {
            action.run();
        }
    }

    /** 0 for none. Another of the same index would only drive out the one before. */
    long newestIndex() {
        SnapshotHead newest = usable.newest();
        return newest == null ? 0 : newest.index();
    }

    private void writeHere(SnapshotHead head, ServiceSnapshot state, SnapshotOutput out, long nowNs) {
        try {
            Draft draft = write(head, state, out);
            if (state.verifier() == null && !state.hasManyTimers() && prerequisite == null) {
                written(finish(draft));
            } else {
                tasks.submit(() -> finish(draft), this::written, e -> failed(e, nowNs));
            }
        } catch (Throwable e) {
            ProcessErrors.rethrow(e);
            failed(e, nowNs);
        }
    }

    private Draft write(SnapshotHead head, ServiceSnapshot state, SnapshotOutput out) throws IOException {
        FlightEvents.Taking event = new FlightEvents.Taking(head.index());
        SnapshotStore.Writing file = null;
        try {
            file = sharesWrite ? store.writeShared(head) : store.write(head);
            out.open(file);
            state.writeState(out, () -> tasks.post(this::resume));
            return new Draft(head, out.count(), state, file, event, out.pacer);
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
            state.writeRest(file);
            StateSnapshot.Verifier verifier = state.verifier();
            boolean isVerified =
                    verifier != null && verify(in -> verifier.verify(draft.pace.pacing(in)), file.readBack());
            if (prerequisite != null) {
                prerequisite.flush();
            }
            // Once this one is listed, the log is purged up to the one before, which must still be there.
            usable.probe();
            file.finish();
            if (verifier != null && !isVerified) {
                verifyFinished(verifier, draft.head);
            }
            draft.event.written(draft.bytes);
            return new Written(draft.head, draft.bytes, file.durable());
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
        switch (written.durable().state()) {
            case RUNNING -> written.durable().whenComplete((_, _) -> tasks.post(() -> written(written)));
            case SUCCESS -> onDurable(written);
            default -> failed(written.durable().exceptionNow(), owner.nowNs());
        }
    }

    private void onDurable(Written written) {
        isWriting = false;
        output = null;
        overridesDeferral = false;
        lastWritten = written.head();
        writtenCount++;
        newestBytes = written.bytes();
        listener.onWritten(written.head(), written.bytes());
    }

    private void failed(Throwable cause, long nowNs) {
        isWriting = false;
        output = null;
        resume();
        failedCount++;
        lastFailure = cause;
        awaitsRetry = true;
        retryAtNs = nowNs + RETRY_NS;
        isWanted = true;
        LOG.log(System.Logger.Level.WARNING, "a snapshot was not written, and is tried again: " + cause, cause);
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
        return isWriting || (isWanted && !awaitsRetry && !isWithout);
    }

    /** Whether the last snapshot failed, and the delay before the next attempt lasts. */
    public boolean awaitsRetry() {
        return awaitsRetry;
    }

    /** Whether the disk had less than {@code min-free-space} when it was last asked. */
    public boolean isShortOfRoom() {
        return room.wasShort();
    }

    /** False once the state machine has declined to give one. */
    public boolean isSupported() {
        return !isWithout;
    }

    /** Whether a lost snapshot is still to be replaced, which takes turns of the loop. */
    public boolean isReplacing() {
        return !isWithout && usable.isReplacementPending();
    }

    /** The length of the last snapshot that was written; 0 for none. */
    public long newestBytes() {
        return newestBytes;
    }

    @Nullable
    SnapshotHead lastWritten() {
        return lastWritten;
    }

    /** How many snapshots were written. */
    public long writtenCount() {
        return writtenCount;
    }

    /** How many could not be written. */
    public long failedCount() {
        return failedCount;
    }

    /**
     * The lowest index whose entry may still be needed: behind the older of the snapshots that are kept, so that a damaged one falls back to the
     * other, and a member that was away for a moment needs none.
     */
    public long neededFrom() {
        List<SnapshotHead> kept = store.list();
        return kept.size() < 2 || !usable.areReadable(kept) ? 1 : kept.getLast().index() + 1;
    }
}
