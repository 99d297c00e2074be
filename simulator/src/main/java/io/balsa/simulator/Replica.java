package io.balsa.simulator;

import io.balsa.api.Command;
import io.balsa.api.Effects;
import io.balsa.api.ResultWriter;
import io.balsa.api.StateMachine;
import io.balsa.api.StateSnapshot;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.util.function.Supplier;
import org.agrona.DirectBuffer;
import org.jspecify.annotations.Nullable;

/**
 * A node's state machine as a simulation runs it: two instances are given the same commands and queries, one after the other.
 * Results and state hashes must be equal, and equal to those of every node at the same index.
 */
final class Replica implements StateMachine {
    private static final int EXPECTED_LENGTH = 3 * Long.BYTES;

    private final Simulation simulation;
    private final Node node;
    private final StateMachine first;
    private final StateMachine second;
    private final Tee result = new Tee();
    private final Tee repeated = new Tee();
    private long lastCommand;
    private long appliedStateHash;
    private @Nullable NondeterminismError unequal;

    Replica(Simulation simulation, Node node, Supplier<StateMachine> maker) {
        this.simulation = simulation;
        this.node = node;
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
        simulation.observers().onTimer(node, timer, index);
        first.onTimer(timer, index, clusterTimeMs);
        second.onTimer(timer, index, clusterTimeMs);
        appliedStateHash = first.stateHash();
        require(second.stateHash() == appliedStateHash, "two states after the timer at", index);
        // The next command shows whether all nodes have this state.
        lastCommand = 0;
    }

    @Override
    public void apply(Command command, ResultWriter writer) {
        simulation.onApply(node, command);
        first.apply(command, result.over(writer));
        second.apply(command, repeated.over(null));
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
    }

    @Override
    public void query(DirectBuffer query, int offset, int length, ResultWriter writer) {
        long before = first.stateHash();
        first.query(query, offset, length, result.over(writer));
        second.query(query, offset, length, repeated.over(null));
        long index = node.appliedIndex();
        try {
            require(result.holdsTheSameAs(repeated), "two answers to a query at", index);
            require(first.stateHash() == before, "another state after a query at", index);
        } catch (NondeterminismError e) {
            unequal = e;
        }
    }

    /** After a turn: the node itself tells only who asked that a query failed. */
    void checkAnswers() {
        if (unequal != null) {
            throw unequal;
        }
    }

    @Override
    public long stateHash() {
        return first.stateHash();
    }

    /** The state behind what is expected of it when it is read: where it stands, the last command, and the hash after that. */
    @Override
    public @Nullable StateSnapshot snapshot() {
        StateSnapshot state = first.snapshot();
        if (state == null) {
            return null;
        }
        byte[] expected = ByteBuffer.allocate(EXPECTED_LENGTH)
                .putLong(node.appliedIndex())
                .putLong(lastCommand)
                .putLong(first.stateHash())
                .array();
        return new StateSnapshot() {
            @Override
            public void writeTo(OutputStream out) throws IOException {
                out.write(expected);
                state.writeTo(out);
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

    @Override
    public Runnable restore(InputStream snapshot) throws IOException {
        byte[] bytes = snapshot.readAllBytes();
        ByteBuffer expected = ByteBuffer.wrap(bytes);
        long index = expected.getLong();
        long command = expected.getLong();
        long hash = expected.getLong();
        Runnable ofFirst = first.restore(stateIn(bytes));
        Runnable ofSecond = second.restore(stateIn(bytes));
        return () -> {
            ofFirst.run();
            ofSecond.run();
            lastCommand = command;
            appliedStateHash = hash;
            require(first.stateHash() == hash, "another state than was written into the snapshot of", index);
            require(second.stateHash() == hash, "two states out of the snapshot of", index);
            boolean isKnown = command == 0 || simulation.stateHashes().agree(command, hash);
            require(isKnown, "a state unlike another node's in the snapshot of", index);
            simulation.observers().onRestore(node, index);
        };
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
            throw new NondeterminismError(
                    "the state machine of " + node + " had " + what + " index " + index + "; " + simulation.where());
        }
    }
}
