package io.balsa.internal.request;

import io.balsa.api.CommandFeed.Checkpoint;
import io.balsa.internal.core.Raft;
import io.balsa.internal.membership.HistoryId;
import io.balsa.internal.membership.Lineage;
import io.balsa.internal.membership.OfflineLog;
import io.balsa.internal.membership.TermGaps;
import io.balsa.internal.statemachine.Cursors.Cursor;
import io.balsa.internal.statemachine.Service;
import io.balsa.internal.wire.CursorRequest.Verdict;
import io.balsa.spi.EntryFrame;
import io.balsa.spi.TimeStamps;
import org.jspecify.annotations.Nullable;

/**
 * Compares the position of a feed reader with this node's log (Rule 43). A recovery or a restore reuses the indexes of the entries that it
 * lost, so the term and time of the entry that the reader has seen last decide. Where the log is compacted, its forks decide. Loop thread.
 */
public final class FeedPositions {
    private FeedPositions() {}

    /** Whether the reader's log began with another bootstrap or backup. {@code history}: its id, or 0 if that is not known. */
    public static boolean isOfOtherOrigin(Raft raft, long history) {
        long own = raft.envelope().history().id();
        return HistoryId.isCommitted(own) && HistoryId.isCommitted(history) && HistoryId.differ(own, history);
    }

    /**
     * Whether a reader cannot have seen this log. One of another origin may have, up to the point of a restore: that keeps the terms and times of
     * its source, and those must then be equal. Until the node has applied that point, they alone decide.
     *
     * @param index of the entry that it has seen last, with the term 0 if it does not know that
     */
    public static boolean isUnrelated(Raft raft, Service service, long history, long index, long term) {
        if (!isOfOtherOrigin(raft, history)) {
            return false;
        }
        Lineage lineage = OwnHistory.toAnnounce(raft, service, service.reachedIndex());
        boolean mayBeKept = lineage.equals(Lineage.PENDING) || Math.max(1, index) <= lineage.restoredIndex();
        return !mayBeKept || (term == 0 && index > 0);
    }

    /** For a reader whose entry this log lacks: the checkpoint after the last entry that both have; null if that is not certain. */
    public static @Nullable Checkpoint lastShared(Raft raft, Service service, long history, long index, long term) {
        long restored = service.forks().lineage().restoredIndex();
        long limit = isOfOtherOrigin(raft, history) ? restored : raft.commitIndex();
        long shared = raft.lastIndexWithTermAtMost(term, Math.min(index, limit));
        long sharedTerm = OwnHistory.termOf(raft, shared);
        // A leader after the point of a restore had that entry, which was committed. The last one of a survivor may not
        // have been.
        boolean isCertain = sharedTerm == term || (shared == restored && !TermGaps.separates(sharedTerm, term));
        return shared < index && sharedTerm != 0 && isCertain
                ? new Checkpoint(
                        shared + 1, sharedTerm, 0, raft.envelope().history().id())
                : null;
    }

    /**
     * Whether the log certainly lacks the committed entry that a reader has seen last. False where this node cannot know.
     *
     * @param term of that entry; 0 if it is not known
     */
    public static boolean isLost(Raft raft, Service service, long appliedIndex, long index, long term) {
        if (index < raft.firstIndex() - 1) {
            return OwnHistory.beforeLog(raft, service).lacks(index, term, OwnHistory.purged(raft));
        }
        long known = Math.min(index, Math.min(appliedIndex, raft.lastIndex()));
        if (term == 0 || known < raft.firstIndex() - 1) {
            return false;
        }
        if (known == index) {
            return raft.termAt(index) != term;
        }
        // Terms never fall along a log, and a leader has every entry of its own term.
        boolean leadsThatTerm = raft.leaderId() == raft.envelope().nodeId() && raft.term() == term;
        return raft.termAt(known) > term || (leadsThatTerm && index > raft.lastIndex());
    }

    /** On the leader: why a cursor must not be set to a checkpoint; null if it may be. */
    static @Nullable Verdict checkCheckpoint(Raft raft, Service service, Checkpoint at) {
        long appliedIndex = service.reachedIndex();
        long previous = at.index() - 1;
        if (isUnrelated(raft, service, at.history(), previous, at.term())
                || isLost(raft, service, appliedIndex, previous, at.term())) {
            return Verdict.OTHER_LOG;
        }
        if (previous < raft.firstIndex() - 1) {
            boolean isKept = OwnHistory.beforeLog(raft, service).keeps(previous, at.term(), OwnHistory.purged(raft));
            return isKept ? null : Verdict.UNCONFIRMED;
        }
        // If the entry is not in memory, the reader's first fetch compares the time.
        EntryFrame entry = new EntryFrame();
        boolean hasTime = at.timeMs() != 0 || isOfOtherOrigin(raft, at.history());
        boolean isComparable = hasTime && previous <= appliedIndex && raft.entryAt(previous, entry);
        return isComparable && TimeStamps.millis(entry.clusterTimeMs()) != at.timeMs() ? Verdict.OTHER_LOG : null;
    }

    /**
     * On the leader: why a cursor must not be opened at a plain index; null if it may be. An index beyond a recovery or restore is taken for one
     * of this log only if the cursor shows that its reader has been there.
     */
    static @Nullable Verdict checkIndex(Raft raft, Service service, long index, @Nullable Cursor cursor) {
        if (raft.firstIndex() - index > OfflineLog.MOST_ENTRIES_AFTER_BACKUP / 2) {
            // The index is from before the restore of a file by 0.10.0 or an earlier release. No member has it, so the
            // reader is certain to meet a gap.
            return null;
        }
        long seenTerm = cursor == null ? 0 : cursor.usedInTerm();
        if (cursor != null && (seenTerm == 0 || cursor.index() >= raft.firstIndex())) {
            seenTerm = Math.max(seenTerm, termNear(raft, cursor.index() - 1));
        }
        if (index <= 1 || !service.forks().lineage().hasForkBetween(seenTerm, termNear(raft, index - 1))) {
            return null;
        }
        return index < raft.firstIndex() ? Verdict.UNCONFIRMED : Verdict.AMBIGUOUS;
    }

    private static long termNear(Raft raft, long index) {
        return raft.termAt(Math.clamp(index, raft.firstIndex() - 1, raft.lastIndex()));
    }
}
