package io.balsa.internal.warmup;

import io.balsa.api.Command;
import io.balsa.api.ResultWriter;
import io.balsa.api.StateMachine;
import io.balsa.api.StateSnapshot;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.InputStream;
import org.agrona.DirectBuffer;

/** Counts commands. It stands in when the embedder gives the warm-up no state machine. */
public final class CountingStateMachine implements StateMachine {
    private long count;

    @Override
    public void apply(Command command, ResultWriter result) {
        result.putLong(++count);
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
        long copy = new DataInputStream(state).readLong();
        return () -> count = copy;
    }
}
