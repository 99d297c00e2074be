package io.balsa.simulator.hosts;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.core.Raft;
import io.balsa.internal.host.catalogue.GroupSpec;
import io.balsa.simulator.Node;
import io.balsa.simulator.Simulation;
import io.balsa.simulator.plan.Plan;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

/** The hosts' heartbeats stand in for the members of a sleeping group, but not for the answers that let a new replica vote. */
class UnheardFounderTest {
    private static final List<Integer> HOSTS = List.of(1, 2, 3, 4, 5);
    private static final int PREFERRED = 1;

    private final HostCluster cluster = new HostCluster(
            1,
            Plan.parse("seed=1 nodes=5 snapshot-log-bytes=32768").parameters().options(),
            "balsa.host.sleep-after = 10ms",
            null);
    private final Simulation group = cluster.group(new GroupSpec(1, "g", "registers", HOSTS)).simulation;

    @Test
    void aReplicaThatWasUnheardWhenItsGroupWasFoundedTakesOver() {
        cluster.hosts.forEach(SimHost::start);
        cluster.catalogue.simulation.leader();
        group.advance(Duration.ofSeconds(2));
        HOSTS.forEach(other -> cut(other, true));
        var unused = HostOperator.catalogue(cluster.hosts.getLast()).create("g", "registers", 1, 0, HOSTS);
        group.advance(Duration.ofSeconds(15));
        // One host leads both groups, so that the preferred one learns of its replica and hears no second member.
        int leader = leaderOf(cluster.catalogue.simulation).id();
        leaderOf(group).transferLeadership(leader, Duration.ofSeconds(2));
        group.advance(Duration.ofSeconds(2));
        cut(leader, false);
        group.advance(Duration.ofSeconds(5));
        SimHost preferred = cluster.hosts.getFirst();
        assertThat(requireNonNull(preferred.replica(1)).isAsleep()).isTrue();
        assertThat(((Raft) requireNonNull(preferred.loop(1)).raft()).candidacy().mayVote())
                .isFalse();

        HOSTS.forEach(other -> cut(other, false));
        group.advance(Duration.ofSeconds(60));

        assertThat(group.leader().id()).isEqualTo(PREFERRED);
    }

    private static Node leaderOf(Simulation simulation) {
        return simulation.nodes().stream().filter(Node::isLeader).findFirst().orElseThrow();
    }

    private void cut(int other, boolean isCut) {
        if (other != PREFERRED) {
            cluster.network.link(PREFERRED, other).cut(isCut);
            cluster.network.link(other, PREFERRED).cut(isCut);
        }
    }
}
