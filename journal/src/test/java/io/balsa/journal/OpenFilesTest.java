package io.balsa.journal;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.balsa.journal.chronicle.ChronicleRecordStore;
import io.balsa.journal.chronicle.ForceFile;
import io.balsa.spi.EntryBatch;
import io.balsa.spi.Journal;
import java.io.File;
import java.io.IOException;
import java.nio.channels.ClosedChannelException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicInteger;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** A journal that goes on for long does not use up the file descriptors of its process. */
class OpenFilesTest {
    private static final File DESCRIPTORS = new File("/proc/self/fd");

    @TempDir
    private Path directory;

    @ParameterizedTest
    @EnumSource
    void filesThatAreFullAreClosed(Durability durability) {
        assumeTrue(DESCRIPTORS.isDirectory(), "only Linux shows what a process has open, under " + DESCRIPTORS);
        JournalConfig config = Directories.config(directory).withDurability(durability);
        try (Journal journal = ChronicleJournal.open(Directories.IDENTITY, config)) {
            for (int index = 1; index <= 100; index++) {
                EntryBatch.from(index).commands(1, "x".repeat(50_000)).appendTo(journal);
                journal.flush();
            }
            assertThat(Directories.cycles(directory)).hasSizeGreaterThan(20);
            Awaitility.await().until(() -> openSegments() <= Directories.MADE_AHEAD + 2);
        }
    }

    /** Whoever cannot open a folder has not synced it, and may try again. */
    @Test
    void aFolderThatCannotBeOpenedForAMomentCostsNothing() {
        AtomicInteger left = new AtomicInteger();
        ForceFile disk = new ForceFile() {
            @Override
            public void force(FileChannel channel) throws IOException {
                channel.force(false);
            }

            @Override
            public void forceNames(FileChannel folder) throws IOException {
                if (Thread.currentThread().getName().startsWith("balsa-journal-files-") && left.getAndDecrement() > 0) {
                    throw new ClosedChannelException();
                }
                folder.force(true);
            }
        };
        JournalConfig config = Directories.config(directory);
        try (Journal journal = new RecordJournal(
                ChronicleRecordStore.open(config, disk), Directories.IDENTITY, config, new OwnThreads(1))) {
            left.set(1);
            String payload = "x".repeat(50_000);
            for (int index = 1; index <= 50; index++) {
                Awaitility.await()
                        .pollInterval(Duration.ofMillis(1))
                        .until(() -> journal.isReady(payload.length() + 100));
                EntryBatch.from(index).commands(1, payload).appendTo(journal);
            }
            assertThat(left).hasValueLessThan(1);
        }
        assertThat(Directories.inspect(directory).recovered().lastIndex()).isEqualTo(50);
    }

    private long openSegments() {
        long count = 0;
        String[] names = DESCRIPTORS.list();
        for (String name : names == null ? new String[0] : names) {
            try {
                Path open = Files.readSymbolicLink(DESCRIPTORS.toPath().resolve(name));
                count += open.startsWith(directory) && open.toString().endsWith(".cq4") ? 1 : 0;
            } catch (IOException closedMeanwhile) {
                continue;
            }
        }
        return count;
    }
}
