package io.balsa.cli.backup;

import io.balsa.cli.console.Table;
import io.balsa.cli.survey.HostsStatus;
import io.balsa.internal.host.catalogue.Catalogue;
import io.balsa.journal.backup.GroupWriter;
import io.balsa.journal.backup.Manifest;
import io.balsa.spi.TimeStamps;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.stream.Collectors;

/** Describes a continuous backup for an operator. */
public final class BackupText {
    private BackupText() {}

    /** One line: what is durable, and how far that is behind the cluster. */
    static String progress(Manifest durable, long entriesBehind, long nowMs, long lateAfterMs) {
        return position(durable) + "; " + entriesBehind + (entriesBehind == 1 ? " entry" : " entries") + " behind; "
                + completeness(durable, nowMs) + slowest(durable, nowMs - lateAfterMs);
    }

    /** One group without a leader holds back the time of a whole backup of hosts. */
    private static String slowest(Manifest durable, long lateBeforeMs) {
        return durable.groups().stream()
                .filter(group -> durable.isOfHosts() && group.deletedBy() == 0)
                .min(Comparator.comparingLong(Manifest.Group::currentAtMs))
                .filter(group -> group.currentAtMs() != 0 && group.currentAtMs() < lateBeforeMs)
                .map(group -> "; furthest behind: " + nameOf(durable, group))
                .orElse("");
    }

    private static String position(Manifest durable) {
        if (!durable.isOfHosts()) {
            return "durable to index " + (durable.groups().getFirst().next().index() - 1);
        }
        List<Manifest.Group> copied = durable.groups().stream()
                .filter(group -> group.deletedBy() == 0 && !group.ranges().isEmpty())
                .toList();
        return copied.isEmpty() || copied.getLast().id() != Catalogue.GROUP_ID
                ? "durable: nothing yet"
                : "durable: the catalogue and " + HostsStatus.count(copied.size() - 1, "group");
    }

    /** Up to when the backup has everything. */
    public static String completeness(Manifest durable, long nowMs) {
        long atMs = durable.currentAtMs();
        return atMs == 0
                ? "has not caught up yet"
                : String.format(
                        Locale.ROOT,
                        "complete as of %s, %.1f s ago",
                        Instant.ofEpochMilli(atMs),
                        Math.max(0, nowMs - atMs) / 1000.0);
    }

    /** The time of the whole backup does not cover a group's last writes before its deletion. */
    static String deleted(Manifest.Group group) {
        long atMs = Math.max(group.currentAtMs(), TimeStamps.millis(group.next().timeMs()));
        return "group " + group.name() + " was deleted; "
                + (group.ranges().isEmpty()
                        ? "nothing of it was copied"
                        : "it can be restored up to " + Instant.ofEpochMilli(atMs));
    }

    /** What is left of a log that has lost files. */
    static String loss(Manifest durable, GroupWriter group) {
        String left = group.intactRanges().stream()
                .map(range -> range.firstIndex() + " to " + range.lastIndex())
                .collect(Collectors.joining(" and "));
        return "files of " + nameOf(durable, group.durable()) + " are missing or damaged, and "
                + (left.isEmpty() ? "nothing" : "only the indexes " + left) + " can be restored"
                + (!group.isBroken()
                        ? ""
                        : group.isDeleted()
                                ? "; put them back, and start the backup again"
                                : "; the backup copies what the cluster still has");
    }

    /** A table of the indexes and cluster times that can be restored. */
    public static String ranges(Manifest durable) {
        Table table = new Table("log", "from index", "from time", "to index", "to time");
        for (Manifest.Group group : durable.groups()) {
            String name = nameOf(durable, group);
            if (group.ranges().isEmpty()) {
                table.row(name, "-", "-", "-", "-");
            }
            for (Manifest.Range range : group.ranges()) {
                table.row(
                        name,
                        range.firstIndex(),
                        timeOrDash(range.firstTime()),
                        range.lastIndex(),
                        timeOrDash(range.lastTime()));
            }
        }
        return table.toString().stripTrailing()
                + durable.groups().stream()
                        .filter(group -> group.deletedBy() != 0)
                        .map(group -> "\n" + deleted(group))
                        .collect(Collectors.joining());
    }

    private static String nameOf(Manifest durable, Manifest.Group group) {
        if (!durable.isOfHosts()) {
            return durable.cluster();
        }
        return group.id() == Catalogue.GROUP_ID
                ? "(catalogue)"
                : group.name() + (group.deletedBy() == 0 ? "" : " (deleted)");
    }

    /** The first entries of a log may have no time. */
    private static String timeOrDash(long stamp) {
        return stamp == 0 ? "-" : time(stamp).toString();
    }

    /** Of a time stamp. */
    public static Instant time(long stamp) {
        return Instant.ofEpochMilli(TimeStamps.millis(stamp));
    }
}
