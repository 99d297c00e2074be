package io.balsa.benchmarks.rows;

import io.balsa.RaftClient;
import io.balsa.benchmarks.command.Findings;
import io.balsa.benchmarks.peer.balsa.BalsaPeer;
import io.balsa.benchmarks.process.ProcessCluster;
import io.balsa.benchmarks.process.ProcessOptions;

/** What the rows messages and events work with. The nodes are those of an {@code OutputsPeer}. */
record OutputRun(ProcessOptions options, Findings findings, ProcessCluster cluster) {
    void find(String what, double value) {
        findings.find(what, value);
    }

    RaftClient client() {
        return BalsaPeer.client(cluster.spec(), cluster.ground().members());
    }
}
