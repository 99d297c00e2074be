package io.balsa.benchmarks.cluster;

import io.balsa.benchmarks.engine.ClusterSettings;
import io.balsa.benchmarks.load.LoadClient;
import io.balsa.benchmarks.machine.Directories;
import io.balsa.benchmarks.peer.Place;
import io.balsa.benchmarks.peer.Spec;
import io.balsa.benchmarks.peer.balsa.BalsaCluster;
import java.io.IOException;
import java.nio.file.Path;

/** {@link Counter}s in this JVM and in a temporary directory, with a caller on the leader. */
record CounterFixture(Path directory, BalsaCluster cluster, LoadClient client) implements AutoCloseable {
    static CounterFixture start(ClusterSettings settings, int nodes, int payload) throws Exception {
        Spec caller = new Spec("low-latency", false, payload, Directories.temporary("cluster"), "");
        BalsaCluster cluster = BalsaCluster.start(caller, nodes, settings::all, () -> new Counter(false));
        return new CounterFixture(caller.directory(), cluster, LoadClient.connect(cluster, Place.EMBEDDED, payload));
    }

    @Override
    public void close() throws IOException {
        try (cluster) {
            client.sender().awaitAll();
        } finally {
            Directories.delete(directory);
        }
    }
}
