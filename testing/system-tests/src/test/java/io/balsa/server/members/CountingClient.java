package io.balsa.server.members;

import io.lettuce.core.RedisURI;
import io.lettuce.core.TimeoutOptions;
import io.lettuce.core.cluster.ClusterClientOptions;
import io.lettuce.core.cluster.ClusterTopologyRefreshOptions;
import io.lettuce.core.cluster.RedisClusterClient;
import io.lettuce.core.cluster.api.StatefulRedisClusterConnection;
import io.lettuce.core.resource.ClientResources;
import io.lettuce.core.resource.Delay;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.LongAdder;
import redis.clients.jedis.Connection;
import redis.clients.jedis.ConnectionPool;
import redis.clients.jedis.ConnectionPoolConfig;
import redis.clients.jedis.DefaultJedisClientConfig;
import redis.clients.jedis.HostAndPort;
import redis.clients.jedis.Jedis;
import redis.clients.jedis.JedisClientConfig;
import redis.clients.jedis.exceptions.JedisConnectionException;
import redis.clients.jedis.exceptions.JedisDataException;
import redis.clients.jedis.exceptions.JedisMovedDataException;

/** Adds one to a number in the cluster, and finds the members by itself. What it throws is what a user would see. One thread. */
interface CountingClient extends AutoCloseable {
    JedisClientConfig CONFIG = DefaultJedisClientConfig.builder()
            .timeoutMillis(10_000)
            .autoNegotiateProtocol(false)
            .build();

    Duration PATIENCE = Duration.ofSeconds(10);
    Duration URI_TIMEOUT = Duration.ofSeconds(5);
    Duration REFRESH_PAUSE = Duration.ofMillis(100);
    Duration RECONNECT_PAUSE = Duration.ofMillis(100);

    long increment(String key);

    @Override
    void close();

    /** Jedis for clusters of Redis, with its defaults. */
    static CountingClient ofCluster(List<HostAndPort> given) {
        redis.clients.jedis.RedisClusterClient client = redis.clients.jedis.RedisClusterClient.builder()
                .nodes(Set.copyOf(given))
                .clientConfig(CONFIG)
                .build();
        return new CountingClient() {
            @Override
            public long increment(String key) {
                return client.incr(key);
            }

            @Override
            public void close() {
                client.close();
            }
        };
    }

    /** Lettuce for clusters of Redis, with the manual's settings for planned stops. {@link LettuceFailoverTest} shows what they prevent. */
    static CountingClient ofLettuce(List<HostAndPort> given, boolean discoversMembers) {
        ClientResources resources = ClientResources.builder()
                .reconnectDelay(Delay.constant(RECONNECT_PAUSE))
                .build();
        RedisClusterClient client = RedisClusterClient.create(
                resources,
                given.stream()
                        .map(node -> RedisURI.Builder.redis(node.getHost(), node.getPort())
                                .withTimeout(URI_TIMEOUT)
                                .build())
                        .toList());
        client.setOptions(ClusterClientOptions.builder()
                .timeoutOptions(TimeoutOptions.enabled(RedisURI.DEFAULT_TIMEOUT_DURATION))
                .topologyRefreshOptions(ClusterTopologyRefreshOptions.builder()
                        .adaptiveRefreshTriggersTimeout(REFRESH_PAUSE)
                        .dynamicRefreshSources(discoversMembers)
                        .closeStaleConnections(false)
                        .build())
                .build());
        StatefulRedisClusterConnection<String, String> connection = client.connect();
        return new CountingClient() {
            @Override
            public long increment(String key) {
                return connection.sync().incr(key);
            }

            @Override
            public void close() {
                client.shutdown(Duration.ZERO, PATIENCE);
                resources
                        .shutdown(0, PATIENCE.toMillis(), TimeUnit.MILLISECONDS)
                        .awaitUninterruptibly();
            }
        };
    }

    /** Plain pools of Jedis, one for each address: sends again what certainly was not applied, and nothing else. */
    final class Pooled implements CountingClient {
        private final Map<HostAndPort, ConnectionPool> pools = new HashMap<>();
        private final List<HostAndPort> given;
        private final LongAdder retries;
        private HostAndPort present;
        private int next;

        Pooled(List<HostAndPort> given, int first, LongAdder retries) {
            this.given = given;
            this.next = first;
            this.retries = retries;
            this.present = another();
        }

        @Override
        public long increment(String key) {
            while (true) {
                try (Jedis jedis = new Jedis(connection())) {
                    return jedis.incr(key);
                } catch (JedisMovedDataException e) {
                    present = e.getTargetNode();
                } catch (JedisDataException e) {
                    String error = String.valueOf(e.getMessage());
                    if (!error.startsWith("TRYAGAIN ") && !error.startsWith("BUSY ")) {
                        throw e;
                    }
                }
                retries.increment();
            }
        }

        private Connection connection() {
            for (int tries = 0; ; tries++) {
                try {
                    return pools.computeIfAbsent(present, Pooled::pool).getResource();
                } catch (JedisConnectionException nobodyThere) {
                    // Nothing was sent yet.
                    retries.increment();
                    if (tries > 100 * given.size()) {
                        throw nobodyThere;
                    }
                    present = another();
                }
            }
        }

        private HostAndPort another() {
            return given.get(next++ % given.size());
        }

        private static ConnectionPool pool(HostAndPort address) {
            ConnectionPoolConfig config = new ConnectionPoolConfig();
            config.setTestOnBorrow(true);
            return new ConnectionPool(address, CONFIG, config);
        }

        @Override
        public void close() {
            pools.values().forEach(ConnectionPool::close);
        }
    }
}
