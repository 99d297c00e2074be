package io.balsa.server.redis;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.harness.Program;
import io.balsa.server.cluster.JumpingClock;
import io.balsa.server.cluster.LocalCluster;
import io.balsa.server.cluster.NodeProcess;
import io.balsa.server.cluster.TestNodes;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.locks.LockSupport;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import redis.clients.jedis.DefaultJedisClientConfig;
import redis.clients.jedis.HostAndPort;
import redis.clients.jedis.Jedis;
import redis.clients.jedis.exceptions.JedisException;

/** Many clients share one lock while leaders are killed, and the clocks of all nodes jump. */
@Tag("thorough")
class FencedLockTest {
    private static final Duration PATIENCE = Duration.ofSeconds(60);
    private static final Duration LOCK_TIME = Duration.ofMillis(500);
    private static final int SIZE = 3;
    private static final int CLIENTS = 20;
    private static final int ROUNDS = 2 + Integer.getInteger("test.effort", 1) / 3;
    private static final int WRITES_PER_ROUND = 40;
    private static final long BETWEEN_NS = 20_000_000;
    /** Every so many holders stand still for longer than they have the lock, and do not notice. */
    private static final int PAUSED = 25;

    private final GuardedNumber number = new GuardedNumber();
    private final List<Thread> threads = new ArrayList<>();
    private LocalCluster cluster;
    private volatile boolean closed;

    @BeforeEach
    void create(@TempDir Path clock) throws IOException {
        cluster = LocalCluster.create("balsa-lock", SIZE, "", TestNodes.flags(JumpingClock.flag(clock)));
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
    void noTwoHoldersHaveAValidToken() throws Exception {
        start(CLIENTS);
        survive();
    }

    @Test
    void norWhenHalfOfTheClientsUseNodeRedis() throws Exception {
        NodeClientsTest.assumeInstalled("redis");
        start(CLIENTS / 2);
        Program clients = startNodeRedis(CLIENTS / 2);
        try {
            survive();
            assertThat(number.holders()).anyMatch(holder -> holder.startsWith("node-redis"));
        } finally {
            clients.kill();
        }
    }

    private void start(int clients) throws IOException {
        cluster.startAll();
        cluster.awaitLeader(PATIENCE);
        for (int client = 0; client < clients; client++) {
            String name = "jedis " + client;
            int port = port(client);
            threads.add(Thread.ofVirtual().start(() -> work(name, port)));
        }
    }

    private int port(int client) {
        return cluster.node(1 + client % SIZE).address().getPort();
    }

    private void survive() throws IOException, InterruptedException {
        for (int round = 0; round < ROUNDS; round++) {
            awaitMoreWrites();
            NodeProcess leader = cluster.awaitLeader(PATIENCE);
            leader.kill();
            awaitMoreWrites();
            leader.start();
        }
        Awaitility.await("a holder that comes too late").atMost(PATIENCE).until(() -> number.refused() > 0);
        assertThat(number.shared()).as("tokens given out twice").isEmpty();
        synchronized (number) {
            assertThat(number.value()).isEqualTo(number.written());
        }
    }

    private void awaitMoreWrites() {
        long before = number.written();
        Awaitility.await().atMost(PATIENCE).until(() -> number.written() >= before + WRITES_PER_ROUND);
    }

    private void work(String name, int port) {
        while (!closed) {
            DefaultJedisClientConfig patient = DefaultJedisClientConfig.builder()
                    .socketTimeoutMillis(20_000)
                    .build();
            try (Jedis jedis = new Jedis(new HostAndPort("127.0.0.1", port), patient)) {
                FencedLock lock = new FencedLock(jedis, "lock");
                while (!closed) {
                    long token = lock.take(LOCK_TIME);
                    if (token > 0) {
                        raise(name, token);
                        lock.release();
                    }
                    LockSupport.parkNanos(BETWEEN_NS);
                }
            } catch (JedisException e) {
                // The node is gone, or there is no leader: what this client held ends by itself.
                LockSupport.parkNanos(BETWEEN_NS);
            }
        }
    }

    private void raise(String name, long token) {
        long value = number.read(name, token);
        if (token % PAUSED == 0) {
            LockSupport.parkNanos(2 * LOCK_TIME.toNanos());
        }
        if (value != GuardedNumber.REFUSED) {
            number.write(token, value + 1);
        }
    }

    private Program startNodeRedis(int clients) {
        List<String> arguments = new ArrayList<>(List.of("lock.js"));
        for (int client = 0; client < clients; client++) {
            arguments.add(Integer.toString(port(client)));
        }
        Program program = NodeClientsTest.node(arguments);
        Process process = program.process();
        threads.add(Thread.ofVirtual().start(() -> answer(process)));
        return program;
    }

    /** As {@code lock.js} asks. */
    private void answer(Process process) {
        try (BufferedReader requests = process.inputReader();
                PrintWriter answers = new PrintWriter(process.outputWriter(), true)) {
            String line = requests.readLine();
            while (line != null && !closed) {
                String[] words = line.split(" ");
                long token = Long.parseLong(words[2]);
                boolean reads = words[0].equals("read");
                long value = reads
                        ? number.read("node-redis " + words[1], token)
                        : number.write(token, Long.parseLong(words[3]));
                answers.println(words[1] + " " + value);
                line = requests.readLine();
            }
        } catch (IOException e) {
            if (process.isAlive()) {
                throw new UncheckedIOException(e);
            }
        }
    }
}
