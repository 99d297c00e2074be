package io.balsa.cli.command;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.balsa.internal.membership.Notes;
import io.balsa.journal.snapshot.SnapshotFiles;
import io.balsa.spi.SnapshotHead;
import io.balsa.spi.SnapshotStore;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What {@code backup}, {@code restore}, {@code journal verify} and {@code recover} say of damaged snapshots, and do on a volume. */
class DataDirectoryCommandsTest {
    @TempDir
    private Path folder;

    private Path source;
    private Path backup;
    private Path data;
    private Path configuration;

    private record Result(int code, String out, String err) {}

    @BeforeEach
    void writeTwoSnapshots() throws IOException {
        source = folder.resolve("source");
        backup = folder.resolve("backup");
        data = folder.resolve("data");
        configuration = Files.writeString(folder.resolve("node.conf"), """
            balsa.cluster { name = test, members = [{ id = 1, address = "127.0.0.1:1" }] }
            balsa.node.id = 1
            balsa.journal { directory = data, segment-size = 1MiB, max-record-length = 256KiB }
            balsa.limits.max-command-length = 64KiB
            balsa.server.max-value-length = 32KiB
            """);
        try (SnapshotFiles snapshots = SnapshotFiles.open(source)) {
            for (long index = 10; index <= 20; index += 10) {
                try (SnapshotStore.Writing writing =
                        snapshots.write(new SnapshotHead(index, 2, 1_000, 1, new byte[0], index))) {
                    writing.state().write(new byte[1000]);
                    writing.finish();
                }
            }
        }
    }

    @Test
    void aBackupNamesTheDamagedSnapshotThatItPassesOver() throws IOException {
        assertThat(run("backup", "--allow-stale", source, folder.resolve("whole"))
                        .err())
                .contains("may lack acknowledged commands")
                .doesNotContain("damaged");
        Path newest = cut(newestIn(source));

        Result result = run("backup", "--allow-stale", source, backup);

        assertThat(result.code()).isZero();
        assertThat(result.out()).contains("up to index 10,");
        assertThat(result.err()).contains("warning: the snapshot " + newest + " is damaged");
    }

    @Test
    void aBackupNamesANewerSnapshotThatTheNodeHasRejected() throws IOException {
        cut(newestIn(source));
        SnapshotFiles.open(source).close();

        assertThat(run("backup", "--allow-stale", source, backup).err()).contains("warning: ", "20-2-", ".rejected");
    }

    @Test
    void aBackupWithoutAnIntactSnapshotFails() throws IOException {
        Path newest = cut(newestIn(source));
        Path older = cut(snapshotsIn(source)[0]);

        Result result = run("backup", "--allow-stale", source, backup);

        assertThat(result.code()).isNotZero();
        assertThat(result.err()).contains(newest + " is damaged", older + " is damaged", "no intact snapshot");
        assertThat(backup).doesNotExist();
    }

    @Test
    void aBackupOfAFencedNodeIsRefusedUntilItsRepair() throws IOException {
        Files.write(source.resolve("diverged"), Notes.write(Map.of("from-index", "5", "to-index", "9")));

        Result result = run("backup", "--allow-stale", source, backup);

        assertThat(result.code()).isNotZero();
        assertThat(result.err()).contains("has diverged", "back up another member");
        assertThat(backup).doesNotExist();
        Files.write(source.resolve("diverged"), Notes.write(Map.of()));
        assertThat(run("backup", "--allow-stale", source, backup).code()).isZero();
    }

    @Test
    void aBackupOfADisputedNodeNeedsAFlagAndWarns() throws IOException {
        Files.write(
                source.resolve("disputed"), Notes.write(Map.of("from-index", "5", "to-index", "9", "members", "2")));

        Result refused = run("backup", "--allow-stale", source, backup);
        assertThat(refused.code()).isEqualTo(2);
        assertThat(refused.err()).contains("--allow-disputed");
        Result result = run("backup", "--allow-stale", "--allow-disputed", source, backup);

        assertThat(result.code()).isZero();
        assertThat(result.err()).contains("warning: ", "docs/divergence.md");
        Files.write(source.resolve("disputed"), Notes.write(Map.of()));
        assertThat(run("backup", "--allow-stale", source, folder.resolve("later"))
                        .err())
                .doesNotContain("divergence.md");
    }

    @Test
    void aBackupThatCannotBeWrittenSaysWhy() {
        Path nowhere = folder.resolve("missing/backup");

        Result result = run("backup", "--allow-stale", source, nowhere);

        assertThat(result.code()).isNotZero();
        assertThat(result.err())
                .contains(nowhere + " could not be written", "no such file or directory")
                .doesNotContain("warning");
    }

    @Test
    void verifyFailsWhenTheSnapshotsOfACompactedLogAreGone() throws IOException {
        restore();
        assertThat(run("journal", "verify", data).code()).isZero();
        for (Path snapshot : snapshotsIn(data)) {
            Files.delete(snapshot);
        }

        Result result = run("journal", "verify", data);

        assertThat(result.code()).isEqualTo(1);
        assertThat(result.out()).contains("DAMAGED: the log begins at index").doesNotContain("sound");
        assertThat(run("recover", "--config", configuration, "--yes").code()).isEqualTo(1);
    }

    @Test
    void restoreVerifyAndRecoverWorkOnAVolume() throws IOException {
        // Cannot be copied, as if only root could read it.
        Path lostAndFound = Files.createDirectories(data.resolve("lost+found"));
        Path unreadable = Files.createSymbolicLink(lostAndFound.resolve("#12"), folder.resolve("nowhere"));

        restore();
        assertThat(run("journal", "verify", data).out()).contains("sound: ");
        assertThat(run("restore", backup, "--config", configuration).err()).contains("exists already and holds");
        Result recovered = run("recover", "--config", configuration, "--yes", "--copy-to", data);

        Path copy = data.resolve("data.before-recovery");
        assertThat(recovered.out()).contains("is a cluster of its own", copy.toString());
        assertThat(run("journal", "verify", copy).code()).isZero();
        assertThat(run("journal", "verify", data).code()).isZero();
        assertThat(unreadable).isSymbolicLink();
    }

    @Test
    void recoverSaysWhatToDoWhereItsCopyCannotGo() throws IOException {
        restore();
        Path identity = Files.copy(data.resolve("identity"), folder.resolve("identity"));

        Result result = run("recover", "--config", configuration, "--yes", "--copy-to", identity);

        assertThat(result.code()).isNotZero();
        assertThat(result.err()).contains("could not be copied", "nothing was changed", "--copy-to");
        assertThat(data.resolve("identity")).hasSameBinaryContentAs(identity);
    }

    @Test
    void pathsOnTheCommandLineMayBeginWithTheHomeDirectory() throws IOException {
        Path home = Path.of(System.getenv().getOrDefault("HOME", System.getProperty("user.home")));
        assumeTrue(Files.isDirectory(home), "this user has no home directory");
        String fromHome = "~/" + home.toRealPath().relativize(folder);

        assertThat(run("backup", "--allow-stale", source, fromHome + "/backup").code())
                .isZero();
        assertThat(run("restore", backup, "--config=" + fromHome + "/node.conf").code())
                .isZero();
        assertThat(run("journal", "verify", fromHome + "/data").code()).isZero();
        assertThat(run("journal", "verify", "~balsa/data").err()).contains("not expanded");
    }

    private void restore() {
        assertThat(run("backup", "--allow-stale", source, backup).code()).isZero();
        Result result = run("restore", backup, "--config", configuration);
        assertThat(result.code()).as(result.err()).isZero();
    }

    private static Path[] snapshotsIn(Path directory) throws IOException {
        try (Stream<Path> files = Files.list(directory.resolve("snapshots"))) {
            return files.sorted().toArray(Path[]::new);
        }
    }

    private static Path newestIn(Path directory) throws IOException {
        return snapshotsIn(directory)[1];
    }

    private static Path cut(Path file) throws IOException {
        byte[] bytes = Files.readAllBytes(file);
        return Files.write(file, Arrays.copyOf(bytes, bytes.length - 20));
    }

    private static Result run(Object... arguments) {
        StringWriter out = new StringWriter();
        StringWriter err = new StringWriter();
        int code = RootCommand.commandLine()
                .setOut(new PrintWriter(out, true))
                .setErr(new PrintWriter(err, true))
                .execute(Stream.of(arguments).map(String::valueOf).toArray(String[]::new));
        return new Result(code, out.toString(), err.toString());
    }
}
