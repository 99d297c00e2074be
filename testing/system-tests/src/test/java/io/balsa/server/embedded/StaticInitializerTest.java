package io.balsa.server.embedded;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.RaftClient;
import io.balsa.RaftHost;
import io.balsa.RaftHostClient;
import io.balsa.RaftNode;
import io.balsa.api.Command;
import io.balsa.api.CommandFeed;
import io.balsa.api.CommandId;
import io.balsa.api.ReplicatedStateMachine;
import io.balsa.cli.process.FreePorts;
import io.balsa.config.BalsaConfig;
import io.balsa.journal.ChronicleJournal;
import io.balsa.testing.StaticInitializer;
import io.balsa.transport.aeron.AeronClientTransport;
import io.balsa.transport.aeron.AeronTransport;
import io.balsa.typed.Protocol;
import io.balsa.typed.TypedClient;
import io.balsa.typed.TypedStateMachine;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Nodes, hosts and clients start, serve and close inside a class initializer, while the JDK's scheduler has no free carrier. */
@Tag("thorough")
class StaticInitializerTest {
    /** Beyond the initializer's own limit, so that no step passes by timing out. */
    private static final Duration TIMEOUT = Duration.ofMinutes(5);

    private static final Protocol<Long, String, Long> PROTOCOL = Protocol.binary(Long.class, String.class, Long.class);

    @TempDir
    Path directory;

    private final String address = "127.0.0.1:" + FreePorts.udp(1).getFirst();

    StaticInitializerTest() throws IOException {}

    static final class Sum extends TypedStateMachine<Long, String, Long, Long> {
        Sum() {
            super(PROTOCOL, Long.class, 0L);
        }

        @Override
        protected Long apply(Long amount, Command entry) {
            return state += amount;
        }

        @Override
        protected Long query(String query) {
            return state;
        }
    }

    @Test
    void aNodeAndItsClient() throws Exception {
        long sum = StaticInitializer.run(() -> {
            try (RaftNode node = RaftNode.builder(config())
                            .journal(ChronicleJournal::open)
                            .transport(AeronTransport::open)
                            .stateMachine(new Sum())
                            .start();
                    RaftClient client = client().start()) {
                useEveryForm(node);
                assertThat(node.takeSnapshot(TIMEOUT).get()).isPositive();
                return useEveryForm(client);
            }
        });

        assertThat(sum).isEqualTo(8);
    }

    @Test
    void aHostAndItsClient() throws Exception {
        long sum = StaticInitializer.run(() -> {
            try (RaftHost host = RaftHost.builder(config())
                            .journal(ChronicleJournal::open)
                            .transport(AeronTransport::open)
                            .stateMachines(_ -> new Sum())
                            .start();
                    RaftHostClient client = RaftHostClient.start(client())) {
                host.createGroup("g", "sum").get();
                useEveryForm(host.node("g").get());
                assertThat(host.takeSnapshots(TIMEOUT).get()).isEmpty();
                return useEveryForm(client.group("g").get());
            }
        });

        assertThat(sum).isEqualTo(8);
    }

    static long useEveryForm(ReplicatedStateMachine calls) throws Exception {
        TypedClient<Long, String, Long> typed = PROTOCOL.client(calls);
        long before = typed.queryAndWait("", TIMEOUT).result();
        try (CommandFeed feed = calls.tail("reader", CommandFeed.END)) {
            assertThat(typed.submitAndWait(1L, TIMEOUT).result()).isEqualTo(before + 1);
            assertThat(feed.poll(_ -> {}, TIMEOUT)).isOne();
            feed.commit();
        }
        assertThat(typed.submit(1L).get().result()).isEqualTo(before + 2);
        assertThat(typed.newStream().submit(1L).get().result()).isEqualTo(before + 3);
        CommandId id = calls.reserveId(TIMEOUT).get();
        assertThat(typed.submit(id, 1L, TIMEOUT).get().result()).isEqualTo(before + 4);
        assertThat(typed.whatBecameOf(id, TIMEOUT).get().result()).isEqualTo(before + 4);
        assertThat(calls.members(TIMEOUT).get().isDone()).isTrue();
        return typed.query("").get().result();
    }

    private RaftClient.Builder client() {
        return RaftClient.builder(List.of(address))
                .cluster("initializer")
                .submitTimeout(TIMEOUT)
                .closeTimeout(TIMEOUT)
                .transport(AeronClientTransport::open);
    }

    private BalsaConfig config() {
        return BalsaConfig.parse("""
            balsa.cluster { name = initializer, members = [{ id = 1, address = "%s" }] }
            balsa.node.id = 1
            balsa.journal { directory = "%s", reserve-size = 4MiB, durability = page-cache }
            balsa.limits { submit-timeout = 5m, close-timeout = 5m }
            balsa.raft.bootstrap-wait = 0s
            """.formatted(address, directory), "test");
    }
}
