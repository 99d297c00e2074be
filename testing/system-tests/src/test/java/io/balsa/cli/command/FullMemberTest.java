package io.balsa.cli.command;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.RaftClient;
import io.balsa.RaftHost;
import io.balsa.RaftHostClient;
import io.balsa.RaftNode;
import io.balsa.api.Command;
import io.balsa.api.ResultWriter;
import io.balsa.api.StateMachine;
import io.balsa.api.StateSnapshot;
import io.balsa.cli.process.FreePorts;
import io.balsa.config.BalsaConfig;
import io.balsa.journal.ChronicleJournal;
import io.balsa.transport.aeron.AeronClientTransport;
import io.balsa.transport.aeron.AeronTransport;
import java.io.IOException;
import java.io.InputStream;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import org.agrona.DirectBuffer;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** An operator reaches a member whose clients have taken all of {@code max-clients}. */
@Tag("thorough")
@Timeout(180)
class FullMemberTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(60);

    private Path file;
    private RaftClient.Builder client;

    @BeforeEach
    void configure(@TempDir Path directory) throws IOException {
        String address = "127.0.0.1:" + FreePorts.udp(1).getFirst();
        file = Files.writeString(directory.resolve("1.conf"), """
            balsa.cluster { name = full, members = [{ id = 1, address = "%s" }] }
            balsa.node.id = 1
            balsa.journal { directory = "%s/1", reserve-size = 4MiB, durability = page-cache }
            balsa.limits.max-clients = 1
            """.formatted(address, directory));
        client = RaftClient.builder(List.of(address))
                .cluster("full")
                .submitTimeout(TIMEOUT)
                .transport(AeronClientTransport::open);
    }

    @Test
    void aNode() {
        try (RaftNode node = RaftNode.builder(BalsaConfig.load(file))
                        .journal(ChronicleJournal::open)
                        .transport(AeronTransport::open)
                        .stateMachine(new Nothing())
                        .start();
                RaftClient leaked = client.start()) {
            assertThat(leaked.submit(new byte[1]).join().isApplied()).isTrue();

            assertThat(succeed("status")).contains("leader");
            assertThat(succeed("member", "list")).contains("127.0.0.1");
            assertThat(node.metrics().value("balsa.clients.max")).isOne();
        }
    }

    @Test
    void aHost() {
        try (RaftHost host = RaftHost.builder(BalsaConfig.load(file))
                        .journal(ChronicleJournal::open)
                        .transport(AeronTransport::open)
                        .stateMachines(_ -> new Nothing())
                        .start();
                RaftHostClient leaked = RaftHostClient.start(client)) {
            host.createGroup("orders", "nothing", List.of(1)).join();
            assertThat(leaked.group("orders").join().submit(new byte[1]).join().isApplied())
                    .isTrue();

            assertThat(succeed("group", "list")).contains("orders");
            Awaitility.await().atMost(TIMEOUT).untilAsserted(() -> {
                assertThat(host.metrics().value("balsa.clients")).isOne();
                assertThat(host.metrics().value("balsa.clients.max")).isOne();
            });
        }
    }

    private String succeed(String... command) {
        StringWriter out = new StringWriter();
        String[] arguments = Stream.concat(Stream.of(command), Stream.of("--config", file.toString()))
                .toArray(String[]::new);
        assertThat(Operator.execute(out, arguments)).as(out::toString).isZero();
        return out.toString();
    }

    private static final class Nothing implements StateMachine {
        @Override
        public void apply(Command command, ResultWriter result) {}

        @Override
        public void query(DirectBuffer query, int offset, int length, ResultWriter result) {}

        @Override
        public StateSnapshot snapshot() {
            return _ -> {};
        }

        @Override
        public Runnable restore(InputStream state) {
            return () -> {};
        }
    }
}
