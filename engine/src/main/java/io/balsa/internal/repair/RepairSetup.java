package io.balsa.internal.repair;

import io.balsa.config.RaftConfig;
import io.balsa.internal.core.Raft;
import io.balsa.internal.peer.Links;
import io.balsa.internal.peer.TransferWindows;
import io.balsa.node.LoopCounters;
import io.balsa.spi.Journal;
import java.util.function.LongConsumer;
import java.util.function.LongPredicate;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * The parts of a node that a repair uses.
 *
 * @param snapshotIndex of the newest snapshot; 0 for none
 * @param compaction    null if the node keeps no snapshots
 * @param applierToken  of the state machine's reads from the journal
 */
public record RepairSetup(
        Raft raft,
        Journal journal,
        Links links,
        TransferWindows windows,
        RaftConfig config,
        LoopCounters counters,
        LongSupplier appliedIndex,
        LongSupplier snapshotIndex,
        @Nullable Compaction compaction,
        long applierToken) {
    /**
     * What it takes to replace a hole with a snapshot.
     *
     * @param usableIndex of the newest snapshot that can be read; 0 for none
     * @param heldFrom    the lowest index that a feed cursor holds
     * @param fetchSnapshot asks the other members for a snapshot that reaches an index, and returns whether one is being fetched
     */
    public record Compaction(
            LongSupplier usableIndex,
            LongSupplier heldFrom,
            Runnable takeSnapshot,
            LongPredicate fetchSnapshot,
            LongConsumer purgeBefore) {}

    /** Of entries in one fetch, unless a single one is longer: what one append carries, and one record takes. */
    int maxBytes() {
        return Math.min(config.maxAppendBytes(), journal.maxReadyLength());
    }
}
