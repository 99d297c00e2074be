package io.balsa.internal.replay;

import io.balsa.api.Command;
import io.balsa.api.Effects;
import io.balsa.api.Identity;
import io.balsa.api.ResultNotice;
import io.balsa.api.ResultWriter;
import io.balsa.api.StateMachine;
import io.balsa.api.StateMachineSchema;
import io.balsa.api.StateSnapshot;
import io.balsa.api.TimeReset;
import io.balsa.api.UndoableState;
import io.balsa.internal.platform.BoundedBuffer;
import io.balsa.internal.platform.BufferPool;
import io.balsa.internal.statemachine.ResultBuffer;
import io.balsa.internal.statemachine.Rollbacks;
import io.balsa.internal.statemachine.WholeEvent;
import java.io.IOException;
import java.io.InputStream;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CancellationException;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;
import org.jspecify.annotations.Nullable;

/**
 * Stands between the {@code Service} and the user's state machine, and shows all that passes to an {@link Observer}. The outputs of a transaction
 * wait until it has succeeded. If they are too many for that, it is undone and run a second time, now that it is known to succeed. One thread.
 */
final class ObservedMachine implements StateMachine {
    private static final long MAX_HELD_BYTES = 8 << 20;

    /** About the heap of a held output, without its bytes. */
    private static final int HELD_OVERHEAD = 128;

    private static final DirectBuffer NO_BYTES = BufferPool.emptyBuffer();

    private final StateMachine machine;
    private final Observer observer;
    private final UnsafeBuffer output = BoundedBuffer.make();

    @Nullable
    BooleanSupplier condition;

    boolean isConditionMet;
    long commands;

    /** Thrown by the observer or the condition. It passes through the state machine and the service, which must not get the blame. */
    @Nullable
    RuntimeException observerFailure;

    /** The input that the state machine is processing: a command, or else a description. Null between inputs. */
    @Nullable
    Object input;

    Runnable undoEffects = () -> {};

    private final List<Runnable> held = new ArrayList<>();

    /** Null outside a transaction. */
    private @Nullable Undo open;

    private boolean isHolding;
    private long heldBytes;
    private long index;
    private long timeMs;

    ObservedMachine(StateMachine machine, Observer observer) {
        this.machine = machine;
        this.observer = observer;
    }

    @Override
    public void apply(Command command, ResultWriter result) {
        index = command.index();
        timeMs = command.clusterTimeMs();
        try {
            observer.onCommand(command);
        } catch (RuntimeException e) {
            throw blameObserver(e);
        }
        input = command;
        machine.apply(command, result);
        if (needsSecondRun()) {
            result.discardWritten();
            machine.apply(command, result);
        }
        input = null;
        ResultBuffer results = (ResultBuffer) result;
        if (results.isCut()) {
            output.wrap(ResultNotice.of(index, results.fullLength()));
        } else {
            output.wrap(results.bytes(), results.end() - results.length(), results.length());
        }
        reportResult(command, !results.endsExcluded());
        if (isConditionMet) {
            // Such a result ends its block, so the rest of the batch is not applied. A replay keeps no digest.
            result.excludeFromComparison();
        }
    }

    private void reportResult(Command command, boolean isCompared) {
        commands++;
        try {
            observer.onResult(command, output, isCompared);
            isConditionMet = condition != null && condition.getAsBoolean();
        } catch (RuntimeException e) {
            throw blameObserver(e);
        }
    }

    /** The state machine has returned. Shows its held outputs, or undoes the transaction if they were dropped. */
    private boolean needsSecondRun() {
        isHolding = false;
        if (open == null || heldBytes <= MAX_HELD_BYTES) {
            held.forEach(this::report);
            held.clear();
            return false;
        }
        undoEffects.run();
        open.restart();
        return true;
    }

    /** Shows an output now, or a copy of it once the transaction has succeeded. */
    private void emit(DirectBuffer bytes, int offset, int length, Consumer<DirectBuffer> show) {
        heldBytes += HELD_OVERHEAD + length;
        if (!isHolding) {
            output.wrap(bytes, offset, length);
            report(() -> show.accept(output));
        } else if (heldBytes <= MAX_HELD_BYTES) {
            byte[] copy = new byte[length];
            bytes.getBytes(offset, copy);
            held.add(() -> {
                output.wrap(copy);
                show.accept(output);
            });
        }
    }

    private void emit(Runnable show) {
        emit(NO_BYTES, 0, 0, _ -> show.run());
    }

    @Override
    public @Nullable UndoableState undoableState() {
        return machine.undoableState() instanceof UndoableState state ? new Undo(state) : null;
    }

    private final class Undo implements UndoableState {
        private final UndoableState state;
        private Object before = "";

        Undo(UndoableState state) {
            this.state = state;
        }

        @Override
        public @Nullable String obstacle() {
            return state.obstacle();
        }

        @Override
        public Object begin() {
            open = this;
            isHolding = true;
            heldBytes = 0;
            before = state.begin();
            return before;
        }

        void restart() {
            held.clear();
            state.rollBack(before, new CancellationException());
            state.end();
            state.begin();
        }

        @Override
        public boolean rollBack(Object token, Exception cause) {
            // Outputs that were shown cannot be taken back.
            if (!isHolding || observerFailure != null || !state.rollBack(token, cause)) {
                return false;
            }
            Object failed = Objects.requireNonNull(input);
            input = null;
            report(() -> observer.onRollback(failed, index, cause));
            if (failed instanceof Command command) {
                output.wrap(Rollbacks.rejection(cause));
                reportResult(command, true);
            }
            return true;
        }

        @Override
        public void end() {
            open = null;
            isHolding = false;
            held.clear();
            state.end();
        }
    }

    @Override
    public void preview(Iterator<Command> next) {
        machine.preview(next);
    }

    @Override
    public void onTimer(long timer, long atIndex, long clusterTimeMs) {
        deliver(
                "timer " + timer,
                atIndex,
                clusterTimeMs,
                () -> observer.onTimer(timer, atIndex, clusterTimeMs),
                () -> machine.onTimer(timer, atIndex, clusterTimeMs));
    }

    @Override
    public void onTimeReset(TimeReset reset) {
        deliver(
                "a reset of the cluster time",
                reset.index(),
                reset.toMs(),
                () -> observer.onTimeReset(reset),
                () -> machine.onTimeReset(reset));
    }

    @Override
    public void onSessionOpened(long session, @Nullable Identity owner, long atIndex, long clusterTimeMs) {
        deliver(
                "the opening of session " + session,
                atIndex,
                clusterTimeMs,
                () -> observer.onSessionOpened(session, owner, atIndex, clusterTimeMs),
                () -> machine.onSessionOpened(session, owner, atIndex, clusterTimeMs));
    }

    @Override
    public void onSessionEnded(long session, SessionEnd reason, long atIndex, long clusterTimeMs) {
        deliver(
                "the end of session " + session + " (" + reason + ")",
                atIndex,
                clusterTimeMs,
                () -> observer.onSessionEnded(session, reason, atIndex, clusterTimeMs),
                () -> machine.onSessionEnded(session, reason, atIndex, clusterTimeMs));
    }

    @Override
    public int highestVersion() {
        return machine.highestVersion();
    }

    @Override
    public void onVersionRaised(int from, int to, long atIndex, long clusterTimeMs) {
        deliver(
                "the change to version " + to,
                atIndex,
                clusterTimeMs,
                () -> {},
                () -> machine.onVersionRaised(from, to, atIndex, clusterTimeMs));
    }

    private void deliver(String event, long atIndex, long atMs, Runnable toObserver, Runnable toMachine) {
        index = atIndex;
        timeMs = atMs;
        report(toObserver);
        input = event;
        toMachine.run();
        if (needsSecondRun()) {
            toMachine.run();
        }
        input = null;
    }

    private void report(Runnable toObserver) {
        try {
            toObserver.run();
        } catch (RuntimeException e) {
            throw blameObserver(e);
        }
    }

    private RuntimeException blameObserver(RuntimeException failure) {
        observerFailure = observerFailure == null ? failure : observerFailure;
        return failure;
    }

    @Override
    public void attach(Effects effects) {
        machine.attach(new ObservedEffects(effects));
    }

    @Override
    public void query(DirectBuffer query, int offset, int length, ResultWriter result) {
        machine.query(query, offset, length, result);
    }

    @Override
    public boolean allowsTopic(Identity reader, String topic) {
        return machine.allowsTopic(reader, topic);
    }

    @Override
    public @Nullable StateSnapshot snapshot() {
        return machine.snapshot();
    }

    @Override
    public Runnable restore(InputStream state) throws IOException {
        return machine.restore(state);
    }

    private final class ObservedEffects implements Effects {
        private final Effects effects;

        ObservedEffects(Effects effects) {
            this.effects = effects;
        }

        @Override
        public void schedule(long timer, long atMs) {
            effects.schedule(timer, atMs);
            emit(() -> observer.onScheduled(timer, atMs, index));
        }

        @Override
        public boolean cancel(long timer) {
            boolean wasPending = effects.cancel(timer);
            if (wasPending) {
                emit(() -> observer.onCancelled(timer, index));
            }
            return wasPending;
        }

        @Override
        public boolean send(long session, DirectBuffer message, int offset, int length) {
            if (!effects.send(session, message, offset, length)) {
                return false;
            }
            reportMessage(session, message, offset, length);
            return true;
        }

        /** One call of the engine, so that the digest is the leader's. */
        @Override
        public int sendToAllSessions(DirectBuffer message, int offset, int length) {
            int count = effects.sendToAllSessions(message, offset, length);
            for (long session = nextSession(0); session != 0; session = nextSession(session)) {
                reportMessage(session, message, offset, length);
            }
            return count;
        }

        private void reportMessage(long session, DirectBuffer message, int offset, int length) {
            emit(message, offset, length, bytes -> observer.onMessage(session, bytes, index));
        }

        @Override
        public void publish(String topic, DirectBuffer event, int offset, int length) {
            effects.publish(topic, event, offset, length);
            emit(event, offset, length, bytes -> observer.onEvent(new WholeEvent(topic, index, timeMs, bytes)));
        }

        @Override
        public long deadlineMs(long timer) {
            return effects.deadlineMs(timer);
        }

        @Override
        public long nextSession(long after) {
            return effects.nextSession(after);
        }

        @Override
        public boolean endSession(long session) {
            boolean wasOpen = effects.endSession(session);
            if (wasOpen) {
                emit(() -> observer.onEvicted(session, index));
            }
            return wasOpen;
        }

        @Override
        public boolean canManageSessions() {
            return effects.canManageSessions();
        }

        @Override
        public boolean declareSchema(StateMachineSchema schema) {
            return effects.declareSchema(schema);
        }

        @Override
        public int versionInForce() {
            return effects.versionInForce();
        }

        @Override
        public boolean emptiesUndecodableEvents() {
            return effects.emptiesUndecodableEvents();
        }

        @Override
        public boolean isRaisingVersion() {
            return effects.isRaisingVersion();
        }

        @Override
        public @Nullable String schemaInForce() {
            return effects.schemaInForce();
        }
    }
}
