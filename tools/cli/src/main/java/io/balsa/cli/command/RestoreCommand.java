package io.balsa.cli.command;

import io.balsa.cli.console.StillBusy;
import io.balsa.config.BalsaConfig;
import io.balsa.internal.host.restore.HostPoints;
import io.balsa.internal.host.restore.HostRestore;
import io.balsa.internal.restore.KeptLog;
import io.balsa.internal.restore.RestorePoint;
import io.balsa.internal.restore.RestorePoint.Target;
import io.balsa.journal.chronicle.NewDirectory;
import io.balsa.journal.errors.FileErrors;
import io.balsa.journal.snapshot.HostBackupFile;
import io.balsa.journal.snapshot.SnapshotCopies;
import io.balsa.journal.snapshot.SnapshotSource;
import io.balsa.spi.Journal;
import io.balsa.spi.JournalException;
import io.balsa.spi.LogSource;
import io.balsa.spi.SnapshotHead;
import io.balsa.spi.TimeStamps;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import org.agrona.concurrent.SystemEpochClock;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.ExitCode;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** {@code balsa restore}: makes the data directory of a node or host of a new cluster from a backup. */
@Command(
        name = "restore",
        description = {
            "Makes the data directory of a new node or host from a backup, or from a stopped member's data directory.",
            "Run it with the same paths and the same point for every member, then start them.",
            "A host takes several paths, and uses the one that has most of each group."
        },
        mixinStandardHelpOptions = true)
final class RestoreCommand implements Callable<Integer> {
    private static final String ON_A_NODE = "on a node, which has no groups";

    @Spec
    private CommandSpec spec = CommandSpec.create();

    @Parameters(
            paramLabel = "PATH",
            arity = "1..*",
            description = "A backup file, a continuous backup, or the data directory of a stopped member.")
    private List<Path> paths = new ArrayList<>();

    @Mixin
    private StopPoint stop = new StopPoint();

    @Option(
            names = "--committed",
            paramLabel = "all|known|INDEX",
            description = "How far the log of a data directory is committed, which it does not record: the whole log,"
                    + " only as far as its newest snapshot, or up to an index.")
    private @Nullable String committed;

    @Option(
            names = "--group",
            paramLabel = "NAME",
            description =
                    "For hosts: stop only this group at --to-index or --to-time, and restore the others whole. It may"
                            + " have been deleted since.")
    private @Nullable String group;

    @Option(
            names = "--replace",
            paramLabel = "GROUP=FILE",
            description = "For hosts: take a group's state from a backup file with one snapshot, such as balsa replay"
                    + " --write-backup writes. Repeatable.")
    private Map<String, Path> replacements = new LinkedHashMap<>();

    @Option(names = "--skip-missing", description = "Restore a host without the groups that no backup has.")
    private boolean skipsMissing;

    @Option(
            names = BackupCommand.ALLOW_DISPUTED,
            description = "Restore from a data directory whose state is in a dispute, and may be the wrong one.")
    private boolean allowsDisputed;

    @Mixin
    private DrillOptions drill = new DrillOptions();

    @Option(names = "--config", required = true, paramLabel = "FILE", description = "The node's configuration (HOCON).")
    private Path configuration = Path.of("");

    @Override
    public Integer call() {
        Target target = new Target(stop.index(), stop.timeMs(), committedIndex());
        StoppedNode node = StoppedNode.of(configuration);
        requireVacant(node);
        if (group != null && (!stop.isGiven() || replacements.containsKey(group))) {
            throw new UserError("--group needs --to-index or --to-time, and a group that --replace does not name");
        }
        String echo = stop.echo();
        if (echo != null) {
            spec.commandLine().getOut().println(echo);
        }
        try (StillBusy busy = new StillBusy(spec.commandLine().getErr(), "copying")) {
            if (paths.stream().anyMatch(Files::isDirectory)) {
                restoreFromLogs(node, target);
            } else {
                restoreFromFiles(node);
            }
            return ExitCode.OK;
        } catch (IOException | JournalException | IllegalArgumentException e) {
            throw new UserError(FileErrors.describe(e), e);
        }
    }

    /** Without the option the point is looked for in the whole log, and refused unless it is known to be committed. */
    private long committedIndex() {
        if (committed == null || committed.equals("all")) {
            return Long.MAX_VALUE;
        }
        if (committed.equals("known")) {
            return 0;
        }
        if (!committed.matches("[0-9]{1,18}")) {
            throw new UserError("--committed takes all, known or an index, not '" + committed + "'");
        }
        return Long.parseLong(committed);
    }

    private void restoreFromLogs(StoppedNode node, Target target) throws IOException {
        PrintWriter out = spec.commandLine().getOut();
        try (LogRestore logs = new LogRestore(out, spec.commandLine().getErr(), committed != null, allowsDisputed)) {
            for (Path path : paths) {
                logs.open(path);
            }
            if (!logs.areOfHosts()) {
                requireNoOptionOfHosts();
                Given.warnOfNoEffect(spec, ON_A_NODE, "--skip-missing");
                logs.restoreNode(node, target, drill);
                return;
            }
            HostBackups.requireMember(node);
            HostPoints points = logs.pointsOfHosts(target, group, replacements.keySet(), skipsMissing);
            HostRestore restore = new HostRestore(points);
            logs.checkDivergence(restore);
            logs.warnOfEmptyGroups(points, restore);
            restoreHost(restore, node);
            logs.report(points, group, restore.fingerprint(node.config()));
        }
    }

    private void restoreFromFiles(StoppedNode node) throws IOException {
        Given.warnOfNoEffect(spec, "on a backup file, which has no log", "--committed");
        List<Path> others =
                paths.stream().filter(file -> !HostBackupFile.isOne(file)).toList();
        if (others.isEmpty()) {
            if (stop.isGiven()) {
                throw new UserError("a backup file has one snapshot of each group and no log; leave out --to-index and"
                        + " --to-time, or restore from a continuous backup");
            }
            HostBackups.requireMember(node);
            restoreHost(HostBackups.read(paths), node);
        } else if (paths.size() > 1) {
            throw new UserError(
                    others.getFirst() + " cannot be read as the backup of a host; a node is restored from one file");
        } else {
            Given.warnOfNoEffect(spec, ON_A_NODE, "--skip-missing");
            restoreNode(node, paths.getFirst());
        }
    }

    private void requireNoOptionOfHosts() {
        if (group != null || !replacements.isEmpty()) {
            throw new UserError(paths.getFirst() + " is of a node; --group and --replace are for the groups of hosts");
        }
    }

    private void restoreHost(HostRestore restore, StoppedNode host) throws IOException {
        PrintWriter out = spec.commandLine().getOut();
        drill.check(host, restore.catalogueHead());
        if (drill.isDrill()) {
            restore.markAsDrill(drill.original());
        }
        for (Map.Entry<String, Path> replacement : replacements.entrySet()) {
            if (HostBackupFile.isOne(replacement.getValue())) {
                throw new UserError(replacement.getValue() + " is the backup of a host; --replace takes one"
                        + " snapshot, as balsa replay --write-backup writes it");
            }
            LogSource file = openIntact(replacement.getValue());
            SnapshotHead head = file.snapshots().getFirst();
            restore.replace(replacement.getKey(), head, _ -> file.open(head));
            out.println("group " + replacement.getKey() + " gets the state up to index " + head.index() + " from "
                    + replacement.getValue());
        }
        new HostBackups(out, spec.commandLine().getErr()).restore(restore, host, skipsMissing);
    }

    private void restoreNode(StoppedNode node, Path file) throws IOException {
        try (LogSource backup = openIntact(file)) {
            requireNoOptionOfHosts();
            SnapshotHead head = backup.snapshots().getFirst();
            long timeMs = TimeStamps.millis(head.clusterTimeMs());
            if (stop.isGiven() && stop.index() != head.index() && stop.timeMs() != timeMs) {
                throw new UserError(file + " has only index " + head.index() + " (" + Instant.ofEpochMilli(timeMs)
                        + ") and no log; leave out --to-index and --to-time, or restore from a continuous backup");
            }
            drill.check(node, head);
            RestorePoint point = RestorePoint.of(file.toString(), head, () -> backup.open(head));
            restore(node, point, drill);
            PrintWriter err = spec.commandLine().getErr();
            LogRestore.warningsOf(point).forEach(warning -> err.println("balsa: warning: " + warning));
            LogRestore.reportNode(spec.commandLine().getOut(), node, head.index(), timeMs);
        }
    }

    private static LogSource openIntact(Path file) throws IOException {
        SnapshotCopies.verify(file);
        return SnapshotSource.ofBackup(file);
    }

    /** Before the backup is read, which may take long. */
    private static void requireVacant(StoppedNode node) {
        try {
            NewDirectory.requireVacant(node.directory());
        } catch (IOException | JournalException e) {
            throw new UserError(FileErrors.describe(e), e);
        }
    }

    /** Makes the data directory of a node that never ran. Until it is whole the node does not start. */
    static void restore(StoppedNode node, RestorePoint point, DrillOptions drill) throws IOException {
        BalsaConfig config = node.config();
        try (NewDirectory made = NewDirectory.begin(node.directory())) {
            try (Journal journal = node.openIn(made.path())) {
                new KeptLog(point, journal, config.cluster().initialMembers())
                        .write(0, config.limits().maxCommandLength(), SystemEpochClock.INSTANCE);
                drill.applyTo(journal);
            }
            made.finish();
        }
    }
}
