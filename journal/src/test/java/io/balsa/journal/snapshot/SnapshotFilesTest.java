package io.balsa.journal.snapshot;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.spi.SnapshotStore;
import io.balsa.spi.SnapshotStoreContract;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class SnapshotFilesTest extends SnapshotStoreContract {
    @TempDir
    private Path directory;

    @Override
    protected SnapshotFiles open() {
        return SnapshotFiles.open(directory.resolve("one"));
    }

    @Override
    protected SnapshotFiles openOther() {
        return SnapshotFiles.open(directory.resolve("other"));
    }

    private static void write(SnapshotStore store, long index) throws IOException {
        try (SnapshotStore.Writing writing = store.write(head(index))) {
            writing.state().write(state(index, 100));
            writing.finish();
        }
    }

    private String[] names() {
        return directory.resolve("one/snapshots").toFile().list();
    }

    @Test
    void aNodeWithoutSnapshotsHasNoFolder() {
        open();
        assertThat(directory).isEmptyDirectory();
    }

    @Test
    void nothingIsLeftBesideTheTwoNewest() throws IOException {
        SnapshotFiles store = open();
        for (long index = 10; index <= 50; index += 10) {
            write(store, index);
            store.write(head(index + 1)).close();
        }
        assertThat(names()).hasSize(2).allMatch(name -> name.endsWith(SnapshotName.WHOLE));
    }

    @Test
    void aDeletedSnapshotGoesWithItsLastReader() throws IOException {
        SnapshotFiles store = open();
        write(store, 10);
        write(store, 20);
        try (InputStream twenty = store.read(head(20))) {
            store.delete(head(20));
            assertThat(store.list()).extracting(head -> head.index()).containsExactly(10L);
            assertThat(twenty.readAllBytes()).isEqualTo(state(20, 100));
        }
        assertThat(names()).hasSize(1);
    }

    @Test
    void aSnapshotThatIsReadStaysUntilThatEnds() throws IOException {
        SnapshotFiles store = open();
        write(store, 10);
        try (InputStream ten = store.read(head(10))) {
            write(store, 20);
            write(store, 30);
            assertThat(names()).hasSize(3);
            assertThat(ten.readAllBytes()).isEqualTo(state(10, 100));
        }
        assertThat(names()).hasSize(2);
    }

    @Test
    void twoRejectedOnesAreKept() throws IOException {
        SnapshotFiles store = open();
        for (long index = 10; index <= 40; index += 10) {
            write(store, index);
            store.reject(head(index));
        }
        assertThat(store.list()).isEmpty();
        assertThat(names()).hasSize(2).allMatch(name -> name.endsWith(SnapshotName.REJECTED));
    }

    /** A node that caught up by its log needs no snapshot any more. */
    @Test
    void whatWasReceivedGoesWhenTheNodeIsFurther() throws IOException {
        SnapshotFiles store = open();
        try (SnapshotStore.Receiving receiving = store.receive(head(20), 1000)) {
            receiving.write(new byte[10], 0, 10);
            write(store, 20);
            assertThat(names()).hasSize(2);
        }
        write(store, 19);
        assertThat(names()).hasSize(3);
        write(store, 21);
        assertThat(names()).hasSize(2);
    }

    @Test
    void theVerificationOfAReceivedFileReportsItsSteps() throws IOException {
        SnapshotFiles store = open();
        try (SnapshotStore.Writing writing = store.write(head(20))) {
            writing.state().write(new byte[20 * SnapshotFormat.MAX_CONTENT]);
            writing.finish();
        }
        Path file = directory.resolve("one/snapshots/" + names()[0]);
        byte[] bytes = Files.readAllBytes(file);
        store.close();
        Files.delete(file);
        int[] steps = {0};

        SnapshotFiles other = open();
        try (SnapshotStore.Receiving receiving = other.receive(head(20), bytes.length)) {
            receiving.write(bytes, 0, bytes.length);
            receiving.finish(() -> steps[0]++);
        }

        assertThat(steps[0]).isGreaterThan(20);
        assertThat(other.list()).hasSize(1);
    }

    @Test
    void aReceivedFileThatSomebodyDeletedBeginsAnew() throws IOException {
        SnapshotFiles store = open();
        try (SnapshotStore.Receiving receiving = store.receive(head(20), 1000)) {
            receiving.write(new byte[10], 0, 10);
        }
        Files.delete(directory.resolve("one/snapshots/" + names()[0]));
        try (SnapshotStore.Receiving receiving = store.receive(head(20), 1000)) {
            assertThat(receiving.position()).isZero();
        }
    }

    @Test
    void aClosedStoreBeginsNothing() throws IOException {
        SnapshotFiles store = open();
        store.close();
        assertThatThrownBy(() -> store.write(head(10))).isInstanceOf(IOException.class);
        assertThatThrownBy(() -> store.receive(head(10), 1000)).isInstanceOf(IOException.class);
    }

    @Test
    void aWriterThatWasClosedIsToldSo() throws IOException {
        SnapshotFiles store = open();
        SnapshotStore.Writing writing = store.write(head(10));
        store.close();
        assertThatThrownBy(() -> writing.state().write(new byte[100_000]))
                .isInstanceOf(IOException.class)
                .hasMessageContaining("aborted");
        assertThatThrownBy(writing::finish).isInstanceOf(IOException.class);
        assertThat(names()).isEmpty();
    }
}
