package io.balsa.simulator;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.codec.RecordHeaderDecoder;
import io.balsa.codec.RecordType;
import io.balsa.node.Counter;
import io.balsa.simulator.check.Checkers;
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
    private static final List<Logger> LOGGERS =
            List.of(Logger.getLogger("io.balsa.journal.Repairs"), Logger.getLogger("io.balsa.internal.repair"));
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
        Simulation simulation = new Simulation(seed);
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
