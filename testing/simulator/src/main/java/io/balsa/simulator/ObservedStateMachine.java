package io.balsa.simulator;

import io.balsa.api.Command;
import io.balsa.api.Effects;
import io.balsa.api.Identity;
import io.balsa.api.ResultWriter;
import io.balsa.api.StateMachine;
import io.balsa.api.StateSnapshot;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.util.Objects;
import org.agrona.DirectBuffer;

/** Reports commands and restores to the observers, for a state machine that cannot run twice as in a {@link Replica}: the catalogue. */
final class ObservedStateMachine implements StateMachine {
    private final Simulation simulation;
    private final Node node;
    private final StateMachine machine;

    ObservedStateMachine(Simulation simulation, Node node, StateMachine machine) {
        this.simulation = simulation;
        this.node = node;
        this.machine = machine;
    }

    @Override
    public void attach(Effects effects) {
        machine.attach(effects);
    }

    @Override
    public void onTimer(long timer, long index, long clusterTimeMs) {
        machine.onTimer(timer, index, clusterTimeMs);
    }

    @Override
    public void apply(Command command, ResultWriter result) {
        simulation.onApply(node, command);
        machine.apply(command, result);
    }

    @Override
    public void query(DirectBuffer query, int offset, int length, ResultWriter result) {
        simulation.observers().onQuery(node, query, offset, length);
        machine.query(query, offset, length, result);
    }

    @Override
    public boolean allowsTopic(Identity reader, String topic) {
        return machine.allowsTopic(reader, topic);
    }

    @Override
    public boolean freesSpace(DirectBuffer command, int offset, int length) {
        return machine.freesSpace(command, offset, length);
    }

    @Override
    public StateSnapshot snapshot() {
        long index = node.appliedIndex();
        StateSnapshot state = Objects.requireNonNull(machine.snapshot());
        return out -> {
            new DataOutputStream(out).writeLong(index);
            state.writeTo(out);
        };
    }

    @Override
    public Runnable restore(InputStream snapshot) throws IOException {
        long index = new DataInputStream(snapshot).readLong();
        Runnable install = machine.restore(snapshot);
        return () -> {
            install.run();
            simulation.observers().onRestore(node, index);
        };
    }
}
