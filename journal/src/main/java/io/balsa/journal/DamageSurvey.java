package io.balsa.journal;

import io.balsa.codec.EntriesRecordDecoder;
import io.balsa.codec.RecordType;
import io.balsa.journal.errors.FileErrors;
import io.balsa.spi.EntryFrame;
import io.balsa.spi.JournalException;
import io.balsa.spi.JournalRepair.TermStart;
import io.balsa.spi.LogEnd;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Finds out what a damaged journal promised: its term and vote, and where its log ended. It does not replay the log. Every ENTRIES, TRUNCATE
 * and SEGMENT record says where the log ends after it, whatever a gap before it held. Changes nothing. See docs/repair.md. One thread, once.
 */
final class DamageSurvey implements SegmentScan.Visitor {
    /** The new log starts so far ahead that no lost or unreadable record can pass for a later one if it turns up again. */
    private static final long POSITION_STRIDE = 1L << 32;

    private static final long SEGMENT_STRIDE = 1000;

    private final RecordStore store;
    private final IdentityNote identity;
    private final RepairNote earlier;
    private final Salvage salvage = new Salvage();
    private final EntryFrame entry = new EntryFrame();
    /** The state at each place where the stream may end. */
    private final List<State> breaks = new ArrayList<>();

    private final List<Long> gaps = new ArrayList<>();
    private State state = new State(0, 0, 0, false, null, false);
    private Salt salt = Salt.NONE;
    private long segment;
    private long leastPosition;
    private long highestPosition;
    private long durable;
    private long incarnation;
    private boolean hasStart;
    private boolean isPageCache;
    private boolean isRefused;
    /** Where in the present segment the log was last truncated to nothing; -1 if it was not. */
    private int emptiedAt;

    /**
     * The stream up to a position.
     *
     * @param end null if a gap may have changed it
     */
    private record State(
            long position,
            long term,
            int votedFor,
            boolean isVoteKnown,
            @Nullable LogEnd end,
            boolean mayBeLast) {
        State at(long newPosition, @Nullable LogEnd newEnd) {
            return new State(newPosition, term, votedFor, isVoteKnown, newEnd, false);
        }

        State afterGap() {
            return new State(position, term, votedFor, false, null, false);
        }

        State asBreak(boolean isPossibleEnd) {
            return new State(position, term, votedFor, isVoteKnown, end, isPossibleEnd);
        }
    }

    /**
     * What a new log must respect, and where it starts.
     *
     * @param places how many are damaged
     */
    record Result(
            RepairNote note,
            long term,
            int votedFor,
            long position,
            long incarnation,
            Salt salt,
            Salvage salvage,
            int places) {}

    DamageSurvey(RecordStore store, IdentityNote identity, RepairNote earlier) {
        this.store = store;
        this.identity = identity;
        this.earlier = earlier;
    }

    /** Null if the promises cannot be established, so that the node must not start. */
    @Nullable
    Result run() {
        VoteCopy copy = scan(store.segments());
        if (copy != null && copy.incarnation() < Math.max(incarnation, identity.incarnation())) {
            copy = null;
        }
        State last = breaks.stream()
                .filter(one -> one.mayBeLast() && one.position() >= durable)
                .findFirst()
                .orElse(state.afterGap());
        boolean isSafe = copy == null ? last.isVoteKnown() && !isPageCache : copy.isComplete(store.bootId());
        return isSafe && !isRefused && identity.incarnation() > 0 ? result(last, copy) : null;
    }

    /** Only collects the intact entries of the damaged log, for a repair that an earlier start began. */
    Salvage salvage() {
        scan(earlier.oldSegments(store));
        return salvage;
    }

    private Result result(State last, @Nullable VoteCopy copy) {
        boolean isCopyLater =
                copy != null && (copy.term() > last.term() || copy.term() == last.term() && copy.votedFor() != 0);
        long term = copy != null && isCopyLater ? copy.term() : last.term();
        int votedFor = copy != null && isCopyLater ? copy.votedFor() : last.votedFor();
        LogEnd end = copy != null && copy.closedAt() != null ? copy.closedAt() : last.end();
        // A log has no entry of a later term than its node, and none at all in term 0.
        LogEnd floor = term == 0 ? LogEnd.EMPTY : end == null ? new LogEnd(term, LogEnd.UNKNOWN) : end;
        floor = floor.term() == TermStart.UNKNOWN ? new LogEnd(term, floor.index()) : floor;
        floor = earlier.floor() == null ? floor : floor.max(earlier.floor());
        long firstSegment = Math.max(segment, earlier.firstSegment()) + SEGMENT_STRIDE;
        long places = gaps.stream().filter(gap -> gap < last.position()).count() + (last.mayBeLast() ? 0 : 1);
        return new Result(
                new RepairNote(firstSegment, floor),
                term,
                votedFor,
                Math.max(highestPosition, durable) + POSITION_STRIDE,
                Math.max(incarnation, copy == null ? 0 : copy.incarnation()),
                salt,
                salvage,
                (int) Math.max(1, places));
    }

    private @Nullable VoteCopy scan(List<Long> segments) {
        try {
            VoteCopy copy = VoteCopy.parse(store.voteCopy());
            salt = copy == null ? findSalt(segments) : copy.salt();
            durable = store.mark();
            for (long one : segments) {
                scan(one);
            }
            return copy;
        } catch (IOException | InternalError failure) {
            throw new JournalException(
                    "the journal could not be read (" + FileErrors.describe(failure) + "); check the disk under it",
                    failure);
        }
    }

    private Salt findSalt(List<Long> segments) throws IOException {
        RecordView record = new RecordView();
        for (long one : segments.reversed()) {
            try (SegmentBytes bytes = store.read(one)) {
                if (SegmentScan.wrapStart(record, bytes, one)) {
                    return record.salt();
                }
            } catch (DamageException unreadable) {
                // The next segment has the same salt.
            }
        }
        return Salt.NONE;
    }

    private void scan(long one) throws IOException {
        segment = one;
        hasStart = false;
        emptiedAt = -1;
        try (SegmentBytes bytes = store.read(one)) {
            List<Salvage.Piece> pieces = new SegmentScan(one, salt, leastPosition, this).run(bytes);
            if (emptiedAt >= 0) {
                // Those entries may belong to another history, in which index and term mean other entries.
                salvage.removeSegments(any -> true);
            }
            pieces.stream().filter(piece -> piece.offset() > emptiedAt).forEach(salvage::add);
        }
    }

    @Override
    public void onRecord(RecordView record) {
        if (!record.isKnownFormat()) {
            isRefused = true;
            return;
        }
        durable = Math.max(durable, record.durable());
        highestPosition = Math.max(highestPosition, record.endPosition());
        if (record.type() == RecordType.SEGMENT) {
            onStart(record);
            return;
        }
        if (record.position() < state.position() && hasStart) {
            // A write that the disk misdirected has brought a later record before this one.
            return;
        }
        if (record.position() != state.position()) {
            onGap(record.position());
            state = state.afterGap();
        }
        apply(record);
    }

    private void apply(RecordView record) {
        long position = record.endPosition();
        state = switch (record.type()) {
            case ENTRIES -> state.at(position, endOf(record));
            case TRUNCATE -> {
                long fromIndex = record.truncate().fromIndex();
                emptiedAt = fromIndex == 1 ? record.offset() : emptiedAt;
                yield state.at(position, new LogEnd(record.truncate().termBefore(), fromIndex - 1));
            }
            case VOTE -> new State(position, record.vote().term(), record.vote().votedFor(), true, state.end(), false);
            default -> state.at(position, state.end());
        };
    }

    private LogEnd endOf(RecordView record) {
        int end = record.bodyOffset() + record.bodyLength();
        int at = record.bodyOffset() + EntriesRecordDecoder.BLOCK_LENGTH;
        while (at < end) {
            at += entry.wrap(record.buffer(), at).frameLength();
        }
        return new LogEnd(entry.term(), entry.lastIndex());
    }

    private void onStart(RecordView record) {
        SegmentStart start = SegmentStart.read(record);
        LogState before = new LogState();
        SegmentStart.restore(record, before);
        boolean isRestart = start.beginsAnew() && before.lastIndex() == 0 && record.position() > 0;
        // Only the file "repair" says where the log before such a restart ended.
        isRefused |=
                isRestart && segment > earlier.firstSegment() || !SegmentStart.belongsTo(record, identity.identity());
        if (record.position() != state.position() && !breaks.isEmpty() && !isRestart) {
            onGap(record.position());
        }
        // The stream goes on from there.
        breaks.removeIf(one -> one.position() >= record.position());
        hasStart = true;
        leastPosition = record.position();
        incarnation = Math.max(incarnation, start.incarnation());
        isPageCache = start.pageCache();
        LogEnd end = new LogEnd(before.lastTerm(), before.lastIndex());
        state = new State(record.endPosition(), before.term(), before.votedFor(), true, end, false);
    }

    /** A later incarnation voids a torn tail by continuing before it, which is no damage. */
    private void onGap(long nextPosition) {
        gaps.removeIf(gap -> gap >= nextPosition);
        if (nextPosition > state.position()) {
            gaps.add(state.position());
        }
    }

    @Override
    public void onBreak(int offset, boolean mayBeTorn) {
        // After a power cut with page-cache anything may follow the last record.
        boolean looksLikeEnd = mayBeTorn || isPageCache;
        if (!looksLikeEnd) {
            breaks.replaceAll(one -> one.asBreak(one.mayBeLast() && one.position() != state.position()));
        }
        if (offset == 0) {
            return;
        }
        boolean isOfLastStart = !hasStart || incarnation >= identity.incarnation();
        breaks.add(state.asBreak(looksLikeEnd && isOfLastStart));
    }

    @Override
    public void onOutline(RecordEntries.Outline outline) {
        if (outline.position() == state.position()) {
            gaps.add(state.position());
            LogEnd end = outline.end();
            boolean isTermBounded = end.term() == TermStart.UNKNOWN && state.isVoteKnown();
            state = state.at(
                    outline.position() + outline.length(), isTermBounded ? new LogEnd(state.term(), end.index()) : end);
            highestPosition = Math.max(highestPosition, state.position());
        }
    }
}
