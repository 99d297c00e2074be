package io.balsa.simulator.plan;

import io.balsa.api.Command;
import io.balsa.api.Effects;
import io.balsa.api.Identity;
import io.balsa.api.ResultWriter;
import io.balsa.api.StateMachine;
import io.balsa.api.StateSnapshot;
import io.balsa.api.TimeReset;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import org.agrona.DirectBuffer;
import org.jspecify.annotations.Nullable;

/**
 * A state machine that behaves as if its state were large. The simulation checks that nothing calls it while it has no state, or pauses.
 * Its results are as long as the {@link Work} of a call asks.
 *
 * @param discards whether it has no room for a second state
 * @param pauses whether its snapshots pause applying
 * @param hasLongResults whether its results have grown, as {@link LongOutput} says
 */
record LargeState(StateMachine machine, boolean discards, boolean pauses, boolean hasLongResults)
        implements StateMachine {
    private record Paused(StateSnapshot state) implements StateSnapshot {
        @Override
        public void writeTo(OutputStream out) throws IOException {
            state.writeTo(out);
        }

        @Override
        public Pausing pausing() {
            return (out, _) -> state.writeTo(out);
        }
    }

    @Override
    public boolean canRestoreBeside(long snapshotBytes) {
        return !discards;
    }

    @Override
    public void attach(Effects effects) {
        machine.attach(effects);
    }

    @Override
    public void apply(Command command, ResultWriter result) {
        machine.apply(command, result);
        Work.of(command).pad(result);
        if (hasLongResults) {
            LongOutput.pad(command, result);
        }
    }

    @Override
    public void query(DirectBuffer query, int offset, int length, ResultWriter result) {
        machine.query(query, offset, length, result);
        Work.ofQuery(query, offset, length).pad(result);
    }

    @Override
    public void onTimer(long timer, long index, long clusterTimeMs) {
        machine.onTimer(timer, index, clusterTimeMs);
    }

    @Override
    public void onTimeReset(TimeReset reset) {
        machine.onTimeReset(reset);
    }

    @Override
    public void onSessionOpened(long session, @Nullable Identity owner, long index, long clusterTimeMs) {
        machine.onSessionOpened(session, owner, index, clusterTimeMs);
    }

    @Override
    public void onSessionEnded(long session, SessionEnd reason, long index, long clusterTimeMs) {
        machine.onSessionEnded(session, reason, index, clusterTimeMs);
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
    public int highestVersion() {
        return machine.highestVersion();
    }

    @Override
    public void onVersionRaised(int from, int to, long index, long clusterTimeMs) {
        machine.onVersionRaised(from, to, index, clusterTimeMs);
    }

    @Override
    public long stateHash() {
        return machine.stateHash();
    }

    @Override
    public @Nullable StateSnapshot snapshot() {
        StateSnapshot state = machine.snapshot();
        return pauses && state != null ? new Paused(state) : state;
    }

    @Override
    public Runnable restore(InputStream state) throws IOException {
        return machine.restore(state);
    }
}
