package io.balsa.journal.backup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.api.CommandFeed.Checkpoint;
import io.balsa.codec.EntryType;
import io.balsa.spi.EntryFrame;
import io.balsa.spi.LogSource;
import io.balsa.spi.SnapshotHead;
import io.balsa.spi.SnapshotStore;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.agrona.IoUtil;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Entry n has term 1 and the time 1000 n. */
class BackupDirectoryTest {
    private static final int SEGMENT_LENGTH = 300;

    @TempDir
    Path directory;

    private BackupWriter open(boolean isOfHosts) throws IOException {
        return BackupWriter.open(directory, "shop", isOfHosts, null, SEGMENT_LENGTH);
    }

    private static EntryFrame entry(long index, int length) {
        UnsafeBuffer frame = new UnsafeBuffer(new byte[EntryFrame.frameLength(length)]);
        new EntryFrame.Writer()
                .origin(0, 0, index * 1000)
                .write(frame, 0, EntryType.COMMAND, index, 1, new UnsafeBuffer(new byte[length]));
        return new EntryFrame().wrap(frame, 0);
    }

    private static void appendUpTo(GroupWriter group, long last) throws IOException {
        for (long index = group.next().index(); index <= last; index++) {
            group.append(entry(index, 11));
        }
    }

    private static GroupWriter.Copy snapshot(GroupWriter group, long index, long term) throws IOException {
        SnapshotHead head = new SnapshotHead(index, term, index * 1000, 1, new byte[3], 7);
        return group.copySnapshot(head, new SnapshotStore.Content() {
            @Override
            public InputStream state() {
                return new ByteArrayInputStream(new byte[] {(byte) index});
            }

            @Override
            public byte[] sessions() {
                return new byte[] {2};
            }

            @Override
            public byte[] timers() {
                return new byte[] {3};
            }

            @Override
            public void close() {}
        });
    }

    private static List<Long> indexes(LogSource source, long from) throws IOException {
        List<Long> indexes = new ArrayList<>();
        try (LogSource.Entries entries = source.read(from)) {
            for (EntryFrame entry = entries.next(); entry != null; entry = entries.next()) {
                indexes.add(entry.index());
            }
        }
        return indexes;
    }

    private static List<Long> range(long first, long last) {
        return LongStream.rangeClosed(first, last).boxed().toList();
    }

    private void assertLog(long first, long last) throws IOException {
        try (LogSource source = BackupDirectory.read(directory)) {
            assertThat(indexes(source, source.firstIndex())).isEqualTo(range(first, last));
        }
        assertThat(damage()).isEmpty();
    }

    private List<String> damage() throws IOException {
        List<String> damage = new ArrayList<>();
        BackupDirectory.verify(directory, damage::add);
        return damage;
    }

    private List<Path> files(String ending) throws IOException {
        try (Stream<Path> files = Files.walk(directory)) {
            return files.filter(file -> file.toString().endsWith(ending))
                    .sorted()
                    .toList();
        }
    }

    @Test
    void readsEntriesOfAnyLengthFromAnyIndex() throws IOException {
        try (BackupWriter writer = BackupWriter.open(directory, "shop", false, null, 2 << 20)) {
            for (int index = 1; index <= 40; index++) {
                writer.group(0, "").append(entry(index, index % 8 * 100_003));
            }
            writer.sync();
        }
        try (LogSource source = BackupDirectory.read(directory)) {
            for (long from = 1; from <= 41; from++) {
                assertThat(indexes(source, from)).isEqualTo(range(from, 40));
            }
        }
    }

    @Test
    void cutsOffWhatFollowsTheManifest() throws IOException {
        try (BackupWriter writer = open(false)) {
            GroupWriter group = writer.group(0, "");
            group.history(9);
            appendUpTo(group, 7);
            writer.sync();
            appendUpTo(group, 30);
            group.addSnapshot(snapshot(group, 20, 1));
            snapshot(group, 25, 1);
        }
        assertLog(1, 7);
        try (BackupWriter writer = open(false)) {
            assertThat(writer.group(0, "").next()).isEqualTo(new Checkpoint(8, 1, 7000, 9));
            assertThat(files(".snapshot")).isEmpty();
            assertThat(files(".writing")).isEmpty();
            appendUpTo(writer.group(0, ""), 12);
            writer.sync();
        }
        assertLog(1, 12);
    }

    @Test
    void findsEveryChangedByteAndEveryCutOrMissingFile() throws IOException {
        try (BackupWriter writer = open(false)) {
            GroupWriter group = writer.group(0, "");
            group.beginRange(snapshot(group, 5, 1));
            appendUpTo(group, 15);
            writer.sync();
        }
        List<Path> files = Stream.concat(files(".log").stream(), files(".snapshot").stream())
                .toList();
        assertThat(files).hasSizeGreaterThan(2);
        for (Path file : files) {
            byte[] intact = Files.readAllBytes(file);
            for (int at = 0; at < intact.length; at++) {
                byte[] changed = intact.clone();
                changed[at] ^= (byte) (1 << at % 8);
                Files.write(file, changed);
                assertThat(damage()).as("%s changed at %d", file, at).isNotEmpty();
                Files.write(file, Arrays.copyOf(intact, at));
                assertThat(damage()).as("%s cut at %d", file, at).isNotEmpty();
            }
            Files.delete(file);
            assertThat(damage()).as("%s deleted", file).isNotEmpty();
            Files.write(file, intact);
        }
        assertLog(6, 15);
        Files.write(files(".log").getLast(), new byte[GroupFiles.HEADER_LENGTH]);
        assertThatThrownBy(() -> open(false)).hasMessageContaining("is damaged");
        Files.write(directory.resolve(Manifest.NAME), new byte[99]);
        assertThatThrownBy(() -> BackupDirectory.read(directory)).hasMessageContaining("manifest is damaged");
    }

    @Test
    void retentionKeepsItsPeriodAndTheNewestSnapshotAndWaitsForReaders() throws IOException {
        try (BackupWriter writer = open(false)) {
            GroupWriter group = writer.group(0, "");
            for (long index = 10; index <= 30; index += 10) {
                appendUpTo(group, index + 2);
                assertThat(group.addSnapshot(snapshot(group, index, 1))).isTrue();
            }
            writer.retain(19_000, Long.MAX_VALUE, -1);
            assertLog(11, 32);
            try (LogSource reader = BackupDirectory.read(directory)) {
                writer.retain(0, 1, -1);
                assertLog(31, 32);
                assertThat(indexes(reader, 11)).isEqualTo(range(11, 32));
                try (SnapshotStore.Content content =
                        reader.open(reader.snapshots().getLast())) {
                    assertThat(content.state().readAllBytes()).containsExactly(10);
                    assertThat(content.sessions()).containsExactly(2);
                    assertThat(content.timers()).containsExactly(3);
                }
            }
            writer.sync();
            assertThat(files(".snapshot")).hasSize(1);
            assertThat(files(".log")).hasSizeLessThanOrEqualTo(2);
            assertLog(31, 32);
        }
    }

    @Test
    void continuesAfterRetentionHasDroppedTheWholeLog() throws IOException {
        try (BackupWriter writer = open(false)) {
            appendUpTo(writer.group(0, ""), 3);
            writer.sync();
            writer.group(0, "").addSnapshot(snapshot(writer.group(0, ""), 3, 1));
        }
        try (BackupWriter writer = open(false)) {
            writer.retain(0, 1, -1);
            assertThat(files(".log")).isEmpty();
            appendUpTo(writer.group(0, ""), 5);
            writer.sync();
        }
        assertLog(4, 5);
    }

    @Test
    void keepsThePointsBeforeAGap() throws IOException {
        try (BackupWriter writer = open(false)) {
            GroupWriter group = writer.group(0, "");
            appendUpTo(group, 8);
            group.beginRange(snapshot(group, 20, 1));
            appendUpTo(group, 25);
            writer.retain(8000, Long.MAX_VALUE, -1);
            assertLog(21, 25);
            try (LogSource source = BackupDirectory.read(directory)) {
                LogSource older = Objects.requireNonNull(source.beforeGap());
                assertThat(indexes(older, 1)).isEqualTo(range(1, 8));
                assertThat(older.snapshots()).isEmpty();
                assertThat(older.beforeGap()).isNull();
            }
            writer.retain(8001, Long.MAX_VALUE, -1);
            assertThat(group.durable().ranges()).containsExactly(new Manifest.Range(20, 20_000, 25, 25_000));
            assertThat(files(".log").getFirst().toString()).endsWith("021.log");
        }
    }

    @Test
    void refusesEntriesAndSnapshotsOfAnotherLog() throws IOException {
        try (BackupWriter writer = open(false)) {
            GroupWriter group = writer.group(0, "");
            appendUpTo(group, 8);
            assertThatThrownBy(() -> group.append(entry(10, 1))).hasMessageContaining("does not continue");
            assertThatThrownBy(() -> group.append(entry(8, 1))).hasMessageContaining("does not continue");
            try (GroupWriter.Copy copy = snapshot(group, 5, 2)) {
                assertThat(group.addSnapshot(copy)).isFalse();
            }
            assertThat(files(".snapshot")).isEmpty();
        }
    }

    @Test
    void keepsADeletedGroupWhileTheCatalogueCanBeRestoredWithIt() throws IOException {
        try (BackupWriter writer = open(true)) {
            GroupWriter catalogue = writer.group(0, "");
            appendUpTo(writer.group(4, "orders"), 3);
            writer.group(4, "orders").deletedBy(15);
            for (long index = 10; index <= 20; index += 10) {
                appendUpTo(catalogue, index);
                catalogue.addSnapshot(snapshot(catalogue, index, 1));
            }
            writer.sync();
            writer.retain(11_000, Long.MAX_VALUE, 0);
            try (LogSource hosts = BackupDirectory.read(directory)) {
                assertThat(indexes(Objects.requireNonNull(hosts.ofGroup(4)), 1)).isEqualTo(range(1, 3));
                assertThat(hosts.ofGroup(5)).isNull();
            }
            writer.retain(21_000, Long.MAX_VALUE, 0);
            assertThat(writer.durable().groups()).extracting(Manifest.Group::id).containsExactly(0);
            assertThat(directory.resolve("group-4")).doesNotExist();
        }
    }

    /** Snapshots at 5 and 13, and the log up to 24. */
    private static void fill(BackupWriter writer) throws IOException {
        GroupWriter group = writer.group(0, "");
        group.beginRange(snapshot(group, 5, 1));
        appendUpTo(group, 15);
        group.addSnapshot(snapshot(group, 13, 1));
        appendUpTo(group, 24);
        group.currentAt(1);
        writer.sync();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    @Tag("thorough")
    void isRestorableAgainWhicheverFilesAreLost(boolean areCut) throws IOException {
        Path root = directory;
        for (int lost = 1, count = 1; lost < 1 << count; lost++) {
            if (Integer.bitCount(lost) > (areCut ? 1 : 2)) {
                continue;
            }
            directory = root.resolve("lost-" + lost);
            try (BackupWriter writer = open(false)) {
                fill(writer);
                List<Path> files = Stream.concat(files(".log").stream(), files(".snapshot").stream())
                        .toList();
                count = files.size();
                assertThat(writer.lostFile()).isNull();
                for (int i = 0; i < count; i++) {
                    byte[] bytes = Files.readAllBytes(files.get(i));
                    if ((lost >> i & 1) == 1 && areCut) {
                        Files.write(files.get(i), Arrays.copyOf(bytes, bytes.length - 9));
                    } else if ((lost >> i & 1) == 1) {
                        Files.delete(files.get(i));
                    }
                }
                assertThat(writer.lostFile()).isIn(files);

                writer.reopen();
                appendUpTo(writer.group(0, ""), 30);
                writer.sync();

                assertThat(writer.lostFile()).isNull();
                assertThat(damage()).isEmpty();
                assertThat(writer.group(0, "").intactRanges().getLast().lastIndex())
                        .isEqualTo(30);
            }
        }
    }

    @Test
    void deletesNothingAfterALossUntilTheClusterHasSuppliedTheRest(@TempDir Path elsewhere) throws IOException {
        try (BackupWriter writer = open(false)) {
            fill(writer);
            writer.retain(0, 1, -1);
            Path only = files(".snapshot").getFirst();
            Path moved = Files.move(only, elsewhere.resolve("snapshot"));

            writer.reopen();
            writer.group(0, "").currentAt(2);
            writer.retain(0, 1, -1);
            assertThat(writer.durable().currentAtMs()).isZero();
            assertThat(writer.group(0, "").next().index()).isOne();

            Files.move(moved, only);
        }
        assertLog(14, 24);
    }

    @Test
    void writesALostManifestAndDirectoryAgain() throws IOException {
        try (BackupWriter writer = open(false)) {
            fill(writer);
            IoUtil.delete(directory.toFile(), false);
            Files.createDirectory(directory);

            writer.reopen();
            appendUpTo(writer.group(0, ""), 3);
            writer.sync();
        }
        assertLog(1, 3);
    }

    @Test
    void deletesNoFileThatItDidNotWrite() throws IOException {
        try (BackupWriter writer = open(false)) {
            fill(writer);
        }
        List<Path> kept = List.of(
                Files.copy(files(".snapshot").getFirst(), directory.resolve("group-0/before-the-release.snapshot")),
                Files.writeString(
                        Files.createDirectory(directory.resolve("group-7")).resolve("notes"), "mine"),
                Files.writeString(directory.resolve("group-8"), "mine"));

        try (BackupWriter writer = open(false)) {
            writer.retain(0, 1, -1);
        }

        assertThat(kept).allMatch(Files::exists);
    }

    @Test
    void hasOneWriterAndOneCluster() throws IOException {
        try (BackupWriter writer = open(false)) {
            assertThatThrownBy(() -> open(false)).hasMessageContaining("another process writes");
            assertThatThrownBy(() -> BackupDirectory.read(directory)).hasMessageContaining("is empty");
        }
        assertThatThrownBy(() -> open(true)).hasMessageContaining("not of the hosts");
        assertThatThrownBy(() -> BackupWriter.open(directory, "bank", false, null, 1))
                .hasMessageContaining("of the cluster shop");
        Files.move(directory.resolve(Manifest.NAME), directory.resolve("letter"));
        assertThatThrownBy(() -> open(false)).hasMessageContaining("neither empty nor");
    }
}
