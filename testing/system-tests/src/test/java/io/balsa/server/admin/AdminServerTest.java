package io.balsa.server.admin;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.cli.client.RedisClient;
import io.balsa.cli.process.FreePorts;
import io.balsa.config.BalsaConfig;
import io.balsa.server.node.RunningNode;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.json.JsonMapper;

/** What monitoring gets of a node. */
class AdminServerTest {
    private static final Duration PATIENCE = Duration.ofSeconds(60);
    private static final Pattern FAMILY = Pattern.compile("(?m)^# TYPE (balsa_\\w+) ");
    private static final Pattern SAMPLE = Pattern.compile("(?m)^(\\w+)[{ ]");
    private static final Pattern USED = Pattern.compile("\\b((?:balsa|jvm|process)_\\w+)");
    private static final Path MONITORING = Path.of(System.getProperty("repository.root"), "addons/admin/monitoring");
    private static final Pattern DOCUMENTED = Pattern.compile("`(balsa_\\w+)[`{]");

    @TempDir
    private Path folder;

    private RunningNode node;

    @BeforeEach
    void start() throws IOException {
        node = RunningNode.start(BalsaConfig.parse(
                """
                balsa.cluster { name = test, members = [{ id = 1, address = "127.0.0.1:%d" }] }
                balsa.node.id = 1
                balsa.journal.directory = "%s"
                balsa.transport.driver.directory = "%s"
                balsa.server.port = 0
                """.formatted(FreePorts.udp(1).getFirst(), folder.resolve("data"), folder.resolve("driver")), "test"));
        Awaitility.await().atMost(PATIENCE).until(() -> get("/readyz").startsWith("HTTP/1.1 200"));
    }

    @AfterEach
    void stop() {
        node.close();
    }

    @Test
    void theNumbersOfANodeAreThere() throws IOException {
        get("/metrics");
        try (RedisClient client = new RedisClient(node.address(), PATIENCE)) {
            assertThat(client.call("SET", "k", "v")).isEqualTo("OK");
        }
        assertThat(get("/metrics"))
                .contains("text/plain; version=0.0.4")
                .containsPattern("(?m)^balsa_leader 1.0$")
                .containsPattern("(?m)^balsa_command_stage_seconds_bucket\\{stage=\"answered\",le=\"\\+Inf\"} [1-9]")
                .containsPattern("(?m)^balsa_journal_sync_seconds_count [1-9]")
                .containsPattern("(?m)^balsa_redis_keys 1.0$")
                .containsPattern("(?m)^jvm_memory_used_bytes\\{")
                .containsPattern("(?m)^process_files_open_files ");
    }

    @Test
    void aNodeThatLivesAndLeadsSaysSo() throws IOException {
        assertThat(get("/livez")).startsWith("HTTP/1.1 200").endsWith("\r\n\r\nok\n");
        assertThat(get("/readyz")).endsWith("\r\n\r\nok\n");
    }

    @Test
    void whatIsNotMeantForThisPortIsRefused() throws IOException {
        assertThat(get("/")).startsWith("HTTP/1.1 404").contains("/metrics, /livez and /readyz");
        assertThat(ask("POST /metrics", "127.0.0.1")).startsWith("HTTP/1.1 405");
        assertThat(ask("GET /metrics", "page.example"))
                .startsWith("HTTP/1.1 403")
                .doesNotContain("balsa_");
        assertThat(ask("GET /metrics", "127.0.0.1\r\nOrigin: http://page.example"))
                .startsWith("HTTP/1.1 403");
    }

    @Test
    void everyNameIsInTheManualAndNoOther() throws IOException {
        String manual = Files.readString(Path.of(System.getProperty("repository.root"), "docs", "metrics.md"));
        Set<String> documented = names(DOCUMENTED, manual);
        Set<String> exported = names(FAMILY, get("/metrics"));
        // Only a leader of several knows it, and Micrometer adds the longest time of each histogram.
        exported.add("balsa_member_round_trip_seconds");
        // Only while a cursor holds the log.
        exported.add("balsa_cursor_held_entries");
        // Only while the log is kept for a member.
        exported.add("balsa_log_held_entries");
        // Only while a cursor exists; EmbeddedAdminTest has one.
        exported.add("balsa_cursor_lag_seconds");
        exported.add("balsa_cursor_lag_ratio");
        exported.removeIf(name -> name.endsWith("_seconds_max"));
        assertThat(documented).isEqualTo(exported);
    }

    /** What a node does not export would stay empty, or never warn. */
    @Test
    void dashboardAndAlertsNameOnlyWhatIsExported() throws IOException {
        get("/metrics");
        Set<String> exported = names(SAMPLE, get("/metrics"));
        // Only a leader of several knows it.
        exported.add("balsa_member_round_trip_seconds");
        // Only while a cursor exists; EmbeddedAdminTest has one.
        exported.add("balsa_cursor_lag_seconds");
        exported.add("balsa_cursor_lag_ratio");
        String dashboard = String.join(
                "\n",
                new JsonMapper()
                        .readTree(MONITORING.resolve("grafana.json").toFile())
                        .findValuesAsString("expr"));
        String alerts = Files.readAllLines(MONITORING.resolve("alerts.yml")).stream()
                .filter(line -> line.strip().startsWith("expr:"))
                .collect(Collectors.joining("\n"));
        assertThat(names(USED, dashboard)).hasSizeGreaterThan(20).isSubsetOf(exported);
        assertThat(names(USED, alerts)).hasSizeGreaterThan(8).isSubsetOf(exported);
    }

    @Test
    void prometheusTakesTheAlerts() throws Exception {
        Prometheus.Answer answer = Prometheus.tool(
                null, "check", "rules", MONITORING.resolve("alerts.yml").toString());
        assertThat(answer.output()).contains("SUCCESS");
        assertThat(answer.exitCode()).isZero();
    }

    @Test
    void prometheusFindsNothingToComplainAbout() throws Exception {
        String page = get("/metrics");
        Path metrics = Files.writeString(folder.resolve("metrics"), page.substring(page.indexOf("\r\n\r\n") + 4));
        Prometheus.Answer answer = Prometheus.tool(metrics.toFile(), "check", "metrics");
        assertThat(answer.output()).isEmpty();
        assertThat(answer.exitCode()).isZero();
    }

    private static Set<String> names(Pattern pattern, String text) {
        return pattern.matcher(text)
                .results()
                .map((MatchResult match) -> match.group(1))
                .collect(Collectors.toCollection(TreeSet::new));
    }

    private String get(String path) throws IOException {
        return ask("GET " + path, "127.0.0.1");
    }

    /** In bytes, because Java's own client does not let its user choose a host. */
    private String ask(String request, String host) throws IOException {
        InetSocketAddress address = Objects.requireNonNull(node.adminAddress());
        try (Socket socket = new Socket(address.getAddress(), address.getPort())) {
            socket.setSoTimeout((int) PATIENCE.toMillis());
            String text = request + " HTTP/1.1\r\nHost: " + host + "\r\nConnection: close\r\n\r\n";
            socket.getOutputStream().write(text.getBytes(UTF_8));
            return new String(socket.getInputStream().readAllBytes(), UTF_8);
        }
    }
}
