package io.balsa.simulator.machine;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.config.BalsaConfig;
import io.balsa.internal.host.journal.SharedJournal;
import io.balsa.internal.host.server.Shard;
import io.balsa.journal.JournalConfig;
import io.balsa.journal.RecordJournal;
import io.balsa.spi.EntryBatch;
import io.balsa.spi.Journal;
import io.balsa.spi.NodeIdentity;
import io.balsa.spi.Recovered;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** The journal of a host on a simulated disk, without threads, through power cuts that hit its compaction, and on a full disk. */
class SharedJournalOnDiskTest implements SharedJournal.Events {
    private static final NodeIdentity HOST = new NodeIdentity("shared", Integer.MAX_VALUE, 1);
    private static final int RECORD_LENGTH = JournalConfig.MIN_RECORD_LENGTH;
    private static final JournalConfig CONFIG =
            JournalConfig.of(Path.of("unused")).withSizes(JournalConfig.MAX_SEGMENT_SIZE, RECORD_LENGTH, RECORD_LENGTH);
    private static final SharedJournal.Settings SETTINGS = new SharedJournal.Settings(1024, 4096, 4096, 8192, 1024);

    private final Chance chance = new Chance(1);
    private final EventQueue time = new EventQueue();
    private final DiskFaults faults = new DiskFaults(chance);
    private final SimStore store = new SimStore(chance, faults, 2 * RECORD_LENGTH);
    private final SimSnapshots snapshots = new SimSnapshots(chance, faults);
    private final List<Integer> snapshotsWanted = new ArrayList<>();
    private long durableIndex;

    @Test
    void nothingDurableIsLost() {
        for (int start = 0; start < 100; start++) {
            SimJournalThreads threads = new SimJournalThreads(time, store, new DiskPace(chance), () -> {});
            Journal underlying = new RecordJournal(store, HOST, CONFIG, threads, () -> snapshots);
            SharedJournal shared = SharedJournal.open(underlying, SETTINGS, threads::finishTasks);
            Journal idle = shared.open(1);
            assertThat(idle.snapshots()).isSameAs(snapshots.ofGroup(1));
            if (start == 0) {
                EntryBatch.from(1).commands(1, "a", "b").appendTo(idle);
            } else {
                assertThat(idle.recovered().lastIndex()).isEqualTo(2);
            }
            write(shared, shared.open(2));
            threads.kill();
            store.losePower(PageCache.values()[chance.below(PageCache.values().length)]);
        }

        assertThat(store.segments().getFirst()).as("the oldest file").isGreaterThan(100);
    }

    @Test
    void aFullDiskGetsBackTheLogOfADeletedGroupThatAnIdleOnePins() {
        SharedJournal shared = openWithLog();
        int segments = store.segments().size();
        store.reserve().fill(8192);
        probe(shared);
        assertThat(store.spareBytes()).as("live entries are not copied").isGreaterThan(7000);
        assertThat(snapshotsWanted).containsOnly(2);

        shared.delete(2);
        probe(shared);

        assertThat(store.segments()).hasSizeLessThan(segments / 4);
        long position = shared.durablePosition();
        probe(shared);
        assertThat(shared.durablePosition()).as("it comes to rest").isEqualTo(position);
    }

    @Test
    void entriesThatTheReserveCannotHoldDoNotHoldUpVotes() {
        SharedJournal shared = openWithLog();
        Journal group = shared.open(3);
        store.reserve().fill(0);
        for (int round = 0, index = 1; round < 50; round++) {
            shared.poll(this);
            if (group.isReady(512)) {
                EntryBatch.from(index++).commands(1, "x".repeat(400)).appendTo(group);
            }
            shared.flush();
        }

        for (int term = 1; term < 20; term++) {
            group.storeVote(term, 1);
            settle(shared);
            assertThat(shared.isSyncing()).isFalse();
        }
        assertThat(group.isReady(512)).isFalse();
        store.reserve().free();
        assertThat(group.isReady(512)).isTrue();
    }

    /** A replica that returns may end before its return is durable. */
    @Test
    void aRehearsedRecoveryFindsTheVoteOfAVacantGroup() {
        BalsaConfig config = BalsaConfig.parse("""
            balsa.cluster { name = shared, members = [{ id = 1, address = "simulated-1:7000" }] }
            balsa.node { id = 1, address = "simulated-1:7000" }
            """, "test");
        SimJournalThreads threads = new SimJournalThreads(time, store, new DiskPace(chance), () -> {});
        Journal underlying = new RecordJournal(store, Shard.identity(config), CONFIG, threads, () -> snapshots, true);
        SharedJournal shared = SharedJournal.open(underlying, SETTINGS, threads::finishTasks);
        shared.open(1).storeVote(3, 2);
        settle(shared);
        shared.vacate(1, Set.of());
        settle(shared);
        assertThat(shared.vacantGroups()).containsExactly(1);

        assertThat(HostProcess.rehearse(store, config, CONFIG, 1).getFirst()).hasEntrySatisfying(1, recovered -> {
            assertThat(recovered.term()).isEqualTo(3);
            assertThat(recovered.votedFor()).isEqualTo(2);
        });
    }

    /** Group 1 has one old entry, and group 2 a long log. Both are far below the limit. */
    private SharedJournal openWithLog() {
        SimJournalThreads threads = new SimJournalThreads(time, store, new DiskPace(chance), () -> {});
        Journal underlying = new RecordJournal(store, HOST, CONFIG, threads, () -> snapshots);
        SharedJournal shared = SharedJournal.open(
                underlying, new SharedJournal.Settings(1024, 4096, 4096, 1 << 20, 8192), threads::finishTasks);
        EntryBatch.from(1).commands(1, "a").appendTo(shared.open(1));
        Journal busy = shared.open(2);
        for (int index = 1; index <= 100; index++) {
            EntryBatch.from(index).commands(1, "x".repeat(900)).appendTo(busy);
            settle(shared);
        }
        return shared;
    }

    private void probe(SharedJournal shared) {
        for (int i = 0; i < 5; i++) {
            shared.probe();
            settle(shared);
        }
    }

    private void settle(SharedJournal shared) {
        for (int round = 0; round < 100; round++) {
            shared.poll(this);
            shared.flush();
            Event next = time.take();
            if (next != null) {
                next.happen();
            }
        }
    }

    private void write(SharedJournal shared, Journal busy) {
        Recovered recovered = busy.recovered();
        assertThat(recovered.lastIndex()).isGreaterThanOrEqualTo(durableIndex);
        long index = recovered.lastIndex();
        for (long rounds = chance.between(50, 150); rounds > 0; rounds--) {
            shared.poll(this);
            durableIndex = shared.isSyncing() ? durableIndex : index;
            if (chance.happens(0.3)) {
                EntryBatch.from(++index).commands(1, "x".repeat(400)).appendTo(busy);
                busy.purgeBefore(index);
            }
            shared.flush();
            Event next = time.take();
            if (next != null) {
                next.happen();
            }
        }
    }

    @Override
    public void onProgress(int groupId) {}

    @Override
    public void onSnapshotWanted(int groupId) {
        snapshotsWanted.add(groupId);
    }
}
