package io.balsa.internal.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.api.Outcome;
import io.balsa.api.Reason;
import io.balsa.internal.client.CallEvents;
import io.balsa.internal.client.CallForms;
import io.balsa.internal.client.PendingCalls;
import io.balsa.internal.client.remote.ClientLoop;
import io.balsa.internal.runtime.TurnedCluster.Node;
import io.balsa.testing.MemorySnapshotStore;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Test;

/** A client of the cluster before outlives a restore from a backup. */
class RestoredClusterTest {

    private final TurnedCluster cluster = new TurnedCluster(3);
    private final PendingCalls pendingCalls =
            new PendingCalls(TestConfigs.limits(), cluster.clock::nowNs, -5, CallEvents.logged());
    private final ClientLoop client = cluster.client(pendingCalls);

    private Outcome add(long number) {
        CompletableFuture<Outcome> outcome =
                pendingCalls.forms().call(CallForms.SUBMIT, new UnsafeBuffer(Adder.add(number)), 0, Long.BYTES);
        cluster.until("an outcome", () -> {
            client.turn();
            pendingCalls.completions().drain();
            return outcome.isDone();
        });
        return outcome.join();
    }

    /** Another client was there first, and has a session. */
    private void requireOwnResults() {
        Node other = cluster.leader();
        for (int i = 0; i < 5; i++) {
            assertThat(cluster.outcome(other.add(10)).isApplied()).isTrue();
        }
        assertThat(add(2).asLong()).isEqualTo(52);
        assertThat(other.adder.sum()).isEqualTo(52);
    }

    private Node withBackup() {
        cluster.keepSnapshots(TestConfigs.snapshots(1 << 20));
        for (Node node : List.copyOf(cluster.nodes.values())) {
            cluster.kill(node);
            cluster.start(node.id);
        }
        Node leader = cluster.leader();
        leader.loop.wantSnapshot();
        cluster.until("a backup", () -> !cluster.store(leader.id).list().isEmpty());
        return leader;
    }

    /** Another client has the session there that this one had in the cluster before: the results of its commands are not this one's. */
    @Test
    void aClientOfBeforeNeverUsesTheSessionOfAnother() throws Exception {
        Node leader = withBackup();
        MemorySnapshotStore backups = cluster.store(leader.id);
        CallForms plain = leader.calls;
        cluster.outcome(plain.call(CallForms.PLAIN, new UnsafeBuffer(Adder.add(0)), 0, Long.BYTES));
        assertThat(add(1).isApplied()).isTrue();

        cluster.restore(backups);
        requireOwnResults();
    }

    @Test
    void aClientThatKnowsOfLaterTermsIsServed() throws Exception {
        MemorySnapshotStore backups = cluster.store(withBackup().id);
        for (int i = 0; i < 5; i++) {
            Node next = cluster.follower();
            cluster.outcome(next.cluster.transfer(next.id, Duration.ofSeconds(5)));
        }
        assertThat(add(1).isApplied()).isTrue();

        cluster.restore(backups);
        assertThat(add(2).asLong()).isEqualTo(2);
        assertThat(add(3).asLong()).isEqualTo(5);
    }

    /** Both clusters begin at the same index, so the session of another client has the name there that this one's had in the first. */
    @Test
    void aClientOfARestoredClusterNeverUsesTheSessionOfAnotherInTheNext() throws Exception {
        MemorySnapshotStore backups = cluster.store(withBackup().id);
        cluster.restore(backups);
        assertThat(add(1).asLong()).isEqualTo(1);

        cluster.restore(backups);
        requireOwnResults();
    }

    @Test
    void whatWasUnderWayWithTheClusterBeforeIsForgotten() throws Exception {
        MemorySnapshotStore backups = cluster.store(withBackup().id);
        cluster.restore(backups);
        assertThat(add(1).asLong()).isEqualTo(1);
        CompletableFuture<Outcome> underWay =
                pendingCalls.forms().call(CallForms.SUBMIT, new UnsafeBuffer(Adder.add(10)), 0, Long.BYTES);
        client.turn();

        cluster.restore(backups);
        cluster.until("an outcome", () -> {
            client.turn();
            pendingCalls.completions().drain();
            return underWay.isDone();
        });
        assertThat(underWay.join()).isEqualTo(new Outcome.Unknown(Reason.FORGOTTEN));
        assertThat(add(2).asLong()).isEqualTo(2);
    }

    /** The survivor lacks what the lost majority had, and its next entries have the same indices. */
    @Test
    void aClientGoesOnAfterARecovery() throws Exception {
        Node survivor = cluster.follower();
        cluster.kill(survivor);
        for (int i = 0; i < 5; i++) {
            Node next = cluster.follower();
            cluster.outcome(next.cluster.transfer(next.id, Duration.ofSeconds(5)));
        }
        assertThat(add(1).asLong()).isEqualTo(1);

        cluster.recover(survivor.id);
        cluster.leader();
        assertThat(add(2).asLong()).isEqualTo(2);
        assertThat(add(3).asLong()).isEqualTo(5);
    }
}
