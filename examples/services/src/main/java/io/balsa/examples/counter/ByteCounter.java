package io.balsa.examples.counter;

import io.balsa.api.Command;
import io.balsa.api.ResultWriter;
import io.balsa.api.StateMachine;
import io.balsa.api.StateSnapshot;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.InputStream;
import org.agrona.DirectBuffer;

final class ByteCounter implements StateMachine {
    private long value;

    @Override
    public void apply(Command command, ResultWriter result) {
        value += command.length() > 0 ? command.buffer().getByte(command.offset()) : 0; // apply must never throw
        result.putLong(value);
    }

    @Override
    public void query(DirectBuffer query, int offset, int length, ResultWriter result) {
        result.putLong(value);
    }

    @Override
    public StateSnapshot snapshot() {
        long copy = value; // another thread writes it while commands continue
        return out -> new DataOutputStream(out).writeLong(copy);
    }

    @Override
    public Runnable restore(InputStream state) throws IOException {
        long restored = new DataInputStream(state).readLong();
        return () -> value = restored;
    }

    @Override
    public long stateHash() {
        return value; // lets the simulator compare replicas
    }
}
