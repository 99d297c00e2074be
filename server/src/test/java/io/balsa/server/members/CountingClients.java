package io.balsa.server.members;

import io.balsa.server.cluster.NodeProcess;
import java.util.ArrayList;
import java.util.List;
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
    private static final String LETTUCE = "lettuce";
    /** Lettuce asks all nodes anew at every change, and on a small machine takes the processors that they need. */
    private static final boolean HAS_LETTUCE = !Boolean.getBoolean("test.jedis-only");

    private static final long PACE_NS = TimeUnit.MILLISECONDS.toNanos(Integer.getInteger("test.pace-ms", 2));

    private final List<Thread> threads = new ArrayList<>();
    private final ConcurrentLinkedQueue<String> errors = new ConcurrentLinkedQueue<>();
    private final ConcurrentLinkedQueue<Answer> answers = new ConcurrentLinkedQueue<>();
    private final LongAdder retries = new LongAdder();
    private final LongAdder count = new LongAdder();
    private volatile boolean stopped;

    private record Answer(String key, long askedNs, long answeredNs) {}

    /**
     * What the clients noticed of something that happened.
     *
     * @param silentMs  longest time without any answer
     * @param jedisMs   longest wait of a client of Jedis for one answer
     * @param lettuceMs the same of Lettuce, which looks for other nodes at times of its own
     */
    record Pause(double silentMs, double jedisMs, double lettuceMs) {}

    /** @param given the nodes whose addresses they get; nobody tells them of others */
    CountingClients(List<NodeProcess> given, int pooled, int ofCluster) {
        List<HostAndPort> addresses = given.stream()
                .map(node -> new HostAndPort("127.0.0.1", node.address().getPort()))
                .toList();
        for (int i = 0; i < pooled; i++) {
            start("pooled" + i, new CountingClient.Pooled(addresses, i, retries));
        }
        for (int i = 0; i < ofCluster; i++) {
            start("jedis" + i, CountingClient.ofCluster(addresses));
            if (HAS_LETTUCE) {
                start(LETTUCE + i, CountingClient.ofLettuce(addresses));
            }
        }
    }

    private void start(String key, CountingClient client) {
        threads.add(Thread.ofPlatform().daemon().name(key).start(() -> count(key, client)));
    }

    private void count(String key, CountingClient client) {
        try (client) {
            for (long expected = 1; !stopped; expected++) {
                long askedNs = System.nanoTime();
                long number = client.increment(key);
                answers.add(new Answer(key, askedNs, System.nanoTime()));
                count.increment();
                if (number != expected) {
                    errors.add(key + " is " + number + " where " + expected + " comes next");
                    return;
                }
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

    /** What went wrong so far. */
    List<String> errors() {
        return List.copyOf(errors);
    }

    /** How many clients there are, and so how many keys. */
    int size() {
        return threads.size();
    }

    /** Answers so far. */
    long answered() {
        return count.sum();
    }

    /** Whether every client asked something after that time and was answered. */
    boolean haveAllAskedSince(long ns) {
        return answers.stream()
                        .filter(answer -> answer.askedNs - ns > 0)
                        .map(Answer::key)
                        .distinct()
                        .count()
                == threads.size();
    }

    /** How often one of the pooled clients was told to ask again or elsewhere. */
    long retries() {
        return retries.sum();
    }

    /** Of all that was answered from that time on. */
    Pause pauseSince(long beganNs) {
        List<Answer> since = answers.stream()
                .filter(answer -> answer.answeredNs - beganNs >= 0)
                .sorted((a, b) -> Long.compare(a.answeredNs - b.answeredNs, 0))
                .toList();
        long beforeNs = beganNs;
        long longestNs = 0;
        for (Answer answer : since) {
            longestNs = Math.max(longestNs, answer.answeredNs - beforeNs);
            beforeNs = answer.answeredNs;
        }
        return new Pause(longestNs / 1e6, longestWaitMs(since, false), longestWaitMs(since, true));
    }

    private static double longestWaitMs(List<Answer> answers, boolean isOfLettuce) {
        return answers.stream()
                .filter(answer -> answer.key().startsWith(LETTUCE) == isOfLettuce)
                .mapToDouble(answer -> (answer.answeredNs() - answer.askedNs()) / 1e6)
                .max()
                .orElse(0);
    }

    /** Ends all clients. @return how many answers they had */
    long stop() throws InterruptedException {
        stopped = true;
        for (Thread thread : threads) {
            thread.join(TimeUnit.SECONDS.toMillis(30));
        }
        return answered();
    }

    @Override
    public void close() throws InterruptedException {
        stop();
    }
}
