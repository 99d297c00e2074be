package io.balsa.simulator;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import io.balsa.api.ClusterOutcome;
import io.balsa.api.ClusterRefusal;
import io.balsa.api.MembershipChange;
import io.balsa.api.Reason;
import java.time.Duration;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Nodes join and leave a simulated cluster, and leadership moves, as whoever runs a cluster asks for it. */
class MembersTest {
    private static final Duration PATIENCE = Duration.ofSeconds(10);

    private final Simulation simulation = new Simulation(1);

    @AfterEach
    void close() {
        simulation.close();
    }

    private ClusterOutcome outcome(ClusterCall call) {
        simulation.until("an outcome", () -> !call.isOpen());
        return call.outcome();
    }

    private MembershipChange change() {
        ClusterOutcome.Done now =
                (ClusterOutcome.Done) outcome(simulation.leader().members(PATIENCE));
        return MembershipChange.from(now.index());
    }

    @Test
    void aNodeTakesThePlaceOfAnother() {
        Node joiner = simulation.join(4);
        Node leaver = simulation.node(3);
        MembershipChange change = change().put(SimulationOptions.member(4)).remove(3);
        assertThat(outcome(simulation.node(1).changeMembers(change, PATIENCE)).isDone())
                .isTrue();
        simulation.until("its end", leaver::isRemoved);
        assertThat(leaver.isUp()).isFalse();
        assertThat(outcome(joiner.transferLeadership(4, PATIENCE)).isDone()).isTrue();
        assertThat(joiner.isLeader()).isTrue();
        Operation write = simulation.client(4).propose(Registers.write(1, 1));
        assertThat(simulation.await(write).isApplied()).isTrue();
    }

    @Test
    void noIdIsUsedTwice() {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> simulation.join(3))
                .withMessageContaining("node 3 already");
    }

    @Test
    void whatWasAskedOfANodeThatDiesHasAnUnknownOutcome() {
        ClusterCall call = simulation.leader().changeMembers(change().remove(3), PATIENCE);
        simulation.leader().crash();
        assertThat(call.outcome()).isEqualTo(new ClusterOutcome.Unknown(Reason.CLOSED));
    }

    @Test
    void aNodeThatIsDownIsNotAsked() {
        Node down = simulation.node(2);
        down.crash();
        assertThat(down.members(PATIENCE).outcome()).isEqualTo(new ClusterOutcome.Refused(ClusterRefusal.NOT_ASKED));
    }
}
