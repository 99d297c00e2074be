package io.balsa.simulator.run;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.api.MembershipChange;
import io.balsa.simulator.Node;
import io.balsa.simulator.Registers;
import io.balsa.simulator.SimClient;
import io.balsa.simulator.Simulation;
import java.time.Duration;
import org.junit.jupiter.api.Test;

class ClientAllowanceTest {
    @Test
    void aClientGetsTimeForTheAddressOfAFormerMemberUntilItWasServed() {
        try (Simulation simulation = new Simulation(1)) {
            FormerMembers former = new FormerMembers(simulation);
            Node leader = simulation.leader();
            simulation.advance(Duration.ofSeconds(1));
            Node removed = simulation.node(leader.id() % 3 + 1);
            long index = requireNonNull(leader.raft()).members().configurationIndex();
            leader.changeMembers(MembershipChange.from(index).remove(removed.id()), Duration.ofSeconds(10));
            simulation.until("the member has left", removed::isRemoved);
            simulation.advance(Duration.ofSeconds(2));

            SimClient client = simulation.remoteClient();
            assertThat(former.allowanceNs(client, leader.membership()))
                    .isEqualTo(Duration.ofSeconds(1).toNanos());
            simulation.await(client.propose(Registers.write(1, 1)));
            assertThat(former.allowanceNs(client, leader.membership())).isZero();
        }
    }
}
