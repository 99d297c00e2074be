package io.balsa.internal.runtime;

import static io.balsa.internal.runtime.SessionCluster.SESSION_MS;
import static io.balsa.internal.runtime.SessionRecorder.OPENED;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.api.CommandId;
import io.balsa.api.Outcome;
import io.balsa.codec.EntryType;
import io.balsa.codec.SessionChange;
import io.balsa.config.SessionConfig;
import io.balsa.internal.client.CallForms;
import io.balsa.internal.client.CallMethods;
import io.balsa.internal.client.SessionCalls.Name;
import io.balsa.internal.core.Raft;
import io.balsa.internal.runtime.SessionCluster.Remote;
import io.balsa.internal.runtime.TurnedCluster.Node;
import io.balsa.spi.EntryFrame;
import java.time.Duration;
import java.util.List;
import java.util.stream.IntStream;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Rule 77: only the leader ends a silent session, by its monotonic clock. */
class SessionExpiryTest {
    private static final long TWO_HOURS_MS = Duration.ofHours(2).toMillis();
    private static final Duration LONG = Duration.ofSeconds(30);
    private static final int MAX_UNCOMMITTED_BYTES = 16 * 1024;

    private final SessionCluster cluster =
            new SessionCluster(TestConfigs.raft(MAX_UNCOMMITTED_BYTES)).withoutSlowStart();
    private final TurnedCluster nodes = cluster.nodes;

    private Node node(int id) {
        return requireNonNull(nodes.nodes.get(id));
    }

    private boolean isOpen(Name session) {
        return nodes.leader().loop.service().publicIdOf(session.id()) != 0;
    }

    private void handOver() {
        Node next = nodes.follower();
        cluster.await(nodes.leader().cluster.transfer(next.id, LONG));
        assertThat(next.isLeader()).isTrue();
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2, 3})
    void afterAPowerFailureOnlyTheSessionOfADeadClientEnds(int last) {
        Remote plain = cluster.client();
        List<Name> live = List.of(cluster.keptAlive().session(), plain.session());
        Remote crashed = cluster.keptAlive();
        Name dead = crashed.session();
        cluster.snapshotAll();

        List.copyOf(nodes.nodes.values()).forEach(nodes::kill);
        crashed.crash();
        nodes.clock.jump(TWO_HOURS_MS);
        IntStream.rangeClosed(1, 3).filter(id -> id != last).forEach(nodes::start);
        cluster.pass(5_000);
        nodes.start(last);

        assertThat(plain.submit(Adder.add(1)).isApplied()).isTrue();
        assertThat(live).allMatch(this::isOpen);
        assertThat(isOpen(dead)).isFalse();
    }

    @Test
    void aStepWithAMemberDownEndsNoSession() {
        Remote plain = cluster.client();
        List<Name> live = List.of(cluster.keptAlive().session(), plain.session());
        cluster.snapshotAll();
        nodes.kill(node(3));
        nodes.kill(node(1));
        nodes.start(1);
        cluster.pass(500);
        cluster.await(nodes.leader().cluster.transfer(1, LONG));
        assertThat(node(1).isLeader()).isTrue();

        nodes.clock.jump(TWO_HOURS_MS);
        cluster.pass(2 * SESSION_MS);

        assertThat(plain.submit(Adder.add(1)).isApplied()).isTrue();
        assertThat(live).allMatch(this::isOpen);
    }

    @Test
    void aSessionLastsWhileItsKeepAlivesAreRefused() {
        Name live = cluster.keptAlive().session();
        Remote crashed = cluster.keptAlive();
        Name dead = crashed.session();
        Node leader = nodes.leader();
        nodes.nodes.values().forEach(node -> node.journal.holdDurability(true));
        for (int i = 0; i < MAX_UNCOMMITTED_BYTES / EntryFrame.HEADER_LENGTH; i++) {
            leader.calls.call(CallForms.PLAIN, new UnsafeBuffer(Adder.add(1)), 0, Long.BYTES);
            nodes.nodes.values().forEach(Node::turn);
        }
        crashed.crash();
        long fullIndex = leader.loop.raft().lastIndex();

        cluster.pass(3 * SESSION_MS);
        assertThat(leader.loop.raft().lastIndex()).isEqualTo(fullIndex);
        nodes.nodes.values().forEach(node -> node.journal.holdDurability(false));
        cluster.pass(300);

        assertThat(leader.isLeader()).isTrue();
        assertThat(isOpen(live)).isTrue();
        assertThat(isOpen(dead)).isFalse();
    }

    @Test
    void aKeepAliveThatIsAlreadyInTheLogWins() {
        Name live = cluster.keptAlive().session();
        nodes.nodes.values().forEach(node -> node.journal.holdDurability(true));
        cluster.pass(2 * SESSION_MS);
        nodes.nodes.values().forEach(node -> node.journal.holdDurability(false));
        cluster.pass(300);

        assertThat(nodes.leader().sessions.of(live.id())).containsExactly(OPENED);
    }

    @Test
    void aPauseOfAllProcessesEndsNoSession() {
        Name live = cluster.keptAlive().session();
        Node leader = nodes.leader();
        nodes.nodes.values().forEach(node -> node.loop.raft().members().declineLeadership());

        nodes.clock.advanceNs(Duration.ofMinutes(1).toNanos());
        nodes.follower();
        nodes.turns(20);

        assertThat(leader.loop.service().publicIdOf(live.id())).isPositive();
    }

    @ParameterizedTest
    @ValueSource(ints = {60, 150, 400})
    void frequentElectionsKeepNoDeadSession(int termMs) {
        Name live = cluster.keptAlive().session();
        Remote crashed = cluster.keptAlive();
        Name dead = crashed.session();
        crashed.crash();

        for (int ledMs = 0; ledMs < 4 * SESSION_MS; ledMs += termMs) {
            handOver();
            cluster.pass(termMs);
        }

        assertThat(nodes.leader().sessions.of(dead.id())).containsExactly(OPENED, "EXPIRED");
        assertThat(isOpen(live)).isTrue();
    }

    @Test
    void snapshotsKeepTheLoggedSilence() {
        Remote crashed = cluster.keptAlive();
        Name dead = crashed.session();
        crashed.crash();
        handOver();
        cluster.pass(SESSION_MS / 2);
        cluster.snapshotAll();
        cluster.restartAll();
        nodes.leader();

        cluster.pass(SESSION_MS / 2 - 50);
        assertThat(isOpen(dead)).isTrue();
        cluster.pass(100);
        assertThat(isOpen(dead)).isFalse();
    }

    @Test
    void keptOutcomesAgeByTheTimeThatHasPassed() {
        nodes.sessionConfig = new SessionConfig(
                Duration.ofSeconds(2).toNanos(), 16, 1024, 1 << 16, SessionConfig.Messages.DEFAULT, 0);
        cluster.restartAll();
        Remote client = cluster.keptAlive();
        CommandId first = submitReserved(client);

        nodes.clock.jump(TWO_HOURS_MS);
        submitReserved(client);
        assertThat(whatBecameOf(first).isApplied()).isTrue();

        cluster.pass(2_000);
        submitReserved(client);
        assertThat(whatBecameOf(first)).isInstanceOf(Outcome.Unknown.class);
    }

    private CommandId submitReserved(Remote client) {
        CommandId id = client.answer(client.calls.session().reserveId(LONG.toNanos()));
        cluster.await(new CallMethods(client.calls).submit(id, Adder.add(1), LONG))
                .asLong();
        cluster.pass(50);
        client.submit(Adder.add(1)).asLong();
        return id;
    }

    private Outcome whatBecameOf(CommandId id) {
        return cluster.await(new CallMethods(nodes.leader().calls).whatBecameOf(id, LONG));
    }

    @Test
    void sessionsThatTheClusterTimeHasEndedInAnOldLogEndThereAtAReplay() {
        OldLog old = new OldLog(cluster);
        nodes.beginLogWith(15);
        long session = old.openSession(SessionChange.BEGIN_MANAGED);
        nodes.clock.jump(TWO_HOURS_MS);
        cluster.pass(500);
        old.append(EntryType.NO_OP, 0, 0, new UnsafeBuffer(new byte[0]));

        old.upgrade(1, 2, 3);
        nodes.openSession(nodes.leader());

        assertThat(nodes.leader().sessions.of(session)).containsExactly(OPENED, "EXPIRED");
    }

    @Test
    void aStepThatAnEarlierReleaseHasLoggedStillEndsNoSession() {
        OldLog old = new OldLog(cluster);
        nodes.beginLogWith(15);
        Name session = new Name(old.openSession(SessionChange.BEGIN_MANAGED), 0);
        Raft leader = nodes.leader().loop.raft();

        leader.origin(0, 1, leader.lastTimeStamp() + TWO_HOURS_MS);
        leader.append(EntryType.CLOCK_STEP, new UnsafeBuffer(new byte[0]), 0, 0);
        cluster.pass(50);
        old.upgrade(1, 2, 3);
        cluster.pass(500);

        assertThat(nodes.leader().loop.parts.applier.clusterTimeMs()).isEqualTo(leader.lastTimeStamp());
        assertThat(isOpen(session)).isTrue();
    }
}
