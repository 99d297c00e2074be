package io.balsa.internal.runtime;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.api.CommandFeed;
import io.balsa.api.CommandFeed.Checkpoint;
import io.balsa.internal.runtime.PublishingCluster.Reader;
import io.balsa.internal.runtime.TurnedCluster.Node;
import io.balsa.spi.EventStore.Span;
import io.balsa.testing.MemoryEventStore;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Rule 43: one command may publish far more than fits into the memory for events, or into a page. */
class SweepTest {
    /** About six times the memory. */
    private static final int SWEEP = 2_000;

    private static final int BLOCK = PublishingCluster.EVENT_MEMORY / 16;

    private final PublishingCluster cluster = new PublishingCluster();
    private final TurnedCluster nodes = cluster.nodes;

    private MemoryEventStore files(int id) {
        return nodes.store(id).events();
    }

    private CommandFeed tail(boolean isRemote, Checkpoint from) {
        return (isRemote ? cluster.remote() : cluster.local()).tail(from);
    }

    @Test
    void itsEventsAreStoredInBlocksWhileItRuns() {
        nodes.background = _ -> {};
        nodes.keepNotes();

        cluster.publish(SWEEP);

        List<Span> stored = files(nodes.leader().id).list();
        assertThat(stored).allMatch(file -> file.length() <= BLOCK);
        assertThat(stored.stream().mapToInt(Span::length).sum())
                .isGreaterThan(SWEEP * 40 - PublishingCluster.EVENT_MEMORY);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aReaderGetsThemAllInBoundedPages(boolean isRemote) {
        cluster.publish(3, SWEEP, 0, SWEEP, 2);
        Reader reader = cluster.both(tail(isRemote, Checkpoint.parse("1")));
        List<Integer> polls = new ArrayList<>();

        reader.toEnd(() -> polls.add(reader.feed.pollTopics(reader::onEvent, Duration.ZERO)));

        assertThat(reader.got).isEqualTo(cluster.published);
        assertThat(polls).allMatch(count -> count < BLOCK / 40);
    }

    @Test
    void theyComeBeforeTheirCommandAndAfterTheEarlierOne() {
        List<Long> indexes = cluster.publish(0, SWEEP, 0);
        List<String> expected = new ArrayList<>(cluster.published);
        expected.addFirst("command at " + indexes.get(0));
        expected.add("command at " + indexes.get(1));
        expected.add("command at " + indexes.get(2));

        assertThat(cluster.both(cluster.remote().tail(indexes.getFirst())).everything())
                .isEqualTo(expected);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aCheckpointResumesInsideIt(boolean isRemote) {
        cluster.publish(SWEEP, 2);
        Reader first = cluster.both(cluster.local().tail(1));
        first.topics();

        for (int seen : new int[] {1, 19, 20, 21, SWEEP / 2, SWEEP}) {
            assertThat(cluster.both(tail(isRemote, first.checkpoints.get(seen - 1)))
                            .topics())
                    .isEqualTo(cluster.published.subList(seen, SWEEP + 2));
        }
    }

    @Test
    void aReaderWithoutTopicsPassesOverThem() {
        List<Long> indexes = cluster.publish(SWEEP, 1);

        assertThat(cluster.new Reader(cluster.remote().tail(indexes.getFirst())).everything())
                .containsExactly("command at " + indexes.get(0), "command at " + indexes.get(1));
    }

    @Test
    void aReaderOfTheLastReleaseGetsEachIndexInOnePage() {
        cluster.publish(3, SWEEP, 2);
        Reader reader =
                cluster.both(cluster.secured.clientOfVersion(19).calls.feeds().tail(1));
        List<Integer> polls = new ArrayList<>();

        reader.toEnd(() -> polls.add(reader.feed.pollTopics(reader::onEvent, Duration.ZERO)));

        assertThat(reader.got).isEqualTo(cluster.published);
        assertThat(polls).anyMatch(count -> count >= SWEEP);
    }

    @Test
    void aReaderOfTheLastReleaseIsRefusedAPageThatWouldExceedTheMemoryForClients() {
        nodes.limits = nodes.limits.toBuilder().maxClientBufferBytes(1 << 20).build();
        nodes.keepNotes();
        long index = cluster.publish(2 * SWEEP).getFirst();
        Reader reader =
                cluster.both(cluster.secured.clientOfVersion(19).calls.feeds().tail(index));

        assertThatThrownBy(reader::topics).isInstanceOf(CommandFeed.FeedException.class);
        assertThat(reader.got).isEmpty();
        assertThat(cluster.both(cluster.remote().tail(index)).topics()).isEqualTo(cluster.published);
    }

    @Test
    void theyLastThroughSnapshotsAndPowerCuts() {
        cluster.hold();
        cluster.publish(SWEEP);
        cluster.compact();
        cluster.publish(SWEEP);
        cluster.cutPowerOfAll();

        assertThat(cluster.both(cluster.local().tail("holds")).topics()).isEqualTo(cluster.published);
    }

    @Test
    void aDamagedPartOfItIsRelayedAndCopied() {
        cluster.hold();
        cluster.publish(SWEEP);
        cluster.compact();
        IntStream.rangeClosed(1, 3)
                .forEach(id -> files(id).damage(files(id).list().get(10 * id)));
        assertThat(cluster.both(cluster.remote().tail(1)).topics()).isEqualTo(cluster.published);

        IntStream.rangeClosed(1, 3).forEach(id -> files(id).scrub());
        nodes.turns(200);
        Node last = nodes.follower();
        IntStream.rangeClosed(1, 3)
                .filter(id -> id != last.id)
                .forEach(id -> files(id).list().forEach(files(id)::damage));

        assertThat(cluster.both(last.calls.feeds().tail(1)).topics()).isEqualTo(cluster.published);
    }
}
