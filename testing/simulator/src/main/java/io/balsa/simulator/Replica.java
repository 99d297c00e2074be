package io.balsa.simulator;

import io.balsa.api.Command;
import io.balsa.api.Effects;
import io.balsa.api.Identity;
import io.balsa.api.ResultWriter;
import io.balsa.api.StateInspector;
import io.balsa.api.StateMachine;
import io.balsa.api.StateSnapshot;
import io.balsa.api.TimeReset;
import io.balsa.api.TypeInspector;
import io.balsa.api.UndoableState;
import io.balsa.internal.statemachine.ResultBuffer;
import io.balsa.internal.statemachine.Rollbacks;
import io.balsa.internal.wire.Guards;
import io.balsa.simulator.machine.Chance;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.util.Iterator;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.agrona.DirectBuffer;
import org.agrona.LangUtil;
import org.jspecify.annotations.Nullable;

/**
 * A node's state machine as a simulation runs it: two instances are given the same commands and queries, one after the other.
 * Results and state hashes must be equal, and equal to those of every node at the same index. In a test of the state machine the second
 * instance is replaced whenever the node takes a snapshot, by a new one that restores it, so what a snapshot loses shows without a crash.
 */
final class Replica implements StateMachine {
    /** What a snapshot holds before the state. */
    static final int EXPECTED_LENGTH = 3 * Long.BYTES;

    private static final long FORMAT_BITS = -1L << 40;
    /** An injected fault is kept in the upper bits of a snapshot's index. */
    private static final int FAULT_SHIFT = 40;

    /** The injected fault; null for none. */
    Divergences.@Nullable Symptom symptom;

    /** Whether the fault came with a snapshot that this run has installed. */
    boolean isFaultInstalled;

    /** Thrown by the next command; null for none. */
    @Nullable
    RuntimeException poison;

    final Transcript transcript;

    private final Simulation simulation;
    private final Node node;
    private final StateMachine first;
    private final Supplier<StateMachine> maker;
    /** Identifies the types and the code version of a typed state, and is the upper part of its hashes; 0 for {@code stateHash()}. */
    private final long format;

    private StateMachine second;
    private @Nullable EchoedEffects echoed;
    private final Tee result = new Tee();
    private final Tee repeated = new Tee();
    private final Coverage coverage;
    private final boolean isUnderTest;
    private boolean isSecondRestored;
    private boolean isDiscarded;
    private boolean isPaused;
    private long lastCommand;
    /** Of the snapshot that it last restored; 0 for none. */
    long restoredIndex;

    private PublishedEvents.Input lastInput = PublishedEvents.Input.NONE;
    private long appliedStateHash;
    private @Nullable AssertionError failure;

    private final Transaction transaction = new Transaction();

    Replica(Simulation simulation, Node node, Supplier<StateMachine> maker) {
        this.simulation = simulation;
        this.node = node;
        this.coverage = simulation.coverage();
        this.isUnderTest = simulation.options().testsStateMachine();
        this.maker = maker;
        this.first = create();
        this.second = create();
        if (first == second) {
            throw new IllegalArgumentException("the maker of state machines must make a new one each time");
        }
        this.format = formatOf(first, simulation.testsUpgrade);
        this.transcript = new Transcript(() -> appliedStateHash);
    }

    /** @param isAlways whether {@code stateHash()} has a format too, which changes with the code version */
    static long formatOf(StateMachine machine, boolean isAlways) {
        StateInspector inspector = machine.stateInspector();
        long hashFormat = inspector == null ? 0 : inspector.hashFormat();
        long versioned = hashFormat + machine.codeVersion() * 0x9E3779B97F4A7C15L;
        return hashFormat == 0 && !isAlways ? 0 : (versioned & FORMAT_BITS) | Long.MIN_VALUE;
    }

    private StateMachine create() {
        StateMachine machine = maker.get();
        StateInspector inspector = machine.stateInspector();
        if (inspector != null) {
            inspector.enableTestChecks();
        }
        return machine;
    }

    private long hashOf(StateMachine machine) {
        return hashOf(machine, format);
    }

    static long hashOf(StateMachine machine, long format) {
        if (format == 0) {
            return machine.stateHash();
        }
        StateInspector inspector = machine.stateInspector();
        if (inspector != null && inspector.hashFormat() != 0) {
            return format | (inspector.beginHash(() -> false).finish() & ~FORMAT_BITS);
        }
        long hash = machine.stateHash();
        return hash == 0 ? 0 : format | (Chance.mix(hash) & ~FORMAT_BITS);
    }

    @Override
    public void attach(Effects effects) {
        echoed = new EchoedEffects(simulation, node, effects, transcript, text -> node.host().schema = text);
        first.attach(echoed.first(isUnderTest ? first : null));
        second.attach(echoed.second());
        node.host().highestVersion = first.highestVersion();
        simulation.snapshotReleases.onStart(node);
    }

    @Override
    public void onTimer(long timer, long index, long clusterTimeMs) {
        requireState("a timer");
        simulation.observers().onTimer(node, timer, index);
        simulation.observers().onEvent(node, SimEvent.timer(timer, index, clusterTimeMs));
        coverage.exercised(Coverage.Feature.TIMER);
        transcript.onTimer(timer, index, clusterTimeMs);
        beginEffects(index, clusterTimeMs);
        boolean isIdle = transaction.deliver(index, machine -> machine.onTimer(timer, index, clusterTimeMs));
        appliedStateHash = hashOf(first);
        require(hashOf(second) == appliedStateHash, "two states after the timer at", index);
        requireSameEffects(index);
        // The next command shows whether all nodes have this state.
        lastCommand = 0;
        if (isIdle && symptom == Divergences.Symptom.RESULTS) {
            transaction.undone = new InjectedFailure();
        }
        transaction.passOn();
    }

    @Override
    public void onTimeReset(TimeReset reset) {
        simulation.observers().onEvent(node, SimEvent.reset(reset));
        transcript.onTimeReset(reset);
        beginEffects(reset.index(), reset.toMs());
        first.onTimeReset(reset);
        second.onTimeReset(reset);
        appliedStateHash = hashOf(first);
        require(hashOf(second) == appliedStateHash, "two states after the reset of the time at", reset.index());
        requireSameEffects(reset.index());
        lastCommand = 0;
    }

    @Override
    public void onSessionOpened(long session, @Nullable Identity owner, long index, long clusterTimeMs) {
        simulation.observers().onSessionEvent(node, session, null, index);
        simulation.observers().onEvent(node, SimEvent.opened(session, owner, index, clusterTimeMs));
        transcript.onSessionOpened(session, owner, index, clusterTimeMs);
        onEvent(
                "session event",
                index,
                clusterTimeMs,
                machine -> machine.onSessionOpened(session, owner, index, clusterTimeMs));
    }

    @Override
    public void onSessionEnded(long session, SessionEnd reason, long index, long clusterTimeMs) {
        simulation.observers().onSessionEvent(node, session, reason, index);
        simulation.observers().onEvent(node, SimEvent.ended(session, reason, index, clusterTimeMs));
        transcript.onSessionEnded(session, reason, index, clusterTimeMs);
        onEvent(
                "session event",
                index,
                clusterTimeMs,
                machine -> machine.onSessionEnded(session, reason, index, clusterTimeMs));
    }

    @Override
    public int highestVersion() {
        return first.highestVersion();
    }

    @Override
    public void onVersionRaised(int from, int to, long index, long clusterTimeMs) {
        onEvent(
                "change of version",
                index,
                clusterTimeMs,
                machine -> machine.onVersionRaised(from, to, index, clusterTimeMs));
    }

    private void onEvent(String kind, long index, long timeMs, Consumer<StateMachine> event) {
        requireState("a " + kind);
        long before = hashOf(first);
        beginEffects(index, timeMs);
        transaction.deliver(index, event);
        long hash = hashOf(first);
        require(hashOf(second) == hash, "two states after the " + kind + " at", index);
        requireSameEffects(index);
        if (hash != before) {
            appliedStateHash = hash;
            lastCommand = 0;
        }
        transaction.passOn();
    }

    /** Only one instance sees previews, so a preview that changes a result or the state makes the two differ. */
    @Override
    public void preview(Iterator<Command> commands) {
        requireState("a preview");
        first.preview(commands);
    }

    @Override
    public void apply(Command command, ResultWriter writer) {
        requireState("a command");
        if (poison != null) {
            throw poison;
        }
        simulation.onApply(node, command);
        transcript.onCommand(command);
        beginEffects(command.index(), command.clusterTimeMs());
        applyToBoth(command, writer);
        long index = command.index();
        long hash = hashOf(first);
        lastCommand = index;
        appliedStateHash = hash;
        transcript.onResult(command, result.bytes());
        require(result.holdsTheSameAs(repeated), "two results of the command at", index);
        require(hashOf(second) == hash, "two states after the command at", index);
        requireSameEffects(index);
        require(
                simulation.stateHashes(node.history()).of(format).agree(index, hash),
                "a state unlike another node's after the command at",
                index);
        if (isUnderTest) {
            boolean agrees = simulation.resultHashes().agree(index, result.checksum());
            require(agrees, "a result unlike another node's of the command at", index);
        }
        coverage.exercised(Coverage.Feature.COMMAND);
        if (simulation.hasSessions()) {
            coverage.exercised(Coverage.Feature.SESSION);
        }
        if (hash != 0) {
            coverage.exercised(Coverage.Feature.HASH);
        }
        transaction.passOn();
    }

    @SuppressWarnings("ReferenceEquality")
    private void applyToBoth(Command command, ResultWriter writer) {
        result.over(writer);
        repeated.over(null);
        transaction.deliver(command.index(), machine -> machine.apply(command, machine == first ? result : repeated));
        if (transaction.undone instanceof Exception cause) {
            result.over(null).putBytes(Rollbacks.rejection(cause));
            repeated.over(null).putBytes(Rollbacks.rejection(cause));
        }
        // A rejection stays intact, or the node would apply the rest of its batch and differ in its state too.
        if (!Guards.isRejection(result.bytes(), 0, result.length())
                && (node.host().rule.onCommand(command.index())
                        || (symptom == Divergences.Symptom.RESULTS && !transaction.isOpen))) {
            writer.putByte((byte) 1);
        }
    }

    @Override
    public @Nullable UndoableState undoableState() {
        return first.undoableState() instanceof UndoableState state && state.obstacle() == null ? transaction : null;
    }

    /** Rolls each instance back by itself, and has the engine undo the effects once they are compared. */
    private final class Transaction implements UndoableState {
        boolean isOpen;

        /** The expected exception of the present input; null for none. */
        @Nullable
        Exception undone;

        /** @return whether that was a transaction that succeeded, and changed nothing */
        boolean deliver(long index, Consumer<StateMachine> input) {
            if (!isOpen) {
                input.accept(first);
                input.accept(second);
                return false;
            }
            EchoedEffects effects = Objects.requireNonNull(echoed);
            long before = hashOf(first);
            effects.holdReports();
            undone = attempt(first, input);
            require(
                    (undone == null) == (attempt(second, input) == null),
                    "an exception in one instance only at",
                    index);
            boolean isUnchanged = hashOf(first) == before;
            require(undone == null || isUnchanged, "another state than before the rollback at", index);
            return !effects.endHolding(undone == null) && undone == null && isUnchanged;
        }

        private @Nullable Exception attempt(StateMachine machine, Consumer<StateMachine> input) {
            UndoableState state = Objects.requireNonNull(machine.undoableState());
            Object before = state.begin();
            try {
                input.accept(machine);
                return null;
            } catch (Exception e) {
                if (!simulation.expects(e) || !state.rollBack(before, e)) {
                    throw e;
                }
                return e;
            } finally {
                state.end();
            }
        }

        void passOn() {
            if (undone != null) {
                LangUtil.rethrowUnchecked(undone);
            }
        }

        @Override
        public Object begin() {
            isOpen = true;
            return this;
        }

        @Override
        public boolean rollBack(Object before, Exception cause) {
            if (cause.equals(undone)) {
                Objects.requireNonNull(echoed).reportRollback();
            }
            return cause.equals(undone);
        }

        @Override
        public void end() {
            isOpen = false;
            undone = null;
        }
    }

    @Override
    public void query(DirectBuffer query, int offset, int length, ResultWriter writer) {
        query(null, query, offset, length, writer);
    }

    @Override
    public void query(@Nullable Identity caller, DirectBuffer query, int offset, int length, ResultWriter writer) {
        requireState("a query");
        coverage.exercised(Coverage.Feature.QUERY);
        simulation.observers().onQuery(node, query, offset, length);
        long before = hashOf(first);
        try {
            first.query(caller, query, offset, length, result.over(writer));
            second.query(caller, query, offset, length, repeated.over(null));
        } catch (AssertionError e) {
            failure = new NondeterminismError(
                    "the state machine of " + node + " failed a check: " + e.getMessage() + "; " + simulation.where());
            failure.addSuppressed(e);
            throw e;
        } catch (RuntimeException e) {
            if (simulation.testsUpgrade && !(e instanceof ResultBuffer.ResultTooLongException)) {
                String text = new CallPrinter(List.of(first)).query(query, offset, length);
                failure = new AssertionError("the query " + text + " threw on " + node + ": " + e, e);
            }
            throw e;
        }
        long index = node.appliedIndex();
        try {
            require(result.holdsTheSameAs(repeated), "two answers to a query at", index);
            require(hashOf(first) == before, "another state after a query at", index);
        } catch (NondeterminismError e) {
            failure = e;
        }
    }

    /** After a turn: the node itself tells only who asked that a query failed, and only logs that a snapshot did. */
    void checkAnswers() {
        if (failure != null) {
            throw failure;
        }
    }

    @Override
    public boolean allowsTopic(Identity reader, String topic) {
        requireState("a reader's topic");
        return first.allowsTopic(reader, topic);
    }

    @Override
    public boolean freesSpace(DirectBuffer command, int offset, int length) {
        return first.freesSpace(command, offset, length);
    }

    @Override
    public long stateHash() {
        long hash = isDiscarded ? appliedStateHash : hashOf(first);
        return symptom == Divergences.Symptom.STATE ? ~hash : hash;
    }

    /** Without the format, a node would take the hashes of another release's types for a divergence. */
    @Override
    public @Nullable StateInspector stateInspector() {
        return format == 0 ? null : new FormattedHash(format, this::stateHash, List.of(first, second));
    }

    @Override
    public long codeVersion() {
        // The nodes see only stateHash(), and must not compare hashes of different formats.
        return simulation.testsUpgrade ? format : first.codeVersion();
    }

    /** The state behind what is expected of it when it is read: where it stands, the last command, and the hash after that. */
    @Override
    public @Nullable StateSnapshot snapshot() {
        simulation.snapshotReleases.onSnapshot(
                node, Objects.requireNonNull(echoed).first(null));
        requireState("a snapshot");
        node.host().rule.onSnapshot();
        StateSnapshot state = failingTheTest("take a snapshot", () -> Optional.ofNullable(first.snapshot()))
                .orElse(null);
        if (state == null) {
            coverage.onSnapshotDeclined();
            return null;
        }
        coverage.exercised(Coverage.Feature.SNAPSHOT);
        if (isUnderTest) {
            restoreSecond();
        }
        byte[] expected = ByteBuffer.allocate(EXPECTED_LENGTH)
                .putLong(node.appliedIndex() | fault() << FAULT_SHIFT)
                .putLong(lastCommand)
                .putLong(hashOf(first))
                .array();
        setPaused(state.pausing() != null);
        return withPrefix(expected, state);
    }

    private void setPaused(boolean paused) {
        if (paused != isPaused) {
            isPaused = paused;
            simulation.observers().onPause(node, paused);
        }
    }

    private StateSnapshot withPrefix(byte[] expected, StateSnapshot state) {
        return new StateSnapshot() {
            @Override
            public void writeTo(OutputStream out) throws IOException {
                out.write(expected);
                ByteArrayOutputStream bytes = failingTheTest("write its snapshot", () -> written(state));
                bytes.writeTo(out);
            }

            @Override
            public boolean isWrittenByLoop() {
                return state.isWrittenByLoop();
            }

            @Override
            public @Nullable Pausing pausing() {
                return state.pausing() == null ? null : (out, _) -> writeTo(out);
            }

            @Override
            public void close() {
                setPaused(false);
                state.close();
            }
        };
    }

    boolean isDiscarded() {
        return isDiscarded;
    }

    /** The symptom and its node as one number; 0 for none. */
    private long fault() {
        return symptom == null ? 0 : 2L * node.id() + (symptom == Divergences.Symptom.STATE ? 1 : 0);
    }

    /** A wrong state spreads with its snapshots. Wrong results come back only with a node's own snapshot, at a start. */
    private Divergences.@Nullable Symptom symptomOf(long fault) {
        if (fault % 2 == 1) {
            return Divergences.Symptom.STATE;
        }
        return fault / 2 == node.id() && !node.host().isUp() ? Divergences.Symptom.RESULTS : null;
    }

    private static ByteArrayOutputStream written(StateSnapshot state) throws IOException {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        if (state.pausing() instanceof StateSnapshot.Pausing pausing) {
            pausing.writeTo(bytes, () -> {});
        } else {
            state.writeTo(bytes);
        }
        StateSnapshot.Verifier verifier = state.verifier();
        if (verifier != null) {
            verifier.verify(new ByteArrayInputStream(bytes.toByteArray()));
        }
        return bytes;
    }

    /** A new instance goes on from the snapshot of the second, as after a restart, and must stay equal to the first. */
    private void restoreSecond() {
        failingTheTest("write and restore its snapshot", () -> {
            byte[] bytes;
            try (StateSnapshot state =
                    Objects.requireNonNull(second.snapshot(), "only one of two instances has a snapshot")) {
                bytes = written(state).toByteArray();
            }
            StateMachine fresh = create();
            // In a test of an upgrade, the maker may already return the next release.
            if (fresh.getClass() == first.getClass()
                    && fresh.highestVersion() == first.highestVersion()
                    && fresh.codeVersion() == first.codeVersion()
                    && formatOf(fresh, simulation.testsUpgrade) == format) {
                second = fresh;
                second.attach(Objects.requireNonNull(echoed).second());
            }
            restoreSecondFrom(bytes);
            // Again, as when a snapshot is installed: it must replace the state, not add to it.
            restoreSecondFrom(bytes);
            return bytes;
        });
    }

    private void restoreSecondFrom(byte[] bytes) throws IOException {
        if (!second.canRestoreBeside(bytes.length)) {
            second.discardState();
        }
        second.restore(new ByteArrayInputStream(bytes)).run();
        isSecondRestored = true;
        require(
                hashOf(second) == hashOf(first),
                "another state than was written into the snapshot of",
                node.appliedIndex());
    }

    /** A step of the state machine's own, which no simulated fault reaches. */
    private interface Attempt<T> {
        T run() throws IOException;
    }

    /** A node logs what a snapshot throws and goes on. A test of the state machine must not. */
    private <T> T failingTheTest(String what, Attempt<T> attempt) {
        try {
            return attempt.run();
        } catch (AssertionError e) {
            failure = e;
            throw e;
        } catch (IOException | RuntimeException e) {
            if (!isUnderTest) {
                LangUtil.rethrowUnchecked(e);
            }
            failure = new AssertionError(
                    "the state machine of " + node + " could not " + what + ": " + e + "; " + simulation.where(), e);
            throw failure;
        }
    }

    @Override
    public Runnable restore(InputStream snapshot) throws IOException {
        byte[] bytes = snapshot.readAllBytes();
        ByteBuffer expected = ByteBuffer.wrap(bytes);
        long faultAndIndex = expected.getLong();
        long index = faultAndIndex & ((1L << FAULT_SHIFT) - 1);
        long command = expected.getLong();
        long written = expected.getLong();
        // Rule 73: a member that is too old for a snapshot becomes outdated or refuses to start, which is no defect.
        Runnable ofFirst = simulation.snapshotReleases.isBehind(node)
                ? first.restore(stateIn(bytes))
                : failingTheTest("restore a snapshot", () -> restoreExplained(bytes));
        Runnable ofSecond = failingTheTest("restore a snapshot", () -> second.restore(stateIn(bytes)));
        return () -> {
            requireNoPause("an install");
            ofFirst.run();
            ofSecond.run();
            takeFaultOfSnapshot(faultAndIndex >>> FAULT_SHIFT);
            isDiscarded = false;
            transcript.restartAfter(index);
            lastInput = PublishedEvents.Input.NONE;
            isSecondRestored = isUnderTest;
            // Another release of a typed state machine has other hashes.
            long hash = format == 0 || (written & FORMAT_BITS) == format ? written : hashOf(first);
            lastCommand = command;
            restoredIndex = index;
            appliedStateHash = hash;
            require(hashOf(first) == hash, "another state than was written into the snapshot of", index);
            require(hashOf(second) == hash, "two states out of the snapshot of", index);
            boolean isKnown = command == 0
                    || simulation.stateHashes(node.history()).of(format).agree(command, hash);
            require(isKnown, "a state unlike another node's in the snapshot of", index);
            coverage.exercised(node.host().isUp() ? Coverage.Feature.INSTALL : Coverage.Feature.RESTORE);
            simulation.observers().onRestore(node, index);
        };
    }

    /** The restored state has the fault of its writer, if any, and none of this replica. */
    private void takeFaultOfSnapshot(long fault) {
        symptom = symptomOf(fault);
        isFaultInstalled = symptom != null && node.host().isUp();
        if (symptom != null) {
            node.host().wasMadeToDiverge = true;
        }
        if (node.host().isUp()) {
            node.host().rule.onInstalled();
        }
    }

    /** A node would name the change of types that is the cause, but the test fails before it reads the snapshot's schema. */
    private Runnable restoreExplained(byte[] snapshot) throws IOException {
        try {
            return first.restore(stateIn(snapshot));
        } catch (IOException | RuntimeException e) {
            if (first.typeInspector() instanceof TypeInspector types
                    && simulation.snapshotReleases.schemaBefore(node) instanceof String writer
                    && types.findConflictWith(writer) instanceof String conflict) {
                throw new IOException(e.getMessage() + "; " + conflict, e);
            }
            throw e;
        }
    }

    @Override
    public boolean canRestoreBeside(long snapshotBytes) {
        // Both are asked, because the answer may prepare the restore.
        boolean firstCan = first.canRestoreBeside(snapshotBytes);
        boolean secondCan = second.canRestoreBeside(snapshotBytes);
        return firstCan && secondCan;
    }

    @Override
    public void discardState() {
        requireNoPause("a discard");
        isDiscarded = true;
        first.discardState();
        second.discardState();
    }

    private void requireNoPause(String forWhat) {
        if (isPaused) {
            failure = new NondeterminismError("the state machine of " + node + " was called for " + forWhat
                    + " while a snapshot read its state; " + simulation.where());
            throw failure;
        }
    }

    private void requireState(String forWhat) {
        requireNoPause(forWhat);
        if (isDiscarded) {
            failure = new NondeterminismError("the state machine of " + node + " was called for " + forWhat
                    + " after it had discarded its state; " + simulation.where());
            throw failure;
        }
    }

    private static InputStream stateIn(byte[] snapshot) {
        return new ByteArrayInputStream(snapshot, EXPECTED_LENGTH, snapshot.length - EXPECTED_LENGTH);
    }

    /** Of the state after the last command. */
    long appliedStateHash() {
        return appliedStateHash;
    }

    private void beginEffects(long index, long timeMs) {
        if (echoed != null) {
            echoed.index = index;
            echoed.timeMs = timeMs;
            echoed.published.clear();
        }
    }

    private void requireSameEffects(long index) {
        require(echoed == null || echoed.agree(), "two sets of events, messages or timers at", index);
        if (isUnderTest && echoed != null) {
            lastInput = lastInput.next(index);
            require(simulation.published.agree(lastInput, echoed.published), "events unlike another node's at", index);
        }
        beginEffects(0, 0);
    }

    private void require(boolean isTrue, String what, long index) {
        if (!isTrue) {
            String hint = isSecondRestored
                    ? "; it was restored from a snapshot before, so check snapshot() and restore() too,"
                            + " and look for a field that the snapshot leaves out"
                    : "";
            throw new NondeterminismError("the state machine of " + node + " had " + what + " index " + index + hint
                    + (simulation.testsUpgrade ? UpgradeAudit.ADVICE : "") + "; " + simulation.where());
        }
    }
}
