package io.balsa.journal;

import static io.balsa.spi.SnapshotStoreContract.head;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.harness.Program;
import io.balsa.harness.TestDisk;
import io.balsa.journal.snapshot.SnapshotFiles;
import io.balsa.spi.EntryBatch;
import io.balsa.spi.Journal;
import io.balsa.spi.SnapshotStore;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.Callable;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A journal and its snapshots on ext4 and XFS without free blocks or inodes. Both have few inodes, so that a test can use them up. */
@ParameterizedClass
@ValueSource(strings = {"ext4 -b 4096 -N 256", "xfs -i maxpct=1,size=2048"})
@Tag("thorough")
class FullFileSystemTest {
    private static final int MIB = 1 << 20;
    private static final int RESERVE = 8 * MIB;
    private static final String COMMAND = "x".repeat(20_000);
    private static final int LENGTH = COMMAND.length() + 64;

    @TempDir
    private Path directory;

    private final String format;
    private final Directories.Payloads events = new Directories.Payloads();
    private TestDisk disk;
    private JournalConfig config;
    private Journal journal;
    private long last;

    FullFileSystemTest(String format) {
        this.format = format;
    }

    @BeforeEach
    void mount() throws Exception {
        disk = TestDisk.image(directory.resolve("disk"), 320, format);
        config = Directories.config(disk.path().resolve("data")).withSizes(64 * MIB, 64 << 10, 64 << 10).toBuilder()
                .reserveSize(RESERVE)
                .build();
        journal = ChronicleJournal.open(Directories.IDENTITY, config);
        until(this::hasReserves);
    }

    @AfterEach
    void close() {
        if (journal != null) {
            journal.close();
        }
    }

    @Test
    void theFirstSnapshotsAndAPurgeEndTheShortage() throws Exception {
        disk.leaveFree(8 * MIB);
        appendUntilFull();
        disk.fill();

        snapshot(snapshots(), last - 1, MIB);
        snapshot(snapshots(), last, MIB);
        journal.purgeBefore(last + 1);

        until(() -> journal.poll(events) >= 0 && !isFull() && hasReserves());
        assertThat(journal.firstIndex()).isEqualTo(last + 1);
    }

    @Test
    void aGroupsFirstSnapshotUsesTheReserve() throws Exception {
        disk.fill();

        snapshots().openGroups();
        SnapshotStore group = Objects.requireNonNull(snapshots().ofGroup(7));
        snapshot(group, 10, MIB);

        assertThat(group.list()).hasSize(1);
    }

    @Test
    void aReceivedSnapshotUsesTheReserve() throws Exception {
        byte[] bytes = snapshotOfAnotherNode();
        disk.fill();

        try (SnapshotStore.Receiving receiving = snapshots().receive(head(10), bytes.length)) {
            receiving.write(bytes, 0, bytes.length);
            receiving.finish();
        }
        journal.beginAfter(head(10));

        assertThat(snapshots().list()).hasSize(1);
        assertThat(journal.firstIndex()).isEqualTo(11);
    }

    @Test
    void anAbandonedTransferGivesItsSpaceToTheNodesOwnSnapshot() throws Exception {
        disk.leaveFree(2 * MIB);
        try (SnapshotStore.Receiving receiving = snapshots().receive(head(9_000), 100 * MIB)) {
            assertThatThrownBy(() -> {
                        for (int pieces = 0; pieces < 100; pieces++) {
                            receiving.write(new byte[MIB], 0, MIB);
                        }
                    })
                    .hasMessageContaining("make room");
        }
        appendUntilFull();

        snapshot(snapshots(), 1, 2 * MIB);

        assertThat(snapshots().list()).hasSize(1);
    }

    @Test
    void theLogsReserveDoesNotTakeTheSpaceOfTheSecondSnapshot() throws Exception {
        disk.fill();
        while (journal.spareBytes() > 2 * MIB) {
            append();
        }
        snapshot(snapshots(), last - 1, MIB);
        until(() -> disk.path().toFile().getUsableSpace() < MIB / 2);

        snapshot(snapshots(), last, MIB);

        assertThat(snapshots().list()).hasSize(2);
    }

    @Test
    void aReserveThatASnapshotUsedIsMadeAgainBeforeTheLogTakesItsSpace() throws Exception {
        snapshot(snapshots(), 1, 5 * MIB);
        until(() -> length("reserve-snapshot") > 6 * MIB);
        disk.leaveFree(8 * MIB);

        snapshot(snapshots(), 2, 5 * MIB);

        until(() -> length("reserve-snapshot") > 6 * MIB);
    }

    @Test
    void aReserveThatWasInUseAtACrashIsMadeAgain() throws Exception {
        journal.close();
        disk.leaveFree(3 * MIB);
        Files.write(config.directory().resolve("reserve-snapshot"), new byte[0]);

        restart();

        until(this::hasReserves);
    }

    @Test
    void deletedReservesAreMadeAgain() throws Exception {
        Files.delete(config.directory().resolve("reserve"));
        Files.delete(config.directory().resolve("reserve-snapshot"));

        until(this::hasReserves);
    }

    @ParameterizedTest
    @CsvSource({"FSYNC,MAPPED", "PAGE_CACHE,MAPPED", "FSYNC,CHANNEL"})
    void itRestartsVotesAndSnapshotsWithoutAFreeBlock(Durability durability, WriteMode mode) throws Exception {
        config = config.withDurability(durability).toBuilder().writeMode(mode).build();
        for (int term = 1; term <= 2; term++) {
            journal.close();
            disk.fill();
            restart();
            assertThat(journal.recovered().lastIndex()).isEqualTo(last);
            disk.fill();
            journal.storeVote(term, 2);
            journal.keepNote("members", new byte[100]);
            journal.awaitNotes();
            for (int entries = 0; entries < 20; entries++) {
                append();
            }
        }
        disk.fill();
        snapshot(snapshots(), last, MIB);
        assertThat(isFull()).isTrue();

        disk.free();

        until(() -> !isFull() && hasReserves());
    }

    /** On XFS the copy shares its blocks with the original, so even overwriting needs space. */
    @Test
    void itRestartsBesideACopyOfItsFiles() throws Exception {
        while (last < 100) {
            append();
        }
        journal.close();
        String copy = "mkdir \"$0.copy\" && cp -r --reflink=auto \"$0\"/life-* \"$0\"/mark \"$0.copy\"";
        Program.of("sh", "-c", copy, config.directory()).run(0);
        disk.fill();

        restart();

        assertThat(journal.recovered().lastIndex()).isEqualTo(last);
    }

    @Test
    void aLackOfInodesIsNamed() throws Exception {
        config = config.withSizes(JournalConfig.MIN_SEGMENT_SIZE, 64 << 10, 64 << 10);
        restart();
        disk.useUpInodes();
        appendUntilFull();

        assertThatThrownBy(() -> snapshot(snapshots(), last, 1)).hasMessageContaining("inodes");
        until(() -> snapshots().shortage().equals("inodes"));

        disk.free();
        until(() -> !isFull());
        append();
    }

    @Test
    void aStartWithoutInodesNamesThem() {
        journal.close();
        disk.useUpInodes();

        assertThatThrownBy(this::restart).hasMessageContaining("inodes");
        disk.useUpInodes();
        config = config.in(disk.path().resolve("new"));
        assertThatThrownBy(this::restart).hasMessageContaining("inodes");
    }

    private byte[] snapshotOfAnotherNode() throws IOException {
        try (SnapshotFiles other = SnapshotFiles.open(directory)) {
            snapshot(other, 10, MIB);
        }
        try (Stream<Path> files = Files.list(directory.resolve("snapshots"))) {
            return Files.readAllBytes(files.findFirst().orElseThrow());
        }
    }

    private static void snapshot(SnapshotStore store, long index, int length) throws IOException {
        try (SnapshotStore.Writing writing = store.write(head(index))) {
            writing.state().write(new byte[length]);
            writing.finish();
        }
    }

    private SnapshotStore snapshots() {
        return Objects.requireNonNull(journal.snapshots());
    }

    private void restart() {
        journal.close();
        journal = ChronicleJournal.open(Directories.IDENTITY, config);
    }

    private boolean isFull() {
        return journal.spareBytes() != Journal.UNLIMITED;
    }

    private boolean hasReserves() {
        return length("reserve") == RESERVE && length("reserve-snapshot") == RESERVE / 2;
    }

    private long length(String file) {
        return config.directory().resolve(file).toFile().length();
    }

    private void appendUntilFull() {
        until(() -> {
            while (!isFull() && journal.isReady(LENGTH)) {
                append();
            }
            return isFull();
        });
    }

    private void append() {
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
