package io.balsa.internal.runtime;

import static io.balsa.internal.runtime.OrderFixture.LONG;
import static io.balsa.internal.runtime.OrderFixture.SHORT;
import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.api.Outcome;
import io.balsa.api.ReplicatedStateMachine;
import io.balsa.internal.client.CallMethods;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.CsvSource;

/** Commands keep their order although the leader has not heard node 3. */
@ParameterizedClass(name = "{0}, remote client: {1}")
@CsvSource({"NEW, false", "NEW, true", "RESTARTED, false", "RESTARTED, true", "COMPACTED, false", "COMPACTED, true"})
class AbsentFounderTest {
    enum Start {
        NEW,
        RESTARTED,
        /** Restarted from snapshots. */
        COMPACTED
    }

    private final SessionCluster cluster = new SessionCluster();
    private final TurnedCluster nodes = cluster.nodes;
    private final LossyRequests losses = new LossyRequests();
    private final ReplicatedStateMachine caller;

    AbsentFounderTest(Start start, boolean isRemote) {
        if (start != Start.NEW) {
            nodes.leader();
            cluster.pass(200);
        }
        if (start == Start.COMPACTED) {
            cluster.snapshotAll();
        }
        nodes.aroundTransports = losses;
        cluster.restartAll();
        nodes.kill(Objects.requireNonNull(nodes.nodes.get(3)));
        nodes.leader();
        caller = new CallMethods(isRemote ? cluster.client().calls : nodes.follower().calls);
        cluster.await(caller.submit(Adder.add(0), LONG)).asLong();
        cluster.pass(20);
    }

    @Test
    void aLostOrderIsNotOvertakenByItsCancellation() {
        losses.requestsToDrop = 1;
        var order = caller.submit(Adder.add(1), LONG);
        cluster.pass(1);
        var cancellation = caller.submit(Adder.add(2), LONG);

        assertThat(List.of(cluster.await(order), cluster.await(cancellation))).allMatch(Outcome::isApplied);
        assertThat(nodes.leader().adder.added).containsExactly(0L, 1L, 2L);
    }

    @Test
    void aCommandThatWasGivenUpIsNotAppliedAfterALaterOne() {
        losses.requestsToDrop = 2;
        assertThat(cluster.await(caller.submit(Adder.add(1), SHORT))).isInstanceOf(Outcome.Unknown.class);
        cluster.pass(5);
        cluster.await(caller.submit(Adder.add(2), LONG)).asLong();
        losses.deliversDropped = true;
        cluster.pass(50);

        assertThat(nodes.leader().adder.added).containsExactly(0L, 2L);
    }

    @Test
    void commandsArePipelined() {
        var raft = nodes.leader().loop.raft();
        long before = raft.lastIndex();
        nodes.nodes.values().forEach(node -> node.journal.holdDurability(true));
        for (int number = 1; number <= 5; number++) {
            var unused = caller.submit(Adder.add(number), LONG);
            cluster.pass(3);
        }

        assertThat(raft.lastIndex() - before).isEqualTo(5);
    }
}
