package io.balsa.cli.command;

import io.balsa.cli.survey.ClusterReport;
import io.balsa.cli.survey.MemberReport;
import java.util.HashMap;
import java.util.Map;

/** How fast nodes apply entries, or hosts take commands, from one report to the next. One thread. */
final class Rates {
    static final long UNKNOWN = -1;

    private final Map<Integer, Long> perSecond = new HashMap<>();
    private Map<Integer, Long> before = Map.of();
    private long beforeNs;

    /** Takes the next report. */
    void note(ClusterReport report, long nowNs) {
        Map<Integer, Long> indexes = new HashMap<>();
        report.members().stream()
                .filter(member -> member.appliedIndex() >= 0)
                .forEach(member -> indexes.put(member.id(), member.appliedIndex()));
        note(indexes, nowNs);
    }

    /** @param counts by the id of each member that answered */
    void note(Map<Integer, Long> counts, long nowNs) {
        double seconds = (nowNs - beforeNs) / 1e9;
        perSecond.clear();
        counts.forEach((id, count) -> {
            Long earlier = before.get(id);
            if (earlier != null) {
                // A member that was restarted counts anew.
                perSecond.put(id, Math.round(Math.max(0, count - earlier) / seconds));
            }
        });
        before = counts;
        beforeNs = nowNs;
    }

    /** Entries a second between the last two reports; {@link #UNKNOWN} unless the member answered both times. */
    long of(MemberReport member) {
        return of(member.id());
    }

    long of(int id) {
        return perSecond.getOrDefault(id, UNKNOWN);
    }
}
