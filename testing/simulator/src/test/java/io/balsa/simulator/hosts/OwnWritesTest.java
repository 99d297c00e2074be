package io.balsa.simulator.hosts;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.api.Freshness;
import io.balsa.simulator.Operation;
import io.balsa.simulator.Registers;
import io.balsa.simulator.SimClient;
import io.balsa.simulator.Simulation;
import io.balsa.simulator.SimulationOptions;
import io.balsa.simulator.check.Checkers;
import io.balsa.simulator.plan.Plan;
import java.time.Duration;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A follower learns the outcome of its command before it learns that the command is committed. On nodes and on hosts. */
class OwnWritesTest {
    private static final long KEY = 1;
    private static final Freshness RECENT = Freshness.within(Duration.ofSeconds(10));

    private Simulation simulation = new Simulation(1);

    @AfterEach
    void close() {
        simulation.close();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aStaleReadIncludesWhatItsNodeHasReported(boolean isHosted) {
        SimClient follower = clientOfFollower(isHosted);
        for (long value = 1; value <= 20; value++) {
            write(follower, value);

            assertThat(read(follower, value % 2 == 0 ? RECENT : Freshness.since(1)))
                    .isEqualTo(value);
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aNodeThatHasAppliedAllOfThatNeedsNoLeader(boolean isHosted) {
        SimClient follower = clientOfFollower(isHosted);
        write(follower, 7);
        simulation.advance(Duration.ofSeconds(1));
        simulation.network().isolate(follower.nodeId());

        assertThat(read(follower, RECENT)).isEqualTo(7);
    }

    private SimClient clientOfFollower(boolean isHosted) {
        SimulationOptions options = Plan.parse("seed=1 commit-notice-us=50000 snapshot-log-bytes=67108864")
                .parameters()
                .options();
        SlowHosts hosts = isHosted ? new SlowHosts(1, options, null) : null;
        simulation.close();
        simulation = hosts == null ? new Simulation(1, options) : hosts.simulation();
        Checkers.all(simulation);
        if (hosts != null) {
            hosts.start();
        }
        SimClient client = simulation.client(simulation.leader().id() % 3 + 1);
        simulation.await(client.query(Registers.read(KEY)));
        return client;
    }

    private void write(SimClient client, long value) {
        assertThat(simulation.await(client.propose(Registers.write(KEY, value))).isApplied())
                .isTrue();
    }

    private long read(SimClient client, Freshness freshness) {
        Operation read = simulation.await(client.query(Registers.read(KEY), freshness));
        return Registers.value(read.result());
    }
}
