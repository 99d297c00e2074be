package io.balsa.cli.command;

import io.balsa.cli.command.ClusterConnection.Failure;
import io.balsa.cli.console.StillBusy;
import io.balsa.cli.survey.UpgradeNotes;
import io.balsa.internal.divergence.DivergenceMonitor;
import io.balsa.internal.statemachine.SchemaHistory;
import io.balsa.journal.JournalDump;
import io.balsa.journal.errors.FileErrors;
import io.balsa.journal.snapshot.BackupFile;
import io.balsa.spi.JournalException;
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
import java.util.Objects;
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

/** {@code balsa backup}: writes a backup file of a node or host, follows a running cluster, or verifies a backup. */
@Command(
        name = "backup",
        customSynopsis = {
            "balsa backup DIR FILE [OPTIONS]",
            "       balsa backup --follow DIR (--config FILE | --address HOST:PORT) [OPTIONS]",
            "       balsa backup --verify PATH [--max-age DURATION]"
        },
        description = {
            "Backs up a running node or host into a file, follows a cluster, or verifies a backup.",
            "The file has every command that was acknowledged before: the leader confirms where the log ends, and the"
                    + " member of DIR takes a snapshot up to there. It also has the commands and events that cursors"
                    + " hold. Of a host it has the catalogue and that host's groups.",
            "DIR names the member's address and certificate. --config, --address and --cert override them."
        },
        mixinStandardHelpOptions = true)
final class BackupCommand implements Callable<Integer> {
    static final String ALLOW_DISPUTED = "--allow-disputed";
    static final String DISPUTED = " differs from another member's and may be the wrong one; see docs/divergence.md";
    static final String STALE =
            "the backup may lack acknowledged commands, because the cluster was not asked for later ones";

    private static final String ALLOW_STALE = BackupBarrier.ALLOW_STALE;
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

    @Option(
            names = ALLOW_STALE,
            description = "Copy the newest snapshot without calling the cluster, as of a member that is stopped or has"
                    + " no majority. It may lack acknowledged commands.")
    private boolean allowsStale;

    @Option(names = ALLOW_DISPUTED, description = "Copy a state that is in a dispute, and may be the wrong one.")
    private boolean allowsDisputed;

    @Mixin
    private FollowOptions following = new FollowOptions();

    @Mixin
    private ConnectionOptions connection = new ConnectionOptions();

    @Override
    public Integer call() throws Failure, IOException {
        requireOneUse();
        PrintWriter err = spec.commandLine().getErr();
        if (follows) {
            new ContinuousBackup(connection, following.settings(connection.timeout(), allowsDisputed), err)
                    .run(directory);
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
        if (!follows && !verifies && target == null && connection.file() instanceof Path file) {
            throw new UserError("a backup file takes the data directory too: balsa backup "
                    + StoppedNode.of(file).directory() + " " + directory + " --config " + file
                    + "\nFor a continuous backup of the cluster, run: balsa backup --follow DIR --config " + file);
        }
        if (allowsStale && (follows || verifies)) {
            throw new UserError(ALLOW_STALE + " is for a backup file; leave out " + (follows ? FOLLOW : VERIFY));
        }
        for (OptionSpec given : spec.commandLine().getParseResult().matchedOptions()) {
            String name = given.longestName();
            boolean isOfFollowing =
                    Objects.requireNonNull(spec.mixins().get("following")).findOption(name) != null;
            if (!follows && (verifies ? !List.of(VERIFY, MAX_AGE).contains(name) : isOfFollowing)) {
                throw new UserError(name + " needs --follow");
            }
        }
    }

    private int copyInto(Path file) throws Failure {
        if (Files.notExists(directory) || Files.isRegularFile(directory)) {
            throw new UserError("there is no directory " + directory);
        }
        PrintWriter out = spec.commandLine().getOut();
        PrintWriter err = spec.commandLine().getErr();
        List<String> skipped = new ArrayList<>();
        try {
            BackupFile.requireVacant(file);
            if (JournalDump.isOfHost(directory)) {
                new HostBackups(out, err).backUp(directory, file, passBarrier(), connection, allowsDisputed);
                return ExitCode.OK;
            }
            SnapshotHead head = copy(file, skipped);
            if (hasNote(DivergenceMonitor.DISPUTE_NOTE)) {
                err.println("balsa: warning: " + "this node's state" + DISPUTED);
            }
            skipped.forEach(reason -> err.println("balsa: warning: " + reason));
            if (allowsStale) {
                err.println(
                        "balsa: warning: " + STALE + (hasSchema() ? ". " + UpgradeNotes.BACKUP_WITHOUT_SNAPSHOT : ""));
            }
            err.flush();
            out.println(file + " has the state " + extentOf(head));
            return ExitCode.OK;
        } catch (IOException | JournalException e) {
            skipped.add(FileErrors.describe(e) + (e instanceof BackupFile.NoSnapshot ? adviceWithoutSnapshot() : ""));
            throw new UserError(String.join("\n", skipped), e);
        }
    }

    static String extentOf(SnapshotHead head) {
        long timeMs = TimeStamps.millis(head.clusterTimeMs());
        // A log has no cluster time before its first command.
        return "up to index " + head.index() + (timeMs == 0 ? "" : ", of " + Instant.ofEpochMilli(timeMs));
    }

    /** Null if the copy may be stale. */
    private @Nullable BackupBarrier passBarrier() throws Failure, IOException {
        return allowsStale ? null : BackupBarrier.pass(directory, connection);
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
    private SnapshotHead copy(Path file, List<String> skipped) throws IOException, Failure {
        requireAgreedState();
        BackupBarrier barrier = passBarrier();
        SnapshotHead head;
        try (StillBusy busy = new StillBusy(spec.commandLine().getErr(), "copying");
                HeldFeeds held = new HeldFeeds(directory, barrier, connection, skipped::add)) {
            head = BackupFile.copyNewest(directory, file, held, skipped::add);
        }
        try {
            requireAgreedState();
            if (barrier != null) {
                barrier.require(head);
            }
            return head;
        } catch (Failure | IOException | UserError refused) {
            Files.delete(file);
            throw refused;
        }
    }

    private void requireAgreedState() throws IOException {
        if (hasNote(DivergenceMonitor.NOTE)) {
            throw new UserError(
                    "the node of " + directory + " has diverged from the other members, so its snapshots may"
                            + " hold a wrong state; back up another member, or wait until this one is repaired");
        }
        if (!allowsDisputed && hasNote(DivergenceMonitor.DISPUTE_NOTE)) {
            throw disputed("this node's state");
        }
    }

    static UserError disputed(String state) {
        return new UserError(state + DISPUTED + "\nTo use it all the same, add " + ALLOW_DISPUTED);
    }

    private boolean hasNote(String name) throws IOException {
        Path note = directory.resolve(name);
        return Files.exists(note) && DivergenceMonitor.isFenceNote(Files.readAllBytes(note));
    }
}
