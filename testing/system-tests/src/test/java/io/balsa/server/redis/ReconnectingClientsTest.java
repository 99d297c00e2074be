package io.balsa.server.redis;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.balsa.cli.process.FreePorts;
import io.balsa.redis.Served;
import io.lettuce.core.ReadFrom;
import io.lettuce.core.RedisURI;
import io.lettuce.core.api.StatefulRedisConnection;
import io.lettuce.core.codec.StringCodec;
import io.lettuce.core.masterreplica.MasterReplica;
import io.lettuce.core.masterreplica.StatefulRedisMasterReplicaConnection;
import java.io.IOException;
import java.time.Duration;
import java.util.Map;
import java.util.function.Supplier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.redisson.Redisson;
import org.redisson.api.RBucket;
import org.redisson.api.RedissonClient;
import org.redisson.config.Config;

/** Client libraries with their defaults: they connect, use what there is, and go on when their node comes back. */
@Tag("thorough")
class ReconnectingClientsTest {
    private static final Duration PATIENCE = Duration.ofSeconds(60);

    private Served served;

    @BeforeEach
    void open() throws IOException {
        served = Served.onPort(FreePorts.tcp(1).getFirst());
    }

    @AfterEach
    void close() throws InterruptedException {
        served.close();
    }

    @Test
    void thePortIsFreeOnceTheServerIsClosed() throws Exception {
        for (int restart = 0; restart < 200; restart++) {
            served.restart();
        }
        assertThat(served.say("PING")).isEqualTo("+PONG\r\n");
    }

    @Test
    void jedis() throws Exception {
        try (redis.clients.jedis.RedisClient jedis =
                redis.clients.jedis.RedisClient.create("127.0.0.1", served.port())) {
            assertThat(jedis.set("k", "v")).isEqualTo("OK");
            assertThat(jedis.msetnx("a", "1", "b", "2")).isEqualTo(1);
            assertThat(jedis.rename("a", "c")).isEqualTo("OK");
            assertThat(jedis.getrange("k", 0, -1)).isEqualTo("v");
            served.restart();
            awaitValue(() -> jedis.get("k"));
        }
    }

    @Test
    void lettuce() throws Exception {
        RedisURI uri = RedisURI.create("127.0.0.1", served.port());
        io.lettuce.core.RedisClient client = io.lettuce.core.RedisClient.create(uri);
        try (StatefulRedisConnection<String, String> connection = client.connect()) {
            assertThat(connection.sync().set("k", "v")).isEqualTo("OK");
            assertThat(connection.sync().msetnx(Map.of("a", "1"))).isTrue();
            assertThat(connection.sync().unlink("a")).isEqualTo(1);
            assertThat(connection.sync().time()).hasSize(2);
            try (StatefulRedisMasterReplicaConnection<String, String> replicas =
                    MasterReplica.connect(client, StringCodec.UTF8, uri)) {
                replicas.setReadFrom(ReadFrom.REPLICA_PREFERRED);
                assertThat(replicas.sync().get("k")).isEqualTo("v");
            }
            served.restart();
            awaitValue(() -> connection.sync().get("k"));
        } finally {
            client.shutdown(Duration.ZERO, PATIENCE);
        }
    }

    @Test
    void redisson() throws Exception {
        Config config = new Config();
        config.useSingleServer().setAddress("redis://127.0.0.1:" + served.port());
        RedissonClient redisson = Redisson.create(config);
        try {
            RBucket<String> bucket = redisson.getBucket("k");
            bucket.set("v");
            assertThat(bucket.setIfAbsent("w")).isFalse();
            assertThat(bucket.touch()).isTrue();
            assertThat(redisson.getBuckets().trySet(Map.of("a", 1, "b", 2))).isTrue();
            served.restart();
            awaitValue(bucket::get);
        } finally {
            redisson.shutdown();
        }
    }

    private static void awaitValue(Supplier<String> value) {
        await().atMost(PATIENCE)
                .ignoreExceptions()
                .untilAsserted(() -> assertThat(value.get()).isEqualTo("v"));
    }
}
