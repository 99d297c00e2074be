package io.balsa.journal;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.balsa.codec.EntryType;
import io.balsa.codec.RecordHeaderDecoder;
import io.balsa.codec.RecordHeaderEncoder;
import io.balsa.spi.Checksum;
import io.balsa.spi.CommandNumber;
import io.balsa.spi.EntryBatch;
import io.balsa.spi.EntryFrame;
import io.balsa.spi.JournalException;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Test;

/** Records whose checksum leaves long entries to their own, and what readers outside the loop make of batches. */
class BatchRecordsTest {
    private static final JournalConfig CONFIG = JournalConfig.of(Path.of("unused"));
    private static final String LONGEST_COVERED = "c".repeat(RecordChecksum.LONGEST_COVERED - EntryFrame.HEADER_LENGTH);

    private final MemoryStore store = new MemoryStore(16 * 1024);
    private final ManualThreads threads = new ManualThreads();
    private final Directories.Payloads read = new Directories.Payloads();

    private RecordJournal open(MemoryStore from) {
        return new RecordJournal(from, Directories.IDENTITY, CONFIG, threads);
    }

    /** Long and short entries of both kinds, with padding, in every order. */
    private static EntryBatch mixed() {
        return EntryBatch.from(1)
                .batch(1, "a".repeat(500), "b")
                .commands(1, LONGEST_COVERED + "d", "e", LONGEST_COVERED)
                .batch(1, "f", "")
                .batch(1, "g", "h".repeat(601));
    }

    private RecordJournal written(EntryBatch run) {
        RecordJournal journal = open(store);
        run.appendTo(journal);
        journal.flush();
        threads.syncIfAsked();
        return journal;
    }

    private RecordView secondRecord() {
        SegmentBytes bytes = store.read(1);
        RecordView record = new RecordView();
        assertThat(record.wrapFirst(bytes) && record.wrap(bytes, bytes.recordAt(record.end())))
                .isTrue();
        return record;
    }

    @Test
    void recoveryAndColdReadsDetectEveryChangedByte() {
        written(mixed());
        RecordView record = secondRecord();
        Recovery sound = new Recovery(store, Directories.IDENTITY, 16);
        sound.run(1);
        byte[] content = store.content(1);
        for (int at = record.offset(); at < record.end(); at++) {
            for (int mask : new int[] {1 << at % 8, 0xff}) {
                content[at] ^= (byte) mask;
                assertThrows(JournalException.class, () -> new Recovery(store, Directories.IDENTITY, 16).run(1));
                ColdRead cold = new ColdRead(sound.index(), 0, 1, 1, 9, Integer.MAX_VALUE);
                assertThrows(JournalException.class, () -> cold.run(store.read(1)));
                content[at] ^= (byte) mask;
            }
        }
        assertThat(open(store).recovered().lastIndex()).isEqualTo(9);
    }

    @Test
    void theChecksumOfARecordDoesNotReadThePayloadOfALongEntry() {
        written(EntryBatch.from(1).batch(1, "a".repeat(1000), "b"));
        RecordView record = secondRecord();
        int length = record.length() - RecordView.TRAILER_LENGTH;
        RecordChecksum checksum = new RecordChecksum();
        int before = checksum.compute(record.buffer(), record.start(), length);

        store.content(1)[record.end() - 500] ^= 1;

        assertThat(checksum.verify(record.buffer(), record.start(), length)).isEqualTo(before);
        assertThat(checksum.areEntriesIntact()).isFalse();
    }

    /** As where a reused file shows through, or where a client's value imitates an entry. */
    @Test
    void anotherIntactEntryInThePlaceOfALongOneIsDamage() {
        written(EntryBatch.from(1).batch(1, "a".repeat(1000), "b"));
        byte[] other = EntryBatch.from(1).batch(1, "x".repeat(1000), "b").bytes();
        int at = secondRecord().end() - RecordView.TRAILER_LENGTH - other.length;
        System.arraycopy(other, 0, store.content(1), at, other.length);

        assertThatThrownBy(() -> open(store)).hasMessageContaining("damaged");
    }

    @Test
    void aJournalOfFormatVersion3OpensAndGoesOn() {
        written(EntryBatch.from(1).commands(1, "a".repeat(2000), "b"));
        rewriteInVersion3();
        EntryBatch.from(3).batch(1, "c".repeat(2000), "d").appendTo(open(store));

        RecordJournal journal = open(store);
        while (read.last < 4) {
            journal.read(1, read.last + 1, 4, Integer.MAX_VALUE);
            journal.poll(read);
        }
        assertThat(read.all).containsExactly("a".repeat(2000), "b", "c".repeat(2000), "d");
    }

    /** There a checksum covers every byte of its record. */
    private void rewriteInVersion3() {
        RecordView second = secondRecord();
        UnsafeBuffer content = new UnsafeBuffer(store.content(1));
        int chain = 0;
        for (int at : new int[] {store.read(1).recordAt(0), second.offset()}) {
            boolean isFirst = at < second.offset();
            RecordHeaderEncoder header =
                    new RecordHeaderEncoder().wrap(content, at).formatVersion((short) 3);
            if (!isFirst) {
                header.previous(chain);
            }
            int end = at + content.getInt(at + RecordHeaderDecoder.lengthEncodingOffset()) - RecordView.TRAILER_LENGTH;
            int from = at + RecordView.CHECKED_FROM;
            chain = (isFirst ? Salt.NONE : second.salt()).checksum(new Checksum().of(content, from, end - from));
            header.checksum(chain);
            content.putInt(end, chain);
        }
    }

    /** A release that knows only version 3 must find an intact record of another version, and no torn tail. */
    @Test
    void aSegmentBeginsWithARecordOfVersion4WhoseChecksumCoversEveryByte() {
        open(store);
        RecordView first = new RecordView();
        assertThat(first.wrapFirst(store.read(1))).isTrue();
        int length = first.length() - RecordView.TRAILER_LENGTH - RecordView.CHECKED_FROM;

        assertThat(first.buffer().getByte(first.start() + RecordHeaderDecoder.formatVersionEncodingOffset()))
                .isEqualTo((byte) 4);
        assertThat(new Checksum().of(first.buffer(), first.start() + RecordView.CHECKED_FROM, length))
                .isEqualTo(first.checksum());
    }

    @Test
    void theHistoryReportsOneEntryForEachIndex() throws IOException {
        RecordJournal journal = written(EntryBatch.from(1).batch(1, "a", "").commands(1, "c"));
        UnsafeBuffer frame = new UnsafeBuffer(new byte[1024]);
        int length = new EntryFrame.Writer()
                .origin(9, CommandNumber.pack(20, 18), 2000)
                .write(
                        frame,
                        0,
                        EntryType.ONCE_BATCH,
                        4,
                        2,
                        new UnsafeBuffer(EntryBatch.payloadOf("d".repeat(200), "e")));
        journal.append(frame, 0, length, 4, 5);
        List<String> told = new ArrayList<>();

        JournalHistory.tell(store, new JournalHistory.Listener() {
            @Override
            public void onEntry(EntryFrame entry) {
                assertThat(entry.isValid(entry.frameLength(), new Checksum())).isTrue();
                long sequence = entry.sequence();
                String number = entry.isOnce()
                        ? CommandNumber.number(sequence) + "/" + CommandNumber.lowest(sequence)
                        : "" + sequence;
                told.add(entry + " of " + entry.session() + " " + number + " at " + entry.clusterTimeMs());
            }
        });

        assertThat(told)
                .containsExactly(
                        "entry 1@1 COMMAND 1 bytes of 7 1 at 1001",
                        "entry 2@1 COMMAND 0 bytes of 7 2 at 1001",
                        "entry 3@1 COMMAND 1 bytes of 7 3 at 1003",
                        "entry 4@2 ONCE 200 bytes of 9 20/18 at 2000",
                        "entry 5@2 ONCE 1 bytes of 9 21/18 at 2000");
    }

    @Test
    void theDumpCountsIndexes() {
        written(mixed());
        StringBuilder dump = new StringBuilder();

        assertThat(JournalDump.print(store, true, dump)).isTrue();
        assertThat(dump).containsSubsequence("entries 1 to 9, ", "sound: entries 1 to 9 (last of term 1)");
    }
}
