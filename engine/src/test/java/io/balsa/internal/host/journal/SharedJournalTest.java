package io.balsa.internal.host.journal;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.sun.management.ThreadMXBean;
import io.balsa.codec.EntryType;
import io.balsa.internal.host.journal.SharedJournal.Settings;
import io.balsa.spi.EntryBatch;
import io.balsa.spi.EntryFrame;
import io.balsa.spi.Journal;
import io.balsa.spi.JournalEvents;
import io.balsa.spi.JournalException;
import io.balsa.spi.SnapshotHead;
import io.balsa.spi.SnapshotStore;
import io.balsa.testing.CountingJournal;
import io.balsa.testing.MemoryDisk;
import io.balsa.testing.MemoryJournal;
import io.balsa.testing.MemorySnapshotStore;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.FutureTask;
import java.util.stream.IntStream;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Test;

/** What a shared journal costs, and how it treats its groups. {@link SharedJournalModelTest} checks what it stores. */
class SharedJournalTest {
    private static final int RETAINED = 64 * 1024;
    private static final Settings SMALL = new Settings(1024, 4096, 16 * 1024, RETAINED, 2048);
    private static final String PAYLOAD = "x".repeat(200);

    private final MemoryDisk disk = new MemoryDisk();
    private final MemorySnapshotStore snapshots = new MemorySnapshotStore();
    private final RecordedEvents events = new RecordedEvents();
    private ObservedJournal underlying = new ObservedJournal(new MemoryJournal(disk, snapshots));
    private SharedJournal shared = SharedJournal.open(underlying, Settings.DEFAULT);

    private void reopen(Settings settings) {
        shared.close();
        underlying = new ObservedJournal(new MemoryJournal(disk, snapshots));
        shared = SharedJournal.open(underlying, settings);
    }

    private List<Journal> openGroups(int count) {
        return IntStream.rangeClosed(1, count).mapToObj(shared::open).toList();
    }

    private int round() {
        events.progress.clear();
        return shared.flush() + shared.poll(events);
    }

    private void settle() {
        for (int rounds = 0; round() > 0; rounds++) {
            assertThat(rounds).as("rounds until it rests").isLessThan(10_000);
        }
    }

    private static void append(Journal group, long index) {
        EntryBatch.from(index).commands(1, PAYLOAD).appendTo(group);
    }

    private long logBytes() {
        return disk.entries().stream().mapToLong(entry -> entry.length).sum();
    }

    @Test
    void aRoundOfAThousandGroupsIsOneAppendAndOneFlush() {
        List<Journal> groups = openGroups(1_000);
        settle();
        for (int index = 1; index <= 5; index++) {
            underlying.appends = 0;
            underlying.flushes = 0;
            for (Journal group : groups) {
                EntryBatch.from(index).commands(1, "x".repeat(100)).appendTo(group);
                group.flush();
            }
            round();

            assertThat(underlying.appends).isEqualTo(1);
            assertThat(underlying.flushes).isEqualTo(1);
            assertThat(events.progress).hasSize(1_000).doesNotHaveDuplicates();
        }
    }

    @Test
    void onlyGroupsThatWroteAreReported() {
        List<Journal> groups = openGroups(10);
        settle();
        groups.get(3).storeVote(1, 1);
        round();

        assertThat(events.progress).containsExactly(4);
        assertThat(round()).isZero();
    }

    @Test
    void aRoundAllocatesNothing() {
        SharedJournal journal =
                SharedJournal.open(new CountingJournal(), new Settings(1024, 4096, 1024, 16 << 20, 1L << 40));
        Journal group = journal.open(1);
        SharedJournal.Events ignored = new SharedJournal.Events() {
            @Override
            public void onProgress(int groupId) {}

            @Override
            public void onSnapshotWanted(int groupId) {}
        };
        Reader reader = new Reader(group, 0);
        EntryFrame.Writer writer = new EntryFrame.Writer();
        UnsafeBuffer frame = new UnsafeBuffer(new byte[256]);
        UnsafeBuffer payload = new UnsafeBuffer(new byte[100]);
        ThreadMXBean threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();
        int rounds = 20_000;
        long before = 0;
        for (int index = 1; index <= 2 * rounds; index++) {
            before = index == rounds ? threads.getCurrentThreadAllocatedBytes() : before;
            int length = writer.write(frame, 0, EntryType.COMMAND, index, 1, payload);
            if (group.isReady(length)) {
                group.append(frame, 0, length, index, index);
            }
            journal.flush();
            journal.poll(ignored);
            group.poll(reader);
        }

        assertThat((threads.getCurrentThreadAllocatedBytes() - before) / rounds).isZero();
        assertThat(((GroupJournal) group).state().extents().count()).isEqualTo(16);
    }

    @Test
    void aNoteIsReportedWhenDurableAndNotWrittenAgain() {
        Journal group = shared.open(1);
        assertThat(group.note("name")).isEmpty();
        group.keepNote("name", new byte[] {1});
        group.awaitNotes();
        assertThat(group.hasKeptNotes()).isFalse();
        round();
        assertThat(events.progress).containsExactly(1);
        assertThat(group.hasKeptNotes()).isTrue();

        reopen(Settings.DEFAULT);
        group = shared.open(1);
        group.keepNote("name", new byte[] {1});
        round();

        assertThat(group.hasKeptNotes()).isTrue();
        assertThat(underlying.appends).isZero();
    }

    @Test
    void aProbeIsSyncingUntilTheDiskAnswers() {
        underlying.memory.holdDurability(true);
        shared.probe();
        round();
        assertThat(shared.isSyncing()).isTrue();
        assertThat(shared.durablePosition()).isZero();

        underlying.memory.holdDurability(false);
        round();
        assertThat(shared.isSyncing()).isFalse();
        assertThat(shared.durablePosition()).isPositive();
    }

    @Test
    void groupsThatRunFirstCannotStarveTheOthers() {
        reopen(SMALL);
        List<Journal> groups = openGroups(20);
        long[] lastIndexes = new long[groups.size()];
        int length = EntryFrame.frameLength(PAYLOAD.length());
        settle();
        for (int round = 0; round < 100; round++) {
            for (int i = 0; i < groups.size(); i++) {
                long before = lastIndexes[i];
                while (groups.get(i).isReady(length)) {
                    append(groups.get(i), ++lastIndexes[i]);
                }
                assertThat((lastIndexes[i] - before) * length).isLessThanOrEqualTo(SMALL.groupRoundBytes());
            }
            round();
        }

        // A round has room for 15 appends, so the queue of 20 groups serves each in about every second round.
        assertThat(Arrays.stream(lastIndexes).min().orElseThrow()).isGreaterThan(45);
    }

    @Test
    void aDiskThatIsNotReadyHoldsEntriesBackButTakesVotes() {
        reopen(SMALL);
        Journal group = shared.open(1);
        underlying.readyFor = 0;
        long lastIndex = 0;
        for (int round = 0; round < 100; round++) {
            if (group.isReady(256)) {
                append(group, ++lastIndex);
            }
            round();
        }
        group.storeVote(2, 1);
        assertThat(lastIndex * 256).isLessThanOrEqualTo(SMALL.roundBytes());
        assertThat(round()).isZero();

        underlying.readyFor = Long.MAX_VALUE;
        underlying.memory.holdDurability(true);
        round();
        assertThat(events.progress).containsExactly(1);
        assertThat(group.isReady(256)).isTrue();
    }

    @Test
    void groupsThatReplayTogetherShareTheReads() {
        List<Journal> groups = openGroups(200);
        for (int index = 1; index <= 100; index++) {
            for (Journal group : groups) {
                append(group, index);
            }
            round();
        }
        reopen(new Settings(1024, 4096, 128 * 1024, 1L << 30, 2048));
        int replayReads = underlying.reads;
        List<Reader> readers = new ArrayList<>();
        // They start in different rounds.
        while (readers.size() < 200 || readers.stream().anyMatch(reader -> reader.nextIndex <= 100)) {
            for (int i = 0; i < 50 && readers.size() < 200; i++) {
                readers.add(new Reader(shared.open(readers.size() + 1), 100));
            }
            assertThat(round()).isPositive();
            readers.forEach(reader -> reader.group.poll(reader));
        }

        assertThat(underlying.reads - replayReads).isLessThan(2 * replayReads);
    }

    @Test
    void entriesStayValidWhileTheirGroupIsSuspendedInTheCallback() {
        List<Journal> groups = openGroups(2);
        EntryBatch.from(1).commands(1, "first").appendTo(groups.getFirst());
        append(groups.getLast(), 1);
        groups.getFirst().read(0, 1, 1, 1000);
        settle();
        List<String> seen = new ArrayList<>();
        groups.getFirst().poll(new Reader(groups.getFirst(), 0) {
            @Override
            public void onRead(long token, long first, long last, DirectBuffer frames, int offset, int length) {
                Reader other = new Reader(groups.getLast(), 1);
                settle();
                other.group.poll(other);
                assertThat(other.nextIndex).isEqualTo(2);
                seen.addAll(EntryBatch.commandsOf(new EntryFrame().wrap(frames, offset)));
            }
        });

        assertThat(seen).containsExactly("first");
    }

    @Test
    void idleAndDeletedGroupsDoNotPinTheLog() {
        reopen(SMALL);
        List<Journal> groups = openGroups(20);
        for (Journal group : groups) {
            append(group, 1);
            group.storeVote(7, 3);
        }
        IntStream.of(2, 3, 4, 9).forEach(shared::delete);
        Journal busy = shared.open(100);
        for (int index = 1; index <= 5_000; index++) {
            append(busy, index);
            busy.purgeBefore(index);
            round();
            assertThat(logBytes()).isLessThan(RETAINED * 3 / 2);
        }
        assertThat(events.snapshotsWanted).isEmpty();
        reopen(SMALL);

        assertThat(shared.groups()).hasSize(17);
        assertThat(IntStream.rangeClosed(0, 200).filter(shared::isDeleted)).containsExactly(2, 3, 4, 9);
        assertThat(shared.open(1).recovered().votedFor()).isEqualTo(3);
    }

    @Test
    void aLongLogIsAskedForASnapshotAndThenCopiedABoundedNumberOfTimes() {
        reopen(SMALL);
        Journal growing = shared.open(1);
        Journal busy = shared.open(2);
        int rounds = 10_000;
        for (int index = 1; index <= rounds; index++) {
            if (index % 10 == 0) {
                append(growing, index / 10);
            }
            append(busy, index);
            busy.purgeBefore(index);
            round();
        }
        settle();
        long live = rounds / 10 * 280;
        long written = live + rounds * (280 + Records.HEADER_LENGTH + EntryFrame.HEADER_LENGTH);

        assertThat(events.snapshotsWanted).containsOnly(1);
        assertThat(logBytes()).isLessThan(4 * live);
        assertThat(underlying.appendedBytes).isBetween(written, 2 * written);
        Reader reader = new Reader(growing, rounds / 10);
        while (reader.nextIndex <= rounds / 10) {
            assertThat(round()).isPositive();
            growing.poll(reader);
        }
    }

    @Test
    void compactionThatKeepsUpIsBackgroundWorkAndTheReadsOfGroupsAreNot() {
        reopen(SMALL);
        Journal idle = shared.open(1);
        Journal busy = shared.open(2);
        append(idle, 1);
        long index = 0;
        while (underlying.reads == 0) {
            append(busy, ++index);
            busy.purgeBefore(index);
            round();
        }
        settle();
        assertThat(underlying.pacedReads).isEqualTo(underlying.reads);

        int paced = underlying.pacedReads;
        Reader reader = new Reader(idle, 1);
        settle();
        idle.poll(reader);
        assertThat(reader.nextIndex).isEqualTo(2);
        assertThat(underlying.pacedReads).isEqualTo(paced);
        assertThat(underlying.urgentReads).isZero();
    }

    @Test
    void compactionKeepsUpWithFullRounds() {
        reopen(SMALL);
        append(shared.open(100), 1);
        List<Journal> groups = openGroups(8);
        long[] lastIndexes = new long[groups.size()];
        for (int round = 0; round < 500; round++) {
            for (int i = 0; i < groups.size(); i++) {
                while (groups.get(i).isReady(256)) {
                    append(groups.get(i), ++lastIndexes[i]);
                }
                groups.get(i).purgeBefore(lastIndexes[i]);
            }
            round();
        }

        assertThat(logBytes()).isLessThan(3 * RETAINED);
    }

    @Test
    void compactionIsUrgentOnceTheLogOutgrowsItsLimit() {
        reopen(SMALL);
        append(shared.open(1), 1);
        Journal busy = shared.open(2);
        settle();
        // Without a poll nothing is known to be durable, so compaction waits while the log grows.
        for (int index = 1; index <= 2 * RETAINED / PAYLOAD.length(); index++) {
            append(busy, index);
            busy.purgeBefore(index);
            shared.flush();
        }
        settle();

        assertThat(underlying.urgentReads).isPositive();
        assertThat(underlying.pacedReads).isZero();
    }

    @Test
    void aDeletedGroupTakesNoWritesAndNeverComesBack() {
        Journal group = shared.open(1);
        assertThatThrownBy(() -> shared.open(1)).isInstanceOf(IllegalStateException.class);
        shared.delete(1);
        assertThatThrownBy(() -> group.storeVote(1, 1)).hasMessage("group 1 is deleted");
        reopen(Settings.DEFAULT);

        assertThat(shared.groups()).isEmpty();
        assertThatThrownBy(() -> shared.open(1)).hasMessage("group 1 is deleted");
    }

    @Test
    void snapshotsAreDeletedOnlyOnceTheTombstoneIsDurable() throws Exception {
        writeSnapshot(shared.open(1));
        shared.delete(1);
        assertThatThrownBy(() -> shared.deleteSnapshots(1)).isInstanceOf(IOException.class);
        FutureTask<Boolean> deletion = new FutureTask<>(() -> {
            shared.deleteSnapshots(1);
            return true;
        });
        Thread thread = Thread.ofVirtual().start(deletion);
        Awaitility.await().until(() -> thread.getState() == Thread.State.WAITING);
        assertThat(snapshots.openGroups()).containsExactly(1);
        round();

        assertThat(deletion.get()).isTrue();
        assertThat(snapshots.openGroups()).isEmpty();
    }

    @Test
    void snapshotsThatADeletionLeftGoAtTheNextStart() throws IOException {
        writeSnapshot(shared.open(1));
        writeSnapshot(shared.open(2));
        shared.delete(1);
        reopen(Settings.DEFAULT);

        assertThat(snapshots.openGroups()).containsExactly(2);
    }

    private static void writeSnapshot(Journal group) throws IOException {
        SnapshotStore store = Objects.requireNonNull(group.snapshots());
        try (SnapshotStore.Writing writing = store.write(new SnapshotHead(1, 1, 0, 0, new byte[0], 1))) {
            writing.finish();
        }
    }

    @Test
    void aFailedSyncFailsEveryGroup() {
        List<Journal> groups = openGroups(2);
        underlying.memory.failNextSync();
        assertThatThrownBy(this::round).isInstanceOf(JournalException.class);

        for (Journal group : groups) {
            assertThat(group.isReady(1)).isTrue();
            assertThat(group.hasKeptNotes()).isFalse();
            assertThatThrownBy(() -> group.storeVote(1, 1)).hasMessageContaining("injected");
        }
        assertThatThrownBy(shared::flush).hasMessageContaining("injected");
    }

    @Test
    void theJournalOfANodeIsRefused() {
        append(underlying, 1);

        assertThatThrownBy(() -> reopen(Settings.DEFAULT)).hasMessageContaining("not in data format 10");
    }

    @Test
    void aLogThatLostNeededRecordsIsRefused() {
        Journal group = shared.open(1);
        round();
        group.storeVote(1, 1);
        round();
        underlying.purgeBefore(2);

        assertThatThrownBy(() -> reopen(Settings.DEFAULT)).hasMessageContaining("lost old records of group 1");
    }

    /** Reads a group's log from its start, as its state machine does after a restart. */
    private static class Reader implements JournalEvents {
        final Journal group;
        private final long lastIndex;
        long nextIndex = 1;

        Reader(Journal group, long lastIndex) {
            this.group = group;
            this.lastIndex = lastIndex;
            readOn();
        }

        private void readOn() {
            if (nextIndex <= lastIndex) {
                group.read(0, nextIndex, lastIndex, 1 << 20);
            }
        }

        @Override
        public void onDurable(long position) {}

        @Override
        public void onRead(long token, long first, long last, DirectBuffer frames, int offset, int length) {
            assertThat(first).isEqualTo(nextIndex);
            assertThat(length).isPositive();
            nextIndex = last + 1;
            readOn();
        }
    }
}
