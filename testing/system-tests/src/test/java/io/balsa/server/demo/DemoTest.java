package io.balsa.server.demo;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;

import io.balsa.cli.client.RedisClient;
import io.balsa.harness.Program;
import io.balsa.server.cluster.LocalCluster;
import io.balsa.server.cluster.TestNodes;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("thorough")
class DemoTest {
    private static final int COMMANDS = 40_000;

    @Test
    void aSmallDemoHoldsAndLeavesNothingBehind() throws Exception {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        PrintStream out = new PrintStream(bytes, true, StandardCharsets.UTF_8);
        Path folder;
        try (LocalCluster cluster = LocalCluster.create("balsa-demo-test", 3, "", TestNodes.FLAGS)) {
            folder = cluster.folder();
            assertThat(new Demo(out, cluster, COMMANDS).run())
                    .as(bytes.toString(StandardCharsets.UTF_8))
                    .isTrue();
        }
        assertThat(bytes.toString(StandardCharsets.UTF_8))
                .contains(
                        "leader ",
                        "single     [",
                        "read back  [",
                        "failover ",
                        "state      equal",
                        " 0 lost, 0 wrong",
                        "throughput ",
                        "p99.9");
        assertThat(Files.exists(folder)).isFalse();
    }

    @Test
    void aNodeThatEndsUnderTheLoadEndsTheDemoWithItsLog() throws Exception {
        try (LocalCluster cluster = LocalCluster.create("balsa-demo-test", 1, "", TestNodes.FLAGS)) {
            PrintStream out = new PrintStream(OutputStream.nullOutputStream(), true, StandardCharsets.UTF_8) {
                @Override
                public void print(String text) {
                    if (text.contains("acknowledged")) {
                        ProcessHandle.current()
                                .children()
                                .filter(child -> isOf(child, cluster))
                                .forEach(ProcessHandle::destroyForcibly);
                    }
                }
            };
            assertThatIOException()
                    .isThrownBy(new Demo(out, cluster, 10_000_000)::run)
                    .withMessageContainingAll("node 1 exited unexpectedly under load", "starts in term");
        }
    }

    /** As a terminal does, this signals the nodes too. SIGTERM stands in for SIGINT, which a background job ignores. */
    @Test
    void aSignalDuringTheLoadEndsTheDemoWithItsSummary() {
        Program demo = Program.balsa("demo", "--commands", 10_000_000, "--durability", "page-cache");
        demo.started().awaitOutput("acknowledged");
        demo.process().children().forEach(ProcessHandle::destroy);
        demo.process().destroy();
        demo.awaitExit();
        assertThat(demo.output())
                .containsSubsequence("throughput ", "latency ", "result     interrupted")
                .endsWith("cluster ended, journals deleted\n")
                .doesNotContain("unexpectedly");
    }

    private static boolean isOf(ProcessHandle child, LocalCluster cluster) {
        try (RedisClient client = cluster.node(1).connect(Duration.ofSeconds(30))) {
            return String.valueOf(client.call("INFO", "server")).contains("process_id:" + child.pid() + "\r");
        } catch (IOException ended) {
            return false;
        }
    }
}
