package io.balsa.spi;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.function.Consumer;
import org.agrona.DirectBuffer;
import org.jspecify.annotations.Nullable;

/**
 * What the engine needs from a journal to repair it, and to help other members repair theirs. Index and term identify an entry, so any intact
 * copy will do: one in the log, in a damaged segment, or one that was truncated. Loop thread. Only {@link #isBusy} is called in every turn.
 *
 * @hidden Internal, not part of the API.
 */
public interface JournalRepair {
    /** The note in which a host keeps the votes of its groups a second time. Without it, a host's damaged journal is refused. */
    String HOST_VOTES = "votes";

    /**
     * Consecutive entries of one term.
     *
     * @hidden Internal, not part of the API.
     */
    record Range(long first, long last, long term) {
        /** Of valid frames that have one term. */
        public static Range of(DirectBuffer frames, int offset, int length) {
            EntryFrame entry = new EntryFrame();
            long first = entry.wrap(frames, offset).index();
            for (int at = offset; at < offset + length; ) {
                at += entry.wrap(frames, at).frameLength();
            }
            return new Range(first, entry.lastIndex(), entry.term());
        }

        /** Only the first entry. */
        public Range head() {
            return new Range(first, first, term);
        }

        public boolean contains(long index) {
            return first <= index && index <= last;
        }

        /** The parts that none of those ranges covers, whatever their terms, ascending. */
        public List<Range> without(List<Range> others) {
            List<Range> rest = new ArrayList<>();
            long next = first;
            for (Range other : others.stream()
                    .sorted(Comparator.comparingLong(Range::first))
                    .toList()) {
                if (other.first > next && next <= last && other.first <= other.last) {
                    rest.add(new Range(next, Math.min(last, other.first - 1), term));
                }
                next = other.first <= other.last ? Math.max(next, other.last + 1) : next;
            }
            if (next <= last) {
                rest.add(new Range(next, last, term));
            }
            return rest;
        }
    }

    /**
     * The lowest index that is known to have some term.
     *
     * @param termBefore of the entry before it, if the term is known to start here; else {@link #UNKNOWN}
     * @hidden Internal, not part of the API.
     */
    record TermStart(long index, long termBefore) {
        public static final long UNKNOWN = -1;

        /** Whichever says more. */
        public static @Nullable TermStart best(@Nullable TermStart one, @Nullable TermStart other) {
            if (one == null || other == null) {
                return one == null ? other : one;
            }
            return one.index < other.index || one.index == other.index && one.termBefore != UNKNOWN ? one : other;
        }
    }

    /** Whether the counts or the holes may have changed since the last call, or a repair is under way. */
    boolean isBusy();

    /** Damaged places found since the journal was opened. */
    long found();

    /** How many of them no longer matter. */
    long repaired();

    /** Null if no entry of that term is known. */
    @Nullable
    TermStart startOf(long term);

    /** The most up-to-date entry that is known of any earlier term. */
    LogEnd endBefore(long term);

    /** Whether there is an intact copy of that entry, as far as is known. */
    boolean has(long index, long term);

    /** The intact entries of a term from an index on, ascending and merged. */
    List<Range> held(long term, long fromIndex);

    /**
     * Reads consecutive entries of one term, at least one and otherwise at most {@code maxBytes}.
     *
     * @param onRead gets the frames from {@link Journal#poll}, and may keep them; an empty buffer if there is no intact copy
     */
    void read(Range wanted, int maxBytes, Consumer<DirectBuffer> onRead);

    /**
     * Entries of which the log has no intact copy, ascending. Reads of them wait until they are patched, truncated or purged, unless the old
     * segments of a rebuild still have them. In the journal beneath a host's groups, a read of a hole ends at once, with length 0 and the last
     * index of the hole.
     */
    List<Range> holes();

    /** Purging the log up to this index removes all holes. */
    long damagedUpTo();

    /** Whether a read with that token waits for a hole. */
    boolean isWaiting(long token);

    /** Whether any read waits for a hole. */
    boolean isAnyWaiting();

    /** Stores a copy of verified entries that belong in a hole. Returns the position after the write. */
    long patch(DirectBuffer frames, int offset, int length);

    /** The log need not reach {@link Recovered#floor}, but only this end. */
    void lowerFloor(LogEnd floor);
}
