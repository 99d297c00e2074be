package io.balsa.internal.divergence;

import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * A difference that no majority has decided. It is kept in a note, because the checks that showed it are lost after a minute or a restart,
 * and later results may be equal although the states are not.
 */
final class Dispute {
    static final String NOTE = "disputed";

    private static final String FROM = "from-index";
    private static final String TO = "to-index";
    private static final String MEMBERS = "members";

    final Fence.Range range;

    /** Whether a majority agrees on a state that this replica is too far behind to compare with. That may replace its own. */
    boolean isSuperseded;

    boolean hasLoggedWithholding;
    boolean hasLoggedRefusal;

    private final Note note;
    /** The members that differ from this replica, ascending. */
    private int[] opponents;

    Dispute(Note note, Fence.Range range, int... opponents) {
        this.note = note;
        this.range = range;
        this.opponents = opponents;
    }

    /** The dispute of an earlier run; null for none. A damaged note counts as a dispute with all {@code others}. */
    static @Nullable Dispute read(Note note, long appliedIndex, IntStream others) {
        Map<String, String> lines = note.read();
        if (lines == null) {
            return withAll(note, appliedIndex, others);
        }
        try {
            if (lines.isEmpty()) {
                return null;
            }
            Fence.Range range = new Fence.Range(Long.parseLong(lines.get(FROM)), Long.parseLong(lines.get(TO)));
            String[] members = lines.getOrDefault(MEMBERS, "").split(",", -1);
            return new Dispute(
                    note,
                    range,
                    Arrays.stream(members).mapToInt(Integer::parseInt).toArray());
        } catch (NumberFormatException damaged) {
            return withAll(note, appliedIndex, others);
        }
    }

    private static Dispute withAll(Note note, long appliedIndex, IntStream others) {
        return new Dispute(
                note,
                new Fence.Range(1, Math.max(1, appliedIndex)),
                others.sorted().toArray());
    }

    boolean isOpen() {
        return opponents.length > 0;
    }

    boolean isWith(int member) {
        return Arrays.binarySearch(opponents, member) >= 0;
    }

    /** Adds the members whose difference is undecided, and removes those whose difference is over. */
    void update(Votes votes) {
        IntStream remaining = votes.isBacked(range.to(), this::isWith)
                ? IntStream.empty()
                : IntStream.of(opponents).filter(member -> !votes.isReconciled(member, range.to()));
        setOpponents(IntStream.concat(remaining, votes.undecidedMembers()));
    }

    /** That member has lost the state that differed. */
    void remove(int member) {
        setOpponents(IntStream.of(opponents).filter(opponent -> opponent != member));
    }

    void close() {
        setOpponents(IntStream.empty());
    }

    /** The lowest index that an opponent may still need to go on with its own state. */
    long neededFrom(Votes votes) {
        long neededFrom = Long.MAX_VALUE;
        for (int member : opponents) {
            neededFrom = Math.min(neededFrom, Math.max(range.to(), votes.reportedIndex(member)) + 1);
        }
        return neededFrom;
    }

    /** The ids, separated by commas. */
    String opponents() {
        return IntStream.of(opponents).mapToObj(Integer::toString).collect(Collectors.joining(","));
    }

    private void setOpponents(IntStream members) {
        int[] next = members.distinct().sorted().toArray();
        if (Arrays.equals(next, opponents)) {
            return;
        }
        opponents = next;
        Map<String, String> lines = new LinkedHashMap<>();
        if (isOpen()) {
            lines.put(FROM, Long.toString(range.from()));
            lines.put(TO, Long.toString(range.to()));
            lines.put(MEMBERS, opponents());
        }
        note.write(lines);
    }
}
