package io.balsa.internal.runtime;

import static io.balsa.internal.client.CallForms.SUBMIT;
import static io.balsa.internal.runtime.BatchCaller.sumUpTo;
import static java.nio.ByteOrder.LITTLE_ENDIAN;
import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.api.Outcome;
import io.balsa.internal.client.CallForms;
import io.balsa.internal.runtime.BatchCaller.Place;
import io.balsa.internal.runtime.TurnedCluster.Node;
import io.balsa.node.Counter;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** A batch that takes several turns to apply: reads may see the state within it, and snapshots may not (Rule 38). */
@Timeout(60)
class LongBatchTest {
    private static final int PER_TURN = 3;
    private static final int COMMANDS = 60;

    private final TurnedCluster cluster = new TurnedCluster(
                    3,
                    TestConfigs.raft(),
                    TestConfigs.limitsBuilder().appliesPerTurn(PER_TURN).build())
            .withoutSlowStart();

    @BeforeEach
    void keepSnapshots() {
        cluster.keepSnapshots(TestConfigs.snapshots(1 << 30));
        List.copyOf(cluster.nodes.values()).forEach(this::restart);
    }

    private Node restart(Node node) {
        cluster.kill(node);
        return cluster.start(node.id);
    }

    /** Submits a batch, and turns until that node has applied its first commands. */
    private BatchCaller beginBatch(Node node) {
        BatchCaller caller = BatchCaller.at(cluster, Place.LEADER);
        caller.submitAll(SUBMIT, COMMANDS);
        cluster.until("the first commands", () -> !node.adder.added.isEmpty());
        assertThat(node.adder.added).hasSize(PER_TURN);
        return caller;
    }

    @Test
    void eachTurnAppliesAndAnswersItsShare() {
        Node leader = cluster.leader();
        BatchCaller caller = beginBatch(leader);
        for (int done = PER_TURN; done < COMMANDS; done += PER_TURN) {
            assertThat(caller.applied).hasSize(done);
            assertThat(leader.loop.appliedIndex())
                    .isEqualTo(caller.applied.lastEntry().getValue().index());
            cluster.turn();
        }
        caller.assertAllApplied();
    }

    @Test
    void aStaleReadSeesTheStateAfterAWholeCommandAndALinearizableOneSeesTheWholeBatch() {
        Node follower = cluster.follower();
        beginBatch(follower);
        UnsafeBuffer sinceFirstEntry = new UnsafeBuffer(new byte[2 * Long.BYTES]);
        sinceFirstEntry.putLong(0, 1, LITTLE_ENDIAN);
        long indexBeforeBatch = follower.loop.appliedIndex() - PER_TURN;
        CompletableFuture<Outcome> stale = follower.calls.call(CallForms.READ, sinceFirstEntry, 0, 2 * Long.BYTES);
        List<CompletableFuture<Outcome>> fresh =
                List.of(follower.sum(), cluster.leader().sum());

        assertThat(cluster.outcome(stale)).isInstanceOfSatisfying(Outcome.Applied.class, read -> {
            assertThat(read.index() - indexBeforeBatch).isBetween(1L, COMMANDS - 1L);
            assertThat(read.asLong()).isEqualTo(sumUpTo(read.index() - indexBeforeBatch));
        });
        assertThat(fresh).allMatch(read -> cluster.outcome(read).asLong() == sumUpTo(COMMANDS));
    }

    @Test
    void aSnapshotWaitsForTheEndOfTheBatchAndNotForThoseBehindIt() {
        Node follower = cluster.follower();
        BatchCaller caller = beginBatch(follower);
        long endOfBatch = follower.loop.appliedIndex() - PER_TURN + COMMANDS;
        follower.loop.wantSnapshot();
        for (int batch = 0; batch < 3; batch++) {
            caller.submitAll(SUBMIT, 20);
            cluster.turn();
        }
        cluster.until("a snapshot", () -> follower.loop.snapshotIndex() > 0);
        assertThat(follower.loop.snapshotIndex()).isEqualTo(endOfBatch);

        Node restarted = restart(follower);

        assertThat(restarted.adder.sum()).isEqualTo(sumUpTo(COMMANDS));
        caller.assertAllApplied();
    }

    @Test
    void aNodeThatRestartsWithinABatchAppliesItFromTheJournalInSeveralTurns() {
        Node follower = cluster.follower();
        BatchCaller caller = beginBatch(follower);
        caller.submitAll(SUBMIT, COMMANDS);
        cluster.turns(5);
        Node restarted = restart(follower);
        restarted.adder.labour = () -> cluster.clock.advanceNs(4_000_000);

        caller.assertAllApplied();
        assertThat(restarted.adder.added).isEqualTo(caller.numbers());
        assertThat(restarted.count(Counter.APPLIED_COLD)).isGreaterThan(COMMANDS / 2);
        assertThat(restarted.longestTurnNs).isLessThan(TestConfigs.raft().electionTimeoutNs() / 4);
    }
}
