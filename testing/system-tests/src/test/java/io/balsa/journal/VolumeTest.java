package io.balsa.journal;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.harness.TestDisk;
import io.balsa.journal.chronicle.NewDirectory;
import io.balsa.spi.EntryBatch;
import io.balsa.spi.Journal;
import io.balsa.spi.JournalException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A data directory may be the root of a volume: it exists, holds {@code lost+found}, and cannot be replaced by a rename. */
class VolumeTest {
    @TempDir
    private Path folder;

    @Test
    void aNewNodeStartsOnAVolume() throws IOException {
        Path volume = volume(folder.resolve("volume"));
        write(volume, "first");

        assertThat(Directories.inspect(volume).payloads()).containsExactly("first");
    }

    @Tag("thorough")
    @Test
    void aMountPointIsFilledWithoutWritingBesideIt() throws IOException {
        TestDisk disk = TestDisk.inMemory(folder.resolve("volume"), 2);
        restore(volume(disk.path()), "restored");

        assertThat(folder.toFile().list()).containsExactly("volume");
        assertThat(disk.path().toFile().list()).contains("lost+found").doesNotContain("restore.unfinished");
    }

    @Test
    void aDirectoryWithOtherContentIsRefusedAndLeftAlone() throws IOException {
        Path volume = volume(folder.resolve("volume"));
        Files.createFile(volume.resolve("notes.txt"));

        assertThatThrownBy(() -> NewDirectory.begin(volume)).hasMessageContaining("holds notes.txt");
        assertThat(volume.toFile().list()).containsExactlyInAnyOrder("lost+found", ".keep", "notes.txt");
    }

    @Test
    void aRestoreThatFailedKeepsTheNodeFromStarting() throws IOException {
        Path volume = volume(folder.resolve("volume"));
        try (NewDirectory made = NewDirectory.begin(volume)) {
            write(made.path(), "lost");
        }

        assertInterrupted(volume);
    }

    @Test
    void aRestoreThatWasKilledBetweenTwoMovesIsClearedByTheNext() throws IOException {
        Path volume = volume(folder.resolve("volume"));
        Path killed = folder.resolve("killed");
        try (NewDirectory made = NewDirectory.begin(volume)) {
            write(made.path(), "lost");
            // A folder in the way ends the moves after that of the segments.
            Path obstacle = Files.createDirectory(volume.resolve("mark"));
            assertThatThrownBy(made::finish).isInstanceOf(IOException.class);
            Files.delete(obstacle);
            Directories.copy(volume, killed);
        }
        assertThat(Directories.cycles(killed)).isNotEmpty();

        assertInterrupted(killed);
        assertInterrupted(volume);
    }

    @Test
    void anAttemptFromBeforeTheVolumeWasMountedKeepsTheNodeFromStarting() throws IOException {
        Path volume = folder.resolve("volume");
        NewDirectory.begin(volume).close();

        assertInterrupted(volume(volume));
    }

    private static void assertInterrupted(Path volume) throws IOException {
        assertThatThrownBy(() -> write(volume, "new"))
                .isInstanceOf(JournalException.class)
                .hasMessageContaining("interrupted balsa restore");
        restore(volume, "restored");
        assertThat(volume.resolve("lost+found")).isDirectory();
    }

    private static void restore(Path volume, String payload) throws IOException {
        try (NewDirectory made = NewDirectory.begin(volume)) {
            write(made.path(), payload);
            made.finish();
        }
        write(volume, "next");
        assertThat(Directories.inspect(volume).payloads()).containsExactly(payload, "next");
    }

    private static Path volume(Path root) throws IOException {
        Files.createDirectories(root.resolve("lost+found"));
        Files.createFile(root.resolve(".keep"));
        return root;
    }

    private static void write(Path directory, String payload) {
        try (Journal journal = ChronicleJournal.open(Directories.IDENTITY, Directories.config(directory))) {
            EntryBatch.from(journal.recovered().lastIndex() + 1)
                    .commands(1, payload)
                    .appendTo(journal);
        }
    }
}
