package io.balsa.benchmarks.peer.balsa;

import io.balsa.api.Command;
import io.balsa.api.ResultWriter;
import io.balsa.api.StateMachine;
import io.balsa.api.StateSnapshot;
import io.balsa.benchmarks.peer.Tape;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import org.agrona.DirectBuffer;

/** Snapshots of a given length, which take no memory: behind the tape's two numbers the same bytes follow again and again. */
record LargeState(Tape tape, long bytes) implements StateMachine {
    private static final int PART = 1 << 16;

    /** Without snapshots when there are no bytes: then the log can be replayed from the first command. */
    static StateMachine of(Tape tape, long bytes) {
        return bytes == 0 ? new BalsaCluster.TapeMachine(tape, false) : new LargeState(tape, bytes);
    }

    @Override
    public void apply(Command command, ResultWriter result) {
        result.putLong(tape.apply(command.buffer(), command.offset()));
    }

    @Override
    public void query(DirectBuffer query, int offset, int length, ResultWriter result) {
        result.putLong(tape.query());
    }

    @Override
    public StateSnapshot snapshot() {
        byte[] part = new byte[PART];
        new java.util.Random(1).nextBytes(part);
        ByteBuffer.wrap(part).putLong(tape.applied()).putLong(tape.hash());
        return out -> {
            for (long written = 0; written < bytes; written += PART) {
                out.write(part);
            }
        };
    }

    @Override
    public Runnable restore(InputStream state) throws IOException {
        ByteBuffer numbers = ByteBuffer.wrap(state.readNBytes(2 * Long.BYTES));
        byte[] part = new byte[PART];
        long read = numbers.capacity();
        for (int count = state.read(part); count >= 0; count = state.read(part)) {
            read += count;
        }
        if (read < bytes) {
            throw new IOException("a state of " + read + " bytes is too short");
        }
        long applied = numbers.getLong();
        long hash = numbers.getLong();
        return () -> tape.rewind(applied, hash);
    }
}
