package io.balsa.internal.host.server;

import io.balsa.config.RaftConfig;
import io.balsa.internal.eventloop.StackAdvice;
import io.balsa.internal.platform.FailureLog;
import io.balsa.internal.runtime.ShardWatchdog;
import io.balsa.spi.CarrierSafeLogger;
import io.balsa.spi.WarmUpAwareLogger;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/**
 * Tracks the replicas whose turn is blocked in the embedder's code, and logs where. They give the shard back, so {@link ShardWatchdog} does not
 * notice them. Shard thread.
 */
final class BlockedReplicas {
    private static final System.Logger LOG = new CarrierSafeLogger(Shard.LOGGER);

    private final List<Replica> blocked = new ArrayList<>();
    private final Set<Replica> stalled = new HashSet<>();
    private final FailureLog log = new FailureLog(Shard.LOGGER);
    private final String host;
    private final long reportAfterNs;
    private final long stallNs;

    BlockedReplicas(String host, RaftConfig config) {
        this.host = host;
        reportAfterNs = config.heartbeatIntervalNs();
        stallNs = ShardWatchdog.stallNs(config);
    }

    void onBlocked(Replica replica, boolean isBlocked) {
        replica.isBlocked = isBlocked;
        if (isBlocked) {
            blocked.add(replica);
        } else {
            blocked.remove(replica);
            stalled.remove(replica);
        }
    }

    void report() {
        for (int i = 0; i < blocked.size(); i++) {
            Replica replica = blocked.get(i);
            Exception where = replica.thread().reportBlock(reportAfterNs);
            if (where != null) {
                log.failed(
                        "group " + replica.spec.name()
                                + " is blocked, and sends no heartbeats or replies meanwhile. "
                                + StackAdvice.on(
                                        where, "Move blocking work out of its state machine and outcome handlers"),
                        ++replica.longBlocks,
                        where);
            }
            // Few blocks get the line above, but any of them may be the one that never ends.
            if (isParked(replica) && replica.thread().blockedNs() >= stallNs && stalled.add(replica)) {
                Exception stall = stallOf(replica);
                String line = host + " is " + stall.getMessage() + ": that group has been blocked for "
                        + stallNs / 1_000_000 + " ms. The other groups go on";
                LOG.log(System.Logger.Level.ERROR, line, stall);
            }
        }
    }

    /** The host ends without these replicas. One line is enough, because each may wait for a blocked log. */
    void reportAbandoned() {
        blocked.stream()
                .filter(BlockedReplicas::isParked)
                .findFirst()
                .ifPresent(replica -> ShardWatchdog.reportOverdueClose(
                        new WarmUpAwareLogger(Shard.LOGGER), "a group of " + host, stallOf(replica)));
    }

    /** Not a replica that closes its files, or one that the simulator has suspended. */
    private static boolean isParked(Replica replica) {
        return replica.thread().isBlockReported() && replica.thread().isVirtual();
    }

    private static Exception stallOf(Replica replica) {
        return turnOf(replica).stall(Thread.currentThread()::getStackTrace);
    }

    /** Any thread. */
    static ShardWatchdog.Turn turnOf(Replica replica) {
        boolean hasStarted = replica.isBlocked || replica.sleep() != null;
        return new ShardWatchdog.Turn(
                replica.spec.name(), hasStarted ? replica.thread() : null, hasStarted ? replica.loop() : null);
    }
}
