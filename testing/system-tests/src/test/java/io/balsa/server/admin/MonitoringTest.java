package io.balsa.server.admin;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.RaftClient;
import io.balsa.api.CommandFeed;
import io.balsa.api.Member;
import io.balsa.cli.client.RedisClient;
import io.balsa.cli.command.Operator;
import io.balsa.config.BalsaConfig;
import io.balsa.config.ClusterConfig;
import io.balsa.harness.Program;
import io.balsa.server.cluster.LocalCluster;
import io.balsa.server.cluster.NodeProcess;
import io.balsa.server.cluster.TestNodes;
import io.balsa.transport.aeron.AeronClientTransport;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** Dashboard and alerts in a real Prometheus. */
@Tag("thorough")
class MonitoringTest {
    private static final Duration PATIENCE = Duration.ofSeconds(60);
    private static final Path ROOT = Path.of(System.getProperty("repository.root"));
    private static final Path ALERTS = ROOT.resolve("addons/admin/monitoring/alerts.yml");
    /** The last comparison of an alert is what it waits for. */
    private static final Pattern CONDITION = Pattern.compile("(.* [<>]) (.*)");

    @TempDir
    private Path folder;

    @Test
    void alertsWakeSomebodyUpWhenTheyShould() throws Exception {
        Prometheus.Answer answer = Prometheus.tool(
                null,
                "test",
                "rules",
                ROOT.resolve("testing/system-tests/src/test/resources/alerts-test.yml")
                        .toString());
        assertThat(answer.output()).contains("SUCCESS").doesNotContain("FAILED");
        assertThat(answer.exitCode()).isZero();
    }

    @Test
    void everyPanelAndEveryAlertGetsDataFromARunningCluster() throws Exception {
        Program.assumeInstalled("prometheus");
        try (LocalCluster cluster = LocalCluster.create("balsa-monitored", 3, "", TestNodes.FLAGS)) {
            cluster.startAll();
            List<String> targets = cluster.nodes().stream()
                    .map(node -> cluster.metrics(node.id()).getAuthority())
                    .toList();
            try (Prometheus prometheus = Prometheus.start(folder, ALERTS, targets)) {
                NodeProcess leader = cluster.awaitLeader(PATIENCE);
                openBackupCursor(
                        BalsaConfig.load(Path.of(Operator.file(cluster, 1))).cluster());
                List<String> open = expressions();
                assertThat(open).hasSizeGreaterThan(30);
                Awaitility.await().atMost(PATIENCE).untilAsserted(() -> {
                    work(leader);
                    open.removeIf(prometheus::hasData);
                    assertThat(open).as("expressions without data").isEmpty();
                });
                Awaitility.await()
                        .atMost(PATIENCE)
                        .untilAsserted(() -> assertThat(prometheus.get("rules").findValuesAsString("health"))
                                .isNotEmpty()
                                .containsOnly("ok"));
            }
        }
    }

    private static void openBackupCursor(ClusterConfig cluster) {
        List<String> addresses =
                cluster.initialMembers().all().stream().map(Member::address).toList();
        try (RaftClient client = RaftClient.builder(addresses)
                        .cluster(cluster.name())
                        .transport(AeronClientTransport::open)
                        .start();
                CommandFeed feed = client.tail("backup-1", 1)) {
            feed.commit(1).join();
        }
    }

    private static void work(NodeProcess node) throws IOException {
        try (RedisClient client = node.connect(PATIENCE)) {
            for (int i = 0; i < 20; i++) {
                assertThat(client.call("SET", "k", "" + i)).isEqualTo("OK");
                assertThat(client.call("GET", "k")).isEqualTo("" + i);
            }
        }
    }

    /** Those of the panels, and those of the alerts as numbers: a condition that does not hold has no data. */
    private static List<String> expressions() throws IOException {
        List<String> expressions = new ArrayList<>();
        JsonNode dashboard = new JsonMapper()
                .readTree(ROOT.resolve("addons/admin/monitoring/grafana.json").toFile());
        for (String panel : dashboard.findValuesAsString("expr")) {
            expressions.add(panel.replace("$job", ".*").replace("$__rate_interval", "10s"));
        }
        for (String line : Files.readAllLines(ALERTS)) {
            if (line.strip().startsWith("expr: ")) {
                String alert = line.strip().substring("expr: ".length());
                assertThat(alert).matches(CONDITION);
                expressions.add(CONDITION.matcher(alert).replaceFirst("$1 bool $2"));
            }
        }
        return expressions;
    }
}
