package io.balsa.internal.runtime;

import io.balsa.internal.repair.RepairSetup;
import io.balsa.internal.repair.Repairer;
import io.balsa.internal.request.LoopContext;
import io.balsa.internal.request.MemberVersions;
import io.balsa.spi.Journal;
import io.balsa.spi.JournalRepair;
import org.jspecify.annotations.Nullable;

/** Connects a {@link Repairer} to the parts of a node. */
final class NodeRepair {
    private NodeRepair() {}

    /** Null if the journal cannot be repaired. */
    static @Nullable Repairer of(
            LoopContext context,
            Journal journal,
            MemberVersions versions,
            @Nullable NodeSnapshots snapshots,
            NodeLoop loop) {
        JournalRepair port = journal.repair();
        if (port == null) {
            return null;
        }
        RepairSetup setup = new RepairSetup(
                context.raft(),
                journal,
                context.links(),
                context.raftConfig(),
                context.counters(),
                member -> versions.of(member, context.raft()),
                loop::appliedIndex,
                loop::snapshotIndex,
                snapshots == null
                        ? null
                        : new RepairSetup.Compaction(
                                snapshots::usableIndex, snapshots::heldFrom, snapshots::want, snapshots::purgeBefore),
                Applier.READ_TOKEN);
        return new Repairer(setup, port);
    }
}
