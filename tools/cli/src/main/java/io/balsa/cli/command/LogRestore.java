package io.balsa.cli.command;

import io.balsa.internal.divergence.DivergenceMonitor;
import io.balsa.internal.host.restore.HostPoints;
import io.balsa.internal.host.restore.HostRestore;
import io.balsa.internal.replay.Groups;
import io.balsa.internal.restore.RestorePoint;
import io.balsa.internal.restore.RestorePoint.Target;
import io.balsa.journal.backup.BackupDirectory;
import io.balsa.journal.backup.Manifest;
import io.balsa.journal.replay.StoredLog;
import io.balsa.spi.LogSource;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import org.agrona.CloseHelper;
import org.agrona.concurrent.SystemEpochClock;
import org.jspecify.annotations.Nullable;

/** What {@code balsa restore} does with sources that have a log: continuous backups and data directories. */
final class LogRestore implements AutoCloseable {
    static final String OVERDUE_TIMERS =
            "timers that are due by now will fire at the start, because the cluster time then jumps to the present;"
                    + " see docs/backup.md#timers-after-a-restore";

    private final List<Path> paths = new ArrayList<>();
    private final List<LogSource> sources = new ArrayList<>();

    /** When each continuous backup last had everything of all its groups; 0 for never. */
    private final Map<Path, Long> currentAtMs = new LinkedHashMap<>();

    private final PrintWriter out;
    private final PrintWriter err;

    private final boolean isCommitChosen;
    private final boolean allowsDisputed;

    /** @param isCommitChosen whether the user has said how far a data directory's log is committed */
    LogRestore(PrintWriter out, PrintWriter err, boolean isCommitChosen, boolean allowsDisputed) {
        this.allowsDisputed = allowsDisputed;
        this.isCommitChosen = isCommitChosen;
        this.out = out;
        this.err = err;
    }

    void open(Path path) throws IOException {
        if (Files.isRegularFile(path)) {
            throw new UserError(path + " is a file; restore either from backup files or from directories");
        }
        paths.add(path);
        if (BackupDirectory.isOne(path)) {
            // Before the source is opened: a backup that still grows then has at least this much.
            currentAtMs.put(path, Manifest.read(path).currentAtMs());
        }
        sources.add(StoredLog.open(path));
        sources.set(sources.size() - 1, Groups.resolve(sources.getLast()));
        if (sources.size() > 1 && !areOfHosts()) {
            throw new UserError("a node is restored from one path; several paths must all be of hosts");
        }
    }

    boolean areOfHosts() {
        return sources.stream().allMatch(LogSource::isOfHosts);
    }

    void restoreNode(StoppedNode node, Target target, DrillOptions drill) throws IOException {
        Path directory = paths.getFirst();
        if (hasNote(directory, DivergenceMonitor.NOTE)) {
            throw diverged(directory);
        }
        if (hasNote(directory, DivergenceMonitor.DISPUTE_NOTE)) {
            onDispute(directory);
        }
        LogSource source = sources.getFirst();
        long committed = target.committedIndex();
        if (target.equals(target.end()) && committed != Long.MAX_VALUE && committed > source.lastIndex()) {
            throw new UserError(
                    lackOfCommitted(source, committed) + ", or pass --committed all to restore without them");
        }
        RestorePoint point = RestorePoint.of(source, target, this::warn);
        requireCommitted(point);
        drill.check(node, point.head());
        RestoreCommand.restore(node, point, drill);
        warningsOf(point).forEach(this::warn);
        reportNode(out, node, point.index(), point.timeMs());
        reportBehind(point.leftOutCount());
        if (point.snapshotIndex() < point.index()) {
            out.println("it replays the log from index " + (point.snapshotIndex() + 1) + " when it starts");
        }
        out.println("restore every other member with --to-index " + point.index()
                + (point.isKnownCommitted() ? "" : " --committed all") + ", from the same source");
    }

    static List<String> warningsOf(RestorePoint point) {
        List<String> warnings = new ArrayList<>(point.describeGaps());
        if (point.mayHaveTimers()) {
            warnings.add(OVERDUE_TIMERS);
        }
        return warnings;
    }

    static String disputed(Path directory) {
        return "the state in " + directory + BackupCommand.DISPUTED;
    }

    private void onDispute(Path directory) {
        if (!allowsDisputed) {
            throw BackupCommand.disputed("the state in " + directory);
        }
        warn(disputed(directory));
    }

    static String lackOfCommitted(LogSource source, long committedIndex) throws IOException {
        return source.name() + " lacks committed entries: its log ends at index " + source.lastIndex() + ", before "
                + committedIndex + "; use the directory of another member";
    }

    static void reportNode(PrintWriter out, StoppedNode node, long index, long timeMs) {
        out.println("node " + node.config().cluster().nodeId() + " of "
                + node.config().cluster().name() + " begins with the state up to index " + index + " in "
                + node.directory());
        out.println("the cluster time there is " + withAge(timeMs));
    }

    HostPoints pointsOfHosts(Target target, @Nullable String group, Set<String> replaced, boolean skipsMissing)
            throws IOException {
        if (group == null && target.index() != Long.MAX_VALUE) {
            throw new UserError(
                    "each group has its own indexes, so --to-index needs --group; --to-time applies to all");
        }
        if (target.committedIndex() != 0 && target.committedIndex() != Long.MAX_VALUE) {
            throw new UserError("each group has its own indexes, so --committed takes all or known for hosts");
        }
        HostPoints points = new HostPoints(sources, target, group, replaced, this::warn);
        points.all().forEach(this::requireCommitted);
        if (!points.incomplete().isEmpty() && !skipsMissing) {
            throw new UserError("cannot restore to " + target + ":\n  " + String.join("\n  ", points.incomplete())
                    + "\nchoose that time or an earlier one, or pass --skip-missing to restore without these groups");
        }
        points.incomplete().forEach(why -> warn(why + "; it is left out"));
        return points;
    }

    /** A replica that has just moved to a host has no entries yet, and one without a snapshot has none that is known to be committed. */
    void warnOfEmptyGroups(HostPoints points, HostRestore restore) {
        if (points.all().allMatch(point -> point.index() > 0)) {
            return;
        }
        List<String> names = restore.present().stream()
                .map(group -> group.spec().name())
                .filter(name -> points.ofGroup(name) instanceof RestorePoint point && point.index() == 0)
                .toList();
        warn("the groups " + names + " begin empty, because no source has a committed entry of them up to that"
                + " point; check --committed, and pass the directories of all hosts");
    }

    void checkDivergence(HostRestore restore) {
        for (Path path : paths) {
            if (HostBackups.hasNote(path, restore, DivergenceMonitor.NOTE)) {
                throw diverged(path);
            }
            if (HostBackups.hasNote(path, restore, DivergenceMonitor.DISPUTE_NOTE)) {
                onDispute(path);
            }
        }
    }

    void report(HostPoints points, @Nullable String group, long fingerprint) throws IOException {
        RestorePoint ofGroup = group == null ? null : points.ofGroup(group);
        if (ofGroup != null) {
            out.println("group " + group + " has the state up to index " + ofGroup.index() + "; its cluster time is "
                    + withAge(ofGroup.timeMs()));
        }
        out.println("the newest entry of any group has the cluster time " + withAge(points.newestTimeMs()));
        long leftOut = 0;
        for (RestorePoint point : points.all().toList()) {
            leftOut += point.leftOutCount();
        }
        reportBehind(leftOut);
        out.println(
                "every other host must print the fingerprint " + HexFormat.of().toHexDigits(fingerprint)
                        + "; restore them with the same options, from a backup that does not grow meanwhile");
    }

    private void reportBehind(long leftOut) {
        out.println("left out: "
                + (leftOut == 0
                        ? "nothing that the source has"
                        : leftOut + (leftOut == 1 ? " later entry" : " later entries")));
        currentAtMs.forEach((path, atMs) -> out.println(path
                + (atMs == 0
                        ? " had not caught up with the cluster yet"
                        : " was last up to date at " + withAge(atMs))));
    }

    private static String withAge(long timeMs) {
        if (timeMs == 0) {
            return "not set, because no command precedes that point";
        }
        long seconds = Math.floorDiv(SystemEpochClock.INSTANCE.time() - timeMs, 1000);
        String span = Duration.ofSeconds(Math.abs(seconds))
                .toString()
                .substring("PT".length())
                .replaceAll("([HM])(?=\\d)", "$1 ")
                .toLowerCase(Locale.ROOT);
        return Instant.ofEpochMilli(timeMs) + ", " + span + (seconds < 0 ? " ahead of this machine's clock" : " ago");
    }

    private void requireCommitted(RestorePoint point) {
        if (!isCommitChosen && !point.isKnownCommitted()) {
            throw new UserError("a data directory does not record its commit index, and the last entries of its log may"
                    + " never have reached a majority. Pass --committed all to use the log after the newest snapshot,"
                    + " or --committed known to restore no further than that snapshot");
        }
    }

    static boolean hasNote(Path directory, String name) throws IOException {
        Path note = directory.resolve(name);
        return Files.isRegularFile(note) && DivergenceMonitor.isFenceNote(Files.readAllBytes(note));
    }

    private static UserError diverged(Path directory) {
        return new UserError(directory + " has a replica that has diverged from the other members, so its snapshots may"
                + " hold a wrong state; restore from the directory of another member");
    }

    private void warn(String text) {
        err.println("balsa: warning: " + text);
        err.flush();
    }

    @Override
    public void close() {
        CloseHelper.quietCloseAll(sources);
    }
}
