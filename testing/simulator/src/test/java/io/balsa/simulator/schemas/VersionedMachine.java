package io.balsa.simulator.schemas;

import io.balsa.api.Command;
import io.balsa.api.Effects;
import io.balsa.api.ResultWriter;
import io.balsa.api.StateMachine;
import io.balsa.api.StateSnapshot;
import java.io.DataInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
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

    /** As the callbacks have said; part of the state. */
    private int raisedTo;

    VersionedMachine(Release release, SchemaTruth truth) {
        this.release = release;
        this.truth = truth;
    }

    @Override
    public void attach(Effects attached) {
        effects = attached;
        attached.declareSchema(release);
        attached.checkCommandsWith(this::accepts);
    }

    @Override
    public int highestVersion() {
        return truth.hasVersions ? release.version() : 0;
    }

    @Override
    public void onVersionRaised(int from, int to, long index, long clusterTimeMs) {
        SchemaTruth.require(from == raisedTo && to > from, "version %d is raised from %d to %d", raisedTo, from, to);
        raisedTo = to;
        state = 31 * state + index;
    }

    private @Nullable Release inForce() {
        String text = Objects.requireNonNull(effects).schemaInForce();
        return text == null ? null : Release.parse(text);
    }

    private boolean accepts(Command command) {
        int version = command.buffer().getByte(command.offset());
        boolean isAccepted = inForce() instanceof Release inForce && version <= inForce.version();
        if (isAccepted && version > release.version()) {
            throw new Release.MismatchException("newer command");
        }
        return isAccepted;
    }

    @Override
    public void apply(Command command, ResultWriter result) {
        int version = Objects.requireNonNull(effects).versionInForce();
        SchemaTruth.require(version == raisedTo, "version %d is in force after a callback for %d", version, raisedTo);
        truth.onCommand(release, inForce(), version, command);
        boolean isAccepted = accepts(command);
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
        byte[] copy = ByteBuffer.allocate(Long.BYTES + Integer.BYTES)
                .putLong(state)
                .putInt(raisedTo)
                .array();
        return out -> out.write(copy);
    }

    @Override
    public Runnable restore(InputStream in) throws IOException {
        long restored = new DataInputStream(in).readLong();
        int version = new DataInputStream(in).readInt();
        return () -> {
            state = restored;
            raisedTo = version;
        };
    }
}
