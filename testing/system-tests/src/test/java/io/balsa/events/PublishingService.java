package io.balsa.events;

import io.balsa.RaftHost;
import io.balsa.RaftNode;
import io.balsa.api.Command;
import io.balsa.api.Effects;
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
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Path;
import java.util.Objects;
import org.agrona.DirectBuffer;
import org.agrona.ExpandableArrayBuffer;
import org.jspecify.annotations.Nullable;

/** Each command says how many events it publishes. An event begins with its number, and a result is that of the last. It also runs on the last release. */
public final class PublishingService implements StateMachine {
    static final String TOPIC = "numbers";

    private final ExpandableArrayBuffer event = new ExpandableArrayBuffer();
    private @Nullable Effects effects;
    private long published;

    static byte[] publish(int count, int length) {
        return ByteBuffer.allocate(2 * Integer.BYTES)
                .order(ByteOrder.LITTLE_ENDIAN)
                .putInt(count)
                .putInt(length)
                .array();
    }

    @Override
    public void attach(Effects given) {
        effects = given;
    }

    @Override
    public void apply(Command command, ResultWriter result) {
        int length = command.buffer().getInt(command.offset() + Integer.BYTES);
        event.checkLimit(length);
        for (int left = command.buffer().getInt(command.offset()); left > 0; left--) {
            event.putLong(0, ++published);
            Objects.requireNonNull(effects).publish(TOPIC, event, 0, length);
        }
        result.putLong(published);
    }

    @Override
    public void query(DirectBuffer query, int offset, int length, ResultWriter result) {
        result.putLong(published);
    }

    @Override
    public StateSnapshot snapshot() {
        long state = published;
        return out -> new DataOutputStream(out).writeLong(state);
    }

    @Override
    public Runnable restore(InputStream state) throws IOException {
        long restored = new DataInputStream(state).readLong();
        return () -> published = restored;
    }

    /** Runs until its input ends. Arguments: the configuration file, and {@code node} or {@code host}. */
    public static void main(String[] arguments) {
        BalsaConfig config = BalsaConfig.load(Path.of(arguments[0]));
        if (arguments[1].equals("host")) {
            RaftHost.builder(config)
                    .journal(ChronicleJournal::open)
                    .transport(AeronTransport::open)
                    .stateMachines(_ -> new PublishingService())
                    .start();
        } else {
            RaftNode.builder(config)
                    .journal(ChronicleJournal::open)
                    .transport(AeronTransport::open)
                    .stateMachine(new PublishingService())
                    .start();
        }
        IO.println("started");
        IO.readln();
        System.exit(0);
    }
}
