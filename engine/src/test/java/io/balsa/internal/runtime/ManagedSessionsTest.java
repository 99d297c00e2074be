package io.balsa.internal.runtime;

import static io.balsa.internal.client.Heard.EVICTED;
import static io.balsa.internal.client.Heard.MISSED;
import static io.balsa.internal.runtime.SessionCluster.SESSION_MS;
import static io.balsa.internal.runtime.SessionRecorder.GREETING;
import static io.balsa.internal.runtime.SessionRecorder.OPENED;
import static io.balsa.internal.runtime.SessionRecorder.broadcastAndEnd;
import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.api.Outcome;
import io.balsa.internal.client.CallMethods;
import io.balsa.internal.client.Heard;
import io.balsa.internal.client.SessionCalls.Name;
import io.balsa.internal.runtime.SessionCluster.Remote;
import io.balsa.internal.runtime.TurnedCluster.Node;
import io.balsa.internal.statemachine.RuleVersions;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Rule 78: the state machine lists its sessions, sends to all of them, and ends them. */
class ManagedSessionsTest {
    private static final Duration LONG = Duration.ofSeconds(30);
    private static final Duration UPGRADE_WAIT = Duration.ofSeconds(1);

    private final SessionCluster cluster = new SessionCluster(TestConfigs.withUpgradeWait(UPGRADE_WAIT));
    private final TurnedCluster nodes = cluster.nodes;

    private void assertListed(Name... expected) {
        cluster.pass(200);
        List<Long> ids = List.of(expected).stream().map(Name::id).toList();
        assertThat(nodes.nodes.values())
                .allSatisfy(node -> assertThat(node.sessions.listed()).isEqualTo(ids));
    }

    private void assertEvents(Name session, String... expected) {
        cluster.pass(200);
        SessionRecorder first = nodes.leader().sessions;
        assertThat(first.of(session.id())).containsExactly(expected);
        assertThat(nodes.nodes.values())
                .allSatisfy(node -> assertThat(node.sessions.events).isEqualTo(first.events));
    }

    @Test
    void theListFollowsOpeningResumingClosingAndExpiryAlsoAfterASnapshot() {
        Remote resumed = cluster.keptAlive();
        Name first = resumed.session();
        Remote closed = cluster.client();
        Name second = closed.session();
        assertListed(first, second);
        Remote crashed = cluster.keptAlive();
        Name third = crashed.session();
        resumed.crash();
        cluster.resume(first, 0).session();
        assertListed(first, second, third);

        cluster.snapshotAll();
        cluster.restartAll();
        nodes.leader();
        assertListed(first, second, third);

        closed.submit(Adder.add(1)).asLong();
        closed.close();
        assertListed(first, third);
        crashed.crash();
        cluster.pass(SESSION_MS);
        assertListed(first);
    }

    @Test
    void aBroadcastReachesClientsAndNodes() {
        Remote sender = cluster.client();
        Remote other = cluster.keptAlive();
        other.session();
        Node node = nodes.follower();
        Heard byNode = new Heard();
        node.loop.deliverTo(byNode);
        nodes.openSession(node);

        sender.submit(broadcastAndEnd(7, 0)).asLong();
        cluster.pass(200);

        assertThat(List.of(sender.heard, other.heard, byNode))
                .allSatisfy(heard -> assertThat(heard.numbers).containsExactly(GREETING, 7L));
    }

    @Test
    void aClientThatWasAwayGetsBroadcastsAndItsOwnMessagesFromTheNextLeader() {
        Remote away = cluster.client();
        Name session = away.session();
        Remote sender = cluster.client();
        cluster.pass(200);
        away.isPaused = true;
        nodes.kill(nodes.leader());

        sender.submit(broadcastAndEnd(7, 0)).asLong();
        sender.submit(broadcastAndEnd(8, 0)).asLong();
        long own = sender.submit(Adder.addAndTell(1, session.id(), 1)).asLong();
        sender.submit(broadcastAndEnd(9, 0)).asLong();
        away.isPaused = false;

        cluster.until("the last broadcast", () -> away.heard.numbers.contains(9L));
        assertThat(away.heard.numbers).containsExactly(GREETING, 7L, 8L, own, 9L);
    }

    @Test
    void aResumedSessionGetsTheBroadcastsFromBeforeAndAfter() {
        Remote crashed = cluster.keptAlive();
        Name session = crashed.session();
        Remote sender = cluster.client();
        crashed.crash();
        sender.submit(broadcastAndEnd(7, 0)).asLong();

        Remote resumed = cluster.resume(session, 1);
        resumed.session();
        sender.submit(broadcastAndEnd(8, 0)).asLong();
        cluster.pass(200);

        assertThat(resumed.heard.numbers).containsExactly(7L, 8L);
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void anEvictedClientGetsItsLastMessageAndGoesOnInANewSession(boolean isKeptAlive) {
        Remote victim = isKeptAlive ? cluster.keptAlive() : cluster.client();
        Name session = victim.session();
        cluster.pass(200);

        cluster.client().submit(broadcastAndEnd(7, session.id())).asLong();

        assertEvents(session, OPENED, "EVICTED");
        assertThat(victim.heard.numbers).startsWith(GREETING, 7L, EVICTED, MISSED);
        assertThat(victim.submit(Adder.add(1)).asLong()).isEqualTo(8);
        assertThat(victim.session()).isNotEqualTo(session);
        assertThat(victim.heard.numbers).containsOnlyOnce(EVICTED);
    }

    @Test
    void theReasonArrivesBeforeTheRefusalOfALaterCommand() {
        Remote victim = cluster.keptAlive();
        Name session = victim.session();
        for (int i = 0; i < 20; i++) {
            victim.submit(Adder.add(1)).asLong();
        }
        victim.framesPerTurn = 1;

        victim.send(broadcastAndEnd(7, session.id()));
        victim.send(Adder.add(1));
        cluster.pass(200);

        assertThat(victim.heard.numbers).startsWith(GREETING, 7L).containsOnlyOnce(EVICTED);
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aNodeWithMoreCommandsInFlightGetsTheReason(boolean leads) {
        Node node = leads ? nodes.leader() : nodes.follower();
        Heard heard = new Heard();
        node.loop.deliverTo(heard);
        nodes.openSession(node);
        for (int i = 0; i < 20; i++) {
            nodes.outcome(node.add(1));
        }
        cluster.pass(200);

        var _ = node.submit(broadcastAndEnd(7, node.sessions.listed().getFirst()));
        node.loop.turn();
        var _ = node.add(1);
        node.loop.turn();
        cluster.pass(200);

        assertThat(heard.numbers).startsWith(GREETING, 7L, EVICTED, MISSED).containsOnlyOnce(EVICTED);
    }

    @Test
    void aNodeHearsOfItsEviction() {
        Node node = nodes.follower();
        Heard heard = new Heard();
        node.loop.deliverTo(heard);
        nodes.openSession(node);
        cluster.pass(200);

        cluster.client()
                .submit(broadcastAndEnd(7, node.sessions.listed().getFirst()))
                .asLong();
        cluster.pass(200);

        assertThat(heard.numbers).startsWith(GREETING, 7L, EVICTED, MISSED).containsOnlyOnce(EVICTED);
    }

    @Test
    void aClientThatWasAwayHearsOfItsEvictionFromASnapshot() {
        Remote victim = cluster.client();
        Name session = victim.session();
        cluster.pass(200);
        victim.isPaused = true;
        cluster.client().submit(broadcastAndEnd(7, session.id())).asLong();
        cluster.snapshotAll();
        cluster.restartAll();
        nodes.leader();

        victim.isPaused = false;
        cluster.pass(1_000);

        assertThat(victim.heard.numbers).startsWith(GREETING, MISSED, EVICTED, MISSED);
    }

    @Test
    void anExpiryIsNoEviction() {
        Remote client = cluster.keptAlive();
        Name session = client.session();
        client.isPaused = true;
        cluster.pass(2 * SESSION_MS);
        client.isPaused = false;

        assertEvents(session, OPENED, "EXPIRED");
        assertThat(client.heard.numbers).contains(MISSED).doesNotContain(EVICTED);
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aClientWhoseEverySessionIsEvictedBacksOff(boolean isKeptAlive) {
        nodes.nodes.values().forEach(node -> node.sessions.evictsEverySession = true);
        Remote client = isKeptAlive ? cluster.keptAlive() : cluster.client();
        client.calls.session().name(SessionCluster.TIMEOUT_NS);

        cluster.pass(10_000);

        assertThat(nodes.leader().sessions.events)
                .filteredOn(event -> event.what().equals(OPENED))
                .hasSizeBetween(10, 20);
        nodes.nodes.values().forEach(node -> node.sessions.evictsEverySession = false);
        assertThat(client.submit(Adder.add(1)).asLong()).isEqualTo(1);
    }

    @ParameterizedTest
    @CsvSource({"true, 2", "true, 10", "false, 2", "false, 10"})
    void aFarewellAtTheOpeningArrivesBeforeTheEviction(boolean isKeptAlive, long delayMs) {
        nodes.nodes.values().forEach(node -> node.sessions.evictsEverySession = true);
        Remote client = isKeptAlive ? cluster.keptAlive() : cluster.client();
        client.transport.delayed(Duration.ofMillis(delayMs).toNanos(), nodes.clock::nowNs);
        new CallMethods(client.calls).submit(Adder.add(1), LONG).isDone();

        cluster.until("the eviction", () -> client.heard.numbers.contains(EVICTED));

        assertThat(client.heard.numbers).startsWith(GREETING, EVICTED);
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aFarewellReachesANode(boolean isLeader) {
        nodes.nodes.values().forEach(node -> node.sessions.evictsEverySession = true);
        Node node = isLeader ? nodes.leader() : nodes.follower();
        Heard heard = new Heard();
        node.loop.deliverTo(heard);
        node.add(1).isDone();

        cluster.until("the eviction", () -> heard.numbers.contains(EVICTED));

        assertThat(heard.numbers).startsWith(GREETING);
    }

    @Test
    void aClientThatEvictsItselfHasEachCommandAppliedOnceAndInOrder() {
        Remote client = cluster.client();
        Name session = client.session();
        var calls = new CallMethods(client.calls);
        var evicting = calls.submit(broadcastAndEnd(1, session.id()), LONG);
        var ofItsBatch = calls.submit(Adder.add(2), LONG);
        cluster.pass(1);
        var later = calls.submit(Adder.add(3), LONG);

        assertThat(List.of(cluster.await(evicting), cluster.await(ofItsBatch), cluster.await(later)))
                .allMatch(Outcome::isApplied);
        assertThat(nodes.leader().adder.added).containsExactly(1L, 2L, 3L);
        assertThat(nodes.leader().adder.session).isNotEqualTo(session.id());
        assertEvents(session, OPENED, "EVICTED");
    }

    @Test
    void anEvictedSessionCannotBeResumed() {
        Remote victim = cluster.keptAlive();
        Name session = victim.session();
        victim.crash();
        cluster.client().submit(broadcastAndEnd(1, session.id())).asLong();

        assertThat(cluster.resume(session, 0).session()).isNotEqualTo(session);
    }

    @Test
    void aNewClusterDoesNotWaitForAMemberThatNeverRan() {
        nodes.kill(Objects.requireNonNull(nodes.nodes.get(3)));

        assertListed(cluster.client().session());
    }

    @Test
    void aRestoredClusterListsOnlyItsNewSessions() throws IOException {
        Remote client = cluster.client();
        Name session = client.session();
        cluster.snapshotAll();
        client.crash();

        nodes.restore(nodes.store(1));
        nodes.leader();

        assertEvents(session, "EVICTED");
        assertThat(nodes.leader().loop.service().sessionsHave(RuleVersions.MANAGED_SESSIONS))
                .isTrue();
        assertListed(cluster.client().session());
    }
}
