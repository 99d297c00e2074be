package io.balsa.internal.repair;

import io.balsa.spi.JournalRepair.Range;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Collectors;

/**
 * Why a repair makes no progress.
 *
 * @param missing   entries of which no copy is known, ascending and merged
 * @param silent    members that have not said what they have
 * @param obstacle  what keeps the node waiting if no entry is missing
 */
record Shortage(List<Range> missing, List<Integer> silent, Obstacle obstacle) {
    enum Obstacle {
        NO_LEADER("it needs a leader to bring it up to date"),
        END_LOST("the end of its log is lost, so it votes only after a leader has brought it up to date"),
        DISK_FULL("its disk has no room for the entries; free some space"),
        ONLY_IN_SNAPSHOTS("the entries are only in snapshots, and it cannot purge them from its log yet");

        private final String text;

        Obstacle(String text) {
            this.text = text;
        }
    }

    Shortage {
        missing = merged(missing);
    }

    private static List<Range> merged(List<Range> ranges) {
        List<Range> merged = new ArrayList<>();
        for (Range range :
                ranges.stream().sorted(Comparator.comparingLong(Range::first)).toList()) {
            boolean joins = !merged.isEmpty() && merged.getLast().last() + 1 >= range.first();
            Range before = joins ? merged.removeLast() : range;
            merged.add(new Range(before.first(), Math.max(before.last(), range.last()), 0));
        }
        return merged;
    }

    /** How many entries are gone for certain. */
    long lost() {
        return silent.isEmpty()
                ? missing.stream()
                        .mapToLong(range -> range.last() - range.first() + 1)
                        .sum()
                : 0;
    }

    String describe() {
        String entries = "entries "
                + missing.stream()
                        .map(range -> range.first() + " to " + range.last())
                        .collect(Collectors.joining(", "));
        if (lost() > 0) {
            return entries + " are gone: no member has an intact copy of them";
        }
        String waiting = silent.isEmpty() ? "" : "; start the members " + silent + ", which have not answered";
        if (!missing.isEmpty()) {
            return "it has found no intact copy of the " + entries + waiting;
        }
        return obstacle.text + waiting;
    }
}
