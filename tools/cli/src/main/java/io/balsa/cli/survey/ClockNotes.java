package io.balsa.cli.survey;

import io.balsa.internal.runtime.ClockAdvice;
import java.util.StringJoiner;

/** What a member says of its clock and of the cluster time, as a note of {@code status}. */
public final class ClockNotes {

    private ClockNotes() {}

    /** Empty when nothing is wrong. */
    public static String of(NodeInfo member) {
        StringJoiner notes = new StringJoiner("; ");
        long skewMs = member.number("clock_skew_ms");
        if (skewMs != 0) {
            notes.add("its clock is " + ClockAdvice.skew(skewMs) + " the others' and is not used: set it");
        }
        long aheadMs = clusterTimeAheadMs(member);
        if (aheadMs > 0) {
            notes.add("the cluster time is " + ClockAdvice.span(aheadMs)
                    + " ahead of the clocks, so no key expires: if the clocks are right, run balsa time reset");
        }
        return notes.toString();
    }

    /** Only the leader knows the majority's clock. */
    static long clusterTimeAheadMs(NodeInfo member) {
        return member.isLeader() ? member.number("cluster_time_ahead_ms") : 0;
    }
}
