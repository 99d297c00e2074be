package io.balsa.server.members;

import static io.balsa.server.cli.Operator.call;
import static io.balsa.server.cli.Operator.file;
import static io.balsa.server.cli.Operator.run;
import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.server.cluster.LocalCluster;
import io.balsa.server.cluster.TestNodes;
import io.balsa.server.members.CountingClients.Pause;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import org.junit.jupiter.api.Test;

/**
 * Three machines make room for three others while clients count that know only the first three. Prints how long they waited, and how long when
 * leadership was only handed over.
 */
class ReplacedMachinesTest {
    private static final Duration PATIENCE = Duration.ofSeconds(60);
    private static final int POOLED = 3;
    private static final int TRANSFERS = Integer.getInteger("test.effort", 1);

    @Test
    void clientsFollowToOtherMachinesAndLoseNothing() throws Exception {
        try (LocalCluster cluster = LocalCluster.create("balsa-replaced", 3, "", TestNodes.FLAGS)) {
            List<String> addresses = List.of(cluster.addNode(), cluster.addNode(), cluster.addNode());
            cluster.startAll();
            cluster.await("a leader", PATIENCE, () -> cluster.leader() != null);
            try (CountingClients clients = new CountingClients(cluster.nodes().subList(0, 3), POOLED, 1)) {
                awaitAnswers(cluster, clients);
                long beganNs = System.nanoTime();
                for (int transfer = 0; transfer < TRANSFERS; transfer++) {
                    assertThat(run("leader", "transfer", "--config", file(cluster, 1)))
                            .doesNotContain("balsa: ");
                    awaitAnswers(cluster, clients);
                }
                print("leadership was handed over, times " + TRANSFERS, clients.pauseSince(beganNs));
                beganNs = System.nanoTime();
                for (int old = 1; old <= 3; old++) {
                    int id = old + 3;
                    String added = id + "=" + addresses.get(old - 1);
                    assertThat(run("member", "replace", "--config", file(cluster, 4), Integer.toString(old), added))
                            .contains(addresses.get(old - 1))
                            .doesNotContain("balsa: ");
                    assertThat(cluster.node(old).awaitExit(PATIENCE)).isEqualTo(1);
                    cluster.node(old).kill();
                    awaitAnswers(cluster, clients);
                }
                print("three machines were replaced", clients.pauseSince(beganNs));
                clients.stop();
                assertThat(clients.errors()).isEmpty();
                assertThat(call(cluster.node(4), "DBSIZE")).isEqualTo(Integer.toString(clients.size()));
            }
        }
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
