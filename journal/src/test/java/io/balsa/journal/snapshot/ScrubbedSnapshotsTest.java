package io.balsa.journal.snapshot;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.spi.DamagedSnapshotException;
import io.balsa.spi.SnapshotHead;
import io.balsa.spi.SnapshotStore;
import io.balsa.spi.SnapshotStoreContract;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ScrubbedSnapshotsTest {
    private static final int LENGTH = 600_000;

    private final Map<Long, IOException> found = new TreeMap<>();

    @TempDir
    private Path directory;

    private SnapshotFiles store;

    @BeforeEach
    void open() {
        store = SnapshotFiles.open(directory, new UnsyncedFiles());
        store.onDamage((head, failure) -> found.put(head.index(), failure));
    }

    private static String write(SnapshotStore into, int index) {
        SnapshotHead head = SnapshotStoreContract.head(index);
        try (SnapshotStore.Writing writing = into.write(head)) {
            writing.state().write(SnapshotStoreContract.state(index, LENGTH));
            writing.finish();
        } catch (IOException failure) {
            throw new UncheckedIOException(failure);
        }
        return SnapshotName.of(head) + SnapshotName.WHOLE;
    }

    private Path write(int index) {
        return directory.resolve(SnapshotFiles.FOLDER).resolve(write(store, index));
    }

    private static void flip(Path file, int offset) throws IOException {
        byte[] bytes = Files.readAllBytes(file);
        bytes[offset] ^= 1;
        Files.write(file, bytes);
    }

    @Test
    void intactSnapshotsAreReadWhole() throws IOException {
        long size = Files.size(write(10)) + Files.size(write(20));
        long[] read = {0};

        store.scrub(bytes -> read[0] += bytes);

        assertThat(found).isEmpty();
        assertThat(read[0]).isGreaterThanOrEqualTo(size);
    }

    @Test
    void damageInTheMiddleAndADeletedFileAreReported() throws IOException {
        Files.delete(write(10));
        Path damaged = write(20);
        flip(damaged, LENGTH / 2);

        store.scrub(bytes -> {});

        assertThat(found.get(10L)).isInstanceOf(NoSuchFileException.class);
        assertThat(found.get(20L))
                .isInstanceOf(DamagedSnapshotException.class)
                .hasMessageContaining(damaged.toString());
    }

    @Test
    void snapshotsThatAreReplacedMeanwhileAreGivenUpWithoutAnAlarm() {
        Path older = write(10);
        Path newer = write(20);
        List<Integer> reads = new ArrayList<>();

        store.scrub(bytes -> {
            reads.add(bytes);
            write(20 + 2 * reads.size());
            write(21 + 2 * reads.size());
        });

        assertThat(found).isEmpty();
        assertThat(reads).hasSize(1);
        assertThat(List.of(older, newer)).noneMatch(Files::exists);
    }

    @Test
    void eachGroupOfAHostHearsOfItsOwnSnapshots() throws IOException {
        store.openGroups();
        SnapshotStore group = Objects.requireNonNull(store.ofGroup(7));
        List<Long> ofGroup = new ArrayList<>();
        group.onDamage((head, failure) -> ofGroup.add(head.index()));
        flip(directory.resolve("groups/7").resolve(write(group, 30)), LENGTH / 2);

        store.scrub(bytes -> {});

        assertThat(ofGroup).containsExactly(30L);
        assertThat(found).isEmpty();
    }

    @Test
    void whatTheOpeningSetsAsideIsCounted() throws IOException {
        flip(write(10), 0);

        assertThat(SnapshotFiles.open(directory).rejectedIndexes()).containsExactly(10L);
    }

    @Test
    void aSectorThatTheDiskCannotReturnIsDamage() {
        assertThat(Failures.reading(directory, 0, new IOException("Input/output error")))
                .isInstanceOf(DamagedSnapshotException.class);
        assertThat(Failures.reading(directory, 0, new IOException("Too many open files")))
                .isNotInstanceOf(DamagedSnapshotException.class);
    }
}
