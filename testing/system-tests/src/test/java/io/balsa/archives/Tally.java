package io.balsa.archives;

import static java.nio.ByteOrder.LITTLE_ENDIAN;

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
import org.agrona.concurrent.UnsafeBuffer;
import org.jspecify.annotations.Nullable;

/** Counts commands, and publishes each new count. Its snapshots are small enough for a host's bundles. */
final class Tally implements StateMachine {
    static final String TOPIC = "counts";

    private final UnsafeBuffer event = new UnsafeBuffer(new byte[Long.BYTES]);
    private @Nullable Effects effects;
    private long count;

    long count() {
        return count;
    }

    @Override
    public void attach(Effects given) {
        effects = given;
    }

    @Override
    public void apply(Command command, ResultWriter result) {
        event.putLong(0, ++count, LITTLE_ENDIAN);
        Objects.requireNonNull(effects).publish(TOPIC, event, 0, Long.BYTES);
        result.putLong(count);
    }

    @Override
    public void query(DirectBuffer query, int offset, int length, ResultWriter result) {
        result.putLong(count);
    }

    @Override
    public StateSnapshot snapshot() {
        long copy = count;
        return out -> new DataOutputStream(out).writeLong(copy);
    }

    @Override
    public Runnable restore(InputStream state) throws IOException {
        long restored = new DataInputStream(state).readLong();
        return () -> count = restored;
    }

    @Override
    public long stateHash() {
        return count;
    }
}
