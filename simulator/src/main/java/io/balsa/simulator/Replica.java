package io.balsa.simulator;

import io.balsa.api.Command;
import io.balsa.api.Effects;
import io.balsa.api.Identity;
import io.balsa.api.ResultWriter;
import io.balsa.api.StateMachine;
import io.balsa.api.StateSnapshot;
import io.balsa.api.TimeReset;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.ByteBuffer;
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
 * instance also restores its own snapshot whenever the node takes one, so what a snapshot loses shows without a crash.
 */
final class Replica implements StateMachine {
    private static final int EXPECTED_LENGTH = 3 * Long.BYTES;
    /** An injected fault is kept in the upper bits of a snapshot's index. */
    private static final int FAULT_SHIFT = 40;

    /** The injected fault; null for none. */
    Divergences.@Nullable Symptom symptom;

    private final Simulation simulation;
    private final Node node;
    private final StateMachine first;
    private final StateMachine second;
    private final Tee result = new Tee();
    private final Tee repeated = new Tee();
    private final Coverage coverage;
    private final boolean isUnderTest;
    private boolean isSecondRestored;
    private boolean isDiscarded;
    private long lastCommand;
    private long appliedStateHash;
    private @Nullable AssertionError failure;

    Replica(Simulation simulation, Node node, Supplier<StateMachine> maker) {
        this.simulation = simulation;
        this.node = node;
        this.coverage = simulation.coverage();
        this.isUnderTest = simulation.options().testsStateMachine();
        this.first = maker.get();
        this.second = maker.get();
        if (first == second) {
            throw new IllegalArgumentException("the maker of state machines must make a new one each time");
        }
    }

    @Override
    public void attach(Effects effects) {
        EchoedEffects echoed = new EchoedEffects(simulation, effects);
        first.attach(echoed.first());
        second.attach(echoed.second());
    }

    @Override
    public void onTimer(long timer, long index, long clusterTimeMs) {
        requireState("a timer");
        simulation.observers().onTimer(node, timer, index);
        coverage.exercised(Coverage.Feature.TIMER);
        first.onTimer(timer, index, clusterTimeMs);
        second.onTimer(timer, index, clusterTimeMs);
        appliedStateHash = first.stateHash();
        require(second.stateHash() == appliedStateHash, "two states after the timer at", index);
        // The next command shows whether all nodes have this state.
        lastCommand = 0;
    }

    @Override
    public void onTimeReset(TimeReset reset) {
        first.onTimeReset(reset);
        second.onTimeReset(reset);
        appliedStateHash = first.stateHash();
        require(second.stateHash() == appliedStateHash, "two states after the reset of the time at", reset.index());
        lastCommand = 0;
    }

    @Override
    public void onSessionOpened(long session, @Nullable Identity owner, long index, long clusterTimeMs) {
        simulation.observers().onSessionEvent(node, session, null, index);
        onSessionEvent(index, machine -> machine.onSessionOpened(session, owner, index, clusterTimeMs));
    }

    @Override
    public void onSessionEnded(long session, SessionEnd reason, long index, long clusterTimeMs) {
        simulation.observers().onSessionEvent(node, session, reason, index);
        onSessionEvent(index, machine -> machine.onSessionEnded(session, reason, index, clusterTimeMs));
    }

    private void onSessionEvent(long index, Consumer<StateMachine> event) {
        requireState("a session event");
        long before = first.stateHash();
        event.accept(first);
        event.accept(second);
        long hash = first.stateHash();
        require(second.stateHash() == hash, "two states after the session event at", index);
        if (hash != before) {
            appliedStateHash = hash;
            lastCommand = 0;
        }
    }

    @Override
    public void apply(Command command, ResultWriter writer) {
        requireState("a command");
        simulation.onApply(node, command);
        first.apply(command, result.over(writer));
        second.apply(command, repeated.over(null));
        if (symptom == Divergences.Symptom.RESULTS) {
            writer.putByte((byte) 1);
        }
        long index = command.index();
        long hash = first.stateHash();
        lastCommand = index;
        appliedStateHash = hash;
        require(result.holdsTheSameAs(repeated), "two results of the command at", index);
        require(second.stateHash() == hash, "two states after the command at", index);
        require(
                simulation.stateHashes().agree(index, hash),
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
    }

    @Override
    public void query(DirectBuffer query, int offset, int length, ResultWriter writer) {
        query(null, query, offset, length, writer);
    }

    @Override
    public void query(@Nullable Identity caller, DirectBuffer query, int offset, int length, ResultWriter writer) {
        requireState("a query");
        coverage.exercised(Coverage.Feature.QUERY);
        long before = first.stateHash();
        first.query(caller, query, offset, length, result.over(writer));
        second.query(caller, query, offset, length, repeated.over(null));
        long index = node.appliedIndex();
        try {
            require(result.holdsTheSameAs(repeated), "two answers to a query at", index);
            require(first.stateHash() == before, "another state after a query at", index);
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
    public boolean freesSpace(DirectBuffer command, int offset, int length) {
        return first.freesSpace(command, offset, length);
    }

    @Override
    public long stateHash() {
        long hash = isDiscarded ? appliedStateHash : first.stateHash();
        return symptom == Divergences.Symptom.STATE ? ~hash : hash;
    }

    @Override
    public long codeVersion() {
        return first.codeVersion();
    }

    /** The state behind what is expected of it when it is read: where it stands, the last command, and the hash after that. */
    @Override
    public @Nullable StateSnapshot snapshot() {
        requireState("a snapshot");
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
                .putLong(first.stateHash())
                .array();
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
            public void close() {
                state.close();
            }
        };
    }

    /** The symptom and its node as one number; 0 for none. */
    private long fault() {
        return symptom == null ? 0 : 2L * node.id() + (symptom == Divergences.Symptom.STATE ? 1 : 0);
    }

    private Divergences.@Nullable Symptom symptomOf(long fault) {
        if (fault / 2 != node.id()) {
            return null;
        }
        return fault % 2 == 1 ? Divergences.Symptom.STATE : Divergences.Symptom.RESULTS;
    }

    private static ByteArrayOutputStream written(StateSnapshot state) throws IOException {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        state.writeTo(bytes);
        return bytes;
    }

    /** The second instance goes on from its own snapshot, and must stay equal to the first. */
    private void restoreSecond() {
        failingTheTest("write and restore its snapshot", () -> {
            byte[] bytes;
            try (StateSnapshot state =
                    Objects.requireNonNull(second.snapshot(), "only one of two instances has a snapshot")) {
                bytes = written(state).toByteArray();
            }
            if (!second.canRestoreBeside(bytes.length)) {
                second.discardState();
            }
            second.restore(new ByteArrayInputStream(bytes)).run();
            isSecondRestored = true;
            require(
                    second.stateHash() == first.stateHash(),
                    "another state than was written into the snapshot of",
                    node.appliedIndex());
            return bytes;
        });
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
        long hash = expected.getLong();
        Runnable ofFirst = failingTheTest("restore a snapshot", () -> first.restore(stateIn(bytes)));
        Runnable ofSecond = failingTheTest("restore a snapshot", () -> second.restore(stateIn(bytes)));
        return () -> {
            ofFirst.run();
            ofSecond.run();
            // Only its own snapshot at a start brings the fault back.
            symptom = node.isUp() ? null : symptomOf(faultAndIndex >>> FAULT_SHIFT);
            isDiscarded = false;
            isSecondRestored = isUnderTest;
            lastCommand = command;
            appliedStateHash = hash;
            require(first.stateHash() == hash, "another state than was written into the snapshot of", index);
            require(second.stateHash() == hash, "two states out of the snapshot of", index);
            boolean isKnown = command == 0 || simulation.stateHashes().agree(command, hash);
            require(isKnown, "a state unlike another node's in the snapshot of", index);
            coverage.exercised(node.isUp() ? Coverage.Feature.INSTALL : Coverage.Feature.RESTORE);
            simulation.observers().onRestore(node, index);
        };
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
        isDiscarded = true;
        first.discardState();
        second.discardState();
    }

    private void requireState(String forWhat) {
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

    private void require(boolean isTrue, String what, long index) {
        if (!isTrue) {
            String hint = isSecondRestored
                    ? "; it was restored from a snapshot before, so check snapshot() and restore() too"
                    : "";
            throw new NondeterminismError("the state machine of " + node + " had " + what + " index " + index + hint
                    + "; " + simulation.where());
        }
    }
}
