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
import io.balsa.simulator.frame.SentFrame;
import io.balsa.spi.EntryFrame;
import io.balsa.spi.Recovered;
import java.time.Duration;
import java.util.List;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** A leader takes one frame of its only other member, and then ends a session at once. It is excused only if it had to drop that frame. */
class SessionsLastTest {
    private final Simulation simulation = new Simulation(1);
    private final ClusterView cluster = new ClusterView(() -> "fabricated");
    private final SessionsLast checker = new SessionsLast(cluster);
    private final Node leader;
    private final SentFrame frame;
    private final Membership withLearner;

    SessionsLastTest() {
        SentFrames sent = new SentFrames(simulation);
        leader = simulation.leader();
        simulation.advance(Duration.ofMillis(500));
        frame = sent.last(SentFrame::isAcknowledgement);
        withLearner = new Membership(
                List.of(SimulationOptions.member(leader.id())),
                List.of(),
                List.of(SimulationOptions.member(frame.sender())));
    }

    @AfterEach
    void close() {
        simulation.close();
    }

    @Test
    void aLeaderThatHasHeardEveryMemberIsJudged() {
        NodeView view = takeFrame(leader.incarnation(), withLearner);

        assertThatExceptionOfType(Violation.class).isThrownBy(() -> expireAtOnce(view));
    }

    @Test
    void aFrameForAnEarlierIncarnationIsNotHeard() {
        long restarted = leader.incarnation() + 1;
        assertThat(frame.isFor(restarted)).isFalse();

        expireAtOnce(takeFrame(restarted, withLearner));

        assertThat(checker.count.exempted()).isEqualTo(1);
    }

    @Test
    void aFrameOfALearnerFromBeforeItWasAddedIsNotHeard() {
        expireAtOnce(takeFrame(leader.incarnation(), Membership.of(withLearner.voters())));

        assertThat(checker.count.exempted()).isEqualTo(1);
    }

    private NodeView takeFrame(long incarnation, Membership members) {
        NodeView view = cluster.add(leader.id(), leader, members);
        checker.onStart(view, Recovered.empty(incarnation));
        checker.onTaken(view, frame);
        turn(view, RoleName.FOLLOWER, 0);
        return view;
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
