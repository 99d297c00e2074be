package io.balsa.journal;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.journal.chronicle.ChronicleRecordStore;
import io.balsa.spi.EntryBatch;
import io.balsa.spi.JournalException;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import org.agrona.DirectBuffer;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** Recovery passes over the holes of a sparse file, and still finds the records behind them. */
class HolesTest {
    private static final int MIB = 1 << 20;
    private static final int KEPT = 64 * 1024;

    @TempDir
    private Path directory;

    private JournalConfig config;
    private Path file;
    private byte[] whole;

    /** One segment of 5 MiB, whose records tell that those before them were synced. Nothing else does. */
    @BeforeEach
    void write() throws IOException {
        config = JournalConfig.of(directory);
        ManualThreads threads = new ManualThreads();
        ChronicleRecordStore store = ChronicleRecordStore.open(config);
        try (RecordJournal journal = new RecordJournal(store, Directories.IDENTITY, config, threads)) {
            for (int index = 1; index <= 20; index++) {
                EntryBatch.from(index).commands(1, "x".repeat(MIB / 4)).appendTo(journal);
                journal.flush();
                threads.syncIfAsked();
                journal.poll(new Directories.Payloads());
            }
            file = Path.of(store.nameOf(1));
        }
        whole = Files.readAllBytes(file);
        Files.delete(directory.resolve("mark"));
    }

    /** Writes the file anew, with holes in the place of everything between its beginning and {@code dataFrom}, and behind its end. */
    private void leaveHole(int dataFrom) throws IOException {
        Files.delete(file);
        try (RandomAccessFile sparse = new RandomAccessFile(file.toFile(), "rw")) {
            sparse.setLength(80L * MIB);
            sparse.write(whole, 0, KEPT);
            sparse.seek(dataFrom);
            sparse.write(Arrays.copyOfRange(whole, dataFrom, whole.length));
        }
    }

    @Test
    void aRecordBehindAHoleTellsThatTheHoleIsDamage() throws IOException {
        leaveHole(4 * MIB);

        assertThatThrownBy(() -> Directories.inspect(directory))
                .isInstanceOf(JournalException.class)
                .hasMessageContaining("acknowledged as durable");
    }

    @Test
    void aHoleUpToTheEndIsATornTail() throws IOException {
        leaveHole(whole.length);

        assertThat(Directories.inspect(directory).recovered().lastIndex()).isZero();
    }

    @Test
    @EnabledOnOs(OS.LINUX)
    void theFileSystemTellsWhereAHoleEnds() throws IOException {
        leaveHole(4 * MIB);

        try (ChronicleRecordStore store = ChronicleRecordStore.open(config);
                SegmentBytes bytes = store.read(1)) {
            assertThat(bytes.afterHole(100)).isEqualTo(100);
            assertThat(bytes.afterHole(2 * MIB)).isEqualTo(4 * MIB);
            assertThat(bytes.afterHole(10 * MIB)).isEqualTo(bytes.length());
        }
    }

    @Test
    @EnabledOnOs(OS.LINUX)
    void theSearchForLaterRecordsReadsLittleOfASparseFile() throws IOException {
        leaveHole(4 * MIB);

        try (ChronicleRecordStore store = ChronicleRecordStore.open(config);
                CountedBytes bytes = new CountedBytes(store.read(1))) {
            assertThat(new TailCheck().durableIn(bytes, Salt.NONE)).isGreaterThan(4 * MIB);
            assertThat(bytes.loaded).as("of 80 MiB").isLessThan(8 * MIB);
        }
    }

    private static final class CountedBytes implements SegmentBytes {
        private final SegmentBytes file;
        long loaded;

        CountedBytes(SegmentBytes file) {
            this.file = file;
        }

        @Override
        public DirectBuffer buffer() {
            return file.buffer();
        }

        @Override
        public int length() {
            return file.length();
        }

        @Override
        public int load(int offset, int length) {
            loaded += length;
            return file.load(offset, length);
        }

        @Override
        public int recordAt(int from) {
            return file.recordAt(from);
        }

        @Override
        public int afterHole(int offset) {
            return file.afterHole(offset);
        }

        @Override
        public void close() {
            file.close();
        }
    }
}
