package io.balsa.server.admin;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.awaitility.Awaitility.await;

import io.balsa.RaftHost;
import io.balsa.RaftNode;
import io.balsa.admin.AdminServer;
import io.balsa.admin.Health;
import io.balsa.api.Command;
import io.balsa.api.CommandFeed;
import io.balsa.api.Effects;
import io.balsa.api.ResultWriter;
import io.balsa.api.StateMachine;
import io.balsa.cli.command.Operator;
import io.balsa.cli.process.FreePorts;
import io.balsa.config.BalsaConfig;
import io.balsa.internal.security.TestCertificates;
import io.balsa.journal.ChronicleJournal;
import io.balsa.testing.BusyScheduler;
import io.balsa.transport.aeron.AeronTransport;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.binder.MeterBinder;
import java.io.IOException;
import java.io.InputStream;
import java.net.HttpURLConnection;
import java.net.Proxy;
import java.net.Socket;
import java.net.SocketException;
import java.net.SocketTimeoutException;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import org.agrona.DirectBuffer;
import org.awaitility.core.ConditionFactory;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The admin port of a node or host in an embedder's program. */
@Timeout(180)
class EmbeddedAdminTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(60);
    private static final byte[] COMMAND = {1};

    private final Scheduler machine = new Scheduler();

    @TempDir
    private Path folder;

    /** Schedules a timer for each command. */
    private static final class Scheduler implements StateMachine {
        volatile CompletableFuture<Boolean> gate = CompletableFuture.completedFuture(true);
        private @Nullable Effects effects;

        @Override
        public void attach(Effects given) {
            effects = given;
        }

        @Override
        public void apply(Command command, ResultWriter result) {
            gate.join();
            Objects.requireNonNull(effects).schedule(command.index(), command.clusterTimeMs() + 3_600_000);
        }

        @Override
        public void query(DirectBuffer query, int offset, int length, ResultWriter result) {}
    }

    @Test
    void aNodeHasProbesAndAllGauges() throws IOException {
        try (RaftNode node = node(tls());
                AdminServer admin = AdminServer.open(
                        node, registry -> Gauge.builder("orders", () -> 7).register(registry))) {
            assertMonitored(admin, node);
            assertThat(value(admin, "orders")).isEqualTo(7);
        }
    }

    @Test
    void aHostHasThemToo() throws IOException {
        try (RaftHost host = RaftHost.builder(config(tls()))
                        .journal(ChronicleJournal::open)
                        .transport(AeronTransport::open)
                        .stateMachines(_ -> machine)
                        .start();
                AdminServer admin = AdminServer.open(host)) {
            host.createGroup("one", "scheduler").join();
            RaftNode replica = host.node("one").join();

            assertMonitored(admin, replica);
            assertThat(Health.of(replica).isReady()).isTrue();
            assertThatIllegalArgumentException()
                    .isThrownBy(() -> AdminServer.open(replica))
                    .withMessageContaining("pass the RaftHost");
        }
    }

    @Test
    void aBusyApplicationFailsNoProbeOfANode() throws Exception {
        try (RaftNode node = node("");
                AdminServer admin = AdminServer.open(node)) {
            assertServedWhileBusy(admin, node);
        }
    }

    @Test
    void aBusyApplicationFailsNoProbeOfAHost() throws Exception {
        try (RaftHost host = RaftHost.builder(config(""))
                        .journal(ChronicleJournal::open)
                        .transport(AeronTransport::open)
                        .stateMachines(_ -> machine)
                        .start();
                AdminServer admin = AdminServer.open(host)) {
            host.createGroup("one", "scheduler").join();
            assertServedWhileBusy(admin, host.node("one").join());
        }
    }

    /** No virtual thread of the JDK's scheduler runs meanwhile, and nothing in the common pool. */
    private static void assertServedWhileBusy(AdminServer admin, RaftNode replica) throws Exception {
        assertThat(replica.submitAndWait(COMMAND, TIMEOUT).isApplied()).isTrue();
        await().atMost(TIMEOUT).until(() -> get(admin, "/readyz").startsWith("200"));
        try (BusyScheduler _ = new BusyScheduler()) {
            assertThat(get(admin, "/livez")).startsWith("200");
            assertThat(get(admin, "/readyz")).startsWith("200");
            assertThat(value(admin, "balsa_timers_pending")).isOne();
        }
    }

    private static void assertMonitored(AdminServer admin, RaftNode replica) throws IOException {
        await().atMost(TIMEOUT).until(() -> get(admin, "/readyz").startsWith("200"));
        String lag = "balsa_cursor_lag_seconds{cursor=\"reader\"}";
        try (CommandFeed feed = replica.tail("reader", 1)) {
            feed.commit(1).join();
            assertThat(value(admin, lag)).isZero();
            replica.submitAndWait(COMMAND, TIMEOUT);
            await().atMost(TIMEOUT).until(() -> value(admin, lag) > 0);
            await().atMost(TIMEOUT).pollInSameThread().until(() -> feed.poll(_ -> {}, Duration.ZERO) > 0);
            feed.commit(feed.position()).join();
            await().atMost(TIMEOUT).until(() -> value(admin, lag) == 0);
        }
        assertThat(value(admin, "balsa_timers_pending")).isOne();
        assertThat(value(admin, "balsa_sessions_open")).isPositive();
        assertThat(value(admin, "balsa_disk_free_bytes")).isPositive();
        assertThat(value(admin, "balsa_disk_free_limit_bytes")).isEqualTo(1024);
        assertThat(value(admin, "balsa_certificate_expiry_timestamp_seconds"))
                .isFinite()
                .isGreaterThan(System.currentTimeMillis() / 1e3);
    }

    @Test
    void aBlockedLoopShowsInTheStatusTheProbesAndTheMetrics() throws IOException {
        try (RaftNode node = node("");
                AdminServer admin = AdminServer.open(node)) {
            Health health = Health.of(node);
            await().atMost(TIMEOUT).until(health::isReady);
            machine.gate = new CompletableFuture<>();
            try {
                node.submit(COMMAND);
                await().atMost(TIMEOUT).until(() -> machine.gate.getNumberOfDependents() > 0);
                CompletableFuture<Boolean> isReady = CompletableFuture.supplyAsync(health::isReady);

                assertThat(node.status().isStalled()).isTrue();
                assertThat(get(admin, "/livez")).startsWith("503").contains("stalled");
                assertThat(value(admin, "balsa_loop_stalled")).isOne();
                assertThat(isReady.join()).isFalse();
            } finally {
                machine.gate.complete(true);
            }
            await().atMost(TIMEOUT).until(health::isReady);
            node.close();
            assertThat(node.status().isStalled()).isFalse();
            assertThat(get(admin, "/livez")).startsWith("503").contains("stopped");
            assertThat(get(admin, "/metrics")).startsWith("200");
        }
    }

    @ParameterizedTest
    @CsvSource({"1, false", "64, false", "4, true"})
    void aBlockedGaugeOrBinderFailsOnlyScrapes(int connections, boolean blocksBinder) throws IOException {
        CompletableFuture<Integer> orders = new CompletableFuture<>();
        MeterBinder meters = registry -> {
            if (blocksBinder) {
                orders.join();
            }
            Gauge.builder("orders", orders::join).register(registry);
        };
        try (RaftNode node = node("balsa.admin { request-timeout = 1h, max-connections = " + connections + " }");
                AdminServer admin = AdminServer.open(node, meters)) {
            abandonScrape(admin);
            await().atMost(TIMEOUT).until(() -> orders.getNumberOfDependents() > 0);
            for (int i = 0; i < connections + 6; i++) {
                abandonScrape(admin);
            }

            ConditionFactory soon = await().atMost(TIMEOUT).ignoreExceptionsInstanceOf(IOException.class);
            soon.until(() -> get(admin, "/livez").startsWith("200"));
            soon.until(() -> get(admin, "/readyz").startsWith("200"));

            orders.complete(7);
            soon.untilAsserted(() -> assertThat(value(admin, "orders")).isEqualTo(7));
        } finally {
            orders.complete(0);
        }
    }

    /** Gives up after a moment, as Prometheus does at its timeout. */
    private static void abandonScrape(AdminServer admin) throws IOException {
        try (Socket socket = new Socket()) {
            socket.connect(Objects.requireNonNull(admin.address()));
            socket.setSoTimeout(10);
            socket.getOutputStream().write("GET /metrics HTTP/1.1\r\n\r\n".getBytes(StandardCharsets.UTF_8));
            assertThat(socket.getInputStream().readAllBytes()).asString().doesNotContain("200 OK");
        } catch (SocketTimeoutException | SocketException unanswered) {
            // The port may also close a connection to make room.
        }
    }

    @Test
    void aDisabledPortIsNotOpened() throws IOException {
        try (RaftNode node = node("balsa.admin.enabled = false");
                AdminServer admin = AdminServer.open(node)) {
            assertThat(admin.address()).isNull();
        }
    }

    @Test
    void theDoctorReportsOnlyThePortsThatTheNodeHas() throws IOException {
        int port = FreePorts.tcp(1).getFirst();
        Callable<String> doctor = () ->
                Operator.run("doctor", "--config", folder.resolve("node.conf").toString());
        try (RaftNode node = node("balsa.admin.port = " + port)) {
            assertThat(await().atMost(TIMEOUT).until(doctor, text -> text.contains("nothing listens at")))
                    .contains("AdminServer.open")
                    .doesNotContain("Redis", "balsa.server");
            try (AdminServer admin = AdminServer.open(node)) {
                await().atMost(TIMEOUT)
                        .until(doctor, text -> text.matches("(?s).*admin port +\\S+ is in use by this node.*"));
            }
        }
    }

    private String tls() {
        return new TestCertificates(folder, "test").member(1).hocon("prefer");
    }

    private RaftNode node(String settings) throws IOException {
        return RaftNode.builder(config(settings))
                .journal(ChronicleJournal::open)
                .transport(AeronTransport::open)
                .stateMachine(machine)
                .start();
    }

    private BalsaConfig config(String settings) throws IOException {
        return BalsaConfig.load(Files.writeString(
                folder.resolve("node.conf"), """
                    balsa.cluster { name = test, members = [{ id = 1, address = "127.0.0.1:%d" }] }
                    balsa { node.id = 1, snapshots.min-free-space = 1KiB, limits.submit-timeout = 60s }
                    """.formatted(FreePorts.udp(1).getFirst()) + settings));
    }

    private static double value(AdminServer admin, String name) throws IOException {
        return get(admin, "/metrics")
                .lines()
                .filter(line -> line.startsWith(name + " "))
                .mapToDouble(line -> Double.parseDouble(line.substring(name.length())))
                .findFirst()
                .orElseThrow(() -> new AssertionError(name + " is not exported"));
    }

    /** The status code, and the body from the second line on. */
    private static String get(AdminServer admin, String path) throws IOException {
        URI uri = URI.create(
                "http://127.0.0.1:" + Objects.requireNonNull(admin.address()).getPort() + path);
        HttpURLConnection http = (HttpURLConnection) uri.toURL().openConnection(Proxy.NO_PROXY);
        http.setReadTimeout((int) TIMEOUT.toMillis());
        try (InputStream body = http.getResponseCode() == 200 ? http.getInputStream() : http.getErrorStream()) {
            return http.getResponseCode() + "\n" + new String(body.readAllBytes(), StandardCharsets.UTF_8);
        }
    }
}
