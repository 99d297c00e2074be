package io.balsa.typed;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.api.Command;
import io.balsa.api.NodeStatus.Divergence.State;
import io.balsa.api.StateMachine;
import io.balsa.node.Counter;
import io.balsa.simulator.Divergences;
import io.balsa.simulator.Node;
import io.balsa.simulator.Simulation;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** A fenced member is repaired while upgraded nodes defer their snapshots for a new type of state. */
class ConversionRepairTest {
    private static final Duration LONG = Duration.ofSeconds(30);
    private static final Protocol<Long, String, Long> PROTOCOL = Bank.protocol(Long.class, true);

    private final Releases cluster = new Releases(3, PROTOCOL, Old::new);
    private final Simulation simulation = cluster.simulation;
    private long sum;

    record Cents(long sum) {}

    private static final class Old extends TypedStateMachine<Long, String, Long, Long> {
        Old() {
            super(PROTOCOL, Long.class, 0L);
        }

        @Override
        protected Long apply(Long amount, Command entry) {
            return state += amount;
        }

        @Override
        protected Long query(String query) {
            return state;
        }
    }

    private static final class Converted extends TypedStateMachine<Long, String, Long, Cents> {
        Converted() {
            super(PROTOCOL, StateType.of(Long.class).convertedTo(Cents.class, Cents::new), new Cents(0));
        }

        @Override
        protected Long apply(Long amount, Command entry) {
            state = new Cents(state.sum + amount);
            return state.sum;
        }

        @Override
        protected Long query(String query) {
            return state.sum;
        }
    }

    ConversionRepairTest() {
        simulation.divergences.begin(Duration.ofMillis(100));
        restart(Old::new, 1, 2, 3);
        write(3);
        cluster.snapshot();
    }

    @AfterEach
    void close() {
        cluster.close();
    }

    private Node node(int id) {
        return simulation.node(id);
    }

    private void write(int count) {
        for (int i = 0; i < count; i++) {
            assertThat(cluster.submit(1)).isEqualTo(++sum);
        }
        simulation.advance(Duration.ofSeconds(1));
    }

    private void restart(Supplier<StateMachine> release, int... ids) {
        for (int id : ids) {
            cluster.restart(id, release);
        }
    }

    private void lead(int id) {
        simulation.leader().transferLeadership(id, LONG);
        simulation.until("the transfer", LONG, node(id)::isLeader);
        cluster.settle();
    }

    private void hold() {
        simulation.leader().holdUpgrade(LONG);
        cluster.settle();
    }

    /** Node 1 is wrong, node 3 has copied it, and node 2 is right. */
    private void dispute() {
        lead(1);
        while (node(3).firstIndex() == 1) {
            write(20);
        }
        // A member without a state gets a snapshot that has no witness, if there is no other.
        node(3).crash();
        node(3).storage().deleteAllSnapshots();
        write(1);
        node(1).storage().deleteAllSnapshots();
        simulation.divergences.cause(node(1), Divergences.Symptom.STATE);
        cluster.snapshot();
        node(2).crash();
        restart(Old::new, 3);
        simulation.until("the copy", LONG, () -> !node(3).isMissingState());
        restart(Old::new, 2);
        write(3);
        assertThat(Divergences.hasWrongState(node(3))).isTrue();
        assertThat(Divergences.stateOf(node(2))).isEqualTo(State.DISPUTED);
    }

    private boolean resolveFor(int id) {
        AtomicBoolean isConfirmed = new AtomicBoolean();
        simulation.divergences.operator.resolve(node(id), () -> isConfirmed.set(true));
        simulation.until("the command", LONG, () -> !simulation.divergences.operator.isRunning());
        return isConfirmed.get();
    }

    private void awaitRepair(int... ids) {
        for (int id : ids) {
            simulation.until("the repair of " + id, LONG, () -> Divergences.stateOf(node(id)) == State.REPAIRED);
        }
        write(3);
        assertThat(simulation.nodes()).noneMatch(Divergences::hasWrongState).noneMatch(Divergences::isFenced);
    }

    @Test
    void overruledMembersAreRepairedAndTheUpgradeEnds() {
        dispute();
        restart(Converted::new, 1, 3);
        write(3);

        assertThat(resolveFor(2)).isTrue();
        awaitRepair(1, 3);
        restart(Converted::new, 2);
        write(3);
        assertThat(cluster.refusal(1, Old::new)).hasMessageContaining("too old");
    }

    @Test
    void overruledMembersCanBeRolledBackAfterTheirRepair() {
        dispute();
        hold();
        restart(Converted::new, 1, 3);
        write(3);

        assertThat(resolveFor(2)).isTrue();
        awaitRepair(1, 3);
        restart(Old::new, 1, 3);
        write(3);
    }

    @Test
    void anUpgradedMemberCanBeChosenOnceAllCanRestoreItsState() {
        dispute();
        hold();
        restart(Converted::new, 2);
        write(3);
        assertThat(resolveFor(2)).isFalse();

        restart(Converted::new, 1, 3);
        write(3);
        assertThat(resolveFor(2)).isTrue();
        awaitRepair(1, 3);
    }

    @Test
    void anUpgradedLeaderRepairsAnOutvotedMemberAndCanStillBeRolledBack() {
        hold();
        restart(Converted::new, 1, 2, 3);
        lead(1);
        write(3);

        for (int repairs = 1; repairs <= 2; repairs++) {
            long expected = repairs;
            simulation.divergences.cause(node(3), Divergences.Symptom.STATE);
            write(3);
            simulation.until("the repair", LONG, () -> node(3).count(Counter.DIVERGENCE_REPAIRS) == expected);
        }
        awaitRepair(3);
        restart(Old::new, 1, 2);

        // The repaired member has only the new type of state, and so needs the others' snapshot.
        node(3).crash();
        node(3).storage().deleteAllSnapshots();
        restart(Old::new, 3);
        write(3);
        assertThat(List.of(node(1), node(2))).allMatch(other -> other.stateHash() == node(3).stateHash());
    }

    /** As {@code balsa status} advises. */
    @Test
    void aForgottenHoldIsReleasedOnFullDisks() {
        var hold = simulation.leader().holdUpgrade(LONG);
        simulation.until("the hold", hold::isDone);
        restart(Converted::new, 1, 2, 3);
        write(3);
        long written = simulation.leader().lastIndex();
        simulation.nodes().forEach(node -> node.storage().runOutOfSpace(1 << 16));
        cluster.settle();
        assertThat(simulation.nodes()).allMatch(node -> node.storage().highestSnapshotIndex() < written);

        var release = simulation.leader().releaseUpgrade(LONG);

        simulation.until("the release", release::isDone);
        simulation.until(
                "snapshots",
                () -> simulation.nodes().stream()
                        .allMatch(node -> node.storage().highestSnapshotIndex() > written));
    }
}
