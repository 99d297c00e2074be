package io.balsa.events;

import static io.balsa.events.EventCluster.TIMEOUT;
import static io.balsa.events.EventCluster.assertDelivers;
import static io.balsa.events.EventCluster.published;
import static io.balsa.events.PublishingService.publish;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.balsa.RaftClient;
import io.balsa.api.CommandFeed;
import io.balsa.api.Outcome;
import io.balsa.harness.Program;
import java.nio.file.Path;
import java.time.Duration;
import org.agrona.collections.MutableLong;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledIfEnvironmentVariable;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A cluster of 0.10.0 that events have stopped runs again after an upgrade. */
@Tag("thorough")
@Timeout(600)
@EnabledIfEnvironmentVariable(named = "BALSA_RELEASE", matches = ".+")
class EventUpgradeTest {
    private static final Duration SHORT = Duration.ofSeconds(10);

    private final Path release = Path.of(String.valueOf(System.getenv("BALSA_RELEASE")));

    @ParameterizedTest(name = "cursor: {0}")
    @ValueSource(booleans = {false, true})
    void fromAFullDisk(boolean hasCursor) throws Exception {
        EventCluster cluster = new EventCluster(false, "").onDisks(256).startRelease(release);
        RaftClient client = cluster.client();
        if (hasCursor) {
            EventCluster.hold(client, "away");
        }
        long applied = 0;
        for (Outcome last;
                applied < 10_000_000
                        && (last = client.submit(publish(1_000, 100), SHORT).join()).isApplied(); ) {
            applied = last.asLong();
        }
        assertThat(applied).as("events before the cluster stood still").isBetween(500_000L, 5_000_000L);

        cluster.start();

        long events = published(client);
        assertThat(events).isGreaterThanOrEqualTo(applied);
        if (hasCursor) {
            readThroughRestart(cluster, client, events);
            client.deleteCursor("away", TIMEOUT).join();
        }
        EventCluster.awaitWrite(client);
        cluster.assertAllRun();
    }

    /** 0.10.0 may have applied more than the disk and the reserve take. Once the reader has made room, a replay computes those events again. */
    private static void readThroughRestart(EventCluster cluster, RaftClient client, long events)
            throws InterruptedException {
        MutableLong last = new MutableLong();
        try (CommandFeed feed = client.tail("away")) {
            try {
                EventCluster.read(feed, last, events);
            } catch (CommandFeed.GapException gap) {
                assertThat(gap).hasMessageContaining("restart");
            }
            feed.commit().join();
        }
        for (Path directory : cluster.directories()) {
            await().atMost(TIMEOUT).until(() -> directory.toFile().getUsableSpace() > 32 << 20);
        }
        cluster.start();
        try (CommandFeed feed = client.tail("away")) {
            EventCluster.read(feed, last, events);
        }
    }

    @Test
    void fromACommandThatFillsTheHeap() throws Exception {
        EventCluster cluster = new EventCluster(false, "").startRelease(release);
        RaftClient client = cluster.client();
        EventCluster.awaitWrite(client);
        client.submit(publish(300_000, 1_000), SHORT).join();
        await().atMost(TIMEOUT)
                .until(() -> cluster.members.stream().filter(Program::isRunning).count() < 2);

        cluster.start();

        assertThat(published(client)).isEqualTo(300_001);
        assertDelivers(client.tail(1), 300_001);
        cluster.assertAllRun();
    }

    @Test
    void fromAFileThatFillsTheHeapOfItsReader() throws Exception {
        EventCluster cluster = new EventCluster(false, "balsa.snapshots.min-log-bytes = 64MiB").startRelease(release);
        RaftClient client = cluster.client();
        EventCluster.hold(client, "away");
        assertThat(client.submit(publish(100_000, 1_000)).join().asLong()).isEqualTo(100_000);
        for (Path directory : cluster.directories()) {
            await().atMost(TIMEOUT)
                    .until(() -> directory.resolve("snapshots").toFile().list((_, name) -> name.endsWith(".snapshot"))
                                    instanceof String[] names
                            && names.length > 0);
        }

        cluster.start();

        assertDelivers(client.tail("away"), 100_000);
        cluster.assertAllRun();
    }
}
