package io.balsa.manual;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import io.balsa.cli.client.RedisClient;
import io.balsa.server.cluster.LocalCluster;
import io.balsa.server.cluster.NodeProcess;
import io.balsa.server.cluster.TestNodes;
import io.balsa.spi.JournalException;
import io.balsa.visualizer.recording.JournalFilm;
import java.io.IOException;
import java.math.BigDecimal;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** After a leader was killed, the journals of the nodes tell how the next one came to lead. */
@Tag("thorough")
class WatchedFailoverTest {
    private static final Duration PATIENCE = Duration.ofSeconds(60);

    private static void write(NodeProcess node, String key) throws IOException {
        try (RedisClient client = node.connect(PATIENCE)) {
            assertThat(client.call("SET", key, "1")).isEqualTo("OK");
        }
    }

    /** The time of day of the event that says so, in milliseconds. */
    private static long timeOf(String film, String said) {
        return group("\"clock\":(\\d+)", film).longValue()
                + Math.round(1000 * group("\"t\":([\\d.]+),.*" + said, film).doubleValue());
    }

    private static BigDecimal group(String pattern, String film) {
        Matcher found = Pattern.compile(pattern).matcher(film);
        assertThat(found.find()).as(pattern).isTrue();
        return new BigDecimal(found.group(1));
    }

    @Test
    void journalsTellTheFailoverThatHappened() throws IOException, InterruptedException {
        try (LocalCluster cluster = LocalCluster.create("watched", 3, "", TestNodes.FLAGS)) {
            cluster.startAll();
            NodeProcess killed = cluster.awaitLeader(PATIENCE);
            write(killed, "before");
            long killedMs = System.currentTimeMillis();
            killed.kill();
            cluster.await("another leader", PATIENCE, () -> cluster.leader() != null);
            NodeProcess next = cluster.leader();
            assertThat(next).isNotNull().isNotSameAs(killed);
            write(next, "after");
            long againMs = System.currentTimeMillis();
            killed.start();
            cluster.awaitLeader(PATIENCE);
            long allThereMs = System.currentTimeMillis();
            write(next, "last");
            for (NodeProcess node : cluster.nodes()) {
                node.terminate(PATIENCE);
            }
            List<Path> journals = cluster.nodes().stream()
                    .map(node -> cluster.folder().resolve("node" + node.id()))
                    .toList();
            String film = JournalFilm.of(journals);
            assertThat(film)
                    .matches(Pattern.compile(
                            ".*\"before\".*node %d wrote nothing more.*node %2$d votes for itself.*node %2$d is LEADER.*\"after\".*"
                                    .formatted(killed.id(), next.id()),
                            Pattern.DOTALL));
            assertThat(timeOf(film, "node " + killed.id() + " wrote nothing more"))
                    .isLessThanOrEqualTo(killedMs);
            assertThat(timeOf(film, "node " + next.id() + " is LEADER in term [2-9]"))
                    .isBetween(killedMs, againMs);
            assertThat(timeOf(film, "node " + killed.id() + " starts, life 2")).isBetween(againMs, allThereMs);
            assertThatExceptionOfType(JournalException.class)
                    .isThrownBy(() -> JournalFilm.of(List.of(journals.getFirst(), journals.getFirst())))
                    .withMessageContaining("is a second journal of node 1");
        }
    }
}
