package io.balsa.internal.core;

import io.balsa.codec.CommandOrder;
import io.balsa.codec.EntryType;
import io.balsa.config.RaftConfig;
import io.balsa.internal.membership.History;
import io.balsa.internal.membership.HistoryId;
import io.balsa.internal.platform.BufferPool;
import io.balsa.internal.wire.AppendBatch;
import io.balsa.spi.CommandBatch;
import io.balsa.spi.EntryFrame;
import io.balsa.spi.Journal;
import io.balsa.spi.JournalException;
import io.balsa.spi.Recovered;
import io.balsa.spi.SnapshotHead;
import io.balsa.spi.TermRuns;
import io.balsa.spi.TimeStamps;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * The log of one node: its newest part in memory, all of it in the journal, and how far it is durable (Raft §5.3).
 *
 * <p>{@code firstIndex - 1 <= durableIndex <= writtenIndex <= lastIndex}. Entries go to the tail at once, to the journal
 * when {@link #persist} is called, once a turn, and become durable when the journal says so.
 */
final class RaftLog {
    private static final long NO_BATCH = Long.MAX_VALUE;
    private static final long NOT_HOLDING = Long.MAX_VALUE;

    private final Journal journal;
    private final History history;
    private final LogTail tail;
    private final TermRuns terms = new TermRuns();
    private final DurableMarks marks;
    private final EntryFrame.Writer writer = new EntryFrame.Writer();
    private final int maxExcerptBytes;
    private final int maxEntryLength;
    private long firstIndex;
    private long lastIndex;
    private long writtenIndex;
    private long durableIndex;
    /** The highest that this log ever held; see {@link TimeStamps}. */
    private long timeStamp;

    /** Of the next entry. It counts only once that is appended, so that a refused entry does not move the time. */
    private long originStamp;

    private long writtenPosition;
    private long durablePosition;
    /** The position after the last {@link #beginAfter}. */
    private long resetPosition;
    /** A purge is the last thing that was written, at a position that nobody waits for. */
    private boolean isPurgeLast;
    /** Something was written since the journal was last told to make all durable. */
    private boolean isFlushOwed;

    /** A batch entry is known to be here as long as the log has this index; {@link #NO_BATCH} while none is. */
    private long batchIndex = NO_BATCH;

    private long heldAfter = NOT_HOLDING;

    RaftLog(Journal journal, RaftConfig config, History history, BufferPool pool) {
        Recovered recovered = journal.recovered();
        this.journal = journal;
        this.history = history;
        this.firstIndex = recovered.firstIndex();
        this.lastIndex = recovered.lastIndex();
        this.writtenIndex = lastIndex;
        this.durableIndex = lastIndex;
        this.writtenPosition = recovered.position();
        this.durablePosition = writtenPosition;
        this.timeStamp = recovered.clusterTimeMs();
        this.tail = new LogTail(config.tailBytes(), config.tailEntries(), lastIndex, pool);
        // One mark stands for one entry at least, so more would be for entries that are in memory no more.
        this.marks = new DurableMarks(config.tailEntries());
        this.maxExcerptBytes = Math.min(config.tailBytes() / 4, journal.maxReadyLength());
        this.maxEntryLength = Math.min(config.tailBytes(), journal.maxEntryLength());
        recovered.runs().forEach(run -> terms.append(run.firstIndex(), run.term()));
    }

    long firstIndex() {
        return firstIndex;
    }

    long lastIndex() {
        return lastIndex;
    }

    long lastTerm() {
        return termAt(lastIndex);
    }

    /** Last index that a leader does not {@linkplain RoundPacer hold} for its next round. */
    long releasedIndex() {
        return Math.min(heldAfter, lastIndex);
    }

    boolean isHolding() {
        return heldAfter != NOT_HOLDING;
    }

    /** Leader: later entries are no reason to write or to send, but may go along with earlier ones. */
    void holdAfter(long index) {
        heldAfter = index;
    }

    void release() {
        heldAfter = NOT_HOLDING;
    }

    /** Last index that the journal has. */
    long writtenIndex() {
        return writtenIndex;
    }

    long durableIndex() {
        return durableIndex;
    }

    /** Term of an index of the log; 0 for index 0. */
    long termAt(long index) {
        Check.that(
                index >= firstIndex - 1 && index <= lastIndex,
                "only the log's own indices have a term",
                index,
                lastIndex);
        return terms.termAt(index);
    }

    TermRuns terms() {
        return terms;
    }

    LogTail tail() {
        return tail;
    }

    /** An elastic tail grows to keep the entries after this index, and those that the journal does not have. */
    void keepAfter(long index) {
        tail.keepFrom(Math.min(index, writtenIndex) + 1);
    }

    /** Drops the entries up to this index from memory, as far as the journal has them. */
    void releaseBuffers(long index) {
        tail.releaseBefore(Math.min(index, writtenIndex) + 1);
        marks.shrink();
    }

    /** Bytes of the entries after {@code index} that are in the tail. */
    long bytesAfter(long index) {
        return tail.bytesFrom(index + 1);
    }

    /** Whether {@link #bytesAfter} counts all entries from this one on. */
    boolean isInTail(long index) {
        return index >= tail.firstIndex();
    }

    /** Whether an entry of this payload fits without pushing out anything after {@code keepAfter} that is in the tail. */
    boolean hasRoom(int payloadLength, long keepAfter) {
        long keepFrom = Math.max(keepAfter + 1, tail.firstIndex());
        long stays = tail.firstIndexAfter(EntryFrame.frameLength(payloadLength));
        return stays <= keepFrom && isWrittenBefore(stays);
    }

    /** The longest frame that both the tail and the journal hold. */
    int maxEntryLength() {
        return maxEntryLength;
    }

    /** Whether a frame of this length fits without pushing out what the journal has not taken yet (Rule 25). */
    boolean takes(int frameLength) {
        return isWrittenBefore(tail.firstIndexAfter(frameLength));
    }

    private boolean isWrittenBefore(long index) {
        if (index > writtenIndex + 1) {
            persistUpTo(lastIndex);
        }
        return index <= writtenIndex + 1;
    }

    /** What the next entries appended here say of their origin. Time never falls along the log. */
    void origin(long session, long sequence, long nowMs) {
        originStamp = TimeStamps.advance(timeStamp, nowMs);
        writer.origin(session, sequence, originStamp);
    }

    /** After {@link #origin}: who sent the next entries. */
    void caller(int id) {
        writer.caller(id);
    }

    void order(CommandOrder order) {
        writer.order(order);
    }

    /** The next entry has this stamp, of a later era. The log reaches it only once that entry is appended. */
    void originOfReset(long stamp) {
        writer.origin(0, 0, stamp);
    }

    /** Time that cannot be would never pass, for all that comes after it. */
    void reachTime(long stamp) {
        if (stamp > timeStamp && TimeStamps.isPlausible(stamp)) {
            timeStamp = stamp;
        }
    }

    long clusterTimeMs() {
        return TimeStamps.millis(timeStamp);
    }

    long timeStamp() {
        return timeStamp;
    }

    /**
     * The type of an entry that opens a term. A truncated reset leaves its era here, so any term may be the first of that era, and earlier
     * releases must stop at it.
     */
    EntryType openingType() {
        return TimeStamps.era(timeStamp) == 0 ? EntryType.NO_OP : EntryType.TIME_ERA;
    }

    /** Leader: frames one entry at the end of the log. Returns its first index. */
    long append(EntryType type, long term, DirectBuffer payload, int offset, int length) {
        return append(type, term, payload, offset, length, false);
    }

    /** @param enablesBatches whether the entry records that all members have agreed to batches (Rule 37) */
    long append(EntryType type, long term, DirectBuffer payload, int offset, int length, boolean enablesBatches) {
        int frameLength = EntryFrame.frameLength(length);
        requireRoom(frameLength);
        UnsafeBuffer target = tail.buffer();
        boolean isBatch = type == EntryType.COMMAND_BATCH || type == EntryType.ONCE_BATCH;
        int count = isBatch ? CommandBatch.count(payload, offset) : 1;
        int at = tail.claim(frameLength, count, writtenIndex + 1);
        long index = lastIndex + 1;
        lastIndex += count;
        noteBatch(isBatch || enablesBatches);
        writer.begin(target, at, type, index, term, length);
        if (enablesBatches && !isBatch) {
            writer.markForBatches(target, at);
        }
        target.putBytes(at + EntryFrame.HEADER_LENGTH, payload, offset, length);
        writer.finish(target, at, frameLength);
        timeStamp = Math.max(timeStamp, originStamp);
        terms.append(index, term);
        return index;
    }

    /** Follower: takes over a frame that was verified, that has the next index, and that the log {@link #takes}. */
    void appendFrame(EntryFrame frame) {
        int frameLength = frame.frameLength();
        Check.that(frame.index() == lastIndex + 1, "the log has no gap", frame.index(), lastIndex + 1);
        int at = tail.claim(frameLength, frame.indexCount(), writtenIndex + 1);
        lastIndex = frame.lastIndex();
        noteBatch(frame.enablesBatches());
        tail.buffer().putBytes(at, frame.buffer(), frame.frameOffset(), frameLength);
        terms.append(frame.index(), frame.term());
        reachTime(frame.clusterTimeMs());
    }

    /**
     * Follower: takes over a verified batch that begins at the next index, in one piece.
     *
     * @return false when that is not possible: nothing was taken, and the entries are to be taken one by one
     */
    boolean appendAll(AppendBatch batch) {
        if (!batch.isUniform() || batch.length() > maxEntryLength || !tail.putAll(batch, writtenIndex + 1)) {
            return false;
        }
        terms.append(lastIndex + 1, batch.lastTerm());
        lastIndex = batch.lastIndexOf(batch.count() - 1);
        noteBatch(batch.hasBatches());
        reachTime(batch.latestTimeMs());
        return true;
    }

    private void noteBatch(boolean wasAppended) {
        if (wasAppended && batchIndex == NO_BATCH) {
            batchIndex = lastIndex;
        }
    }

    /** As {@link Journal#spareBytes}. */
    long spareBytes() {
        return journal.spareBytes();
    }

    /** As {@link Journal#maxSyncDelayNs}. */
    long maxSyncDelayNs() {
        return journal.maxSyncDelayNs();
    }

    boolean isDiskFull() {
        return spareBytes() != Journal.UNLIMITED;
    }

    boolean storesBatches() {
        return journal.storesBatches();
    }

    /**
     * Whether this log is known to have an entry that enables batches, or to have had a committed one (Rule 37). One that was truncated does not count: a later
     * leader without it may have added a member that takes none.
     */
    boolean hasBatches() {
        return batchIndex != NO_BATCH;
    }

    /** An entry that enables batches was committed. */
    void onBatchApplied() {
        requireBatches();
        batchIndex = 0;
    }

    /** @throws JournalException when the journal cannot take what the cluster writes from now on */
    void requireBatches() {
        if (!journal.storesBatches()) {
            throw new JournalException("the cluster writes batch entries, and the journal of this node, "
                    + journal.getClass().getName()
                    + ", does not store them: use one whose storesBatches() is true, as the other members do."
                    + " To keep this journal, found a new cluster with balsa.raft.mixed-journals = true on all"
                    + " members");
        }
    }

    private void requireRoom(int frameLength) {
        Check.that(takes(frameLength), "nobody appends what the log does not take", frameLength, writtenIndex);
    }

    /** Follower: drops {@code index} and what follows; what the journal holds of it is truncated there too. */
    void truncateFrom(long index) {
        Check.that(
                index >= firstIndex && index <= lastIndex,
                "only the log's own indices are truncated",
                index,
                lastIndex);
        terms.truncateFrom(index);
        tail.truncateFrom(index);
        lastIndex = index - 1;
        batchIndex = index <= batchIndex ? NO_BATCH : batchIndex;
        if (index <= writtenIndex) {
            wrote(journal.truncateFrom(index));
            writtenIndex = index - 1;
            marks.truncateFrom(index);
            durableIndex = Math.min(durableIndex, index - 1);
        }
    }

    /** The log is empty, and what comes next is of that history, with an entry 1 of that term. */
    void beginHistory(long id, long firstTerm) {
        Check.that(lastIndex == 0, "a history begins with an empty log", lastIndex, firstIndex);
        history.begin(id, firstTerm, history.id() == HistoryId.EMPTY ? 0 : writtenPosition);
    }

    /** Whether the log holds the last entry of a snapshot, or the one before its first is that entry. */
    boolean reaches(SnapshotHead head) {
        return head.index() >= firstIndex - 1 && head.index() <= lastIndex && termAt(head.index()) == head.term();
    }

    /**
     * Every entry goes, and the log goes on behind a snapshot (Raft §7). The snapshot is durable, so what it reflects is, whichever log a
     * crash leaves.
     */
    void beginAfter(SnapshotHead head) {
        wrote(journal.beginAfter(head));
        resetPosition = writtenPosition;
        flush();
        marks.clear();
        batchIndex = batchIndex == 0 ? 0 : NO_BATCH;
        terms.truncateFrom(0);
        terms.append(head.index(), head.term());
        tail.beginAfter(head.index());
        firstIndex = head.index() + 1;
        lastIndex = head.index();
        writtenIndex = lastIndex;
        durableIndex = lastIndex;
        reachTime(head.clusterTimeMs());
    }

    /** Until then only the snapshot holds what the log claims, and a crash together with damage to that would take it back. */
    boolean isResetDurable() {
        return durablePosition >= resetPosition;
    }

    /** Gives back the log before an index, as far as whole files of the journal end before it. */
    void purgeBefore(long index) {
        journal.purgeBefore(index);
        isPurgeLast = true;
        firstIndex = Math.max(firstIndex, journal.firstIndex());
        terms.purgeBefore(firstIndex - 1);
    }

    /**
     * Writes what is new to the journal, as far as that takes it without waiting for its disk: one excerpt, or more where the tail wraps or
     * the journal does not answer for that much at once. Returns the bytes written.
     */
    int persist() {
        return persistUpTo(releasedIndex());
    }

    private int persistUpTo(long index) {
        int written = 0;
        history.poll(durablePosition);
        while (writtenIndex < index && history.isStored()) {
            long last = tail.run(writtenIndex + 1, maxExcerptBytes);
            int length = tail.runLength();
            if (!journal.isReady(length)) {
                break;
            }
            wrote(journal.append(tail.buffer(), tail.runOffset(), length, writtenIndex + 1, last));
            marks.add(writtenPosition, last);
            writtenIndex = last;
            written += length;
        }
        return written;
    }

    /**
     * Writes term and vote, behind every entry that the journal takes now: they wait for nothing. Returns the position that makes them
     * durable.
     */
    long storeVote(long term, int votedFor) {
        persistUpTo(lastIndex);
        wrote(journal.storeVote(term, votedFor));
        flush();
        return writtenPosition;
    }

    void wrote(long position) {
        writtenPosition = position;
        isPurgeLast = false;
        isFlushOwed = true;
    }

    void onDurable(long position) {
        if (isPurgeLast) {
            writtenPosition = Math.max(writtenPosition, position);
        }
        Check.that(
                position >= durablePosition && position <= writtenPosition,
                "durable is only what was written",
                position,
                writtenPosition);
        durablePosition = position;
        durableIndex = marks.reach(position, durableIndex);
    }

    long durablePosition() {
        return durablePosition;
    }

    /** Whether something was written that is not durable yet, or is still to be written. */
    boolean isSyncing() {
        return durablePosition < writtenPosition || writtenIndex < releasedIndex();
    }

    /** What was written becomes durable soon. Costs nothing when nothing was. */
    void flush() {
        if (isFlushOwed) {
            isFlushOwed = false;
            journal.flush();
        }
    }

    /** Asks for entries that left the tail, and what is written after them; they come back through {@code onRead}. */
    void readCold(long token, long from, int maxBytes) {
        journal.read(token, from, writtenIndex, maxBytes);
    }

    /** Looks at the entry in the tail that covers an index; false when it is not there. */
    boolean entryAt(long index, EntryFrame entry) {
        if (!tail.contains(index)) {
            return false;
        }
        tail.entryAt(index, entry);
        return true;
    }
}
