package io.balsa.journal.disk;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.balsa.harness.CleanUp;
import io.balsa.harness.Program;
import io.balsa.harness.TestDisk;
import io.balsa.journal.ChronicleJournal;
import io.balsa.journal.Durability;
import io.balsa.journal.JournalConfig;
import io.balsa.spi.DiskWork;
import io.balsa.spi.EntryBatch;
import io.balsa.spi.Journal;
import io.balsa.spi.JournalEvents;
import io.balsa.spi.NodeIdentity;
import io.balsa.spi.SnapshotHead;
import io.balsa.spi.SnapshotStore;
import io.balsa.spi.SnapshotStoreContract;
import java.io.IOException;
import java.io.InputStream;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.agrona.DirectBuffer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** A real journal deletes snapshots and segments that something else still uses, or whose space is needed. */
@Tag("thorough")
class DeletedFilesTest {
    private static final int LENGTH = 12 << 20;
    private static final int SEGMENT = 4 << 20;
    private static final JournalEvents IGNORED = new JournalEvents() {
        @Override
        public void onDurable(long position) {}

        @Override
        public void onRead(long token, long firstIndex, long lastIndex, DirectBuffer frames, int offset, int length) {}
    };

    @TempDir
    private Path directory;

    private Path data() {
        return directory.resolve("data");
    }

    private Journal open(Durability durability) throws IOException {
        SteppedDeleter.assumeSupported(Files.createDirectories(data()));
        JournalConfig config = JournalConfig.of(data()).withSizes(SEGMENT, 256 * 1024, 256 * 1024).toBuilder()
                .durability(durability)
                .poolSize(0)
                .reserveSize(4 << 20)
                .build();
        return CleanUp.later(ChronicleJournal.open(new NodeIdentity("deleted", 0, 1), config));
    }

    private SnapshotStore openSnapshots() throws IOException {
        return Objects.requireNonNull(open(Durability.FSYNC).snapshots());
    }

    private static void write(SnapshotStore store, long... indexes) throws IOException {
        for (long index : indexes) {
            try (SnapshotStore.Writing writing = store.write(SnapshotStoreContract.head(index))) {
                writing.state().write(SnapshotStoreContract.state(index, LENGTH));
                writing.finish();
            }
        }
    }

    private Path first(String suffix) throws IOException {
        try (Stream<Path> files = Files.walk(data())) {
            return files.filter(file -> file.toString().endsWith(suffix))
                    .sorted()
                    .findFirst()
                    .orElseThrow();
        }
    }

    private List<Path> pending() throws IOException {
        return OpenFiles.deletedIn(data());
    }

    @Test
    void aHardLinkedSnapshotStaysWhole() throws IOException {
        SnapshotStore store = openSnapshots();
        write(store, 1);
        Path snapshot = first(".snapshot");
        byte[] content = Files.readAllBytes(snapshot);
        Path link = Files.createLink(directory.resolve("link"), snapshot);
        write(store, 2, 3);
        assertThat(snapshot).doesNotExist();
        await().until(() -> pending().isEmpty());
        assertThat(Files.readAllBytes(link)).isEqualTo(content);
    }

    @Test
    void aSnapshotThatAnotherProcessIsCopyingStaysWhole() throws IOException {
        SnapshotStore store = openSnapshots();
        write(store, 1);
        Path snapshot = first(".snapshot");
        Path copy = directory.resolve("copy");
        byte[] content = Files.readAllBytes(snapshot);
        String script = "exec 3<\"$0\"; head -c 4096 <&3 >\"$1\"; echo begun; read go; cat <&3 >>\"$1\"";
        try (Program copying = Program.of("sh", "-c", script, snapshot, copy).started()) {
            copying.awaitOutput("begun");
            // Once the second snapshot is freed, the deleter has tried the first.
            write(store, 2, 3, 4);
            assertThat(snapshot).doesNotExist();
            await().until(() -> pending().size() == 1);
            copying.writeLine("go");
            copying.assertExit(0);
        }
        assertThat(Files.readAllBytes(copy)).isEqualTo(content);
        await().until(() -> pending().isEmpty());
    }

    @ParameterizedTest
    @EnumSource
    void aMappedSegmentIsNotTruncated(Durability durability) throws IOException {
        Journal journal = open(durability);
        for (int index = 1; index <= 150; index++) {
            EntryBatch.from(index).commands(1, "x".repeat(100_000)).appendTo(journal);
            journal.flush();
        }
        Path segment = first(".cq4");
        try (Arena arena = Arena.ofConfined()) {
            MemorySegment mapped;
            try (FileChannel channel = FileChannel.open(segment)) {
                mapped = channel.map(FileChannel.MapMode.READ_ONLY, 0, channel.size(), arena);
            }
            byte[] content = mapped.toArray(ValueLayout.JAVA_BYTE);
            journal.purgeBefore(150);
            await().pollInSameThread().until(() -> journal.poll(IGNORED) >= 0 && Files.notExists(segment));
            // Once a file that was deleted later is freed, the deleter has tried the segment.
            write(Objects.requireNonNull(journal.snapshots()), 1, 2, 3);
            await().until(() -> pending().size() == 1);
            assertThat(pending().getFirst()).hasSize(content.length);
            assertThat(mapped.mismatch(MemorySegment.ofArray(content))).isEqualTo(-1);
        }
        await().until(() -> pending().isEmpty());
        assertThat(journal.diskWorkNs(DiskWork.DELETE)).isPositive();
        assertThat(journal.diskWorkNs(DiskWork.SNAPSHOT_WRITE)).isPositive();
    }

    @Test
    void aDeletedGroupLosesItsFolderAtOnceAndAllIsFreedOnClose() throws IOException {
        Journal journal = open(Durability.FSYNC);
        SnapshotStore store = Objects.requireNonNull(journal.snapshots());
        store.openGroups();
        write(Objects.requireNonNull(store.ofGroup(7)), 1);
        try (InputStream _ = Files.newInputStream(first(".snapshot"))) {
            store.deleteGroup(7);
            assertThat(data().resolve("groups")).isEmptyDirectory();
            assertThat(pending()).as("the deleter's and the test's").hasSize(2);
            journal.close();
            assertThat(pending()).hasSize(1);
        }
    }

    @Test
    void aDiskThatFillsUpGetsItsSpaceBackAtOnce() throws IOException {
        TestDisk disk = TestDisk.image(data(), 1536, "ext4");
        SnapshotStore store = openSnapshots();
        write(store, 1);
        try (InputStream _ = Files.newInputStream(first(".snapshot"))) {
            write(store, 2, 3);
            assertThat(pending()).as("the deleter's and the test's").hasSize(2);
            disk.fill();
            await().until(() -> pending().size() == 1);
        }
        for (long index = 4; index <= 6; index++) {
            write(store, index);
            assertThat(pending()).isEmpty();
        }
        assertThat(store.list()).extracting(SnapshotHead::index).containsExactly(6L, 5L);
    }
}
