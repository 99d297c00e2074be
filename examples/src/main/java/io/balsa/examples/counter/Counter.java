package io.balsa.examples.counter;

import io.balsa.RaftNode;
import io.balsa.api.Command;
import io.balsa.api.ResultWriter;
import io.balsa.api.StateMachine;
import io.balsa.api.StateSnapshot;
import io.balsa.config.BalsaConfig;
import io.balsa.journal.ChronicleJournal;
import io.balsa.transport.aeron.AeronTransport;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Path;
import java.time.Duration;
import org.agrona.DirectBuffer;

final class Counter implements StateMachine {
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

    public static void main(String[] args) throws Exception {
        try (RaftNode node = RaftNode.builder(BalsaConfig.load(Path.of(args[0])))
                .journal(ChronicleJournal::open)
                .transport(AeronTransport::open)
                .stateMachine(new Counter())
                .start()) {
            Runtime.getRuntime().addShutdownHook(new Thread(node::close)); // Ctrl-C
            byte[] command = {5}; // any bytes: apply interprets them
            long value = node.submitAndWait(command, Duration.ofMinutes(1)).asLong();
            System.out.println("added 5, which makes " + value);
            Throwable failure = node.awaitStop();
            if (failure != null) { // null after close()
                throw new IllegalStateException("the node stopped", failure);
            }
        }
    }
}
