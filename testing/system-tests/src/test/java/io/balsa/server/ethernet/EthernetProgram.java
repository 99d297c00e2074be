package io.balsa.server.ethernet;

import io.balsa.RaftClient;
import io.balsa.RaftHost;
import io.balsa.RaftHostClient;
import io.balsa.RaftNode;
import io.balsa.api.Command;
import io.balsa.api.Outcome;
import io.balsa.api.ResultWriter;
import io.balsa.api.StateMachine;
import io.balsa.config.BalsaConfig;
import io.balsa.journal.ChronicleJournal;
import io.balsa.metrics.Metric;
import io.balsa.metrics.NodeMetrics;
import io.balsa.transport.aeron.AeronClientTransport;
import io.balsa.transport.aeron.AeronConfig;
import io.balsa.transport.aeron.AeronTransport;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.agrona.DirectBuffer;

/**
 * A member or the client of {@link EthernetTest}. It answers each line of its input with one line. Arguments: role, kind and configuration file.
 * It also runs on release 0.6.0.
 */
final class EthernetProgram {
    static final List<String> MEMBERS = List.of("192.0.2.1:9001", "192.0.2.2:9001", "192.0.2.3:9001");
    static final int COMMANDS = 2000;

    private static final int COMMAND_LENGTH = 1000;
    private static final AtomicLong APPLIED = new AtomicLong();

    private EthernetProgram() {}

    public static void main(String[] arguments) throws IOException {
        PrintStream answers = System.out;
        System.setOut(System.err);
        boolean isHost = arguments[1].equals("hosts");
        Path file = Path.of(arguments[2]);
        UnaryOperator<String> answer = arguments[0].equals("client")
                ? client(isHost, AeronConfig.of(Files.readString(file)))
                : member(isHost, BalsaConfig.load(file));
        answers.println("started");
        for (String line = IO.readln(); line != null; line = IO.readln()) {
            answers.println(answer.apply(line));
        }
        System.exit(0);
    }

    /** Answers "applied" with the number of commands, and "sent" or "received" with the datagrams that needed no system call of their own. */
    private static UnaryOperator<String> member(boolean isHost, BalsaConfig config) {
        Supplier<NodeMetrics> metrics = isHost
                ? RaftHost.builder(config)
                        .journal(ChronicleJournal::open)
                        .transport(AeronTransport::open)
                        .stateMachines(_ -> new Count())
                        .start()::metrics
                : RaftNode.builder(config)
                        .journal(ChronicleJournal::open)
                        .transport(AeronTransport::open)
                        .stateMachine(new Count())
                        .start()::metrics;
        return question -> Long.toString(question.equals("applied") ? APPLIED.get() : saved(metrics.get(), question));
    }

    private static long saved(NodeMetrics metrics, String direction) {
        long saved = 0;
        for (Metric metric : metrics.values()) {
            if (metric.name().startsWith("balsa.udp.") && metric.tags().containsValue(direction)) {
                saved += (long) metric.value() * (metric.name().equals("balsa.udp.datagrams") ? 1 : -1);
            }
        }
        return saved;
    }

    /** Submits commands, and answers how many were applied. */
    private static UnaryOperator<String> client(boolean isHost, AeronConfig config) {
        RaftClient.Builder builder = RaftClient.builder(MEMBERS)
                .cluster("ethernet")
                .submitTimeout(Duration.ofMinutes(2))
                .transport(() -> AeronClientTransport.open(config));
        RaftClient client = isHost ? group(RaftHostClient.start(builder)) : builder.start();
        return _ -> Long.toString(
                Stream.generate(() -> client.submit(new byte[COMMAND_LENGTH])).limit(COMMANDS).toList().stream()
                        .filter(future -> future.join() instanceof Outcome.Applied)
                        .count());
    }

    private static RaftClient group(RaftHostClient hosts) {
        hosts.createGroup("counter", "count").join();
        return hosts.group("counter").join();
    }

    private static final class Count implements StateMachine {
        @Override
        public void apply(Command command, ResultWriter result) {
            result.putLong(APPLIED.incrementAndGet());
        }

        @Override
        public void query(DirectBuffer query, int offset, int length, ResultWriter result) {
            result.putLong(APPLIED.get());
        }
    }
}
