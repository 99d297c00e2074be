package io.balsa.simulator.run;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.simulator.SimClient;
import io.balsa.simulator.Simulation;
import io.balsa.simulator.plan.Plan;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A full leader refuses a client for ever, so the nodes of a plan need room for the clients that its actions add. */
class ClientRoomTest {
    private static final int CLIENTS = 16;

    @ParameterizedTest
    @ValueSource(
            strings = {
                "identities=2 feed=1; 0s touch-cursor how=open",
                "; 0.5s keep-serving from=-1 everyMs=250 ms=1000",
                "; 0.5s offer-load at=remote callers=4 calls=commands bytes=32 perSecond=20 ms=500"
            })
    void servesTheClientsOfActionsBesideTheLargestLoad(String rest) {
        Plan plan = Plan.parse("seed=1 safety-ms=2000 sessions=1 remote-percent=100 clients=" + CLIENTS + " " + rest);
        List<Simulation> played = new ArrayList<>();

        Result result = Run.watched(plan, played::add);

        assertThat(result.failure()).isNull();
        assertThat(played.getFirst().clients()).filteredOn(SimClient::isRemote).hasSizeGreaterThan(CLIENTS);
    }
}
