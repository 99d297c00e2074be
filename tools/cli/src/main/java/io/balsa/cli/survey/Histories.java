package io.balsa.cli.survey;

import io.balsa.internal.membership.HistoryId;
import io.balsa.internal.membership.Timeline;
import io.balsa.internal.membership.Timeline.Order;
import io.balsa.internal.wire.StatusFrames;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;

/** The histories that the nodes or hosts of a cluster report: their own, and others that they have heard of. */
public final class Histories {
    private final List<Found> found = new ArrayList<>();

    /** @param remark how it is known, if none of its nodes has answered */
    private record Found(Timeline timeline, Set<Long> nodes, String remark) {}

    Histories(Collection<NodeInfo> answers) {
        // A node that has not learned the name of its history must not stand for it.
        List<NodeInfo> named = answers.stream()
                .filter(Histories::hasHistory)
                .sorted(Comparator.comparingInt(
                                (NodeInfo info) -> -timelineOf(info).forks().size())
                        .thenComparing(
                                info -> !HistoryId.isNamed(timelineOf(info).origin()))
                        .thenComparingLong(info -> -info.term())
                        .thenComparingLong(info -> info.number("node_id")))
                .toList();
        named.forEach(info -> add(timelineOf(info), info.number("node_id"), ""));
        for (NodeInfo info : named) {
            String other = info.text(StatusFrames.OTHER_HISTORY);
            if (!other.isEmpty()) {
                String remark = ", heard " + info.number(StatusFrames.OTHER_HISTORY_AGE) / 1000 + " s ago";
                add(Timeline.decode(other), info.number(StatusFrames.OTHER_HISTORY_NODE), remark);
            }
        }
    }

    private static boolean hasHistory(NodeInfo info) {
        return info.lastIndex() > 0 && !HistoryId.isTentative(timelineOf(info).origin());
    }

    public static Timeline timelineOf(NodeInfo info) {
        return Timeline.decode(info.text(StatusFrames.HISTORY));
    }

    private void add(Timeline timeline, long node, String remark) {
        for (Found known : found) {
            if (known.timeline().compare(timeline) == Order.SAME) {
                known.nodes().add(node);
                return;
            }
        }
        found.add(new Found(timeline, new TreeSet<>(Set.of(node)), remark));
    }

    /** Whether that node's history is older than that of another which has answered. */
    static boolean isReplaced(NodeInfo info, Collection<NodeInfo> answers) {
        return hasHistory(info)
                && answers.stream()
                        .filter(Histories::hasHistory)
                        .anyMatch(other -> timelineOf(info).compare(timelineOf(other)) == Order.OLDER);
    }

    boolean areSeveral() {
        return found.size() > 1;
    }

    /** The summary of a status, preceded by the names of the histories if there are several. */
    String qualify(String summary) {
        if (!areSeveral()) {
            return summary;
        }
        String names = found.stream().map(one -> one.timeline().text()).collect(Collectors.joining(" and "));
        return (found.size() == 2 ? "two" : Integer.toString(found.size())) + " histories: " + names + "; " + summary;
    }

    /** A sentence for each, and advice if there are several. Empty if the only history has no name. */
    List<String> lines() {
        if (!areSeveral()) {
            return found.stream()
                    .filter(one -> HistoryId.isNamed(one.timeline().origin()))
                    .map(one -> "history " + one.timeline().describe())
                    .toList();
        }
        List<String> lines = new ArrayList<>();
        for (Found one : found) {
            boolean isOlder = found.stream().anyMatch(other -> one.timeline().compare(other.timeline()) == Order.OLDER);
            lines.add((isOlder ? "older history " : "history ") + one.timeline().describe() + ": nodes " + one.nodes()
                    + one.remark());
        }
        lines.add("only one history may serve; see \"Two histories\" in docs/recovery.md");
        return lines;
    }
}
