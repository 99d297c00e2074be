package io.balsa.server.members;

import static io.balsa.cli.command.Operator.call;
import static io.balsa.cli.command.Operator.file;
import static io.balsa.cli.command.Operator.run;
import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.server.cluster.LocalCluster;
import io.balsa.server.cluster.NodeProcess;
import io.balsa.server.cluster.TestNodes;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.zip.ZipEntry;
import java.util.zip.ZipInputStream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Three data directories that nodes of the first release wrote. They are never made anew: they stand for those of users. */
@Tag("thorough")
class ReleasedStoreTest {
    private static final Duration PATIENCE = Duration.ofSeconds(60);
    private static final int KEYS = 300;

    @Test
    void aClusterOfTheFirstReleaseGoesOnAndGrowsToFive() throws Exception {
        String settings = """
            balsa.journal { segment-size = 1MiB, max-record-length = 256KiB }
            balsa.limits.max-command-length = 64KiB
            balsa.server.max-value-length = 32KiB
            """;
        try (LocalCluster cluster = LocalCluster.create("released", 3, settings, TestNodes.FLAGS)) {
            unpack(cluster.folder());
            cluster.startAll();
            NodeProcess leader = cluster.awaitLeader(PATIENCE);
            assertThat(call(leader, "DBSIZE")).isEqualTo(Integer.toString(KEYS));
            String four = "4=" + cluster.addNode();
            String five = "5=" + cluster.addNode();
            cluster.node(4).start();
            cluster.node(5).start();
            // Again where a busy machine lost its leader, because then nobody can say whether it was done.
            Awaitility.await()
                    .atMost(PATIENCE)
                    .untilAsserted(() -> assertThat(run("member", "add", "--config", file(cluster, 1), four, five))
                            .contains(four.substring(2), five.substring(2))
                            .doesNotContain("balsa: "));
            assertThat(call(leader, "SET", "new", "value")).isEqualTo("OK");
            cluster.awaitEqualState(PATIENCE);
            assertThat(call(cluster.node(5), "GET", "key" + (KEYS - 1))).isEqualTo("value" + (KEYS - 1));
            assertThat(call(cluster.node(4), "DBSIZE")).isEqualTo(Integer.toString(KEYS + 1));
        }
    }

    private static void unpack(Path folder) throws IOException {
        try (InputStream packed = ReleasedStoreTest.class.getResourceAsStream("/released-store.zip");
                ZipInputStream zip = new ZipInputStream(packed)) {
            for (ZipEntry entry = zip.getNextEntry(); entry != null; entry = zip.getNextEntry()) {
                Path file = folder.resolve(entry.getName());
                if (entry.isDirectory()) {
                    Files.createDirectories(file);
                } else {
                    Files.copy(zip, file);
                }
            }
        }
    }
}
