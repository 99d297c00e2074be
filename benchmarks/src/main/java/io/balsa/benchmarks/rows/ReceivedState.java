package io.balsa.benchmarks.rows;

import io.balsa.benchmarks.load.LoadClient;
import io.balsa.benchmarks.peer.Spec;
import io.balsa.benchmarks.process.BenchNode;
import io.balsa.benchmarks.process.ProcessCluster;
import java.io.File;
import java.io.IOException;

/** The last node of a cluster, which gets a snapshot because the log before it is gone: what is on its disk of it. */
final class ReceivedState {
    /** Small files, so that little log is enough to have some given back. */
    static final String SETTINGS = """
        balsa.snapshots { min-log-bytes = 1 TiB, min-free-space = 0 B }
        balsa.journal { segment-size = 4 MiB, max-record-length = 1 MiB }
        balsa.limits.max-command-length = 64 KiB
        """;

    private static final long LOG_BYTES = 16 << 20;

    private final ProcessCluster cluster;

    ReceivedState(ProcessCluster cluster) {
        this.cluster = cluster;
    }

    BenchNode node() {
        return cluster.nodes().getLast();
    }

    BenchNode leader() throws IOException, InterruptedException {
        BenchNode[] found = new BenchNode[1];
        ProcessCluster.await(
                "a leader",
                () -> ProcessCluster.leader(cluster.nodes().subList(0, Spec.NODES - 1))
                        .map(leader -> found[0] = leader)
                        .isPresent());
        return found[0];
    }

    /** The others write two snapshots each, with log between them, and give back what came before the first. */
    void makeNecessary(RowRun run, LoadClient client) throws IOException, InterruptedException {
        for (int snapshots = 1; snapshots <= 2; snapshots++) {
            RowRun.fill(client, client.sent() + LOG_BYTES / run.options().payload());
            int written = snapshots;
            for (BenchNode other : cluster.nodes().subList(0, Spec.NODES - 1)) {
                other.takeSnapshot();
                ProcessCluster.await("a snapshot", () -> files(other, ".snapshot").length >= written);
            }
        }
    }

    boolean isWhole() {
        return files(node(), ".snapshot").length > 0;
    }

    /** Bytes that are there of one that is not whole. */
    long length() {
        File[] files = files(node(), ".receiving");
        return files.length == 0 ? 0 : files[0].length();
    }

    private File[] files(BenchNode node, String ending) {
        return files(cluster, node, ending);
    }

    /** The files of a node's snapshots whose names end so. */
    static File[] files(ProcessCluster cluster, BenchNode node, String ending) {
        File folder = cluster.ground()
                .directory(node.node())
                .resolve("node-" + (node.node() + 1))
                .resolve("snapshots")
                .toFile();
        File[] files = folder.listFiles((in, name) -> name.endsWith(ending));
        return files == null ? new File[0] : files;
    }
}
