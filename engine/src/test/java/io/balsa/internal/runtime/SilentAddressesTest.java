package io.balsa.internal.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.api.Freshness;
import io.balsa.api.Member;
import io.balsa.api.Membership;
import io.balsa.api.Outcome;
import io.balsa.config.LoopConfig;
import io.balsa.internal.client.CallEvents;
import io.balsa.internal.client.CallForms;
import io.balsa.internal.client.PendingCalls;
import io.balsa.internal.client.remote.ClientLoop;
import io.balsa.internal.client.remote.ClientSettings;
import io.balsa.internal.runtime.TurnedCluster.Node;
import io.balsa.testing.MemoryClientTransport;
import io.balsa.testing.MemoryNetwork;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.logging.Logger;
import java.util.stream.IntStream;
import org.agrona.concurrent.UnsafeBuffer;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Members that are down do not lengthen a client's failover, and slow ones are not taken for down. A turn is a millisecond of simulated time. */
class SilentAddressesTest {
    private static final long MS = 1_000_000;
    private static final long ELECTION_NS = 500 * MS;
    /** Far below the 500 ms for which a client waits for a connection. */
    private static final long SLACK_NS = 120 * MS;

    private final TurnedCluster cluster = new TurnedCluster(
            0, TestConfigs.raft().toBuilder().electionTimeoutNs(ELECTION_NS).build(), TestConfigs.limits());
    private final PendingCalls calls =
            new PendingCalls(TestConfigs.limits(), cluster.clock::nowNs, -5, CallEvents.logged());
    private final MemoryClientTransport link = cluster.network.client();

    private static List<Member> members(int first, int last) {
        return IntStream.rangeClosed(first, last)
                .mapToObj(TurnedCluster::member)
                .toList();
    }

    private Node start(int voters, int learners) {
        Membership all = new Membership(members(1, voters), List.of(), members(voters + 1, voters + learners));
        all.all().forEach(member -> cluster.start(member.id(), all));
        Node leader = cluster.leader();
        cluster.turns(100);
        return leader;
    }

    private ClientLoop client(boolean readsFromFollowers, int... ids) {
        ClientSettings settings = new ClientSettings(
                "test",
                0,
                IntStream.of(ids).mapToObj(MemoryNetwork::address).toList(),
                TestConfigs.limits(),
                LoopConfig.builder().build(),
                ClientSettings.Times.DEFAULT,
                null,
                null,
                readsFromFollowers,
                false,
                null,
                true);
        return new ClientLoop(settings, link, calls, cluster.clock::nowNs, 4711);
    }

    private void kill(int id) {
        cluster.kill(Objects.requireNonNull(cluster.nodes.get(id)));
    }

    private CompletableFuture<Outcome> add() {
        return calls.forms().call(CallForms.SUBMIT, new UnsafeBuffer(Adder.add(1)), 0, Long.BYTES, 10_000 * MS);
    }

    /** @return for how long the cluster had a leader until the call was applied */
    private long await(ClientLoop client, CompletableFuture<Outcome> outcome) {
        long ledNs = 0;
        while (!outcome.isDone()) {
            client.turn();
            calls.completions().drain();
            cluster.turn();
            ledNs += cluster.nodes.values().stream().anyMatch(Node::isLeader) ? MS : 0;
        }
        assertThat(outcome.join().isApplied()).isTrue();
        return ledNs;
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void deadLearnersCostNothing(boolean readsFromFollowers) {
        Node leader = start(3, 3);
        ClientLoop client = client(readsFromFollowers, leader.id, 4, 5, 6);
        await(client, add());
        List.of(4, 5, 6, leader.id).forEach(this::kill);

        assertThat(await(client, add())).isLessThan(SLACK_NS);
    }

    @Test
    void deadVotersCostLittle() {
        Node leader = start(5, 0);
        int dead = cluster.follower().id;
        ClientLoop client = client(false, leader.id, dead);
        await(client, add());
        kill(dead);
        cluster.kill(leader);
        // An election that is over before the client has noticed anything, as when a leader hangs.
        cluster.leader();

        assertThat(await(client, add())).isLessThan(SLACK_NS + 50 * MS);
    }

    @ParameterizedTest
    @ValueSource(ints = {2_100, 3_500})
    void nodesWhoseHandshakesOutlastTheConnectTimeoutAreReached(int ms) {
        start(3, 0);
        link.withHandshake(ms * MS, cluster.clock::nowNs);

        // One attempt that times out, and at most a follower and the leader.
        assertThat(await(client(false, 1, 2, 3), add())).isLessThan(3 * ms * MS);
    }

    @ParameterizedTest
    @ValueSource(ints = {450, 900})
    void nodesWhoseRoundTripOutlastsTheAnswerTimeoutAreReached(int ms) {
        start(3, 0);
        link.monitored().delayed(ms * MS, cluster.clock::nowNs);

        assertThat(await(client(false, 1, 2, 3), add())).isLessThan(7 * ms * MS);
    }

    @Test
    void aClientThatReachesNoNodeLogsOnceWhatItHasTried() {
        List<String> lines = new CopyOnWriteArrayList<>();
        Logger logger = Logger.getLogger("io.balsa.client");
        logger.setFilter(line -> line.getMessage().contains(MemoryNetwork.address(71)) && lines.add(line.getMessage()));
        try {
            ClientLoop client = client(false, 71, 72);
            for (int ms = 0; ms < 20_000; ms++) {
                client.turn();
                cluster.turn();
            }
            Awaitility.await().until(() -> !lines.isEmpty());
        } finally {
            logger.setFilter(null);
        }
        assertThat(lines).singleElement().asString().contains("no node answers", MemoryNetwork.address(72));
    }

    @Test
    void aReaderWhoseLearnerDiesMovesToTheNextLearner() {
        start(3, 2);
        ClientLoop client = client(true, 4, 5);
        await(client, read());
        kill(4);
        List.of(1, 2, 3).forEach(this::kill);
        long beganNs = cluster.clock.nowNs();

        await(client, read());

        assertThat(cluster.clock.nowNs() - beganNs).isLessThan(SLACK_NS);
    }

    private CompletableFuture<Outcome> read() {
        return calls.forms().read(Freshness.since(1), new UnsafeBuffer(new byte[0]), 0, 0, 10_000 * MS);
    }
}
