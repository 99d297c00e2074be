package io.balsa.journal.snapshot;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.internal.eventloop.BackgroundTasks;
import io.balsa.internal.snapshot.DivergedSnapshots;
import io.balsa.spi.SnapshotHead;
import io.balsa.spi.SnapshotStore;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class BundledSnapshotsTest {
    private static final int CATALOGUE = Integer.MAX_VALUE;

    @TempDir
    Path directory;

    private final Disk disk = new Disk();
    private SnapshotStore host;

    /** Counts the syncs, and makes none. */
    private static final class Disk implements FileOperations {
        int syncs;
        int syncsLeft = Integer.MAX_VALUE;
        boolean isFull;
        boolean lacksMemory;

        @Override
        public FileChannel open(Path file) throws IOException {
            if (lacksMemory) {
                throw new OutOfMemoryError("injected");
            }
            if (isFull) {
                throw new IOException("No space left on device");
            }
            return FileOperations.super.open(file);
        }

        @Override
        public void sync(FileChannel file) throws IOException {
            syncFolder(Path.of(""));
        }

        @Override
        public void syncFolder(Path folder) throws IOException {
            syncs++;
            if (syncsLeft-- <= 0) {
                throw new IOException("injected");
            }
        }
    }

    @BeforeEach
    void start() throws IOException {
        disk.syncsLeft = Integer.MAX_VALUE;
        host = new BundledSnapshots(SnapshotFiles.open(directory, disk));
        host.openGroups();
    }

    @Test
    void aHundredSnapshotsShareOneFileAndItsSyncs() throws IOException {
        share(10, 1);
        disk.syncs = 0;

        List<CompletableFuture<Void>> durable = new ArrayList<>();
        for (int group = 1; group <= 100; group++) {
            durable.add(stage(group, 20));
        }
        assertThat(durable).noneMatch(CompletableFuture::isDone);
        assertThat(indexes(100)).isEmpty();
        assertThat(host.needsFlush()).isTrue();
        host.flush();

        assertThat(disk.syncs).isEqualTo(2);
        assertThat(durable).allMatch(CompletableFuture::isDone);
        assertThat(host.needsFlush()).isFalse();
        start();
        assertThat(indexes(1)).containsExactly(20L, 10L);
        assertThat(indexes(100)).containsExactly(20L);
        assertContent(group(100).open(head(20)), 20);
    }

    @Test
    void aGroupKeepsItsTwoNewestWhereverTheyAre() throws IOException {
        write(1, 10);
        write(1, 20);
        share(30, 1);
        assertThat(indexes(1)).containsExactly(30L, 20L);
        assertThat(files("1")).hasSize(1);

        write(1, 40);
        assertThat(indexes(1)).containsExactly(40L, 30L);
        start();
        assertThat(indexes(1)).containsExactly(40L, 30L);
        assertThat(group(1).list()).isSameAs(group(1).list());
    }

    @ParameterizedTest
    @CsvSource({"5000, 10, 10", "10, 5000, 10", "10, 0, 5000", "2000, 2000, 2000", "200000, 0, 0"})
    void aLongerSnapshotGetsAFileOfItsOwn(int state, int sessions, int timers) throws IOException {
        try (SnapshotStore.Writing file = group(1).writeShared(head(10))) {
            for (byte next : bytes(state, 1)) {
                file.state().write(next);
            }
            file.keepSessions(bytes(sessions, 2));
            try (OutputStream section = file.writeTimers()) {
                section.write(bytes(timers, 3));
            }
            try (InputStream written = requireNonNull(file.readBack())) {
                assertThat(written.readAllBytes()).isEqualTo(bytes(state, 1));
            }
            file.finish();
            assertThat(file.durable()).isCompleted();
        }

        assertThat(host.needsFlush()).isFalse();
        try (SnapshotStore.Content content = group(1).open(head(10))) {
            assertThat(content.state().readAllBytes()).isEqualTo(bytes(state, 1));
            assertThat(content.sessions()).isEqualTo(bytes(sessions, 2));
            assertThat(content.timers()).isEqualTo(bytes(timers, 3));
        }
    }

    @Test
    void itIsSentAsTheFileThatItWouldHaveHad() throws IOException {
        share(10, 1);
        write(2, 10);

        try (SnapshotStore.Sending sending = group(1).send(head(10))) {
            byte[] sent = new byte[(int) sending.length()];
            sending.read(0, sent, 0, sent.length);
            assertThat(files("2").getFirst()).hasBinaryContent(sent);
        }
    }

    /** At offset 20 the start notices it, and in the middle only a reader of the state. */
    @ParameterizedTest
    @ValueSource(ints = {20, 150})
    void aDamagedGenerationCostsEachGroupOnlyItsNewestSnapshot(int offset) throws IOException {
        share(10, 1, 2);
        share(20, 1, 2);
        share(30, 1);
        damageNewest(offset);
        List<String> lines = new ArrayList<>();
        assertThat(requireNonNull(
                                SnapshotFiles.checkGroups(directory, lines::add).get(1))
                        .index())
                .isEqualTo(20);
        assertThat(lines).anyMatch(line -> line.startsWith(SnapshotFiles.DAMAGED));

        start();
        assertThat(indexes(1)).containsExactly(20L, 10L);
        assertThat(indexes(2)).containsExactly(20L, 10L);

        assertThat(host.needsFlush()).isTrue();
        host.flush();
        damageNewest(offset);
        start();
        assertContent(group(1).open(head(20)), 20);
    }

    @Test
    void whatAScrubFindsIsWrittenAgainFromMemory() throws IOException {
        share(10, 1);
        share(20, 1);
        damageNewest(150);

        host.scrub(_ -> {});
        assertThat(host.needsFlush()).isTrue();
        host.flush();

        start();
        assertThat(indexes(1)).containsExactly(20L, 10L);
        assertThat(host.needsFlush()).isFalse();
    }

    @Test
    void aDivergedSnapshotIsKeptAsEvidenceAndNothingOlderComesBack() throws IOException {
        share(10, 1, 2);
        share(20, 1);
        write(1, 30);

        group(1).keepAsEvidence(head(20));

        assertThat(indexes(1)).containsExactly(30L);
        assertThat(files("1")).anyMatch(file -> file.toString().endsWith(SnapshotName.DIVERGED));
        damageNewest(20);
        start();
        assertThat(indexes(1)).containsExactly(30L);
        assertThat(indexes(2)).containsExactly(10L);
    }

    @Test
    void aSnapshotLeavesTheListEvenIfTheDiskRefuses() throws IOException {
        share(10, 1);
        disk.syncsLeft = 0;

        assertThatThrownBy(() -> group(1).reject(head(10))).isInstanceOf(IOException.class);

        assertThat(indexes(1)).isEmpty();
    }

    @Test
    void aDeletedGroupIsInNeitherGenerationAndItsLastSnapshotIsNotWritten() throws IOException {
        share(10, 1, 2);
        share(20, 1, 2);
        var unused = stage(1, 30);

        host.deleteGroup(1);
        assertThat(indexes(1)).isEmpty();
        damageNewest(20);
        assertThat(SnapshotFiles.checkGroups(directory, _ -> {})).containsOnlyKeys(2);

        host.flush();
        start();
        assertThat(indexes(1)).isEmpty();
        assertThat(indexes(2)).containsExactly(20L, 10L);
    }

    @Test
    void aDeletionThatEndedBetweenTheGenerationsIsReportedAtTheStart() throws IOException {
        share(10, 1, 2);
        disk.syncsLeft = 3;
        assertThatThrownBy(() -> host.deleteGroup(1)).isInstanceOf(IOException.class);

        disk.syncsLeft = Integer.MAX_VALUE;
        host = new BundledSnapshots(SnapshotFiles.open(directory, disk));
        assertThat(host.openGroups(group -> group == 1)).containsExactly(1, 2);
        host.deleteGroup(1);

        damageNewest(20);
        assertThat(SnapshotFiles.checkGroups(directory, _ -> {})).containsOnlyKeys(2);
    }

    @Test
    void anOperatorDiscardsTheSnapshotsOfOneGroupOnce() throws IOException {
        share(10, 1, 2);
        share(20, 1, 2);
        discard(1);

        start();
        assertThat(indexes(1)).isEmpty();
        assertThat(indexes(2)).containsExactly(20L, 10L);

        write(1, 30);
        start();
        assertThat(indexes(1)).containsExactly(30L);
    }

    @Test
    void aFailedWriteFailsTheSnapshotsOfItsBundleAndListsNone() throws IOException {
        share(10, 1);
        CompletableFuture<Void> durable = stage(1, 20);
        disk.syncsLeft = 0;

        host.flush();

        assertThat(durable).isCompletedExceptionally();
        assertThat(indexes(1)).containsExactly(10L);
    }

    @Test
    void theOfflineCommandsFindTheNewestSnapshotOfEachGroup() throws IOException {
        write(CATALOGUE, 5);
        write(1, 10);
        share(20, 1, 2, 300);
        write(2, 30);

        var heads = SnapshotFiles.checkGroups(directory, _ -> {});
        HostBackupFile.copyNewest(
                directory,
                directory.resolve("backup"),
                new HostBackupFile.Selection(CATALOGUE, _ -> true),
                HeldSection.Source.NONE,
                _ -> {});
        HostBackupFile backup = HostBackupFile.read(directory.resolve("backup"));

        assertThat(backup.heads()).containsOnlyKeys(1, 2, 300, CATALOGUE);
        for (int group : List.of(1, 2, 300)) {
            long index = group == 2 ? 30 : 20;
            assertContent(SnapshotFiles.openOfGroup(directory, group, requireNonNull(heads.get(group))), index);
            assertContent(backup.open(group), index);
            SnapshotSource source = SnapshotSource.ofGroup(directory, group);
            assertContent(source.open(source.snapshots().getFirst()), index);
        }
    }

    @Test
    void whatARewriteHasDroppedDoesNotComeBackFromMemory() throws IOException {
        share(10, 1, 2);
        share(20, 1);
        write(1, 30);
        write(1, 40);
        host.deleteGroup(2);

        group(1).keepAsEvidence(head(30));

        assertThat(indexes(1)).containsExactly(40L);
        share(50, 3);
        start();
        assertThat(indexes(1)).containsExactly(40L);
    }

    @Test
    void aDivergedStateLeavesAFullDiskOnceThatHasRoom() throws IOException {
        share(10, 1, 2);
        share(20, 1);
        disk.isFull = true;
        DivergedSnapshots.setAside(group(1), head(30), new BackgroundTasks(Runnable::run), () -> {});
        assertThat(host.needsFlush()).isTrue();
        assertThatThrownBy(host::flush).isInstanceOf(IOException.class);

        disk.isFull = false;
        host.flush();

        assertThat(host.needsFlush()).isFalse();
        start();
        assertThat(indexes(1)).isEmpty();
        assertThat(indexes(2)).containsExactly(10L);
    }

    @Test
    void anErrorFailsTheSnapshotsOfEveryBundle() throws IOException {
        List<CompletableFuture<Void>> durable = List.of(stage(1, 10), stage(300, 10));
        disk.lacksMemory = true;

        assertThatCode(host::flush).doesNotThrowAnyException();

        assertThat(durable).allMatch(CompletableFuture::isCompletedExceptionally);
        assertThat(host.needsFlush()).isFalse();
    }

    @Test
    void aHostStartsOnAFullDiskAndDiscardsLater() throws IOException {
        share(10, 1, 2);
        Path mark = discard(1);
        disk.isFull = true;

        start();
        assertThat(indexes(1)).isEmpty();
        assertThat(indexes(2)).containsExactly(10L);
        assertThat(mark).exists();

        disk.isFull = false;
        write(1, 30);
        host.flush();
        assertThat(mark).doesNotExist();
        damageNewest(20);
        start();
        assertThat(indexes(1)).containsExactly(30L);
    }

    @Test
    void theOfflineCommandsFindNoSnapshotOfADiscardedGroup() throws IOException {
        write(CATALOGUE, 5);
        write(1, 5);
        share(10, 1, 2);
        discard(1);
        List<String> warnings = new ArrayList<>();

        assertThat(SnapshotFiles.checkGroups(directory, _ -> {})).containsOnlyKeys(2, CATALOGUE);
        assertThat(SnapshotSource.ofGroup(directory, 1).snapshots()).isEmpty();
        assertThat(SnapshotFiles.newestOfGroup(directory, 1)).isNull();
        assertThat(backUp(warnings).heads()).containsOnlyKeys(2, CATALOGUE);
        assertThat(warnings).singleElement().asString().contains("discard");
        start();
        assertThat(indexes(1)).isEmpty();
    }

    @Test
    void aBackupWarnsOfAGenerationThatWasSetAside() throws IOException {
        write(CATALOGUE, 5);
        share(10, 1);
        share(20, 1);
        damageNewest(20);
        start();
        List<String> warnings = new ArrayList<>();

        assertContent(backUp(warnings).open(1), 10);

        assertThat(warnings).singleElement().asString().contains("bundle-1", SnapshotName.REJECTED);
    }

    @Test
    void openingASnapshotNoticesThatItsBundleWasDeleted() throws IOException {
        share(10, 1);
        group(1).open(head(10)).close();
        assertThat(host.needsFlush()).isFalse();
        Files.move(directory.resolve("groups/bundle-1"), directory.resolve("elsewhere"));

        assertContent(group(1).open(head(10)), 10);
        host.flush();

        start();
        assertThat(indexes(1)).containsExactly(10L);
    }

    @Test
    void aBundledSnapshotEndsTheTransfersThatItSupersedes() throws IOException {
        group(1).receive(head(15), 1000).close();
        share(10, 1);
        assertThat(files("1")).hasSize(1);

        share(20, 1);
        assertThat(files("1")).isEmpty();

        group(1).receive(head(15), 1000).close();
        start();
        assertThat(files("1")).isEmpty();
    }

    private Path discard(int group) throws IOException {
        return Files.createFile(
                Files.createDirectories(directory.resolve("groups/" + group)).resolve("discard"));
    }

    private HostBackupFile backUp(List<String> warnings) throws IOException {
        return HostBackupFile.copyNewest(
                directory,
                directory.resolve("backup"),
                new HostBackupFile.Selection(CATALOGUE, _ -> true),
                HeldSection.Source.NONE,
                warnings::add);
    }

    private SnapshotStore group(int id) {
        return requireNonNull(host.ofGroup(id));
    }

    private List<Long> indexes(int group) {
        return group(group).list().stream().map(SnapshotHead::index).toList();
    }

    private void share(long index, int... groups) throws IOException {
        for (int group : groups) {
            var unused = stage(group, index);
        }
        host.flush();
    }

    private CompletableFuture<Void> stage(int group, long index) throws IOException {
        return fill(group(group).writeShared(head(index)), index);
    }

    private void write(int group, long index) throws IOException {
        assertThat(fill(group(group).write(head(index)), index)).isCompleted();
    }

    private static CompletableFuture<Void> fill(SnapshotStore.Writing file, long index) throws IOException {
        try (file) {
            file.state().write(bytes(32, index));
            file.keepSessions(bytes(100, index + 1));
            file.keepTimers(bytes(24, index + 2));
            file.finish();
            return file.durable();
        }
    }

    private static void assertContent(SnapshotStore.Content content, long index) throws IOException {
        try (content) {
            assertThat(content.state().readAllBytes()).isEqualTo(bytes(32, index));
            assertThat(content.sessions()).isEqualTo(bytes(100, index + 1));
            assertThat(content.timers()).isEqualTo(bytes(24, index + 2));
        }
    }

    private static SnapshotHead head(long index) {
        return new SnapshotHead(index, 2, 3, 1, bytes(40, 0), index * 7);
    }

    private static byte[] bytes(int length, long seed) {
        byte[] bytes = new byte[length];
        new Random(seed).nextBytes(bytes);
        return bytes;
    }

    private List<Path> files(String folder) throws IOException {
        try (Stream<Path> files = Files.list(directory.resolve("groups").resolve(folder))) {
            return files.sorted().toList();
        }
    }

    private void damageNewest(int offset) throws IOException {
        Path newest = files("bundle-1").stream()
                .filter(file -> file.toString().endsWith(SnapshotName.WHOLE))
                .toList()
                .getLast();
        byte[] bytes = Files.readAllBytes(newest);
        bytes[offset] ^= 1;
        Files.write(newest, bytes);
    }
}
