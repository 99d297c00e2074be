package io.balsa.journal.snapshot;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.harness.CleanUp;
import io.balsa.harness.TestDisk;
import io.balsa.spi.SnapshotStore;
import io.balsa.spi.SnapshotStoreContract;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.AccessDeniedException;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A disk without room, and one that nobody may write to: the message names the file and says what to do. */
@SuppressWarnings("NullAway.Init") // each test opens the store
class FullSnapshotDiskTest {
    @TempDir
    private Path directory;

    private TestDisk disk;
    private SnapshotFiles store;

    private void mount() {
        disk = TestDisk.inMemory(directory.resolve("disk"), 2);
        store = CleanUp.later(SnapshotFiles.open(disk.path()));
    }

    private void write(long index, int length) throws IOException {
        try (SnapshotStore.Writing writing = store.write(SnapshotStoreContract.head(index))) {
            writing.state().write(new byte[length]);
            writing.finish();
        }
    }

    @Test
    void aSnapshotThatHasNoRoomIsGivenUpAndTheNextIsWritten() throws IOException {
        mount();
        write(10, 1_000_000);
        assertThatThrownBy(() -> write(20, 3_000_000))
                .isInstanceOf(IOException.class)
                .hasMessageContaining(disk.path().resolve("snapshots").toString())
                .hasMessageContaining("make room on that disk");
        assertThat(store.list()).hasSize(1);
        write(20, 500_000);
        assertThat(store.list()).hasSize(2);
    }

    @Tag("thorough")
    @Test
    void receivingGoesOnOnceThereIsRoom() throws IOException {
        mount();
        write(10, 1_500_000);
        long before;
        try (SnapshotStore.Receiving receiving = store.receive(SnapshotStoreContract.head(20), 1_800_000)) {
            assertThatThrownBy(() -> receiveForever(receiving)).hasMessageContaining("make room on that disk");
            before = receiving.position();
        }
        assertThat(before).isPositive();
        store.reject(SnapshotStoreContract.head(10));
        assertThat(disk.path().resolve("snapshots").toFile().listFiles())
                .filteredOn(file -> file.getName().endsWith(SnapshotName.REJECTED))
                .allMatch(java.io.File::delete);
        try (SnapshotStore.Receiving receiving = store.receive(SnapshotStoreContract.head(20), 1_800_000)) {
            assertThat(receiving.position()).isEqualTo(before);
            receiving.write(new byte[1_000_000], 0, 1_000_000);
        }
    }

    private static void receiveForever(SnapshotStore.Receiving receiving) throws IOException {
        while (true) {
            receiving.write(new byte[1000], 0, 1000);
        }
    }

    @Tag("thorough")
    @Test
    void aDiskThatIsReadOnlyIsNamed() throws IOException {
        mount();
        write(10, 10);
        disk.makeReadOnly();
        assertThatThrownBy(() -> write(20, 10))
                .isInstanceOf(IOException.class)
                .hasMessageContaining(disk.path().resolve("snapshots").toString())
                .hasMessageContaining("the directory's permissions");
        assertThat(store.list()).hasSize(1);
    }

    @Test
    void aFolderThatMayNotBeWrittenToIsNamed() {
        store = CleanUp.later(SnapshotFiles.open(directory, new FileOperations() {
            @Override
            public FileChannel open(Path file) throws IOException {
                throw new AccessDeniedException(file.toString());
            }
        }));
        assertThatThrownBy(() -> write(10, 10))
                .isInstanceOf(IOException.class)
                .hasMessageContaining(directory.resolve("snapshots").toString())
                .hasMessageContaining("let the user that runs this node write there");
    }
}
