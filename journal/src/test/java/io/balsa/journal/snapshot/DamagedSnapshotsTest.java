package io.balsa.journal.snapshot;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.spi.JournalException;
import io.balsa.spi.SnapshotHead;
import io.balsa.spi.SnapshotStore;
import io.balsa.spi.SnapshotStoreContract;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Whatever happens to a file, its state is right or there is an exception that names the file. */
class DamagedSnapshotsTest {
    private static final SnapshotHead HEAD = SnapshotStoreContract.head(20);
    private static final int BLOCK = SnapshotFormat.BLOCK_HEADER + SnapshotFormat.MAX_CONTENT;

    @TempDir
    private Path directory;

    private SnapshotFiles store;
    private Path file = Path.of("");
    private byte[] intact = {};
    private int stateStart;

    @BeforeEach
    void open() {
        store = SnapshotFiles.open(directory);
        stateStart = SnapshotFormat.PREAMBLE_LENGTH + SnapshotFormat.BLOCK_HEADER + 40 + HEAD.configuration().length;
    }

    private void write(int length) throws IOException {
        try (SnapshotStore.Writing writing = store.write(HEAD)) {
            writing.state().write(SnapshotStoreContract.state(20, length));
            writing.finish();
        }
        file = directory.resolve("snapshots/" + SnapshotName.of(HEAD) + SnapshotName.WHOLE);
        intact = Files.readAllBytes(file);
    }

    private void assertFound(byte[] damaged, String what) throws IOException {
        Files.write(file, damaged);
        assertThatThrownBy(() -> {
                    try (InputStream state = store.read(HEAD)) {
                        state.readAllBytes();
                    }
                })
                .as(what)
                .isInstanceOf(IOException.class)
                .hasMessageContaining(file.toString())
                .hasMessageContaining("offset");
        assertRefusedWhenReceived(damaged, what);
    }

    private void assertRefusedWhenReceived(byte[] damaged, String what) throws IOException {
        SnapshotFiles other = SnapshotFiles.open(directory.resolve("other"), new UnsyncedFiles());
        try (SnapshotStore.Receiving receiving = other.receive(HEAD, damaged.length)) {
            receiving.write(damaged, 0, damaged.length);
            assertThatThrownBy(receiving::finish).as(what).isInstanceOf(IOException.class);
        }
        assertThat(other.list()).isEmpty();
    }

    @Test
    void everyChangedByteIsFound() throws IOException {
        write(20);
        for (int at = 0; at < intact.length; at++) {
            for (int change : new int[] {1, 0x80, 0xff}) {
                byte[] damaged = intact.clone();
                damaged[at] ^= (byte) change;
                assertFound(damaged, "byte " + at + " changed by " + change);
            }
        }
    }

    @Test
    void aCutAtEveryByteIsFound() throws IOException {
        write(20);
        for (int length = 0; length < intact.length; length++) {
            assertFound(Arrays.copyOf(intact, length), "cut to " + length);
        }
        assertFound(Arrays.copyOf(intact, intact.length + 1), "one byte more");
    }

    @Test
    void aMissingBlockIsFoundWhereItWas() throws IOException {
        write(4 * SnapshotFormat.MAX_CONTENT);
        assertFound(joined(0, stateStart + BLOCK, stateStart + 2 * BLOCK, intact.length), "the second block");
        assertThatThrownBy(() -> store.read(HEAD).readAllBytes())
                .hasMessageContaining("offset " + (stateStart + BLOCK) + ":");
    }

    @Test
    void aBlockThatIsThereTwiceIsFound() throws IOException {
        write(4 * SnapshotFormat.MAX_CONTENT);
        assertFound(joined(0, stateStart + 2 * BLOCK, stateStart + BLOCK, intact.length), "the second block");
    }

    @Test
    void swappedBlocksAreFound() throws IOException {
        write(4 * SnapshotFormat.MAX_CONTENT);
        byte[] damaged = intact.clone();
        System.arraycopy(intact, stateStart, damaged, stateStart + BLOCK, BLOCK);
        System.arraycopy(intact, stateStart + BLOCK, damaged, stateStart, BLOCK);
        assertFound(damaged, "first and second block");
    }

    /** Parts of the intact file, by their bounds. */
    private byte[] joined(int... bounds) {
        ByteArrayOutputStream parts = new ByteArrayOutputStream();
        for (int part = 0; part < bounds.length; part += 2) {
            parts.write(intact, bounds[part], bounds[part + 1] - bounds[part]);
        }
        return parts.toByteArray();
    }

    /** What the start finds costs no more than that snapshot. */
    @Test
    void aDamagedHeadOrEndIsRejectedWhenTheNodeStarts() throws IOException {
        for (int at : new int[] {0, 30, -1}) {
            write(100);
            byte[] damaged = intact.clone();
            damaged[at < 0 ? damaged.length + at : at]++;
            Files.write(file, damaged);
            store = SnapshotFiles.open(directory);
            assertThat(store.list()).isEmpty();
            assertThat(file).doesNotExist();
            assertThat(directory.resolve("snapshots/" + SnapshotName.of(HEAD) + SnapshotName.REJECTED))
                    .hasBinaryContent(damaged);
        }
    }

    @Test
    void anUnknownVersionIsRefusedAndLeftAlone() throws IOException {
        write(100);
        ByteBuffer preamble = SnapshotFormat.buffer();
        SnapshotFormat.putPreamble(preamble, 2);
        byte[] later = intact.clone();
        System.arraycopy(preamble.array(), 0, later, 0, SnapshotFormat.PREAMBLE_LENGTH);
        Files.write(file, later);
        assertThatThrownBy(() -> SnapshotFiles.open(directory))
                .isInstanceOf(JournalException.class)
                .hasMessageContaining(file.toString())
                .hasMessageContaining("format version 2")
                .hasMessageContaining("run the release that wrote it");
        assertThat(file).hasBinaryContent(later);
    }

    @Test
    void contentInAnUnknownSectionIsRefused() throws IOException {
        write(100);
        for (int section : new int[] {SnapshotFormat.HELD + 1, 9}) {
            ByteBuffer block = ByteBuffer.allocate(BLOCK).order(ByteOrder.LITTLE_ENDIAN);
            block.put(0, intact, stateStart, SnapshotFormat.BLOCK_HEADER + 100);
            int previous =
                    ByteBuffer.wrap(intact).order(ByteOrder.LITTLE_ENDIAN).getInt(SnapshotFormat.PREAMBLE_LENGTH);
            SnapshotFormat.putHeader(block, section, 100, previous);
            byte[] later = intact.clone();
            System.arraycopy(block.array(), 0, later, stateStart, SnapshotFormat.BLOCK_HEADER + 100);
            Files.write(file, later);
            assertThatThrownBy(() -> store.read(HEAD).readAllBytes())
                    .isInstanceOf(IOException.class)
                    .hasMessageContaining(file.toString())
                    .hasMessageContaining("content in section " + section);
        }
    }

    @Test
    void aFailureStays() throws IOException {
        write(100);
        byte[] damaged = intact.clone();
        damaged[stateStart + 50]++;
        Files.write(file, damaged);
        try (InputStream state = store.read(HEAD)) {
            assertThatThrownBy(state::read).isInstanceOf(IOException.class);
            assertThatThrownBy(state::read).isInstanceOf(IOException.class);
        }
    }
}
