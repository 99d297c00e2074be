package io.balsa.journal;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.codec.EntriesRecordDecoder;
import io.balsa.spi.EntryBatch;
import io.balsa.spi.JournalException;
import io.balsa.spi.JournalRepair;
import io.balsa.spi.JournalRepair.Range;
import io.balsa.spi.JournalRepair.TermStart;
import io.balsa.spi.LogEnd;
import io.balsa.spi.Recovered;
import io.balsa.spi.SnapshotHead;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The journal's part of a repair, on a store in memory. */
class RepairsTest {
    private static final JournalConfig CONFIG = JournalConfig.of(Path.of("unused"));
    private static final int FIRST_ENTRY = RecordView.HEADER_LENGTH + EntriesRecordDecoder.BLOCK_LENGTH;

    private final Directories.Payloads events = new Directories.Payloads();
    private final ManualThreads threads = new ManualThreads();
    private MemoryStore store = new MemoryStore(4096);
    private RecordJournal journal = open(true);

    private RecordJournal open(boolean isRepaired) {
        return new RecordJournal(store, Directories.IDENTITY, CONFIG, threads, () -> null, isRepaired);
    }

    private Recovered restart() {
        return restart(true);
    }

    private Recovered restart(boolean isRepaired) {
        store = store.afterKill();
        journal = open(isRepaired);
        return journal.recovered();
    }

    private void sync() {
        journal.flush();
        threads.syncIfAsked();
        poll();
    }

    private void poll() {
        for (int turn = 0; turn < 4; turn++) {
            journal.poll(events);
        }
    }

    /** One record for each entry, and three in a segment. */
    private void append(int first, int last, long term) {
        for (int index = first; index <= last; index++) {
            EntryBatch.from(index)
                    .commands(term, name(index) + "x".repeat(1000))
                    .appendTo(journal);
            sync();
        }
    }

    private static String name(int index) {
        return "<entry " + index + ">";
    }

    /** The newest copy. */
    private void damage(int index) {
        for (long segment : store.segments().reversed()) {
            int at = new String(store.content(segment), ISO_8859_1).indexOf(name(index));
            if (at >= 0) {
                store.content(segment)[at] ^= 1;
                return;
            }
        }
        throw new AssertionError("no segment has " + name(index));
    }

    /** The record reads as zeros afterwards and the mark is lost, which looks like a torn tail. */
    private void voteAndLoseTheRecord(long term, int votedFor) {
        byte[] content = store.content(store.segments().getLast());
        byte[] before = content.clone();
        journal.storeVote(term, votedFor);
        sync();
        System.arraycopy(before, 0, content, 0, before.length);
        store.forgetMark();
    }

    @ParameterizedTest
    @ValueSource(longs = {4, 5})
    void aVoteSurvivesDamageThatLooksLikeATornTail(long termBefore) {
        journal.storeVote(termBefore, 0);
        voteAndLoseTheRecord(5, 2);

        assertThat(restart()).extracting(Recovered::term, Recovered::votedFor).containsExactly(5L, 2);

        store.voteCopy(new byte[0], true);
        assertThat(restart())
                .as("from the segments alone")
                .extracting(Recovered::term, Recovered::votedFor)
                .containsExactly(5L, 2);
    }

    @Test
    void anOfflineCommandSeesTheCopiedVote() {
        voteAndLoseTheRecord(5, 2);

        assertThat(restart(false).votedFor()).isEqualTo(2);
    }

    @ParameterizedTest
    @ValueSource(longs = {5, 9})
    void aStaleCopyDoesNotUndoWhatWasStoredWithoutOne(long term) {
        journal.storeVote(5, 0);
        sync();
        restart(false);
        journal.storeVote(term, 3);
        sync();

        assertThat(restart()).extracting(Recovered::term, Recovered::votedFor).containsExactly(term, 3);
    }

    /** Puts bytes after the last record that may have been a vote. */
    private void damageTheEnd() {
        byte[] content = store.content(store.segments().getLast());
        int end = content.length;
        while (content[end - 1] == 0) {
            end--;
        }
        Arrays.fill(content, end + 3 & -Integer.BYTES, content.length, (byte) 7);
    }

    @Test
    void aStartThatFailedLeavesTheCopyOfTheVoteValid() {
        journal.storeVote(5, 2);
        append(1, 2, 5);
        damage(1);
        store = store.afterKill();
        store.syncsFail(true);
        assertThatThrownBy(() -> open(true)).isInstanceOf(JournalException.class);
        store.syncsFail(false);
        damageTheEnd();

        assertThat(restart()).extracting(Recovered::term, Recovered::votedFor).containsExactly(5L, 2);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aStartThatKeptNoCopyOfTheVoteMakesTheOldCopyInvalid(boolean isOlderIdentityPutBack) throws IOException {
        journal.storeVote(5, 2);
        append(1, 2, 5);
        byte[] identity = store.note(IdentityNote.NAME);
        restart(false);
        if (isOlderIdentityPutBack) {
            append(3, 3, 5);
            store.note(IdentityNote.NAME, Objects.requireNonNull(identity));
        }
        damageTheEnd();

        assertThatThrownBy(this::restart).hasMessageContaining("forgotten its votes");
    }

    @Test
    void theCopyOfAnotherDirectoryIsIgnored() {
        store.voteCopy(new VoteCopy(1, 5, 2, VoteCopy.SYNCED, Salt.from(99), null).bytes(), true);

        assertThat(restart().term()).isZero();
    }

    @Test
    void aSyncCopiesNoVoteThatItDoesNotCover() {
        journal.storeVote(4, 1);
        journal.flush();
        threads.syncAround(() -> journal.storeVote(5, 2));

        assertThat(VoteCopy.parse(store.voteCopy())).extracting(VoteCopy::term).isEqualTo(4L);
    }

    /** The record before is an ENTRIES record, a SEGMENT record or a truncation. */
    @ParameterizedTest
    @ValueSource(strings = {"entries", "segment", "truncation"})
    void theFirstEntryOfADamagedRecordIsLinkedToTheRecordBefore(String before) {
        journal.storeVote(3, 0);
        append(1, 1, 1);
        if (before.equals("segment")) {
            restart();
        } else if (before.equals("truncation")) {
            append(2, 2, 2);
            journal.truncateFrom(2);
        }
        journal.storeVote(4, 0);
        EntryBatch.from(2).commands(4, "first", name(3)).appendTo(journal);
        sync();
        damage(3);
        restart();

        assertThat(journal.repair().startOf(4)).isEqualTo(new TermStart(2, 1));
    }

    @Test
    void noEntryIsLinkedAcrossAGap() {
        journal.storeVote(4, 0);
        append(1, 1, 1);
        byte[] content = store.content(1);
        byte[] before = content.clone();
        journal.truncateFrom(1);
        append(1, 1, 2);
        int from = Arrays.mismatch(before, content);
        byte[] gap = content.clone();
        EntryBatch.from(2).commands(4, "first", name(3)).appendTo(journal);
        sync();
        Arrays.fill(content, from, Arrays.mismatch(gap, content), (byte) 0);
        damage(3);
        restart();

        assertThat(journal.repair().startOf(4)).isEqualTo(new TermStart(2, TermStart.UNKNOWN));
    }

    @Test
    void damageInTheCurrentSegmentWaitsForRoom() {
        JournalRepair repair = journal.repair();
        append(1, 2, 1);
        damage(2);
        store.isShort(true);
        journal.scrub(length -> {});
        poll();
        journal.read(1, 2, 2, 1 << 20);
        journal.read(2, 1, 1, 1 << 20);
        append(3, 3, 1);

        assertThat(store.segments()).containsExactly(1L);
        assertThat(repair.isWaiting(1)).isTrue();

        store.isShort(false);
        poll();

        assertThat(repair.holes()).containsExactly(new Range(2, 2, 1));
        assertThat(events.last).isEqualTo(1);
    }

    @Test
    void aScanThatCannotOpenTheFileIsRepeatedInTheNextPass() {
        JournalRepair repair = journal.repair();
        append(1, 5, 1);
        damage(2);
        journal.scrub(length -> {});
        store.directReadsFail(true);
        poll();

        assertThat(repair.holes()).isEmpty();

        store.directReadsFail(false);
        journal.scrub(length -> {});
        poll();

        assertThat(repair.holes()).containsExactly(new Range(2, 2, 1));
    }

    @Test
    void theFloorFallsWhenTheLostEndIsPutBack() throws IOException {
        journal.storeVote(1, 1);
        append(1, 4, 1);
        MemoryStore older = store.afterKill();
        append(5, 5, 1);
        MemoryStore whole = store.afterKill();
        store.delete(2);
        LogEnd unknown = new LogEnd(1, LogEnd.UNKNOWN);

        assertThat(restart().floor()).isEqualTo(unknown);
        assertThat(restart().floor()).as("without the file").isEqualTo(unknown);
        store.putBack(2, older);
        assertThat(restart().floor()).as("with an older copy").isEqualTo(unknown);
        store.putBack(2, whole);
        assertThat(restart().floor()).isEqualTo(new LogEnd(1, 5));
        assertThat(journal.repair().held(1, 1)).containsExactly(new Range(1, 5, 1));
        assertThat(restart(false).floor()).as("for offline commands").isEqualTo(new LogEnd(1, 5));
    }

    @Test
    void theFloorDoesNotFallWhenMoreIsLost() throws IOException {
        journal.storeVote(1, 1);
        append(1, 4, 1);
        damage(1);
        store.forgetMark();
        assertThat(restart().floor()).isEqualTo(new LogEnd(1, 4));

        store.delete(2);

        assertThat(restart().floor()).isEqualTo(new LogEnd(1, 4));
    }

    @Test
    void aMisdirectedRecordOfTheNewLogIsNotTheEndOfTheOldOne() {
        journal.storeVote(1, 1);
        append(1, 4, 1);
        damage(2);
        restart();
        byte[] content = store.content(store.segments().getLast());
        byte[] before = content.clone();
        append(1, 1, 1);
        int record = Arrays.mismatch(before, content) & -Integer.BYTES;
        System.arraycopy(content, record, store.content(2), record, content.length - record);

        assertThat(restart().floor()).isEqualTo(new LogEnd(1, 4));
    }

    /** Appends the entries 1 to 3, and returns the offset of the second one's record in segment 1. */
    private int secondOfThreeRecords() {
        journal.storeVote(1, 1);
        append(1, 1, 1);
        byte[] before = store.content(1).clone();
        append(2, 3, 1);
        return Arrays.mismatch(before, store.content(1)) & -Integer.BYTES;
    }

    /** A host's entries contain those of its groups, and a misdirected sector can put these right after a record's header. */
    @ParameterizedTest
    @ValueSource(longs = {2, 7})
    void aNestedEntryAfterTheHeaderOfAnotherRecordIsNotSalvaged(long index) {
        int record = secondOfThreeRecords();
        byte[] nested = EntryBatch.from(index).commands(1, "of a group").bytes();
        System.arraycopy(nested, 0, store.content(1), record + FIRST_ENTRY, nested.length);
        restart();

        assertThat(journal.repair().held(1, 1)).containsExactly(new Range(1, 1, 1), new Range(3, 3, 1));
    }

    @Test
    void anEntrySurvivesDamageToAnyByteOfItsRecordsHeader() {
        int record = secondOfThreeRecords();
        MemoryStore intact = store;
        for (int at = 0; at < FIRST_ENTRY; at++) {
            store = intact.afterKill();
            store.content(1)[record + at] ^= 1;
            restart();

            assertThat(journal.repair().held(1, 1)).as("byte %d", at).containsExactly(new Range(1, 3, 1));
        }
    }

    @Test
    void aRebuildOnAFullDiskDeletesTheOldSegmentsThatTheSnapshotCovers() {
        journal.storeVote(1, 1);
        append(1, 11, 1);
        damage(10);
        restart();
        journal.beginAfter(new SnapshotHead(8, 1, 5, 1, new byte[9], 1));
        sync();
        assertThat(oldSegments()).containsExactly(1L, 2L, 3L, 4L);

        store.isShort(true);
        poll();

        assertThat(oldSegments()).containsExactly(3L, 4L);
        assertThat(restart().floor()).isEqualTo(new LogEnd(1, 11));
        assertThat(journal.repair().held(1, 9)).containsExactly(new Range(9, 9, 1), new Range(11, 11, 1));
    }

    /** Entry 5 of 5 was damaged, and the new log has the first four. */
    private JournalRepair rebuildAllButTheLast() {
        journal.storeVote(1, 1);
        append(1, 5, 1);
        damage(5);
        restart();
        append(1, 4, 1);
        return journal.repair();
    }

    private void scrub() {
        journal.scrub(length -> {});
        poll();
    }

    private void patch(int index) {
        byte[] frames = EntryBatch.from(index)
                .commands(1, name(index) + "x".repeat(1000))
                .bytes();
        journal.repair().patch(new UnsafeBuffer(frames), 0, frames.length);
        poll();
    }

    @Test
    void theOldSegmentsStayUntilAHoleInTheNewLogIsDurablyPatched() {
        JournalRepair repair = rebuildAllButTheLast();
        damage(2);
        scrub();
        append(5, 5, 1);

        assertThat(repair.repaired()).isZero();
        assertThat(repair.holes()).containsExactly(new Range(2, 2, 1));
        assertThat(repair.has(2, 1)).isTrue();

        patch(2);
        assertThat(oldSegments()).isNotEmpty();
        assertThat(repair.repaired()).isZero();

        sync();
        journal.read(1, 2, 2, 1 << 20);
        poll();
        assertThat(oldSegments()).isEmpty();
        assertThat(repair.repaired()).isEqualTo(2);
        assertThat(events.last).isEqualTo(2);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aRepairDoesNotEndBeforeKnownDamageIsScanned(boolean lacksRoom) {
        JournalRepair repair = rebuildAllButTheLast();
        damage(4);
        journal.scrub(length -> {});
        store.isShort(lacksRoom);
        store.directReadsFail(!lacksRoom);
        poll();
        append(5, 5, 1);

        assertThat(repair.repaired()).isZero();
        assertThat(oldSegments()).isNotEmpty();

        store.isShort(false);
        store.directReadsFail(false);
        scrub();
        patch(4);
        sync();
        assertThat(repair.repaired()).isEqualTo(repair.found());
    }

    @Test
    void aPurgeOfTheOnlyCopyOpensTheHoleAgain() {
        JournalRepair repair = journal.repair();
        append(1, 3, 1);
        journal.truncateFrom(3);
        append(3, 7, 1);
        damage(1);
        damage(3);
        scrub();
        patch(1);
        sync();
        assertThat(repair.holes()).as("the truncated copy serves").isEmpty();

        journal.purgeBefore(3);
        sync();

        assertThat(repair.holes()).containsExactly(new Range(3, 3, 1));
        assertThat(repair.repaired()).isLessThan(repair.found());
    }

    @Test
    void aRebuildEndsWithoutAnotherWriteAfterAScanHasStartedASegment() {
        JournalRepair repair = rebuildAllButTheLast();
        byte[] content = store.content(store.segments().getLast());
        byte[] before = content.clone();
        journal.storeVote(2, 0);
        sync();
        content[Arrays.mismatch(before, content) + RecordView.HEADER_LENGTH] ^= 1;
        journal.scrub(length -> {});
        EntryBatch.from(5).commands(1, name(5)).appendTo(journal);
        sync();

        assertThat(repair.repaired()).isEqualTo(2);
    }

    private List<Long> oldSegments() {
        return RepairNote.load(store).oldSegments(store);
    }
}
