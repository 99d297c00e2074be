package io.balsa.journal.snapshot;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.spi.DamagedSnapshotException;
import io.balsa.spi.EventStore;
import io.balsa.spi.EventStore.Place;
import io.balsa.spi.EventStore.Span;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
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
        Span divided = new Span(new Place(11, 0), new Place(11, 70), 50);
        List<Span> spans = List.of(
                new Span(1, 2, 0),
                SHORT,
                new Span(10, 10, 700_001),
                divided,
                new Span(divided.to(), Place.before(12), 0));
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
            assertThat(store.events().list()).hasSize(4);
        }
    }

    /** As 0.10.0 has stored one command's 5,000 events. @return its bytes */
    private byte[] storeLongFile() throws IOException {
        ByteBuffer events = ByteBuffer.allocate(5_000 * 1_036).order(ByteOrder.LITTLE_ENDIAN);
        for (int number = 1; number <= 5_000; number++) {
            events.putLong(7)
                    .putInt(number)
                    .putInt(7)
                    .putInt(1_000)
                    .putLong(1)
                    .putLong(0)
                    .put(bytes(1_000));
        }
        try (SnapshotFiles store = SnapshotFiles.open(directory)) {
            store.events().write(new Span(5, 8, events.capacity()), events.array());
        }
        return events.array();
    }

    private Path longFile() {
        return directory.resolve("snapshots/0000000000000000005-8-5180000.events");
    }

    @Test
    void aLongFileIsReadInPartsAndGoesWithItsLast() throws IOException {
        byte[] events = storeLongFile();

        try (SnapshotFiles store = SnapshotFiles.open(directory)) {
            List<Span> parts = store.events().list().stream().sorted().toList();
            ByteArrayOutputStream read = new ByteArrayOutputStream();
            Place from = Place.before(5);
            for (Span part : parts) {
                assertThat(part.from()).isEqualTo(from);
                assertThat(part.length()).isLessThan(1 << 20);
                read.write(store.events().read(part));
                from = part.to();
                assertThat(from).isIn(new Place(7, read.size() / 1_036), Place.before(9));
                store.events().delete(part);
            }
            assertThat(from).isEqualTo(Place.before(9));
            assertThat(read.toByteArray()).isEqualTo(events);
            assertThat(longFile()).doesNotExist();
        }
    }

    @Test
    void damageOfALongFileIsFoundInItsPartAndAtTheNextStart() throws IOException {
        storeLongFile();
        try (SnapshotFiles store = SnapshotFiles.open(directory)) {
            List<Span> parts = store.events().list().stream().sorted().toList();
            List<Span> reported = new ArrayList<>();
            store.events().onDamage((span, _) -> reported.add(span));
            byte[] whole = Files.readAllBytes(longFile());
            whole[whole.length - 1]++;
            Files.write(longFile(), whole);

            store.scrub(_ -> {});

            assertThat(reported).containsExactlyInAnyOrderElementsOf(parts);
            assertThatThrownBy(() -> store.events().read(parts.getLast())).isInstanceOf(DamagedSnapshotException.class);
        }
        try (SnapshotFiles store = SnapshotFiles.open(directory)) {
            assertThat(store.events().list()).isEmpty();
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
