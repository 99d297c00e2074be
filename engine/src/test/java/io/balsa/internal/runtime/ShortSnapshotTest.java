package io.balsa.internal.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.api.Outcome;
import io.balsa.codec.SnapshotChunkDecoder;
import io.balsa.codec.SnapshotOfferDecoder;
import io.balsa.codec.SnapshotRequestDecoder;
import io.balsa.internal.runtime.TurnedCluster.Node;
import io.balsa.internal.wire.ReceivedFrame;
import io.balsa.node.Counter;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Test;

/** A member that is far behind gets a snapshot that is much shorter than the log, although the leader still has that log. */
class ShortSnapshotTest {
    private static final int COMMANDS = 300;
    private static final int MIN_LOG_BYTES = 32 * 1024;

    /** Entries leave memory soon, and a member gets one in each round trip. */
    private final TurnedCluster cluster = new TurnedCluster(
            3,
            TestConfigs.raft().toBuilder()
                    .tailEntries(16)
                    .maxAppendBytes(1)
                    .windowMessages(1)
                    .build(),
            TestConfigs.limits());

    /** @return the id of a member that misses all commands. The leader has a snapshot of them, and its whole log */
    private int missing(int minLogBytes, int statePadding) {
        cluster.keepSnapshots(TestConfigs.snapshots(minLogBytes));
        for (Node node : List.copyOf(cluster.nodes.values())) {
            cluster.kill(node);
            cluster.start(node.id).adder.padding = statePadding;
        }
        Node away = cluster.follower();
        cluster.kill(away);
        Node leader = cluster.leader();
        for (int i = 0; i < COMMANDS; i++) {
            CompletableFuture<Outcome> outcome = leader.add(1);
            cluster.until("an outcome", outcome::isDone);
        }
        leader.loop.wantSnapshot();
        cluster.turns(10);
        assertThat(leader.loop.snapshotIndex()).isGreaterThan(COMMANDS);
        assertThat(leader.loop.raft().firstIndex()).isEqualTo(1);
        return away.id;
    }

    private void awaitSum(Node node) {
        cluster.until("the sum", () -> node.adder.sum() == COMMANDS);
    }

    private static boolean is(int template, UnsafeBuffer frame) {
        ReceivedFrame received = new ReceivedFrame();
        return received.wrap(frame, 0, frame.capacity()) && received.template() == template;
    }

    private AtomicInteger count(int template, int from, int to, boolean drops) {
        AtomicInteger count = new AtomicInteger();
        cluster.network.link(from, to).dropWhere(frame -> is(template, frame) && count.incrementAndGet() > 0 && drops);
        return count;
    }

    @Test
    void aShortSnapshotReplacesALongLog() {
        Node back = cluster.start(missing(MIN_LOG_BYTES, 0));
        awaitSum(back);

        assertThat(back.count(Counter.SNAPSHOTS_INSTALLED)).isEqualTo(1);
        assertThat(back.adder.added).hasSizeLessThan(COMMANDS / 4);
        cluster.leader().add(1);
        cluster.until("the log behind the snapshot", () -> back.adder.sum() == COMMANDS + 1);
    }

    @Test
    void aSnapshotThatIsNotMuchShorterIsNotOffered() {
        assertNoOffer(missing(MIN_LOG_BYTES, COMMANDS * 64 / 2));
    }

    @Test
    void aShortLogIsNotWorthARestore() {
        assertNoOffer(missing(1 << 20, 0));
    }

    private void assertNoOffer(int id) {
        AtomicInteger offers = count(SnapshotOfferDecoder.TEMPLATE_ID, cluster.leader().id, id, false);
        awaitSum(cluster.start(id));

        assertThat(offers).hasValue(0);
    }

    /** As one that keeps no snapshots. */
    @Test
    void aMemberThatIgnoresTheOfferGetsTheLog() {
        int id = missing(MIN_LOG_BYTES, 0);
        AtomicInteger offers = count(SnapshotOfferDecoder.TEMPLATE_ID, cluster.leader().id, id, true);
        Node back = cluster.start(id);
        awaitSum(back);

        assertThat(offers).hasPositiveValue();
        assertThat(back.adder.added).hasSize(COMMANDS);
    }

    @Test
    void aFetchEndsWhenTheLogWasFaster() {
        int id = missing(MIN_LOG_BYTES, 0);
        int leader = cluster.leader().id;
        AtomicInteger chunks = count(SnapshotChunkDecoder.TEMPLATE_ID, leader, id, true);
        awaitSum(cluster.start(id));
        cluster.turns(10);
        assertThat(chunks).hasPositiveValue();

        AtomicInteger requests = count(SnapshotRequestDecoder.TEMPLATE_ID, id, leader, false);
        cluster.turns(1000);
        assertThat(requests).hasValue(0);
    }

    @Test
    void aDamagedSnapshotLeavesTheLog() throws Exception {
        int id = missing(MIN_LOG_BYTES, 0);
        int leader = cluster.leader().id;
        cluster.store(leader).damage(cluster.store(leader).list().getFirst());

        awaitSum(cluster.start(id));
    }

    /** Its next start would fail at that snapshot. */
    @Test
    void aMemberThatCannotRestoreItGetsTheLogAndDoesNotKeepIt() {
        Node back = cluster.start(missing(MIN_LOG_BYTES, 0));
        back.adder.failsToRestore = true;
        awaitSum(back);
        cluster.turns(10);

        assertThat(back.adder.failedRestores).isPositive();
        assertThat(back.adder.added).hasSize(COMMANDS);
        assertThat(cluster.store(back.id).list()).isEmpty();
    }
}
