package io.balsa.cli.command;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.RaftClient;
import io.balsa.api.Outcome;
import io.balsa.cli.command.TwoSites.Site;
import io.balsa.cli.process.FreePorts;
import io.balsa.config.SecurityConfig;
import io.balsa.internal.security.Credentials;
import io.balsa.redis.store.Operation;
import io.balsa.redis.store.RequestEncoder;
import io.balsa.server.cluster.LocalCluster;
import io.balsa.server.cluster.NodeProcess;
import io.balsa.server.cluster.TestNodes;
import io.balsa.transport.aeron.AeronClientTransport;
import io.balsa.transport.aeron.AeronConfig;
import java.io.IOException;
import java.io.StringWriter;
import java.net.Socket;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Semaphore;
import java.util.concurrent.locks.LockSupport;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;

/** A planned switch of sites, on processes with TLS that are 50 ms apart, and under load. */
@Tag("thorough")
@Timeout(900)
@EnabledOnOs(OS.LINUX)
class SiteSwitchProcessesTest {
    private static final Duration PATIENCE = Duration.ofSeconds(180);
    /** The members purge their logs all the time, so that one that began anew would need a snapshot. */
    private static final String SETTINGS = """
        balsa.raft { election-timeout = 3s, heartbeat-interval = 300ms, learner-silence-limit = 1m }
        balsa.loop { park-max = 10ms, park-idle = 50ms }
        balsa.transport.handshakes.timeout = 1m
        balsa.journal { segment-size = 256KiB, max-record-length = 64KiB }
        balsa.limits.max-command-length = 16KiB
        balsa.snapshots { min-log-bytes = 256KiB, min-free-space = 0 }
        """;

    private static final String KEY = "count".repeat(50);
    private static final int IN_FLIGHT = 64;
    private static final List<Integer> FIRST = List.of(1, 2, 3);
    private static final List<Integer> STANDBY = List.of(4, 5, 6);

    private final LocalCluster cluster = LocalCluster.create("switch", 3, SETTINGS, TestNodes.FLAGS, true);
    private final TwoSites sites = new TwoSites();
    private final List<Integer> ports = FreePorts.udp(6);
    private final Queue<Outcome> outcomes = new ConcurrentLinkedQueue<>();
    private final Queue<RaftClient.LostResults> losses = new ConcurrentLinkedQueue<>();
    private volatile boolean isLoading = true;

    SiteSwitchProcessesTest() throws IOException {}

    @AfterEach
    void end() {
        isLoading = false;
        cluster.close();
        sites.close();
    }

    @Test
    void theSitesAreSwitchedThereAndBackThreeTimes() throws Exception {
        startSites();
        try (RaftClient client = connect()) {
            Thread load = Thread.ofPlatform().daemon().start(() -> load(client));
            awaitWrites();
            for (int round = 0; round < 3; round++) {
                switchTo(STANDBY, FIRST);
                switchTo(FIRST, STANDBY);
            }
            assertThat(run(0, "member demote 3")).contains("3     learner").containsPattern("[12] +leader");
            awaitWrites();
            isLoading = false;
            load.join();
        }

        assertThat(outcomes).allMatch(Outcome::isApplied);
        assertThat(losses).isEmpty();
        cluster.awaitEqualState(PATIENCE);
        assertThat(Operator.call(Objects.requireNonNull(cluster.leader()), "GET", KEY))
                .isEqualTo(Integer.toString(outcomes.size()));
        for (NodeProcess node : cluster.nodes()) {
            assertThat(metric(node.id(), "balsa_snapshots_installed_total", "")).isZero();
            assertThat(Objects.requireNonNull(node.info()).number("first_index"))
                    .isGreaterThan(1);
        }
    }

    private void switchTo(List<Integer> voters, List<Integer> learners) throws Exception {
        String command = "member switch " + voters.stream().map(String::valueOf).collect(Collectors.joining(" "));
        String table = run(0, command);
        voters.forEach(id -> assertThat(table).containsPattern(id + " +(voter|leader)"));
        learners.forEach(id -> assertThat(table).containsPattern(id + " +learner"));
        assertThat(table).contains("leader");
        awaitWrites();
        cluster.await("a leader", PATIENCE, () -> cluster.leader() != null);
        int leader = Objects.requireNonNull(cluster.leader()).id();
        assertThat(metric(leader, "balsa_member_round_trip_seconds", "member=\"" + learners.getFirst() + "\""))
                .isGreaterThan(TwoSites.DELAY_MS / 1e3);
    }

    private void startSites() throws IOException {
        for (int i = 0; i < ports.size(); i++) {
            sites.add(ports.get(i), i < FIRST.size() ? Site.FIRST : Site.STANDBY);
        }
        sites.start();
        for (int i = 0; i < STANDBY.size(); i++) {
            cluster.addNode();
        }
        String founders = FIRST.stream()
                .map(id -> "{ id = %d, address = \"%s\" }".formatted(id, address(id)))
                .collect(Collectors.joining(", ", "balsa.cluster.members = [", "]\n"));
        for (NodeProcess node : cluster.nodes()) {
            Path file = Path.of(Operator.file(cluster, node.id()));
            Site site = FIRST.contains(node.id()) ? Site.FIRST : Site.STANDBY;
            Files.writeString(
                    file,
                    Files.readString(file) + founders + site.settings() + "balsa.node.address = \"" + address(node.id())
                            + "\"\n");
            node.start();
        }
        cluster.await(
                "all nodes",
                PATIENCE,
                () -> cluster.leader() != null && cluster.nodes().stream().allMatch(node -> node.info() != null));
        run(0, "member add --learner 4=" + address(4) + " 5=" + address(5) + " 6=" + address(6));
    }

    private RaftClient connect() throws IOException {
        AeronConfig defaults = AeronConfig.defaults();
        AeronConfig config =
                new AeronConfig(defaults.driver(), defaults.udp(), defaults.links(), defaults.handshakes(), security());
        return RaftClient.builder(List.of(address(1), address(4)))
                .cluster(cluster.name())
                .transport(() -> AeronClientTransport.open(config))
                .submitTimeout(PATIENCE)
                .sessionTimeout(PATIENCE)
                .onLostResults(losses::add)
                .start();
    }

    private void load(RaftClient client) {
        byte[] increment = new RequestEncoder()
                .begin(Operation.ADD)
                .putLong(1)
                .putBlob(KEY.getBytes(StandardCharsets.US_ASCII))
                .toByteArray();
        Semaphore window = new Semaphore(IN_FLIGHT);
        while (isLoading) {
            window.acquireUninterruptibly();
            var unused = client.submit(increment).thenAccept(outcome -> {
                outcomes.add(outcome);
                window.release();
            });
            LockSupport.parkNanos(Duration.ofMillis(5).toNanos());
        }
        window.acquireUninterruptibly(IN_FLIGHT);
    }

    private void awaitWrites() throws IOException {
        int before = outcomes.size();
        cluster.await("more writes", PATIENCE, () -> outcomes.size() > before + 2 * IN_FLIGHT);
    }

    /** A member's certificate also serves a client. */
    private SecurityConfig security() throws IOException {
        return AeronConfig.of(Files.readString(Path.of(Operator.file(cluster, 1))))
                .security();
    }

    private double metric(int id, String name, String label) throws IOException {
        URI uri = cluster.metrics(id);
        try (Socket socket =
                Credentials.load(security()).context().getSocketFactory().createSocket(uri.getHost(), uri.getPort())) {
            String request = "GET /metrics HTTP/1.1\r\nHost: " + uri.getAuthority() + "\r\nConnection: close\r\n\r\n";
            socket.getOutputStream().write(request.getBytes(StandardCharsets.US_ASCII));
            String text = new String(socket.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
            Matcher value = Pattern.compile("(?m)^" + name + "\\S*" + label + "\\S* (\\S+)")
                    .matcher(text);
            assertThat(value.find()).as("%s in %s", name, text).isTrue();
            return Double.parseDouble(value.group(1));
        }
    }

    private String address(int id) {
        return TwoSites.HOST + ":" + ports.get(id - 1);
    }

    private String run(int exitCode, String command) {
        String[] arguments = Stream.concat(
                        Stream.of(command.split(" ")),
                        Stream.of("--config", Operator.file(cluster, 1), "--timeout", "" + PATIENCE.toSeconds()))
                .toArray(String[]::new);
        StringWriter out = new StringWriter();
        assertThat(Operator.execute(out, arguments))
                .as(() -> command + ": " + out
                        + cluster.nodes().stream().map(NodeProcess::logTail).collect(Collectors.joining("\n\n")))
                .isEqualTo(exitCode);
        return out.toString();
    }
}
