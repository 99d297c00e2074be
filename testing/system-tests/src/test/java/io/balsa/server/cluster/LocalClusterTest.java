package io.balsa.server.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.harness.Program;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("thorough")
class LocalClusterTest {
    private static final Duration PATIENCE = Duration.ofSeconds(60);
    private static final int SIGTERM = 128 + 15;

    /** Makes a cluster and waits for the end of its process. */
    static final class Standing {
        public static void main(String[] arguments) throws IOException, InterruptedException {
            try (LocalCluster cluster = LocalCluster.create("balsa-standing", 1, "", List.of())) {
                System.out.println(cluster.folder());
                new CountDownLatch(1).await();
            }
        }
    }

    @Test
    void theEndOfTheProcessEndsTheClusterAndSaysSo() throws Exception {
        Program standing = Program.java(Standing.class).piped().started();
        Path folder = Path.of(standing.readLine());
        assertThat(folder).exists();
        // Not Process.destroy, which closes the output as well.
        standing.process().toHandle().destroy();
        assertThat(standing.readLine()).isEqualTo("cluster ended, journals deleted");
        standing.assertExit(SIGTERM);
        assertThat(folder).doesNotExist();
    }

    @Test
    void aNodeSaysWhatItWaitsForAndWhomItFollows() throws Exception {
        try (LocalCluster cluster = LocalCluster.create("balsa-waiting", 2, "", TestNodes.FLAGS)) {
            cluster.node(1).start();
            cluster.await(
                    "a line in the log",
                    PATIENCE,
                    () -> cluster.node(1)
                            .logTail()
                            .contains("node 1 is waiting for a leader: at least 2 of 2 nodes must run"));
            cluster.node(2).start();
            NodeProcess leader = cluster.awaitLeader(PATIENCE);
            NodeProcess follower = cluster.node(3 - leader.id());
            Pattern words =
                    Pattern.compile("node " + follower.id() + " of \\S+ follows node " + leader.id() + " in term ");
            cluster.await(
                    words.pattern(),
                    PATIENCE,
                    () -> words.matcher(follower.logTail()).find());
        }
    }
}
