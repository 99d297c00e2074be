package io.balsa.internal.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.api.Freshness;
import io.balsa.api.Outcome;
import io.balsa.api.Reason;
import io.balsa.internal.runtime.SessionCluster.Remote;
import io.balsa.internal.runtime.TurnedCluster.Node;
import io.balsa.node.Counter;
import java.time.Duration;
import org.junit.jupiter.api.Test;

/** Reads with a freshness from a remote client, at the leader and at followers. */
class RemoteReadsTest {
    private final SessionCluster cluster = new SessionCluster();
    private final TurnedCluster nodes = cluster.nodes;
    private final Node leader = nodes.leader();
    private final Node follower = nodes.follower();

    private long add(long number) {
        return ((Outcome.Applied) cluster.await(leader.add(number))).index();
    }

    @Test
    void aFollowerServesEveryKindOfRead() {
        Remote reader = cluster.reader(follower);

        assertThat(reader.read(Freshness.since(add(1))).asLong()).isEqualTo(1);
        add(1);
        assertThat(reader.read(Freshness.LATEST).asLong()).isEqualTo(2);
        assertThat(reader.read(Freshness.within(Duration.ofSeconds(1))).asLong())
                .isEqualTo(2);
        assertThat(reader.read(Freshness.since(1 << 20))).isEqualTo(new Outcome.NotAppended(Reason.FAILED));

        assertThat(follower.count(Counter.QUERIES)).isEqualTo(4);
        assertThat(leader.count(Counter.QUERIES)).isZero();
    }

    @Test
    void aFollowerThatIsCutOffAnswersOnlyWithinTheBounds() {
        Remote reader = cluster.reader(follower);
        long first = add(1);
        reader.read(Freshness.LATEST).asLong();
        nodes.network.link(leader.id, follower.id).dropWhere(frame -> true);
        long second = add(1);

        assertThat(reader.read(Freshness.since(first)).asLong()).isEqualTo(1);
        assertThat(reader.read(Freshness.within(Duration.ofSeconds(10))).asLong())
                .isEqualTo(1);
        Outcome fresh = reader.read(Freshness.since(second));
        assertThat((fresh.isApplied() ? fresh : reader.read(Freshness.since(second))).asLong())
                .isEqualTo(2);
    }

    @Test
    void anOrdinaryClientReadsStaleStateWhileThereIsNoLeader() {
        Remote client = cluster.client();
        long index = ((Outcome.Applied) client.submit(Adder.add(3))).index();
        cluster.pass(200);
        nodes.nodes.values().stream().filter(node -> node != follower).toList().forEach(nodes::kill);

        assertThat(client.read(Freshness.since(index)).asLong()).isEqualTo(3);
        assertThat(client.read(Freshness.LATEST)).isEqualTo(new Outcome.NotAppended(Reason.NO_LEADER));
    }

    @Test
    void aReaderGoesToTheLeaderForACommandAndReturns() {
        Remote reader = cluster.reader(follower);
        reader.read(Freshness.LATEST).asLong();

        assertThat(reader.submit(Adder.add(3)).asLong()).isEqualTo(3);
        cluster.pass(2500);

        assertThat(reader.read(Freshness.LATEST).asLong()).isEqualTo(3);
        assertThat(follower.count(Counter.QUERIES)).isEqualTo(2);
    }

    @Test
    void aReaderLeavesAFollowerThatDies() {
        Remote reader = cluster.reader(follower);
        reader.read(Freshness.LATEST).asLong();

        nodes.kill(follower);

        assertThat(reader.read(Freshness.since(add(1))).asLong()).isEqualTo(1);
    }
}
