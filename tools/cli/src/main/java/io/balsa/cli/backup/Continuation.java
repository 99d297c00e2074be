package io.balsa.cli.backup;

import io.balsa.api.CommandFeed.Checkpoint;
import io.balsa.internal.membership.Lineage;
import io.balsa.internal.membership.Lineage.Fork;
import io.balsa.internal.membership.Survivor.Entry;
import io.balsa.internal.statemachine.AppliedForks;
import io.balsa.journal.backup.GroupWriter;
import io.balsa.spi.EntryFrame;
import io.balsa.spi.LogSource;
import io.balsa.spi.SnapshotHead;
import io.balsa.spi.SnapshotStore;
import java.io.IOException;
import java.util.List;

/** Decides whether a snapshot beyond the end of a backup is of the same history. No member has the log to compare, so the forks decide. */
final class Continuation {
    private Continuation() {}

    /** @param lineage of the snapshot */
    static boolean mayFollow(GroupWriter backup, SnapshotHead head, Lineage lineage) throws IOException {
        if (!keepsLastEntry(backup.next(), head, lineage)) {
            return false;
        }
        // Two separate recoveries may have used the same terms. Only the names of their forks differ.
        List<Fork> reached = lineage.forks().stream()
                .filter(fork -> fork.lastIndex() + 1 < backup.next().index())
                .toList();
        if (reached.isEmpty()) {
            return true;
        }
        try (LogSource range = backup.lastRange()) {
            return has(range, reached.getLast());
        }
    }

    /** Judges the backup's last entry by its index, term and time. */
    static boolean keepsLastEntry(Checkpoint next, SnapshotHead head, Lineage lineage) {
        return head.term() >= next.term()
                && head.clusterTimeMs() >= next.timeMs()
                && lineage.keeps(next.index() - 1, next.term(), new Entry(head.term(), head.index()));
    }

    private static boolean has(LogSource range, Fork fork) throws IOException {
        if (fork.lastIndex() + 1 >= range.firstIndex()) {
            try (LogSource.Entries entries = range.read(fork.lastIndex() + 1)) {
                return entries.next() instanceof EntryFrame entry && AppliedForks.begins(entry, fork);
            }
        }
        try (SnapshotStore.Content newest = range.open(range.snapshots().getFirst())) {
            List<Fork> forks = AppliedForks.in(newest.sessions()).lineage().forks();
            // A snapshot of an earlier release records none.
            return forks.isEmpty() || forks.contains(fork);
        }
    }
}
