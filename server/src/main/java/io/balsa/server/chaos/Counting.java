package io.balsa.server.chaos;

import io.balsa.RaftClient;
import io.balsa.api.Outcome;
import io.balsa.api.Reason;
import io.balsa.redis.store.Operation;
import io.balsa.redis.store.RequestEncoder;
import io.balsa.redis.store.Result;
import io.balsa.server.cluster.LocalCluster;
import io.balsa.transport.aeron.AeronClientTransport;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.LongAdder;

/**
 * Increments through the engine's own client, which a store applies as often as it is given them. Each must count once, whatever happens to the
 * leader on the way, and of each it must be found out whether it did.
 */
final class Counting implements AutoCloseable {
    private static final int COUNTERS = 4;
    private static final Duration PATIENCE = Duration.ofMillis(500);
    private static final Duration LONG_PATIENCE = Duration.ofSeconds(180);

    private final RaftClient client;
    private final Findings findings;
    private final List<Thread> threads = new ArrayList<>();
    private final LongAdder counted = new LongAdder();
    private final LongAdder settled = new LongAdder();
    private volatile boolean isStopped;

    Counting(LocalCluster cluster, Findings findings) {
        this.findings = findings;
        this.client = RaftClient.builder(cluster.peerAddresses())
                .cluster(cluster.name())
                .transport(AeronClientTransport::open)
                .start();
    }

    void start() {
        for (int i = 0; i < COUNTERS; i++) {
            byte[] increment = increment("count:" + i);
            threads.add(Thread.ofVirtual().name("counter-" + i).start(() -> count(increment)));
        }
    }

    private static byte[] increment(String key) {
        return new RequestEncoder()
                .begin(Operation.ADD)
                .putLong(1)
                .putBlob(key.getBytes(StandardCharsets.US_ASCII))
                .toByteArray();
    }

    private void count(byte[] increment) {
        long sum = 0;
        while (!isStopped) {
            Outcome outcome = client.submitAndWait(increment, PATIENCE);
            while (outcome instanceof Outcome.Unknown unknown) {
                outcome = client.whatBecameOf(unknown, LONG_PATIENCE).join();
                if (outcome.equals(new Outcome.Unknown(Reason.FORGOTTEN)) || outcome == unknown) {
                    findings.violation("nobody can say what became of an increment after " + sum);
                    return;
                }
                settled.increment();
            }
            if (outcome instanceof Outcome.Applied applied) {
                sum++;
                counted.increment();
                if (integer(applied.result()) != sum) {
                    findings.violation("increment " + sum + " made " + integer(applied.result()));
                    return;
                }
            }
        }
    }

    private static long integer(byte[] answer) {
        ByteBuffer bytes = ByteBuffer.wrap(answer).order(ByteOrder.LITTLE_ENDIAN);
        return bytes.get() == Result.INTEGER ? bytes.getLong() : -1;
    }

    void stop() throws InterruptedException {
        isStopped = true;
        for (Thread thread : threads) {
            thread.join();
        }
    }

    /** How many counted. */
    long counted() {
        return counted.sum();
    }

    /** Of how many it had to be found out later whether they did. */
    long settled() {
        return settled.sum();
    }

    @Override
    public void close() {
        client.close();
    }
}
