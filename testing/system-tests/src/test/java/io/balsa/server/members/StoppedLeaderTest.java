package io.balsa.server.members;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.cli.survey.NodeInfo;
import io.balsa.server.cluster.LocalCluster;
import io.balsa.server.cluster.NodeProcess;
import io.balsa.server.cluster.TestNodes;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** SIGTERM of one leader after the other, as in a rolling restart. {@code ./balsa bench failover --kind close} measures the pause. */
@Tag("thorough")
class StoppedLeaderTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(60);
    private static final int ROUNDS = 2 + Integer.getInteger("test.effort", 1) / 3;

    @Test
    void noClientSeesAnErrorWhenLeadersAreStoppedAndStartedAgain() throws Exception {
        try (LocalCluster cluster =
                LocalCluster.create("balsa-stopped", 3, CountingClients.SETTINGS, TestNodes.FLAGS)) {
            cluster.startAll();
            cluster.awaitLeader(TIMEOUT);
            try (CountingClients clients = new CountingClients(cluster.nodes(), 3, false)) {
                for (int round = 0; round < ROUNDS; round++) {
                    cluster.await(
                            "all to have caught up",
                            TIMEOUT,
                            () -> cluster.nodes().stream().allMatch(StoppedLeaderTest::isUpToDate));
                    clients.awaitAnswers(cluster);
                    NodeProcess leader = cluster.awaitLeader(TIMEOUT);
                    assertThat(leader.terminate(TIMEOUT)).as(leader.logTail()).isTrue();
                    clients.awaitAnswers(cluster);
                    leader.start();
                }
                clients.stop();
                assertThat(clients.errors()).isEmpty();
                assertThat(clients.retries()).isPositive();
            }
        }
    }

    private static boolean isUpToDate(NodeProcess node) {
        NodeInfo info = node.info();
        return info != null && info.leaderId() > 0 && info.commitIndex() - info.appliedIndex() < 100;
    }
}
