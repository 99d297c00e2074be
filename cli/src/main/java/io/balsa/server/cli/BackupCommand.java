package io.balsa.server.cli;

import io.balsa.internal.divergence.DivergenceMonitor;
import io.balsa.internal.statemachine.SchemaHistory;
import io.balsa.journal.JournalDump;
import io.balsa.journal.errors.FileErrors;
import io.balsa.journal.snapshot.BackupFile;
import io.balsa.server.cli.ClusterConnection.Failure;
import io.balsa.server.console.StillBusy;
import io.balsa.server.survey.UpgradeNotes;
import io.balsa.spi.SnapshotHead;
import io.balsa.spi.TimeStamps;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.ExitCode;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** {@code balsa backup}: copies the newest snapshots of a node or host, follows a running cluster, or verifies a backup. */
@Command(
        name = "backup",
        customSynopsis = {
            "balsa backup DIR FILE",
            "       balsa backup --follow DIR (--config FILE | --address HOST:PORT) [OPTIONS]",
            "       balsa backup --verify PATH [--max-age DURATION]"
        },
        description = {
            "Copies a node's newest snapshot into a file, follows a cluster, or verifies a backup.",
            "The node may be running. Of a host it copies the newest snapshot of each group, and of the catalogue.",
            "balsa snapshot takes new ones first."
        },
        mixinStandardHelpOptions = true)
final class BackupCommand implements Callable<Integer> {
    private static final String FOLLOW = "--follow";
    private static final String VERIFY = "--verify";
    private static final String MAX_AGE = "--max-age";

    @Spec
    private CommandSpec spec = CommandSpec.create();

    @Parameters(
            index = "0",
            paramLabel = "DIR",
            description = "balsa.journal.directory of the node or host. With --follow or --verify: the backup.")
    private Path directory = Path.of("");

    @Parameters(index = "1", arity = "0..1", paramLabel = "FILE", description = "The backup; must not exist.")
    private @Nullable Path target;

    @Option(
            names = FOLLOW,
            description =
                    "Keep snapshots and the log of a running cluster in DIR, until the process is stopped. Runs on"
                            + " any machine, and continues the backup that DIR holds.")
    private boolean follows;

    @Option(
            names = VERIFY,
            description =
                    "Check every checksum of a continuous backup or a backup file, and print what it can restore.")
    private boolean verifies;

    @Option(
            names = MAX_AGE,
            paramLabel = "DURATION",
            description = "With --verify: fail if the backup was last complete longer ago than this, such as 5m.")
    private @Nullable String maxAge;

    @Mixin
    private FollowOptions following = new FollowOptions();

    @Mixin
    private ConnectionOptions connection = new ConnectionOptions();

    @Override
    public Integer call() throws Failure, IOException {
        requireOneUse();
        PrintWriter err = spec.commandLine().getErr();
        if (follows) {
            new ContinuousBackup(connection, following.settings(connection.timeout()), err).run(directory);
        } else if (verifies) {
            Duration limit = maxAge == null ? null : FollowOptions.duration(MAX_AGE, maxAge);
            BackupCheck.verify(directory, limit, spec.commandLine().getOut(), err);
        } else if (target == null) {
            throw new UserError("name the FILE to write after the data directory, or pass --follow or --verify");
        } else {
            return copyInto(target);
        }
        return ExitCode.OK;
    }

    private void requireOneUse() {
        if (follows && verifies) {
            throw new UserError("pass either --follow or --verify; another process can verify a running backup");
        }
        if ((follows || verifies) && target != null) {
            throw new UserError((follows ? FOLLOW : VERIFY) + " takes one path, that of the backup");
        }
        if (maxAge != null && !verifies) {
            throw new UserError(MAX_AGE + " needs " + VERIFY);
        }
        if (!follows && !verifies && connection.file() instanceof Path file) {
            String paths =
                    target == null ? StoppedNode.of(file).directory() + " " + directory : directory + " " + target;
            throw new UserError("a copy of the newest snapshot takes the data directory instead of --config: balsa"
                    + " backup " + paths + "\nFor a continuous backup of the cluster, run: balsa backup --follow DIR"
                    + " --config " + file);
        }
        for (OptionSpec given : spec.commandLine().getParseResult().matchedOptions()) {
            if (!follows && !List.of(VERIFY, MAX_AGE).contains(given.longestName())) {
                throw new UserError(given.longestName() + " needs --follow");
            }
        }
    }

    private int copyInto(Path file) {
        if (Files.notExists(directory) || Files.isRegularFile(directory)) {
            throw new UserError("there is no directory " + directory);
        }
        PrintWriter err = spec.commandLine().getErr();
        List<String> skipped = new ArrayList<>();
        try (StillBusy busy = new StillBusy(err, "copying")) {
            if (JournalDump.isOfHost(directory)) {
                new HostBackups(spec.commandLine().getOut(), err).backUp(directory, file);
                return ExitCode.OK;
            }
            SnapshotHead head = copyUnlessFenced(file, skipped);
            if (hasNote(DivergenceMonitor.DISPUTE_NOTE)) {
                err.println("balsa: warning: this node's state differs from another member's and may be the wrong one;"
                        + " back up the other side too, and see docs/divergence.md");
                err.flush();
            }
            if (!skipped.isEmpty()) {
                skipped.forEach(reason -> err.println("balsa: warning: " + reason));
                err.println("balsa: warning: the backup is of another snapshot than the newest; for the present state,"
                        + " run balsa snapshot and back up again"
                        + (hasSchema() ? ". " + UpgradeNotes.BACKUP_WITHOUT_SNAPSHOT : ""));
                err.flush();
            }
            spec.commandLine()
                    .getOut()
                    .println(file + " has the state up to index " + head.index() + ", of "
                            + Instant.ofEpochMilli(TimeStamps.millis(head.clusterTimeMs())));
            return ExitCode.OK;
        } catch (IOException e) {
            skipped.add(FileErrors.describe(e) + (e instanceof BackupFile.NoSnapshot ? adviceWithoutSnapshot() : ""));
            throw new UserError(String.join("\n", skipped), e);
        }
    }

    /** A data directory does not show which release runs on it, so the advice that always works comes first. */
    private String adviceWithoutSnapshot() {
        return hasSchema()
                ? "; balsa backup --follow DIR --config FILE needs none, because it copies the log. Unless a new type"
                        + " of state is held or not yet in force, balsa snapshot has the node take one"
                : "; balsa snapshot has the node take one";
    }

    private boolean hasSchema() {
        return Files.exists(directory.resolve(SchemaHistory.NOTE));
    }

    /** The node may be fenced during the copy. It writes its note before the snapshot of its wrong state. */
    private SnapshotHead copyUnlessFenced(Path file, List<String> skipped) throws IOException {
        if (!isFenced()) {
            SnapshotHead head = BackupFile.copyNewest(directory, file, skipped::add);
            if (!isFenced()) {
                return head;
            }
            Files.delete(file);
        }
        throw new UserError(
                "the node of " + directory + " has diverged from the other members, so its snapshots may hold a"
                        + " wrong state; back up another member, or wait until this one is repaired");
    }

    private boolean isFenced() throws IOException {
        return hasNote(DivergenceMonitor.NOTE);
    }

    private boolean hasNote(String name) throws IOException {
        Path note = directory.resolve(name);
        return Files.exists(note) && DivergenceMonitor.isFenceNote(Files.readAllBytes(note));
    }
}
