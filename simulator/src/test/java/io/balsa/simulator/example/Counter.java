package io.balsa.simulator.example;

import io.balsa.api.Command;
import io.balsa.api.ResultWriter;
import io.balsa.api.StateMachine;
import io.balsa.api.StateSnapshot;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.InputStream;
import org.agrona.DirectBuffer;

/** Counts commands. In the place of the README's counter, which adds what a command says. */
final class Counter implements StateMachine {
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
        long saved = count;
        return out -> new DataOutputStream(out).writeLong(saved);
    }

    @Override
    public Runnable restore(InputStream state) throws IOException {
        long saved = new DataInputStream(state).readLong();
        return () -> count = saved;
    }

    @Override
    public long stateHash() {
        return count;
    }
}
