package io.balsa.internal.host.server;

import io.balsa.internal.platform.FailureLog;
import java.util.ArrayList;
import java.util.List;

/** Tracks the replicas whose turn is blocked in the embedder's code, and logs where. Shard thread. */
final class BlockedReplicas {
    private final List<Replica> blocked = new ArrayList<>();
    private final FailureLog log = new FailureLog(Shard.LOGGER);
    private final long reportAfterNs;

    BlockedReplicas(long reportAfterNs) {
        this.reportAfterNs = reportAfterNs;
    }

    void onBlocked(Replica replica, boolean isBlocked) {
        replica.isBlocked = isBlocked;
        if (isBlocked) {
            blocked.add(replica);
        } else {
            blocked.remove(replica);
        }
    }

    void report() {
        for (int i = 0; i < blocked.size(); i++) {
            Replica replica = blocked.get(i);
            Exception where = replica.thread().reportBlock(reportAfterNs);
            if (where != null) {
                log.failed(
                        "group " + replica.spec.name()
                                + " is blocked, and sends no heartbeats or replies meanwhile. Move blocking work out"
                                + " of its state machine and outcome handlers",
                        ++replica.longBlocks,
                        where);
            }
        }
    }
}
