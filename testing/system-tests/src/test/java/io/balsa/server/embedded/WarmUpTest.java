package io.balsa.server.embedded;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import io.balsa.RaftClient;
import io.balsa.RaftHost;
import io.balsa.RaftHostClient;
import io.balsa.RaftNode;
import io.balsa.WarmUp;
import io.balsa.api.ClusterOutcome;
import io.balsa.api.Command;
import io.balsa.api.Member;
import io.balsa.api.ReplicatedStateMachine;
import io.balsa.api.StateMachine;
import io.balsa.cli.cert.CertificateFiles;
import io.balsa.cli.client.RedisClient;
import io.balsa.cli.process.FreePorts;
import io.balsa.config.Address;
import io.balsa.config.BalsaConfig;
import io.balsa.internal.platform.Interrupts;
import io.balsa.internal.security.CertificateName;
import io.balsa.journal.ChronicleJournal;
import io.balsa.server.node.RunningNode;
import io.balsa.transport.aeron.AeronClientTransport;
import io.balsa.transport.aeron.AeronConfig;
import io.balsa.transport.aeron.AeronTransport;
import io.balsa.typed.Protocol;
import io.balsa.typed.TypedOutcome;
import io.balsa.typed.TypedStateMachine;
import java.io.IOException;
import java.net.DatagramSocket;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.slf4j.LoggerFactory;

/** The warm-up over real UDP and journals. To be independent of speed, a test interrupts a long warm-up when it has seen enough. */
@Tag("thorough")
class WarmUpTest {
    private static final Duration PATIENCE = Duration.ofMinutes(2);
    private static final Protocol<Add, Get, Long> PROTOCOL = Protocol.binary(Add.class, Get.class, Long.class);
    private static final List<byte[]> COMMANDS = List.of(PROTOCOL.encodeCommand(new Add(1)));

    record Add(int amount) {}

    record Get() {}

    @TempDir
    Path directory;

    @TempDir
    Path scratch;

    private final Thread starter = Thread.currentThread();
    private final Set<Thread> threadsBefore = Thread.getAllStackTraces().keySet();
    private final List<Sum> throwaways = new CopyOnWriteArrayList<>();
    private final Set<Member> throwawayMembers = ConcurrentHashMap.newKeySet();
    private final AtomicBoolean hasSeenEnough = new AtomicBoolean();
    private final Logger logger = (Logger) LoggerFactory.getLogger("io.balsa.warmup");
    private final ListAppender<ILoggingEvent> lines = new ListAppender<>();
    private final int port = FreePorts.udp(1).getFirst();

    WarmUpTest() throws IOException {}

    private static class Sum extends TypedStateMachine<Add, Get, Long, Long> {
        final transient AtomicLong calls = new AtomicLong();
        transient volatile boolean sawTls;
        transient volatile long term;

        Sum() {
            super(PROTOCOL, Long.class, 0L);
        }

        @Override
        protected Long apply(Add add, Command entry) {
            calls.incrementAndGet();
            term = entry.term();
            if (entry.caller() != null) {
                sawTls = true;
            }
            return state += add.amount();
        }

        @Override
        protected Long query(Get get) {
            calls.incrementAndGet();
            return state;
        }
    }

    private static final class Failing extends Sum {
        @Override
        protected Long apply(Add add, Command entry) {
            throw new ArithmeticException("a bug");
        }
    }

    @BeforeEach
    void captureLog() {
        lines.start();
        logger.addAppender(lines);
    }

    @AfterEach
    void stopCapturing() {
        logger.detachAppender(lines);
    }

    @AfterEach
    void clearInterrupt() {
        Thread.interrupted();
    }

    @Test
    void aNodeWarmsUpWithoutItsDataPortOrStateMachineAndLeavesNothingBehind() throws Exception {
        Sum real = new Sum();
        RaftNode.Builder builder = node(config(""), real).warmUp(until(() -> throwaways.size() > 3));
        try (DatagramSocket realPort = new DatagramSocket(new InetSocketAddress("127.0.0.1", port))) {
            builder.journal((identity, config) -> {
                assertThat(directory).isEmptyDirectory();
                assertNothingIsLeft();
                realPort.close();
                return ChronicleJournal.open(identity, config);
            });
            try (RaftNode node = builder.start()) {
                assertThat(Thread.interrupted()).isTrue();
                assertThat(throwaways).as("after a change of leader").anyMatch(sum -> sum.term > 1);
                assertThat(real.calls).hasValue(0);
                assertThat(add(node)).isEqualTo(1);
            }
        }
    }

    @Test
    void aHostWarmsUpWithTlsAndNeverCallsItsFactory() throws Exception {
        AtomicInteger made = new AtomicInteger();
        try (RaftHost host = RaftHost.builder(config(tls()))
                .journal((identity, config) -> {
                    assertNothingIsLeft();
                    return ChronicleJournal.open(identity, config);
                })
                .transport(AeronTransport::open)
                .stateMachines(_ -> {
                    made.incrementAndGet();
                    return new Sum();
                })
                .warmUp(until(() -> true))
                .start()) {
            assertThat(Thread.interrupted()).isTrue();
            assertThat(throwaways).anyMatch(sum -> sum.sawTls);
            assertThat(host.groups().join()).isEmpty();
            assertThat(made).hasValue(0);
        }
    }

    @ParameterizedTest
    @CsvSource({"false, true", "true, false"})
    void aClientWarmsUpThroughAWholeClusterWithItsTlsMode(boolean ofHosts, boolean usesTls) throws Exception {
        AeronConfig transport = AeronConfig.of(usesTls ? tls() : "");
        RaftClient.Builder builder = RaftClient.builder(List.of("127.0.0.1:" + port))
                .cluster("real")
                .transport(() -> AeronClientTransport.open(transport))
                .warmUp(PATIENCE, until(() -> throwaways.size() > 4));
        try (AutoCloseable _ = ofHosts ? RaftHostClient.start(builder) : builder.start()) {
            assertThat(Thread.interrupted()).isTrue();
        }
        assertThat(throwaways.stream().anyMatch(sum -> sum.sawTls)).isEqualTo(usesTls);
        assertNothingIsLeft();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "balsa.journal { write-mode = channel, segment-size = 256KiB, max-record-length = 64KiB },"
                        + " balsa.limits.max-command-length = 64",
                "balsa.limits { max-command-length = 4MiB, submit-ring-bytes = 64MiB },"
                        + " balsa.transport.links.max-frame-length = 8MiB",
                "balsa.transport.driver.mode = dedicated, balsa.loop.profile = low-latency, balsa.cluster.group-id = 7",
                "balsa.raft { election-timeout = 10s, heartbeat-interval = 1s, lease-clock-drift = 200ms },"
                        + " balsa.limits.max-pending-calls = 2"
            })
    void theThrowawaySettingsFitThoseOfTheNode(String settings) {
        try (RaftNode _ =
                node(config(settings), new Sum()).warmUp(until(() -> true)).start()) {
            assertThat(Thread.interrupted()).isTrue();
        }
    }

    @Test
    void itIsOffUnlessADurationIsSet() {
        try (RaftNode _ =
                node(withoutWarmUp(), new Sum()).warmUp(until(() -> true)).start()) {
            assertThat(throwaways).isEmpty();
        }
    }

    @Test
    void theServerStartsEmptyWhenTheTimeIsUp() throws Exception {
        BalsaConfig config = config("balsa { warm-up.duration = 1s, server.port = 0 }");
        Path abandoned = Files.createDirectory(scratch.resolve("balsa-warm-up-1"));
        Files.createFile(abandoned.resolve("owner.lock"));
        try (RunningNode server = RunningNode.start(config);
                RedisClient client = new RedisClient(server.address(), PATIENCE)) {
            assertThat(scratch).as("also without the files of a killed warm-up").isEmptyDirectory();
            assertThat(client.call("DBSIZE")).isEqualTo(0L);
        }
    }

    @Test
    void noFurtherMemberStartsAfterTheEnd() {
        Supplier<Sum> machines = () -> {
            throwaways.add(new Sum());
            if (throwaways.size() == 1) {
                starter.interrupt();
                // The starter waits there for the cleanup, after it has ended the warm-up.
                Awaitility.await()
                        .pollInSameThread()
                        .atMost(PATIENCE)
                        .until(() -> Arrays.stream(starter.getStackTrace())
                                .anyMatch(frame -> frame.getClassName().equals(Interrupts.class.getName())));
            }
            return throwaways.getLast();
        };
        try (RaftNode _ = node(config(""), new Sum())
                .warmUp(WarmUp.of(machines, COMMANDS))
                .start()) {
            assertThat(Thread.interrupted()).isTrue();
            assertThat(throwaways).hasSize(1);
            assertThat(scratch).isEmptyDirectory();
        }
    }

    @Test
    void aFailingStateMachineDoesNotKeepAHostDown() {
        RaftHost.Builder builder = RaftHost.builder(config(""))
                .journal(ChronicleJournal::open)
                .transport(AeronTransport::open)
                .stateMachines(_ -> new Sum())
                .warmUp(WarmUp.of(Failing::new, COMMANDS));
        try (RaftHost host = builder.start()) {
            assertThat(host.groups().join()).isEmpty();
        }
        assertWarned("a bug");
        assertThat(scratch).isEmptyDirectory();
    }

    @Test
    void aFailingCallerDoesNotKeepANodeDown() {
        RuntimeException bug = new ArithmeticException("a bug");
        WarmUp warmUp = WarmUp.of(Sum::new, COMMANDS).withCaller(_ -> {
            throw bug;
        });
        assertStartsAndWarns(node(config(""), new Sum()).warmUp(warmUp), "a bug");
    }

    @Test
    void aFailingStateMachineDoesNotKeepANodeDown() {
        assertStartsAndWarns(node(config(""), new Sum()).warmUp(WarmUp.of(Failing::new, COMMANDS)), "a bug");
    }

    @Test
    void anUnusableDirectoryDoesNotKeepANodeDown() {
        assertStartsAndWarns(
                node(config("balsa.warm-up.directory = \"%s/none\"".formatted(scratch)), new Sum()),
                "balsa.warm-up.directory");
    }

    @Test
    void aSampleThatIsTooLongDoesNotKeepANodeDown() {
        assertStartsAndWarns(
                node(config(""), new Sum()).warmUp(WarmUp.of(Sum::new, List.of(new byte[2 << 20]))),
                "use shorter samples");
    }

    private void assertStartsAndWarns(RaftNode.Builder builder, String cause) {
        try (RaftNode node = builder.start()) {
            assertThat(add(node)).isOne();
        }
        assertWarned(cause);
        assertThat(scratch).isEmptyDirectory();
    }

    private void assertWarned(String cause) {
        assertThat(lines.list)
                .anySatisfy(line -> assertThat(line.getFormattedMessage()).contains("the warm-up failed", cause));
    }

    @Test
    void mistakesAreNamed() {
        Sum real = new Sum();
        assertThatThrownBy(node(config(""), real).warmUp(WarmUp.of(() -> real, COMMANDS))::start)
                .hasMessageContaining("a new state machine at each call");

        assertThatThrownBy(() -> WarmUp.of(Sum::new, List.of())).hasMessageContaining("at least one sample");
        assertThatThrownBy(() -> RaftClient.builder(List.of()).warmUp(Duration.ofSeconds(-1)))
                .hasMessageContaining("between zero and an hour");
        assertThat(real.calls).hasValue(0);
        assertThat(scratch).isEmptyDirectory();
    }

    /** Ends the warm-up when the condition holds and a typed command of the remote client has been applied. */
    private WarmUp until(BooleanSupplier condition) {
        Supplier<Sum> machines = () -> {
            throwaways.add(new Sum());
            return throwaways.getLast();
        };
        return WarmUp.of(machines, COMMANDS)
                .withQueries(List.of(PROTOCOL.encodeQuery(new Get())))
                .withCaller(cluster -> {
                    if (cluster instanceof RaftClient
                            && add(cluster) > 0
                            && cluster.members().join() instanceof ClusterOutcome.Done done) {
                        throwawayMembers.addAll(done.membership().all());
                        if (condition.getAsBoolean() && !hasSeenEnough.getAndSet(true)) {
                            starter.interrupt();
                        }
                    }
                });
    }

    private static long add(ReplicatedStateMachine cluster) {
        return PROTOCOL.client(cluster).submitAndWait(new Add(1), PATIENCE)
                        instanceof TypedOutcome.Applied<Long> applied
                ? applied.result()
                : 0;
    }

    private void assertNothingIsLeft() {
        assertThat(scratch).isEmptyDirectory();
        assertThat(throwawayMembers).isNotEmpty();
        Awaitility.await().pollInSameThread().atMost(PATIENCE).untilAsserted(() -> {
            assertThat(throwawayMembers)
                    .allSatisfy(member -> assertThatCode(() -> new DatagramSocket(new InetSocketAddress(
                                            "127.0.0.1",
                                            Address.parse(member.address()).port()))
                                    .close())
                            .doesNotThrowAnyException());
            // The JDK and Chronicle start a few threads once in a process, which the real node needs too.
            assertThat(Thread.getAllStackTraces().keySet())
                    .filteredOn(thread -> !threadsBefore.contains(thread))
                    .extracting(Thread::getName)
                    .noneMatch(name -> name.contains("balsa") || name.contains("aeron"));
        });
    }

    private static RaftNode.Builder node(BalsaConfig config, StateMachine real) {
        return RaftNode.builder(config)
                .journal(ChronicleJournal::open)
                .transport(AeronTransport::open)
                .stateMachine(real);
    }

    private BalsaConfig withoutWarmUp() {
        return BalsaConfig.parse("""
            balsa.cluster { name = real, members = [{ id = 1, address = "127.0.0.1:%d" }] }
            balsa.node.id = 1
            balsa.admin { enabled = false, port = 710${balsa.node.id} } # no port with a throwaway member's id
            balsa.journal { directory = "%s/data", reserve-size = 4MiB }
            balsa.limits.submit-timeout = 1m
            """.formatted(port, directory), "warm-up");
    }

    private BalsaConfig config(String settings) {
        return withoutWarmUp()
                .with("balsa.warm-up { duration = 2m, directory = \"%s\" }%n%s".formatted(scratch, settings));
    }

    private String tls() throws IOException {
        CertificateFiles files = new CertificateFiles(directory, directory);
        CertificateName holder = new CertificateName.Member("real", 1);
        files.issue(List.of(new CertificateFiles.Request(holder, List.of())), Duration.ofDays(1), Duration.ofDays(2));
        // The throwaway members have these ids too.
        return files.settings(holder, "require") + "balsa.security.denied = [member-2, member-3]\n";
    }
}
