package io.balsa.server.embedded;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.balsa.RaftNode;
import io.balsa.api.Command;
import io.balsa.api.ResultWriter;
import io.balsa.api.StateMachine;
import io.balsa.config.BalsaConfig;
import io.balsa.journal.ChronicleJournal;
import io.balsa.transport.aeron.AeronTransport;
import java.io.IOException;
import org.agrona.DirectBuffer;

/** A node in its own process, whose state machine stops it unless the commands are 1, 2, 3 and so on. It ignores commands of zeros. */
final class SequenceNode {
    private static final class Sequence implements StateMachine {
        private final int nodeId;
        private long last;

        Sequence(int nodeId) {
            this.nodeId = nodeId;
        }

        @Override
        public void apply(Command command, ResultWriter result) {
            long number = command.buffer().getLong(command.offset());
            if (number != 0 && number != ++last) {
                throw new IllegalStateException("command " + number + " arrived in place of " + last);
            }
            result.putLong(last);
        }

        @Override
        public void query(DirectBuffer query, int offset, int length, ResultWriter result) {
            result.putBytes(("node " + nodeId + " is at " + last).getBytes(UTF_8));
        }
    }

    public static void main(String[] args) throws IOException {
        BalsaConfig config = BalsaConfig.parse(args[0], "argument");
        try (RaftNode _ = RaftNode.builder(config)
                .journal(ChronicleJournal::open)
                .transport(AeronTransport::open)
                .stateMachine(new Sequence(config.cluster().nodeId()))
                .start()) {
            // The input ends with the test's process.
            System.in.readAllBytes();
        }
    }
}
