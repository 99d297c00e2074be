package io.balsa.cli.survey;

import io.balsa.internal.runtime.ClockAdvice;
import java.util.StringJoiner;
import org.jspecify.annotations.Nullable;

/** What a member says of its clock and of the cluster time, as a note of {@code status}. */
public final class ClockNotes {
    private static final String AHEAD = "cluster_time_ahead_ms";

    private ClockNotes() {}

    /** Empty when nothing is wrong. */
    public static String of(NodeInfo member, @Nullable NodeInfo leader) {
        StringJoiner notes = new StringJoiner("; ");
        long skewMs = member.number("clock_skew_ms");
        if (skewMs != 0) {
            notes.add("its clock is " + ClockAdvice.skew(skewMs) + " the others' and is not used: set it");
        }
        long aheadMs = clusterTimeAheadMs(member, leader);
        if (aheadMs > 0) {
            notes.add("the cluster time is " + ClockAdvice.span(aheadMs)
                    + " ahead of the clocks, so no key expires: if the clocks are right, run balsa time reset");
        }
        return notes.toString();
    }

    /** The leader knows the majority's clock, so followers count only under a leader of an earlier release, which says nothing. */
    static long clusterTimeAheadMs(NodeInfo member, @Nullable NodeInfo leader) {
        boolean counts =
                member.isLeader() || (leader != null && leader.text(AHEAD).isEmpty());
        return counts ? member.number(AHEAD) : 0;
    }
}
