package io.balsa.cli.survey;

import io.balsa.internal.host.HostValues;
import io.balsa.internal.request.RecentLatency;
import io.balsa.internal.runtime.RecentLoad;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The load of a member in the last one or two seconds. Overload is no fault of a member, and so does not make it unwell.
 *
 * @param utilizationPercent the share of the time that the state machine took; on a host, those of all groups
 * @param refusalsPerSecond for overload. A call counts each time that it is refused
 * @param mostRefusedGroup empty on a node, and on a host that refuses nothing
 * @param timerPercent the part of the utilization that is the timers'
 * @param timersBehindMs how far timers hold back the cluster time; on a host, that of the group that is furthest behind
 * @param commitLatency of the commands that it has answered as leader; on a host, those of all groups
 */
public record LoadReport(
        int id,
        long utilizationPercent,
        long refusalsPerSecond,
        String mostRefusedGroup,
        long timerPercent,
        long timersBehindMs,
        Latency commitLatency) {
    /** A round of timers may hold the time back for less. */
    private static final long BEHIND_MS = 1_000;

    /** A member that refuses calls at a lower utilization is probably held back by something else. */
    private static final int SATURATED_PERCENT = 70;

    /**
     * From a command's arrival at the leader until its answer, in the last 10 to 20 seconds. Without samples, the times are -1.
     *
     * @param samples the commands that were timed, at most one a millisecond
     */
    public record Latency(long samples, long p50Us, long p99Us, long maxUs) {
        static final Latency NONE = new Latency(0, -1, -1, -1);

        private static Latency of(NodeInfo member) {
            long samples = member.number(RecentLatency.SAMPLES);
            return samples == 0
                    ? NONE
                    : new Latency(
                            samples,
                            member.number(RecentLatency.P50),
                            member.number(RecentLatency.P99),
                            member.number(RecentLatency.MAX));
        }
    }

    /** By id. */
    static List<LoadReport> of(Stream<NodeInfo> members) {
        return members
                .filter(member -> member.number("node_id") > 0)
                .map(LoadReport::of)
                // A host that is listed under two addresses answers twice.
                .collect(Collectors.toMap(LoadReport::id, report -> report, (first, _) -> first))
                .values()
                .stream()
                .sorted(Comparator.comparingInt(LoadReport::id))
                .toList();
    }

    private static LoadReport of(NodeInfo member) {
        return new LoadReport(
                (int) member.number("node_id"),
                member.number(RecentLoad.UTILIZATION),
                member.number(RecentLoad.REFUSALS),
                member.text(HostValues.MOST_REFUSED),
                member.number(RecentLoad.TIMER_UTILIZATION),
                member.number(RecentLoad.TIMERS_BEHIND),
                Latency.of(member));
    }

    /**
     * A line with the utilizations, and one for each member that has committed commands, refuses calls, or whose timers are behind. Empty without members.
     *
     * @param noun {@code node} or {@code host}
     */
    public static List<String> lines(List<LoadReport> members, String noun) {
        String utilizations = members.stream()
                .map(member -> noun + " " + member.id + " " + member.utilizationPercent + "%"
                        + (member.timerPercent > 0 ? " (timers " + member.timerPercent + "%)" : ""))
                .collect(Collectors.joining(", "));
        if (utilizations.isEmpty()) {
            return List.of();
        }
        Stream<String> latencies = members.stream()
                .filter(member -> member.commitLatency.samples > 0)
                .map(member -> member.latency(noun));
        Stream<String> refusals =
                members.stream().filter(member -> member.refusalsPerSecond > 0).map(member -> member.refusals(noun));
        Stream<String> timers = members.stream()
                .filter(member -> member.timersBehindMs >= BEHIND_MS)
                .map(member -> member.timers(noun));
        return Stream.of(Stream.of("state machine utilization: " + utilizations), latencies, refusals, timers)
                .flatMap(lines -> lines)
                .toList();
    }

    private String latency(String noun) {
        return String.format(
                Locale.ROOT,
                "commit latency on %s %d: p50 %.3f ms, p99 %.3f ms, max %.3f ms (%d sample%s in the last 10 to 20 s)",
                noun,
                id,
                commitLatency.p50Us / 1e3,
                commitLatency.p99Us / 1e3,
                commitLatency.maxUs / 1e3,
                commitLatency.samples,
                commitLatency.samples == 1 ? "" : "s");
    }

    private String timers(String noun) {
        return String.format(
                Locale.ROOT,
                "timers on %s %d are %.1f s behind, and so is the cluster time. If this lasts, make them fewer or"
                        + " cheaper: see docs/develop/state-machine.md#timers-under-load",
                noun,
                id,
                timersBehindMs / 1e3);
    }

    private String refusals(String noun) {
        return String.format(
                Locale.ROOT,
                "%s %d is refusing calls for overload (%,d/s%s), so callers wait or get BUSY. If this lasts, send less,"
                        + " or %s: see docs/sizing.md#capacity-and-overload",
                noun,
                id,
                refusalsPerSecond,
                mostRefusedGroup.isEmpty() ? "" : ", most in group " + mostRefusedGroup,
                utilizationPercent >= SATURATED_PERCENT
                        ? "make commands and queries cheaper"
                        : "check the processors, disks and network of all members");
    }
}
