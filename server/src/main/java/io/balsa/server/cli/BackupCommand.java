package io.balsa.server.cli;

import io.balsa.internal.divergence.DivergenceMonitor;
import io.balsa.journal.JournalDump;
import io.balsa.journal.errors.FileErrors;
import io.balsa.journal.snapshot.BackupFile;
import io.balsa.server.console.StillBusy;
import io.balsa.spi.SnapshotHead;
import io.balsa.spi.TimeStamps;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.ExitCode;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** {@code balsa backup}: copies the newest snapshot of a node, or those of a host, which may run. */
@Command(
        name = "backup",
        description = {
            "Copies the newest snapshot of a node into a file. The node may run.",
            "BGSAVE has the node take a new one first.",
            "Of a host it copies the newest snapshot of each group, and of the catalogue.",
            "balsa group snapshot has the host take new ones first."
        },
        mixinStandardHelpOptions = true)
final class BackupCommand implements Callable<Integer> {
    @Spec
    private CommandSpec spec = CommandSpec.create();

    @Parameters(index = "0", paramLabel = "DIR", description = "balsa.journal.directory of the node or host.")
    private Path directory = Path.of("");

    @Parameters(index = "1", paramLabel = "FILE", description = "The backup; must not exist.")
    private Path file = Path.of("");

    @Override
    public Integer call() {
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
            SnapshotHead head = copyUnlessFenced(skipped);
            if (hasNote(DivergenceMonitor.DISPUTE_NOTE)) {
                err.println("balsa: warning: this node's state differs from another member's and may be the wrong one;"
                        + " back up the other side too, and see docs/disputes.md");
                err.flush();
            }
            if (!skipped.isEmpty()) {
                skipped.forEach(reason -> err.println("balsa: warning: " + reason));
                err.println("balsa: warning: the backup is of another snapshot than the newest; for the present state,"
                        + " run BGSAVE and back up again");
                err.flush();
            }
            spec.commandLine()
                    .getOut()
                    .println(file + " has the state up to index " + head.index() + ", of "
                            + Instant.ofEpochMilli(TimeStamps.millis(head.clusterTimeMs())));
            return ExitCode.OK;
        } catch (IOException e) {
            skipped.add(FileErrors.describe(e));
            throw new UserError(String.join("\n", skipped), e);
        }
    }

    /** The node may be fenced during the copy. It writes its note before the snapshot of its wrong state. */
    private SnapshotHead copyUnlessFenced(List<String> skipped) throws IOException {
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
