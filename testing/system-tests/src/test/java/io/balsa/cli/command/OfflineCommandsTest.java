package io.balsa.cli.command;

import static io.balsa.cli.command.Operator.call;
import static io.balsa.cli.command.Operator.file;
import static io.balsa.cli.command.Operator.run;
import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.cli.client.RedisClient;
import io.balsa.cli.survey.NodeInfo;
import io.balsa.server.cluster.LocalCluster;
import io.balsa.server.cluster.NodeProcess;
import io.balsa.server.cluster.TestNodes;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The procedures of {@code docs/recovery.md} and {@code docs/backup.md}, with real node processes. */
class OfflineCommandsTest {
    private static final Duration PATIENCE = Duration.ofSeconds(60);
    private static final List<String> FLAGS = TestNodes.FLAGS;
    private static final int KEYS = 500;

    @TempDir
    private Path folder;

    @Tag("thorough")
    @Test
    void aSurvivorOfALostMajorityServesWhatItHas() throws Exception {
        try (LocalCluster cluster = LocalCluster.create("balsa-survivor", 3, "", FLAGS)) {
            cluster.startAll();
            NodeProcess leader = cluster.awaitLeader(PATIENCE);
            fill(leader);
            cluster.awaitEqualState(PATIENCE);
            for (NodeProcess node : cluster.nodes()) {
                node.kill();
            }
            String file = file(cluster, 2);
            assertThat(run("recover", "--config", file)).contains("(last of term ", "nothing was changed");
            assertThat(run("recover", "--config", file, "--yes"))
                    .contains("node 2 is a cluster of its own", "node2.before-recovery");
            assertThat(run(
                            "journal",
                            "verify",
                            cluster.folder().resolve("node2.before-recovery").toString()))
                    .contains("sound: ");

            cluster.node(2).start();
            cluster.await("node 2 to lead", PATIENCE, () -> cluster.leader() == cluster.node(2));

            assertFull(cluster.node(2));
            fill(cluster.node(2));
        }
    }

    @Tag("thorough")
    @Test
    void twoSurvivorsOfFiveGoOnWithTheBetterLog() throws Exception {
        try (LocalCluster cluster = LocalCluster.create("balsa-survivors", 5, "", FLAGS)) {
            cluster.startAll();
            cluster.awaitLeader(PATIENCE);
            cluster.awaitEqualState(PATIENCE);
            cluster.node(1).kill();
            fill(leaderOfThoseThatRun(cluster));
            cluster.await("node 2 to have it all", PATIENCE, () -> hasAllKeys(cluster.node(2)));
            for (NodeProcess node : cluster.nodes()) {
                node.kill();
            }
            String one = wordOf(file(cluster, 1));
            String two = wordOf(file(cluster, 2));
            assertThat(run("recover", "--config", file(cluster, 1), "--survivors", two, "--yes"))
                    .contains("node 1 is not among the survivors");
            assertThat(run("recover", "--config", file(cluster, 1), "--survivors", one, two + "0", "--yes"))
                    .contains("names no survivor of balsa-survivors");
            assertThat(run("recover", "--config", file(cluster, 1), "--survivors", one, two))
                    .contains("the nodes [1, 2] continue with the log of node 2", "nothing was changed");
            assertThat(wordOf(file(cluster, 1))).isEqualTo(one);
            for (int id : new int[] {2, 1, 1}) {
                String said = run("recover", "--config", file(cluster, id), "--survivors", one, two, "--yes");
                assertThat(said).contains("node " + id + " is ready for recovery ");
                String copy = said.substring(said.lastIndexOf(" is in ") + 7).strip();
                assertThat(run("journal", "verify", copy)).contains("sound: ");
            }

            cluster.node(1).start();
            cluster.node(2).start();
            NodeProcess leader = leaderOfThoseThatRun(cluster);

            assertFull(leader);
            fill(leader);
            cluster.await("node 1 to have it all", PATIENCE, () -> hasAllKeys(cluster.node(1)));
            assertThat(run("member", "list", "--config", file(cluster, 1)).lines())
                    .hasSize(4);
        }
    }

    private static NodeProcess leaderOfThoseThatRun(LocalCluster cluster) throws IOException {
        cluster.await("a leader", PATIENCE, () -> cluster.leader() != null);
        NodeProcess leader = cluster.leader();
        return leader == null ? leaderOfThoseThatRun(cluster) : leader;
    }

    private static String wordOf(String file) {
        return run("recover", "--config", file).replaceFirst("(?s).*several survivors it is (\\S+).*", "$1");
    }

    @Tag("thorough")
    @Test
    void aNewClusterBeginsWithABackupOfARunningOne() throws Exception {
        Path backup = folder.resolve("balsa.backup");
        try (LocalCluster cluster = LocalCluster.create("balsa-old", 3, "", FLAGS)) {
            cluster.startAll();
            NodeProcess leader = cluster.awaitLeader(PATIENCE);
            fill(leader);
            call(leader, "SET", "late", "value", "EX", "5");
            call(leader, "BGSAVE");
            cluster.await("a snapshot", PATIENCE, () -> hasSnapshot(leader));
            String directory = cluster.folder().resolve("node" + leader.id()).toString();
            assertThat(run("backup", directory, backup.toString())).contains("has the state up to index ");
        }
        try (LocalCluster cluster = LocalCluster.create("balsa-new", 3, "", FLAGS)) {
            for (int id = 1; id <= 3; id++) {
                String file = file(cluster, id);
                assertThat(run("restore", backup.toString(), "--config", file))
                        .contains("node " + id + " of balsa-new begins with the state up to index ");
            }
            cluster.startAll();
            NodeProcess leader = cluster.awaitLeader(PATIENCE);
            cluster.await("the key that nobody touches to expire", PATIENCE, () -> hasAllKeys(leader));
            assertFull(leader);
            fill(leader);
            cluster.awaitEqualState(PATIENCE);
        }
    }

    @Test
    void aBackupThatIsCutIsRefused() throws Exception {
        Path backup = Files.write(folder.resolve("balsa.backup"), new byte[100]);
        Path configuration = Files.writeString(folder.resolve("node.conf"), """
            balsa.cluster { name = test, members = [{ id = 1, address = "127.0.0.1:1" }] }
            balsa.node.id = 1
            balsa.journal.directory = "%s"
            """.formatted(folder.resolve("data")));
        assertThat(run("restore", backup.toString(), "--config", configuration.toString()))
                .contains(backup + " is damaged");
        assertThat(folder.resolve("data")).doesNotExist();
    }

    private static boolean hasSnapshot(NodeProcess node) {
        NodeInfo info = node.info();
        return info != null && info.snapshotIndex() > 0;
    }

    private static boolean hasAllKeys(NodeProcess node) {
        try {
            return call(node, "DBSIZE").equals(Integer.toString(KEYS));
        } catch (IOException notYet) {
            return false;
        }
    }

    private static void fill(NodeProcess node) throws IOException {
        try (RedisClient client = node.connect(PATIENCE)) {
            for (int key = 0; key < KEYS; key++) {
                client.send("SET", "key" + key, "value" + key);
            }
            client.flush();
            for (int key = 0; key < KEYS; key++) {
                assertThat(client.receive()).isEqualTo("OK");
            }
        }
    }

    private static void assertFull(NodeProcess node) throws IOException {
        assertThat(call(node, "GET", "key" + (KEYS - 1))).isEqualTo("value" + (KEYS - 1));
        assertThat(call(node, "DBSIZE")).isEqualTo(Integer.toString(KEYS));
    }
}
