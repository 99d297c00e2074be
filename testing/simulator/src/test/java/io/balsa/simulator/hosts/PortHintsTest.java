package io.balsa.simulator.hosts;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.internal.host.catalogue.GroupSpec;
import io.balsa.simulator.Node;
import io.balsa.simulator.Operation;
import io.balsa.simulator.Registers;
import io.balsa.simulator.SimClient;
import io.balsa.simulator.Simulation;
import io.balsa.simulator.SimulationOptions;
import io.balsa.simulator.plan.Plan;
import java.time.Duration;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Rule 87 on nodes, and on hosts whose group sleeps. The election timeout is 500 ms of virtual time. */
class PortHintsTest {
    private static final int SEEDS = 2;

    private static Simulation start(boolean isHosted, int size, long seed) {
        SimulationOptions options = Plan.parse(
                        "seed=1 election-ms=500 heartbeat-percent=10 snapshot-log-bytes=32768 nodes=" + size)
                .parameters()
                .options();
        Simulation group = isHosted ? startGroup(size, seed, options) : new Simulation(seed, options);
        group.advance(Duration.ofSeconds(3));
        return group;
    }

    private static Simulation startGroup(int size, long seed, SimulationOptions options) {
        List<Integer> ids = IntStream.rangeClosed(1, size).boxed().toList();
        HostCluster cluster = new HostCluster(seed, options, "balsa.host.sleep-after = 10ms", null);
        Simulation group = cluster.group(new GroupSpec(1, "g", "registers", ids)).simulation;
        cluster.hosts.forEach(SimHost::start);
        cluster.catalogue.simulation.leader();
        var unused = HostOperator.catalogue(cluster.hosts.getFirst()).create("g", "registers", 1, 0, ids);
        group.advance(Duration.ofSeconds(5));
        return group;
    }

    @ParameterizedTest
    @CsvSource({
        "false, 3, 1, 0, 150", "false, 5, 1, 150, 300", "false, 3, 0.5, 0, 600",
        "true, 3, 1, 0, 200", "true, 5, 1, 150, 350", "true, 3, 0.5, 0, 600"
    })
    void aKilledLeaderIsReplacedInTime(boolean isHosted, int size, double share, long lateMs, long limitMs) {
        for (long seed = 1; seed <= SEEDS; seed++) {
            Simulation group = start(isHosted, size, seed);
            group.network().ports().report(share, lateMs * HostCluster.MS);
            group.leader().crash();
            group.advance(Duration.ofMillis(limitMs));
            assertThat(group.nodes()).as("seed %d", seed).anyMatch(Node::isLeader);
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aRemoteClientIsServedBeforeAnyTimeout(boolean isHosted) {
        Simulation group = start(isHosted, 3, 1);
        group.network().ports().report(1, 0);
        group.useSessions();
        SimClient client = group.remoteClient();
        for (int i = 0; i < 50; i++) {
            group.await(client.propose(Registers.write(1, i)));
        }
        group.leader().crash();
        long killedAtNs = group.nowNs();
        Operation write = group.await(client.propose(Registers.write(1, 50)));
        assertThat(write.isApplied()).isTrue();
        assertThat(Duration.ofNanos(group.nowNs() - killedAtNs)).isLessThan(Duration.ofMillis(100));
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void theFalseHintOfOneFollowerDeposesNoLeaderAndIsNotBelievedAgain(boolean isHosted) {
        Simulation group = start(isHosted, 3, 1);
        Node leader = group.leader();
        long term = leader.term();
        Node follower = group.node(leader.id() % 3 + 1);
        group.network().link(follower.id(), leader.id()).falseHints(1);
        for (int expected : new int[] {0, leader.id()}) {
            group.network().cut(leader.id(), follower.id());
            group.advance(Duration.ofMillis(250));
            assertThat(follower.leaderId()).isEqualTo(expected);
            group.network().heal(leader.id(), follower.id());
            group.advance(Duration.ofSeconds(2));
            assertThat(group.nodes()).allMatch(node -> node.leaderId() == leader.id() && node.term() == term);
        }
    }
}
