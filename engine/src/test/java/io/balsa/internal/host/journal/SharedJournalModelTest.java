package io.balsa.internal.host.journal;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.codec.EntryType;
import io.balsa.spi.EntryBatch;
import io.balsa.spi.EntryFrame;
import io.balsa.spi.Journal;
import io.balsa.spi.JournalEvents;
import io.balsa.spi.Recovered;
import io.balsa.spi.SnapshotHead;
import io.balsa.testing.MemoryDisk;
import io.balsa.testing.MemoryJournal;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Random writes, reads, rounds and crashes of several groups, with limits so small that compaction runs all the time. The model of a group
 * is the list of its states. After a crash the group must be in one of them, and not before the last that was reported durable.
 */
class SharedJournalModelTest {
    @Test
    void matchesTheModel() {
        runSeeds(0, 30);
    }

    @Test
    @Tag("thorough")
    void matchesTheModelOnManySeeds() {
        runSeeds(30, 300);
    }

    private static void runSeeds(int from, int to) {
        long purgedBlocks = 0;
        for (int seed = from; seed < to; seed++) {
            try {
                purgedBlocks += new Run(seed).run(3_000);
            } catch (RuntimeException | AssertionError failure) {
                throw new AssertionError("seed " + seed, failure);
            }
        }
        assertThat(purgedBlocks).as("blocks that compaction purged").isGreaterThan(100L * (to - from));
    }

    private record Entry(long index, long lastIndex, long term, boolean isConfiguration, String bytes) {}

    /** {@code base} holds the term before the log, and the index of the configuration in force there. */
    private record State(long term, int vote, String note, long first, Base base, List<Entry> log) {
        long last() {
            return log.isEmpty() ? first - 1 : log.getLast().lastIndex();
        }

        long lastTerm() {
            return log.isEmpty() ? base.term() : log.getLast().term();
        }

        State withLog(long newFirst, Base newBase, List<Entry> newLog) {
            return new State(term, vote, note, newFirst, newBase, List.copyOf(newLog));
        }

        List<Recovered.TermRun> runs() {
            List<Recovered.TermRun> runs = new ArrayList<>();
            if (base.term() > 0) {
                runs.add(new Recovered.TermRun(first - 1, base.term()));
            }
            for (Entry entry : log) {
                if (runs.isEmpty() || runs.getLast().term() != entry.term()) {
                    runs.add(new Recovered.TermRun(entry.index(), entry.term()));
                }
            }
            return runs;
        }

        List<Long> configurations() {
            return Stream.concat(
                            Stream.of(base.configuration()).filter(index -> index > 0),
                            log.stream().filter(Entry::isConfiguration).map(Entry::index))
                    .toList();
        }
    }

    private record Base(long term, long configuration) {}

    private record Version(State state, long position) {}

    private static List<Entry> parse(DirectBuffer frames, int offset, int length) {
        List<Entry> entries = new ArrayList<>();
        EntryFrame frame = new EntryFrame();
        for (int at = offset; at < offset + length; at += frame.frameLength()) {
            byte[] bytes = new byte[frame.wrap(frames, at).frameLength()];
            frames.getBytes(at, bytes);
            String text = new String(bytes, ISO_8859_1);
            entries.add(new Entry(
                    frame.index(), frame.lastIndex(), frame.term(), frame.type() == EntryType.CONFIGURATION, text));
        }
        return entries;
    }

    private static final class Group implements JournalEvents {
        private final List<Version> versions = new ArrayList<>();
        /** For each read in flight: its first index, and the version when it began. */
        private final Map<Long, long[]> reads = new HashMap<>();

        private final List<Entry> lastRead = new ArrayList<>();
        private Journal view;
        private int durableVersion = -1;
        private int noteVersion;
        private long reported;
        private boolean isDeleted;

        Group(Journal view) {
            this.view = view;
            versions.add(new Version(new State(0, 0, "", 1, new Base(0, 0), List.of()), 0));
        }

        State state() {
            return versions.getLast().state();
        }

        long position() {
            return versions.getLast().position();
        }

        void add(State state, long position) {
            versions.add(new Version(state, position));
        }

        void read(long token, long from, long to, int maxBytes) {
            if (reads.putIfAbsent(token, new long[] {from, versions.size() - 1}) == null) {
                view.read(token, from, to, maxBytes);
            }
        }

        void poll() {
            view.poll(this);
            if (view.hasKeptNotes()) {
                durableVersion = Math.max(durableVersion, noteVersion);
            }
        }

        @Override
        public void onDurable(long position) {
            assertThat(position).isGreaterThan(reported).isLessThanOrEqualTo(position());
            reported = position;
            int version = 0;
            while (versions.get(version).position() < position) {
                version++;
            }
            durableVersion = Math.max(durableVersion, version);
        }

        @Override
        public void onRead(long token, long firstIndex, long lastIndex, DirectBuffer frames, int offset, int length) {
            long[] read = Objects.requireNonNull(reads.remove(token));
            List<Version> since = versions.subList((int) read[1], versions.size());
            lastRead.clear();
            lastRead.addAll(parse(frames, offset, length));
            if (length == 0) {
                assertThat(since)
                        .anyMatch(v -> read[0] < v.state().first()
                                || read[0] > v.state().last());
                return;
            }
            assertThat(read[0]).isBetween(firstIndex, lastRead.getFirst().lastIndex());
            assertThat(lastRead.getFirst().index()).isEqualTo(firstIndex);
            assertThat(lastRead.getLast().lastIndex()).isEqualTo(lastIndex);
            assertThat(since.stream()
                            .anyMatch(v -> Collections.indexOfSubList(v.state().log(), lastRead) >= 0))
                    .as("the entries were in the log during the read")
                    .isTrue();
        }
    }

    private static final class Run implements SharedJournal.Events {
        private final SplittableRandom random;
        private final MemoryDisk disk = new MemoryDisk();
        private final SharedJournal.Settings settings;
        private final int blockLength;
        /** Rare purges and snapshots make logs long enough for their extents to be merged. */
        private final boolean hasLongLogs;

        private final TreeMap<Integer, Group> groups = new TreeMap<>();
        private final TreeSet<Integer> deleted = new TreeSet<>();
        private ObservedJournal underlying;
        private SharedJournal shared;
        private int nextGroupId = 1;
        private int counter;

        Run(int seed) {
            random = new SplittableRandom(seed);
            settings = new SharedJournal.Settings(512, 2048, 64 << random.nextInt(8), 1024 << random.nextInt(4), 512);
            hasLongLogs = seed % 3 == 0;
            blockLength = 256 << random.nextInt(5);
            underlying = newUnderlying();
            shared = SharedJournal.open(underlying, settings);
        }

        private ObservedJournal newUnderlying() {
            ObservedJournal journal = new ObservedJournal(new MemoryJournal(disk));
            journal.maxReadyLength = blockLength;
            journal.purgeLag = random.nextInt(4);
            return journal;
        }

        long run(int steps) {
            for (int step = 0; step < steps; step++) {
                int choice = random.nextInt(1000);
                List<Integer> ids = groups.keySet().stream()
                        .filter(id -> !group(id).isDeleted)
                        .toList();
                if (ids.size() < 2 || (choice < 10 && ids.size() < 6)) {
                    groups.put(nextGroupId, new Group(shared.open(nextGroupId++)));
                } else if (choice < 16) {
                    crash();
                } else if (choice < 19) {
                    int id = ids.get(random.nextInt(ids.size()));
                    shared.delete(id);
                    group(id).isDeleted = true;
                } else if (choice < 400) {
                    disturbedRound();
                } else {
                    // Low ids are nearly idle, so that they pin the log.
                    double skewed = Math.pow(random.nextDouble(), 0.3);
                    act(group(ids.get((int) (skewed * ids.size()))));
                }
            }
            crash();
            return disk.firstIndex() - 1;
        }

        private Group group(int id) {
            return Objects.requireNonNull(groups.get(id));
        }

        private void disturbedRound() {
            underlying.memory.holdDurability(random.nextInt(3) == 0);
            underlying.memory.holdReads(random.nextInt(4) == 0);
            underlying.readyFor = random.nextInt(5) == 0 ? random.nextInt(3) : Long.MAX_VALUE;
            if (random.nextInt(20) == 0) {
                shared.probe();
            }
            if (random.nextBoolean()) {
                shared.flush();
            }
            shared.poll(this);
            if (!shared.isSyncing()) {
                groups.keySet().stream().filter(id -> group(id).isDeleted).forEach(deleted::add);
                groups.keySet().removeAll(deleted);
            }
        }

        @Override
        public void onProgress(int groupId) {
            if (random.nextInt(4) > 0) {
                group(groupId).poll();
            }
        }

        @Override
        public void onSnapshotWanted(int groupId) {
            assertThat(group(groupId).isDeleted).isFalse();
        }

        private void act(Group group) {
            State state = group.state();
            int choice = random.nextInt(100);
            if (choice < 50) {
                append(group, state);
            } else if (choice < 60) {
                State next =
                        new State(state.term() + 1, ++counter, state.note(), state.first(), state.base(), state.log());
                group.add(next, group.view.storeVote(next.term(), next.vote()));
            } else if (choice < 65) {
                String note = "n".repeat(random.nextInt(100)) + ++counter;
                group.view.keepNote("note", note.getBytes(UTF_8));
                group.add(
                        new State(state.term(), state.vote(), note, state.first(), state.base(), state.log()),
                        group.position());
                group.noteVersion = group.versions.size() - 1;
            } else if (choice < 77 && hasLongLogs && random.nextInt(10) > 0) {
                append(group, state);
            } else if (choice < 67) {
                beginAfter(group, state);
            } else if (!state.log().isEmpty()) {
                actOnLog(group, state, choice);
            }
        }

        private void append(Group group, State state) {
            EntryBatch batch = EntryBatch.from(state.last() + 1);
            // Often the term of truncated entries, so that only the content tells them apart.
            long term = Math.max(1, state.lastTerm()) + (random.nextInt(10) == 0 ? 1 : 0);
            for (int left = 1 + random.nextInt(3); left > 0; left--) {
                String payload = "x".repeat(random.nextInt(30) == 0 ? 600 : random.nextInt(20)) + ++counter;
                switch (random.nextInt(12)) {
                    case 0 -> batch.add(EntryType.CONFIGURATION, term, new byte[] {(byte) counter});
                    case 1, 2, 3 -> batch.batch(term, payload, "b", "c");
                    default -> batch.commands(term, payload);
                }
            }
            byte[] bytes = batch.bytes();
            if (group.view.isReady(bytes.length)) {
                List<Entry> log = new ArrayList<>(state.log());
                log.addAll(parse(new UnsafeBuffer(bytes), 0, bytes.length));
                group.add(state.withLog(state.first(), state.base(), log), batch.appendTo(group.view));
            }
        }

        private void beginAfter(Group group, State state) {
            long index = Math.max(1, random.nextLong(state.first() - 1, state.last() + 5));
            SnapshotHead head = new SnapshotHead(index, state.lastTerm() + 1, 0, index, new byte[] {1}, 0);
            group.add(state.withLog(index + 1, new Base(head.term(), index), List.of()), group.view.beginAfter(head));
        }

        private void actOnLog(Group group, State state, int choice) {
            List<Entry> log = state.log();
            if (choice < 72) {
                int kept = Math.max(0, log.size() - 1 - random.nextInt(6));
                long position = group.view.truncateFrom(log.get(kept).index());
                group.add(state.withLog(state.first(), state.base(), log.subList(0, kept)), position);
            } else if (choice < 77) {
                purge(group, state, random.nextLong(state.first(), state.last() + 2));
            } else {
                long from = random.nextLong(state.first(), state.last() + 1);
                group.read(random.nextInt(3), from, random.nextLong(from, state.last() + 1), 1 << random.nextInt(14));
            }
        }

        private void purge(Group group, State state, long index) {
            group.view.purgeBefore(index);
            long first = group.view.firstIndex();
            assertThat(first).isBetween(state.first(), index);
            Base base = state.base();
            List<Entry> log = new ArrayList<>(state.log());
            while (!log.isEmpty() && log.getFirst().index() < first) {
                Entry entry = log.removeFirst();
                assertThat(entry.lastIndex()).isLessThan(first);
                base = new Base(entry.term(), entry.isConfiguration() ? entry.index() : base.configuration());
            }
            group.add(state.withLog(first, base, log), group.position());
        }

        /** Loses what is buffered, and all, some or none of what was appended but not synced. */
        private void crash() {
            groups.values().stream().filter(group -> !group.isDeleted).forEach(Group::poll);
            disk.crashAt(random.nextLong(disk.durable(), disk.position() + 1));
            underlying = newUnderlying();
            shared = SharedJournal.open(underlying, settings);
            List<Integer> found = Arrays.stream(shared.groups()).boxed().toList();
            assertThat(groups.keySet()).containsAll(found);
            assertThat(deleted).allMatch(shared::isDeleted);
            for (int id : List.copyOf(groups.keySet())) {
                Group group = group(id);
                if (shared.isDeleted(id)) {
                    assertThat(group.isDeleted).isTrue();
                    deleted.add(id);
                } else if (!found.contains(id)) {
                    assertThat(group.durableVersion).isNegative();
                }
            }
            groups.keySet().retainAll(found);
            groups.forEach((id, group) -> {
                group.view = shared.open(id);
                group.isDeleted = false;
                group.reads.clear();
            });
            groups.values().forEach(this::requireKnownVersion);
        }

        private void requireKnownVersion(Group group) {
            Recovered recovered = group.view.recovered();
            Version version = recoveredVersion(group, recovered);
            State state = version.state();
            assertThat(recovered.term()).isEqualTo(state.term());
            assertThat(recovered.votedFor()).isEqualTo(state.vote());
            assertThat(recovered.lastIndex()).isEqualTo(state.last());
            assertThat(recovered.runs()).isEqualTo(state.runs());
            assertThat(recovered.configurations().stream().map(Recovered.ConfigurationEntry::index))
                    .isEqualTo(state.configurations());
            group.versions.clear();
            group.versions.add(version);
            group.durableVersion = 0;
            group.noteVersion = 0;
            group.reported = version.position();
            assertThat(readAll(group)).isEqualTo(state.log());
        }

        /** An append that spans blocks may survive in part. */
        private static Version recoveredVersion(Group group, Recovered recovered) {
            String note = new String(Objects.requireNonNull(group.view.note("note")), UTF_8);
            Version version = group.versions.stream()
                    .skip(Math.max(0, group.durableVersion))
                    .filter(v -> v.position() >= recovered.position()
                            && v.state().first() == recovered.firstIndex()
                            && v.state().note().equals(note))
                    .findFirst()
                    .orElseThrow();
            if (version.position() == recovered.position()) {
                return version;
            }
            int at = group.versions.indexOf(version);
            assertThat(at).isGreaterThan(group.durableVersion);
            State whole = version.state();
            assertThat(recovered.lastIndex())
                    .isStrictlyBetween(group.versions.get(at - 1).state().last(), whole.last());
            List<Entry> part = whole.log().stream()
                    .filter(entry -> entry.index() <= recovered.lastIndex())
                    .toList();
            return new Version(whole.withLog(whole.first(), whole.base(), part), recovered.position());
        }

        private List<Entry> readAll(Group group) {
            List<Entry> log = new ArrayList<>();
            RecordedEvents events = new RecordedEvents();
            for (long next = group.state().first();
                    next <= group.state().last();
                    next = log.getLast().lastIndex() + 1) {
                group.read(0, next, group.state().last(), Integer.MAX_VALUE);
                while (!group.reads.isEmpty()) {
                    assertThat(shared.flush() + shared.poll(events))
                            .as("work while a read waits")
                            .isPositive();
                    group.poll();
                }
                log.addAll(group.lastRead);
            }
            return log;
        }
    }
}
