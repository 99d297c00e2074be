package io.balsa.server.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.cli.client.ErrorReply;
import io.balsa.cli.client.RedisClient;
import io.balsa.cli.survey.NodeInfo;
import io.balsa.harness.CleanUp;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A disk that refuses one sync under the writes of a client, and would take the next. */
class FailingSyncTest {
    private static final Duration PATIENCE = Duration.ofSeconds(60);
    private static final int FAILING = 60;
    private static final String FAULT = "balsa.journal-fault-sync-after";

    @TempDir
    private Path folder;

    @Test
    void theNodeEndsWithOneAndKeepsWhatItAcknowledgedBeforeAndAcknowledgesNothingAfter() throws Exception {
        Path flags = Files.writeString(folder.resolve("flags"), "-D" + FAULT + "=" + FAILING);
        LocalCluster cluster = CleanUp.later(LocalCluster.create("balsa-sync", 1, "", TestNodes.flags("@" + flags)));
        NodeProcess node = cluster.node(1);
        int acknowledged = writeUntilRefused(node);
        assertThat(node.awaitExit(PATIENCE)).isEqualTo(1);
        // One command at a time: each needs a sync of its own that succeeded, and opening and vote took two.
        assertThat(acknowledged).isBetween(1, FAILING - 3);
        String said = Files.readString(cluster.folder().resolve("node1.log"));
        assertThat(said)
                .containsPattern("has stopped: .*" + cluster.folder() + ".*\\.cq4 failed \\(injected by -D" + FAULT);

        Files.writeString(flags, "");
        holds(node, acknowledged);
    }

    /** @return how many were acknowledged before the first that was not */
    private static int writeUntilRefused(NodeProcess node) throws IOException {
        try (RedisClient client = start(node)) {
            int count = 0;
            while (count < FAILING && isAcknowledged(client, count)) {
                count++;
            }
            for (int later = count + 1; later < 2 * FAILING; later++) {
                assertThat(isAcknowledged(client, later))
                        .as("command %s", later)
                        .isFalse();
            }
            return count;
        }
    }

    private static boolean isAcknowledged(RedisClient client, int number) {
        try {
            Object answer = client.call("SET", "k" + number, "v" + number);
            assertThat(answer).isInstanceOfAny(String.class, ErrorReply.class);
            return "OK".equals(answer);
        } catch (IOException e) {
            return false;
        }
    }

    private static void holds(NodeProcess node, int count) throws IOException {
        try (RedisClient client = start(node)) {
            for (int i = 0; i < count; i++) {
                assertThat(client.call("GET", "k" + i)).isEqualTo("v" + i);
            }
        }
    }

    private static RedisClient start(NodeProcess node) throws IOException {
        node.start();
        Awaitility.await().atMost(PATIENCE).until(() -> {
            NodeInfo info = node.info();
            return info != null && info.isLeader() && info.appliedIndex() == info.lastIndex();
        });
        return node.connect(PATIENCE);
    }
}
