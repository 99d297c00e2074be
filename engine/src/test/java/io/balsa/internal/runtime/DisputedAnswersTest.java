package io.balsa.internal.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.api.Command;
import io.balsa.api.CommandFeed;
import io.balsa.api.Freshness;
import io.balsa.api.NodeStatus.Divergence.State;
import io.balsa.api.Outcome;
import io.balsa.internal.client.Heard;
import io.balsa.internal.runtime.TurnedCluster.Node;
import io.balsa.node.Counter;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Rule 53: in a dispute, only the leader's side answers. */
@Timeout(60)
class DisputedAnswersTest extends DisputeFixture {
    private static final List<Freshness> FRESHNESSES =
            List.of(Freshness.LATEST, Freshness.since(1), Freshness.within(Duration.ofHours(1)));

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void everyReadOnEveryNodeGetsTheLeadersAnswer(boolean hashes) {
        disputeOfThree(hashes);

        for (int leader : new int[] {2, 3, 1}) {
            lead(leader);
            for (Node node : cluster.nodes.values()) {
                assertThat(sumOf(cluster.outcome(node.sum())))
                        .isEqualTo(node(leader).adder.sum());
                for (Freshness freshness : FRESHNESSES) {
                    var read = node.calls.read(freshness, new UnsafeBuffer(new byte[0]), 0, 0, TIMEOUT.toNanos());
                    assertThat(sumOf(cluster.outcome(read)))
                            .isEqualTo(node(leader).adder.sum());
                }
            }
        }
    }

    @Test
    void aClientThatReadsFromFollowersGetsTheLeadersAnswer() {
        disputeOfThree(true);
        SessionCluster clients = new SessionCluster(cluster);

        for (Freshness freshness : FRESHNESSES) {
            assertThat(sumOf(clients.reader(node(2)).read(freshness)))
                    .isEqualTo(node(1).adder.sum());
        }
    }

    @Test
    void aFollowerWithTheLeadersStateAnswersItself() {
        dispute(true);
        copyTo(3);
        write(1);
        assertThat(stateOf(3)).isEqualTo(State.DISPUTED);

        assertThat(sumOf(cluster.outcome(node(3).sum()))).isEqualTo(rightSum + 100);
        assertThat(node(3).count(Counter.QUERIES_FORWARDED)).isZero();
    }

    @Test
    void aFormerLeaderHandsItsCallersTheResultsOfTheNewOne() {
        disputeOfThree(true);
        cluster.openSession(node(1));
        List.of(2, 3).forEach(id -> cluster.network.link(id, 1).cut());
        CompletableFuture<Outcome> pending = node(1).add(1);
        cluster.turns(10);
        List.of(2, 3).forEach(id -> cluster.network.link(1, id).cut());
        cluster.until("another leader", () -> node(2).isLeader() || node(3).isLeader());
        cluster.turns(50);
        cluster.network.heal();

        assertThat(sumOf(cluster.outcome(pending)))
                .isEqualTo(cluster.leader().adder.sum())
                .isNotEqualTo(node(1).adder.sum());
    }

    @Test
    void theOtherSideReportsAGapInPlaceOfItsMessages() {
        disputeOfThree(true);
        Heard heard = new Heard();
        node(2).loop.parts.messages.own().deliverTo(heard);
        cluster.openSession(node(2));

        cluster.outcome(node(2).submit(Adder.addAndTell(1, 0, 1)));
        cluster.turns(200);

        assertThat(heard.numbers).containsExactly(Heard.MISSED);
    }

    @Test
    void aFeedOnAnyNodeGetsTheLeadersSnapshot() throws Exception {
        disputeOfThree(true);
        cluster.nodes.values().forEach(node -> node.loop.wantSnapshot());
        cluster.turns(10);

        for (int leader : new int[] {2, 3, 1}) {
            lead(leader);
            cluster.turns(10);
            for (Node node : cluster.nodes.values()) {
                assertThat(FencedNodeTest.restoredSum(
                                cluster, node.calls.feeds().tail(CommandFeed.END)))
                        .isEqualTo(node(leader).adder.sum());
            }
        }
    }

    @Test
    void aFeedOnAnyNodeGetsOnlyTheTimersOfTheLeadersState() {
        snapshots =
                TestConfigs.snapshotsBuilder(1 << 30).maxCursorLagBytes(1 << 20).build();
        disputeOfThree(true);
        List<Timers> readers = cluster.nodes.values().stream()
                .map(node -> new Timers(node.calls.feeds().tail(node.loop.appliedIndex() + 1), new ArrayList<>()))
                .toList();
        readFor(readers, 200);
        cluster.nodes.values().forEach(node -> node.adder.timerError = node.id);

        cluster.outcome(node(1).submit(Adder.addLater(10, 10)));
        readFor(readers, 2_000);

        assertThat(readers).allSatisfy(reader -> assertThat(reader.fired).containsExactly(11L));
    }

    private record Timers(CommandFeed feed, List<Long> fired) implements CommandFeed.EventHandler {
        @Override
        public void onCommand(Command command) {}

        @Override
        public void onTimer(long timer, long index, long clusterTimeMs) {
            fired.add(timer);
        }
    }

    private void readFor(List<Timers> readers, int turns) {
        for (int i = 0; i < turns; i++) {
            readers.forEach(reader -> reader.feed.pollWithEvents(reader, Duration.ZERO));
            cluster.turn();
        }
    }

    private void disputeOfThree(boolean hashes) {
        begin(hashes);
        node(1).adder.corrupt(100);
        node(3).adder.corrupt(300);
        write(1);
        assertThat(cluster.nodes.keySet()).allMatch(id -> stateOf(id) == State.DISPUTED);
    }

    private static long sumOf(Outcome outcome) {
        return new UnsafeBuffer(((Outcome.Applied) outcome).result()).getLong(0);
    }
}
