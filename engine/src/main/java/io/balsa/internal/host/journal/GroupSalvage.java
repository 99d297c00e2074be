package io.balsa.internal.host.journal;

import io.balsa.spi.EntryFrame;
import io.balsa.spi.JournalRepair.Range;
import io.balsa.spi.JournalRepair.TermStart;
import io.balsa.spi.LogEnd;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** Where the intact entries of a group's damaged log lie, by term and index. It includes entries that were truncated or purged. */
final class GroupSalvage {
    private final List<Piece> pieces = new ArrayList<>();
    private final Map<Long, TermStart> starts = new TreeMap<>();
    // Appends and copies interleave, so each has a piece that its next entry may continue.
    private @Nullable Piece appended;
    private @Nullable Piece copied;

    /** Consecutive entries of one term that lie in order between two locations. */
    static final class Piece {
        private final long term;
        private final long first;
        private final long start;
        private long last;
        private long end;
        private long hintIndex = Long.MAX_VALUE;
        private long hint;

        private Piece(long term, long first, long last, long start, long end) {
            this.term = term;
            this.first = first;
            this.last = last;
            this.start = start;
            this.end = end;
        }

        long last() {
            return last;
        }

        long end() {
            return end;
        }

        /** A location before which that entry does not lie. */
        long startOf(long index) {
            return index >= hintIndex ? hint : start;
        }

        void addHint(long index, long location) {
            hintIndex = index;
            hint = location;
        }

        private Range range() {
            return new Range(first, last, term);
        }
    }

    /** Adds an entry of the current record. */
    void add(Records record, EntryFrame entry, long termBefore) {
        boolean isCopy = record.type() == Records.COPY;
        Piece piece = isCopy ? copied : appended;
        if (piece != null && piece.term == entry.term() && piece.last + 1 == entry.index()) {
            piece.last = entry.lastIndex();
            piece.end = record.location();
            return;
        }
        piece = new Piece(entry.term(), entry.index(), entry.lastIndex(), record.location(), record.location());
        pieces.add(piece);
        copied = isCopy ? piece : copied;
        appended = isCopy ? appended : piece;
        long before = entry.index() == 1 ? 0 : termBefore == entry.term() ? TermStart.UNKNOWN : termBefore;
        addStart(entry.term(), new TermStart(entry.index(), before));
    }

    void addStart(long term, TermStart start) {
        starts.merge(term, start, TermStart::best);
    }

    /** The log was truncated to nothing. Its entries may belong to another history, in which index and term mean other entries. */
    void clear() {
        pieces.clear();
        starts.clear();
        appended = null;
        copied = null;
    }

    /** These entries of a piece have been damaged since. */
    void remove(Piece piece, Range lost) {
        if (pieces.remove(piece)) {
            for (Range rest : piece.range().without(List.of(lost))) {
                pieces.add(new Piece(piece.term, rest.first(), rest.last(), piece.start, piece.end));
            }
        }
    }

    @Nullable
    Piece find(long index, long term) {
        return pieces.reversed().stream()
                .filter(piece -> piece.term == term && piece.range().contains(index))
                .findFirst()
                .orElse(null);
    }

    @Nullable
    TermStart startOf(long term) {
        return starts.get(term);
    }

    LogEnd endBefore(long term) {
        return pieces.stream()
                .filter(piece -> piece.term < term)
                .map(piece -> new LogEnd(piece.term, piece.last))
                .reduce(LogEnd.EMPTY, LogEnd::max);
    }

    /** Not merged. */
    List<Range> held(long term) {
        return pieces.stream()
                .filter(piece -> piece.term == term)
                .map(Piece::range)
                .toList();
    }

    /** {@link Long#MAX_VALUE} if there is no entry. */
    long oldestBlock() {
        return pieces.stream().mapToLong(piece -> Records.blockOf(piece.start)).reduce(Long.MAX_VALUE, Math::min);
    }
}
