package io.balsa.server.embedded;

import io.balsa.RaftNode;
import io.balsa.api.Command;
import io.balsa.api.Identity;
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
import java.util.List;
import java.util.TreeSet;
import org.agrona.DirectBuffer;
import org.jspecify.annotations.Nullable;

/** A node in its own process, which counts its commands and knows its open sessions. */
final class SessionsMember {
    private SessionsMember() {}

    /** A command returns the count. A query names a session, and returns whether that is open. */
    private static final class Count implements StateMachine {
        private TreeSet<Long> open = new TreeSet<>();
        private long count;

        @Override
        public void apply(Command command, ResultWriter result) {
            result.putLong(++count);
        }

        @Override
        public void onSessionOpened(long session, @Nullable Identity owner, long index, long clusterTimeMs) {
            open.add(session);
        }

        @Override
        public void onSessionEnded(long session, SessionEnd reason, long index, long clusterTimeMs) {
            open.remove(session);
        }

        @Override
        public void query(DirectBuffer query, int offset, int length, ResultWriter result) {
            result.putLong(open.contains(Long.parseLong(query.getStringWithoutLengthAscii(offset, length))) ? 1 : 0);
        }

        @Override
        public StateSnapshot snapshot() {
            long counted = count;
            List<Long> sessions = List.copyOf(open);
            return out -> {
                DataOutputStream data = new DataOutputStream(out);
                data.writeLong(counted);
                data.writeInt(sessions.size());
                for (long session : sessions) {
                    data.writeLong(session);
                }
            };
        }

        @Override
        public Runnable restore(InputStream state) throws IOException {
            DataInputStream data = new DataInputStream(state);
            long counted = data.readLong();
            TreeSet<Long> sessions = new TreeSet<>();
            for (int left = data.readInt(); left > 0; left--) {
                sessions.add(data.readLong());
            }
            return () -> {
                count = counted;
                open = sessions;
            };
        }
    }

    /** @param args the configuration file */
    public static void main(String[] args) throws Exception {
        BalsaConfig config = BalsaConfig.load(Path.of(args[0]));
        try (AutoCloseable _ = RaftNode.builder(config)
                .journal(ChronicleJournal::open)
                .transport(AeronTransport::open)
                .stateMachine(new Count())
                .start()) {
            System.out.println("started");
            // The input ends with the test's process.
            System.in.readAllBytes();
        }
    }
}
