package io.balsa.internal.runtime;

import static io.balsa.internal.runtime.SessionCluster.TIMEOUT_NS;
import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.api.Freshness;
import io.balsa.api.Outcome;
import io.balsa.api.Reason;
import io.balsa.internal.runtime.SessionCluster.Remote;
import io.balsa.internal.runtime.TurnedCluster.Node;
import io.balsa.node.Counter;
import io.balsa.spi.Journal;
import java.time.Duration;
import java.util.Arrays;
import java.util.concurrent.CompletableFuture;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Rule 46: one follower has a full disk, and gets no entries. */
class FullFollowerTest {
    private static final int SPARE = 4_096;

    private final SessionCluster cluster = new SessionCluster();
    private final TurnedCluster nodes = cluster.nodes;
    private final Node leader = nodes.leader();
    private final Node full = nodes.follower();
    private final Node third = nodes.nodes.values().stream()
            .filter(node -> node != leader && node != full)
            .findFirst()
            .orElseThrow();

    @BeforeEach
    void fill() {
        nodes.openSession(leader);
        full.journal.spareBytes(SPARE);
        cluster.pass(50);
    }

    private long add(Node through) {
        long index = ((Outcome.Applied) cluster.await(through.add(1))).index();
        cluster.pass(50);
        return index;
    }

    private CompletableFuture<Outcome> read(Freshness freshness) {
        return full.calls.read(freshness, new UnsafeBuffer(new byte[0]), 0, 0, TIMEOUT_NS);
    }

    @Test
    void aReadWithAFreshnessGoesToTheLeader() {
        long index = add(full);

        assertThat(cluster.await(read(Freshness.since(index))).asLong()).isEqualTo(1);
        assertThat(cluster.await(read(Freshness.within(Duration.ofMillis(1)))).asLong())
                .isEqualTo(1);
        assertThat(cluster.await(read(Freshness.since(1 << 20)))).isEqualTo(new Outcome.NotAppended(Reason.FAILED));
    }

    @Test
    void aForwardedReadStaysAReadWhenItsNodeBecomesTheLeader() {
        long index = add(leader);
        nodes.network.link(full.id, leader.id).dropWhere(frame -> true);
        CompletableFuture<Outcome> read = read(Freshness.since(index));
        cluster.pass(2);
        assertThat(full.count(Counter.QUERIES_FORWARDED)).isOne();

        third.loop.raft().members().declineLeadership();
        full.journal.spareBytes(Journal.UNLIMITED);
        nodes.network.link(full.id, leader.id).dropWhere(frame -> false);
        cluster.until("it has caught up", () -> full.loop.raft().commitIndex() >= index);
        assertThat(read).isNotDone();
        nodes.kill(leader);

        assertThat(cluster.await(read).asLong()).isEqualTo(1);
        assertThat(full.isLeader()).isTrue();
        assertThat(full.count(Counter.COMMANDS)).isZero();
    }

    @Test
    void aReaderUsesTheLeaderForAWhile() {
        Remote reader = cluster.reader(full);
        reader.read(Freshness.LATEST).asLong();
        add(leader);

        assertThat(reader.read(Freshness.LATEST).asLong()).isEqualTo(1);

        full.journal.spareBytes(Journal.UNLIMITED);
        cluster.pass(6_000);
        long answered = full.count(Counter.QUERIES);
        assertThat(reader.read(Freshness.LATEST).asLong()).isEqualTo(1);
        assertThat(full.count(Counter.QUERIES)).isEqualTo(answered + 1);
    }

    @Test
    void aBacklogThatDoesNotFitIsNotSentWhenAnotherMemberIsSilent() {
        long last = full.loop.raft().lastIndex();
        for (int i = 0; i < 400; i++) {
            cluster.await(leader.submit(Arrays.copyOf(Adder.add(1), 1_000))).asLong();
        }

        nodes.kill(third);
        cluster.pass(1_000);

        assertThat(leader.count(Counter.READ_ONLY)).isOne();
        assertThat(full.loop.raft().lastIndex()).isEqualTo(last);
        assertThat(cluster.await(full.sum()).asLong()).isEqualTo(400);
    }

    @Test
    void aShortBacklogIsSentIfNoOtherMajorityCanCommit() {
        full.journal.spareBytes(0);
        add(leader);

        nodes.kill(leader);

        assertThat(cluster.await(third.sum()).asLong()).isEqualTo(1);
    }

    @Test
    void aMemberWithoutAReserveIsSparedWhileOthersHaveOne() {
        full.journal.spareBytes(0);
        third.journal.spareBytes(1 << 20);
        cluster.pass(50);
        long last = full.loop.raft().lastIndex();

        cluster.keptAlive().session();
        cluster.pass(50);

        assertThat(leader.count(Counter.READ_ONLY)).isOne();
        assertThat(full.loop.raft().lastIndex()).isEqualTo(last);
    }
}
