package io.balsa.server.members;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.server.cluster.LocalCluster;
import io.balsa.server.cluster.NodeProcess;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.LongAdder;
import java.util.concurrent.locks.LockSupport;
import redis.clients.jedis.HostAndPort;

/**
 * Clients that count at the same time, each in a key of its own. A number that comes twice or is left out was lost or applied twice,
 * and whatever a client throws is an error that a user would see.
 */
final class CountingClients implements AutoCloseable {
    /**
     * For the nodes. A client is only redirected if it sends a command within the farewell, and on a busy machine its thread may stand
     * still for longer than the default.
     */
    static final String SETTINGS = "balsa.server.farewell = 1s";

    private static final Duration TIMEOUT = Duration.ofSeconds(90);
    private static final long PACE_NS = TimeUnit.MILLISECONDS.toNanos(2);
    private static final int ANSWERS = 20;

    private final List<Thread> threads = new ArrayList<>();
    private final ConcurrentLinkedQueue<String> errors = new ConcurrentLinkedQueue<>();
    private final Map<String, Long> answers = new ConcurrentHashMap<>();
    private final LongAdder retries = new LongAdder();
    private volatile boolean stopped;

    /** @param given the nodes whose addresses they get; they have to discover any others if members change */
    CountingClients(List<NodeProcess> given, int pooled, boolean membersChange) {
        List<HostAndPort> addresses = given.stream()
                .map(node -> new HostAndPort("127.0.0.1", node.address().getPort()))
                .toList();
        for (int i = 0; i < pooled; i++) {
            start("pooled" + i, new CountingClient.Pooled(addresses, i, retries));
        }
        start("jedis", CountingClient.ofCluster(addresses));
        start("lettuce", CountingClient.ofLettuce(addresses, membersChange));
    }

    private void start(String key, CountingClient client) {
        answers.put(key, 0L);
        threads.add(Thread.ofPlatform().daemon().name(key).start(() -> count(key, client)));
    }

    private void count(String key, CountingClient client) {
        try (client) {
            for (long expected = 1; !stopped; expected++) {
                long number = client.increment(key);
                if (number != expected) {
                    errors.add(key + " is " + number + " where " + expected + " comes next");
                    return;
                }
                answers.put(key, number);
                LockSupport.parkNanos(PACE_NS);
            }
        } catch (RuntimeException e) {
            StringBuilder text = new StringBuilder(key + ": " + e);
            for (Throwable suppressed : e.getSuppressed()) {
                text.append(", ").append(suppressed);
            }
            errors.add(text.append(e.getCause() == null ? "" : ", because of " + e.getCause())
                    .toString());
        }
    }

    /** Waits until every client has had further answers, and fails if one has had an error. */
    void awaitAnswers(LocalCluster cluster) throws Exception {
        Map<String, Long> before = Map.copyOf(answers);
        cluster.await(
                "answers for every client",
                TIMEOUT,
                () -> !errors.isEmpty()
                        || before.entrySet().stream()
                                .allMatch(
                                        then -> answers.getOrDefault(then.getKey(), 0L) >= then.getValue() + ANSWERS));
        assertThat(errors).isEmpty();
    }

    /** The errors so far. */
    List<String> errors() {
        return List.copyOf(errors);
    }

    /** The last number that each client got, by its key. */
    Map<String, Long> answers() {
        return Map.copyOf(answers);
    }

    /** How often one of the pooled clients was told to ask again or elsewhere. */
    long retries() {
        return retries.sum();
    }

    /** Ends all clients, each after its command in flight. */
    void stop() throws InterruptedException {
        stopped = true;
        for (Thread thread : threads) {
            assertThat(thread.join(TIMEOUT))
                    .as("%s has ended", thread.getName())
                    .isTrue();
        }
    }

    @Override
    public void close() throws InterruptedException {
        stop();
    }
}
