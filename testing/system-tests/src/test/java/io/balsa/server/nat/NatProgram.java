package io.balsa.server.nat;

import io.balsa.RaftClient;
import io.balsa.RaftHost;
import io.balsa.RaftHostClient;
import io.balsa.RaftNode;
import io.balsa.api.Command;
import io.balsa.api.CommandFeed;
import io.balsa.api.Outcome;
import io.balsa.api.ResultWriter;
import io.balsa.api.StateMachine;
import io.balsa.config.BalsaConfig;
import io.balsa.journal.ChronicleJournal;
import io.balsa.transport.aeron.AeronClientTransport;
import io.balsa.transport.aeron.AeronConfig;
import io.balsa.transport.aeron.AeronTransport;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.agrona.DirectBuffer;

/** A member or the client of {@link NatTest}. It answers each line of its input with one line. Arguments: role, kind and configuration file. */
final class NatProgram {
    static final int COMMANDS = 1000;

    private static final String GROUP = "counter";
    private static final Duration TIMEOUT = Duration.ofSeconds(60);

    private static long fed;

    private NatProgram() {}

    public static void main(String[] arguments) throws IOException {
        PrintStream answers = System.out;
        System.setOut(System.err);
        boolean isHost = arguments[1].equals("hosts");
        Path file = Path.of(arguments[2]);
        Supplier<Object> answer = arguments[0].equals("client")
                ? client(isHost, AeronConfig.of(Files.readString(file)))
                : member(isHost, BalsaConfig.load(file));
        answers.println("started");
        while (IO.readln() != null) {
            answers.println(answer.get());
        }
        System.exit(0);
    }

    /** Answers its role. */
    private static Supplier<Object> member(boolean isHost, BalsaConfig config) {
        if (isHost) {
            RaftHost host = RaftHost.builder(config)
                    .journal(ChronicleJournal::open)
                    .transport(AeronTransport::open)
                    .stateMachines(_ -> new Count())
                    .start();
            return () -> host.node(GROUP).join().status().role();
        }
        RaftNode node = RaftNode.builder(config)
                .journal(ChronicleJournal::open)
                .transport(AeronTransport::open)
                .stateMachine(new Count())
                .start();
        return () -> node.status().role();
    }

    /** Submits commands, reads the feed up to the last one, and answers how many commands the feed has delivered in all. */
    private static Supplier<Object> client(boolean isHost, AeronConfig config) {
        RaftClient.Builder builder = RaftClient.builder(NatNetwork.MEMBERS)
                .cluster("nat")
                .submitTimeout(TIMEOUT)
                .transport(() -> AeronClientTransport.open(config));
        RaftClient client = isHost ? group(RaftHostClient.start(builder)) : builder.start();
        CommandFeed feed = client.tail(1);
        return () -> {
            long last = 0;
            for (var future : Stream.generate(() -> client.submit(new byte[100]))
                    .limit(COMMANDS)
                    .toList()) {
                if (!(future.join() instanceof Outcome.Applied applied)) {
                    return future.join();
                }
                last = applied.index();
            }
            long[] index = {0};
            while (index[0] < last) {
                feed.poll(
                        command -> {
                            index[0] = command.index();
                            fed++;
                        },
                        TIMEOUT);
            }
            return fed;
        };
    }

    private static RaftClient group(RaftHostClient hosts) {
        hosts.createGroup(GROUP, "count").join();
        return hosts.group(GROUP).join();
    }

    private static final class Count implements StateMachine {
        private long count;

        @Override
        public void apply(Command command, ResultWriter result) {
            result.putLong(++count);
        }

        @Override
        public void query(DirectBuffer query, int offset, int length, ResultWriter result) {
            result.putLong(count);
        }
    }
}
