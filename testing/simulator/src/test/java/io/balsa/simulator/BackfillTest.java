package io.balsa.simulator;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.api.ClusterOutcome;
import io.balsa.api.CommandFeed;
import io.balsa.api.MembershipChange;
import io.balsa.api.NodeStatus.Divergence.State;
import io.balsa.internal.runtime.TestConfigs;
import io.balsa.node.Counter;
import io.balsa.simulator.check.Checkers;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Rule 56: a member that catches up from a snapshot also gets the log that cursors hold. */
class BackfillTest {
    private static final Duration LONG = Duration.ofSeconds(60);
    private static final int WRITES = 60;

    private final Simulation simulation = new Simulation(
            1,
            SimulationOptions.of(3)
                    .node(NodeOptions.DEFAULT.snapshots(TestConfigs.snapshotsBuilder(1024)
                            .maxCursorLagBytes(1 << 20)
                            .build())));

    /** The indexes of the commands after the cursor. */
    private final List<Long> held = new ArrayList<>();

    BackfillTest() {
        Checkers.all(simulation);
        simulation.nodes().forEach(node -> node.storage().segmentBytes(2048));
        simulation.nodes().forEach(Node::stop);
        simulation.nodes().forEach(Node::start);
        write();
        // The first cursor needs all members.
        moveCursorToEnd();
    }

    @AfterEach
    void close() {
        simulation.close();
    }

    private void write() {
        for (int i = 0; i < WRITES; i++) {
            Node leader = simulation.leader();
            Operation write = simulation.await(simulation.client(leader.id()).propose(Registers.write(1, i)));
            assertThat(write.isApplied()).isTrue();
            held.add(leader.appliedIndex());
        }
    }

    private void moveCursorToEnd() {
        SimFeed reader = requireNonNull(SimFeed.open(simulation.leader(), calls -> calls.tail("c", CommandFeed.END)));
        simulation.until(
                "the cursor",
                () -> reader.completeCalls()
                        && reader.poll(command -> {}) == 0
                        && reader.feed().position() != CommandFeed.END);
        reader.feed().close();
        held.clear();
    }

    /** The running members purge their logs up to the cursor, and take snapshots far beyond it. */
    private void holdLog() {
        write();
        moveCursorToEnd();
        write();
        Node leader = simulation.leader();
        assertThat(leader.firstIndex()).isBetween(WRITES + 10L, held.getFirst());
        assertThat(leader.snapshots()).hasSize(2).allMatch(head -> head.index() > held.getFirst());
    }

    private Node follower() {
        return simulation.node(simulation.leader().id() % 3 + 1);
    }

    private ClusterOutcome.Done await(ClusterCall call) {
        simulation.until("an outcome", LONG, () -> !call.isOpen());
        return (ClusterOutcome.Done) call.outcome();
    }

    private void awaitCatchUp(Node node) {
        Node leader = simulation.leader();
        simulation.until(node + " has caught up", LONG, () -> node.appliedIndex() == leader.lastIndex());
    }

    private List<Long> read(Node node) {
        List<Long> read = new ArrayList<>();
        SimFeed reader = requireNonNull(SimFeed.open(node, calls -> calls.tail(held.getFirst())));
        simulation.until("the commands", LONG, () -> {
            reader.poll(command -> read.add(command.index()));
            return reader.completeCalls() && read.size() >= held.size();
        });
        return read;
    }

    private void assertServesAlone(Node node) {
        awaitCatchUp(node);
        simulation.network().isolate(node.id());
        assertThat(read(node)).isEqualTo(held);
        simulation.network().heal();
    }

    /** Returns a follower that has just restored the leader's snapshot. */
    private Node restoreOnFollower() {
        Node node = follower();
        node.stop();
        holdLog();
        node.start();
        simulation.until("a snapshot", () -> node.count(Counter.SNAPSHOTS_INSTALLED) > 0);
        return node;
    }

    private void damage(Node node) {
        node.stop();
        node.storage().deleteSegment(node.storage().segments().get(1));
    }

    /** Returns the new members. The configuration file of each names only itself. */
    private List<Node> replaceAllMembers() {
        for (int id = 1; id <= 3; id++) {
            Node joined = simulation.join(id + 3);
            joined.storage().segmentBytes(2048);
            joined.stop();
            joined.start();
            long index = await(simulation.leader().members(LONG)).index();
            MembershipChange change = MembershipChange.from(index)
                    .put(SimulationOptions.member(id + 3))
                    .remove(id);
            await(simulation.leader().changeMembers(change, LONG));
            simulation.until("the removal", simulation.node(id)::isRemoved);
        }
        return List.of(simulation.node(4), simulation.node(5), simulation.node(6));
    }

    @Test
    void aCursorSurvivesTheReplacementOfAllMembers() {
        holdLog();

        assertServesAlone(replaceAllMembers().getLast());
    }

    @Test
    void damagedMembersThatOnlyTheSnapshotsNameFindEachOther() {
        List<Node> members = replaceAllMembers();
        holdLog();
        members.forEach(this::damage);
        members.forEach(Node::start);
        simulation.until("a leader", LONG, () -> members.stream().anyMatch(Node::isLeader));

        Operation read = simulation.await(simulation.client(4).query(Registers.read(1)));
        assertThat(Registers.value(read.result())).isEqualTo(WRITES - 1);
    }

    @Test
    void anIsolatedMemberWaitsForThoseThatOnlyItsSnapshotNames() {
        Node node = replaceAllMembers().getFirst();
        holdLog();
        damage(node);
        simulation.network().isolate(node.id());
        node.start();
        simulation.advance(Duration.ofSeconds(20));
        simulation.network().heal();

        assertServesAlone(node);
    }

    @Test
    void aDisputeStaysWhileTheRebuiltLogDoesNotNameTheOtherSide() {
        List<Node> members = replaceAllMembers();
        members.forEach(Node::stop);
        simulation.divergences.begin(Duration.ofMillis(200));
        // Copies that nobody has confirmed would keep their log for the third member.
        members.forEach(Node::start);
        simulation.advance(Duration.ofSeconds(2));
        members.getLast().stop();
        simulation.advance(Duration.ofSeconds(2));
        holdLog();
        Node node = members.getFirst();
        simulation.divergences.cause(node, Divergences.Symptom.STATE);
        write();
        simulation.advance(Duration.ofSeconds(2));
        assertThat(Divergences.stateOf(node)).isEqualTo(State.DISPUTED);

        damage(node);
        simulation.network().isolate(node.id());
        node.start();
        simulation.advance(Duration.ofSeconds(1));

        assertThat(Divergences.stateOf(node)).isEqualTo(State.DISPUTED);
    }

    @Test
    void aMemberThatWasFarBehindGetsTheLog() {
        assertServesAlone(restoreOnFollower());
    }

    @Test
    void aReadmittedMemberGetsTheLog() {
        holdLog();
        Node node = follower();
        Node leader = simulation.leader();
        node.stop();
        node.wipe();
        node.start();
        await(leader.readmit(node.id(), LONG));

        assertServesAlone(node);
    }

    @Test
    void aRebuiltLogHasItAgain() {
        holdLog();
        for (Node node : simulation.nodes()) {
            damage(node);
            node.start();
            assertServesAlone(node);
            assertThat(node.count(Counter.JOURNAL_DAMAGE_FOUND)).isPositive();
        }
    }

    @Test
    void itContinuesAfterPowerCutsALongPartitionAndAChangeOfLeader() {
        Node node = restoreOnFollower();
        Node leader = simulation.node(node.leaderId());
        long firstIndex = node.firstIndex();
        node.powerCut();
        node.start();
        simulation.until("its log restarts", () -> node.firstIndex() > firstIndex);
        simulation.network().isolate(node.id());
        simulation.advance(Duration.ofSeconds(20));
        assertThat(node.appliedIndex()).as("has not caught up").isLessThan(held.getFirst());
        node.powerCut();
        leader.crash();
        node.start();
        simulation.network().heal();

        assertServesAlone(node);
    }

    @Test
    void nothingIsCopiedThatTheCursorHasReleased() {
        Node node = restoreOnFollower();
        long snapshotIndex = node.snapshots().getFirst().index();
        node.stop();
        moveCursorToEnd();
        node.start();
        awaitCatchUp(node);

        assertThat(node.firstIndex()).isGreaterThan(snapshotIndex);
    }

    @Test
    void aMemberWithAFullDiskContinuesFromItsSnapshotAndReadsThroughTheOthers() {
        Node node = restoreOnFollower();
        simulation.network().isolate(node.id());
        node.storage().runOutOfSpace(1 << 20);
        simulation.until("its log restarts", () -> node.firstIndex() > held.getFirst());
        node.storage().freeSpace();
        simulation.network().heal();
        awaitCatchUp(node);

        assertThat(read(node)).isEqualTo(held);
    }

    @Test
    void aClusterWhoseLogsAreAllDamagedContinuesFromItsSnapshots() {
        holdLog();
        simulation.nodes().forEach(this::damage);
        simulation.nodes().forEach(Node::start);
        simulation.until("a leader", LONG, () -> simulation.nodes().stream().anyMatch(Node::isLeader));

        Operation read = simulation.await(simulation.client(1).query(Registers.read(1)));
        assertThat(Registers.value(read.result())).isEqualTo(WRITES - 1);
    }
}
