package io.balsa.simulator.check;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import io.balsa.simulator.Node;
import io.balsa.simulator.Registers;
import io.balsa.simulator.Simulation;
import io.balsa.simulator.frame.SentFrame;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** The frames are real. The checker sees no acknowledgement, so one append more than the window and a probe exceeds the limit. */
class WithinLimitsTest {
    private final ClusterView cluster = new ClusterView(() -> "scripted");

    @Test
    void appendsBeforeAConflictAreNoLongerInFlight() {
        try (Simulation simulation = new Simulation(1)) {
            Node leader = simulation.leader();
            int follower = leader.id() % 3 + 1;
            SentFrames sent = new SentFrames(simulation);
            List<SentFrame> appends = new ArrayList<>();
            while (appends.size() < leader.options().raft().windowMessages() + 2) {
                write(simulation, leader);
                appends.add(
                        sent.last(frame -> frame.isAppend() && frame.receiver() == follower && frame.entryCount() > 0));
            }
            simulation.network().cut(leader.id(), follower);
            write(simulation, leader);
            simulation.network().heal();
            write(simulation, leader);
            SentFrame conflict = sent.last(frame -> frame.isConflict() && frame.sender() == follower);
            SentFrame probe = appends.removeLast();

            NodeView view = cluster.add(leader);
            WithinLimits withConflict = new WithinLimits(cluster);
            WithinLimits without = new WithinLimits(cluster);
            appends.forEach(append -> withConflict.onSent(view, append));
            appends.forEach(append -> without.onSent(view, append));
            withConflict.onTaken(view, conflict);
            withConflict.onSent(view, probe);

            assertThat(cluster.judgements.situations())
                    .contains("a leader goes on right behind appends that it gave up");
            assertThatExceptionOfType(Violation.class).isThrownBy(() -> without.onSent(view, probe));
        }
    }

    private static void write(Simulation simulation, Node leader) {
        simulation.await(simulation.client(leader.id()).propose(Registers.write(1, 1)));
        simulation.advance(Duration.ofMillis(50));
    }
}
