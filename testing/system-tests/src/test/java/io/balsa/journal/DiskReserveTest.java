package io.balsa.journal;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.harness.TestDisk;
import io.balsa.spi.EntryBatch;
import io.balsa.spi.Journal;
import io.balsa.spi.SnapshotStore;
import io.balsa.spi.SnapshotStoreContract;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.Callable;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** A journal on a real file system that another program fills. */
@Tag("thorough")
class DiskReserveTest {
    private static final int DISK_MIB = 32;
    private static final String COMMAND = "x".repeat(20_000);
    private static final int LENGTH = COMMAND.length() + 64;

    @TempDir
    private Path directory;

    private TestDisk disk;
    private final Directories.Payloads events = new Directories.Payloads();
    private long last;

    @BeforeEach
    void mount() {
        disk = TestDisk.inMemory(directory.resolve("disk"), DISK_MIB);
    }

    @ParameterizedTest
    @MethodSource("io.balsa.journal.Directories#configs")
    void itVotesRestartsAndResumes(JournalConfig any) throws IOException {
        JournalConfig config = any.in(disk.path().resolve("data"));
        try (Journal journal = open(config)) {
            disk.fill();
            while (journal.spareBytes() > 0) {
                append(journal);
            }
            assertThat(last).isGreaterThan(100);
            while (journal.isReady(LENGTH)) {
                EntryBatch.from(++last).commands(1, COMMAND).appendTo(journal);
            }
            disk.fill();
            journal.storeVote(1, 2);
            journal.keepNote("members", new byte[100]);
            journal.awaitNotes();
        }
        disk.fill();
        try (Journal journal = ChronicleJournal.open(Directories.IDENTITY, config)) {
            assertThat(journal.recovered().lastIndex()).isEqualTo(last);
            assertThat(journal.recovered().votedFor()).isEqualTo(2);
            until(() -> journal.spareBytes() == 0);

            disk.free();

            until(() -> journal.spareBytes() == Journal.UNLIMITED);
            append(journal);
        }
    }

    @Test
    void aSnapshotHasRoomAndPurgingTheCurrentSegmentEndsTheShortage() throws IOException {
        JournalConfig config = Directories.config(disk.path().resolve("data")).withSizes(64 << 20, 64 << 10, 64 << 10);
        try (Journal journal = open(config)) {
            while (last < 400) {
                append(journal);
            }
            disk.fill();
            while (journal.spareBytes() == Journal.UNLIMITED) {
                append(journal);
            }

            SnapshotStore snapshots = Objects.requireNonNull(journal.snapshots());
            try (SnapshotStore.Writing writing = snapshots.write(SnapshotStoreContract.head(last))) {
                writing.state().write(new byte[1 << 20]);
                writing.finish();
            }
            journal.purgeBefore(last + 1);

            until(() -> journal.poll(events) >= 0 && journal.spareBytes() == Journal.UNLIMITED);
            assertThat(journal.firstIndex()).isEqualTo(last + 1);
        }
    }

    private static Journal open(JournalConfig config) {
        Journal journal = ChronicleJournal.open(Directories.IDENTITY, config);
        until(() -> config.directory().resolve("reserve-snapshot").toFile().length() == config.reserveSize() / 2);
        return journal;
    }

    private void append(Journal journal) {
        if (!journal.isReady(LENGTH)) {
            until(() -> journal.isReady(LENGTH));
        }
        EntryBatch.from(++last).commands(1, COMMAND).appendTo(journal);
        journal.flush();
    }

    private static void until(Callable<Boolean> condition) {
        Awaitility.await()
                .pollInSameThread()
                .pollInterval(Duration.ofMillis(1))
                .atMost(Duration.ofSeconds(30))
                .until(condition);
    }
}
