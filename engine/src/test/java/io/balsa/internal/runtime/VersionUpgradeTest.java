package io.balsa.internal.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.api.ClusterOutcome;
import io.balsa.api.ClusterRefusal;
import io.balsa.internal.runtime.TurnedCluster.Node;
import io.balsa.internal.wire.Features;
import java.time.Duration;
import java.util.List;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.Test;

class VersionUpgradeTest {
    @Test
    void aMemberOfAnEarlierReleaseGetsNeitherAVersionNorAHold() {
        TurnedCluster cluster = new TurnedCluster(3);
        List.copyOf(cluster.nodes.values()).forEach(cluster::kill);
        cluster.aroundTransports = EarlierRelease.speaking(Features.UPGRADES - 1);
        Node earlier = cluster.start(3);
        earlier.loop.raft().members().declineLeadership();
        cluster.aroundTransports = UnaryOperator.identity();
        cluster.highestVersion = 1;
        cluster.start(1);
        cluster.start(2);
        Node leader = cluster.leader();
        cluster.turns(3_000);

        var hold = leader.cluster.holdUpgrade(true, Duration.ofDays(1));
        assertThat(cluster.outcome(leader.add(1)).asLong()).isEqualTo(1);
        assertThat(hold.join()).isEqualTo(new ClusterOutcome.Refused(ClusterRefusal.EARLIER_RELEASE));
        assertThat(leader.loop.statusValues())
                .containsEntry("version_in_force", "0")
                .containsEntry("members_behind", "3");

        cluster.kill(earlier);
        Node upgraded = cluster.start(3);
        cluster.until("the version", () -> upgraded.loop.service().version().inForce() == 1);
    }
}
