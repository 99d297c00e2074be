package io.balsa.events;

import static io.balsa.events.EventCluster.DISK_FULL;
import static io.balsa.events.EventCluster.TIMEOUT;
import static io.balsa.events.EventCluster.assertDelivers;
import static io.balsa.events.EventCluster.published;
import static io.balsa.events.EventCluster.submit;
import static io.balsa.events.PublishingService.publish;
import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.RaftClient;
import io.balsa.api.Outcome;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Events count as log on a small disk, and stay within their memory whatever one command publishes. */
@Tag("thorough")
@Timeout(600)
class EventResourcesTest {
    private static final int DISK_MIB = 256;

    /** Events of three times the disk. */
    @ParameterizedTest(name = "hosts: {0}, {1} events for each command")
    @CsvSource({"false, 1000", "false, 10", "true, 1000"})
    void withoutACursorTheMembersCompactAndGoOn(boolean isOfHosts, int events) throws Exception {
        EventCluster cluster = new EventCluster(isOfHosts, "").onDisks(DISK_MIB).start();
        RaftClient client = cluster.client();
        int commands = 6_000_000 / events;

        for (long applied = 0; applied < commands; ) {
            List<Outcome> outcomes = submit(
                    List.of(client),
                    publish(events, 100),
                    (int) (commands - applied),
                    256,
                    outcome -> !outcome.isApplied());
            assertThat(outcomes.stream().filter(outcome -> !outcome.isApplied()))
                    .allMatch(DISK_FULL::equals);
            applied += outcomes.stream().filter(Outcome::isApplied).count();
            EventCluster.awaitWrite(client);
        }

        assertThat(published(client)).isGreaterThan(6_000_000);
        cluster.assertAllRun();
    }

    @ParameterizedTest(name = "hosts: {0}")
    @ValueSource(booleans = {false, true})
    void aCursorThatFillsTheDiskStopsWritesAndLosesNoEvent(boolean isOfHosts) throws Exception {
        EventCluster cluster = new EventCluster(isOfHosts, "").onDisks(DISK_MIB).start();
        RaftClient client = cluster.client();
        EventCluster.hold(client, "away");

        List<Outcome> outcomes =
                submit(List.of(client), publish(1_000, 100), 10_000, 2_000, outcome -> !outcome.isApplied());

        assertThat(outcomes).contains(DISK_FULL);
        long events = published(client);
        assertThat(events)
                .isGreaterThanOrEqualTo(
                        1_000 * outcomes.stream().filter(Outcome::isApplied).count())
                .isGreaterThan(500_000);
        assertDelivers(client.tail(1), events);
        cluster.start();
        assertThat(published(client)).isEqualTo(events);
        assertDelivers(client.tail("away"), events);
        client.deleteCursor("away", TIMEOUT).join();
        EventCluster.awaitWrite(client);
        cluster.assertAllRun();
    }

    /** Each group alone stays far below the size at which it would take a snapshot. */
    @Test
    void theGroupsOfAHostShareOneBudget() throws Exception {
        String settings = """
            balsa.host.retained-bytes = 128MiB
            balsa.journal.segment-size = 32MiB
            """;
        EventCluster cluster =
                new EventCluster(true, settings).onDisks(2 * DISK_MIB).start();
        List<RaftClient> groups = IntStream.range(0, 100)
                .mapToObj(group -> cluster.group("group" + group))
                .toList();

        List<Outcome> outcomes = submit(groups, publish(100, 1_000), 10_000, 20, outcome -> !outcome.isApplied());

        assertThat(outcomes).hasSize(10_000).allMatch(Outcome::isApplied);
        cluster.assertAllRun();
        cluster.members.forEach(member -> assertThat(member.output()).doesNotContain("is full"));
    }

    @ParameterizedTest(name = "hosts: {0}")
    @ValueSource(booleans = {false, true})
    void oneCommandPublishesFourTimesTheHeap(boolean isOfHosts) throws Exception {
        int events = 1 << 20;
        // Without a snapshot, the restart computes them again.
        EventCluster cluster =
                new EventCluster(isOfHosts, isOfHosts ? "" : "balsa.snapshots.min-log-bytes = 8GiB").start();
        RaftClient client = cluster.client();

        assertThat(client.submit(publish(events, 1024)).join().asLong()).isEqualTo(events);

        assertDelivers(client.tail(1), events);
        cluster.assertAllRun();
        cluster.start();
        assertThat(published(client)).isEqualTo(events);
        assertDelivers(client.tail(1), events);
        cluster.assertAllRun();
    }
}
