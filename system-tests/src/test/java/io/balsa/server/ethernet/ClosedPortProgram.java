package io.balsa.server.ethernet;

import io.balsa.RaftHost;
import io.balsa.RaftNode;
import io.balsa.api.Command;
import io.balsa.api.NodeStatus;
import io.balsa.api.Outcome;
import io.balsa.api.ResultWriter;
import io.balsa.api.StateMachine;
import io.balsa.config.BalsaConfig;
import io.balsa.journal.ChronicleJournal;
import io.balsa.transport.aeron.AeronTransport;
import java.io.PrintStream;
import java.nio.file.Path;
import java.util.concurrent.locks.LockSupport;
import org.agrona.DirectBuffer;

/** A member of {@link ClosedPortTest}. It answers each line of its input with one line. Arguments: kind and configuration file. */
final class ClosedPortProgram {
    private static final int LOAD_COMMANDS = 60_000;
    private static final long LOAD_INTERVAL_NS = 500_000;

    private ClosedPortProgram() {}

    public static void main(String[] arguments) {
        PrintStream answers = System.out;
        System.setOut(System.err);
        RaftNode node = start(arguments[0].equals("hosts"), BalsaConfig.load(Path.of(arguments[1])));
        for (String line = IO.readln(); line != null; line = IO.readln()) {
            NodeStatus status = node.status();
            Object answer = switch (line) {
                case "leader" -> status.leaderId();
                case "term" -> status.term();
                case "submit" -> node.submit(new byte[1]).join() instanceof Outcome.Applied;
                case "load" -> Thread.ofPlatform().daemon().start(() -> load(node));
                default -> throw new IllegalArgumentException(line);
            };
            answers.println(answer);
        }
        System.exit(0);
    }

    private static RaftNode start(boolean isHost, BalsaConfig config) {
        if (!isHost) {
            return RaftNode.builder(config)
                    .journal(ChronicleJournal::open)
                    .transport(AeronTransport::open)
                    .stateMachine(new Stateless())
                    .start();
        }
        RaftHost host = RaftHost.builder(config)
                .journal(ChronicleJournal::open)
                .transport(AeronTransport::open)
                .stateMachines(_ -> new Stateless())
                .start();
        host.createGroup("group", "stateless").join();
        return host.node("group").join();
    }

    private static void load(RaftNode node) {
        for (int i = 0; i < LOAD_COMMANDS; i++) {
            var unused = node.submit(new byte[1]);
            LockSupport.parkNanos(LOAD_INTERVAL_NS);
        }
    }

    private static final class Stateless implements StateMachine {
        @Override
        public void apply(Command command, ResultWriter result) {}

        @Override
        public void query(DirectBuffer query, int offset, int length, ResultWriter result) {}
    }
}
