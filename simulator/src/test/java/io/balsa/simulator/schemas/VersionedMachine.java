package io.balsa.simulator.schemas;

import io.balsa.api.Command;
import io.balsa.api.Effects;
import io.balsa.api.ResultWriter;
import io.balsa.api.StateMachine;
import io.balsa.api.StateSnapshot;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.util.Objects;
import org.agrona.DirectBuffer;
import org.jspecify.annotations.Nullable;

/**
 * Applies, rejects or stops as a typed state machine does; the simulator cannot depend on that module. A command is one byte: the version
 * that introduced it. The state is a hash of the indexes of the accepted commands.
 */
final class VersionedMachine implements StateMachine {
    private final Release release;
    private final SchemaTruth truth;
    private @Nullable Effects effects;
    private long state = 1;

    VersionedMachine(Release release, SchemaTruth truth) {
        this.release = release;
        this.truth = truth;
    }

    @Override
    public void attach(Effects attached) {
        effects = attached;
        attached.declareSchema(release);
    }

    @Override
    public void apply(Command command, ResultWriter result) {
        String text = Objects.requireNonNull(effects).schemaInForce();
        Release inForce = text == null ? null : Release.parse(text);
        truth.onCommand(release, inForce, command);
        int version = command.buffer().getByte(command.offset());
        boolean isAccepted = inForce != null && version <= inForce.version();
        if (isAccepted && version > release.version()) {
            throw new Release.MismatchException("newer command");
        }
        if (isAccepted) {
            state = 31 * state + command.index();
        }
        result.putBoolean(isAccepted);
    }

    @Override
    public void query(DirectBuffer query, int offset, int length, ResultWriter result) {
        result.putLong(state);
    }

    @Override
    public long stateHash() {
        return state;
    }

    @Override
    public StateSnapshot snapshot() {
        long copy = state;
        return out -> new DataOutputStream(out).writeLong(copy);
    }

    @Override
    public Runnable restore(InputStream in) throws IOException {
        long restored = new DataInputStream(in).readLong();
        return () -> state = restored;
    }
}
