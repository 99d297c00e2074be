package io.balsa.journal.snapshot;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.spi.DamagedSnapshotException;
import io.balsa.spi.EventStore;
import io.balsa.spi.EventStore.Span;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.Random;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class EventFilesTest {
    private static final Span SHORT = new Span(3, 9, 40);

    @TempDir
    Path directory;

    private static byte[] bytes(int length) {
        byte[] bytes = new byte[length];
        new Random(length).nextBytes(bytes);
        return bytes;
    }

    private Path shortFile() {
        return directory.resolve("snapshots/0000000000000000003-9-40.events");
    }

    @Test
    void filesOfAnyLengthOutliveTheProcess() throws IOException {
        List<Span> spans = List.of(new Span(1, 2, 0), SHORT, new Span(10, 10, 700_001));
        try (SnapshotFiles store = SnapshotFiles.open(directory)) {
            for (Span span : spans) {
                store.events().write(span, Arrays.copyOf(bytes(span.length()), span.length() + 5));
            }
            store.events().sync();
        }
        try (SnapshotFiles store = SnapshotFiles.open(directory)) {
            store.events().onDamage((span, _) -> {
                throw new AssertionError(span);
            });
            store.scrub(_ -> {});
            assertThat(store.events().list()).containsExactlyInAnyOrderElementsOf(spans);
            for (Span span : spans) {
                assertThat(store.events().read(span)).isEqualTo(bytes(span.length()));
            }
            store.events().delete(SHORT);
            assertThat(shortFile()).doesNotExist();
            assertThat(store.events().list()).hasSize(2);
        }
    }

    @Test
    void aChangeOfAnyByteIsFoundByAReadAndByTheScrub() throws IOException {
        try (SnapshotFiles store = SnapshotFiles.open(directory)) {
            List<Span> reported = new ArrayList<>();
            store.events().onDamage((span, _) -> reported.add(span));
            store.events().write(SHORT, bytes(40));
            byte[] whole = Files.readAllBytes(shortFile());
            for (int at = 0; at < whole.length; at++) {
                byte[] changed = whole.clone();
                changed[at] ^= 4;
                Files.write(shortFile(), changed);
                store.scrub(_ -> {});
                assertThatThrownBy(() -> store.events().read(SHORT)).isInstanceOf(DamagedSnapshotException.class);
            }
            assertThat(reported).hasSize(whole.length);
        }
    }

    @Test
    void aFileThatACrashHasCutIsDeletedAndAForeignOneStays() throws IOException {
        try (SnapshotFiles store = SnapshotFiles.open(directory)) {
            store.events().write(SHORT, bytes(40));
        }
        Files.write(shortFile(), Arrays.copyOf(Files.readAllBytes(shortFile()), 30));
        Path foreign = Files.writeString(shortFile().resolveSibling("my.events"), "notes");

        try (SnapshotFiles store = SnapshotFiles.open(directory)) {
            assertThat(store.events().list()).isEmpty();
        }
        assertThat(shortFile()).doesNotExist();
        assertThat(foreign).exists();
    }

    @Test
    void aFailedWriteLeavesNothingAndAFailedSyncIsNeverRetried() throws IOException {
        AtomicBoolean fails = new AtomicBoolean(true);
        FileOperations disk = new FileOperations() {
            @Override
            public void write(FileChannel file, ByteBuffer bytes, long position) throws IOException {
                if (position > 0 && fails.get()) {
                    throw new IOException("No space left on device");
                }
                FileOperations.super.write(file, bytes, position);
            }

            @Override
            public void sync(FileChannel file) throws IOException {
                if (fails.get()) {
                    throw new IOException("Input/output error");
                }
            }
        };
        try (SnapshotFiles store = SnapshotFiles.open(directory, disk)) {
            EventStore events = store.events();
            assertThatThrownBy(() -> events.write(SHORT, bytes(40))).isInstanceOf(IOException.class);
            assertThat(shortFile()).doesNotExist();
            fails.set(false);
            events.write(SHORT, bytes(40));
            fails.set(true);
            assertThatThrownBy(events::sync).isInstanceOf(IOException.class);
            fails.set(false);
            assertThatThrownBy(events::sync).hasMessageContaining("start the node again");
        }
    }

    @Test
    void theyAreDeletedWithTheirGroupWhichGetsNoNewOnes() throws IOException {
        try (SnapshotFiles store = SnapshotFiles.open(directory)) {
            store.openGroups();
            EventStore events = Objects.requireNonNull(
                    Objects.requireNonNull(store.ofGroup(7)).events());
            events.write(SHORT, bytes(40));

            store.deleteGroup(7);

            assertThatThrownBy(() -> events.write(SHORT, bytes(40))).isInstanceOf(IOException.class);
            assertThat(directory.resolve("groups/7")).doesNotExist();
        }
    }
}
