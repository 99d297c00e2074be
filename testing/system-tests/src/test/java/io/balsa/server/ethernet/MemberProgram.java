package io.balsa.server.ethernet;

import io.aeron.driver.MediaDriver;
import io.balsa.RaftClient;
import io.balsa.RaftHost;
import io.balsa.RaftHostClient;
import io.balsa.RaftNode;
import io.balsa.api.Command;
import io.balsa.api.NodeStatus;
import io.balsa.api.Outcome;
import io.balsa.api.ResultWriter;
import io.balsa.api.StateMachine;
import io.balsa.config.BalsaConfig;
import io.balsa.journal.ChronicleJournal;
import io.balsa.transport.aeron.AeronClientTransport;
import io.balsa.transport.aeron.AeronConfig;
import io.balsa.transport.aeron.AeronTransport;
import java.io.PrintStream;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Stream;
import org.agrona.DirectBuffer;
import org.jspecify.annotations.Nullable;

/** A member of an {@link EthernetCluster}. It answers each line of its input with one line. Arguments: kind and configuration file. */
final class MemberProgram {
    private static final int LOAD_COMMANDS = 60_000;
    private static final long LOAD_INTERVAL_NS = 500_000;

    private static final int LONG_COMMAND = 4096;
    private static final int BURST_COMMANDS = 250;

    private static @Nullable RaftClient client;

    private MemberProgram() {}

    public static void main(String[] arguments) {
        PrintStream answers = System.out;
        System.setOut(System.err);
        boolean isHost = arguments[0].equals("hosts");
        BalsaConfig config = BalsaConfig.load(Path.of(arguments[1]));
        AeronConfig aeron = config.section(AeronConfig.class);
        if (aeron.driver().mode() == AeronConfig.DriverMode.EXTERNAL) {
            MediaDriver.launch(
                    new MediaDriver.Context().aeronDirectoryName(aeron.driver().directory()));
        }
        RaftNode node = start(isHost, config);
        for (String line = IO.readln(); line != null; line = IO.readln()) {
            NodeStatus status = node.status();
            Object answer = switch (line) {
                case "leader" -> status.leaderId();
                case "term" -> status.term();
                case "submit" -> node.submit(new byte[1]).join() instanceof Outcome.Applied;
                case "submit long" -> submitLong(node, 1);
                case "burst" -> submitLong(node, BURST_COMMANDS);
                case "call" -> call(isHost, aeron, 1);
                case "call long" -> call(isHost, aeron, LONG_COMMAND);
                case "refuse" -> Seccomp.refuseCallsForManyDatagrams();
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

    private static boolean submitLong(RaftNode node, int count) {
        return Stream.generate(() -> node.submit(new byte[LONG_COMMAND])).limit(count).toList().stream()
                .allMatch(future -> future.join() instanceof Outcome.Applied);
    }

    /** Through a remote client on this machine. The result is as long as the command. */
    private static boolean call(boolean isHost, AeronConfig config, int length) {
        if (client == null) {
            RaftClient.Builder builder = RaftClient.builder(EthernetProgram.MEMBERS)
                    .cluster(EthernetCluster.NAME)
                    .submitTimeout(Duration.ofMinutes(2))
                    .transport(() -> AeronClientTransport.open(config));
            client = isHost ? RaftHostClient.start(builder).group("group").join() : builder.start();
        }
        return client.submit(new byte[length]).join() instanceof Outcome.Applied applied
                && applied.result().length == length;
    }

    private static void load(RaftNode node) {
        for (int i = 0; i < LOAD_COMMANDS; i++) {
            var unused = node.submit(new byte[1]);
            LockSupport.parkNanos(LOAD_INTERVAL_NS);
        }
    }

    private static final class Stateless implements StateMachine {
        @Override
        public void apply(Command command, ResultWriter result) {
            result.putBytes(command.buffer(), command.offset(), command.length());
        }

        @Override
        public void query(DirectBuffer query, int offset, int length, ResultWriter result) {}
    }
}
