package io.balsa.server.chaos;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;
import static org.junit.jupiter.api.Assumptions.abort;

import io.balsa.harness.Program;
import io.balsa.server.cluster.LocalCluster;
import io.balsa.server.cluster.LoopDisk;
import io.balsa.server.cluster.TestNodes;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Power cuts on loop images. Skipped where the user may not mount them. */
class PowerCutTest {
    private final ByteArrayOutputStream output = new ByteArrayOutputStream();
    private final StringWriter history = new StringWriter();

    private static LocalCluster cluster(int nodes, String fileSystem, String durability) throws IOException {
        String settings = Chaos.SETTINGS + Chaos.POWER_CUT_SETTINGS + "balsa.journal.durability = " + durability;
        LocalCluster cluster = LocalCluster.create("balsa-power-test", nodes, settings, TestNodes.FLAGS);
        try {
            cluster.mountDisks(fileSystem);
            return cluster;
        } catch (IOException e) {
            cluster.close();
            return abort("cannot mount a loop image: " + e.getMessage());
        }
    }

    private void run(LocalCluster cluster, boolean holds) throws Exception {
        try (cluster) {
            Chaos chaos =
                    new Chaos(new PrintStream(output, true, UTF_8), cluster, JedisKeyClient::connect, 42, history);
            assertThat(chaos.run(2)).as(() -> output.toString(UTF_8)).isEqualTo(holds);
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"ext4", "xfs"})
    void aCutKeepsOnlyWhatWasSynced(String fileSystem) throws IOException {
        LocalCluster cluster = cluster(1, fileSystem, "fsync");
        try (cluster) {
            LoopDisk disk = cluster.disk(cluster.node(1));
            Path file = cluster.directory(cluster.node(1)).resolve("file");
            Files.writeString(file, "synced", StandardOpenOption.CREATE, StandardOpenOption.SYNC);
            Files.writeString(file, " and cached", StandardOpenOption.APPEND);
            disk.cutPower();
            assertThatIOException().isThrownBy(() -> Files.writeString(file, "late", StandardOpenOption.APPEND));
            // As a container that starts meanwhile does, this keeps the old mount alive while it runs.
            try (Program namespace = Program.of("unshare", "--mount", "sh", "-c", "echo ready; exec cat")) {
                namespace.started().awaitOutput("ready");
                disk.restorePower();
            }
            assertThat(file).hasContent("synced");
        }
        assertThat(cluster.folder()).doesNotExist();
        assertThatIOException()
                .isThrownBy(cluster.disk(cluster.node(1))::cutPower)
                .withMessageContaining("not mounted");
    }

    @Tag("thorough")
    @ParameterizedTest
    @ValueSource(strings = {"ext4", "xfs"})
    void fsyncLosesNothing(String fileSystem) throws Exception {
        run(cluster(3, fileSystem, "fsync"), true);
        assertThat(output.toString(UTF_8)).contains("2 power cuts while segments were reused: 1 of all nodes at once");
        assertThat(history.toString())
                .contains("[:power-cut-all]", "[:power-cut ", ":type :ok, :f :txn, :value [[:append ");
    }

    @Tag("thorough")
    @Test
    void theLossWithPageCacheIsReported() throws Exception {
        run(cluster(3, "ext4", "page-cache"), false);
        assertThat(output.toString(UTF_8)).containsPattern("VIOLATION .*acknowledged");
    }
}
