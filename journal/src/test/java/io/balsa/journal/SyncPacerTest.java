package io.balsa.journal;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.PriorityQueue;
import java.util.Random;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Callers, pacers and disks in simulated time. */
class SyncPacerTest {
    private static final long US = 1000;
    private static final long INTERVAL_NS = 1000 * US;
    private static final long SECOND_NS = 1_000_000 * US;
    private static final int COMMAND = 300;

    @Test
    void aLoneCommandIsSyncedAtOnce() {
        Cluster cluster = new Cluster(1, INTERVAL_NS, 100);

        assertThat(cluster.closedLoop(1, 10, 1)).isGreaterThan(5000);
        assertThat(cluster.waits).isZero();
    }

    @Test
    void aLoneCommandAfterAStreamIsSyncedAtOnce() {
        Cluster cluster = new Cluster(1, INTERVAL_NS, 100);
        cluster.stream(20_000);
        int waits = cluster.waits;

        cluster.nowNs += INTERVAL_NS;
        cluster.closedLoop(1, 10, 1);

        assertThat(cluster.waits).isPositive().isEqualTo(waits);
    }

    @ParameterizedTest
    @ValueSource(ints = {50, 130, 400})
    void aStreamIsSyncedOncePerInterval(int syncUs) {
        Cluster cluster = new Cluster(1, INTERVAL_NS, syncUs);
        cluster.closedLoop(16, 100, 1);
        // A random pause can spoil a trial.
        cluster.stream(20_000);
        cluster.stream(20_000);
        cluster.syncs = 0;

        cluster.stream(20_000);

        assertThat(cluster.syncs).isBetween(990, 1050);
        assertThat(cluster.longestWaitNs).isLessThan(INTERVAL_NS);
    }

    @ParameterizedTest
    @CsvSource({"0, 130, 20000", "1000, 2000, 20000", "1000, 500, 500000"})
    void nothingWaitsIfPacingIsOffOrSyncsAreSlowOrLarge(int intervalUs, int syncUs, int rate) {
        Cluster cluster = new Cluster(1, intervalUs * US, syncUs);
        cluster.stream(rate);

        assertThat(cluster.waits).isZero();
    }

    /** Each follows a stream, which has left the pacers waiting, and is measured after the next trials. */
    @ParameterizedTest
    @CsvSource({"1, 1", "1, 16", "1, 4096", "3, 1", "3, 16", "3, 4096"})
    void closedLoopsKeepTheirRate(int nodes, int window) {
        for (int syncUs : new int[] {130, 500}) {
            for (int roundTripUs : new int[] {30, 1000}) {
                Cluster paced = new Cluster(nodes, INTERVAL_NS, syncUs);
                paced.stream(20_000);
                paced.closedLoop(window, roundTripUs, 10);
                double unpaced = new Cluster(nodes, 0, syncUs).closedLoop(window, roundTripUs, 10);

                assertThat(paced.closedLoop(window, roundTripUs, 10) / unpaced)
                        .as("syncs of %d us, round trips of %d us", syncUs, roundTripUs)
                        .isGreaterThan(0.985);
            }
        }
    }

    private record Event(long atNs, Runnable action) {}

    /** Every node writes each command at once, and a majority commits it. */
    private static final class Cluster {
        private final PriorityQueue<Event> events = new PriorityQueue<>((a, b) -> Long.compare(a.atNs, b.atNs));
        private final Random random = new Random(1);
        private final List<Node> nodes;
        private final long syncNs;
        private Runnable onCommit = () -> {};
        private long written;
        private long committed;
        private long callerFreeNs;
        long nowNs;
        long longestWaitNs;
        int syncs;
        int waits;

        Cluster(int size, long intervalNs, int syncUs) {
            nodes = Stream.generate(() -> new Node(intervalNs)).limit(size).toList();
            syncNs = syncUs * US;
        }

        /** A second of commands at random times. */
        void stream(int rate) {
            onCommit = () -> {};
            arrive(rate, nowNs + SECOND_NS);
            run();
        }

        private void arrive(int rate, long endNs) {
            write();
            if (nowNs < endNs) {
                after((long) (random.nextExponential() * SECOND_NS / rate), () -> arrive(rate, endNs));
            }
        }

        /** Returns the commands of a second. The caller needs {@code callUs} for each, one after the other. */
        long closedLoop(int window, int roundTripUs, int callUs) {
            long before = written;
            callerFreeNs = nowNs;
            long endNs = nowNs + SECOND_NS;
            onCommit = () -> {
                callerFreeNs = Math.max(callerFreeNs, nowNs + roundTripUs * US) + callUs * US;
                if (callerFreeNs < endNs) {
                    after(callerFreeNs - nowNs, this::write);
                }
            };
            for (int call = 0; call < window; call++) {
                onCommit.run();
            }
            run();
            return (written - before) / COMMAND;
        }

        private void after(long delayNs, Runnable action) {
            events.add(new Event(nowNs + delayNs, action));
        }

        private void run() {
            for (Event event = events.poll(); event != null; event = events.poll()) {
                nowNs = event.atNs;
                event.action.run();
            }
            assertThat(committed).isEqualTo(written);
        }

        private void write() {
            written += COMMAND;
            for (Node node : nodes) {
                node.pacer.onWrite(nowNs, written - COMMAND, node.durable);
                if (node.durable == written - COMMAND) {
                    node.syncOrWait(nowNs);
                }
            }
        }

        private boolean isNextOnMajority() {
            int count = 0;
            for (Node node : nodes) {
                count += node.durable > committed ? 1 : 0;
            }
            return count > nodes.size() / 2;
        }

        private final class Node {
            final SyncPacer pacer;
            long durable;

            Node(long intervalNs) {
                // The wall clocks differ a little.
                pacer = new SyncPacer(intervalNs, 0, random.nextLong(500 * US));
            }

            void syncOrWait(long sinceNs) {
                long delayNs = pacer.delayNs(nowNs, written, durable);
                if (delayNs > 0) {
                    waits++;
                    after(delayNs, () -> syncOrWait(sinceNs));
                    return;
                }
                syncs++;
                longestWaitNs = Math.max(longestWaitNs, nowNs - sinceNs);
                long target = written;
                after(random.nextLong(syncNs * 4 / 5, syncNs * 6 / 5), () -> onSynced(target));
            }

            private void onSynced(long target) {
                durable = target;
                for (; isNextOnMajority(); committed += COMMAND) {
                    onCommit.run();
                }
                if (written > durable) {
                    syncOrWait(nowNs);
                }
            }
        }
    }
}
