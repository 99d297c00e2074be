package io.balsa.cli.command;

import static io.balsa.cli.command.Operator.run;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.InstanceOfAssertFactories.STRING;

import io.balsa.RaftClient;
import io.balsa.RaftHost;
import io.balsa.RaftNode;
import io.balsa.api.Command;
import io.balsa.api.CommandFeed;
import io.balsa.api.StateMachine;
import io.balsa.cli.process.FreePorts;
import io.balsa.config.BalsaConfig;
import io.balsa.journal.ChronicleJournal;
import io.balsa.transport.aeron.AeronClientTransport;
import io.balsa.transport.aeron.AeronTransport;
import io.balsa.typed.Protocol;
import io.balsa.typed.StateType;
import io.balsa.typed.TypedStateMachine;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDateTime;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import org.agrona.concurrent.UnsafeBuffer;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Stored schemas with a real journal and the command line, for a node and a host in this process. */
@Tag("thorough")
class TypedToolsTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(90);
    private static final Protocol<Request, String, Long> PROTOCOL =
            Protocol.binary(Request.class, String.class, Long.class);
    private static final Protocol<Renamed, String, Long> RENAMED =
            Protocol.binary(Renamed.class, String.class, Long.class);
    private static final String PRINTED = "{\"Deposit\":{\"account\":\"a\",\"amount\":100}}";
    private static final String REFUSAL = "Renamed.Deposit was renamed or removed";

    private final Path directory;
    private final String address;

    sealed interface Request {}

    record Deposit(String account, long amount) implements Request {}

    sealed interface Renamed {}

    record Credit(String account, long amount) implements Renamed {}

    TypedToolsTest(@TempDir Path directory) throws IOException {
        this.directory = directory;
        this.address = "127.0.0.1:" + FreePorts.udp(1).getFirst();
    }

    @Test
    void aNodeAndItsBackup() throws Exception {
        try (RaftNode node = node("data", PROTOCOL)) {
            assertThat(deposit(node)).isEqualTo(1);
            assertThat(run("tail", "--no-follow", "--address", address)).endsWith(" " + PRINTED + "\n");
            assertThat(run("tail", "--no-follow", "--address", address, "--output", "json"))
                    .contains("\"command\":\"")
                    .endsWith(",\"value\":" + PRINTED + "}\n");
        }
        assertThat(run("journal", "dump", path("data")))
                .containsPattern("\ncommand \\d+ term 1 " + Pattern.quote(PRINTED));
        assertThatIllegalStateException()
                .isThrownBy(() -> node("data", RENAMED).close())
                .withMessageContaining(REFUSAL);
        try (RaftNode node = node("data", PROTOCOL)) {
            assertThat(deposit(node)).isEqualTo(2);
            node.takeSnapshot(TIMEOUT).join();
        }

        assertThatIllegalStateException()
                .isThrownBy(() -> node("data", new TextState()).close())
                .withMessageContaining("the state changed from long to string");

        config("restored");
        assertThat(run("backup", "--allow-stale", path("data"), path("backup"))).contains("has the state up to index");
        assertThat(run("restore", path("backup"), "--config", path("restored.conf")))
                .doesNotContain("balsa: ");

        assertThatIllegalStateException()
                .isThrownBy(() -> node("restored", RENAMED).close())
                .withMessageContaining(REFUSAL);
        try (RaftNode node = node("restored", PROTOCOL)) {
            assertThat(deposit(node)).isEqualTo(3);
        }
    }

    @Test
    void aGroupOfAHost() throws Exception {
        try (RaftHost host = host(PROTOCOL)) {
            host.createGroup("g", "bank", List.of(1)).join();
            assertThat(deposit(host.node("g").join())).isEqualTo(1);
            assertThat(run("tail", "--no-follow", "--address", address, "--group", "g"))
                    .endsWith(" " + PRINTED + "\n");
        }
        assertThat(run("journal", "dump", path("data")))
                .containsPattern("\ngroup 1 command \\d+ term 1 " + Pattern.quote(PRINTED));
        try (RaftHost host = host(RENAMED)) {
            assertThatThrownBy(host.node("g")::join).hasStackTraceContaining(REFUSAL);
        }
        try (RaftHost host = host(PROTOCOL)) {
            assertThat(deposit(host.node("g").join())).isEqualTo(2);
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void tailPrintsTopics(boolean isOnHost) throws Exception {
        try (AutoCloseable server = isOnHost ? host(TypedToolsTest::publisher) : node("data", publisher())) {
            String tail = "tail --no-follow --address " + address + (isOnHost ? " --group g" : "");
            if (server instanceof RaftHost host) {
                host.createGroup("g", "bank", List.of(1)).join();
            }
            RaftNode node = server instanceof RaftHost host ? host.node("g").join() : (RaftNode) server;
            deposit(node);
            String credit = " event=published topic=\"a\" {\"Credit\":{\"account\":\"a\",\"amount\":100}}";

            assertThat(lines(tail + " --topic a --cursor c"))
                    .singleElement(STRING)
                    .endsWith(credit);
            assertThat(lines(tail + " --topic a --cursor c")).isEmpty();
            assertThat(lines(tail + " --topic a --topic bytes --output json --checkpoints"))
                    .satisfiesExactly(
                            line -> assertThat(line).contains("\"checkpoint\":", "\"value\":{\"Credit\":"),
                            line -> assertThat(line).endsWith("\"topic\":\"bytes\",\"data\":\"Cg==\"}"));
            assertThat(lines(tail + " --topic a --events"))
                    .filteredOn(line -> !line.contains("event=session-"))
                    .satisfiesExactly(
                            line -> assertThat(line).endsWith(credit),
                            line -> assertThat(line).endsWith(PRINTED));
            assertThat(lines(tail + " --topic " + "x".repeat(20_000)).getFirst())
                    .contains("--topic: ");

            assertThat(lines(tail + " --topic quiet --cursor quiet")).isEmpty();
            deposit(node);
            long applied = node.status().appliedIndex();
            assertThat(lines(tail + " --topic quiet --cursor quiet")).isEmpty();
            assertThat(node.cursors(TIMEOUT).join().get("quiet")).isGreaterThan(applied);
        }
    }

    private static List<String> lines(String command) {
        return run(command.split(" ")).lines().toList();
    }

    private static StateMachine publisher() {
        Protocol<Request, String, Long> protocol = PROTOCOL.withEvents(Renamed.class);
        return new TypedStateMachine<>(protocol, Long.class, 0L) {
            @Override
            protected Long apply(Request request, Command entry) {
                Deposit deposit = (Deposit) request;
                publish(protocol.events(Renamed.class), deposit.account, new Credit(deposit.account, deposit.amount));
                effects().publish("bytes", new UnsafeBuffer(new byte[] {'\n'}), 0, 1);
                return ++state;
            }

            @Override
            protected Long query(String query) {
                return state;
            }
        };
    }

    record Boxed(@Nullable Long credit) {}

    record Primitive(long credit) {}

    private static final class Constant<S> extends TypedStateMachine<Request, String, Long, S> {
        Constant(Protocol<Request, String, Long> protocol, StateType<S> type, S state) {
            super(protocol, type, state);
        }

        @Override
        protected Long apply(Request request, Command entry) {
            return 0L;
        }

        @Override
        protected Long query(String query) {
            return 0L;
        }
    }

    @Test
    void aFeedReaderDoesNotReadANullAsZero() throws IOException {
        assertFeedRefuses(
                Protocol.of(Request.class, String.class, Long.class),
                Boxed.class,
                new Boxed(null),
                Primitive.class,
                "credit is stored as null");
    }

    @Test
    void aFeedReaderDoesNotReadAnotherType() throws IOException {
        assertFeedRefuses(
                PROTOCOL,
                LocalDateTime.class,
                LocalDateTime.of(2026, 3, 1, 0, 0),
                Instant.class,
                "from local-date-time to instant");
    }

    private <S> void assertFeedRefuses(
            Protocol<Request, String, Long> protocol, Class<S> type, S state, Class<?> other, String cause)
            throws IOException {
        List<Object> read = new ArrayList<>();
        try (RaftNode node = node("data", new Constant<>(protocol, StateType.of(type), state));
                RaftClient client = RaftClient.builder(List.of(address))
                        .cluster("data")
                        .transport(AeronClientTransport::open)
                        .start();
                CommandFeed feed = client.tail(1)) {
            deposit(node);
            node.takeSnapshot(TIMEOUT).join();
            deposit(node);
            long position = feed.position();

            assertThatIOException()
                    .isThrownBy(() -> feed.restore(protocol.snapshotReader(other, read::add), TIMEOUT))
                    .withMessageContaining(cause);
            assertThat(feed.position()).isEqualTo(position);
            feed.restore(protocol.snapshotReader(type, read::add), TIMEOUT);

            assertThat(read).containsExactly(state);
            assertThat(feed.poll(_ -> {}, TIMEOUT)).isEqualTo(1);
        }
    }

    static StateMachine unconverted() {
        return new Constant<>(PROTOCOL, StateType.of(Long.class), 0L);
    }

    static StateMachine converted() {
        return new Constant<>(
                PROTOCOL, StateType.of(Long.class).convertedTo(Primitive.class, Primitive::new), new Primitive(0));
    }

    @Test
    void aReplayWarnsOfABackupThatTheReleaseInForceCannotRestore() throws IOException {
        try (RaftNode node = node("data", unconverted())) {
            deposit(node);
        }
        assertThat(backUpWith("unconverted")).contains("has the state").doesNotContain("cannot restore");
        assertThat(backUpWith("converted")).contains("has the state", "cannot restore");
    }

    private String backUpWith(String factory) {
        return run(
                "replay",
                path("data"),
                "--committed",
                "all",
                "--class",
                getClass().getName() + "#" + factory,
                "--write-backup",
                path(factory));
    }

    private static long deposit(RaftNode node) {
        return PROTOCOL.client(node)
                .submitAndWait(new Deposit("a", 100), TIMEOUT)
                .result();
    }

    private RaftNode node(String name, Protocol<?, String, Long> protocol) throws IOException {
        return node(name, counter(protocol));
    }

    private RaftNode node(String name, StateMachine stateMachine) throws IOException {
        return RaftNode.builder(config(name))
                .journal(ChronicleJournal::open)
                .transport(AeronTransport::open)
                .stateMachine(stateMachine)
                .start();
    }

    private RaftHost host(Protocol<?, String, Long> protocol) throws IOException {
        return host(() -> counter(protocol));
    }

    private RaftHost host(Supplier<StateMachine> stateMachines) throws IOException {
        return RaftHost.builder(config("data"))
                .journal(ChronicleJournal::open)
                .transport(AeronTransport::open)
                .stateMachines(_ -> stateMachines.get())
                .start();
    }

    /** Also writes it to a file of that name. */
    private BalsaConfig config(String name) throws IOException {
        String text = """
            balsa {
              node.id = 1
              cluster { name = %s, members = [{ id = 1, address = "%s" }] }
              journal { directory = "%s", durability = page-cache }
            }
            """.formatted(name, address, path(name));
        Files.writeString(directory.resolve(name + ".conf"), text);
        return BalsaConfig.parse(text, name);
    }

    private String path(String name) {
        return directory.resolve(name).toString();
    }

    private static <C> StateMachine counter(Protocol<C, String, Long> protocol) {
        return new TypedStateMachine<>(protocol, Long.class, 0L) {
            @Override
            protected Long apply(C command, Command entry) {
                return ++state;
            }

            @Override
            protected Long query(String query) {
                return state;
            }
        };
    }

    private static final class TextState extends TypedStateMachine<Request, String, Long, String> {
        TextState() {
            super(PROTOCOL, String.class, "");
        }

        @Override
        protected Long apply(Request request, Command entry) {
            return query("");
        }

        @Override
        protected Long query(String query) {
            return (long) state.length();
        }
    }
}
