package io.balsa.internal.runtime;

import static io.balsa.internal.client.Heard.MISSED;
import static io.balsa.internal.runtime.SessionCluster.SESSION_MS;
import static io.balsa.internal.runtime.SessionRecorder.GREETING;
import static io.balsa.internal.runtime.SessionRecorder.OPENED;
import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.api.Identity.Role;
import io.balsa.api.Outcome;
import io.balsa.api.Reason;
import io.balsa.codec.CursorChange;
import io.balsa.codec.SessionChange;
import io.balsa.config.SecurityConfig.Mode;
import io.balsa.internal.client.CallForms;
import io.balsa.internal.client.Heard;
import io.balsa.internal.client.SessionCalls.Name;
import io.balsa.internal.runtime.SessionCluster.Remote;
import io.balsa.internal.runtime.TurnedCluster.Node;
import io.balsa.internal.wire.CursorRequest;
import io.balsa.testing.CertifiedClient;
import java.io.IOException;
import java.util.List;
import java.util.Objects;
import org.agrona.DirectBuffer;
import org.junit.jupiter.api.Test;

/** Rule 44: the state machine hears when sessions open and end, and a restarted client resumes its session. */
class SessionEventsTest {
    private final SessionCluster cluster = new SessionCluster();
    private final TurnedCluster nodes = cluster.nodes;

    /** Every node has heard exactly this of the session, and all have heard everything at the same indexes. */
    private void assertEvents(Name session, String... expected) {
        cluster.pass(200);
        SessionRecorder first = nodes.leader().sessions;
        assertThat(first.of(session.id())).containsExactly(expected);
        assertThat(nodes.nodes.values())
                .allSatisfy(node -> assertThat(node.sessions.events).isEqualTo(first.events));
    }

    private void tell(Name session) {
        cluster.await(nodes.leader().submit(Adder.addAndTell(1, session.id(), 1)))
                .asLong();
    }

    @Test
    void aClosedClientEndsItsSession() {
        Remote client = cluster.client();
        client.submit(Adder.add(1)).asLong();
        Name session = client.session();
        assertThat(nodes.leader().adder.session).isEqualTo(session.id());

        client.close();

        assertEvents(session, OPENED, "CLOSED");
    }

    @Test
    void anIdleClientKeepsItsSessionAndACrashedOneLosesItWithoutAnyCommand() {
        Remote client = cluster.keptAlive();
        Name session = client.session();
        cluster.pass(3 * SESSION_MS);
        assertEvents(session, OPENED);

        client.crash();
        cluster.pass(SESSION_MS);

        assertEvents(session, OPENED, "EXPIRED");
        long lastIndex = nodes.leader().loop.raft().lastIndex();
        cluster.pass(2 * SESSION_MS);
        assertThat(nodes.leader().loop.raft().lastIndex()).isEqualTo(lastIndex);
    }

    @Test
    void timeWithoutALeaderEndsNoSessionAlsoAfterASnapshot() {
        Remote client = cluster.keptAlive();
        Name session = client.session();
        cluster.snapshotAll();
        List.copyOf(nodes.nodes.values()).forEach(nodes::kill);
        cluster.pass(3 * SESSION_MS);
        List.of(1, 2, 3).forEach(nodes::start);

        client.submit(Adder.add(1)).asLong();

        assertThat(client.session()).isEqualTo(session);
        client.crash();
        cluster.pass(SESSION_MS);
        assertEvents(session, "EXPIRED");
    }

    @Test
    void aClientThatStoodStillForTooLongGetsANewSession() {
        Remote client = cluster.keptAlive();
        Name first = client.session();
        nodes.turns((int) (2 * SESSION_MS));

        assertThat(client.submit(Adder.add(1)).asLong()).isEqualTo(1);

        assertThat(client.session()).isNotEqualTo(first);
        assertEvents(first, OPENED, "EXPIRED");
        assertThat(client.heard.numbers).contains(MISSED).endsWith(GREETING);
    }

    @Test
    void aMessageSentWhenTheSessionOpensArrives() {
        Remote client = cluster.client();
        Node node = nodes.follower();
        Heard byNode = new Heard();
        node.loop.deliverTo(byNode);

        client.submit(Adder.addAndTell(1, 0, 1));
        cluster.await(node.submit(Adder.addAndTell(1, 0, 1)));
        cluster.pass(200);

        assertThat(client.heard.numbers).containsExactly(GREETING, 1L);
        assertThat(byNode.numbers).containsExactly(GREETING, 2L);
    }

    @Test
    void aRestartedClientResumesItsSessionAndItsMessages() {
        Remote first = cluster.keptAlive();
        Name session = first.session();
        tell(session);
        cluster.until("two messages", () -> first.heard.numbers.size() == 2);
        first.crash();
        tell(session);
        tell(session);

        Remote second = cluster.resume(session, 2);
        second.submit(Adder.addAndTell(1, 0, 1)).asLong();

        assertEvents(session, OPENED);
        assertThat(second.session()).isEqualTo(session);
        assertThat(nodes.leader().adder.session).isEqualTo(session.id());
        assertThat(second.heard.numbers).containsExactly(2L, 3L, 4L);
        second.close();
        assertEvents(session, OPENED, "CLOSED");
    }

    @Test
    void aSessionIsResumedAgainFromASnapshotAndLostMessagesAreReported() {
        Name session = cluster.keptAlive().session();
        Remote second = cluster.resume(session, 0);
        second.session();
        second.crash();
        tell(session);
        cluster.snapshotAll();
        cluster.restartAll();

        Remote third = cluster.resume(session, 1);
        third.submit(Adder.addAndTell(1, 0, 1)).asLong();
        cluster.pass(200);

        assertThat(third.session()).isEqualTo(session);
        assertThat(third.heard.numbers).containsExactly(MISSED, 2L);
    }

    @Test
    void theEarlierProcessIsFenced() {
        Remote first = cluster.keptAlive();
        Name session = first.session();
        Remote second = cluster.resume(session, 0);
        second.session();

        assertThat(first.submit(Adder.add(1))).isEqualTo(new Outcome.NotAppended(Reason.FENCED));
        first.close();

        assertThat(second.submit(Adder.add(2)).asLong()).isEqualTo(2);
        assertEvents(session, OPENED);
        assertThat(nodes.leader().sessions.events).hasSize(1);
    }

    @Test
    void aSessionThatHasEndedOrIsAnothersIsNotResumed() {
        Remote closed = cluster.keptAlive();
        Name ended = closed.session();
        closed.close();
        Remote ordinary = cluster.client();
        Name plain = ordinary.session();
        Name live = cluster.keptAlive().session();

        for (Name wrong : List.of(ended, plain, new Name(live.id(), live.check() + 1), new Name(1 << 30, 1))) {
            Remote client = cluster.resume(wrong, 7);
            assertThat(client.session().id()).isGreaterThan(live.id()).isNotEqualTo(wrong.id());
            cluster.pass(100);
            assertThat(client.heard.numbers).containsExactly(MISSED, GREETING);
            client.crash();
        }
    }

    @Test
    void withTlsOnlyTheOwnerResumes() {
        nodes.network.security(Mode.REQUIRE);
        Remote first = cluster.keptAlive();
        first.transport.present(CertifiedClient.client("alice", Role.WRITE));
        Name session = first.session();

        Remote other = cluster.resume(session, 0);
        other.transport.present(CertifiedClient.client("bob", Role.OPERATE));
        assertThat(other.session().id()).isNotEqualTo(session.id());
        assertThat(first.submit(Adder.add(1)).asLong()).isEqualTo(1);

        Remote owner = cluster.resume(session, 0);
        owner.transport.present(CertifiedClient.client("alice", Role.WRITE));
        assertThat(owner.session()).isEqualTo(session);
    }

    @Test
    void aRestoredClusterEvictsTheSessionsOfItsBackup() throws IOException {
        Remote client = cluster.keptAlive();
        Name session = client.session();
        DirectBuffer cursor = new CursorRequest(CursorChange.OPEN, "before-the-sessions", 1).encode();
        cluster.await(client.calls.call(CallForms.CLUSTER, cursor, 0, cursor.capacity()))
                .asBytes();
        cluster.snapshotAll();
        client.crash();

        nodes.restore(nodes.store(1));
        nodes.leader();

        assertEvents(session, "EVICTED");
        cluster.snapshotAll();
        cluster.restartAll();
        nodes.leader();
        assertEvents(session);
    }

    @Test
    void theFirstLeaderDoesNotWaitForAMemberThatNeverRan() {
        nodes.kill(Objects.requireNonNull(nodes.nodes.get(3)));

        assertEvents(cluster.keptAlive().session(), OPENED);
    }

    @Test
    void eventsBeginWithTheOpenSessionsOfALogThatIsMigrated() {
        OldLog old = new OldLog(cluster);
        nodes.beginLogWith(7);
        long first = old.openSession(SessionChange.OPEN);
        long second = old.openSession(SessionChange.OPEN);
        assertEvents(new Name(first, 0));

        old.upgrade(1, 2, 3);
        nodes.leader();
        assertEvents(new Name(first, 0), OPENED);
        long migration = nodes.leader().loop.raft().lastIndex();
        Name after = cluster.keptAlive().session();

        assertEvents(after, OPENED);
        assertThat(nodes.leader().sessions.events)
                .containsExactly(
                        new SessionRecorder.Event(first, OPENED, migration),
                        new SessionRecorder.Event(second, OPENED, migration),
                        new SessionRecorder.Event(after.id(), OPENED, after.id()));
    }
}
