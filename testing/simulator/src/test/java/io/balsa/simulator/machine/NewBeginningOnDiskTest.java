package io.balsa.simulator.machine;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.journal.JournalConfig;
import io.balsa.journal.JournalThreads;
import io.balsa.journal.RecordJournal;
import io.balsa.simulator.machine.DiskFaults.Operation;
import io.balsa.spi.EntryBatch;
import io.balsa.spi.JournalEvents;
import io.balsa.spi.NodeIdentity;
import io.balsa.spi.Recovered;
import io.balsa.spi.SnapshotHead;
import java.nio.file.Path;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import org.agrona.DirectBuffer;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** A log begins anew behind a snapshot on a simulated disk, some old files cannot be deleted, and the power fails. */
class NewBeginningOnDiskTest {
    private static final int SEEDS = 40;
    private static final long OLD_ENTRIES = 20;
    private static final SnapshotHead HEAD = new SnapshotHead(100, 2, 5, 1, new byte[9], 1);
    private static final NodeIdentity IDENTITY = new NodeIdentity("beginning", 0, 1);
    private static final JournalConfig CONFIG = JournalConfig.of(Path.of("unused"))
            .withSizes(JournalConfig.MIN_SEGMENT_SIZE, JournalConfig.MIN_RECORD_LENGTH, 64 * 1024);

    /** Syncs when told to, and does all else at once. */
    private static final class Threads implements JournalThreads {
        private @Nullable Sync sync;

        void sync() {
            Objects.requireNonNull(sync).syncOnce();
        }

        @Override
        public void start(Sync work) {
            sync = work;
        }

        @Override
        public void wake() {}

        @Override
        public void execute(Runnable task) {
            task.run();
        }

        @Override
        public boolean stop(long timeoutNs) {
            return true;
        }
    }

    private static final JournalEvents IGNORE = new JournalEvents() {
        @Override
        public void onDurable(long position) {}

        @Override
        public void onRead(long token, long firstIndex, long lastIndex, DirectBuffer frames, int offset, int length) {}
    };

    @ParameterizedTest
    @EnumSource
    void theOldLogIsThereOrTheNewOne(PageCache fate) {
        Set<Long> firstIndexes = new TreeSet<>();
        for (int seed = 0; seed < SEEDS; seed++) {
            boolean isSynced = seed % 2 == 0;
            SimStore store = storeThatBeganAnew(new Chance(seed), isSynced);
            store.losePower(fate);
            Recovered once = recover(store);
            store.losePower(fate);
            Recovered twice = recover(store);

            long firstIndex = once.firstIndex();
            firstIndexes.add(firstIndex);
            assertThat(firstIndex).isIn(isSynced ? Set.of(101L) : Set.of(1L, 101L));
            assertThat(once.lastIndex()).isEqualTo(firstIndex == 1 ? OLD_ENTRIES : HEAD.index());
            assertThat(once.runs())
                    .containsExactly(
                            firstIndex == 1 ? new Recovered.TermRun(1, 1) : new Recovered.TermRun(HEAD.index(), 2));
            assertThat(twice.firstIndex()).isEqualTo(firstIndex);
            assertThat(twice.runs()).isEqualTo(once.runs());
        }
        assertThat(firstIndexes).contains(101L);
    }

    private static SimStore storeThatBeganAnew(Chance chance, boolean isSynced) {
        DiskFaults faults = new DiskFaults(chance.branch(1));
        SimStore store = new SimStore(chance.branch(2), faults, 4096);
        Threads threads = new Threads();
        RecordJournal journal = new RecordJournal(store, IDENTITY, CONFIG, threads);
        for (long index = 1; index <= OLD_ENTRIES; index++) {
            EntryBatch.from(index).commands(1, "x".repeat(900)).appendTo(journal);
        }
        journal.flush();
        threads.sync();
        journal.beginAfter(HEAD);
        if (isSynced) {
            faults.fail(Operation.DELETE, chance.below(4));
            journal.flush();
            threads.sync();
        }
        journal.poll(IGNORE);
        return store;
    }

    private static Recovered recover(SimStore store) {
        return new RecordJournal(store, IDENTITY, CONFIG, new Threads()).recovered();
    }
}
