package io.balsa.benchmarks.cluster;

import io.balsa.api.Command;
import io.balsa.api.ResultWriter;
import io.balsa.api.StateMachine;
import io.balsa.api.StateSnapshot;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.InputStream;
import org.agrona.DirectBuffer;
import org.jspecify.annotations.Nullable;

/** The smallest service: counts commands and answers with how many came before, which is the token of a sole client's command. */
final class Counter implements StateMachine {
    private final boolean hasSnapshots;
    private long value;

    Counter(boolean hasSnapshots) {
        this.hasSnapshots = hasSnapshots;
    }

    @Override
    public void apply(Command command, ResultWriter result) {
        result.putLong(value++);
    }

    @Override
    public void query(DirectBuffer query, int offset, int length, ResultWriter result) {
        result.putLong(value);
    }

    @Override
    public @Nullable StateSnapshot snapshot() {
        long copy = value;
        return hasSnapshots ? out -> new DataOutputStream(out).writeLong(copy) : null;
    }

    @Override
    public Runnable restore(InputStream state) throws IOException {
        long restored = new DataInputStream(state).readLong();
        return () -> value = restored;
    }

    @Override
    public long stateHash() {
        return value;
    }
}
