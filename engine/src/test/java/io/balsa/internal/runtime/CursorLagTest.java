package io.balsa.internal.runtime;

import static io.balsa.internal.runtime.Publisher.EVEN;
import static io.balsa.internal.runtime.Publisher.ODD;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.api.CommandFeed;
import io.balsa.api.CommandFeed.Checkpoint;
import io.balsa.api.CommandFeed.GapException;
import io.balsa.internal.feed.CursorLagLog;
import io.balsa.internal.runtime.PublishingCluster.Reader;
import io.balsa.metrics.Metric;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.logging.Logger;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Rule 43: what counts against a cursor, and who hears of it. A command of 1 publishes only to {@link Publisher#ODD}. */
class CursorLagTest {
    private static final int MAX_LAG = 32 * 1024;
    private static final String CURSOR = "indexer";

    private final PublishingCluster cluster = new PublishingCluster();
    private final TurnedCluster nodes = cluster.nodes;

    @BeforeEach
    void limitTheLag() {
        nodes.keepSnapshots(
                TestConfigs.snapshotsBuilder(1 << 30).maxCursorLagBytes(MAX_LAG).build());
        nodes.keepNotes();
    }

    private Reader exporter(Checkpoint stored, String... topics) {
        return cluster.new Reader(cluster.remote().tail(CURSOR, stored).topics(topics));
    }

    /** Several times the limit goes to another topic, while the exporter polls and commits. */
    private void runThroughQuietTime(Reader exporter) {
        for (int round = 0; round < 8; round++) {
            for (int command = 0; command < 60; command++) {
                cluster.publish(1);
            }
            exporter.topics();
            cluster.secured.await(exporter.feed.commit());
            cluster.snapshotAll();
        }
        exporter.feed.close();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void theExporterOfAQuietTopicResumesFromItsLastEvent(boolean hasHadEvents) {
        cluster.publish(hasHadEvents ? 4 : 1);
        Reader first = exporter(Checkpoint.of(1), EVEN);
        runThroughQuietTime(first);
        Checkpoint stored = hasHadEvents ? first.checkpoints.getLast() : Checkpoint.of(1);
        assertThat(nodes.leader().loop.raft().firstIndex()).isGreaterThan(stored.index());
        assertThat(status()).doesNotContainKey("lagging_cursors");
        cluster.cutPowerOfAll();

        runThroughQuietTime(exporter(stored, EVEN));
        long index = cluster.publish(2).getFirst();

        assertThat(exporter(stored, EVEN).topics()).containsExactly(EVEN + " 2 at " + index);
    }

    @Test
    void anExporterThatWouldMissAnEventIsStillToldOfTheGap() {
        cluster.publish(4);
        Reader first = exporter(Checkpoint.of(1), EVEN);
        runThroughQuietTime(first);

        assertThatThrownBy(exporter(first.checkpoints.getFirst(), EVEN)::topics).isInstanceOf(GapException.class);
    }

    @Test
    void theQuietTimeOfOneTopicSaysNothingAboutAnother() {
        cluster.publish(2);
        Reader first = exporter(Checkpoint.of(1), EVEN);
        first.topics();
        long index = cluster.publish(1).getFirst();
        first.topics();
        cluster.secured.await(first.feed.commit());
        Checkpoint stored = first.checkpoints.getLast();

        assertThat(exporter(stored, EVEN, ODD).topics()).containsExactly("odd 1 at " + index);
        assertThat(cluster.secured.await(cluster.remote().cursors(SecuredCluster.TIMEOUT)))
                .containsEntry(CURSOR, stored.index());
    }

    @Test
    void quietReadersDoNotKeepEachOtherCommitting() {
        List<Reader> readers = List.of(
                exporter(Checkpoint.of(1), EVEN),
                cluster.new Reader(cluster.local().tail("other").topics(EVEN)));
        cluster.publish(1);
        long[] ends = new long[4];
        for (int round = 0; round < ends.length; round++) {
            for (Reader reader : readers) {
                reader.topics();
                cluster.secured.await(reader.feed.commit());
            }
            ends[round] = nodes.leader().loop.raft().lastIndex();
        }

        assertThat(ends[3]).isEqualTo(ends[1]);
    }

    private Map<String, Object> status() {
        return nodes.follower().loop.statusValues();
    }

    private double ratio() {
        StateGauges gauges = new StateGauges();
        gauges.add(nodes.follower().loop);
        return gauges.metrics().stream()
                .filter(metric -> metric.name().equals("balsa.cursor.lag.ratio"))
                .filter(metric -> metric.tags().equals(Map.of("cursor", CURSOR)))
                .mapToDouble(Metric::value)
                .findFirst()
                .orElseThrow();
    }

    private void publishUntil(double ratio) {
        for (int command = 0; command < 1000 && ratio() < ratio; command++) {
            cluster.publish(1);
            nodes.turns(2);
        }
    }

    @Test
    void eachMemberLogsBothOnce() {
        List<String> lines = new CopyOnWriteArrayList<>();
        Logger logger = Logger.getLogger(CursorLagLog.class.getName());
        logger.setFilter(line -> !(line.getMessage().contains("forgotten") && lines.add(line.getMessage())));
        try {
            cluster.both(cluster.local().tail("forgotten")).topics();
            for (int command = 0; command < 600; command++) {
                cluster.publish(1);
            }
            Awaitility.await().until(() -> lines.size() >= 6);
        } finally {
            logger.setFilter(null);
        }

        assertThat(lines)
                .hasSize(6)
                .filteredOn(line -> line.contains("is purged"))
                .hasSize(3);
        assertThat(lines)
                .filteredOn(line -> line.matches(".*has used 5\\d %.*"))
                .hasSize(3);
    }

    @Test
    void theAgeOfACursorCountsTheEventsOfTimers() {
        Reader reader = exporter(Checkpoint.of(1), Publisher.OTHER);
        nodes.outcome(nodes.leader().submit(Adder.addLater(7, 500)));
        reader.topics();
        cluster.secured.await(reader.feed.commit());
        assertThat(nodes.leader().loop.service().feed().oldestUnreadMs()).containsEntry(CURSOR, Long.MAX_VALUE);

        nodes.turns(600);

        assertThat(nodes.leader().loop.service().feed().oldestUnreadMs().get(CURSOR))
                .isLessThan(Long.MAX_VALUE);
    }

    @ParameterizedTest
    @ValueSource(ints = {19, 20})
    void aQuietTimeIsLoggedOnlyFromTheClustersVersion20On(int version) {
        nodes.beginAnewWith(version);
        Reader exporter = exporter(Checkpoint.of(1), EVEN);
        cluster.publish(1);
        exporter.topics();
        cluster.secured.await(exporter.feed.commit());

        exporter(Checkpoint.of(1), EVEN).topics();

        assertThat(cluster.secured.await(cluster.remote().cursors(SecuredCluster.TIMEOUT)))
                .containsEntry(CURSOR, version == 19 ? 1 : exporter.feed.position());
    }

    @Test
    void aCursorIsNamedWellBeforeItIsOverrunAndThen() {
        Reader down = exporter(Checkpoint.of(1), ODD);
        down.topics();
        publishUntil(0.4);
        assertThat(status()).doesNotContainKey("lagging_cursors");

        publishUntil(0.5);
        assertThat(status().get("lagging_cursors")).asString().matches("indexer=5\\d");

        publishUntil(1);
        assertThat(status()).containsEntry("lagging_cursors", "indexer=100");

        down.feed.seek(CommandFeed.END);
        down.topics();
        cluster.secured.await(down.feed.commit());
        cluster.secured.pass(10);
        assertThat(status()).doesNotContainKey("lagging_cursors");
        assertThat(down.feed.pollTopics(_ -> {}, Duration.ZERO)).isZero();
    }
}
