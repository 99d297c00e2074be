package io.balsa.journal.snapshot;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.spi.SnapshotHead;
import io.balsa.spi.SnapshotStore;
import io.balsa.spi.SnapshotStoreContract;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A disk that refuses one operation costs the snapshot that needed it, and none that was there. */
class FailingDiskTest {
    @TempDir
    private Path directory;

    private final Refusing disk = new Refusing();

    /** Refuses one operation, counted from when it is set. */
    private static final class Refusing implements FileOperations {
        private int left;
        private String refused = "";

        private void next(String operation) throws IOException {
            if (--left == 0) {
                refused = operation;
                throw new IOException("the disk said no");
            }
        }

        @Override
        public FileChannel open(Path file) throws IOException {
            next("open");
            return FileOperations.super.open(file);
        }

        @Override
        public void write(FileChannel file, ByteBuffer bytes, long position) throws IOException {
            next("write");
            FileOperations.super.write(file, bytes, position);
        }

        @Override
        public void truncate(FileChannel file, long length) throws IOException {
            next("truncate");
            FileOperations.super.truncate(file, length);
        }

        @Override
        public void sync(FileChannel file) throws IOException {
            next("sync");
        }

        @Override
        public void syncFolder(Path folder) throws IOException {
            next("syncFolder");
        }

        @Override
        public void rename(Path from, Path to) throws IOException {
            next("rename");
            FileOperations.super.rename(from, to);
        }
    }

    private static void write(SnapshotStore store, long index) throws IOException {
        write(store, index, 100_000);
    }

    private static void write(SnapshotStore store, long index, int length) throws IOException {
        try (SnapshotStore.Writing writing = store.write(SnapshotStoreContract.head(index))) {
            writing.state().write(SnapshotStoreContract.state(index, length));
            writing.finish();
        }
    }

    private static List<Long> indices(SnapshotStore store) {
        return store.list().stream().map(SnapshotHead::index).toList();
    }

    @Test
    void aRefusedOperationEndsOneSnapshot() throws IOException {
        int refused = 0;
        do {
            refused++;
            Path data = directory.resolve("data" + refused);
            SnapshotFiles store = SnapshotFiles.open(data, disk);
            write(store, 10);
            disk.left = refused;
            disk.refused = "";
            assertWriteFailsIfRefused(store, data);
        } while (!disk.refused.isEmpty());
        assertThat(refused).isGreaterThan(8);
    }

    private void assertWriteFailsIfRefused(SnapshotFiles store, Path data) throws IOException {
        try {
            write(store, 20);
            assertThat(disk.refused).isEmpty();
        } catch (IOException failure) {
            assertThat(failure.getMessage()).contains(data.toString(), "the disk said no", "check that disk");
            assertThat(indices(store)).containsExactly(10L);
            assertNextWrite(store);
            assertThat(indices(SnapshotFiles.open(data))).contains(10L);
        }
    }

    /** Names that were not synced are not known to be durable after a later sync either. */
    private void assertNextWrite(SnapshotFiles store) throws IOException {
        if (disk.refused.equals("syncFolder")) {
            assertThatThrownBy(() -> write(store, 30)).hasMessageContaining("start the node again");
            assertThat(indices(store)).containsExactly(10L);
        } else {
            write(store, 30);
            assertThat(indices(store)).containsExactly(30L, 10L);
        }
    }

    @Test
    void whatWasReceivedIsGivenUpWhenItsSyncFails() throws IOException {
        SnapshotFiles store = SnapshotFiles.open(directory, disk);
        SnapshotHead head = SnapshotStoreContract.head(10);
        byte[] bytes = new byte[(int) GrowingFile.SYNCED_EACH];
        try (SnapshotStore.Receiving receiving = store.receive(head, bytes.length + 1)) {
            receiving.write(bytes, 0, 10);
            disk.left = 2;
            assertThatThrownBy(() -> receiving.write(bytes, 0, bytes.length - 10))
                    .hasMessageContaining("said no");
        }
        assertThat(disk.refused).isEqualTo("sync");
        assertThat(directory.resolve("snapshots")).isEmptyDirectory();
        try (SnapshotStore.Receiving again = store.receive(head, bytes.length + 1)) {
            assertThat(again.position()).isZero();
        }
    }

    /** Has so much room; what does not fit is written in part. */
    private static final class Filling implements FileOperations {
        private long free;

        private Filling(long free) {
            this.free = free;
        }

        @Override
        public void write(FileChannel file, ByteBuffer bytes, long position) throws IOException {
            int count = (int) Math.min(free, bytes.remaining());
            free -= count;
            boolean fits = count == bytes.remaining();
            FileOperations.super.write(file, bytes.slice(bytes.position(), count), position);
            bytes.position(bytes.position() + count);
            if (!fits) {
                throw new IOException("no room");
            }
        }

        @Override
        public long freeBytes(Path there) {
            return free;
        }
    }

    /** The log needs that room: without it the node stops. */
    @Test
    void aSnapshotLeavesTheLastRoomOfTheDiskToTheLog() throws IOException {
        Filling filling = new Filling(GrowingFile.LEFT_FREE + 2 * GrowingFile.SYNCED_EACH);
        SnapshotStore store = SnapshotFiles.open(directory, filling);

        assertThatThrownBy(() -> write(store, 10, 5 * (int) GrowingFile.SYNCED_EACH))
                .isInstanceOf(IOException.class)
                .hasMessageContaining("make room");

        assertThat(filling.free).isGreaterThan(GrowingFile.LEFT_FREE - 2 * GrowingFile.SYNCED_EACH);
        assertThat(store.list()).isEmpty();
        assertThat(directory.resolve("snapshots")).isEmptyDirectory();
    }

    /** Files that are kept to be written again. Without a snapshot nothing is purged, and the disk fills. */
    @ParameterizedTest
    @ValueSource(longs = {GrowingFile.LEFT_FREE + 2 * GrowingFile.SYNCED_EACH, 100_000})
    void aSnapshotTakesTheRoomThatTheLogCanDoWithout(long free) throws IOException {
        Filling filling = new Filling(free);
        long[] spare = {2 * GrowingFile.LEFT_FREE};
        SpareRoom room = new SpareRoom(() -> spare[0], () -> {
            filling.free += spare[0];
            spare[0] = 0;
        });
        SnapshotStore store = SnapshotFiles.open(directory, filling, room);
        int length = 5 * (int) GrowingFile.SYNCED_EACH;

        write(store, 10, length);

        try (InputStream state = store.read(store.list().getFirst())) {
            assertThat(state.readAllBytes()).isEqualTo(SnapshotStoreContract.state(10, length));
        }
    }

    /** A quota does not show in the free space. */
    @Test
    void aRenameTakesThatRoomTooAlsoUnderAQuota() throws IOException {
        long[] spare = {1};
        FileOperations quota = new FileOperations() {
            @Override
            public void rename(Path from, Path to) throws IOException {
                if (spare[0] > 0) {
                    throw new IOException("Disk quota exceeded");
                }
                FileOperations.super.rename(from, to);
            }
        };
        SnapshotStore store = SnapshotFiles.open(directory, quota, new SpareRoom(() -> spare[0], () -> spare[0] = 0));

        write(store, 10);

        assertThat(indices(store)).containsExactly(10L);
    }

    /** As when too many files are open for a moment: no sync began, so none failed. */
    @Test
    void aFolderThatCannotBeOpenedCostsOneSnapshot() throws IOException {
        List<Path> synced = new ArrayList<>();
        int[] refused = {0};
        SnapshotStore store = SnapshotFiles.open(directory, new FileOperations() {
            @Override
            public void syncFolder(Path folder) throws IOException {
                if (refused[0]-- > 0) {
                    throw new NotOpened(new IOException("too many"));
                }
                synced.add(folder);
            }
        });
        refused[0] = 1;
        assertThatThrownBy(() -> write(store, 10)).hasMessageContaining("too many");
        write(store, 20);
        assertThat(synced)
                .as("the name of the folder is durable too")
                .containsExactly(directory, directory.resolve("snapshots"));
        refused[0] = 1;
        assertThatThrownBy(() -> write(store, 30)).hasMessageContaining("too many");
        assertThat(directory.resolve("snapshots").toFile().list()).hasSize(1);
        write(store, 40);
        assertThat(indices(store)).containsExactly(40L, 20L);
    }
}
