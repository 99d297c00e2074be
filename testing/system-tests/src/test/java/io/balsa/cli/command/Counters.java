package io.balsa.cli.command;

import io.balsa.RaftHost;
import io.balsa.RaftNode;
import io.balsa.api.Command;
import io.balsa.api.ResultWriter;
import io.balsa.api.StateMachine;
import io.balsa.api.StateSnapshot;
import io.balsa.cli.process.FreePorts;
import io.balsa.config.BalsaConfig;
import io.balsa.journal.ChronicleJournal;
import io.balsa.transport.aeron.AeronTransport;
import java.io.DataInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.StringJoiner;
import org.agrona.DirectBuffer;

/** Embedded nodes and hosts with real journals. Their state is a sum, and a command is one byte to add to it. */
final class Counters {
    /** The state machine throws on this command. */
    static final byte POISON = -1;

    private Counters() {}

    /** @return the files of the members. The first is {@code name.conf}, and its data directory is {@code name} */
    static List<Path> configure(Path root, String name, List<Integer> ids) throws IOException {
        List<Integer> ports = FreePorts.udp(ids.size());
        StringJoiner members = new StringJoiner(", ");
        for (int i = 0; i < ids.size(); i++) {
            members.add("{ id = %d, address = \"127.0.0.1:%d\" }".formatted(ids.get(i), ports.get(i)));
        }
        List<Path> files = new ArrayList<>();
        for (int id : ids) {
            String own = files.isEmpty() ? name : name + id;
            files.add(Files.writeString(root.resolve(own + ".conf"), """
                balsa.cluster { name = test, members = [%s] }
                balsa.node.id = %d
                balsa.journal { directory = "%s", durability = page-cache, segment-size = 1MiB, max-record-length = 256KiB }
                balsa.limits { submit-timeout = 60s, max-command-length = 64KiB, close-timeout = 200ms }
                """.formatted(members, id, root.resolve(own))));
        }
        return files;
    }

    static RaftNode startNode(Path config) {
        return RaftNode.builder(BalsaConfig.load(config))
                .journal(ChronicleJournal::open)
                .transport(AeronTransport::open)
                .stateMachine(new Counter())
                .start();
    }

    static RaftHost startHost(Path config) {
        return RaftHost.builder(BalsaConfig.load(config))
                .journal(ChronicleJournal::open)
                .transport(AeronTransport::open)
                .stateMachines(group -> new Counter())
                .start();
    }

    private static final class Counter implements StateMachine {
        private long value;

        @Override
        public void apply(Command command, ResultWriter result) {
            byte amount = command.buffer().getByte(command.offset());
            if (amount == POISON) {
                throw new IllegalStateException("poison");
            }
            value += amount;
            result.putLong(value);
        }

        @Override
        public void query(DirectBuffer query, int offset, int length, ResultWriter result) {
            result.putLong(value);
        }

        @Override
        public StateSnapshot snapshot() {
            byte[] state = ByteBuffer.allocate(Long.BYTES).putLong(value).array();
            return out -> out.write(state);
        }

        @Override
        public Runnable restore(InputStream in) throws IOException {
            long restored = new DataInputStream(in).readLong();
            return () -> value = restored;
        }
    }
}
