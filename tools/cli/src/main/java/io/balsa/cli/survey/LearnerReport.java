package io.balsa.cli.survey;

import java.util.Locale;
import org.jspecify.annotations.Nullable;

/**
 * What the promotion of a learner would lose, by its own account. The numbers are -1 if it does not report them.
 *
 * @param lastIndex of its log
 * @param lagEntries committed entries that it knows that it lacks
 * @param lagMs it has every command that was committed longer ago
 * @param isEstimate whether {@code lagMs} is only the age of its last entry by its clock, and no bound
 * @param unappliedEntries committed entries that it has stored, and must apply before it could serve
 * @param applyLagMs how long the oldest of them has waited
 */
public record LearnerReport(
        int id,
        long lastIndex,
        long lagEntries,
        long lagMs,
        boolean isEstimate,
        long unappliedEntries,
        long applyLagMs) {
    /** Whether the node reports a lag, as it does while it is no voter by its own log. */
    static boolean isIn(NodeInfo own) {
        return !own.text("standby_lag_ms").isEmpty();
    }

    static LearnerReport of(int id, @Nullable NodeInfo own) {
        if (own == null || !isIn(own)) {
            return new LearnerReport(id, own == null ? -1 : own.lastIndex(), -1, -1, false, -1, -1);
        }
        return new LearnerReport(
                id,
                own.lastIndex(),
                own.number("standby_lag_entries"),
                own.number("standby_lag_ms"),
                own.text("standby_lag_estimated").equals("yes"),
                own.number("standby_unapplied_entries"),
                own.number("standby_apply_lag_ms"));
    }

    /** The time comes first, because only that is a bound: a learner that is cut off knows of no entry that it lacks. */
    public String describeLoss() {
        if (lagMs < 0) {
            return "-";
        } else if (lastIndex == 0) {
            return "everything";
        }
        String time = String.format(Locale.ROOT, "%s the last %.3f s", isEstimate ? "about" : "at most", lagMs / 1e3);
        return lagEntries <= 0 ? time : time + ", at least " + entries(lagEntries);
    }

    /** What keeps it from serving at once. */
    public String describeBacklog() {
        if (unappliedEntries <= 0) {
            return unappliedEntries < 0 ? "-" : "nothing";
        }
        return String.format(Locale.ROOT, "%s, %.1f s behind", entries(unappliedEntries), applyLagMs / 1e3);
    }

    private static String entries(long count) {
        return count + (count == 1 ? " entry" : " entries");
    }
}
