package io.balsa.simulator;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.api.ClusterOutcome;
import io.balsa.api.MembershipChange;
import io.balsa.codec.RecordHeaderDecoder;
import io.balsa.codec.RecordType;
import io.balsa.internal.runtime.TestConfigs;
import io.balsa.node.Counter;
import io.balsa.simulator.check.Checkers;
import io.balsa.simulator.machine.DiskFaults;
import io.balsa.spi.EntryFrame;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.logging.Level;
import java.util.logging.Logger;
import java.util.stream.IntStream;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Damage to the journals of three nodes, whose logs have four entries: the configuration, a write, a later leader's no-op, and a write. */
class RepairTest {
    private static final List<Logger> LOGGERS = List.of(
            Logger.getLogger("io.balsa.journal.Repairs"),
            Logger.getLogger("io.balsa.internal.repair"),
            Logger.getLogger("io.balsa.snapshot"));
    private static final int ENTRIES = 4;
    private static final int PATTERNS = 1 << 3 * ENTRIES;
    private static final Duration LONG = Duration.ofSeconds(8);
    /** Offsets in a segment of the simulator, and in a record. */
    private static final int FIRST_RECORD = 64;

    private static final int FIRST_ENTRY = 56;

    private record Place(long segment, int offset, int length, RecordType type) {}

    /** Thousands of repairs would each log an error. */
    @BeforeAll
    static void silence() {
        LOGGERS.forEach(logger -> logger.setLevel(Level.OFF));
    }

    @AfterAll
    static void restoreLogging() {
        LOGGERS.forEach(logger -> logger.setLevel(null));
    }

    private static Simulation cluster(long seed) {
        return cluster(seed, SimulationOptions.of(3));
    }

    /** Its nodes take snapshots only on request. */
    private static Simulation clusterWithSnapshots() {
        return cluster(
                1,
                SimulationOptions.of(3)
                        .node(NodeOptions.DEFAULT.snapshots(TestConfigs.snapshotsBuilder(1 << 20)
                                .logToStatePercent(100)
                                .build())));
    }

    private static Simulation cluster(long seed, SimulationOptions options) {
        Simulation simulation = new Simulation(seed, options);
        Checkers.all(simulation);
        write(simulation, 1);
        simulation.nodes().forEach(Node::stop);
        simulation.nodes().forEach(Node::start);
        write(simulation, 2);
        assertThat(simulation.nodes()).allMatch(node -> node.lastIndex() == ENTRIES);
        return simulation;
    }

    private static void write(Simulation simulation, long key) {
        Node leader = simulation.leader();
        assertThat(simulation
                        .await(simulation.client(leader.id()).propose(Registers.write(key, 10 * key)))
                        .isApplied())
                .isTrue();
        awaitEqual(simulation, leader);
    }

    private static void awaitEqual(Simulation simulation, Node leader) {
        simulation.until(
                "all have all",
                () -> simulation.nodes().stream()
                        .filter(Node::isUp)
                        .allMatch(node -> node.appliedIndex() == leader.lastIndex()
                                && node.durableIndex() == leader.lastIndex()));
    }

    private static List<Place> records(Node node) {
        List<Place> places = new ArrayList<>();
        for (long segment : node.storage().segments()) {
            UnsafeBuffer bytes = new UnsafeBuffer(node.storage().content(segment));
            for (int at = FIRST_RECORD;
                    at < bytes.capacity();
                    at += places.getLast().length() + Integer.BYTES) {
                RecordHeaderDecoder header =
                        new RecordHeaderDecoder().wrap(bytes, at, 40, RecordHeaderDecoder.SCHEMA_VERSION);
                places.add(new Place(segment, at, header.length(), header.recordType()));
            }
        }
        return places;
    }

    /** Flips a bit of an entry: in its length, which also hides the entries after it in the record, or in its checksum. */
    private static void damage(Node node, List<Place> records, long index, boolean inLength) {
        EntryFrame entry = new EntryFrame();
        for (Place record : records) {
            UnsafeBuffer bytes = new UnsafeBuffer(node.storage().content(record.segment()));
            int end = record.type() == RecordType.ENTRIES ? record.offset() + record.length() - Integer.BYTES : 0;
            for (int at = record.offset() + FIRST_ENTRY; at < end; at += EntryFrame.frameLength(entry.length())) {
                if (entry.wrap(bytes, at).index() == index) {
                    boolean isLast = at + EntryFrame.frameLength(entry.length()) == end;
                    node.storage().corrupt(record.segment(), at + (inLength && isLast ? 0 : Integer.BYTES), 1);
                    return;
                }
            }
        }
        throw new AssertionError(node + " has no entry " + index);
    }

    private static void assertHeals(Simulation simulation) {
        Node leader = simulation.leader();
        awaitEqual(simulation, leader);
        for (Node node : simulation.nodes().stream().filter(Node::isUp).toList()) {
            for (long key = 1; key <= 2; key++) {
                Operation read = simulation.await(simulation.client(node.id()).query(Registers.read(key)));
                assertThat(Registers.value(read.result())).isEqualTo(10 * key);
            }
            simulation.until(
                    "the repair ends",
                    () -> count(node, Counter.JOURNAL_DAMAGE_FOUND) == count(node, Counter.JOURNAL_DAMAGE_REPAIRED));
        }
    }

    private static long count(Node node, Counter counter) {
        return Objects.requireNonNull(node.host().process()).loop().counters().get(counter);
    }

    private static boolean isDamaged(int pattern, int node, int index) {
        return (pattern >> (node - 1) * ENTRIES + index - 1 & 1) == 1;
    }

    private static void check(int pattern, boolean isCrashed) {
        try (Simulation simulation = cluster(pattern % 5)) {
            for (Node node : simulation.nodes()) {
                if (isCrashed) {
                    node.crash();
                } else {
                    node.stop();
                }
                List<Place> records = records(node);
                IntStream.rangeClosed(1, ENTRIES)
                        .filter(index -> isDamaged(pattern, node.id(), index))
                        .forEach(index -> damage(node, records, index, !isCrashed));
            }
            simulation.nodes().forEach(node -> assertThat(node.start()).isTrue());
            int[] lost = IntStream.rangeClosed(1, ENTRIES)
                    .filter(index -> IntStream.rangeClosed(1, 3).allMatch(node -> isDamaged(pattern, node, index)))
                    .toArray();
            if (lost.length == 0) {
                assertHeals(simulation);
            } else {
                assertStops(simulation, lost);
            }
        } catch (AssertionError | RuntimeException failure) {
            throw new AssertionError(
                    "pattern " + Integer.toHexString(pattern) + (isCrashed ? " after a crash: " : ": ") + failure,
                    failure);
        }
    }

    private static void assertStops(Simulation simulation, int[] lost) {
        simulation.until(
                "all say why they stop",
                () -> simulation.nodes().stream().allMatch(node -> node.repairProblem() != null));
        simulation.advance(Duration.ofSeconds(1));
        for (Node node : simulation.nodes()) {
            assertThat(node.isLeader()).isFalse();
            assertThat(node.appliedIndex()).isZero();
            assertThat(node.repairProblem())
                    .startsWith("entries " + lost[0] + " to ")
                    .contains(lost[lost.length - 1] + " are gone");
            assertThat(count(node, Counter.JOURNAL_ENTRIES_LOST)).isEqualTo(lost.length);
        }
    }

    @Test
    void aSampleOfPatternsHealsOrNamesTheLostEntries() {
        for (int pattern = 3; pattern < PATTERNS; pattern += 93) {
            check(pattern, pattern % 2 == 0);
        }
    }

    @Tag("thorough")
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void everyPatternHealsOrNamesTheLostEntries(boolean isCrashed) {
        for (int pattern = 0; pattern < PATTERNS; pattern++) {
            check(pattern, isCrashed);
        }
    }

    @Test
    void aVoteSurvivesTheLossOfAllSegments() {
        try (Simulation simulation = cluster(1)) {
            Node leader = simulation.leader();
            long term = leader.term();
            leader.crash();
            leader.storage().segments().forEach(leader.storage()::deleteSegment);
            assertThat(leader.start()).isTrue();
            assertThat(leader.term()).isEqualTo(term);
            assertThat(leader.votedFor()).isEqualTo(leader.id());
            assertHeals(simulation);
        }
    }

    @Test
    void damagedHeadersOfAnyRecordHealOnAllNodesAtOnce() {
        for (int which = 0; which < 8; which++) {
            try (Simulation simulation = cluster(which)) {
                for (Node node : simulation.nodes()) {
                    node.stop();
                    List<Place> records = records(node);
                    Place record = records.get((which + node.id()) % records.size());
                    node.storage().corrupt(record.segment(), record.offset() + 4 * which, 4);
                }
                simulation.nodes().forEach(Node::start);
                assertHeals(simulation);
            }
        }
    }

    @Test
    void aNodeThatLostTheEndOfItsLogDoesNotHelpAShorterLogToWin() {
        try (Simulation simulation = cluster(2)) {
            Node leader = simulation.leader();
            List<Node> followers =
                    simulation.nodes().stream().filter(node -> node != leader).toList();
            Node behind = followers.getFirst();
            Node damaged = followers.getLast();
            behind.crash();
            write(simulation, 3);
            leader.crash();
            damaged.crash();
            damaged.storage().deleteSegment(damaged.storage().segments().getLast());
            damaged.start();
            behind.start();
            simulation.advance(LONG);
            assertThat(simulation.nodes()).noneMatch(Node::isLeader);
            assertThat(damaged.repairProblem()).contains("the end of its log is lost");
            leader.start();
            assertHeals(simulation);
        }
    }

    @Test
    void theSameLeaderSendsAgainWhatAFollowerHadAcknowledged() {
        try (Simulation simulation = cluster(3)) {
            Node leader = simulation.leader();
            long term = leader.term();
            Node follower = simulation.node(leader.id() % 3 + 1);
            follower.crash();
            follower.storage().segments().forEach(follower.storage()::deleteSegment);
            follower.start();
            assertHeals(simulation);
            assertThat(leader.term()).isEqualTo(term);
        }
    }

    @Test
    void aRunningNodePatchesWhatItCannotReadAndNeedsNoPeerForItLater() {
        try (Simulation simulation = cluster(4)) {
            Node node = simulation.node(simulation.leader().id() % 3 + 1);
            node.stop();
            node.start();
            node.storage().deleteSegment(node.storage().segments().getFirst());
            assertHeals(simulation);
            assertThat(count(node, Counter.JOURNAL_DAMAGE_REPAIRED)).isEqualTo(1);
            assertThat(records(node)).anyMatch(record -> record.type() == RecordType.PATCH);

            simulation.nodes().forEach(Node::stop);
            node.start();
            simulation.until("it has its log again", () -> count(node, Counter.JOURNAL_DAMAGE_REPAIRED) > 0);
            assertThat(node.lastIndex()).isEqualTo(ENTRIES);
            simulation.until(
                    "the damaged log is deleted",
                    () -> node.storage().segments().size() == 1);
        }
    }

    /** Node 4 joins, all stop, and the first three lose entry 2. */
    private static Node growAndDamage(Simulation simulation) {
        Node joiner = simulation.join(4);
        ClusterCall members = simulation.leader().members(LONG);
        simulation.until("the members", members::isDone);
        MembershipChange change = MembershipChange.from(((ClusterOutcome.Done) members.outcome()).index())
                .put(SimulationOptions.member(4));
        simulation.until("the change", simulation.leader().changeMembers(change, LONG)::isDone);
        awaitEqual(simulation, simulation.leader());
        simulation.nodes().forEach(Node::stop);
        for (int id = 1; id <= 3; id++) {
            damage(simulation.node(id), records(simulation.node(id)), 2, false);
        }
        return joiner;
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aMemberThatJoinedAfterTheHoleIsAsked(boolean isDamagedToo) {
        try (Simulation simulation = cluster(1)) {
            Node joiner = growAndDamage(simulation);
            if (isDamagedToo) {
                damage(joiner, records(joiner), 4, false);
            }
            simulation.nodes().forEach(Node::start);
            assertHeals(simulation);
        }
    }

    @Test
    void entriesAreNotGoneWhileAMemberThatJoinedAfterTheHoleIsDown() {
        try (Simulation simulation = cluster(1)) {
            Node joiner = growAndDamage(simulation);
            simulation.nodes().stream().filter(node -> node != joiner).forEach(Node::start);
            simulation.until("a report", () -> simulation.node(1).repairProblem() != null);
            assertThat(simulation.node(1).repairProblem()).contains("start the members [4]");
            joiner.start();
            assertHeals(simulation);
        }
    }

    /** Deletes the oldest segment of a running node, and lets a scrub find that. */
    private static void makeHole(Simulation simulation, Node node) {
        node.storage().deleteSegment(node.storage().segments().getFirst());
        node.scrub();
        simulation.until("the damage is found", () -> count(node, Counter.JOURNAL_DAMAGE_FOUND) > 0);
    }

    @Test
    void aHoleIsNotPurgedForASnapshotThatCannotBeRead() {
        try (Simulation simulation = clusterWithSnapshots()) {
            Node node = simulation.node(1);
            node.takeSnapshot();
            simulation.until("a snapshot", () -> !node.snapshots().isEmpty());
            simulation.node(2).stop();
            simulation.node(3).stop();
            node.storage().failOften(DiskFaults.Operation.SNAPSHOT, 1);
            node.host().snapshots.unreadable(true);
            simulation.advance(Duration.ofSeconds(61));
            makeHole(simulation, node);
            simulation.advance(LONG);
            assertThat(node.firstIndex()).isEqualTo(1);
            node.storage().heal();
            node.host().snapshots.unreadable(false);
            simulation.until("a purge", Duration.ofSeconds(90), () -> node.firstIndex() > 1);
        }
    }

    @Test
    void aHoleThatBlocksNobodyIsNotPurgedWhileACursorHoldsIt() {
        try (Simulation simulation = clusterWithSnapshots()) {
            Node node = simulation.node(1);
            SimFeed reader = Objects.requireNonNull(SimFeed.open(node, calls -> calls.tail("reader", 1)));
            int[] delivered = {0};
            simulation.until(
                    "the cursor is open",
                    () -> reader.completeCalls() && reader.poll(command -> delivered[0]++) == 0 && delivered[0] == 2);
            simulation.node(2).stop();
            simulation.node(3).stop();
            makeHole(simulation, node);
            simulation.advance(LONG);
            assertThat(node.repairProblem()).contains("start the members [2, 3]");
            simulation.node(2).start();
            assertHeals(simulation);
            assertThat(node.firstIndex()).isEqualTo(1);
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void anUnappliedHoleThatTheOthersHavePurgedIsCoveredWithTheirSnapshot(boolean leads) {
        try (Simulation simulation = clusterWithSnapshots()) {
            Node node = simulation.leader();
            List<Node> others =
                    simulation.nodes().stream().filter(other -> other != node).toList();
            for (int i = 0; i < 2; i++) {
                write(simulation, 1);
                others.forEach(Node::takeSnapshot);
                simulation.advance(Duration.ofSeconds(1));
            }
            assertThat(others).allMatch(other -> other.firstIndex() > 2);
            if (leads) {
                others.forEach(Node::stop);
                long last = node.lastIndex();
                simulation.client(node.id()).propose(Registers.write(1, 10));
                simulation.until("it has the longest log", () -> node.durableIndex() > last);
            }
            node.stop();
            simulation.advance(Duration.ofSeconds(2));
            List<Place> records = records(node);
            node.start();
            damage(node, records, 2, false);
            if (leads) {
                others.getFirst().start();
            }

            simulation.advance(LONG.multipliedBy(2));

            assertThat(node.failure()).isNull();
            assertThat(count(node, Counter.SNAPSHOTS_INSTALLED)).isOne();
            assertThat(count(node, Counter.LEADERSHIPS) > 0).isEqualTo(leads);
            assertHeals(simulation);
        }
    }

    @Test
    void aPatchThatFindsNoRoomIsReportedAndThenStored() {
        try (Simulation simulation = new Simulation(1)) {
            Checkers.all(simulation);
            Node node = fillLog(simulation);
            node.storage().runOutOfSpace(0);
            makeHole(simulation, node);
            simulation.advance(LONG);
            assertThat(node.repairProblem()).contains("its disk has no room");
            assertThat(node.isUp()).isTrue();
            node.storage().freeSpace();
            assertHeals(simulation);
        }
    }

    /** Writes more than a used-up reserve takes, and returns a follower. */
    private static Node fillLog(Simulation simulation) {
        for (int i = 0; i < 60; i++) {
            write(simulation, 1 + i % 2);
        }
        return simulation.node(simulation.leader().id() % 3 + 1);
    }

    @Test
    void aLeaderStopsIfOnlyItHadAnUncommittedEntryThatItCannotRead() {
        try (Simulation simulation = cluster(1)) {
            Node leader = simulation.leader();
            List<Node> followers =
                    simulation.nodes().stream().filter(node -> node != leader).toList();
            followers.forEach(Node::stop);
            simulation.client(leader.id()).propose(Registers.write(3, 30));
            simulation.until("it is stored", () -> leader.durableIndex() > ENTRIES);
            leader.stop();
            List<Place> records = records(leader);
            leader.start();
            damage(leader, records, ENTRIES + 1, false);
            followers.getFirst().start();
            simulation.until("it stops", Duration.ofSeconds(30), () -> !leader.isUp());
            assertThat(leader.failure()).hasMessageContaining("cannot repair its journal");
            followers.getLast().start();
            leader.start();
            assertHeals(simulation);
        }
    }

    /** The node rebuilds its log up to the last entry, for which it needs the others. They are down. */
    private static List<Place> rebuildAlone(Simulation simulation, Node node) {
        simulation.nodes().forEach(Node::stop);
        List<Place> old = records(node);
        damage(node, old, ENTRIES, false);
        node.start();
        simulation.until("it waits for the others", () -> node.repairProblem() != null);
        // Now the entries are no longer in memory.
        node.stop();
        node.start();
        return records(node).stream().filter(record -> !old.contains(record)).toList();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void damageToTheNewLogDuringARebuildIsRepairedToo(boolean hasTheOnlyCopy) {
        try (Simulation simulation = cluster(1)) {
            Node node = simulation.node(3);
            damage(node, rebuildAlone(simulation, node), 2, false);
            node.scrub();
            simulation.until("the damage is found", () -> count(node, Counter.JOURNAL_DAMAGE_FOUND) == 2);
            for (Node other : simulation.nodes().subList(0, 2)) {
                if (hasTheOnlyCopy) {
                    damage(other, records(other), 2, false);
                }
                other.start();
            }
            assertHeals(simulation);
            assertThat(records(node)).anyMatch(record -> record.type() == RecordType.PATCH);

            Node empty = simulation.node(1);
            simulation.node(2).stop();
            empty.stop();
            empty.storage().segments().forEach(empty.storage()::deleteSegment);
            empty.start();
            assertHeals(simulation);
        }
    }

    @Test
    void aStalledRebuildWithAHoleNamesAllMissingEntriesAtOnce() {
        try (Simulation simulation = cluster(1)) {
            Node node = simulation.node(3);
            damage(node, rebuildAlone(simulation, node), 2, false);
            damage(node, records(node), 2, false);
            node.scrub();
            simulation.advance(LONG);
            assertThat(node.repairProblem()).contains("entries 2 to 2, 4 to 4; start the members [1, 2]");
        }
    }

    @Test
    void theEndOfAHoleIsPatchedAlthoughItsStartIsMissing() {
        try (Simulation simulation = cluster(1)) {
            Node node = simulation.node(1);
            Node other = simulation.node(2);
            simulation.node(3).stop();
            damage(other, records(other), 1, false);
            makeHole(simulation, node);
            simulation.advance(LONG);
            assertThat(records(node)).anyMatch(record -> record.type() == RecordType.PATCH);
        }
    }

    @Test
    void powerCutsDuringARepairLoseNothing() {
        try (Simulation simulation = cluster(6)) {
            for (Node node : simulation.nodes()) {
                node.stop();
                damage(node, records(node), node.id(), true);
            }
            for (int us = 100; us < 20_000; us *= 2) {
                simulation.nodes().forEach(Node::start);
                simulation.advance(Duration.ofNanos(1_000L * us));
                simulation.nodes().forEach(Node::powerCut);
            }
            simulation.nodes().forEach(Node::start);
            assertHeals(simulation);
        }
    }
}
