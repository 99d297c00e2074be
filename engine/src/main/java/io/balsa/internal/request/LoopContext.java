package io.balsa.internal.request;

import io.balsa.api.RoleName;
import io.balsa.config.LimitsConfig;
import io.balsa.config.RaftConfig;
import io.balsa.internal.core.Raft;
import io.balsa.internal.eventloop.LoopClock;
import io.balsa.internal.peer.Links;
import io.balsa.internal.platform.BufferPool;
import io.balsa.node.LoopCounters;
import io.balsa.spi.Transport;

/**
 * What the parts of one loop share.
 */
public record LoopContext(
        Raft raft,
        Transport transport,
        Links links,
        LimitsConfig limits,
        RaftConfig raftConfig,
        LoopClock clock,
        LoopCounters counters,
        BufferPool pool,
        Authorizer authorizer,
        ClientMemory clientMemory) {
    /** The leader as known here, or 0. */
    public int leaderId() {
        return raft.leaderId();
    }

    /**
     * The round that reads which arrived wait for, as {@link Raft#openRead}. The process may have stood still after this turn began, so a
     * lease is held against the clock as it is now.
     */
    long openRead() {
        long nowNs = clock.nowNs();
        return raft.openRead(raftConfig.leaseClockDriftNs() == 0 ? nowNs : nowNs + clock.elapsedNs());
    }

    /** Whether this node leads. */
    public boolean isLeader() {
        return raft.role() == RoleName.LEADER;
    }
}
