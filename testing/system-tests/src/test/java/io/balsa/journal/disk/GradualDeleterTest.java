package io.balsa.journal.disk;

import static io.balsa.journal.disk.GradualDeleter.STEP;
import static io.balsa.journal.disk.SteppedDeleter.LENGTH;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.balsa.harness.CleanUp;
import io.balsa.harness.Program;
import io.balsa.journal.JournalConfig;
import io.balsa.journal.chronicle.ChronicleRecordStore;
import io.balsa.journal.snapshot.SnapshotFiles;
import io.balsa.server.cluster.LoopDisk;
import io.balsa.spi.SnapshotHead;
import io.balsa.spi.SnapshotStoreContract;
import java.io.IOException;
import java.io.InputStream;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Objects;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Deletions of real files, stopped between their steps. */
class GradualDeleterTest {
    private static final byte[] CONTENT = SnapshotStoreContract.state(1, LENGTH);

    @TempDir
    private Path directory;

    private SteppedDeleter stepped() throws IOException {
        SteppedDeleter.assumeSupported(directory);
        return CleanUp.later(new SteppedDeleter(directory));
    }

    private Path file(String name) throws IOException {
        return Files.write(directory.resolve(name), CONTENT);
    }

    @Test
    void theNameGoesAtOnceAndTheBlocksInSteps() throws IOException {
        SteppedDeleter stepped = stepped();
        stepped.deleter.delete(file("large"));
        assertThat(directory).isEmptyDirectory();
        stepped.awaitGap();
        assertThat(stepped.deleter.pendingBytes()).isEqualTo(LENGTH - STEP);
        stepped.goOn();
        await().until(() -> stepped.deleter.pendingBytes() == 0);
    }

    @Test
    void allSpaceIsFreedOnRequestWithoutWaitingForAGap() throws IOException {
        SteppedDeleter stepped = stepped();
        stepped.deleter.delete(file("first"));
        stepped.deleter.delete(file("second"));
        stepped.awaitGap();
        assertThat(OpenFiles.deletedIn(directory)).hasSize(2);
        stepped.deleter.freeAll();
        assertThat(OpenFiles.deletedIn(directory)).isEmpty();
    }

    @Test
    void deletingLeavesNoGapsWhileItIsBehindTheWriting() throws IOException {
        SteppedDeleter stepped = stepped();
        stepped.deleter.delete(file("large"));
        stepped.awaitGap();
        stepped.scheduler.onLogWritten(LENGTH);
        stepped.scheduler.onSnapshotWritten(LENGTH);
        stepped.endOneGap();
        await().until(() -> stepped.deleter.pendingBytes() == 0);
    }

    @Test
    void theTargetOfASymbolicLinkStaysWhole() throws IOException {
        SteppedDeleter stepped = stepped();
        Path target = file("target");
        stepped.goOn();
        stepped.deleter.delete(Files.createSymbolicLink(directory.resolve("link"), target));
        await().until(() -> stepped.deleter.pendingBytes() == 0);
        assertThat(Files.readAllBytes(target)).isEqualTo(CONTENT);
    }

    /** The file is mapped without a descriptor, as a segment is. The later file shows that the deleter has tried this one. */
    @Test
    void aMappedFileWaitsUntilItIsUnmapped() throws IOException {
        SteppedDeleter stepped = stepped();
        stepped.goOn();
        Path file = file("mapped");
        try (Arena arena = Arena.ofConfined()) {
            MemorySegment mapped;
            try (FileChannel channel = FileChannel.open(file)) {
                mapped = channel.map(FileChannel.MapMode.READ_ONLY, 0, LENGTH, arena);
            }
            stepped.deleter.delete(file);
            stepped.deleter.delete(file("later"));
            await().until(() -> stepped.deleter.pendingBytes() <= LENGTH);
            assertThat(OpenFiles.deletedIn(directory).stream()
                            .map(open -> open.toFile().length()))
                    .contains((long) LENGTH);
            assertThat(mapped.mismatch(MemorySegment.ofArray(CONTENT))).isEqualTo(-1);
        }
        await().until(() -> stepped.deleter.pendingBytes() == 0);
    }

    private static ChronicleRecordStore store(JournalConfig.Builder config) {
        return CleanUp.later(ChronicleRecordStore.open(config.build()));
    }

    private JournalConfig.Builder config() throws IOException {
        SteppedDeleter.assumeSupported(directory);
        return JournalConfig.builder(directory).pacingMinFreeSpace(0);
    }

    @Test
    void aFileThatIsOpenOrLinkedIsNoRoomForASnapshot() throws IOException {
        ChronicleRecordStore store = store(config());
        long room = store.spareRoom().bytes().getAsLong();
        try (InputStream copy = Files.newInputStream(file("copied"))) {
            Files.createLink(directory.resolve("link"), file("linked"));
            store.deleter().delete(directory.resolve("copied"));
            store.deleter().delete(directory.resolve("linked"));

            assertThat(store.spareRoom().bytes().getAsLong()).isEqualTo(room);
            assertThat(copy.readAllBytes()).isEqualTo(CONTENT);
        }
    }

    @Test
    void aWaitingFileIsReclaimableOnceItsReaderHasFinished() throws IOException {
        SteppedDeleter stepped = stepped();
        stepped.deleter.delete(file("first"));
        stepped.awaitGap();
        try (InputStream _ = Files.newInputStream(file("copied"))) {
            stepped.deleter.delete(directory.resolve("copied"));
            stepped.deleter.delete(file("unused"));
            assertThat(stepped.deleter.reclaimableBytes()).isEqualTo(2L * LENGTH - STEP);
        }
        stepped.endOneGap();
        await().until(() -> stepped.deleter.reclaimableBytes() == 3L * LENGTH - 2 * STEP);
    }

    @Test
    void noMoreFilesWaitThanTheKeyAllows() throws IOException {
        GradualDeleter deleter = store(config().maxPendingDeletions(1)).deleter();
        try (InputStream _ = Files.newInputStream(file("first"));
                InputStream _ = Files.newInputStream(file("second"))) {
            deleter.delete(directory.resolve("first"));
            deleter.delete(directory.resolve("second"));

            assertThat(deleter.pendingBytes()).isEqualTo(LENGTH);
        }
    }

    @ParameterizedTest
    @CsvSource({"0, true", "1000000000000000000, false"})
    void workIsPacedWhileMoreIsFreeThanTheKeySays(long minFreeSpace, boolean isPaced) throws IOException {
        DiskScheduler scheduler =
                store(config().pacingMinFreeSpace(minFreeSpace)).scheduler();
        scheduler.onSyncBegins();

        assertThat(scheduler.isPacing()).isEqualTo(isPaced);
    }

    /** An open() during a step breaks the lease, which signals this process. */
    @Tag("thorough")
    @Test
    void openingAFileWhileItShrinksDoesNotEndTheProcess() throws IOException {
        SteppedDeleter.assumeSupported(directory);
        Path path = file("large");
        UnlinkedFile file = Objects.requireNonNull(UnlinkedFile.open(path));
        Files.delete(path);
        Path open = OpenFiles.deletedIn(directory).getFirst();
        FutureTask<Long> shrinking = new FutureTask<>(() -> {
            while (file.length() > STEP) {
                file.shrink(16 * 1024);
            }
            return file.length();
        });
        Thread.ofPlatform().daemon().start(shrinking);
        try {
            while (!shrinking.isDone()) {
                FileChannel.open(open).close();
                Thread.yield();
            }
            assertThat(shrinking.resultNow()).isEqualTo(STEP);
        } finally {
            file.close();
        }
    }

    @Tag("thorough")
    @ParameterizedTest
    @CsvSource({"ext4, kill", "ext4, cut", "ext4, sync and cut", "xfs, kill", "xfs, cut", "xfs, sync and cut"})
    void aCrashBetweenTwoStepsLeavesNothingBehind(String fileSystem, String crash) throws Exception {
        Path data = directory.resolve("disk");
        LoopDisk disk = mount(data, fileSystem);
        long freeBefore = data.toFile().getUsableSpace();
        try (Program deleting = Program.java(SteppedDeleter.class, data).started()) {
            // A snapshot is a little longer than its state, and the first step takes that part.
            deleting.awaitOutput("pending " + LENGTH + ".");
            if (crash.startsWith("sync")) {
                Program.of("sync", "-f", data).run(0);
            }
            if (crash.endsWith("cut")) {
                disk.cutPower();
            }
            deleting.kill();
        }
        if (crash.endsWith("cut")) {
            disk.restorePower();
        }
        try (SnapshotFiles store = SnapshotFiles.open(data)) {
            assertThat(store.rejectedIndexes()).isEmpty();
            assertThat(store.list()).extracting(SnapshotHead::index).containsExactly(3L, 2L);
            for (SnapshotHead head : store.list()) {
                try (InputStream state = store.read(head)) {
                    assertThat(state.readAllBytes()).isEqualTo(SnapshotStoreContract.state(head.index(), LENGTH));
                }
            }
        }
        assertThat(data.resolve("snapshots").toFile().list()).hasSize(2);
        await().until(() -> freeBefore - data.toFile().getUsableSpace() < 2L * LENGTH + STEP);
    }

    private static LoopDisk mount(Path path, String fileSystem) {
        try {
            LoopDisk disk = LoopDisk.create(path, 400 << 20, fileSystem);
            CleanUp.later(disk::detach);
            return disk;
        } catch (IOException e) {
            return Assumptions.abort("cannot mount a disk: " + e.getMessage());
        }
    }
}
