package io.balsa.journal;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.journal.chronicle.ChronicleRecordStore;
import io.balsa.journal.chronicle.ForceFile;
import io.balsa.spi.EntryBatch;
import io.balsa.spi.Journal;
import io.balsa.spi.NodeIdentity;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** A disk that does not answer for a while: a loop that asks first never waits for it, and votes are written all the same. */
class SlowDiskTest {
    private static final int LENGTH = 30_000;

    @TempDir
    private Path directory;

    private final CountDownLatch answers = new CountDownLatch(1);
    private volatile boolean isSlow;
    private volatile boolean isWaiting;

    private final ForceFile disk = new ForceFile() {
        @Override
        public void force(FileChannel channel) throws IOException {
            channel.force(false);
        }

        @Override
        public void forceNames(FileChannel folder) throws IOException {
            try {
                if (isSlow) {
                    isWaiting = true;
                    answers.await();
                }
            } catch (InterruptedException e) {
                throw new IOException(e);
            }
            folder.force(true);
        }
    };

    @Test
    void entriesAreRefusedUntilAFileIsReadyAndVotesNever() {
        // A mapped journal also refuses for a moment while its helper allocates space, which would hide the wait for a
        // file.
        JournalConfig config = Directories.config(directory).withDurability(Durability.PAGE_CACHE).toBuilder()
                .writeMode(WriteMode.CHANNEL)
                .build();
        AtomicInteger told = new AtomicInteger();
        try (RecordJournal journal = new RecordJournal(
                ChronicleRecordStore.open(config, disk), Directories.IDENTITY, config, new OwnThreads(1))) {
            journal.onProgress(told::incrementAndGet);
            isSlow = true;
            int last = fillUntilItWaits(journal);
            for (int term = 1; term <= 100; term++) {
                journal.storeVote(term, 1);
            }
            assertThat(journal.isReady(LENGTH)).isFalse();
            int before = told.get();
            answers.countDown();
            Awaitility.await().until(() -> told.get() > before);
            assertThat(journal.isReady(LENGTH)).isTrue();
            append(journal, last + 1);
        } finally {
            answers.countDown();
        }
    }

    /** What the loop has for the journal may be longer than the files that are ready. */
    @Tag("thorough")
    @Test
    void noRunThatIsAdmittedWaitsForTheNextFile() {
        JournalConfig config = Directories.config(directory).withDurability(Durability.PAGE_CACHE).toBuilder()
                .stallNs(TimeUnit.SECONDS.toNanos(2))
                .build();
        try (RecordJournal journal = new RecordJournal(
                ChronicleRecordStore.open(config, disk), Directories.IDENTITY, config, new OwnThreads(1))) {
            isSlow = true;
            int length = Math.min(10 * LENGTH, journal.maxReadyLength());
            String[] run = new String[length / LENGTH];
            Arrays.fill(run, "x".repeat(LENGTH - 100));
            long next = 1;
            while (!isWaiting || journal.isReady(length)) {
                if (journal.isReady(length)) {
                    EntryBatch.from(next).commands(1, run).appendTo(journal);
                    next += run.length;
                }
            }
            assertThat(next).isGreaterThan(1);
        } finally {
            answers.countDown();
        }
    }

    /** Also records that are longer than what is allocated ahead, and a first segment that is short. */
    @ParameterizedTest
    @EnumSource
    void whoeverAsksIsAdmittedInTheEnd(WriteMode mode) {
        JournalConfig config =
                Directories.config(directory).withSizes(JournalConfig.MIN_SEGMENT_SIZE, 64 * 1024, 4096).toBuilder()
                        .writeMode(mode)
                        .build();
        try (Journal journal = ChronicleJournal.open(new NodeIdentity("files", 0, 3), config)) {
            String payload = "x".repeat(60_000);
            for (int index = 1; index <= 20; index++) {
                Awaitility.await()
                        .pollInterval(Duration.ofMillis(1))
                        .until(() -> journal.isReady(payload.length() + 100));
                EntryBatch.from(index).commands(1, payload).appendTo(journal);
            }
        }
    }

    /** Returns the last index that went in without waiting. */
    private int fillUntilItWaits(RecordJournal journal) {
        int last = 0;
        while (!isWaiting || journal.isReady(LENGTH)) {
            if (journal.isReady(LENGTH)) {
                append(journal, ++last);
            }
        }
        return last;
    }

    private static void append(RecordJournal journal, int index) {
        EntryBatch.from(index).commands(1, "x".repeat(LENGTH - 100)).appendTo(journal);
    }
}
