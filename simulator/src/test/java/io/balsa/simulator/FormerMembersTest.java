package io.balsa.simulator;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.api.MembershipChange;
import java.time.Duration;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A client keeps the addresses that it was configured with, long after their nodes have left. */
class FormerMembersTest {
    private static final int FOUNDERS = 5;

    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3})
    void aFailoverIsAsFastAfterTheFoundersHaveLeft(long seed) {
        try (Simulation simulation = new Simulation(seed, SimulationOptions.of(FOUNDERS))) {
            simulation.useSessions();
            SimClient client = simulation.remoteClient();
            Duration before = failOver(simulation, client);
            for (int founder = 1; founder <= FOUNDERS; founder++) {
                replace(simulation, founder);
            }

            for (int round = 0; round < FOUNDERS; round++) {
                assertThat(failOver(simulation, client)).isLessThan(before.plusMillis(100));
            }
        }
    }

    private static Duration failOver(Simulation simulation, SimClient client) {
        simulation.await(client.propose(Registers.write(1, 1)));
        simulation.advance(Duration.ofSeconds(1));
        Node leader = simulation.leader();
        leader.crash();
        Operation write = simulation.await(client.propose(Registers.write(1, 2)));
        assertThat(write.isApplied()).isTrue();
        leader.start();
        simulation.advance(Duration.ofSeconds(2));
        return Duration.ofNanos(write.endedNs() - write.invokedNs());
    }

    private static void replace(Simulation simulation, int founder) {
        Node leader = simulation.leader();
        simulation.join(founder + FOUNDERS);
        MembershipChange change = MembershipChange.from(
                        requireNonNull(leader.raft()).members().configurationIndex())
                .put(SimulationOptions.member(founder + FOUNDERS))
                .remove(founder);
        leader.changeMembers(change, Duration.ofSeconds(10));
        simulation.until("the founder has left", simulation.node(founder)::isRemoved);
        simulation.advance(Duration.ofSeconds(1));
    }
}
