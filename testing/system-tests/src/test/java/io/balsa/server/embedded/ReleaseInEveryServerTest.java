package io.balsa.server.embedded;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.RaftClient;
import io.balsa.RaftHost;
import io.balsa.RaftHostClient;
import io.balsa.RaftNode;
import io.balsa.api.Command;
import io.balsa.api.StateMachine;
import io.balsa.cli.process.FreePorts;
import io.balsa.config.BalsaConfig;
import io.balsa.harness.CleanUp;
import io.balsa.journal.ChronicleJournal;
import io.balsa.transport.aeron.AeronClientTransport;
import io.balsa.transport.aeron.AeronTransport;
import io.balsa.typed.Protocol;
import io.balsa.typed.TypedClient;
import io.balsa.typed.TypedOutcome;
import io.balsa.typed.TypedStateMachine;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Supplier;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A handler is upgraded with the node in its process, and asks before it sends a new field. */
@Tag("thorough")
class ReleaseInEveryServerTest {
    private static final Duration TIMEOUT = Duration.ofMinutes(1);
    private static final Second.Pay WITH_NOTE = new Second.Pay(1, Optional.of("rent"));

    @TempDir
    Path directory;

    private final List<Integer> ports = FreePorts.udp(2);
    private final Map<Integer, AutoCloseable> servers = new HashMap<>();

    ReleaseInEveryServerTest() throws IOException {}

    static final class First extends TypedStateMachine<First.Pay, String, Long, Long> {
        record Pay(long cents) {}

        First() {
            super(Protocol.binary(Pay.class, String.class, Long.class), Long.class, 0L);
        }

        @Override
        protected Long apply(Pay pay, Command entry) {
            return state += pay.cents();
        }

        @Override
        protected Long query(String query) {
            return state;
        }
    }

    static final class Second extends TypedStateMachine<Second.Pay, String, Long, Long> {
        static final Protocol<Pay, String, Long> PROTOCOL = Protocol.binary(Pay.class, String.class, Long.class);

        record Pay(long cents, Optional<String> note) {}

        Second() {
            super(PROTOCOL, Long.class, 0L);
        }

        @Override
        public int highestVersion() {
            return 1;
        }

        @Override
        protected Long apply(Pay pay, Command entry) {
            return state += pay.cents();
        }

        @Override
        protected Long query(String query) {
            return state;
        }
    }

    @AfterEach
    void close() throws Exception {
        for (AutoCloseable server : servers.values()) {
            server.close();
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aNewFieldIsAcceptedAsSoonAsItsVersionIsInForce(boolean onHosts) throws Exception {
        deploy(1, onHosts, First::new);
        deploy(2, onHosts, First::new);
        if (servers.get(1) instanceof RaftHost host) {
            host.createGroup("g", "pay", List.of(1, 2)).get();
        }
        assertThat(pay(handlerIn(1), Optional.empty())).isInstanceOf(TypedOutcome.Applied.class);

        deploy(1, onHosts, Second::new);
        var handler = handlerIn(1);
        var remote = Second.PROTOCOL.client(client(onHosts));
        assertThat(pay(handler, Optional.empty())).isInstanceOf(TypedOutcome.Applied.class);
        assertThat(pay(handler, WITH_NOTE.note())).isInstanceOf(TypedOutcome.Rejected.class);
        assertThat(List.of(handler, remote)).allMatch(each -> each.isInForce(0) && !each.isInForce(1));

        deploy(2, onHosts, Second::new);
        for (var caller : List.of(handler, remote, handler.newStream())) {
            Awaitility.await()
                    .atMost(TIMEOUT)
                    .pollInterval(Duration.ofMillis(1))
                    .until(() -> caller.isInForce(1));
            assertThat(caller.submitAndWait(WITH_NOTE, TIMEOUT)).isInstanceOf(TypedOutcome.Applied.class);
            assertThat(caller.isInForce(2)).isFalse();
        }

        close();
        assertThat(List.of(handler, remote)).as("without a leader").allMatch(each -> each.isInForce(1));
    }

    private static TypedOutcome<Long> pay(TypedClient<Second.Pay, String, Long> handler, Optional<String> note) {
        return handler.submitAndWait(new Second.Pay(1, note), TIMEOUT);
    }

    private TypedClient<Second.Pay, String, Long> handlerIn(int id) {
        AutoCloseable server = Objects.requireNonNull(servers.get(id));
        return Second.PROTOCOL.client(
                server instanceof RaftHost host ? host.node("g").join() : (RaftNode) server);
    }

    private RaftClient client(boolean ofHosts) {
        RaftClient.Builder builder = RaftClient.builder(
                        ports.stream().map(port -> "127.0.0.1:" + port).toList())
                .cluster("release")
                .submitTimeout(TIMEOUT)
                .transport(AeronClientTransport::open);
        return ofHosts
                ? CleanUp.later(RaftHostClient.start(builder)).group("g").join()
                : CleanUp.later(builder.start());
    }

    private void deploy(int id, boolean isHost, Supplier<StateMachine> release) throws Exception {
        if (servers.remove(id) instanceof AutoCloseable earlier) {
            earlier.close();
        }
        BalsaConfig config =
                BalsaConfig.parse("""
                    balsa.cluster.name = release
                    balsa.cluster.members = [{ id = 1, address = "127.0.0.1:%d" }, { id = 2, address = "127.0.0.1:%d" }]
                    balsa.node.id = %d
                    balsa.journal { directory = "%s/%d", reserve-size = 4MiB, durability = page-cache }
                    balsa.limits { submit-timeout = 1m, close-timeout = 2s }
                    """.formatted(ports.getFirst(), ports.getLast(), id, directory, id), "test");
        servers.put(
                id,
                isHost
                        ? RaftHost.builder(config)
                                .journal(ChronicleJournal::open)
                                .transport(AeronTransport::open)
                                .stateMachines(_ -> release.get())
                                .start()
                        : RaftNode.builder(config)
                                .journal(ChronicleJournal::open)
                                .transport(AeronTransport::open)
                                .stateMachine(release.get())
                                .start());
    }
}
