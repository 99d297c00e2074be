package io.balsa.server.survey;

import org.jspecify.annotations.Nullable;

/**
 * What the promotion of a learner would lose, by its own account. The numbers are -1 if it does not report them.
 *
 * @param lastIndex of its log
 * @param lagEntries committed entries that it knows that it lacks
 * @param lagMs it has every command that was committed longer ago
 * @param isEstimate whether {@code lagMs} is only the age of its last entry by its clock, and no bound
 */
public record LearnerReport(int id, long lastIndex, long lagEntries, long lagMs, boolean isEstimate) {
    /** Whether the node reports a lag, as it does while it is no voter by its own log. */
    static boolean isIn(NodeInfo own) {
        return !own.text("standby_lag_ms").isEmpty();
    }

    static LearnerReport of(int id, @Nullable NodeInfo own) {
        if (own == null || !isIn(own)) {
            return new LearnerReport(id, own == null ? -1 : own.lastIndex(), -1, -1, false);
        }
        return new LearnerReport(
                id,
                own.lastIndex(),
                own.number("standby_lag_entries"),
                own.number("standby_lag_ms"),
                own.text("standby_lag_estimated").equals("yes"));
    }
}
