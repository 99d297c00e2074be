package io.balsa.journal;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.journal.chronicle.ChronicleRecordStore;
import io.balsa.spi.EntryBatch;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** A power cut brings back the old bytes of a real file that is written again, in the middle of a record that nobody synced. */
class ReusedSectorsTest {
    private static final int SYNCED_ZEROS = 64 * 1024;
    private static final String OLD = "o".repeat(30_000);
    private static final String LOST = "l".repeat(8 * TailCheck.SECTOR);

    @TempDir
    private Path directory;

    private final ManualThreads threads = new ManualThreads();
    private final Directories.Payloads events = new Directories.Payloads();
    /** What each file held as its first segment, by the file's key. */
    private final Map<Object, Former> former = new HashMap<>();

    private long last;

    private record Former(Path name, byte[] bytes) {}

    @ParameterizedTest
    @EnumSource
    void theRecordIsTornAndNotDamaged(WriteMode mode) throws IOException {
        JournalConfig config =
                Directories.config(directory.resolve("live")).withDurability(Durability.FSYNC).toBuilder()
                        .writeMode(mode)
                        .build();
        Path image = directory.resolve("image");
        ChronicleRecordStore store = ChronicleRecordStore.open(config);
        try (RecordJournal journal = new RecordJournal(store, Directories.IDENTITY, config, threads)) {
            Awaitility.await()
                    .atMost(Duration.ofMinutes(1))
                    .pollInSameThread()
                    .pollInterval(Duration.ofMillis(1))
                    .until(() -> writesAgain(journal, config));
            // The zeros at the beginning of the file were synced, so no power cut brings old bytes back there.
            write(journal, OLD);
            write(journal, OLD);
            EntryBatch.from(last + 1).commands(1, LOST).appendTo(journal);
            Path file = fileWith(config, LOST);
            Directories.copy(config.directory(), image);
            loseSector(
                    image.resolve(config.directory().relativize(file)),
                    Objects.requireNonNull(former.get(keyOf(file))).bytes());
        }

        assertThat(Directories.inspect(image).recovered().lastIndex()).isEqualTo(last);
    }

    /** Writes an entry, and purges. @return whether it is the first one in a file that held another segment before */
    private boolean writesAgain(RecordJournal journal, JournalConfig config) throws IOException {
        String payload = "entry " + last + OLD;
        write(journal, payload);
        Path file = fileWith(config, payload);
        Former before = former.get(keyOf(file));
        if (before != null && !before.name().equals(file)) {
            return true;
        }
        former.put(keyOf(file), new Former(file, Files.readAllBytes(file)));
        journal.purgeBefore(last);
        threads.syncIfAsked();
        journal.poll(events);
        return false;
    }

    private void write(RecordJournal journal, String payload) {
        EntryBatch.from(++last).commands(1, payload).appendTo(journal);
        journal.flush();
        threads.syncIfAsked();
        journal.poll(events);
    }

    private static void loseSector(Path file, byte[] before) throws IOException {
        byte[] bytes = Files.readAllBytes(file);
        int sector = (text(bytes).indexOf(LOST) / TailCheck.SECTOR + 2) * TailCheck.SECTOR;
        assertThat(sector).isGreaterThan(SYNCED_ZEROS);
        assertThat(before[sector + TailCheck.SECTOR - 1]).isNotZero();
        System.arraycopy(before, sector, bytes, sector, TailCheck.SECTOR);
        Files.write(file, bytes);
    }

    private static Path fileWith(JournalConfig config, String payload) throws IOException {
        try (Stream<Path> files = Files.list(config.directory().resolve("life-0000000001"))) {
            for (Path file : files.toList()) {
                if (text(Files.readAllBytes(file)).contains(payload)) {
                    return file;
                }
            }
        }
        throw new AssertionError("no file has the entry");
    }

    private static String text(byte[] bytes) {
        return new String(bytes, StandardCharsets.ISO_8859_1);
    }

    private static Object keyOf(Path file) throws IOException {
        return Files.readAttributes(file, BasicFileAttributes.class).fileKey();
    }
}
