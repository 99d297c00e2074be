package io.balsa.internal.repair;

import io.balsa.internal.core.LogRepair;
import io.balsa.spi.JournalRepair.Range;
import io.balsa.spi.JournalRepair.TermStart;
import io.balsa.spi.LogEnd;
import java.util.ArrayList;
import java.util.List;
import java.util.function.LongUnaryOperator;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The entries between a log and its floor (Rule 51). All logs agree on where a term starts and on the term before it, so the plan goes back
 * from the floor, term by term, until it meets the log. Where nobody knows the start of a term, it goes on from the best earlier entry, so
 * that the node gets as much of the log as there is.
 */
final class RebuildPlan {
    private final List<Range> runs = new ArrayList<>();
    private final List<Range> unlinked = new ArrayList<>();
    private final List<Long> openTerms = new ArrayList<>();
    /** The run that follows the log, if it is known to. */
    private @Nullable Range next;

    private long termBefore;

    /** @param lastIndexOf as {@link LogRepair#lastIndexOf} */
    RebuildPlan(LogEnd floor, LongUnaryOperator lastIndexOf, Inventories known) {
        LogEnd end = floor;
        if (floor.index() == LogEnd.UNKNOWN) {
            openTerms.add(floor.term() + 1);
            end = known.endBefore(floor.term() + 1);
        }
        while (lastIndexOf.applyAsLong(end.term()) < 0) {
            if (end.term() == 0) {
                // The floor conflicts with the snapshot. It was never committed, and a leader will replace it.
                next = null;
                return;
            }
            end = stepBack(end, known);
        }
        long own = lastIndexOf.applyAsLong(end.term());
        if (own < end.index()) {
            add(new Range(own + 1, end.index(), end.term()));
        }
        termBefore = end.term();
    }

    private LogEnd stepBack(LogEnd end, Inventories known) {
        TermStart start = known.startOf(end.term());
        long last = end.index();
        if (start != null && start.index() <= last) {
            add(new Range(start.index(), last, end.term()));
            last = start.index() - 1;
            if (start.termBefore() != TermStart.UNKNOWN) {
                return new LogEnd(start.termBefore(), last);
            }
        }
        next = null;
        openTerms.add(end.term());
        LogEnd earlier = known.endBefore(end.term());
        if (earlier.index() < last) {
            unlinked.addFirst(new Range(earlier.index() + 1, last, end.term()));
        }
        return new LogEnd(earlier.term(), Math.min(last, earlier.index()));
    }

    private void add(Range run) {
        runs.addFirst(run);
        next = run;
    }

    /** The entries to restore next; null if there are none. Only a plan that is certain replaces entries of the log. */
    @Nullable
    Range next(long lastIndex) {
        return next != null && (openTerms.isEmpty() || next.first() > lastIndex) ? next : null;
    }

    /** The term of the entry that {@link #next} follows. */
    long termBefore() {
        return termBefore;
    }

    /** The entries that the log lacks and whose terms are known, ascending. */
    List<Range> runs() {
        return runs;
    }

    /** The lowest index of those runs and of the unlinked entries; {@link Long#MAX_VALUE} if there are none. */
    long firstLacking() {
        return Stream.concat(runs.stream(), unlinked.stream())
                .mapToLong(Range::first)
                .min()
                .orElse(Long.MAX_VALUE);
    }

    /** Indexes of which nobody knows the term, each with the highest that it can be. */
    List<Range> unlinked() {
        return unlinked;
    }

    /** Terms about whose start or predecessors other members may know more. */
    List<Long> openTerms() {
        return openTerms;
    }
}
