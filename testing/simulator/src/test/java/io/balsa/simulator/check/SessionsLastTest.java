package io.balsa.simulator.check;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import io.balsa.api.Membership;
import io.balsa.api.RoleName;
import io.balsa.api.StateMachine.SessionEnd;
import io.balsa.codec.EntryType;
import io.balsa.codec.SessionChange;
import io.balsa.codec.SessionEntryEncoder;
import io.balsa.codec.SessionTermsEncoder;
import io.balsa.simulator.Node;
import io.balsa.simulator.Simulation;
import io.balsa.simulator.SimulationOptions;
import io.balsa.spi.EntryFrame;
import io.balsa.spi.Recovered;
import java.time.Duration;
import java.util.List;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** A leader ends a session at once. */
class SessionsLastTest {
    private final Simulation simulation = new Simulation(1);
    private final ClusterView cluster = new ClusterView(() -> "fabricated");
    private final SessionsLast checker = new SessionsLast(cluster);
    private final Node leader;
    private final Membership withLearner;

    SessionsLastTest() {
        leader = simulation.leader();
        simulation.advance(Duration.ofMillis(500));
        withLearner = new Membership(
                List.of(SimulationOptions.member(leader.id())),
                List.of(),
                List.of(SimulationOptions.member(leader.id() % 3 + 1)));
    }

    @AfterEach
    void close() {
        simulation.close();
    }

    @Test
    void aLeaderThatHasNotHeardAMemberIsJudgedToo() {
        NodeView view = cluster.add(leader.id(), leader, withLearner);
        checker.onStart(view, Recovered.empty(leader.incarnation()));
        turn(view, RoleName.FOLLOWER, 0);

        assertThatExceptionOfType(Violation.class).isThrownBy(() -> expireAtOnce(view));
        assertThat(checker.count.exempted()).isZero();
    }

    /** A leader that may have a member of an earlier release leaves out the terms of a session. */
    @Test
    void anOpeningWithoutTermsHasItsTimeout() {
        NodeView view = cluster.add(leader.id(), leader, withLearner);
        checker.onStart(view, Recovered.empty(leader.incarnation()));
        turn(view, RoleName.FOLLOWER, 0);
        UnsafeBuffer opening = new UnsafeBuffer(new byte[SessionEntryEncoder.BLOCK_LENGTH]);
        new SessionEntryEncoder().wrap(opening, 0).change(SessionChange.OPEN).timeoutMs(10_000);
        append(view, 1, EntryType.SESSION, opening);
        append(view, 2, EntryType.NO_OP, new UnsafeBuffer(new byte[0]));

        assertThatExceptionOfType(Violation.class)
                .isThrownBy(() -> checker.onSessionEvent(view, 1, SessionEnd.EXPIRED, 2))
                .withMessageContaining("its timeout is 10000 ms");
    }

    private void expireAtOnce(NodeView view) {
        UnsafeBuffer opening =
                new UnsafeBuffer(new byte[SessionEntryEncoder.BLOCK_LENGTH + SessionTermsEncoder.BLOCK_LENGTH]);
        new SessionEntryEncoder().wrap(opening, 0).change(SessionChange.OPEN).timeoutMs(10_000);
        append(view, 1, EntryType.SESSION, opening);
        append(view, 2, EntryType.NO_OP, new UnsafeBuffer(new byte[0]));
        checker.onSessionEvent(view, 1, SessionEnd.EXPIRED, 2);
    }

    private void append(NodeView view, long index, EntryType type, UnsafeBuffer payload) {
        UnsafeBuffer buffer = new UnsafeBuffer(new byte[256]);
        new EntryFrame.Writer().write(buffer, 0, type, index, 1, payload);
        EntryFrame entry = new EntryFrame().wrap(buffer, 0);
        checker.onAppend(view, entry);
        cluster.appended(view, entry, 10 * index);
        turn(view, RoleName.LEADER, index);
    }

    private void turn(NodeView view, RoleName role, long lastIndex) {
        view.turned(new NodeView.Seen(role, 1, 0, 1, lastIndex, 0, 0, List.of(), false, false), withLearner);
        checker.onTurnEnd(view);
    }
}
