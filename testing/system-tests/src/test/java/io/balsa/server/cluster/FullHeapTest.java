package io.balsa.server.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.cli.client.ErrorReply;
import io.balsa.cli.client.RedisClient;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Processes with little heap: what does not fit is refused, and where that was switched off the process ends. */
@Tag("thorough")
class FullHeapTest {
    private static final Duration PATIENCE = Duration.ofSeconds(60);
    private static final String VALUE = "x".repeat(200_000);
    private static final int MORE_THAN_FIT = 1000;
    private static final String SMALL = """
        balsa.raft.tail-bytes = 4MiB
        balsa.limits.submit-ring-bytes = 16MiB
        balsa.limits.max-held-bytes = 2MiB
        balsa.limits.max-pending-read-bytes = 2MiB
        balsa.journal.durability = page-cache
        """;

    @Test
    void writesAreRefusedBeforeTheHeapIsFullAndRoomCanBeMade() throws Exception {
        try (LocalCluster cluster = LocalCluster.create("full", 1, SMALL, List.of("-Xmx64m"))) {
            cluster.startAll();
            try (RedisClient client = cluster.awaitLeader(PATIENCE).connect(PATIENCE)) {
                int kept = fill(client);
                assertThat(kept).isBetween(10, MORE_THAN_FIT - 1);
                assertThat(client.call("GET", "k0")).isEqualTo(VALUE);
                assertThat(client.call("DEL", "k0", "k1")).isEqualTo(2L);
                assertThat(client.call("SET", "again", VALUE)).isEqualTo("OK");
            }
        }
    }

    @Test
    void aProcessWithoutMemoryEndsAndSaysSo() throws Exception {
        String unlimited = SMALL + "balsa.server.max-memory = 1GiB\n";
        try (LocalCluster cluster = LocalCluster.create("full", 1, unlimited, List.of("-Xmx64m"))) {
            cluster.startAll();
            NodeProcess node = cluster.awaitLeader(PATIENCE);
            try (RedisClient client = node.connect(PATIENCE)) {
                fill(client);
            } catch (IOException ended) {
                assertThat(ended).isNotNull();
            }
            assertThat(node.awaitExit(PATIENCE)).isEqualTo(3);
            assertThat(node.logTail()).contains("balsa: out of memory", "-Xmx");
        }
    }

    /** @return how many fitted */
    private static int fill(RedisClient client) throws IOException {
        for (int i = 0; i < MORE_THAN_FIT; i++) {
            Object answer = client.call("SET", "k" + i, VALUE);
            if (answer instanceof ErrorReply error) {
                assertThat(error.text()).contains("OOM", "balsa.server.max-memory");
                return i;
            }
        }
        return MORE_THAN_FIT;
    }
}
