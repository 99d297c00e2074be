package io.balsa.server.redis;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.server.cluster.LocalCluster;
import io.balsa.server.cluster.NodeProcess;
import io.balsa.server.cluster.TestNodes;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import redis.clients.jedis.DefaultJedisClientConfig;
import redis.clients.jedis.HostAndPort;
import redis.clients.jedis.Jedis;
import redis.clients.jedis.JedisPubSub;
import redis.clients.jedis.params.SetParams;

/** What programs use to agree with each other, on the nodes of a real cluster. */
@Tag("thorough")
class CoordinationTest {
    private static final Duration PATIENCE = Duration.ofSeconds(60);
    private static final Path PAGE = Path.of(System.getProperty("repository.root"), "docs/redis/redis.md");
    private static final Path LOCK = Path.of("src/test/java/io/balsa/server/redis/FencedLock.java");

    private static LocalCluster cluster;

    @BeforeAll
    static void start() throws IOException {
        cluster = LocalCluster.create("balsa-coordination", 3, "", TestNodes.FLAGS);
        cluster.startAll();
        cluster.awaitLeader(PATIENCE);
        try (Jedis jedis = awaitAnswer(cluster.node(1))) {
            // Refused until all nodes have said that they know it.
            Awaitility.await()
                    .atMost(PATIENCE)
                    .ignoreExceptions()
                    .until(() ->
                            jedis.set("k", "v", SetParams.setParams().px(1)).equals("OK"));
        }
    }

    @AfterAll
    static void stop() {
        cluster.close();
    }

    private static Jedis connect(NodeProcess node) {
        return new Jedis(
                new HostAndPort("127.0.0.1", node.address().getPort()),
                DefaultJedisClientConfig.builder().socketTimeoutMillis(20_000).build());
    }

    private static Jedis awaitAnswer(NodeProcess node) {
        return Awaitility.await().atMost(PATIENCE).ignoreExceptions().until(() -> connect(node), Jedis::isConnected);
    }

    @Test
    void subscribersOfAllNodesHearTheSameInOneOrder() throws Exception {
        int publishers = 3;
        int each = 50;
        List<Listener> listeners = new ArrayList<>();
        for (NodeProcess node : cluster.nodes()) {
            Listener listener = new Listener();
            listeners.add(listener);
            Jedis jedis = awaitAnswer(node);
            Thread.ofVirtual().start(() -> {
                try (jedis) {
                    jedis.psubscribe(listener, "news.*", "__keyevent@0__:expired");
                }
            });
        }
        Awaitility.await().atMost(PATIENCE).until(() -> listeners.stream().allMatch(Listener::isReady));
        publishOnAll(each);
        try (Jedis jedis = connect(cluster.node(2))) {
            jedis.configSet("notify-keyspace-events", "Ex");
            jedis.set("short", "lived", SetParams.setParams().px(30));
            Awaitility.await()
                    .atMost(PATIENCE)
                    .until(() -> listeners.stream()
                            .allMatch(listener -> listener.heard.contains("__keyevent@0__:expired short")));
            assertThat(jedis.get("short")).isNull();
        }
        assertThat(listeners.getFirst().heard).hasSize(publishers * each + 1);
        assertThat(listeners).allSatisfy(listener -> assertThat(listener.heard).isEqualTo(listeners.getFirst().heard));
        listeners.forEach(JedisPubSub::punsubscribe);
        Awaitility.await().atMost(PATIENCE).until(() -> listeners.stream().noneMatch(JedisPubSub::isSubscribed));
    }

    private static void publishOnAll(int each) throws InterruptedException {
        List<Thread> threads = new ArrayList<>();
        for (NodeProcess node : cluster.nodes()) {
            threads.add(Thread.ofVirtual().start(() -> {
                try (Jedis jedis = connect(node)) {
                    for (int i = 0; i < each; i++) {
                        jedis.publish("news." + node.id(), Integer.toString(i));
                    }
                }
            }));
        }
        for (Thread thread : threads) {
            thread.join(PATIENCE);
        }
    }

    private static final class Listener extends JedisPubSub {
        private final List<String> heard = Collections.synchronizedList(new ArrayList<>());

        boolean isReady() {
            return getSubscribedChannels() == 2;
        }

        @Override
        public void onPMessage(String pattern, String channel, String message) {
            heard.add(channel + " " + message);
        }
    }

    @Test
    void thePageLinksToTheLockThatIsTestedHere() throws IOException {
        assertThat(Files.readString(PAGE)).contains("(../../testing/system-tests/" + LOCK + ")");
    }
}
