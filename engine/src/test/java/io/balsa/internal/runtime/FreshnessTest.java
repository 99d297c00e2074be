package io.balsa.internal.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.api.Outcome;
import io.balsa.api.Reason;
import io.balsa.internal.client.CallForms;
import io.balsa.internal.runtime.TurnedCluster.Node;
import io.balsa.node.Counter;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Test;

/** Reads that an older state may answer. */
class FreshnessTest {
    private static final long MS = 1_000_000;

    private final TurnedCluster cluster = new TurnedCluster(3);
    private final Node follower = cluster.follower();

    private CompletableFuture<Outcome> sum(long index, long ageNs) {
        ByteBuffer call = ByteBuffer.allocate(2 * Long.BYTES).order(ByteOrder.LITTLE_ENDIAN);
        call.putLong(index).putLong(ageNs);
        return follower.calls.call(CallForms.READ, new UnsafeBuffer(call), 0, call.capacity());
    }

    @Test
    void aStateThatWasTheNewestALittleEarlierAnswersWithoutALeader() {
        cluster.outcome(cluster.leader().add(5));
        cluster.outcome(follower.sum());
        cluster.network.isolate(follower.id);
        cluster.turns(100);
        assertThat(cluster.outcome(sum(0, 200 * MS)).asLong()).isEqualTo(5);
        cluster.turns(150);
        assertThat(cluster.outcome(sum(0, 200 * MS))).isEqualTo(new Outcome.NotAppended(Reason.NO_LEADER));
    }

    /** The sender looks through all pending requests when the session opens, and must pass over the reads. */
    @Test
    void readsThatWaitForALaterTurnNeverReachTheLog() {
        Node leader = cluster.leader();
        long index = ((Outcome.Applied) cluster.outcome(leader.add(5))).index();
        cluster.until("the follower", () -> follower.adder.sum() == 5);
        cluster.turn();
        follower.adder.labour = () -> cluster.clock.advanceNs(10 * MS);
        List<CompletableFuture<Outcome>> reads = new ArrayList<>();
        for (int i = 0; i < 100; i++) {
            reads.add(sum(index, 0));
        }

        assertThat(cluster.outcome(follower.add(0)).isApplied()).isTrue();

        assertThat(leader.count(Counter.COMMANDS)).isEqualTo(2);
        reads.forEach(read -> assertThat(cluster.outcome(read).asLong()).isEqualTo(5));
    }

    @Test
    void slowReadsAreAnsweredWithoutALeaderInSeveralTurns() {
        Outcome.Applied applied =
                (Outcome.Applied) cluster.outcome(cluster.leader().add(5));
        cluster.until("the follower", () -> follower.adder.sum() == 5);
        cluster.turn();
        cluster.network.isolate(follower.id);
        cluster.until("no leader", () -> follower.loop.raft().leaderId() == 0);
        follower.adder.labour = () -> cluster.clock.advanceNs(10 * MS);
        List<CompletableFuture<Outcome>> reads = new ArrayList<>();
        for (int i = 0; i < 50; i++) {
            reads.add(sum(applied.index(), 0));
        }
        long beganNs = cluster.clock.nowNs();
        follower.turn();
        assertThat(cluster.clock.nowNs() - beganNs).isLessThan(100 * MS);
        reads.forEach(read -> assertThat(cluster.outcome(read).asLong()).isEqualTo(5));
    }

    @Test
    void aStateThatReflectsAnEntryAnswersWithoutALeader() {
        Outcome.Applied applied =
                (Outcome.Applied) cluster.outcome(cluster.leader().add(5));
        cluster.until("the follower", () -> follower.adder.sum() == 5);
        cluster.turn();
        cluster.network.isolate(follower.id);
        assertThat(cluster.outcome(sum(applied.index(), 0)).asLong()).isEqualTo(5);
        assertThat(cluster.outcome(sum(applied.index() + 1, 0)))
                .as("not there yet")
                .isEqualTo(new Outcome.NotAppended(Reason.NO_LEADER));
    }

    @Test
    void aRecentStateThatLacksTheIndexDoesNotAnswer() {
        Node leader = cluster.leader();
        cluster.outcome(follower.sum());
        cluster.network.isolate(follower.id);
        Outcome.Applied applied = (Outcome.Applied) cluster.outcome(leader.add(5));

        CompletableFuture<Outcome> read = sum(applied.index(), 60_000 * MS);
        cluster.turns(10);
        assertThat(read).isNotDone();
        cluster.network.heal();
        assertThat(cluster.outcome(read).asLong()).isEqualTo(5);
    }

    @Test
    void anOldStateThatHasTheIndexDoesNotAnswer() {
        Outcome.Applied applied =
                (Outcome.Applied) cluster.outcome(cluster.leader().add(5));
        cluster.outcome(follower.sum());
        cluster.network.isolate(follower.id);
        cluster.turns(100);

        assertThat(cluster.outcome(sum(applied.index(), 200 * MS)).asLong()).isEqualTo(5);
        assertThat(cluster.outcome(sum(applied.index(), 50 * MS))).isEqualTo(new Outcome.NotAppended(Reason.NO_LEADER));
    }

    @Test
    void anIndexThatIsNotCommittedIsRefused() {
        long beyond = cluster.leader().loop.raft().lastIndex() + 1;

        assertThat(cluster.outcome(sum(beyond, 0))).isEqualTo(new Outcome.NotAppended(Reason.FAILED));
    }
}
