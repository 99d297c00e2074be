package io.balsa.server.chaos;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.cli.client.RedisClient;
import io.balsa.server.cluster.LocalCluster;
import io.balsa.server.cluster.NodeProcess;
import io.balsa.server.cluster.TestNodes;
import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.io.Writer;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Three real processes, killed, stopped and started again. {@code balsa chaos} does the same for as long as one likes. */
class ChaosTest {
    private static final Duration PATIENCE = Duration.ofSeconds(60);
    private static final List<String> FLAGS = TestNodes.FLAGS;
    private static final int EFFORT = Integer.getInteger("test.effort", 1);
    /** The first ones depose a leader by each kind of fault, the others strike whom chance chooses. */
    private static final int ROUNDS = 3 + EFFORT;

    @Test
    void noAcknowledgedWriteIsLostWhateverIsKilledOrStopped() throws Exception {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        PrintStream out = new PrintStream(bytes, true, StandardCharsets.UTF_8);
        try (LocalCluster cluster = LocalCluster.create("balsa-chaos-test", 3, Chaos.SETTINGS, FLAGS)) {
            Chaos chaos = new Chaos(out, cluster, JedisKeyClient::connect, 42, Writer.nullWriter());
            boolean held = chaos.run(ROUNDS);
            assertThat(held).as(bytes.toString(StandardCharsets.UTF_8)).isTrue();
            assertThat(bytes.toString(StandardCharsets.UTF_8))
                    .as("no part of it is silent")
                    .startsWith("starting 3 nodes\n")
                    .contains("\ncomparing the nodes, ");
            assertThat(chaos.deposed()).containsOnly(Fault.KILL, Fault.STOP);
            assertThat(chaos.findings().awakenedReads.sum()).isPositive();
        }
    }

    /** The first round cuts a host off, and the second kills one. */
    @Tag("thorough")
    @Test
    void everyGroupOfAHostSurvivesToo() throws Exception {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        PrintStream out = new PrintStream(bytes, true, StandardCharsets.UTF_8);
        try (LocalCluster cluster =
                LocalCluster.ofHosts("balsa-chaos-test", 3, Chaos.SETTINGS + Chaos.HOST_SETTINGS, FLAGS)) {
            Chaos chaos = Chaos.ofHosts(out, cluster, 12, 42, Writer.nullWriter());
            boolean held = chaos.run(2 + EFFORT / 2);
            assertThat(held).as(bytes.toString(StandardCharsets.UTF_8)).isTrue();
            assertThat(bytes.toString(StandardCharsets.UTF_8))
                    .contains("all 15 groups have a leader", "4 groups were left idle");
            assertThat(chaos.deposed()).contains(Fault.ISOLATE, Fault.KILL);
        }
    }

    @Tag("thorough")
    @Test
    void aNodeToldToEndEndsByItselfAndAllThreeComeBackWithWhatTheyHad() throws Exception {
        try (LocalCluster cluster = LocalCluster.create("balsa-restart-test", 3, "", FLAGS)) {
            cluster.startAll();
            NodeProcess leader = cluster.awaitLeader(PATIENCE);
            try (RedisClient client = leader.connect(PATIENCE)) {
                assertThat(client.call("SET", "k", "v")).isEqualTo("OK");
            }
            for (NodeProcess node : cluster.nodes()) {
                assertThat(node.terminate(PATIENCE))
                        .as("node %s: %s", node.id(), node.logTail())
                        .isTrue();
            }
            cluster.startAll();
            cluster.awaitLeader(PATIENCE);
            for (NodeProcess node : cluster.nodes()) {
                try (RedisClient client = node.connect(PATIENCE)) {
                    assertThat(client.call("GET", "k")).isEqualTo("v");
                }
            }
        }
    }
}
