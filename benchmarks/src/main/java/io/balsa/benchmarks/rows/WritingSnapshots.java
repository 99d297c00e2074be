package io.balsa.benchmarks.rows;

import io.balsa.benchmarks.load.LoadClient;
import io.balsa.benchmarks.load.Measured;
import io.balsa.benchmarks.process.BenchNode;
import io.balsa.benchmarks.process.ProcessCluster;
import java.io.IOException;
import java.util.concurrent.locks.LockSupport;

/** Whether callers feel it when a node writes its state, one snapshot after the other. */
final class WritingSnapshots implements Rows.Row {
    private static final String BY_HAND = "balsa.snapshots { min-log-bytes = 1 TiB, min-free-space = 0 B }";

    @Override
    public void run(RowRun run) throws Exception {
        run.withLargeState(BY_HAND, cluster -> {
            cluster.nodes().getLast().start();
            cluster.settle();
            BenchNode leader = cluster.leader().orElseThrow();
            BenchNode follower = RowRun.follower(cluster);
            try (LoadClient client = run.connect(cluster)) {
                client.run(run.pace(), run.options().warmupS() * RowRun.SECOND_NS);
                for (int time = 1; time <= run.options().times(); time++) {
                    run.find(time + ", no snapshot", measure(run, client));
                    try (Writing writing = new Writing(leader)) {
                        run.find(time + ", the leader writes", measure(run, client));
                    }
                    awaitWritten(run, client, cluster, leader);
                    try (Writing writing = new Writing(follower)) {
                        run.find(time + ", a follower writes", measure(run, client));
                    }
                    awaitWritten(run, client, cluster, follower);
                }
            }
        });
    }

    /** The snapshot under way, and the one that was asked for behind it, must not count for the next measurement. */
    private static void awaitWritten(RowRun run, LoadClient client, ProcessCluster cluster, BenchNode node)
            throws IOException, InterruptedException {
        for (int snapshot = 1; snapshot <= 2; snapshot++) {
            ProcessCluster.await("the end of a snapshot", () -> {
                client.run(run.pace(), RowRun.SECOND_NS / 4);
                return ReceivedState.files(cluster, node, ".writing").length == 0;
            });
        }
    }

    private static Measured measure(RowRun run, LoadClient client) throws IOException, InterruptedException {
        return client.run(run.pace(), run.options().seconds() * RowRun.SECOND_NS);
    }

    /** Tells a node to write the next snapshot whenever it has written one, on a thread of its own. */
    private static final class Writing implements AutoCloseable {
        private static final long PAUSE_NS = 50_000_000;

        private final Thread thread;
        private volatile boolean ended;

        Writing(BenchNode node) {
            thread = Thread.ofPlatform().name("benchmark-snapshots").start(() -> {
                while (!ended) {
                    try {
                        node.takeSnapshot();
                    } catch (IOException e) {
                        throw new java.io.UncheckedIOException(e);
                    }
                    LockSupport.parkNanos(PAUSE_NS);
                }
            });
        }

        @Override
        public void close() throws InterruptedException {
            ended = true;
            thread.join();
        }
    }
}
