package io.balsa.simulator.check;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import io.balsa.api.MembershipChange;
import io.balsa.codec.EntryType;
import io.balsa.internal.core.Raft;
import io.balsa.internal.membership.MembershipCodec;
import io.balsa.simulator.Node;
import io.balsa.simulator.Simulation;
import io.balsa.simulator.SimulationOptions;
import io.balsa.simulator.frame.SentFrame;
import io.balsa.simulator.hosts.SingleGroup;
import io.balsa.spi.EntryFrame;
import java.time.Duration;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Test;

/** The nodes are real. The test decides which of their turns the checker sees, and in which of them a vote is answered. */
class RemovedStayOutTest {
    private final ClusterView cluster = new ClusterView(() -> "scripted");
    private final RemovedStayOut checker = new RemovedStayOut(cluster, cluster.followed());

    @Test
    void aMemberMayAnswerARemovedOneInTheTurnInWhichItLearnsOfTheRemoval() {
        try (Simulation simulation = new Simulation(1)) {
            SentFrame reply = voteReply(simulation);
            NodeView member = remove(simulation, reply.receiver());

            checker.onSent(member, reply);

            assertThat(checker.count.judged()).isEqualTo(1);
            outlastListening(simulation, member);
            assertThatExceptionOfType(Violation.class).isThrownBy(() -> checker.onSent(member, reply));
        }
    }

    @Test
    void aMemberAnswersAReturnedReplicaOfWhichItWasTold() {
        try (Simulation group = SingleGroup.start(1, SimulationOptions.of(3))) {
            SentFrame reply = voteReply(group);
            NodeView member = remove(group, reply.receiver());
            outlastListening(group, member);
            assertThatExceptionOfType(Violation.class).isThrownBy(() -> checker.onSent(member, reply));

            Raft raft = requireNonNull(group.node(member.id()).raft());
            UnsafeBuffer members =
                    new UnsafeBuffer(MembershipCodec.encode(group.options().members()));
            UnsafeBuffer entry = new UnsafeBuffer(new byte[1024]);
            new EntryFrame.Writer()
                    .write(entry, 0, EntryType.CONFIGURATION, raft.lastIndex() + 1, raft.term(), members);
            raft.repair().onLaterConfiguration(new EntryFrame().wrap(entry, 0));
            checker.onSent(member, reply);

            assertThat(checker.count.exempted()).isEqualTo(1);
        }
    }

    private static SentFrame voteReply(Simulation simulation) {
        SentFrames sent = new SentFrames(simulation);
        simulation.leader();
        return sent.last(frame -> frame.kind() == SentFrame.Kind.VOTE_REPLY);
    }

    /** Returns a member that has known the old configuration for long, within the turn in which it sees the removal committed. */
    private NodeView remove(Simulation simulation, int id) {
        simulation.node(id).crash();
        Node leader = simulation.leader();
        Raft raft = requireNonNull(leader.raft());
        NodeView member = cluster.add(leader);
        checker.onTurn(member);
        outlastListening(simulation, member);
        leader.changeMembers(
                MembershipChange.from(raft.members().configurationIndex()).remove(id), Duration.ofSeconds(10));
        simulation.until(
                "the removal is committed",
                () -> raft.membership().find(id) == null && raft.members().configurationIndex() <= raft.commitIndex());
        checker.onTurn(member);
        return member;
    }

    private void outlastListening(Simulation simulation, NodeView member) {
        simulation.advance(
                Duration.ofNanos(7 * simulation.options().node().raft().electionTimeoutNs()));
        checker.onTurnEnd(member);
    }
}
