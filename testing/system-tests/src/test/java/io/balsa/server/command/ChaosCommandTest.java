package io.balsa.server.command;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.server.cluster.LocalCluster;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;

/** What is left of a chaos run. */
class ChaosCommandTest {
    private final ByteArrayOutputStream bytes = new ByteArrayOutputStream();

    private interface Course {
        boolean run(LocalCluster cluster) throws IOException;
    }

    /** Nothing is started. @return the folder, which is there or not */
    private Path run(Course rounds) throws IOException, InterruptedException {
        PrintStream out = new PrintStream(bytes, true, StandardCharsets.UTF_8);
        LocalCluster cluster = LocalCluster.create("balsa-kept", 2, "", List.of());
        try (cluster) {
            ChaosCommand.keepUnlessHeld(out, cluster, () -> rounds.run(cluster));
        } catch (IOException told) {
            assertThat(told).hasMessage("node 1 ended by itself");
        }
        return cluster.folder();
    }

    private void assertKept(Path folder) throws IOException {
        assertThat(bytes.toString(StandardCharsets.UTF_8))
                .contains("./balsa visualize " + folder.resolve("node1") + " " + folder.resolve("node2"));
        for (String file : List.of("node1.conf", "node2.conf")) {
            Files.delete(folder.resolve(file));
        }
        Files.delete(folder);
    }

    @Test
    void nothingWhenEverythingHeld() throws Exception {
        assertThat(run(cluster -> true)).doesNotExist();
        assertThat(bytes.size()).isZero();
    }

    /** As Ctrl-C does. */
    @Test
    void nothingWhenTheClusterWasEndedMeanwhile() throws Exception {
        assertThat(run(cluster -> {
                    cluster.close();
                    return false;
                }))
                .doesNotExist();
        assertThat(bytes.size()).isZero();
    }

    @Test
    void theJournalsWhenSomethingWasViolated() throws Exception {
        assertKept(run(cluster -> false));
    }

    @Test
    void theJournalsWhenANodeEnded() throws Exception {
        assertKept(run(cluster -> {
            throw new IOException("node 1 ended by itself");
        }));
    }
}
