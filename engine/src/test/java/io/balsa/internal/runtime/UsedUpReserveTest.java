package io.balsa.internal.runtime;

import static io.balsa.internal.runtime.SessionCluster.SESSION_MS;
import static io.balsa.internal.runtime.SessionRecorder.OPENED;
import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.api.MembershipChange;
import io.balsa.api.Outcome;
import io.balsa.api.Reason;
import io.balsa.codec.CursorChange;
import io.balsa.internal.client.CallForms;
import io.balsa.internal.client.SessionCalls.Name;
import io.balsa.internal.runtime.SessionCluster.Remote;
import io.balsa.internal.runtime.TurnedCluster.Node;
import io.balsa.internal.wire.CursorRequest;
import io.balsa.node.Counter;
import io.balsa.spi.Journal;
import java.time.Duration;
import java.util.List;
import org.agrona.DirectBuffer;
import org.junit.jupiter.api.Test;

/** Sessions and cursors in a cluster whose disks are full, and whose reserves have no room for commands. */
class UsedUpReserveTest {
    private static final Outcome REFUSED = new Outcome.NotAppended(Reason.DISK_FULL);

    private final SessionCluster cluster = new SessionCluster();
    private final TurnedCluster nodes = cluster.nodes;

    private void spare(long bytes) {
        nodes.nodes.values().forEach(node -> node.journal.spareBytes(bytes));
        cluster.pass(40);
    }

    private Outcome change(Remote client, CursorChange change, long index) {
        DirectBuffer request = new CursorRequest(change, "reader", index).encode();
        return cluster.await(client.calls.call(CallForms.CLUSTER, request, 0, request.capacity()));
    }

    private List<String> eventsOf(Name session) {
        cluster.pass(100);
        return nodes.leader().sessions.of(session.id());
    }

    @Test
    void onlyTheSessionOfACrashedClientExpiresWhenRoomReturns() {
        Remote live = cluster.keptAlive();
        Remote crashed = cluster.keptAlive();
        Name liveSession = live.session();
        Name crashedSession = crashed.session();
        spare(0);
        crashed.crash();
        cluster.pass(3 * SESSION_MS);

        spare(Journal.UNLIMITED);

        assertThat(live.submit(Adder.add(1)).asLong()).isEqualTo(1);
        cluster.pass(SESSION_MS);
        assertThat(eventsOf(liveSession)).containsExactly(OPENED);
        assertThat(eventsOf(crashedSession)).containsExactly(OPENED, "EXPIRED");
    }

    @Test
    void aRefusedEntryDoesNotAdvanceTheClusterTime() {
        cluster.keptAlive().session();
        spare(0);
        long stamp = nodes.leader().loop.raft().lastTimeStamp();

        cluster.pass(SESSION_MS);

        assertThat(nodes.leader().loop.raft().lastTimeStamp()).isEqualTo(stamp);
    }

    @Test
    void aLoneNodeKeepsItsSessionsToo() {
        Remote live = cluster.keptAlive();
        Name session = live.session();
        Node alone = nodes.leader();
        int[] others = nodes.nodes.keySet().stream()
                .mapToInt(Integer::intValue)
                .filter(id -> id != alone.id)
                .toArray();
        long from = alone.loop.raft().members().configurationIndex();
        alone.cluster.change(MembershipChange.from(from).remove(others), Duration.ofSeconds(10));
        cluster.pass(500);
        assertThat(alone.loop.raft().membership().voters()).hasSize(1);
        spare(0);
        cluster.pass(3 * SESSION_MS);

        spare(Journal.UNLIMITED);

        assertThat(live.submit(Adder.add(1)).asLong()).isEqualTo(1);
        assertThat(eventsOf(session)).containsExactly(OPENED);
    }

    @Test
    void briefRefusalsCauseNoElection() {
        Remote live = cluster.keptAlive();
        Name session = live.session();
        Node leader = nodes.leader();
        long term = leader.loop.raft().term();
        List<Node> followers =
                nodes.nodes.values().stream().filter(node -> node != leader).toList();

        for (int i = 0; i < 20; i++) {
            followers.forEach(node -> node.journal.spareBytes(0));
            cluster.pass(60);
            followers.forEach(node -> node.journal.spareBytes(Journal.UNLIMITED));
            cluster.pass(110);
        }

        assertThat(leader.loop.counters().get(Reason.DISK_FULL)).isPositive();

        assertThat(nodes.leader().loop.raft().term()).isEqualTo(term);
        assertThat(eventsOf(session)).containsExactly(OPENED);
    }

    @Test
    void commandsThatWaitForAKeptSessionAreRefused() {
        nodes.leader();
        spare(0);
        Remote client = cluster.keptAlive();

        assertThat(client.submit(Adder.add(1))).isEqualTo(REFUSED);

        spare(Journal.UNLIMITED);
        assertThat(client.submit(Adder.add(2)).asLong()).isEqualTo(2);
    }

    @Test
    void commandsThatWaitForAResumedSessionAreRefused() {
        Remote first = cluster.keptAlive();
        Name session = first.session();
        spare(0);
        first.crash();
        Remote second = cluster.resume(session, 0);

        assertThat(second.submit(Adder.add(1))).isEqualTo(REFUSED);

        cluster.pass(3 * SESSION_MS);
        spare(Journal.UNLIMITED);
        assertThat(second.session()).isEqualTo(session);
    }

    @Test
    void aCursorCanBeMovedAndDeletedWithoutEndingSessions() {
        Remote client = cluster.keptAlive();
        Name session = client.session();
        assertThat(change(client, CursorChange.OPEN, 1).isApplied()).isTrue();
        spare(0);
        cluster.pass(3 * SESSION_MS);

        assertThat(change(client, CursorChange.OPEN, 1)).isEqualTo(REFUSED);
        int moves = 0;
        while (moves < 1_000 && change(client, CursorChange.MOVE, 2).isApplied()) {
            moves++;
        }
        assertThat(moves).isBetween(50, 200);
        assertThat(change(client, CursorChange.MOVE, 2)).isEqualTo(REFUSED);
        assertThat(change(client, CursorChange.DELETE, 0).isApplied()).isTrue();

        assertThat(eventsOf(session)).containsExactly(OPENED);
        assertThat(nodes.leader().count(Counter.READ_ONLY)).isOne();
    }
}
