package io.balsa.internal.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.api.Outcome;
import io.balsa.config.SessionConfig;
import io.balsa.internal.client.CallForms;
import io.balsa.internal.runtime.SessionCluster.Remote;
import io.balsa.internal.runtime.TurnedCluster.Node;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Rule 44: a node or client that repeats its request for a session gets one session. */
class RepeatedOpeningTest {
    private final SessionCluster cluster = new SessionCluster();
    private final TurnedCluster nodes = cluster.nodes;

    private static CompletableFuture<Outcome> add(Remote client) {
        return client.calls.call(CallForms.SUBMIT, new UnsafeBuffer(Adder.add(1)), 0, Long.BYTES);
    }

    private static List<Long> opened(Node node) {
        return node.sessions.events.stream()
                .filter(event -> event.what().equals(SessionRecorder.OPENED))
                .map(SessionRecorder.Event::session)
                .toList();
    }

    /** The client is paused once its opening is in the log, and never gets the reply. */
    private CompletableFuture<Outcome> openWithoutReply(Remote client) {
        Node leader = nodes.leader();
        long before = leader.loop.raft().lastIndex();
        var outcome = add(client);
        cluster.until("the opening", () -> leader.loop.raft().lastIndex() > before);
        client.isPaused = true;
        cluster.pass(20);
        client.transport.poll((frame, offset, length) -> {}, 100);
        assertThat(opened(leader)).hasSize(1);
        return outcome;
    }

    private void assertOneSession(Remote client, CompletableFuture<Outcome> outcome) {
        client.isPaused = false;
        assertThat(cluster.await(outcome).asLong()).isEqualTo(1);
        assertThat(opened(nodes.leader())).containsExactly(client.session().id());
    }

    @Test
    void theClientsOfAPromotedNodeThatStallsOpenOneSessionEach() throws IOException {
        nodes.leader();
        cluster.pass(50);
        Node survivor = nodes.follower();
        nodes.kill(survivor);
        List<Remote> clients = Stream.generate(cluster::client).limit(4).toList();
        clients.forEach(client -> cluster.await(add(client)));
        nodes.recover(survivor.id);
        Node promoted = nodes.leader();
        long before = promoted.loop.raft().lastIndex();
        var outcomes = clients.stream().map(RepeatedOpeningTest::add).toList();
        cluster.until("an opening", () -> promoted.loop.raft().lastIndex() > before);
        // For longer than a client waits for a silent node.
        cluster.passWithoutNodes(500);

        outcomes.forEach(cluster::await);
        clients.forEach(client -> cluster.await(add(client)));

        assertThat(opened(promoted))
                .containsExactlyInAnyOrderElementsOf(
                        clients.stream().map(client -> client.session().id()).toList());
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aLostReplyOpensNoSecondSession(boolean isKeptAlive) {
        nodes.leader();
        Remote client = isKeptAlive ? cluster.keptAlive() : cluster.client();

        assertOneSession(client, openWithoutReply(client));

        cluster.pass(100);
        assertThat(client.heard.numbers).containsExactly(SessionRecorder.GREETING);
    }

    @Test
    void anotherLeaderRecognizesTheOpening() {
        nodes.leader();
        Remote client = cluster.client();
        var outcome = openWithoutReply(client);

        nodes.kill(nodes.leader());

        assertOneSession(client, outcome);
    }

    @Test
    void aSnapshotKeepsTheOpening() {
        nodes.leader();
        Remote client = cluster.client();
        var outcome = openWithoutReply(client);
        long session = opened(nodes.leader()).getFirst();

        cluster.snapshotAll();
        cluster.restartAll();

        client.isPaused = false;
        assertThat(cluster.await(outcome).asLong()).isEqualTo(1);
        assertThat(client.session().id()).isEqualTo(session);
        assertThat(opened(nodes.leader())).isEmpty();
    }

    @Test
    void theClientThatTookTheLastFreeSessionGetsIt() {
        SessionConfig usual = SessionConfig.DEFAULT;
        nodes.sessionConfig = new SessionConfig(
                usual.timeoutNs(), 1, usual.maxCommands(), usual.maxResultBytes(), SessionConfig.Messages.DEFAULT, 0);
        cluster.restartAll();
        nodes.leader();
        Remote client = cluster.client();

        assertOneSession(client, openWithoutReply(client));
    }

    @Test
    void aSessionThatHasExpiredUnseenIsReplaced() {
        nodes.leader();
        Remote client = cluster.keptAlive();
        var outcome = openWithoutReply(client);
        cluster.pass(2 * SessionCluster.SESSION_MS);

        client.isPaused = false;

        assertThat(cluster.await(outcome).asLong()).isEqualTo(1);
        assertThat(opened(nodes.leader())).hasSize(2).endsWith(client.session().id());
    }

    @Test
    void aMemberWhoseLeaderIsLostOpensOneSession() {
        Node leader = nodes.leader();
        Node follower = nodes.follower();
        cluster.pass(50);
        long before = follower.loop.raft().lastIndex();
        var outcome = follower.submit(Adder.add(1));
        cluster.until("the opening", () -> follower.loop.raft().lastIndex() > before);

        nodes.kill(leader);

        assertThat(cluster.await(outcome).asLong()).isEqualTo(1);
        assertThat(opened(nodes.leader())).hasSize(1);
    }
}
