package io.balsa.internal.core;

import io.balsa.api.Membership;
import io.balsa.config.RaftConfig;
import io.balsa.internal.platform.BufferPool;
import io.balsa.spi.Journal;
import io.balsa.spi.NodeIdentity;
import io.balsa.spi.SnapshotHead;
import io.balsa.spi.Transport;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * What the core is made of.
 *
 * @param initialMembers in force while the journal holds no configuration
 * @param journal        opened; what it recovered is where the core begins
 * @param random         the only source of chance: any 64 bits
 * @param names          the same, for the names of a data directory and a process
 * @param restored       the snapshot that the state machine reflects at the start; null for none
 * @param backfills      whether a log that does not reach that snapshot is kept, see {@link Raft#backfill}
 * @param pool           lends the memory of the log's tail; with {@link BufferPool#NONE} all of it is allocated at once
 */
public record Setup(
        NodeIdentity identity,
        Membership initialMembers,
        RaftConfig config,
        Journal journal,
        Transport transport,
        LongSupplier random,
        LongSupplier names,
        RaftObserver observer,
        Surroundings surroundings,
        @Nullable SnapshotHead restored,
        boolean backfills,
        BufferPool pool) {
    /** Names are drawn as everything else. */
    public Setup(
            NodeIdentity identity,
            Membership initialMembers,
            RaftConfig config,
            Journal journal,
            Transport transport,
            LongSupplier random,
            RaftObserver observer) {
        this(
                identity,
                initialMembers,
                config,
                journal,
                transport,
                random,
                random,
                observer,
                Surroundings.NONE,
                null,
                false,
                BufferPool.NONE);
    }
}
