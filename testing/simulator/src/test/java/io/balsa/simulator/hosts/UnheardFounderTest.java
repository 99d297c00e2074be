package io.balsa.simulator.hosts;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.internal.core.Raft;
import io.balsa.internal.host.catalogue.GroupSpec;
import io.balsa.simulator.Simulation;
import io.balsa.simulator.plan.Plan;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

/** The hosts' heartbeats stand in for the members of a sleeping group, but not for the answers that let a new replica vote. */
class UnheardFounderTest {
    private static final List<Integer> HOSTS = List.of(1, 2, 3, 4, 5);
    private static final int LATE = 5;
    private static final int SEEDS = 12;

    @Test
    void aReplicaThatSleepsBeforeItIsAcceptedAsksAgain() {
        int sleptUnaccepted = 0;
        for (int seed = 1; seed <= SEEDS; seed++) {
            HostCluster cluster = new HostCluster(
                    seed,
                    Plan.parse("seed=1 nodes=5 snapshot-log-bytes=32768")
                            .parameters()
                            .options(),
                    "balsa.host.sleep-after = 10ms",
                    null);
            Simulation group = cluster.group(new GroupSpec(1, "g", "registers", HOSTS)).simulation;
            cluster.hosts.forEach(SimHost::start);
            cluster.catalogue.simulation.leader();
            group.advance(Duration.ofSeconds(2));
            SimHost late = cluster.hosts.getLast();

            // Too short for the hosts to notice, but the replica's first questions are lost.
            cutFromFollowers(cluster, true);
            var unused = HostOperator.catalogue(cluster.hosts.getFirst()).create("g", "registers", 1, 0, HOSTS);
            group.advance(Duration.ofMillis(60L * seed));
            cutFromFollowers(cluster, false);
            boolean hasSlept = false;
            for (int step = 0; step < 500; step++) {
                group.advance(Duration.ofMillis(10));
                hasSlept |=
                        late.loop(1) != null && requireNonNull(late.replica(1)).isAsleep() && !mayVote(late);
            }

            assertThat(mayVote(late)).as("seed %d", seed).isTrue();
            sleptUnaccepted += hasSlept ? 1 : 0;
        }
        assertThat(sleptUnaccepted).isPositive();
    }

    private static boolean mayVote(SimHost host) {
        return ((Raft) requireNonNull(host.loop(1)).raft()).candidacy().mayVote();
    }

    private static void cutFromFollowers(HostCluster cluster, boolean isCut) {
        List.of(2, 3, 4).forEach(other -> cluster.network.link(LATE, other).cut(isCut));
    }
}
