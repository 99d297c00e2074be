package io.balsa.internal.runtime;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;

import io.balsa.api.Outcome;
import io.balsa.internal.client.CallForms;
import io.balsa.internal.runtime.TurnedCluster.Node;
import io.balsa.spi.SnapshotHead;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** A state machine without room for two states discards its own before it reads a member's snapshot. */
@Timeout(60)
class DiscardedStateTest {
    private final TurnedCluster cluster = new TurnedCluster(3);
    private Node behind;
    private Node leader;

    /** The member has the sum 1, and the others have purged the log that leads to 3. */
    @BeforeEach
    void leaveAMemberBehindTheLog() {
        cluster.keepSnapshots(TestConfigs.snapshots(1 << 30));
        for (Node node : List.copyOf(cluster.nodes.values())) {
            cluster.kill(node);
            cluster.start(node.id);
        }
        behind = cluster.follower();
        behind.adder.discards = true;
        leader = cluster.leader();
        cluster.outcome(leader.add(1));
        cluster.until("the first sum", () -> behind.adder.sum() == 1);
        cluster.network.isolate(behind.id);
        for (int i = 0; i < 2; i++) {
            cluster.outcome(leader.add(1));
            leader.loop.wantSnapshot();
            cluster.turns(10);
        }
        cluster.turns(1000);
        cluster.network.heal();
    }

    @Test
    void aReadThatAnyStateMayAnswerWaitsForTheNewOne() {
        cluster.until("the discarded state", () -> behind.adder.discarded == 1);
        ByteBuffer fromIndexOne = ByteBuffer.allocate(2 * Long.BYTES).order(ByteOrder.LITTLE_ENDIAN);
        fromIndexOne.putLong(1).putLong(0);

        CompletableFuture<Outcome> read =
                behind.calls.call(CallForms.READ, new UnsafeBuffer(fromIndexOne), 0, fromIndexOne.capacity());

        assertThat(cluster.outcome(read).asLong()).isEqualTo(3);
        assertThat(cluster.outcome(behind.add(1)).asLong()).isEqualTo(4);
        assertThat(cluster.outcome(behind.sum()).asLong()).isEqualTo(4);
        assertThat(behind.adder.discarded).isEqualTo(1);
    }

    @Test
    void nothingIsDiscardedForASnapshotThatArrivesDamaged() throws IOException {
        SnapshotHead damaged = cluster.store(leader.id).list().getFirst();
        cluster.store(leader.id).damage(damaged);

        cluster.until("its rejection", () -> !cluster.store(leader.id).list().contains(damaged));

        assertThat(behind.adder.discarded).isZero();
        cluster.until("the sum", () -> behind.adder.sum() == 3);
    }

    @Test
    void aNodeThatCannotReadTheSnapshotAfterwardsStopsAndStartsFromIt() {
        behind.adder.failsToRestore = true;

        assertThatIllegalStateException()
                .isThrownBy(() -> cluster.turns(5000))
                .withMessageContaining("too many open files")
                .withMessageContaining("start the node again");

        cluster.kill(behind);
        assertThat(cluster.start(behind.id).adder.sum()).isEqualTo(3);
    }

    @Test
    void aStateMachineThatDoesNotAskForItKeepsItsState() {
        behind.adder.discards = false;

        cluster.until("the sum", () -> behind.adder.sum() == 3);

        assertThat(behind.adder.discarded).isZero();
    }
}
