package io.balsa.server.members;

import static io.balsa.cli.command.Operator.call;
import static io.balsa.cli.command.Operator.file;
import static io.balsa.cli.command.Operator.run;
import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.cli.survey.NodeInfo;
import io.balsa.server.cluster.LocalCluster;
import io.balsa.server.cluster.NodeProcess;
import io.balsa.server.cluster.TestNodes;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Three machines are replaced by three others, under clients that were given only the first three addresses. */
@Tag("thorough")
class ReplacedMachinesTest {
    private static final Duration PATIENCE = Duration.ofSeconds(60);
    private static final int POOLED = 3;
    private static final int TRANSFERS = Integer.getInteger("test.effort", 1);

    @Test
    void clientsFollowToOtherMachinesAndLoseNothing() throws Exception {
        try (LocalCluster cluster =
                LocalCluster.create("balsa-replaced", 3, CountingClients.SETTINGS, TestNodes.FLAGS)) {
            List<String> addresses = List.of(cluster.addNode(), cluster.addNode(), cluster.addNode());
            for (int id = 1; id <= 3; id++) {
                cluster.node(id).start();
            }
            cluster.await(
                    "three nodes with a leader",
                    PATIENCE,
                    () -> cluster.nodes().subList(0, 3).stream().allMatch(ReplacedMachinesTest::knowsLeader));
            try (CountingClients clients = new CountingClients(cluster.nodes().subList(0, 3), POOLED, true)) {
                clients.awaitAnswers(cluster);
                for (int transfer = 0; transfer < TRANSFERS; transfer++) {
                    transfer(cluster, clients);
                }
                for (int old = 1; old <= 3; old++) {
                    replace(cluster, clients, old, addresses.get(old - 1));
                }
                clients.stop();
                assertThat(clients.errors()).isEmpty();
                assertThat(call(cluster.node(4), "DBSIZE"))
                        .isEqualTo(Integer.toString(clients.answers().size()));
            }
        }
    }

    private static boolean knowsLeader(NodeProcess node) {
        NodeInfo info = node.info();
        return info != null && info.leaderId() > 0;
    }

    private static void transfer(LocalCluster cluster, CountingClients clients) throws Exception {
        assertThat(run("leader", "transfer", "--config", file(cluster, 1))).doesNotContain("balsa: ");
        clients.awaitAnswers(cluster);
    }

    private static void replace(LocalCluster cluster, CountingClients clients, int old, String address)
            throws Exception {
        NodeProcess joiner = cluster.node(old + 3);
        joiner.start();
        cluster.await("the new node", PATIENCE, () -> joiner.info() != null);
        clients.awaitAnswers(cluster);
        String added = joiner.id() + "=" + address;
        assertThat(run("member", "replace", "--config", file(cluster, 4), Integer.toString(old), added))
                .contains(address)
                .doesNotContain("balsa: ");
        assertThat(cluster.node(old).awaitExit(PATIENCE)).isEqualTo(1);
        cluster.node(old).kill();
        clients.awaitAnswers(cluster);
    }
}
