package io.balsa.journal;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.journal.chronicle.ChronicleRecordStore;
import io.balsa.spi.EntryBatch;
import io.balsa.spi.JournalException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Random;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.awaitility.Awaitility;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Purged files are written again, and nothing of what they held comes back or is taken for damage, wherever a life ends. */
class ReusedFilesTest {
    private static final int EFFORT = Integer.getInteger("test.effort", 1);
    private static final int SEEDS = 200 * EFFORT;
    private static final int ENTRIES = 32;
    private static final int KEPT = 6;
    private static final String BIG = "z".repeat(60 * 1000);
    private static final JournalConfig IN_MEMORY = JournalConfig.of(Path.of("unused"))
            .withSizes(JournalConfig.MIN_SEGMENT_SIZE, JournalConfig.MIN_RECORD_LENGTH, 64 * 1024)
            .withDurability(Durability.PAGE_CACHE);
    private static final JournalConfig SYNCED = IN_MEMORY.withDurability(Durability.FSYNC);

    @TempDir
    private Path directory;

    @TempDir
    private Path images;

    private final ManualThreads threads = new ManualThreads();
    private final Directories.Payloads events = new Directories.Payloads();
    private final List<String> written = new ArrayList<>();
    private @Nullable RecordJournal journal;
    private int acknowledged;
    private int taken;

    @Tag("thorough")
    @ParameterizedTest
    @MethodSource("io.balsa.journal.Directories#configs")
    void everyMomentIsRecoveredFrom(JournalConfig any) {
        JournalConfig config = any.in(directory.resolve("live"));
        HookedStore store = new HookedStore(ChronicleRecordStore.open(config), step -> recoverImage(config));
        try (RecordJournal journal = new RecordJournal(store, Directories.IDENTITY, config, threads)) {
            while (written.size() < ENTRIES) {
                write(journal, BIG);
                purge(journal);
            }
            // The folder is made for the first file, which the helper may have taken already.
            assertThat(config.directory().resolve("pool")).exists();
            Awaitility.await().until(() -> {
                write(journal, BIG);
                return pooled(config).isEmpty();
            });
        }
        Directories.Held held = Directories.inspect(config.directory());
        assertThat(held.recovered().lastIndex()).isEqualTo(written.size());
        requireWritten(held);
    }

    private static List<String> pooled(JournalConfig config) {
        String[] names = config.directory().resolve("pool").toFile().list();
        return names == null ? List.of() : List.of(names);
    }

    private void write(RecordJournal journal, String payload) {
        written.add(written.size() + payload);
        EntryBatch.from(written.size()).commands(1, written.getLast()).appendTo(journal);
        journal.flush();
        threads.syncIfAsked();
        journal.poll(events);
        acknowledged = written.size();
    }

    private void purge(RecordJournal journal) {
        journal.purgeBefore(Math.max(1, written.size() - KEPT));
        threads.syncIfAsked();
        journal.poll(events);
    }

    private void recoverImage(JournalConfig config) {
        if (written.size() > ENTRIES) {
            return;
        }
        Path image = images.resolve("image" + taken++);
        Directories.copy(config.directory(), image);
        Directories.Held held = Directories.inspect(image);
        assertThat(held.recovered().lastIndex()).isBetween((long) acknowledged, (long) written.size());
        requireWritten(held);
        PromptRecovery.delete(image);
    }

    private void requireWritten(Directories.Held held) {
        int first = (int) held.recovered().firstIndex();
        int last = (int) held.recovered().lastIndex();
        assertThat(held.payloads()).isEqualTo(written.subList(first - 1, last));
    }

    /** They would be taken for entries that were lost. */
    @Test
    void recordsOfAnEarlierSegmentAreNotPrinted() {
        for (int seed = 0; seed < SEEDS; seed++) {
            Random random = new Random(seed);
            MemoryStore store = storeThatReuses(random, SYNCED);
            appendUnsynced(random);
            MemoryStore cut = store.afterPowerCut(random);
            StringBuilder printed = new StringBuilder();
            assertThat(JournalDump.print(cut, true, printed)).isTrue();
            List<Long> positions = positionsIn(printed.toString());
            assertThat(positions).as("seed %s", seed).isSorted();
        }
    }

    private void appendUnsynced(Random random) {
        for (int more = random.nextInt(6); more > 0; more--) {
            written.add(written.size() + "y".repeat(random.nextInt(2500)));
            EntryBatch.from(written.size()).commands(1, written.getLast()).appendTo(Objects.requireNonNull(journal));
        }
    }

    private static List<Long> positionsIn(String printed) {
        return Pattern.compile("offset \\d+ position (\\d+)")
                .matcher(printed)
                .results()
                .map(found -> Long.valueOf(found.group(1)))
                .toList();
    }

    /** The zeros in a file that is written again are not synced with page-cache. */
    @Test
    void oldRecordsBehindTheLastOneAreNoDamage() {
        for (int seed = 0; seed < SEEDS; seed++) {
            Random random = new Random(seed);
            MemoryStore store = storeThatReuses(random);
            store.writeRecordsBack();
            MemoryStore cut = store.afterPowerCut(random);
            cut.forgetMark();
            assertThat(find(cut)).as("seed %s", seed).isEqualTo(written.size());
        }
    }

    @Test
    void oldRecordsNeverTakeThePlaceOfLostOnes() {
        int opened = 0;
        for (int seed = 0; seed < SEEDS; seed++) {
            Random random = new Random(seed);
            MemoryStore cut = storeThatReuses(random).afterPowerCut(random);
            cut.forgetMark();
            try {
                find(cut);
                opened++;
            } catch (JournalException refused) {
                assertThat(refused).hasMessageMatching("(?s).*(acknowledged as durable|has lost|does not begin).*");
            }
        }
        assertThat(opened).isPositive();
    }

    /** What was synced comes back, and the old bytes of lost sectors are not taken for damage. */
    @Test
    void aPowerCutTakesOnlyWhatWasNotSynced() {
        for (int seed = 0; seed < SEEDS; seed++) {
            Random random = new Random(seed);
            MemoryStore store = storeThatReuses(random, SYNCED);
            appendUnsynced(random);
            MemoryStore cut = store.afterPowerCut(random);
            if (random.nextBoolean()) {
                cut.forgetMark();
            }
            assertThat(find(cut, SYNCED)).as("seed %s", seed).isBetween((long) acknowledged, (long) written.size());
        }
    }

    /** In the last record, for which nothing else vouches. */
    @Test
    void aChangedBitIsDamageInAFileThatIsWrittenAgain() {
        for (int seed = 0; seed < SEEDS; seed++) {
            Random random = new Random(seed);
            MemoryStore store = storeThatReuses(random, SYNCED);
            // Where old and new bytes are the same, a whole sector looks like a lost one.
            write(
                    Objects.requireNonNull(journal),
                    random.ints(900, 'a', 'z').mapToObj(Character::toString).collect(Collectors.joining()));
            MemoryStore cut = store.afterPowerCut(random);
            cut.forgetMark();
            byte[] content = cut.content(cut.segments().getLast());
            int payload = new String(content, StandardCharsets.ISO_8859_1).indexOf(written.getLast());
            content[payload + random.nextInt(900)] ^= 8;
            assertThatThrownBy(() -> find(cut, SYNCED)).as("seed %s", seed).hasMessageContaining("damaged");
        }
    }

    private MemoryStore storeThatReuses(Random random) {
        return storeThatReuses(random, IN_MEMORY);
    }

    private MemoryStore storeThatReuses(Random random, JournalConfig config) {
        written.clear();
        MemoryStore store = new MemoryStore(8 * 1024);
        store.reusesDeleted();
        RecordJournal journal = new RecordJournal(store, Directories.IDENTITY, config, threads);
        this.journal = journal;
        for (int entries = 20 + random.nextInt(60); entries > 0; entries--) {
            // Equal lengths at times, so that old records lie exactly where new ones would.
            write(journal, "x".repeat(random.nextBoolean() ? 900 : random.nextInt(2500)));
            if (random.nextInt(4) == 0) {
                purge(journal);
            }
        }
        return store;
    }

    /** Opens it, and returns its last index. */
    private long find(MemoryStore store) {
        return find(store, IN_MEMORY);
    }

    private long find(MemoryStore store, JournalConfig config) {
        RecordJournal opened = new RecordJournal(store, Directories.IDENTITY, config, threads);
        long first = opened.recovered().firstIndex();
        long last = opened.recovered().lastIndex();
        Directories.Payloads found = new Directories.Payloads();
        found.last = first - 1;
        while (found.last < last) {
            opened.read(1, found.last + 1, last, Integer.MAX_VALUE);
            opened.poll(found);
        }
        assertThat(found.all).isEqualTo(written.subList((int) first - 1, (int) last));
        return last;
    }
}
