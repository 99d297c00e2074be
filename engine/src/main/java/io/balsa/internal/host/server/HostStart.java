package io.balsa.internal.host.server;

import io.balsa.internal.core.RaftView;
import io.balsa.internal.runtime.LoopView;
import org.jspecify.annotations.Nullable;

/**
 * Decides when a host has caught up after its start (Rule 75): the catalogue and every replica that works has been ready once. Replicas that come
 * later do not count, and neither do broken groups, which would keep every host from becoming ready. Shard thread.
 */
final class HostStart {
    /** Replicas that block or find no leader count as broken once no other has made progress for this many election timeouts. */
    private static final int STUCK_TIMEOUTS = 10;

    private final Shard shard;
    private boolean isOver;
    private boolean hasCatalogue;
    private int waiting;
    private long appliedSum;
    private long checkedAtNs;
    private long progressAtNs;

    HostStart(Shard shard, long nowNs) {
        this.shard = shard;
        checkedAtNs = nowNs;
    }

    /** What the host still waits for; null once it has caught up. */
    @Nullable
    String awaited() {
        if (isOver) {
            return null;
        }
        return hasCatalogue
                ? waiting + " of its replicas have not caught up yet"
                : "the catalogue has no leader that this host can reach, or has not caught up yet";
    }

    /** Once a round. */
    void poll(long nowNs) {
        if (isOver || nowNs - checkedAtNs < shard.groupConfig.heartbeatIntervalNs()) {
            return;
        }
        checkedAtNs = nowNs;
        LoopView catalogue = shard.catalogueLoop();
        hasCatalogue = catalogue != null && catalogue.raft().readiness().isReady();
        long applied = 0;
        int working = 0;
        int stuck = 0;
        for (Replica replica : shard.replicas()) {
            LoopView loop = replica.loop();
            if (isStarting(replica)) {
                boolean isStuck =
                        replica.isBlocked || (loop != null && loop.raft().leaderId() == 0);
                stuck += isStuck ? 1 : 0;
                working += isStuck ? 0 : 1;
                applied += loop == null ? 0 : loop.appliedIndex();
            }
        }
        if (!hasCatalogue || working + stuck != waiting || applied != appliedSum) {
            progressAtNs = nowNs;
        }
        waiting = working + stuck;
        appliedSum = applied;
        boolean areBroken = nowNs - progressAtNs > STUCK_TIMEOUTS * shard.groupConfig.electionTimeoutNs();
        isOver = hasCatalogue && working == 0 && (stuck == 0 || areBroken);
    }

    private static boolean isStarting(Replica replica) {
        LoopView loop = replica.loop();
        if (replica.hasEnded() || loop == null) {
            return !replica.hasEnded();
        }
        RaftView raft = loop.raft();
        return !raft.readiness().hasBeenReady() && !raft.readiness().isHalted();
    }
}
