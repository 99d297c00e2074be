package io.balsa.server.redis;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.server.cluster.LocalCluster;
import io.balsa.server.cluster.NodeProcess;
import io.balsa.server.cluster.TestNodes;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.redisson.Redisson;
import org.redisson.api.RFencedLock;
import org.redisson.api.RedissonClient;
import org.redisson.client.RedisException;
import org.redisson.config.Config;

/** Clients of Redisson share one lock while leaders are killed. */
@Tag("thorough")
class RedissonLocksTest {
    private static final Duration PATIENCE = Duration.ofSeconds(90);
    private static final int SIZE = 3;
    private static final int THREADS_PER_NODE = 3;
    private static final int ROUNDS = 2 + Integer.getInteger("test.effort", 1) / 3;
    private static final int WRITES_PER_ROUND = 40;
    private static final long LEASE_MS = 1500;
    private static final long BETWEEN_NS = 5_000_000;

    private final GuardedNumber number = new GuardedNumber();
    private final List<Thread> threads = new ArrayList<>();
    private LocalCluster cluster;
    private volatile boolean closed;

    @BeforeEach
    void create() throws IOException {
        cluster = LocalCluster.create("balsa-redisson", SIZE, "", TestNodes.FLAGS);
    }

    @AfterEach
    void close() throws InterruptedException {
        closed = true;
        for (Thread thread : threads) {
            thread.join(PATIENCE);
        }
        cluster.close();
    }

    @Test
    void noTokenIsGivenTwiceAndNodesAgree() throws Exception {
        cluster.startAll();
        cluster.awaitLeader(PATIENCE);
        for (NodeProcess node : cluster.nodes()) {
            threads.add(Thread.ofPlatform().start(() -> work(node)));
        }
        for (int round = 0; round < ROUNDS; round++) {
            awaitMoreWrites();
            NodeProcess leader = cluster.awaitLeader(PATIENCE);
            leader.kill();
            awaitMoreWrites();
            leader.start();
        }
        awaitMoreWrites();
        closed = true;
        for (Thread thread : threads) {
            assertThat(thread.join(PATIENCE)).isTrue();
        }
        assertThat(number.shared()).as("tokens given out twice").isEmpty();
        assertThat(number.value()).isEqualTo(number.written());
        assertThat(number.holders()).hasSizeGreaterThan(SIZE);
        assertThat(cluster.awaitEqualState(PATIENCE)).isNotBlank();
    }

    private void awaitMoreWrites() {
        long before = number.written();
        Awaitility.await().atMost(PATIENCE).until(() -> number.written() >= before + WRITES_PER_ROUND);
    }

    /** All threads of one client: it wakes one of them when the lock is free. */
    private void work(NodeProcess node) {
        RedissonClient client = connect(node);
        List<Thread> workers = new ArrayList<>();
        for (int i = 0; i < THREADS_PER_NODE; i++) {
            String name = "node " + node.id() + " thread " + i;
            workers.add(Thread.ofPlatform().start(() -> work(name, client.getFencedLock("lock"))));
        }
        // The workers run for as long as the test does, and need the client until then.
        for (Thread worker : workers) {
            try {
                worker.join();
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
            }
        }
        client.shutdown();
    }

    private static RedissonClient connect(NodeProcess node) {
        Config config = new Config();
        config.useSingleServer()
                .setAddress("redis://127.0.0.1:" + node.address().getPort())
                .setConnectionMinimumIdleSize(THREADS_PER_NODE)
                .setTimeout(5000);
        return Redisson.create(config);
    }

    private void work(String name, RFencedLock lock) {
        while (!closed) {
            try {
                Long token = lock.tryLockAndGetToken(1000, LEASE_MS, TimeUnit.MILLISECONDS);
                if (token != null) {
                    long value = number.read(name, token);
                    if (value != GuardedNumber.REFUSED) {
                        number.write(token, value + 1);
                    }
                    lock.unlock();
                }
            } catch (RedisException | IllegalMonitorStateException e) {
                // The node is gone, there is no leader, or the lock ended meanwhile.
                LockSupport.parkNanos(BETWEEN_NS);
            }
            LockSupport.parkNanos(BETWEEN_NS);
        }
    }
}
