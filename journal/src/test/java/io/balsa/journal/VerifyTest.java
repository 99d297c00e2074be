package io.balsa.journal;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.journal.chronicle.ChronicleRecordStore;
import io.balsa.journal.snapshot.SnapshotFiles;
import io.balsa.spi.EntryBatch;
import io.balsa.spi.SnapshotHead;
import io.balsa.spi.SnapshotStore;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The verdict on a data directory covers all that a node reads at its start: the log, the snapshots and the notes. */
class VerifyTest {
    private static final int LAST = 20;

    @TempDir
    private Path directory;

    private final StringBuilder printed = new StringBuilder();
    private long firstIndex;

    /** The purge is recorded, and the journal closes before it deletes the files: the next start does that. */
    @BeforeEach
    void writeACompactedLog() {
        JournalConfig config = Directories.config(directory);
        try (RecordJournal journal = new RecordJournal(
                ChronicleRecordStore.open(config), Directories.IDENTITY, config, new ManualThreads())) {
            for (int index = 1; index <= LAST; index++) {
                EntryBatch.from(index).commands(1, "x".repeat(30_000)).appendTo(journal);
            }
            journal.purgeBefore(LAST);
            firstIndex = journal.firstIndex();
        }
        assertThat(firstIndex).isGreaterThan(2);
    }

    @Test
    void aCompactedLogWithoutASnapshotNeedsAnotherMember() {
        assertThat(verify()).isFalse();
        assertThat(printed)
                .contains("DAMAGED: the log begins at index " + firstIndex, "no intact snapshot", "Start the node")
                .doesNotContain("do not start");
    }

    @Test
    void aSnapshotMustReachToTheBeginningOfTheLog() throws IOException {
        snapshot(firstIndex - 2);
        assertThat(verify()).isFalse();
        assertThat(printed).contains("reaches only to index " + (firstIndex - 2));

        snapshot(firstIndex - 1);
        assertThat(verify()).isTrue();
    }

    @Test
    void damageInTheMiddleOfASnapshotIsFound() throws IOException {
        Path older = snapshot(firstIndex - 1);
        Path newer = changeMiddle(snapshot(LAST));
        assertThat(verify()).isTrue();
        assertThat(printed).contains("WARNING: the snapshot " + newer + " is damaged", older + ": intact");

        changeMiddle(older);
        assertThat(verify()).isFalse();
        assertThat(older).exists();
    }

    @Test
    void aSnapshotThatCannotBeReadIsRefused() throws IOException {
        snapshot(LAST);
        Path unreadable = Files.createDirectory(directory.resolve("snapshots/0000000000000000001-1-0.snapshot"));

        assertThat(verify()).isFalse();
        assertThat(printed).contains("REFUSED: the snapshot " + unreadable + " could not be read");
    }

    @Test
    void aDamagedNoteIsRefused() throws IOException {
        snapshot(LAST);
        Files.writeString(directory.resolve("readme"), "not a note");
        Path note = Files.copy(directory.resolve(IdentityNote.NAME), directory.resolve("members"));
        assertThat(verify()).isTrue();

        changeMiddle(note);
        assertThat(verify()).isFalse();
        assertThat(printed).contains("REFUSED: the file " + note + " is damaged");
    }

    private boolean verify() {
        printed.setLength(0);
        return JournalDump.print(directory, false, printed);
    }

    private Path snapshot(long index) throws IOException {
        try (SnapshotFiles snapshots = SnapshotFiles.open(directory);
                SnapshotStore.Writing writing = snapshots.write(new SnapshotHead(index, 1, 0, 1, new byte[0], index))) {
            writing.state().write(new byte[10_000]);
            writing.finish();
        }
        try (Stream<Path> files = Files.list(directory.resolve("snapshots"))) {
            return files.sorted().toList().getLast();
        }
    }

    private static Path changeMiddle(Path file) throws IOException {
        byte[] bytes = Files.readAllBytes(file);
        bytes[bytes.length / 2] ^= 1;
        return Files.write(file, bytes);
    }
}
