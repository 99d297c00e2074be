package io.balsa.cli.command;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.journal.backup.BackupWriter;
import io.balsa.journal.backup.GroupWriter;
import io.balsa.journal.snapshot.BackupFile;
import io.balsa.spi.SnapshotHead;
import java.io.IOException;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** What {@code balsa backup} does without a cluster: it checks its options, and verifies backups. */
@Tag("thorough")
class BackupCommandTest {
    @TempDir
    private Path folder;

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
        DIR                            | name the FILE
        DIR DIR --retain 1d            | --retain needs --follow
        --verify DIR --timeout 5       | --timeout needs --follow
        --follow DIR --allow-stale     | --allow-stale is for a backup file
        --follow DIR --max-age 5m      | --max-age needs --verify
        --verify DIR --max-age 5       | --max-age is a duration with a unit
        --follow --verify DIR          | either --follow or --verify
        --follow DIR DIR               | takes one path
        --follow DIR                   | give --config FILE or --address
        --follow DIR --retain 7        | --retain is a duration with a unit
        --follow DIR --retain soon     | --retain is a duration with a unit
        --follow DIR --sync-interval 0s | --sync-interval is a duration
        --follow DIR --max-size 0      | --max-size is a positive size
        --follow DIR --max-size 100    | with a unit
        --follow DIR --max-size 1e3    | with a unit
        --follow DIR --max-size 9999EiB | --max-size is a positive size
        --verify DIR                   | there is no backup at
        """)
    void wrongOptionsAreExplainedAndNothingIsWritten(String arguments, String advice) {
        assertThat(run(2, arguments.replace("DIR", folder.resolve("backup").toString())))
                .contains(advice);
        assertThat(folder).isEmptyDirectory();
    }

    @Test
    void aDamagedFileIsNamed() throws IOException {
        Path file = writeFile();
        assertThat(run(0, "--verify " + file)).contains("is intact", "index 7");

        damage(file);

        assertThat(run(1, "--verify " + file)).contains(file.toString(), "damaged");
    }

    @Test
    void aDirectoryIsVerifiedOnceItHoldsSomething() throws IOException {
        Path directory = Files.createDirectory(folder.resolve("backup"));
        assertThat(run(2, "--verify " + directory)).contains("not a continuous backup");
        try (BackupWriter writer = BackupWriter.open(directory, "test", false, null, BackupWriter.SEGMENT_LENGTH);
                BackupFile file = BackupFile.open(writeFile())) {
            assertThat(run(1, "--verify " + directory)).contains("is empty");
            GroupWriter group = writer.group(0, "");
            group.beginRange(group.copySnapshot(file.head(), file.content()));
            writer.sync();
        }
        assertThat(run(0, "--verify " + directory)).containsPattern("test +7 ").contains("has not caught up yet");

        try (Stream<Path> files = Files.list(directory.resolve("group-0"))) {
            Path snapshot = files.findAny().orElseThrow();
            damage(snapshot);
            assertThat(run(1, "--verify " + directory)).contains("is damaged", snapshot.toString());
        }
    }

    @Test
    void aBackupThatIsTooOldFails() throws IOException {
        Path directory = folder.resolve("backup");
        Path old = writeFile();
        assertThat(run(1, "--verify " + old + " --max-age 1d")).contains("is intact", "take a new backup");
        try (BackupWriter writer = BackupWriter.open(directory, "test", false, null, BackupWriter.SEGMENT_LENGTH);
                BackupFile file = BackupFile.open(old)) {
            GroupWriter group = writer.group(0, "");
            group.beginRange(group.copySnapshot(file.head(), file.content()));
            writer.sync();
            assertThat(run(1, "--verify " + directory + " --max-age 1d")).contains("has not caught up yet");
            group.currentAt(System.currentTimeMillis() - 3_600_000);
            writer.sync();
        }

        assertThat(run(0, "--verify " + directory + " --max-age 1d")).contains("is intact");
        assertThat(run(1, "--verify " + directory + " --max-age 5m")).contains("older than --max-age", "--follow");
    }

    private Path writeFile() throws IOException {
        Path file = folder.resolve("file");
        BackupFile.write(
                file,
                new SnapshotHead(7, 1, 1000, 0, new byte[0], 1),
                snapshot -> snapshot.state().write(new byte[10_000]));
        return file;
    }

    private static void damage(Path file) throws IOException {
        byte[] bytes = Files.readAllBytes(file);
        bytes[bytes.length / 2] ^= 1;
        Files.write(file, bytes);
    }

    private static String run(int exitCode, String arguments) {
        StringWriter out = new StringWriter();
        assertThat(Operator.execute(out, ("backup " + arguments).split(" ", -1)))
                .as("%s", out)
                .isEqualTo(exitCode);
        return out.toString();
    }
}
