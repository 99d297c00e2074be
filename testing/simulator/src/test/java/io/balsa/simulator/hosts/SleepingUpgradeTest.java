package io.balsa.simulator.hosts;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.api.Command;
import io.balsa.api.ResultWriter;
import io.balsa.api.StateMachine;
import io.balsa.config.RaftConfig;
import io.balsa.internal.host.catalogue.GroupSpec;
import io.balsa.simulator.Simulation;
import io.balsa.simulator.SimulationOptions;
import io.balsa.simulator.plan.Plan;
import java.time.Duration;
import java.util.List;
import org.agrona.DirectBuffer;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** A group that nobody calls gets a new version by the same rules as a busy one (Rule 73). */
class SleepingUpgradeTest {
    private static final Duration WAIT = Duration.ofSeconds(20);

    private int startsWith = 1;
    private int inForce;

    private final HostCluster cluster = new HostCluster(1, options(), "balsa.host.sleep-after = 10ms", null);
    private final Simulation group = cluster.group(new GroupSpec(1, "g", "registers", List.of(1, 2, 3))).simulation;

    private SimulationOptions options() {
        SimulationOptions usual =
                Plan.parse("seed=1 snapshot-log-bytes=32768").parameters().options();
        RaftConfig raft = usual.node().raft();
        RaftConfig waiting = raft.toBuilder()
                .changes(raft.changes().upgradeWaitNs(WAIT.toNanos()))
                .build();
        return usual.node(usual.node().raft(waiting)).stateMachine(() -> new Machine(startsWith));
    }

    @BeforeEach
    void createGroup() {
        cluster.hosts.forEach(SimHost::start);
        cluster.catalogue.simulation.leader();
        var unused = HostOperator.catalogue(cluster.hosts.getFirst()).create("g", "registers", 1, 0, List.of(1, 2, 3));
        group.advance(Duration.ofSeconds(3));
        assertThat(inForce).isEqualTo(1);
    }

    @Test
    void anOldHostThatGoesDownIsAwaitedForTheConfiguredTime() {
        upgrade(1, 2);
        group.node(3).crash();
        group.advance(WAIT);
        assertThat(inForce).isEqualTo(1);

        group.advance(WAIT);
        assertThat(inForce).isEqualTo(2);
    }

    @Test
    void aHostThatAnnouncedTheReleaseIsNotAwaited() {
        upgrade(3);
        group.node(3).crash();
        upgrade(1, 2);
        group.advance(WAIT.dividedBy(4));

        assertThat(inForce).isEqualTo(2);
    }

    private void upgrade(int... hosts) {
        startsWith = 2;
        for (int host : hosts) {
            group.node(host).crash();
            group.node(host).start();
            group.advance(Duration.ofSeconds(4));
        }
    }

    private final class Machine implements StateMachine {
        private final int highestVersion;

        Machine(int highestVersion) {
            this.highestVersion = highestVersion;
        }

        @Override
        public int highestVersion() {
            return highestVersion;
        }

        @Override
        public void onVersionRaised(int from, int to, long index, long clusterTimeMs) {
            inForce = Math.max(inForce, to);
        }

        @Override
        public void apply(Command command, ResultWriter result) {}

        @Override
        public void query(DirectBuffer query, int offset, int length, ResultWriter result) {}
    }
}
