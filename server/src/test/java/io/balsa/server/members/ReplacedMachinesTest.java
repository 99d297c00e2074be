package io.balsa.server.members;

import static io.balsa.server.cli.Operator.call;
import static io.balsa.server.cli.Operator.file;
import static io.balsa.server.cli.Operator.run;
import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.server.cluster.LocalCluster;
import io.balsa.server.cluster.NodeInfo;
import io.balsa.server.cluster.NodeProcess;
import io.balsa.server.cluster.TestNodes;
import io.balsa.server.members.CountingClients.Pause;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import org.junit.jupiter.api.Test;

/**
 * Three machines make room for three others while clients count that know only the first three. Prints how long they waited each time, and how
 * long when leadership was only handed over.
 */
class ReplacedMachinesTest {
    private static final Duration PATIENCE = Duration.ofSeconds(60);
    private static final int POOLED = 3;
    private static final int TRANSFERS = Integer.getInteger("test.effort", 1);

    @Test
    void clientsFollowToOtherMachinesAndLoseNothing() throws Exception {
        try (LocalCluster cluster = LocalCluster.create("balsa-replaced", 3, "", TestNodes.FLAGS)) {
            List<String> addresses = List.of(cluster.addNode(), cluster.addNode(), cluster.addNode());
            for (int id = 1; id <= 3; id++) {
                cluster.node(id).start();
            }
            cluster.await(
                    "three nodes with a leader",
                    PATIENCE,
                    () -> cluster.nodes().subList(0, 3).stream().allMatch(ReplacedMachinesTest::knowsLeader));
            try (CountingClients clients = new CountingClients(cluster.nodes().subList(0, 3), POOLED, 1)) {
                awaitAnswers(cluster, clients);
                for (int transfer = 0; transfer < TRANSFERS; transfer++) {
                    print("leadership was handed over", transfer(cluster, clients));
                }
                for (int old = 1; old <= 3; old++) {
                    print("machine " + old + " was replaced", replace(cluster, clients, old, addresses.get(old - 1)));
                }
                clients.stop();
                assertThat(clients.errors()).isEmpty();
                assertThat(call(cluster.node(4), "DBSIZE")).isEqualTo(Integer.toString(clients.size()));
            }
        }
    }

    private static boolean knowsLeader(NodeProcess node) {
        NodeInfo info = node.info();
        return info != null && info.leaderId() > 0;
    }

    private static Pause transfer(LocalCluster cluster, CountingClients clients) throws Exception {
        long beganNs = System.nanoTime();
        assertThat(run("leader", "transfer", "--config", file(cluster, 1))).doesNotContain("balsa: ");
        awaitAnswers(cluster, clients);
        return clients.pauseSince(beganNs);
    }

    /** The start of the new JVM does not count: it would take the processors of a machine of its own. */
    private static Pause replace(LocalCluster cluster, CountingClients clients, int old, String address)
            throws Exception {
        NodeProcess joiner = cluster.node(old + 3);
        joiner.start();
        cluster.await("the new node", PATIENCE, () -> joiner.info() != null);
        awaitAnswers(cluster, clients);
        long beganNs = System.nanoTime();
        String added = joiner.id() + "=" + address;
        assertThat(run("member", "replace", "--config", file(cluster, 4), Integer.toString(old), added))
                .contains(address)
                .doesNotContain("balsa: ");
        assertThat(cluster.node(old).awaitExit(PATIENCE)).isEqualTo(1);
        cluster.node(old).kill();
        awaitAnswers(cluster, clients);
        return clients.pauseSince(beganNs);
    }

    private static void print(String what, Pause pause) {
        System.out.printf(
                Locale.ROOT,
                "%s; no answer for %.1f ms; longest wait with Jedis %.1f ms, with Lettuce %.1f ms%n",
                what,
                pause.silentMs(),
                pause.jedisMs(),
                pause.lettuceMs());
    }

    private static void awaitAnswers(LocalCluster cluster, CountingClients clients) throws Exception {
        long before = clients.answered();
        cluster.await(
                "answers",
                PATIENCE,
                () -> clients.answered() > before + 200 || !clients.errors().isEmpty());
        assertThat(clients.errors()).isEmpty();
    }
}
