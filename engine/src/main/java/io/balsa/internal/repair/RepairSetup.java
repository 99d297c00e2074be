package io.balsa.internal.repair;

import io.balsa.config.RaftConfig;
import io.balsa.core.Raft;
import io.balsa.internal.peer.Links;
import io.balsa.node.LoopCounters;
import io.balsa.spi.Journal;
import java.util.function.IntUnaryOperator;
import java.util.function.LongSupplier;

/**
 * The parts of a node that a repair uses.
 *
 * @param versions      the schema version that a member speaks
 * @param snapshotIndex of the newest snapshot; 0 for none
 * @param applierToken  of the state machine's reads from the journal
 */
public record RepairSetup(
        Raft raft,
        Journal journal,
        Links links,
        RaftConfig config,
        LoopCounters counters,
        IntUnaryOperator versions,
        LongSupplier appliedIndex,
        LongSupplier snapshotIndex,
        Runnable takeSnapshot,
        long applierToken) {
    /** Of entries in one fetch, unless a single one is longer: what one append carries, and one record takes. */
    int maxBytes() {
        return Math.min(config.maxAppendBytes(), journal.maxReadyLength());
    }
}
