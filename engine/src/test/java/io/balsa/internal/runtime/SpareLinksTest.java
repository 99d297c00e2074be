package io.balsa.internal.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.api.ClusterOutcome;
import io.balsa.api.MembershipChange;
import io.balsa.api.Outcome;
import io.balsa.api.RoleName;
import io.balsa.config.LoopConfig;
import io.balsa.internal.client.CallEvents;
import io.balsa.internal.client.CallForms;
import io.balsa.internal.client.Heard;
import io.balsa.internal.client.PendingCalls;
import io.balsa.internal.client.SessionTerms;
import io.balsa.internal.client.remote.ClientLoop;
import io.balsa.internal.client.remote.ClientSettings;
import io.balsa.internal.runtime.TurnedCluster.Node;
import io.balsa.node.Counter;
import io.balsa.testing.MemoryClientDriver;
import io.balsa.testing.MemoryClientTransport;
import io.balsa.testing.MemoryNetwork;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.agrona.concurrent.UnsafeBuffer;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Clients whose links share a driver, and take long to come up. A turn is a millisecond of simulated time. */
class SpareLinksTest {
    private static final long MS = 1_000_000;
    private static final int HANDSHAKE_MS = 300;
    private static final int HELLOS_MS = 40;
    private static final Duration TIMEOUT = Duration.ofSeconds(20);

    private final TurnedCluster cluster = new TurnedCluster(
            3,
            TestConfigs.raft().toBuilder().electionTimeoutNs(500 * MS).build(),
            TestConfigs.limits().toBuilder().maxClients(64).build());
    private final Node leader = cluster.leader();
    private final Node follower = cluster.follower();
    private final List<Client> clients = new ArrayList<>();
    private @Nullable SessionTerms kept;
    private int roundTripMs;
    private int handshakeMs = HANDSHAKE_MS;
    private boolean reportsHandshake = true;

    private final class Client {
        final MemoryClientDriver driver = new MemoryClientDriver(() -> cluster.network
                .client()
                .monitored()
                .reportingHandshake(reportsHandshake)
                .delayed(roundTripMs * MS, cluster.clock::nowNs)
                .withHandshake(handshakeMs * MS, cluster.clock::nowNs));
        final PendingCalls calls =
                new PendingCalls(TestConfigs.limits(), cluster.clock::nowNs, -5, CallEvents.logged());
        final ClientLoop loop;

        Client(boolean keepsSpares, Node first) {
            ClientSettings settings = new ClientSettings(
                    "test",
                    0,
                    List.of(MemoryNetwork.address(first.id)),
                    TestConfigs.limits(),
                    LoopConfig.builder().build(),
                    ClientSettings.Times.DEFAULT,
                    null,
                    kept,
                    false,
                    false,
                    null,
                    keepsSpares);
            loop = new ClientLoop(settings, driver, calls, cluster.clock::nowNs, 4711L + clients.size());
            clients.add(this);
        }

        CompletableFuture<Outcome> add() {
            return calls.forms()
                    .call(CallForms.SUBMIT, new UnsafeBuffer(Adder.add(1)), 0, Long.BYTES, TIMEOUT.toNanos());
        }

        int msToAdd() {
            CompletableFuture<Outcome> outcome = add();
            int ms = msUntil(outcome::isDone);
            assertThat(outcome.join().isApplied()).isTrue();
            return ms;
        }
    }

    private Client withSpares() {
        Client client = new Client(true, leader);
        client.msToAdd();
        msUntil(() -> IntStream.of(1, 2, 3).allMatch(client.driver::isLinkedTo));
        client.msToAdd();
        return client;
    }

    @Test
    void theyComeUpAfterTheFirstCallAndCarryNothing() {
        Client client = new Client(true, leader);
        pass(3_000);
        assertThat(client.driver.opened).hasSize(1);

        client.msToAdd();
        pass(6_000);

        assertThat(client.driver.opened).hasSize(3).allMatch(MemoryClientTransport::isConnected);
        assertThat(client.driver.opened)
                .filteredOn(MemoryClientTransport::isSpare)
                .hasSize(2)
                .allMatch(link -> link.framesSent() == 0);
    }

    @Test
    void aTransferAndItsReversalOpenNoLink() {
        Client client = withSpares();
        for (Node next : List.of(follower, leader)) {
            cluster.leader().cluster.transfer(next.id, TIMEOUT);
            msUntil(next::isLeader);

            assertThat(client.msToAdd()).isLessThan(HELLOS_MS);
            pass(4_000);
            assertThat(cluster.nodes.values()).allMatch(node -> node.count(Counter.CLIENTS) == (node == next ? 1 : 0));
        }
        assertThat(client.driver.opened).hasSize(3);
    }

    @Test
    void withoutThemOnlyTheLinkToTheLeaderRemains() {
        Client client = new Client(false, follower);
        client.msToAdd();
        pass(3_000);

        assertThat(client.driver.opened).hasSize(2);
        assertThat(client.driver.links()).singleElement().matches(link -> link.isLinkedTo(leader.id));
    }

    @Test
    void theyReturnToARestartedMemberSpreadOverTime() {
        Stream.generate(() -> new Client(true, leader)).limit(20).forEach(Client::add);
        pass(2_000);
        cluster.kill(follower);
        pass(8_000);
        assertThat(clients).allMatch(client -> client.driver.opened.size() < 10);
        cluster.start(follower.id);

        pass(HANDSHAKE_MS);
        assertThat(clients)
                .filteredOn(client -> client.driver.isLinkedTo(follower.id))
                .hasSizeLessThan(10);
        pass(4_000);
        assertThat(clients).allMatch(client -> client.driver.isLinkedTo(follower.id));
    }

    @Test
    void aRestartedMemberThatLeadsIsReachedWithoutThatPause() {
        Client client = withSpares();
        cluster.kill(follower);
        pass(8_000);
        Node restarted = cluster.start(follower.id);
        cluster.turns(600);
        leader.cluster.transfer(restarted.id, TIMEOUT);
        msUntil(restarted::isLeader);

        assertThat(client.msToAdd()).isLessThan(HANDSHAKE_MS + HELLOS_MS);
    }

    @Test
    void theLinkToARemovedMemberIsClosed() {
        Client client = withSpares();
        var known = (ClusterOutcome.Done) cluster.outcome(leader.cluster.members(TIMEOUT));
        cluster.nodes.remove(follower.id);
        cluster.outcome(
                leader.cluster.change(MembershipChange.from(known.index()).remove(follower.id), TIMEOUT));
        pass(5_000);

        assertThat(client.driver.opened).hasSize(3);
        assertThat(client.driver.links()).hasSize(2).noneMatch(link -> link.isLinkedTo(follower.id));
    }

    @Test
    void theyGiveWayWhileTheClientIsShortOfMemory() {
        Client client = withSpares();
        client.driver.capacity = 4;
        pass(4_000);
        assertThat(client.driver.opened).hasSize(3);
        assertThat(client.driver.links()).hasSize(1);
        assertThat(client.msToAdd()).isLessThan(HELLOS_MS);

        client.driver.capacity = 100;
        pass(1_100);
        assertThat(client.driver.links()).hasSize(3);
    }

    @Test
    void aClosedPortEndsTheWaitForASilentLeader() {
        Client client = withSpares();
        cluster.nodes.remove(leader.id);
        client.driver.linkTo(leader.id).reportClosedPort();
        client.add();

        assertThat(msUntil(client.loop::isSearching)).isLessThan(15);
        client.msToAdd();
    }

    @Test
    void aFalseHintCostsOneDetour() {
        roundTripMs = 30;
        Client client = withSpares();
        client.driver.linkTo(leader.id).reportClosedPort();
        assertThat(client.msToAdd()).isGreaterThan(2 * roundTripMs);

        for (int i = 0; i < 20; i++) {
            assertThat(client.msToAdd()).isLessThan(2 * roundTripMs);
        }
    }

    @Test
    void withoutAHintAFollowerReportsTheSuccessorOfASilentLeader() {
        Client client = withSpares();
        cluster.nodes.remove(leader.id);
        cluster.leader();

        assertThat(client.msToAdd()).as("well below the answer timeout").isLessThan(50 + HELLOS_MS);
    }

    @Test
    void aLeaderThatIsOnlySlowIsNotLeftAndItsFollowersForgetTheClient() {
        Client client = withSpares();
        cluster.nodes.remove(leader.id);
        client.add();
        pass(200);
        assertThat(client.loop.isSearching()).isFalse();
        assertThat(cluster.nodes.values()).anyMatch(node -> node.count(Counter.CLIENTS) == 1);

        cluster.nodes.put(leader.id, leader);
        pass(2_100);
        assertThat(cluster.nodes.values()).allMatch(node -> node.count(Counter.CLIENTS) == (node == leader ? 1 : 0));
    }

    @Test
    void aNodeThatWasAbandonedForItsSilenceGetsAGoodbyeWhenItAnswers() {
        Client client = withSpares();
        cluster.nodes.remove(leader.id);
        client.msToAdd();

        cluster.nodes.put(leader.id, leader);
        pass(100);

        assertThat(leader.count(Counter.CLIENTS)).isZero();
    }

    @Test
    void aMessageThatArrivesBetweenTwoConnectionsOverOneLinkIsSentAgain() {
        kept = new SessionTerms(60_000, null, 0);
        Client client = new Client(true, leader);
        Heard heard = new Heard();
        client.loop.deliverTo(heard);
        client.msToAdd();
        pass(2_000);
        long session = Objects.requireNonNull(client.loop.session()).id();
        String home = client.loop.nodeAddress();
        Map<Integer, Node> paused = Map.copyOf(cluster.nodes);
        cluster.nodes.clear();
        msUntil(() -> !client.loop.nodeAddress().equals(home));
        msUntil(() -> client.loop.nodeAddress().equals(home));

        cluster.nodes.putAll(paused);
        cluster.outcome(leader.submit(Adder.addAndTell(4, session, 1)));
        cluster.turns(20);
        pass(1_000);

        assertThat(heard.numbers).containsExactly(5L);
    }

    @Test
    void aLeaderThatAnswersJustTooLateIsNotAvoided() {
        Client client = withSpares();
        cluster.nodes.remove(leader.id);
        CompletableFuture<Outcome> call = client.add();
        msUntil(client.loop::isSearching);
        pass(10);

        cluster.nodes.put(leader.id, leader);

        assertThat(msUntil(call::isDone)).isLessThan(HELLOS_MS);
        assertThat(leader.isLeader()).isTrue();
    }

    @ParameterizedTest
    @CsvSource({
        "450, true",
        "600, true",
        "750, true",
        "900, true",
        "1400, true",
        "600, false",
        "750, false",
        "1400, false"
    })
    void aClosedMemberDoesNotKeepTheClientFromASlowSuccessor(int slowMs, boolean linkEnds) {
        Client client = withSpares();
        MemoryClientTransport toSuccessor = client.driver.linkTo(follower.id);
        toSuccessor.getStuck();
        leader.cluster.transfer(follower.id, TIMEOUT);
        cluster.until("the successor leads", follower::isLeader);
        cluster.nodes.remove(leader.id);
        leader.loop.parts.clients.sayGoodbyeToAll();
        leader.transport.flush();
        pass(1);
        if (linkEnds) {
            cluster.kill(leader);
        }
        CompletableFuture<Outcome> call = client.add();
        pass(slowMs);

        toSuccessor.resume();

        assertThat(msUntil(call::isDone)).as("a fifth of the connect timeout").isLessThan(100 + HELLOS_MS);
        assertThat(call.join().isApplied()).isTrue();
    }

    /** A client that finds no leader asks the other members. One that has ended, but still has its port, would cost it a timeout. */
    @ParameterizedTest
    @ValueSource(ints = {100, 250, 350, 450})
    void aLeaderThatClosesDelaysNoClientBeyondASlowElection(int electionMs) {
        Client client = withSpares();
        leader.loop.refuseCalls();
        leader.loop.onStopping();
        List<Node> others =
                cluster.nodes.values().stream().filter(node -> node != leader).toList();
        msUntil(() -> others.stream().anyMatch(node -> node.loop.raft().role() == RoleName.CANDIDATE));
        for (Node to : others) {
            cluster.nodes.keySet().stream()
                    .filter(from -> from != to.id && to.loop.raft().role() == RoleName.CANDIDATE)
                    .forEach(from -> cluster.network.link(from, to.id).hold());
        }
        CompletableFuture<Outcome> call = client.add();
        for (int ms = 0; ms < electionMs; ms++) {
            pass(1);
            if (leader.loop.isQuiet() && cluster.nodes.remove(leader.id) != null) {
                leader.loop.parts.clients.sayGoodbyeToAll();
                leader.transport.flush();
            }
        }

        cluster.network.heal();

        assertThat(msUntil(call::isDone)).isLessThan(HELLOS_MS);
        assertThat(call.join().isApplied()).isTrue();
    }

    @ParameterizedTest
    @CsvSource({"1500, true", "400, false", "900, false"})
    void aReadyLinkToAnIsolatedMemberDoesNotStarveNewLinks(int ms, boolean isAnswered) {
        cluster.network.isolate(follower.id);
        pass(2_000);
        Client client = new Client(true, follower);
        msUntil(() -> client.driver.isLinkedTo(follower.id));
        handshakeMs = ms;
        reportsHandshake = isAnswered;

        assertThat(client.msToAdd()).as("two links, and a connect timeout").isLessThan(2 * ms + 500);
        assertThat(client.driver.opened).hasSizeLessThanOrEqualTo(3);
    }

    @Test
    void aLinkThatStaysUpButDeliversNothingIsReplaced() {
        Client client = withSpares();
        client.driver.linkTo(leader.id).getStuck();

        assertThat(client.msToAdd()).as("within the default timeout").isLessThan(5_000);
    }

    @ParameterizedTest
    @ValueSource(ints = {450, 900})
    void aDistantClientConnectsAndKeepsItsLeaderAfterARest(int ms) {
        roundTripMs = ms;
        handshakeMs = 2 * ms;
        Client client = new Client(true, follower);

        assertThat(client.msToAdd())
                .as("two links, two hellos, the session and the command")
                .isLessThan(8 * ms + 100);
        pass(5_000);
        assertThat(client.msToAdd()).as("a hello and the command").isLessThan(2 * ms + HELLOS_MS);
    }

    private int msUntil(BooleanSupplier condition) {
        int ms = 0;
        for (; !condition.getAsBoolean(); ms++) {
            assertThat(ms).isLessThan(21_000);
            pass(1);
        }
        return ms;
    }

    private void pass(int ms) {
        for (int i = 0; i < ms; i++) {
            for (Client client : clients) {
                client.loop.turn();
                client.calls.completions().drain();
            }
            cluster.turn();
        }
    }
}
