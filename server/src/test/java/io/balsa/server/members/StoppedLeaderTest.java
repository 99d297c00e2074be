package io.balsa.server.members;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.server.client.RedisClient;
import io.balsa.server.cluster.LocalCluster;
import io.balsa.server.cluster.NodeInfo;
import io.balsa.server.cluster.NodeProcess;
import io.balsa.server.cluster.TestNodes;
import io.balsa.server.members.CountingClients.Pause;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.FutureTask;
import java.util.function.ToDoubleFunction;
import org.junit.jupiter.api.Test;

/** SIGTERM of one leader after the other, as a planned restart of all machines does it. Prints how long clients waited. */
class StoppedLeaderTest {
    private static final Duration PATIENCE = Duration.ofSeconds(60);
    private static final int ROUNDS = 2 * Integer.getInteger("test.effort", 1);

    @Test
    void noClientSeesAnErrorWhenLeadersAreStoppedAndStartedAgain() throws Exception {
        try (LocalCluster cluster = LocalCluster.create("balsa-stopped", 3, "", TestNodes.FLAGS)) {
            cluster.startAll();
            cluster.awaitLeader(PATIENCE);
            List<Pause> pauses = new ArrayList<>();
            List<Double> answeredMs = new ArrayList<>();
            try (CountingClients clients = new CountingClients(cluster.nodes(), 3, 1)) {
                // In round 0 the client libraries load what follows a MOVED, so it is not printed.
                for (int round = 0; round <= ROUNDS; round++) {
                    NodeProcess leader = cluster.awaitLeader(PATIENCE);
                    cluster.await(
                            "all to have caught up",
                            PATIENCE,
                            () -> cluster.nodes().stream().allMatch(StoppedLeaderTest::isUpToDate));
                    awaitAnswers(cluster, clients);
                    long beganNs = System.nanoTime();
                    answeredMs.add(stop(cluster, leader));
                    awaitAnswers(cluster, clients);
                    pauses.add(clients.pauseSince(beganNs));
                    leader.start();
                }
                clients.stop();
                assertThat(clients.errors()).isEmpty();
                assertThat(clients.retries()).isPositive();
            }
            print("the next leader answered after", answeredMs, Double::doubleValue);
            print("longest wait with Jedis", pauses, Pause::jedisMs);
            print("longest wait with Lettuce", pauses, Pause::lettuceMs);
        }
    }

    /** @return milliseconds from SIGTERM until a write is answered that was sent after a follower had left the leader's term */
    private static double stop(LocalCluster cluster, NodeProcess leader) throws Exception {
        try (RedisClient probe = cluster.node(leader.id() % 3 + 1).connect(PATIENCE)) {
            String term = termLine(probe);
            FutureTask<Boolean> ends = new FutureTask<>(() -> leader.terminate(PATIENCE));
            long beganNs = System.nanoTime();
            Thread.ofPlatform().start(ends);
            do {
                write(probe);
            } while (termLine(probe).equals(term) && System.nanoTime() - beganNs < PATIENCE.toNanos());
            write(probe);
            double answeredMs = (System.nanoTime() - beganNs) / 1e6;
            assertThat(termLine(probe)).isNotEqualTo(term);
            assertThat(ends.get()).as(leader.logTail()).isTrue();
            return answeredMs;
        }
    }

    private static void write(RedisClient probe) throws IOException {
        assertThat(probe.call("INCR", "probe")).isInstanceOf(Long.class);
    }

    private static String termLine(RedisClient probe) throws IOException {
        return String.valueOf(probe.call("INFO", "raft"))
                .lines()
                .filter(line -> line.startsWith("term:"))
                .findFirst()
                .orElseThrow();
    }

    private static boolean isUpToDate(NodeProcess node) {
        NodeInfo info = node.info();
        return info != null && info.leaderId() > 0 && info.commitIndex() - info.appliedIndex() < 100;
    }

    private static void awaitAnswers(LocalCluster cluster, CountingClients clients) throws Exception {
        long beganNs = System.nanoTime();
        cluster.await(
                "answers",
                PATIENCE,
                () -> clients.haveAllAskedSince(beganNs) || !clients.errors().isEmpty());
        assertThat(clients.errors()).isEmpty();
    }

    private static <T> void print(String what, List<T> rounds, ToDoubleFunction<T> value) {
        double[] sorted = rounds.stream().skip(1).mapToDouble(value).sorted().toArray();
        System.out.printf(
                Locale.ROOT,
                "%s: median %.1f ms, worst %.1f ms of %d%n",
                what,
                sorted[sorted.length / 2],
                sorted[sorted.length - 1],
                sorted.length);
    }
}
