package io.balsa.benchmarks.groups;

import io.balsa.api.Command;
import io.balsa.api.ResultWriter;
import io.balsa.api.StateMachine;
import io.balsa.api.StateSnapshot;
import io.balsa.benchmarks.peer.Spec;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.InputStream;
import org.agrona.DirectBuffer;

/** The state machine of every group. It counts the commands of each host, whose id is a command's first byte, and returns that count. */
final class Tally implements StateMachine {
    /** In place of a host's id: a command that no ledger has. The second byte is how many seconds {@link #apply} sleeps. */
    static final byte UNTRACKED = 0;

    private long[] counts = new long[Spec.NODES + 1];

    @Override
    public void apply(Command command, ResultWriter result) {
        int host = command.buffer().getByte(command.offset());
        if (host == UNTRACKED) {
            sleep(command.buffer().getByte(command.offset() + 1));
        }
        result.putLong(++counts[host]);
    }

    private static void sleep(int seconds) {
        try {
            if (seconds > 0) {
                Thread.sleep(seconds * 1000L);
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    @Override
    public void query(DirectBuffer query, int offset, int length, ResultWriter result) {
        for (long count : counts) {
            result.putLong(count);
        }
    }

    @Override
    public StateSnapshot snapshot() {
        long[] copy = counts.clone();
        return stream -> {
            DataOutputStream out = new DataOutputStream(stream);
            for (long count : copy) {
                out.writeLong(count);
            }
        };
    }

    @Override
    public Runnable restore(InputStream state) throws IOException {
        DataInputStream in = new DataInputStream(state);
        long[] restored = new long[Spec.NODES + 1];
        for (int i = 0; i < restored.length; i++) {
            restored[i] = in.readLong();
        }
        return () -> counts = restored;
    }
}
