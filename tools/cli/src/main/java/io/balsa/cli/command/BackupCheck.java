package io.balsa.cli.command;

import io.balsa.cli.backup.BackupText;
import io.balsa.cli.command.ClusterConnection.Failure;
import io.balsa.cli.console.StillBusy;
import io.balsa.cli.survey.HostsStatus;
import io.balsa.cli.survey.UpgradeNotes;
import io.balsa.journal.backup.BackupDirectory;
import io.balsa.journal.backup.Manifest;
import io.balsa.journal.errors.FileErrors;
import io.balsa.journal.snapshot.BackupFile;
import io.balsa.journal.snapshot.HostBackupFile;
import io.balsa.spi.TimeStamps;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** {@code balsa backup --verify}: reads a continuous backup or a backup file as a whole, and says what it can restore. */
final class BackupCheck {
    private BackupCheck() {}

    /** @param completeAtMs 0 if it has never been complete */
    private record Report(String text, long completeAtMs) {}

    static void verify(Path path, @Nullable Duration maxAge, PrintWriter out, PrintWriter err) throws Failure {
        if (Files.notExists(path)) {
            throw new UserError("there is no backup at " + path);
        }
        if (Files.isDirectory(path) && !BackupDirectory.isOne(path)) {
            throw new UserError(path + " has no backup.manifest, so it is not a continuous backup; for a data"
                    + " directory, use balsa journal verify");
        }
        // Reading a large backup takes long, which must not count as its age.
        long nowMs = System.currentTimeMillis();
        try (StillBusy busy = new StillBusy(err, "verifying")) {
            Report report = Files.isDirectory(path) ? ofDirectory(path) : ofFile(path);
            out.println(report.text());
            out.flush();
            if (maxAge != null && nowMs - report.completeAtMs() > maxAge.toMillis()) {
                throw new Failure("the backup " + path + " is older than --max-age allows; "
                        + (Files.isDirectory(path)
                                ? "check that balsa backup --follow runs and reaches the cluster"
                                : "take a new backup. " + UpgradeNotes.BACKUP_WITHOUT_SNAPSHOT));
            }
        } catch (IOException e) {
            throw new Failure(FileErrors.describe(e));
        }
    }

    private static Report ofDirectory(Path directory) throws IOException, Failure {
        List<String> damage = new ArrayList<>();
        Manifest manifest = BackupDirectory.verify(directory, damage::add);
        if (!damage.isEmpty()) {
            throw new Failure("the backup " + directory + " is damaged; keep it, and follow the cluster into a new"
                    + " directory\n  " + String.join("\n  ", damage));
        }
        if (manifest.groups().stream().allMatch(group -> group.ranges().isEmpty())) {
            throw new Failure("the backup " + directory + " is empty; let balsa backup --follow catch up first");
        }
        return new Report(
                BackupText.ranges(manifest) + "\n\n" + directory + " is intact, and "
                        + BackupText.completeness(manifest, System.currentTimeMillis()),
                manifest.currentAtMs());
    }

    private static Report ofFile(Path file) throws IOException {
        if (HostBackupFile.isOne(file)) {
            var heads = HostBackupFile.read(file).heads();
            int groups = heads.size() - 1;
            // The snapshot of an idle group is old, and yet current.
            long newestMs = heads.values().stream()
                    .mapToLong(head -> TimeStamps.millis(head.clusterTimeMs()))
                    .max()
                    .orElse(0);
            return new Report(
                    file + " is intact, and has snapshots of the catalogue and " + HostsStatus.count(groups, "group"),
                    newestMs);
        }
        try (BackupFile backup = BackupFile.open(file)) {
            return new Report(
                    file + " is intact, and has the state up to index "
                            + backup.head().index() + ", of "
                            + BackupText.time(backup.head().clusterTimeMs()),
                    TimeStamps.millis(backup.head().clusterTimeMs()));
        }
    }
}
