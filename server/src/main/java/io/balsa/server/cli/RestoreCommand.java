package io.balsa.server.cli;

import io.balsa.api.Membership;
import io.balsa.config.BalsaConfig;
import io.balsa.internal.membership.OfflineLog;
import io.balsa.journal.chronicle.NewDirectory;
import io.balsa.journal.errors.FileErrors;
import io.balsa.journal.snapshot.BackupFile;
import io.balsa.journal.snapshot.HostBackupFile;
import io.balsa.server.console.StillBusy;
import io.balsa.spi.Journal;
import io.balsa.spi.JournalException;
import io.balsa.spi.SnapshotHead;
import io.balsa.spi.SnapshotStore;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.ExitCode;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** {@code balsa restore}: makes the data directory of a node or host of a new cluster from a backup. */
@Command(
        name = "restore",
        description = {
            "Makes the data directory of a new node or host from a backup.",
            "Run it with the same backup for every member, then start them.",
            "A host takes the backups of several hosts, and uses the newest snapshot of each group."
        },
        mixinStandardHelpOptions = true)
final class RestoreCommand implements Callable<Integer> {
    @Spec
    private CommandSpec spec = CommandSpec.create();

    @Parameters(paramLabel = "FILE", arity = "1..*", description = "What balsa backup wrote.")
    private List<Path> files = new ArrayList<>();

    @Option(names = "--skip-missing", description = "Restore a host without the groups that no backup has.")
    private boolean skipsMissing;

    @Option(names = "--config", required = true, paramLabel = "FILE", description = "The node's configuration (HOCON).")
    private Path configuration = Path.of("");

    @Override
    public Integer call() {
        StoppedNode node = StoppedNode.of(configuration);
        requireVacant(node);
        List<Path> others =
                files.stream().filter(file -> !HostBackupFile.isOne(file)).toList();
        if (others.isEmpty()) {
            return restoreHost(node);
        }
        if (files.size() > 1) {
            throw new UserError(
                    others.getFirst() + " cannot be read as the backup of a host; a node is restored from one file");
        }
        return restoreNode(node, files.getFirst());
    }

    private int restoreHost(StoppedNode host) {
        PrintWriter err = spec.commandLine().getErr();
        try (StillBusy busy = new StillBusy(err, "copying")) {
            new HostBackups(spec.commandLine().getOut(), err).restore(files, host, skipsMissing);
            return ExitCode.OK;
        } catch (IOException | JournalException | IllegalArgumentException e) {
            throw new UserError(FileErrors.describe(e), e);
        }
    }

    private int restoreNode(StoppedNode node, Path file) {
        BalsaConfig config = node.config();
        try (StillBusy busy = new StillBusy(spec.commandLine().getErr(), "copying");
                BackupFile backup = BackupFile.open(file);
                SnapshotStore.Content content = backup.content()) {
            restore(node, backup.head(), content);
            spec.commandLine()
                    .getOut()
                    .println("node " + config.cluster().nodeId() + " of "
                            + config.cluster().name()
                            + " begins with the state up to index "
                            + backup.head().index() + " in "
                            + node.directory());
            return ExitCode.OK;
        } catch (IOException | JournalException | IllegalArgumentException e) {
            throw new UserError(FileErrors.describe(e), e);
        }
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
    static void restore(StoppedNode node, SnapshotHead backup, SnapshotStore.Content content) throws IOException {
        Membership members = node.config().cluster().initialMembers();
        try (NewDirectory made = NewDirectory.begin(node.directory())) {
            try (Journal journal = node.openIn(made.path())) {
                new OfflineLog(journal).beginWith(backup, content, members);
            }
            made.finish();
        }
    }
}
