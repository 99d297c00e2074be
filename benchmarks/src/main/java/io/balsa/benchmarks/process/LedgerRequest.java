package io.balsa.benchmarks.process;

import io.balsa.benchmarks.peer.LedgerNode;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/** The requests that the process of a {@link LedgerNode} answers with a number. */
public enum LedgerRequest {
    AWAIT_SNAPSHOT,
    SNAPSHOTS,
    TERM,
    ADMIN_PORT,
    CHECKSUM;

    long answer(LedgerNode node, int accounts) {
        return switch (this) {
            case AWAIT_SNAPSHOT -> {
                node.awaitSnapshot();
                yield node.snapshots();
            }
            case SNAPSHOTS -> node.snapshots();
            case TERM -> node.term();
            case ADMIN_PORT -> node.adminPort();
            case CHECKSUM -> node.checksum(accounts);
        };
    }

    /** Asks all nodes at the same time. */
    public List<Long> askAll(ProcessCluster cluster) throws IOException, InterruptedException {
        for (BenchNode node : cluster.nodes()) {
            node.tell(name());
        }
        List<Long> answers = new ArrayList<>();
        for (BenchNode node : cluster.nodes()) {
            answers.add(Long.parseLong(node.awaitAnswer(LedgerNode.SNAPSHOT_TIMEOUT.toSeconds())));
        }
        return answers;
    }
}
