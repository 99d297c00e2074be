package io.balsa.journal;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.harness.TestDisk;
import io.balsa.journal.chronicle.ChronicleRecordStore;
import io.balsa.spi.EntryBatch;
import io.balsa.spi.Journal;
import io.balsa.spi.JournalException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** A file system of two megabytes; without the right to mount one only the store in memory is tested. */
class FullDiskTest {
    @TempDir
    private Path directory;

    private final Directories.Payloads events = new Directories.Payloads();

    @Tag("thorough")
    @ParameterizedTest
    @MethodSource("io.balsa.journal.Directories#configs")
    void aWriteThatDidNotAskStopsTheJournalOnceTheReserveIsGone(JournalConfig any) throws IOException {
        TestDisk tiny = TestDisk.inMemory(directory.resolve("disk"), 2);
        Path disk = tiny.path();
        JournalConfig config = any.in(disk.resolve("data"));
        Path ballast = Files.write(disk.resolve("ballast"), new byte[512 * 1024]);
        long acknowledged;
        try (Journal journal = ChronicleJournal.open(Directories.IDENTITY, config)) {
            acknowledged = writeUntilFull(journal, disk);
        }
        assertThat(acknowledged).isGreaterThan(5);
        Files.deleteIfExists(config.directory().resolve("reserve"));
        Files.deleteIfExists(config.directory().resolve("reserve-snapshot"));
        // A journal that ends gives back what it had prepared, which may be enough to begin a new life.
        tiny.fill();
        assertThatThrownBy(() -> ChronicleJournal.open(Directories.IDENTITY, config))
                .isInstanceOf(JournalException.class)
                .hasMessageContaining("room");

        Files.delete(ballast);
        tiny.free();
        try (Journal journal = ChronicleJournal.open(Directories.IDENTITY, config)) {
            assertThat(journal.recovered().lastIndex()).isGreaterThanOrEqualTo(acknowledged);
            EntryBatch.from(journal.recovered().lastIndex() + 1)
                    .commands(1, "more")
                    .appendTo(journal);
        }
    }

    /** The present file may be one that was made when there was none to be written again, and needs room of its own. */
    @Tag("thorough")
    @Test
    void purgedFilesGiveWayToWhatOthersWrite() throws IOException {
        TestDisk tiny = TestDisk.inMemory(directory.resolve("disk"), 2);
        Path disk = tiny.path();
        JournalConfig config =
                Directories.config(disk.resolve("data")).withDurability(Durability.PAGE_CACHE).toBuilder()
                        .prepareLimit(1)
                        .build();
        try (Journal journal = ChronicleJournal.open(Directories.IDENTITY, config)) {
            int last = 0;
            while (last < 50) {
                EntryBatch.from(++last).commands(1, "x".repeat(20_000)).appendTo(journal);
            }
            journal.purgeBefore(last);
            journal.poll(events);
            Path pool = config.directory().resolve("pool");
            Awaitility.await()
                    .until(() -> pool.toFile().list() != null && pool.toFile().list().length > 1);
            Files.write(disk.resolve("other"), new byte[(int) disk.toFile().getUsableSpace() - 100_000]);

            for (int more = 0; more < 2; more++) {
                EntryBatch.from(++last).commands(1, "x".repeat(20_000)).appendTo(journal);
            }
            Awaitility.await().until(() -> disk.toFile().getUsableSpace() > 200_000);
        }
    }

    @Tag("thorough")
    @Test
    void theReserveMakesRoomForAMissingMarkAndForNotes() throws IOException {
        TestDisk tiny = TestDisk.inMemory(directory.resolve("disk"), 2);
        Path disk = tiny.path();
        JournalConfig config = Directories.config(disk.resolve("data"));
        try (Journal _ = ChronicleJournal.open(Directories.IDENTITY, config)) {
            Awaitility.await()
                    .until(() -> config.directory().resolve("reserve").toFile().length() >= 256 * 1024);
        }
        Files.delete(config.directory().resolve("mark"));

        try (ChronicleRecordStore store = ChronicleRecordStore.open(config)) {
            tiny.fill();
            store.mark(7);
            assertThat(store.mark()).isEqualTo(7);
            for (String name : List.of(RepairNote.NAME, "diverged")) {
                tiny.fill();
                store.note(name, new byte[] {1});
                assertThat(store.note(name)).containsExactly(1);
            }
        }
    }

    private long writeUntilFull(Journal journal, Path disk) {
        long acknowledged = 0;
        long previous = 0;
        for (int index = 1; index < 1_000; index++) {
            long last = index;
            try {
                long position =
                        EntryBatch.from(index).commands(1, "x".repeat(20_000)).appendTo(journal);
                journal.flush();
                while (events.durable < previous) {
                    journal.poll(events);
                }
                acknowledged = index - 1;
                previous = position;
            } catch (JournalException full) {
                assertThat(full.getMessage()).contains(disk.toString(), "make room");
                assertThatThrownBy(() -> EntryBatch.from(last).commands(1, "y").appendTo(journal))
                        .isInstanceOf(JournalException.class);
                return acknowledged;
            }
        }
        throw new AssertionError("the disk never was full");
    }

    @Test
    void aFullStoreStopsTheJournalAndRoomLetsItStartAgain() {
        MemoryStore store = new MemoryStore(8192);
        JournalConfig config = JournalConfig.of(directory);
        RecordJournal journal = new RecordJournal(store, Directories.IDENTITY, config, new ManualThreads());
        EntryBatch.from(1).commands(1, "a").appendTo(journal);
        store.full(true);

        assertThatThrownBy(() -> EntryBatch.from(2).commands(1, "b").appendTo(journal))
                .isInstanceOf(JournalException.class);
        store.full(false);
        assertThatThrownBy(() -> EntryBatch.from(2).commands(1, "b").appendTo(journal))
                .isInstanceOf(JournalException.class);

        RecordJournal next = new RecordJournal(store.afterKill(), Directories.IDENTITY, config, new ManualThreads());
        assertThat(next.recovered().lastIndex()).isEqualTo(1);
    }
}
