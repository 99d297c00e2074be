package io.balsa.journal;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.codec.RecordHeaderDecoder;
import io.balsa.spi.EntryBatch;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;

/** A journal without a salt gets one with the first record that this release writes, and damage is still found on both sides of it. */
class SaltMigrationTest {
    private static final JournalConfig CONFIG = JournalConfig.of(Path.of("unused"));
    private static final int OLD_ENTRIES = 10;
    private static final String FILLER = "x".repeat(3 * TailCheck.SECTOR);

    private final ManualThreads threads = new ManualThreads();

    @Test
    void aCrashAtAnyStepOfTheMigrationLosesNothing() {
        MemoryStore store = unsalted();
        Random random = new Random(1);
        List<MemoryStore> crashed = new ArrayList<>();
        RecordJournal journal = open(new HookedStore(store, step -> {
            crashed.add(store.afterKill());
            for (int cut = 0; cut < 4; cut++) {
                crashed.add(store.afterPowerCut(random));
            }
        }));
        write(journal, 1);
        assertThat(crashed).hasSizeGreaterThan(30);

        for (MemoryStore left : crashed) {
            // An attempt that left no record draws another salt.
            RecordJournal again = open(left.salted(random.nextLong()));
            long last = again.recovered().lastIndex();
            assertThat(last).isBetween((long) OLD_ENTRIES, OLD_ENTRIES + 1L);
            write(again, 1);
            assertEntries(left.afterPowerCut(random), last + 1);
        }
    }

    /** An earlier release finds an intact record with a version that it does not know, and so reports no damage and drops nothing. */
    @Test
    void theFirstSaltedSegmentBeginsWithAnUnsaltedRecordOfANewVersion() {
        MemoryStore store = unsalted();
        open(store);
        SegmentBytes bytes = store.read(store.segments().getLast());
        int first = bytes.recordAt(0);

        assertThat(new RecordView().wrap(bytes, first)).isTrue();
        assertThat(bytes.buffer().getByte(first + RecordHeaderDecoder.formatVersionEncodingOffset()))
                .isGreaterThan(RecordView.UNSALTED_VERSION);
    }

    @Test
    void aLostSectorOfAnUnsaltedRecordIsDamageWhenALaterRecordCallsItDurable() {
        MemoryStore store = unsalted();
        long newest = store.segments().getLast();
        int sector = (text(store, newest).indexOf(FILLER) / TailCheck.SECTOR + 1) * TailCheck.SECTOR;
        Arrays.fill(store.content(newest), sector, sector + TailCheck.SECTOR, (byte) 0);
        store.forgetMark();

        assertThatThrownBy(() -> open(store)).hasMessageContaining("was acknowledged as durable");
    }

    @Test
    void losingTheOnlyCopyOfTheSaltIsDamage() {
        MemoryStore store = unsalted();
        write(open(store), 2);

        assertThatThrownBy(() -> open(withoutFirstSector(store)))
                .hasMessageContaining("damaged")
                .hasMessageContaining(store.nameOf(store.segments().getLast()));
    }

    @Test
    void aSegmentThatLostItsFirstRecordIsSearchedWithTheSaltOfTheOthers() {
        MemoryStore store = new MemoryStore(8 * 1024);
        write(open(store), OLD_ENTRIES + 1);

        assertThatThrownBy(() -> open(withoutFirstSector(store))).hasMessageContaining("was acknowledged as durable");
    }

    @Test
    void theDumpSaysWhichSegmentsAreSalted() {
        MemoryStore store = unsalted();
        write(open(store), 1);
        StringBuilder dump = new StringBuilder();

        assertThat(JournalDump.print(store, true, dump)).isTrue();
        assertThat(dump).containsSubsequence(", not salted", "entries 10 to 10", ", salted", "entries 11 to 11");
    }

    /** Of the newest segment, and without the mark, which would show the loss by itself. */
    private static MemoryStore withoutFirstSector(MemoryStore store) {
        MemoryStore damaged = store.afterKill();
        Arrays.fill(damaged.content(damaged.segments().getLast()), 0, TailCheck.SECTOR, (byte) 0);
        damaged.forgetMark();
        return damaged;
    }

    /** As an earlier release leaves it when it is killed. The newest of three segments has two entries. */
    private MemoryStore unsalted() {
        MemoryStore store = new MemoryStore(8 * 1024).salted(0);
        write(open(store), OLD_ENTRIES);
        return store.afterKill();
    }

    private RecordJournal open(RecordStore store) {
        return new RecordJournal(store, Directories.IDENTITY, CONFIG, threads);
    }

    private void write(RecordJournal journal, int count) {
        long last = journal.recovered().lastIndex();
        for (long index = last + 1; index <= last + count; index++) {
            EntryBatch.from(index).commands(1, index + FILLER).appendTo(journal);
            journal.flush();
            threads.syncIfAsked();
        }
    }

    private void assertEntries(MemoryStore store, long last) {
        RecordJournal journal = open(store);
        assertThat(journal.recovered().lastIndex()).isEqualTo(last);
        Directories.Payloads read = new Directories.Payloads();
        for (long index = 1; index <= last; index++) {
            journal.read(1, index, index, Integer.MAX_VALUE);
            journal.poll(read);
            assertThat(read.all).last().isEqualTo(index + FILLER);
        }
    }

    private static String text(MemoryStore store, long segment) {
        return new String(store.content(segment), StandardCharsets.ISO_8859_1);
    }
}
