package io.balsa.journal;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.harness.TestDisk;
import io.balsa.journal.chronicle.ChronicleRecordStore;
import io.balsa.spi.EntryBatch;
import io.balsa.spi.Journal;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.Semaphore;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What small syncs of a mapped journal write, by the counters of a disk of its own. */
@Tag("thorough")
class BytesWrittenTest {
    private static final int SEGMENT = 4 << 20;
    private static final int SMALL = 5000;
    private static final int SYNCS_PER_SEGMENT = SEGMENT / SMALL;

    private final Semaphore progress = new Semaphore(0);
    private final Directories.Payloads events = new Directories.Payloads();
    private long index;

    @TempDir
    private Path directory;

    @Test
    void aSmallSyncWritesItsRecordsAndAboutOnePage() throws IOException {
        Path disk = TestDisk.image(directory.resolve("disk"), 256, "ext4 -b 4096 -E lazy_itable_init=0")
                .path();
        JournalConfig config = Directories.config(disk.resolve("data")).withSizes(SEGMENT, SEGMENT / 4, SEGMENT / 2);
        try (Journal journal =
                new RecordJournal(ChronicleRecordStore.open(config), Directories.IDENTITY, config, new OwnThreads(1))) {
            journal.onProgress(progress::release);
            assertThat(bytesPerByte(journal, disk))
                    .as("new segments, with their zeros")
                    .isLessThan(4);

            write(journal, 200, 250_000);
            journal.purgeBefore(index);
            write(journal, 2 * SYNCS_PER_SEGMENT, SMALL);

            assertThat(bytesPerByte(journal, disk))
                    .as("segments that were first written by large syncs")
                    .isLessThan(4);
        }
        assertThat(Directories.inspect(config.directory()).recovered().lastIndex())
                .isEqualTo(index);
    }

    private double bytesPerByte(Journal journal, Path disk) throws IOException {
        long before = bytesWritten(disk);
        write(journal, 2 * SYNCS_PER_SEGMENT, SMALL);
        return (bytesWritten(disk) - before) / (2.0 * SEGMENT);
    }

    private void write(Journal journal, int syncs, int length) {
        String command = "c".repeat(length);
        for (int sync = 0; sync < syncs; sync++) {
            long position = EntryBatch.from(++index).commands(1, command).appendTo(journal);
            journal.flush();
            while (events.durable < position) {
                progress.acquireUninterruptibly();
                journal.poll(events);
            }
        }
    }

    private static long bytesWritten(Path disk) throws IOException {
        String device = Files.getFileStore(disk).name().replace("/dev/", "/sys/block/");
        return 512
                * Long.parseLong(
                        Files.readString(Path.of(device, "stat")).strip().split(" +", -1)[6]);
    }
}
