package io.balsa.journal;

import io.balsa.spi.JournalRepair.Range;
import io.balsa.spi.JournalRepair.TermStart;
import io.balsa.spi.LogEnd;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.LongPredicate;
import org.jspecify.annotations.Nullable;

/** Where the intact entries of damaged segments and of patches lie, by term and index. One thread. */
final class Salvage {
    private static final Comparator<Piece> ORDER = Comparator.comparingLong(Piece::first)
            .thenComparingLong(Piece::segment)
            .thenComparingInt(Piece::offset);

    private final TreeMap<Long, NavigableSet<Piece>> terms = new TreeMap<>();

    /**
     * Consecutive entries of one term in consecutive records.
     *
     * @param offset     of the record that holds the first
     * @param termBefore see {@link TermStart#termBefore}
     */
    record Piece(long segment, Salt salt, int offset, long first, long last, long term, long termBefore) {
        Piece upTo(long index) {
            return new Piece(segment, salt, offset, first, index, term, termBefore);
        }
    }

    /** The number of entries in those pieces. */
    static long count(List<Piece> pieces) {
        return pieces.stream()
                .mapToLong(piece -> piece.last() - piece.first() + 1)
                .sum();
    }

    void add(Piece piece) {
        terms.computeIfAbsent(piece.term(), term -> new TreeSet<>(ORDER)).add(piece);
    }

    void removeSegments(LongPredicate which) {
        terms.values().forEach(pieces -> pieces.removeIf(piece -> which.test(piece.segment())));
        terms.values().removeIf(NavigableSet::isEmpty);
    }

    /** The segments below the result hold no intact entry from that index on. One that yielded nothing counts only if a later one does. */
    long lowestSegmentFor(long index) {
        List<Piece> pieces =
                terms.values().stream().flatMap(NavigableSet::stream).toList();
        long needed = pieces.stream()
                .filter(piece -> piece.last() >= index)
                .mapToLong(Piece::segment)
                .min()
                .orElse(Long.MAX_VALUE);
        return pieces.stream()
                        .mapToLong(Piece::segment)
                        .filter(segment -> segment < needed)
                        .max()
                        .orElse(-1)
                + 1;
    }

    /** A piece that holds that entry, or null. */
    @Nullable
    Piece find(long index, long term) {
        NavigableSet<Piece> pieces = terms.get(term);
        if (pieces != null) {
            Piece bound = new Piece(Long.MAX_VALUE, Salt.NONE, 0, index, index, term, 0);
            for (Piece piece : pieces.headSet(bound, true).descendingSet()) {
                if (piece.last() >= index) {
                    return piece;
                }
            }
        }
        return null;
    }

    @Nullable
    TermStart startOf(long term) {
        TermStart start = null;
        for (Piece piece : terms.getOrDefault(term, new TreeSet<>(ORDER))) {
            if (start != null && piece.first() > start.index()) {
                break;
            }
            start = TermStart.best(start, new TermStart(piece.first(), piece.termBefore()));
        }
        return start;
    }

    LogEnd endBefore(long term) {
        Map.Entry<Long, NavigableSet<Piece>> earlier = terms.lowerEntry(term);
        if (earlier == null) {
            return LogEnd.EMPTY;
        }
        long last = earlier.getValue().stream().mapToLong(Piece::last).max().orElseThrow();
        return new LogEnd(earlier.getKey(), last);
    }

    /** Not merged. */
    List<Range> held(long term) {
        return held(term, 0);
    }

    /** The same, without the segments below that one. */
    List<Range> held(long term, long firstSegment) {
        return terms.getOrDefault(term, new TreeSet<>(ORDER)).stream()
                .filter(piece -> piece.segment() >= firstSegment)
                .map(piece -> new Range(piece.first(), piece.last(), term))
                .toList();
    }
}
