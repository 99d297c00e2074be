package io.balsa.simulator.machine;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.internal.host.journal.SharedJournal;
import io.balsa.journal.JournalConfig;
import io.balsa.journal.RecordJournal;
import io.balsa.spi.EntryBatch;
import io.balsa.spi.EntryFrame;
import io.balsa.spi.Journal;
import io.balsa.spi.JournalEvents;
import io.balsa.spi.JournalRepair;
import io.balsa.spi.JournalRepair.Range;
import io.balsa.spi.LogEnd;
import io.balsa.spi.NodeIdentity;
import io.balsa.spi.Recovered;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.stream.IntStream;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** The journal of one host on a disk that is damaged. The test knows what each group wrote, and stands in for the other hosts. */
@SuppressWarnings("NullAway.Init")
class SharedJournalRepairTest implements SharedJournal.Events {
    private static final NodeIdentity HOST = new NodeIdentity("shared", Integer.MAX_VALUE, 1);
    private static final int RECORD_LENGTH = JournalConfig.MIN_RECORD_LENGTH;
    private static final JournalConfig CONFIG =
            JournalConfig.of(Path.of("unused")).withSizes(JournalConfig.MAX_SEGMENT_SIZE, RECORD_LENGTH, RECORD_LENGTH);
    private static final SharedJournal.Settings SETTINGS = new SharedJournal.Settings(1024, 4096, 4096, 16_384, 1024);

    private final EventQueue time = new EventQueue();
    private final List<Group> groups = new ArrayList<>();
    private final List<Integer> deleted = new ArrayList<>();
    private Chance chance;
    private SimStore store;
    private SimJournalThreads threads;
    private RecordJournal underlying;
    private SharedJournal shared;

    static IntStream seeds() {
        return IntStream.rangeClosed(1, Integer.getInteger("seeds", 80));
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void everyPromiseAndEntrySurvivesRandomDamage(int seed) {
        create(seed);
        for (int life = 0; life < 8; life++) {
            writeRandomly();
            if (chance.happens(0.5)) {
                damageRandomly();
                if (chance.happens(0.5)) {
                    groups.forEach(Group::verifyEntries);
                }
                underlying.scrub(bytes -> {});
                if (chance.happens(0.5)) {
                    heal();
                }
                rounds(chance.below(30));
            }
            boolean isClean = chance.happens(0.4);
            stop(isClean);
            damageRandomly();
            start();
            groups.forEach(group -> group.verifyPromises(isClean));
            while (chance.happens(0.5)) {
                rounds(chance.below(12));
                stop(false);
                if (chance.happens(0.7)) {
                    store.losePower(PageCache.values()[chance.below(PageCache.values().length)]);
                }
                damageRandomly();
                start();
                groups.forEach(group -> group.verifyPromises(false));
            }
            heal();
        }
    }

    @Test
    void afterACrashOnlyTheGroupThatLostAnEntryIsRebuiltAndItsEndIsKnown() {
        create(1);
        for (Group group : groups) {
            group.append();
            group.append();
            settle();
            group.append();
            settle();
        }
        stop(false);
        damage(groups.get(1).payload(3));

        start();

        assertThat(groups)
                .extracting(group -> group.view.recovered().floor())
                .containsExactly(null, new LogEnd(1, 3), null, null);
        assertThat(groups.get(1).repair().held(1, 1)).containsExactly(new Range(1, 2, 1));
        heal();
    }

    @Test
    void aLostLastBlockMayHaveHeldEntriesOfAnyGroup() {
        create(1);
        groups.getFirst().append();
        settle();
        stop(false);
        damage(groups.getFirst().payload(1));

        start();

        assertThat(groups)
                .extracting(group -> group.view.recovered().floor())
                .containsOnly(new LogEnd(1, LogEnd.UNKNOWN));
    }

    @Test
    void aHoleIsNoLargerThanTheDamage() {
        create(1);
        Group group = groups.getFirst();
        for (int i = 0; i < 40; i++) {
            group.append();
            settle();
        }
        damage(group.payload(7));
        damage(group.payload(9));

        underlying.scrub(bytes -> {});
        settle();

        assertThat(group.repair().holes()).containsExactly(new Range(7, 7, 1), new Range(9, 9, 1));
        assertThat(shared.damageRepaired()).isZero();
        heal();
    }

    @Test
    void aReportedVoteSurvivesTheLossOfAllSegments() {
        create(1);
        Group group = groups.getFirst();
        long position = group.view.storeVote(7, 3);
        while (group.durable < position) {
            rounds(1);
        }
        stop(false);
        store.segments().forEach(store::deleteSegment);

        start();

        assertThat(group.view.recovered())
                .extracting(Recovered::term, Recovered::votedFor)
                .containsExactly(7L, 3);
    }

    @Test
    void aDamagedSecondCopyIsReplacedUnlessTheLogIsDamagedToo() throws IOException {
        create(1);
        groups.getFirst().append();
        stop(true);
        store.note("votes", new byte[100]);
        start();
        settle();
        stop(false);
        damage(groups.getFirst().payload(1));
        start();
        stop(false);

        store.deleteNote("votes-recent");

        assertThatThrownBy(this::start).hasMessageContaining("and so is the second copy of its votes");
    }

    /** As after a power cut with durability page-cache. */
    @Test
    void aSecondCopyThatIsAheadOfTheLogSuppliesVotesAndNotes() throws IOException {
        create(1);
        SimStore earlier = store.copy();
        groups.forEach(Group::vote);
        groups.forEach(Group::note);
        settle();
        stop(false);
        for (String name : List.of("votes", "votes-recent")) {
            earlier.note(name, Objects.requireNonNull(store.note(name)));
        }
        store = earlier;

        for (int rounds = 0; rounds < 6; rounds++) {
            start();
            groups.forEach(group -> group.verifyPromises(true));
            rounds(rounds);
            stop(false);
        }
    }

    private void create(int seed) {
        chance = new Chance(seed);
        store = new SimStore(chance, new DiskFaults(chance), 2 * RECORD_LENGTH);
        IntStream.rangeClosed(1, 4).forEach(id -> groups.add(new Group(id)));
        start();
        groups.forEach(Group::vote);
        settle();
    }

    private void start() {
        threads = new SimJournalThreads(time, store, new DiskPace(chance), () -> {});
        underlying = new RecordJournal(store, HOST, CONFIG, threads, () -> null, true);
        shared = SharedJournal.open(underlying, SETTINGS, threads::finishTasks);
        groups.forEach(group -> group.view = shared.open(group.id));
        assertThat(deleted).allMatch(shared::isDeleted);
        assertThat(shared.groups()).hasSameSizeAs(groups);
    }

    private void stop(boolean isClean) {
        if (isClean) {
            shared.close();
        } else {
            threads.kill();
        }
        store.loseProcess();
    }

    private void writeRandomly() {
        for (long left = chance.between(1, 80); left > 0; left--) {
            // The last groups are mostly idle.
            Group group = groups.get(chance.below(1 + chance.below(groups.size())));
            switch (chance.below(12)) {
                case 0 -> group.vote();
                case 1 -> group.truncate();
                case 2 -> group.view.purgeBefore(group.terms.size());
                case 3 -> group.note();
                default -> group.append();
            }
            rounds(chance.below(3));
        }
        if (chance.happens(0.3)) {
            deleted.add(groups.removeFirst().id);
            shared.delete(deleted.getLast());
            Group added = new Group(groups.getLast().id + 1);
            added.view = shared.open(added.id);
            added.vote();
            groups.add(added);
        }
        settle();
    }

    private void damageRandomly() {
        for (int left = chance.below(3); left > 0 && !store.segments().isEmpty(); left--) {
            if (chance.happens(0.2)) {
                store.deleteSegment();
            } else {
                store.corrupt();
            }
        }
    }

    private void damage(String text) {
        for (long segment : store.segments()) {
            int offset = new String(store.content(segment), ISO_8859_1).indexOf(text);
            if (offset >= 0) {
                store.corrupt(segment, offset, 1);
            }
        }
    }

    private void heal() {
        settle();
        groups.forEach(Group::rebuild);
        groups.forEach(Group::verifyEntries);
        settle();
        assertThat(groups)
                .allMatch(group -> group.repair().repaired() == group.repair().found());
        assertThat(shared.damageRepaired()).isEqualTo(shared.damageFound());
    }

    /** Returns whether they had anything to do. */
    private boolean rounds(int count) {
        int work = 0;
        for (int left = count; left > 0; left--) {
            Event next = time.take();
            if (next != null) {
                next.happen();
            }
            work += (next == null ? 0 : 1) + shared.poll(this);
            for (Group group : groups) {
                work += group.view.poll(group);
            }
            work += shared.flush();
        }
        return work > 0;
    }

    private void settle() {
        for (int count = 0; rounds(2); count++) {
            assertThat(count).as("rounds until it rests").isLessThan(10_000);
        }
    }

    @Override
    public void onProgress(int groupId) {}

    @Override
    public void onSnapshotWanted(int groupId) {}

    private final class Group implements JournalEvents {
        final int id;
        /** Of the entries from index 1 on. */
        final List<Long> terms = new ArrayList<>();

        Journal view;
        long durable;
        private long term;
        private byte[] note = {};
        private long verified;

        Group(int id) {
            this.id = id;
        }

        JournalRepair repair() {
            return Objects.requireNonNull(view.repair());
        }

        long termAt(long index) {
            return index == 0 ? 0 : terms.get((int) index - 1);
        }

        String payload(long index) {
            return "<entry " + index + " of group " + id + ">";
        }

        EntryBatch entry(long index) {
            return EntryBatch.from(index).commands(termAt(index), payload(index));
        }

        void vote() {
            view.storeVote(++term, id);
        }

        void note() {
            note = Long.toString(chance.nextLong()).getBytes(ISO_8859_1);
            view.keepNote("note", note);
        }

        void append() {
            terms.add(term);
            entry(terms.size()).appendTo(view);
        }

        void truncate() {
            vote();
            long from = Math.max(view.firstIndex(), terms.size() - chance.below(3));
            view.truncateFrom(from);
            terms.subList((int) from - 1, terms.size()).clear();
        }

        LogEnd end() {
            return new LogEnd(termAt(terms.size()), terms.size());
        }

        void verifyPromises(boolean isEndKnown) {
            Recovered recovered = view.recovered();
            assertThat(recovered.term()).isEqualTo(term);
            assertThat(recovered.votedFor()).isEqualTo(id);
            assertThat(view.note("note")).isEqualTo(note);
            if (recovered.floor() == null) {
                assertThat(recovered.lastIndex()).isEqualTo(terms.size());
            } else {
                assertThat(recovered.floor()).isIn(end(), isEndKnown ? end() : new LogEnd(term, LogEnd.UNKNOWN));
            }
        }

        /** Reads what is offered of the old log, and appends all entries again. */
        void rebuild() {
            if (view.recovered().floor() == null || repair().repaired() > 0) {
                return;
            }
            for (long index = 1; index <= terms.size(); index = Math.max(index, verified) + 1) {
                verified = index - 1;
                if (repair().has(index, termAt(index))) {
                    Range wanted = new Range(index, terms.lastIndexOf(termAt(index)) + 1, termAt(index));
                    repair().read(wanted, 300, frames -> verify(frames, 0, frames.capacity()));
                    settle();
                    assertThat(verified).isGreaterThanOrEqualTo(index);
                }
            }
            for (long index = view.recovered().lastIndex() + 1; index <= terms.size(); index++) {
                entry(index).appendTo(view);
            }
            repair().lowerFloor(end());
            settle();
        }

        void verifyEntries() {
            for (verified = view.firstIndex() - 1; verified < terms.size(); ) {
                long wanted = verified + 1;
                view.read(1, wanted, terms.size(), 1000);
                do {
                    settle();
                } while (patchOneEntry());
                assertThat(verified).isGreaterThanOrEqualTo(wanted);
            }
        }

        private boolean patchOneEntry() {
            List<Range> holes = repair().holes();
            if (!holes.isEmpty()) {
                byte[] frame =
                        entry(holes.get(chance.below(holes.size())).first()).bytes();
                repair().patch(new UnsafeBuffer(frame), 0, frame.length);
            }
            return !holes.isEmpty();
        }

        private void verify(DirectBuffer frames, int offset, int length) {
            EntryFrame frame = new EntryFrame();
            for (int at = offset; at < offset + length; at += frame.frameLength()) {
                byte[] bytes = new byte[frame.wrap(frames, at).frameLength()];
                frames.getBytes(at, bytes);
                assertThat(bytes).isEqualTo(entry(++verified).bytes());
            }
        }

        @Override
        public void onDurable(long position) {
            durable = position;
        }

        @Override
        public void onRead(long token, long firstIndex, long lastIndex, DirectBuffer frames, int offset, int length) {
            verify(frames, offset, length);
        }
    }
}
