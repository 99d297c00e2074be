package io.balsa.journal;

import io.balsa.codec.EntriesRecordDecoder;
import io.balsa.codec.TruncateRecordDecoder;
import io.balsa.codec.VoteRecordDecoder;
import io.balsa.journal.errors.FileErrors;
import io.balsa.spi.JournalException;
import io.balsa.spi.NodeIdentity;
import java.io.IOException;
import java.util.List;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Replays a store into a {@link LogState} and an {@link EntryIndex} up to where the stream ends, and decides what that end is: a clean one,
 * a torn tail, which is dropped, or damage, which is refused. See architecture/internals/crash-safety.md. One thread, once.
 */
final class Recovery implements StreamWalk.Visitor {
    private final RecordStore store;
    private final LogState state = new LogState();
    private final EntryIndex index;

    private final StreamWalk walk;
    private final TailCheck tail = new TailCheck();
    private final List<Long> segments;
    private final LongSupplier snapshots;
    private int intact;
    /** Segments from this one on must exist, according to the records that were replayed. */
    private long requiredSegment;

    private long firstSegment = 1;
    private boolean isVoteFromCopy;
    private @Nullable SparseLog sparse;

    Recovery(RecordStore store, NodeIdentity identity, int indexEntries) {
        this(store, identity, RepairNote.NONE, indexEntries, () -> 0);
    }

    /** @param snapshots up to which index there is one; asked only when segments before the first one are missing */
    Recovery(RecordStore store, NodeIdentity identity, RepairNote note, int indexEntries, LongSupplier snapshots) {
        this.store = store;
        this.snapshots = snapshots;
        this.index = new EntryIndex(indexEntries);

        this.walk = new StreamWalk(store, identity, this);
        this.segments = note.logSegments(store);
    }

    /** In place of {@link #run}: the log starts empty, after the segments of a damaged one. */
    void restart(DamageSurvey.Result survey) {
        state.vote(survey.term(), survey.votedFor());
        walk.restart(survey.position(), survey.salt(), survey.incarnation());
        firstSegment = survey.note().firstSegment();
    }

    /** In place of {@link #run}: the damaged log of a host goes on with its holes. */
    void resume(DamageSurvey.Result survey, SparseLog log) {
        restart(survey);
        log.restore(state, index);
        sparse = log;
    }

    /** Null unless the log has been resumed with holes. */
    @Nullable
    SparseLog sparse() {
        return sparse;
    }

    /**
     * Replays and decides; changes nothing in the store.
     *
     * @param lastIncarnation the last that completed an open, so that the first record of its first segment must be intact; 0 for none
     */
    void run(long lastIncarnation) {
        try {
            while (intact < segments.size() && walk.replay(segments.get(intact))) {
                intact++;
            }
            requireNothingLost(lastIncarnation > 0);
            // Where the first salted record is lost, so is the salt that would show the records behind it.
            if (walk.salt().isNone() && walk.incarnation() < lastIncarnation) {
                throw damage(0);
            }
            adoptVoteCopy();
        } catch (IOException | InternalError failure) {
            throw new JournalException(
                    "the journal could not be read (" + FileErrors.describe(failure) + "); check its disk", failure);
        }
    }

    /** Damage to the last VOTE record can look like a torn tail. The salt shows that the copy belongs to these segments. */
    private void adoptVoteCopy() throws IOException {
        VoteCopy copy = VoteCopy.parse(store.voteCopy());
        if (copy != null && intact > 0 && copy.salt().equals(walk.salt()) && copy.isLaterThan(state)) {
            state.vote(copy.term(), copy.votedFor());
            isVoteFromCopy = true;
        }
    }

    /** Whether the segments lack the vote of {@link #state}, so that it must be written again. */
    boolean isVoteFromCopy() {
        return isVoteFromCopy;
    }

    @Override
    public void start(RecordView record, SegmentStart start, boolean isBeginning) {
        index.segmentBegins(start.segment(), record.salt(), SegmentStart.nextIndex(record));
        if (isBeginning) {
            SegmentStart.restore(record, state);
            index.purgeBelow(start.segment());
        }
        requiredSegment = Math.max(requiredSegment, start.lowestSegment());
    }

    @Override
    public @Nullable String apply(RecordView record) {
        return switch (record.type()) {
            case ENTRIES -> applyEntries(record);
            case TRUNCATE -> applyTruncate(record);
            case VOTE -> applyVote(record);
            case PURGE -> applyPurge(record);
            // It copies entries of a damaged segment. If the replay gets here, that segment was purged.
            case PATCH -> null;
            default -> "a record of type " + record.type() + " does not belong here";
        };
    }

    private @Nullable String applyEntries(RecordView record) {
        int block = EntriesRecordDecoder.BLOCK_LENGTH;
        EntriesRecordDecoder entries = record.entries();
        long first = entries.firstIndex();
        String wrong = state.add(
                record.buffer(), record.bodyOffset() + block, record.bodyLength() - block, first, entries.lastIndex());
        if (wrong == null) {
            index.added(first, record.offset(), record.length());
        }
        return wrong;
    }

    private @Nullable String applyTruncate(RecordView record) {
        TruncateRecordDecoder truncate = record.truncate();
        state.truncateFrom(truncate.fromIndex(), truncate.termBefore());
        index.truncatedFrom(truncate.fromIndex());
        return null;
    }

    private @Nullable String applyVote(RecordView record) {
        VoteRecordDecoder vote = record.vote();
        if (vote.term() < state.term()) {
            return "term " + vote.term() + " follows term " + state.term();
        }
        state.replayVote(vote.term(), vote.votedFor());
        return null;
    }

    private @Nullable String applyPurge(RecordView record) {

        requiredSegment = Math.max(requiredSegment, record.purge().lowestSegment());
        return null;
    }

    private void requireNothingLost(boolean livedBefore) throws IOException {
        if (livedBefore && segments.isEmpty()) {
            throw Refusal.damaged("the journal has lost all its segments");
        }
        long durable = durableEvidence();
        if (durable > walk.position() || livedBefore && intact == 0 || !endMayBeTorn()) {
            throw damage(durable);
        }
        // Only now: damage may hide the record of a purge.
        if (intact > 0 && segments.getFirst() > requiredSegment && !isPurgeThatWasLost()) {
            throw Refusal.damaged("the journal has lost every segment before " + store.nameOf(segments.getFirst()));
        }
    }

    /** A power cut may take the record of a purge that nobody synced, and not the deletions. Then a snapshot has what is missing. */
    private boolean isPurgeThatWasLost() {
        return walk.isPageCache() && snapshots.getAsLong() >= state.firstIndex() - 1;
    }

    /** The highest position that anything readable knew to be durable. */
    private long durableEvidence() throws IOException {
        long durable = store.mark();
        for (int at = Math.max(0, intact - 1); at < segments.size(); at++) {
            try (SegmentBytes bytes = store.read(segments.get(at))) {
                long found = at < intact
                        ? tail.durableBehind(bytes, walk.salt(), walk.stopOffset(), walk.position())
                        : tail.durableIn(bytes, walk.salt());
                durable = Math.max(durable, found);
            }
        }
        return durable;
    }

    private boolean endMayBeTorn() throws IOException {
        if (walk.isPageCache()) {
            // What such a life wrote over, and had not synced, may show through after a power cut: anything may lie
            // there. All that was
            // acknowledged in it, a mark vouches for.
            return true;
        }
        if (walk.endedBroken() && !mayBeTorn(segments.get(intact - 1), walk.stopOffset())) {
            return false;
        }
        for (int at = intact; at < segments.size(); at++) {
            if (!mayBeginTorn(segments.get(at))) {
                return false;
            }
        }
        return true;
    }

    private boolean mayBeTorn(long segment, int offset) throws IOException {
        try (SegmentBytes bytes = store.read(segment)) {
            return tail.mayBeEnd(bytes, walk.salt(), offset);
        }
    }

    /** A whole segment may follow a hole that a power cut left; what nobody knew to be durable goes with the hole. */
    private boolean mayBeginTorn(long segment) throws IOException {
        try (SegmentBytes bytes = store.read(segment)) {
            return tail.mayBeBeginning(bytes);
        }
    }

    private JournalException damage(long durable) {
        return Refusal.damaged("the journal is damaged: " + whatIsWrong() + "; it is intact up to position "
                + walk.position()
                + (durable > walk.position() ? " but was acknowledged as durable up to at least " + durable : ""));
    }

    private String whatIsWrong() {
        if (intact > 0 && walk.endedBroken()) {
            return store.nameOf(walk.lastSegment()) + " has at offset " + walk.stopOffset() + " " + walk.stopReason();
        }
        if (intact < segments.size()) {
            return store.nameOf(segments.get(intact)) + " does not begin with a record that continues "
                    + (intact == 0 ? "anything" : store.nameOf(walk.lastSegment()));
        }
        return store.nameOf(walk.lastSegment()) + " ends at offset " + walk.stopOffset() + " and nothing follows";
    }

    /**
     * Deletes segments that lie wholly behind a torn tail, makes durable what an earlier life may not have, and then ends the
     * purge that an earlier life began.
     *
     * @param force whether what is kept must survive a power cut; what a sync that failed may have left to go away by itself is
     *     written again in any case
     * @return false when the store does not hold any more what was read, so that all must be read again; then nothing was deleted
     */
    boolean settle(boolean force) {
        try {
            boolean lastSyncMayHaveFailed = !walk.isPageCache();
            if ((force || lastSyncMayHaveFailed) && !new TailRewrite(store, walk).run(knownDurable())) {
                return false;
            }
            for (int at = intact; at < segments.size(); at++) {
                store.delete(segments.get(at));
            }
            for (int at = 0; force && at < intact; at++) {
                store.force(segments.get(at));
            }
            purge();
            return true;
        } catch (IOException | InternalError failure) {
            throw new JournalException(
                    "the journal could not be made durable: " + FileErrors.describe(failure), failure);
        }
    }

    /** Up to where a sync that succeeded has been told of. What a life with durability page-cache says of itself is no such thing. */
    private long knownDurable() throws IOException {
        return walk.isPageCache() ? walk.durable() : Math.max(walk.durable(), store.mark());
    }

    private void purge() throws IOException {
        long lowest = requiredSegment;
        if (intact == 0 || segments.getFirst() >= lowest) {
            return;
        }
        for (int at = 0; segments.get(at) < lowest; at++) {
            store.delete(segments.get(at));
        }
        long firstIndex = index.firstIndexFrom(lowest);
        index.purgeBelow(lowest);
        state.purgeBefore(firstIndex);
    }

    /** The first index once {@link #settle} has ended a purge that an earlier life began. */
    long firstIndexWhenSettled() {
        long lowest = requiredSegment;
        return intact == 0 || segments.getFirst() >= lowest ? state.firstIndex() : index.firstIndexFrom(lowest);
    }

    LogState state() {
        return state;
    }

    /** The segments that were replayed. */
    List<StreamWalk.Part> parts() {
        return walk.parts();
    }

    EntryIndex index() {
        return index;
    }

    long position() {
        return walk.position();
    }

    /** Of the newest segment; none in a new journal, and in one of an earlier release. */
    Salt salt() {
        return walk.salt();
    }

    int chain() {
        return walk.chain();
    }

    /** Life that wrote the newest segment; 0 for none. */
    long incarnation() {
        return walk.incarnation();
    }

    /** Newest segment that is part of the stream; 0 for none. */
    long lastSegment() {
        return sparse == null ? walk.lastSegment() : sparse.lastSegment();
    }

    /** Lowest segment that must be there. Without one it is the next: an open that was cut short may have used up lower numbers. */
    long lowestSegment() {
        if (sparse != null && index.lowestSegment() != 0) {
            return index.lowestSegment();
        }
        return intact == 0 ? nextSegment() : Math.max(requiredSegment, segments.getFirst());
    }

    /** A number that no segment has, nor had. */
    long nextSegment() {
        return segments.isEmpty() ? firstSegment : segments.getLast() + 1;
    }
}
