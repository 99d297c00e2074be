package io.balsa.upgrade;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.cli.client.RedisClient;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.locks.LockSupport;

/** Sets numbered keys through whichever Redis server answers, each until it is acknowledged. Every release has these commands. */
final class KeyWriter {
    private static final Duration PATIENCE = Duration.ofSeconds(30);
    private static final Duration PAUSE = Duration.ofMillis(20);

    private final List<InetSocketAddress> servers;
    private final Thread thread = Thread.ofPlatform().daemon().unstarted(this::write);
    private volatile int acknowledged;
    private volatile boolean isStopped;

    KeyWriter(List<InetSocketAddress> servers) {
        this.servers = servers;
    }

    void start() {
        thread.start();
    }

    int acknowledged() {
        return acknowledged;
    }

    private void write() {
        for (int attempt = 0; !isStopped; attempt++) {
            try (RedisClient client = new RedisClient(servers.get(attempt % servers.size()), PATIENCE)) {
                int next = acknowledged;
                if ("OK".equals(client.call("SET", "key-" + next, "value-" + next))) {
                    acknowledged = next + 1;
                }
            } catch (IOException _) {
                // That server is being replaced.
            }
            LockSupport.parkNanos(PAUSE.toNanos());
        }
    }

    /** Fails unless that server has every key that was acknowledged. */
    void check(InetSocketAddress server) throws IOException {
        try (RedisClient client = new RedisClient(server, PATIENCE)) {
            for (int key = acknowledged - 1; key >= 0; key--) {
                assertThat(client.call("GET", "key-" + key))
                        .as("key %d at %s", key, server)
                        .isEqualTo("value-" + key);
            }
        }
    }

    /** Whether that server answers a linearizable read, and so has caught up. */
    static boolean serves(InetSocketAddress server) {
        try (RedisClient client = new RedisClient(server, PATIENCE)) {
            return client.call("EXISTS", "key-0") instanceof Long;
        } catch (IOException _) {
            return false;
        }
    }

    void stop() {
        isStopped = true;
        while (thread.isAlive()) {
            LockSupport.parkNanos(PAUSE.toNanos());
        }
    }
}
