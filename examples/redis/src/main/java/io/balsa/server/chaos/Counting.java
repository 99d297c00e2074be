package io.balsa.server.chaos;

import io.balsa.RaftClient;
import io.balsa.api.Outcome;
import io.balsa.api.Reason;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.LongAdder;

/**
 * Increments through the engine's own client, which a store applies as often as it is given them. Each must count once, whatever happens to the
 * leader on the way, and of each it must be found out whether it did.
 */
final class Counting {
    static final int COUNTERS = 4;
    private static final Duration PATIENCE = Duration.ofMillis(500);
    private static final Duration LONG_PATIENCE = Duration.ofSeconds(180);

    private final Findings findings;
    private final List<Thread> threads = new ArrayList<>();
    private final LongAdder counted = new LongAdder();
    private final LongAdder settled = new LongAdder();
    private volatile boolean isStopped;

    /** A number with one writer. */
    interface Counter {
        RaftClient client();

        /** The command that adds one to that sum. */
        byte[] increment(long sum);

        /** The sum that an increment made; -1 if it is not known to be the expected one. */
        long sumIn(Outcome.Applied applied, long expected);
    }

    Counting(Findings findings) {
        this.findings = findings;
    }

    void start(List<Counter> counters) {
        for (Counter counter : counters) {
            threads.add(Thread.ofVirtual().name("counter-" + threads.size()).start(() -> count(counter)));
        }
    }

    private void count(Counter counter) {
        RaftClient client = counter.client();
        long sum = 0;
        while (!isStopped) {
            Outcome outcome = client.submitAndWait(counter.increment(sum), PATIENCE);
            while (outcome instanceof Outcome.Unknown unknown) {
                outcome = client.whatBecameOf(unknown, LONG_PATIENCE).join();
                if (outcome.equals(new Outcome.Unknown(Reason.FORGOTTEN)) || outcome == unknown) {
                    findings.violation("the outcome of an increment is still unknown after " + sum);
                    return;
                }
                settled.increment();
            }
            if (outcome instanceof Outcome.Applied applied) {
                sum++;
                counted.increment();
                long made = counter.sumIn(applied, sum);
                if (made != sum) {
                    findings.violation("increment " + sum + " made " + made);
                    return;
                }
            }
        }
    }

    /** Ends each after its present increment. */
    void requestStop() {
        isStopped = true;
    }

    void stop() throws InterruptedException {
        requestStop();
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
}
