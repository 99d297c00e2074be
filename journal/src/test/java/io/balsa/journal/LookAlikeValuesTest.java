package io.balsa.journal;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.codec.EntryType;
import io.balsa.codec.RecordType;
import io.balsa.journal.chronicle.ChronicleRecordStore;
import io.balsa.spi.EntryBatch;
import io.balsa.spi.Journal;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.stream.Stream;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.MethodSource;

/** Values that contain records of a longer journal never make recovery believe that acknowledged entries are missing. */
class LookAlikeValuesTest {
    private static final long OWN = 0x1111_2222_3333L;
    private static final long OTHER = 0x4444_5555_6666L;
    private static final long SAME_MAGIC = 0x7777_2222_3333L;
    private static final long FAR = 1L << 40;
    private static final JournalConfig CONFIG = JournalConfig.of(Path.of("unused"));

    @TempDir
    private Path directory;

    private final ManualThreads threads = new ManualThreads();
    private long last;

    /** The salt of the journal and that of the records in the value; 0 for an earlier release. */
    static Stream<List<Long>> salts() {
        return Stream.of(
                List.of(OWN, 0L), List.of(OWN, OTHER), List.of(OWN, SAME_MAGIC), List.of(0L, 0L), List.of(0L, OTHER));
    }

    @ParameterizedTest
    @MethodSource("salts")
    void aTornRecordWithSuchAValueIsDropped(List<Long> salts) {
        MemoryStore torn = tornWithin(salts.getFirst(), lookAlikes(salts.getLast(), 4096));

        assertThat(open(torn).recovered().lastIndex()).isEqualTo(1);
    }

    /** Shows that the values of the other tests are records in every respect but the salt. */
    @Test
    void recordsWithTheJournalsOwnSaltAreEvidence() {
        MemoryStore torn = tornWithin(OWN, lookAlikes(OWN, 4096));

        assertThatThrownBy(() -> open(torn)).hasMessageContaining("acknowledged as durable up to at least " + FAR);
    }

    /** One durable entry, and one with that value of which a power cut took a sector. */
    private MemoryStore tornWithin(long salt, byte[] value) {
        MemoryStore store = new MemoryStore(16 * 1024).salted(salt);
        RecordJournal journal = open(store);
        write(journal, new byte[8]);
        EntryBatch.from(2).add(EntryType.COMMAND, 1, value).appendTo(journal);
        MemoryStore torn = store.afterPowerCut(new Random(1), () -> 100);
        Arrays.fill(torn.content(1), 2 * TailCheck.SECTOR, 3 * TailCheck.SECTOR, (byte) 0);
        return torn;
    }

    /** The values are in a purged file, behind the last record of the segment that is written there now. */
    @ParameterizedTest
    @EnumSource
    void aKilledNodeStartsFromAReusedFileThatHeldSuchValues(Durability durability) {
        JournalConfig config = Directories.config(directory.resolve("live")).withDurability(durability);
        Path image = directory.resolve("image");
        byte[] value = lookAlikes(0, 30_000);
        try (Journal journal =
                new RecordJournal(ChronicleRecordStore.open(config), Directories.IDENTITY, config, threads)) {
            Awaitility.await()
                    .atMost(Duration.ofMinutes(1))
                    .pollInSameThread()
                    .pollDelay(Duration.ZERO)
                    .pollInterval(Duration.ofMillis(1))
                    .until(() -> endsBeforeOldValues(journal, config, value));
            Directories.copy(config.directory(), image);
        }

        try (RecordStore store = ChronicleRecordStore.open(config.in(image))) {
            assertThat(JournalDump.print(store, true, new StringBuilder())).isTrue();
        }
        try (Journal journal = ChronicleJournal.open(Directories.IDENTITY, config.in(image))) {
            assertThat(journal.recovered().lastIndex()).isEqualTo(last);
        }
    }

    /** Purges, writes the value and a marker, and returns whether the marker's file has the value behind the marker too. */
    private boolean endsBeforeOldValues(Journal journal, JournalConfig config, byte[] value) throws IOException {
        journal.purgeBefore(last);
        write(journal, value);
        String marker = "marker " + last + ".";
        write(journal, marker.getBytes(StandardCharsets.ISO_8859_1));
        for (Path file : Directories.cycles(config.directory())) {
            String content;
            try {
                content = Files.readString(file, StandardCharsets.ISO_8859_1);
            } catch (NoSuchFileException exchanged) {
                continue;
            }
            if (content.contains(marker)) {
                String some = new String(value, 0, 256, StandardCharsets.ISO_8859_1);
                return content.indexOf(some, content.indexOf(marker)) > 0;
            }
        }
        throw new AssertionError("no file has the entry");
    }

    /** Each header claims a long record. A search that checked them all would read the segment thousands of times. */
    @Test
    void valuesFullOfHeadersAreReadOnce() {
        ByteBuffer values = ByteBuffer.allocate(1 << 20).order(ByteOrder.LITTLE_ENDIAN);
        while (values.hasRemaining()) {
            values.putInt(RecordView.MAGIC).putInt(1).putInt((1 << 18) + 4).putInt(1);
        }
        for (Salt salt : List.of(Salt.NONE, Salt.from(OWN))) {
            CountedBytes bytes = new CountedBytes(new UnsafeBuffer(values.array()));
            assertThat(new TailCheck().durableBehind(bytes, salt, 0, 0)).isZero();
            assertThat(bytes.loaded).isLessThan(2L * bytes.length());
        }
    }

    @Test
    void eachDirectoryHasASaltOfItsOwnAndKeepsIt() {
        Path one = directory.resolve("one");
        Path other = directory.resolve("other");
        Salt first = saltAfterOpening(one);

        assertThat(first).isNotEqualTo(Salt.NONE).isNotEqualTo(saltAfterOpening(other));
        assertThat(saltAfterOpening(one)).isEqualTo(first);
    }

    @Test
    void aSaltNeverGivesTheMagicOfUnsaltedRecordsOrOfUnwrittenSpace() {
        for (long random : new long[] {1L << 32, 1L << 60, RecordView.MAGIC, 5L << 32 | RecordView.MAGIC, -1}) {
            Salt salt = Salt.from(random);
            assertThat(salt.magic()).isNotIn(0, RecordView.MAGIC);
            assertThat(Salt.of(salt.high(), salt.low())).isEqualTo(salt);
        }
    }

    private static Salt saltAfterOpening(Path data) {
        ChronicleJournal.open(Directories.IDENTITY, Directories.config(data)).close();
        return Directories.salt(data, Directories.IDENTITY);
    }

    private RecordJournal open(MemoryStore store) {
        return new RecordJournal(store, Directories.IDENTITY, CONFIG, threads);
    }

    private void write(Journal journal, byte[] value) {
        EntryBatch.from(++last).add(EntryType.COMMAND, 1, value).appendTo(journal);
        journal.flush();
        threads.syncIfAsked();
        journal.poll(new Directories.Payloads());
    }

    /** Records that call a far position durable, back to back as in a segment. */
    private static byte[] lookAlikes(long salt, int length) {
        MemoryStore longer = new MemoryStore(length);
        longer.begin(1);
        RecordWriter writer = new RecordWriter(longer, Salt.from(salt), FAR, 1);
        while (writer.fits(2 * Long.BYTES)) {
            writer.begin(2 * Long.BYTES);
            writer.seal(RecordType.VOTE, FAR);
        }
        return longer.content(1);
    }

    private static final class CountedBytes implements SegmentBytes {
        private final DirectBuffer buffer;
        long loaded;

        CountedBytes(DirectBuffer buffer) {
            this.buffer = buffer;
        }

        @Override
        public DirectBuffer buffer() {
            return buffer;
        }

        @Override
        public int length() {
            return buffer.capacity();
        }

        @Override
        public int load(int offset, int length) {
            loaded += length;
            return offset;
        }

        @Override
        public int recordAt(int from) {
            return from;
        }

        @Override
        public void close() {}
    }
}
