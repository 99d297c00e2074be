package io.balsa.simulator;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.api.MemberStatus;
import io.balsa.api.Outcome;
import io.balsa.api.Reason;
import io.balsa.internal.runtime.TestConfigs;
import io.balsa.simulator.check.Checkers;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Rules 46 and 47, case by case. */
class FullDisksTest {
    private static final Outcome REFUSED = new Outcome.NotAppended(Reason.DISK_FULL);
    private static final Duration A_WHILE = Duration.ofSeconds(1);
    private static final long RESERVE = 4_096;

    private final Simulation simulation = new Simulation(
            5,
            SimulationOptions.of(3)
                    .bare()
                    .node(NodeOptions.DEFAULT.snapshots(TestConfigs.snapshotsBuilder(1 << 30)
                            .transferRate(1 << 20)
                            .build())));

    @BeforeEach
    void watch() {
        simulation.useSessions();
        Checkers.all(simulation);
    }

    @AfterEach
    void close() {
        simulation.close();
    }

    private Node follower() {
        return simulation.node(simulation.leader().id() % 3 + 1);
    }

    private Operation submit(Node through, byte[] command) {
        return simulation.await(simulation.client(through.id()).propose(command));
    }

    private long read(Node through) {
        return Registers.value(simulation
                .await(simulation.client(through.id()).query(Registers.read(1)))
                .result());
    }

    private void fillAll() {
        simulation.nodes().forEach(node -> node.storage().runOutOfSpace(RESERVE));
        simulation.advance(A_WHILE);
    }

    @Test
    void aFullFollowerKeepsItsReserveAndStillServesItsCallers() {
        Node full = follower();
        full.storage().runOutOfSpace(RESERVE);
        simulation.advance(A_WHILE);
        long last = full.lastIndex();

        for (int value = 1; value <= 100; value++) {
            assertThat(submit(full, Registers.write(1, value)).isApplied()).isTrue();
            assertThat(read(full)).isEqualTo(value);
        }

        assertThat(full.lastIndex()).isEqualTo(last);
        assertThat(Objects.requireNonNull(simulation.leader().status()).members())
                .filteredOn(MemberStatus::isDiskFull)
                .extracting(MemberStatus::nodeId)
                .containsExactly(full.id());
        full.storage().freeSpace();
        simulation.until("it catches up", () -> full.appliedIndex() > last + 100);
    }

    @Test
    void commandsOfOneTurnAreJudgedOneByOne() {
        Node follower = follower();
        submit(follower, Registers.write(1, 1));
        fillAll();

        for (SimClient client : List.of(simulation.client(follower.id()), simulation.remoteClient())) {
            Operation write = client.propose(Registers.write(1, 9));
            Operation freeing = client.propose(Registers.compareAndSet(1, 1, 2));

            assertThat(simulation.await(write).outcome()).isEqualTo(REFUSED);
            assertThat(simulation.await(freeing).isApplied()).isTrue();
        }
        assertThat(read(follower)).isEqualTo(2);
    }

    @Test
    void electionsAndReadsGoOnWhenCommandsHaveUsedUpTheReserves() {
        Node leader = simulation.leader();
        Node follower = follower();
        fillAll();
        int value = 0;
        while (value < RESERVE
                && submit(leader, Registers.compareAndSet(1, value, value + 1)).isApplied()) {
            value++;
        }
        assertThat(value).isBetween(10, 100);

        leader.crash();
        simulation.leader();

        assertThat(read(follower)).isEqualTo(value);
        assertThat(submit(follower, Registers.write(1, 0)).outcome()).isEqualTo(REFUSED);
    }

    @Test
    void aMemberThatIsDownHasNoRoomToOffer() {
        Node leader = simulation.leader();
        Node full = follower();
        full.storage().runOutOfSpace(RESERVE);
        simulation.node(full.id() % 3 + 1).crash();
        simulation.advance(A_WHILE.multipliedBy(2));

        assertThat(submit(leader, Registers.write(1, 1)).outcome()).isEqualTo(REFUSED);
        assertThat(submit(leader, Registers.compareAndSet(1, 0, 2)).isApplied()).isTrue();
    }

    @Test
    void aFullNodeTakesTwoSnapshotsAndPurgesItsLog() {
        Node full = follower();
        for (int value = 1; value <= 200; value++) {
            submit(full, Registers.write(1, value, 1_000));
        }
        simulation.advance(A_WHILE);

        full.storage().runOutOfSpace(RESERVE);
        simulation.advance(A_WHILE);

        assertThat(full.snapshots()).hasSize(2).allMatch(head -> head.index() == full.appliedIndex());
        assertThat(full.firstIndex()).isGreaterThan(100);
    }
}
