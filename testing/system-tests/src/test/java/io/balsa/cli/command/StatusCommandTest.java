package io.balsa.cli.command;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.cli.client.RedisClient;
import io.balsa.cli.process.FreePorts;
import io.balsa.cli.survey.ClusterReport;
import io.balsa.cli.survey.MemberReport;
import io.balsa.harness.Program;
import io.balsa.harness.TestDisk;
import io.balsa.server.cluster.LocalCluster;
import io.balsa.server.cluster.NodeProcess;
import io.balsa.server.cluster.TestNodes;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import picocli.CommandLine;
import tools.jackson.databind.json.JsonMapper;

/** What an operator is told of a cluster of real processes while one thing after the other goes wrong. */
class StatusCommandTest {
    private static final Duration PATIENCE = Duration.ofSeconds(60);
    /** Log is given back soon, and a member that needs a snapshot gets it slowly. */
    private static final String SETTINGS = """
        balsa.journal { segment-size = 8MiB, max-record-length = 2MiB }
        balsa.snapshots { min-free-space = 0 B, min-log-bytes = 1MiB, log-to-state-percent = 0, transfer-rate = 64KiB }
        """;

    private static final int KEYS = 24_000;
    private static final String VALUE = "v".repeat(1000);

    private record Answer(int exitCode, String out, String err) {}

    @Tag("thorough")
    @Test
    void eachMemberIsToldWhatItLacks() throws Exception {
        try (LocalCluster cluster = LocalCluster.create("balsa-status", 3, SETTINGS, TestNodes.FLAGS)) {
            cluster.startAll();
            NodeProcess leader = cluster.awaitLeader(PATIENCE);
            Path file = cluster.folder().resolve("node" + leader.id() + ".conf");
            await(file, ClusterReport::isWell);
            Answer well = run("status", "--config", file.toString());
            assertThat(well.out).startsWith("node " + leader.id() + " leads in term ");
            assertThat(well.exitCode).isZero();
            assertThatTopHasRates(file);

            NodeProcess follower = cluster.node(leader.id() % 3 + 1);
            follower.kill();
            assertThat(report(file).members().get(follower.id() - 1).note())
                    .as("at once, while the leader still counts it as answering")
                    .startsWith("does not answer")
                    .doesNotContain("is connected");
            await(file, follower, "does not answer: it is down");
            assertThat(run("status", "--config", file.toString()).exitCode).isOne();

            write(leader);
            follower.start();
            await(file, follower, "it is receiving a snapshot");

            follower.kill();
            delete(cluster.folder().resolve("node" + follower.id()));
            follower.start();
            await(file, follower, "is rejected by the cluster: its data directory was replaced");

            cluster.node(follower.id() % 3 + 1).kill();
            ClusterReport alone = await(file, report -> report.leader() == 0);
            assertThat(alone.summary()).startsWith("there is no leader");
            assertThat(run("top", "--config", file.toString(), "--count", "1").out)
                    .startsWith("there is no leader");
        }
    }

    private static void assertThatTopHasRates(Path file) {
        assertThat(run("top", "--config", file.toString(), "--count", "2").out)
                .contains("entries/s", "leader", "follower");

        assertThat(run("top", "--config", file.toString(), "--count", "2", "--output", "json")
                        .out
                        .lines())
                .satisfiesExactly(
                        first -> assertThat(first).contains("\"entriesPerSecond\":-1"),
                        second -> assertThat(second).contains("\"entriesPerSecond\":0"));
    }

    @Test
    void whoAsksANodeThatDoesNotRunIsToldWhatToDo() throws Exception {
        try (LocalCluster cluster = LocalCluster.create("balsa-status", 2, "", List.of())) {
            Answer nobody = run(
                    "status", "--config", cluster.folder().resolve("node1.conf").toString());
            assertThat(nobody.err).contains(": no answer", "Check that the nodes are running");
            assertThat(nobody.exitCode).isOne();
        }
    }

    @Tag("thorough")
    @ParameterizedTest
    @ValueSource(strings = {"status", "top --count 1"})
    void fullDisksAreNamedWhenNoNodeAnswers(String command, @TempDir Path folder) throws Exception {
        Path data = TestDisk.inMemory(folder.resolve("data"), 1).path();
        Path file = Files.writeString(folder.resolve("node.conf"), alone("test"));
        assertThat(Program.balsa(command.split(" "), "--config", file).run(1))
                .contains("127.0.0.1:1: no answer; only 1 MiB are left on the disk of " + data);
    }

    @Test
    void filesOfTwoClustersAreRefused(@TempDir Path folder) throws IOException {
        Path first = Files.writeString(folder.resolve("a.conf"), alone("red"));
        Path second = Files.writeString(folder.resolve("b.conf"), alone("blue"));
        Answer answer = run("status", "--config", first.toString(), second.toString());
        assertThat(answer.err).contains("a.conf is of the cluster red", "b.conf of blue");
        assertThat(answer.exitCode).isEqualTo(2);
    }

    private static String alone(String cluster) throws IOException {
        return """
            balsa.cluster { name = %s, members = [{ id = 1, address = "127.0.0.1:1" }] }
            balsa { node.id = 1, journal.directory = data, server.port = %d }
            """.formatted(cluster, FreePorts.tcp(1).getFirst());
    }

    private static void write(NodeProcess node) throws IOException {
        try (RedisClient client = node.connect(PATIENCE)) {
            for (int i = 0; i < KEYS; i++) {
                client.send("SET", "k" + i, VALUE);
                if (i % 1000 == 999) {
                    client.flush();
                    for (int answer = 0; answer < 1000; answer++) {
                        assertThat(client.receive()).isEqualTo("OK");
                    }
                }
            }
        }
    }

    private static void delete(Path folder) throws IOException {
        try (Stream<Path> paths = Files.walk(folder)) {
            for (Path path : paths.sorted((a, b) -> b.compareTo(a)).toList()) {
                Files.delete(path);
            }
        }
    }

    private static void await(Path file, NodeProcess member, String note) {
        await(
                file,
                report -> report.members().stream()
                        .filter(one -> one.id() == member.id())
                        .map(MemberReport::note)
                        .anyMatch(text -> text.contains(note)));
    }

    private static ClusterReport await(Path file, Predicate<ClusterReport> condition) {
        return Awaitility.await().atMost(PATIENCE).until(() -> report(file), condition);
    }

    private static ClusterReport report(Path file) {
        String json = run("status", "--config", file.toString(), "--output", "json").out;
        return new JsonMapper().readValue(json, ClusterReport.class);
    }

    private static Answer run(String... arguments) {
        StringWriter out = new StringWriter();
        StringWriter err = new StringWriter();
        CommandLine line = RootCommand.commandLine();
        line.setOut(new PrintWriter(out, true));
        line.setErr(new PrintWriter(err, true));
        int exitCode = line.execute(arguments);
        return new Answer(exitCode, out.toString(), err.toString());
    }
}
