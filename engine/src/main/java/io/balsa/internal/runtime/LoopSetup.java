package io.balsa.internal.runtime;

import io.balsa.api.Membership;
import io.balsa.api.RaftListener;
import io.balsa.config.LimitsConfig;
import io.balsa.config.RaftConfig;
import io.balsa.core.Raft;
import io.balsa.core.Setup;
import io.balsa.internal.eventloop.Clocks;
import io.balsa.internal.membership.NameSource;
import io.balsa.internal.platform.BufferPool;
import io.balsa.internal.request.LoopContext;
import io.balsa.internal.request.MemberVersions;
import io.balsa.internal.snapshot.SnapshotSetup;
import io.balsa.internal.statemachine.Service;
import io.balsa.spi.Journal;
import io.balsa.spi.NodeIdentity;
import io.balsa.spi.SnapshotHead;
import io.balsa.spi.Transport;
import org.jspecify.annotations.Nullable;

/**
 * What a loop is made of. From here on it alone calls journal, transport and state machine.
 *
 * @param identity       of the node
 * @param initialMembers in force while the journal holds no configuration
 * @param listener       called on the loop thread: it must hand over and return
 * @param snapshots      null for a node that keeps none: its log is kept whole
 * @param pool           lends the buffers of an elastic loop; {@link BufferPool#NONE} for a loop that allocates its own
 */
public record LoopSetup(
        NodeIdentity identity,
        Membership initialMembers,
        RaftConfig raft,
        LimitsConfig limits,
        Journal journal,
        Transport transport,
        Service service,
        RaftListener listener,
        Clocks clocks,
        @Nullable SnapshotSetup snapshots,
        BufferPool pool) {
    /** Of a loop that allocates its own buffers. */
    public LoopSetup(
            NodeIdentity identity,
            Membership initialMembers,
            RaftConfig raft,
            LimitsConfig limits,
            Journal journal,
            Transport transport,
            Service service,
            RaftListener listener,
            Clocks clocks,
            @Nullable SnapshotSetup snapshots) {
        this(
                identity,
                initialMembers,
                raft,
                limits,
                journal,
                transport,
                service,
                listener,
                clocks,
                snapshots,
                BufferPool.NONE);
    }

    /** Of a node that keeps no snapshots. */
    public LoopSetup(
            NodeIdentity identity,
            Membership initialMembers,
            RaftConfig raft,
            LimitsConfig limits,
            Journal journal,
            Transport transport,
            Service service,
            RaftListener listener,
            Clocks clocks) {
        this(identity, initialMembers, raft, limits, journal, transport, service, listener, clocks, null);
    }

    /**
     * The same for an elastic loop. It starts without buffers, borrows them as its load needs them, up to the configured limits, and returns
     * them in {@link NodeLoop#releaseBuffers}. It does not time the stages of commands.
     */
    public LoopSetup withPool(BufferPool lender) {
        return new LoopSetup(
                identity,
                initialMembers,
                raft,
                limits,
                journal,
                transport,
                service,
                listener,
                clocks,
                snapshots,
                lender);
    }

    /** @throws IllegalStateException if the types of the state machine cannot replay the journal */
    Service checkedService() {
        service.schemas().start(journal, restored(), limits.maxCommandLength());
        return service;
    }

    Raft newRaft(CoreEvents events, NameSource names) {
        FrameFit.check(transport.maxFrameLength(), limits);
        SnapshotHead restored = restored();
        boolean backfills =
                restored != null && NodeSnapshots.mayNeedBackfill(restored, service.feed(), identity.nodeId());
        return new Raft(new Setup(
                identity,
                initialMembers,
                raft,
                journal,
                transport,
                clocks.random(),
                names,
                events,
                restored,
                backfills,
                pool));
    }

    /** Null for a node that keeps none. */
    @Nullable
    NodeSnapshots newSnapshots(LoopContext context, Applier applier, NameSource names, MemberVersions versions) {
        return snapshots == null ? null : new NodeSnapshots(context, snapshots, service, applier, names, versions);
    }

    /** The snapshot that the state machine reflects at the start; null for none. */
    @Nullable
    SnapshotHead restored() {
        return snapshots == null ? null : snapshots.restored();
    }
}
