package io.balsa.simulator.hosts;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.api.Freshness;
import io.balsa.api.Outcome;
import io.balsa.node.Counter;
import io.balsa.simulator.Node;
import io.balsa.simulator.NodeObserver;
import io.balsa.simulator.Operation;
import io.balsa.simulator.Registers;
import io.balsa.simulator.Simulation;
import io.balsa.simulator.SimulationOptions;
import io.balsa.simulator.check.Checkers;
import io.balsa.simulator.plan.Plan;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A member installs another member's snapshot, on nodes and on hosts. */
class SnapshotInstallTest {
    private static final Duration SECOND = Duration.ofSeconds(1);
    private static final long KEY = 1;

    private Simulation simulation = new Simulation(1);

    @AfterEach
    void close() {
        simulation.close();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aStaleReadRightAfterTheInstallHasTheIndexOfTheNewState(boolean isHosted) {
        Node leader = start(isHosted);
        Node follower = simulation.node(leader.id() % 3 + 1);
        write(leader, 1);
        simulation.network().isolate(follower.id());
        purge(leader, leader);
        List<Operation> reads = new ArrayList<>();
        simulation.observe(new NodeObserver() {
            @Override
            public void onRestore(Node node, long index) {
                reads.add(simulation.client(node.id()).query(Registers.read(KEY), Freshness.since(1)));
            }
        });
        simulation.network().heal();

        simulation.until("the install", () -> !reads.isEmpty());
        Operation read = simulation.await(reads.getFirst());

        assertThat(read.outcome())
                .isInstanceOfSatisfying(
                        Outcome.Applied.class,
                        applied -> assertThat(applied.index()).isGreaterThanOrEqualTo(Registers.index(read.result())));
        assertThat(Registers.value(read.result())).isEqualTo(2);
    }

    /** The damaged member votes for no shorter log than it had, and the other one cannot send what it has purged. */
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aDamagedMemberWithTheLongestLogFetchesASnapshotWithoutALeader(boolean isHosted) {
        Node damaged = start(isHosted);
        Node dead = simulation.node(damaged.id() % 3 + 1);
        Node intact = simulation.node(dead.id() % 3 + 1);
        write(damaged, 'x');
        purge(damaged, intact);
        intact.stop();
        write(damaged, 3);
        dead.crash();
        damaged.stop();
        damage(damaged, "x".repeat(Registers.LONG_LENGTH));
        damaged.start();
        intact.start();

        simulation.until("a leader", Duration.ofSeconds(20), damaged::isLeader);

        assertThat(damaged.count(Counter.SNAPSHOTS_INSTALLED)).isOne();
        Operation read = simulation.await(simulation.client(intact.id()).query(Registers.read(KEY)));
        assertThat(Registers.value(read.result())).isEqualTo(3);
        write(damaged, 4);
        assertThat(damaged.count(Counter.JOURNAL_DAMAGE_REPAIRED))
                .isPositive()
                .isEqualTo(damaged.count(Counter.JOURNAL_DAMAGE_FOUND));
    }

    private static void damage(Node node, String text) {
        long segment = node.storage().segments().getFirst();
        int offset = new String(node.storage().content(segment), ISO_8859_1).indexOf(text);
        assertThat(offset).isPositive();
        node.storage().corrupt(segment, offset, 1);
    }

    private Node start(boolean isHosted) {
        SimulationOptions options = Plan.parse("seed=1 snapshot-log-bytes=67108864 segment-bytes=8192")
                .parameters()
                .options();
        SlowHosts hosts = isHosted ? new SlowHosts(1, options, null) : null;
        simulation.close();
        simulation = hosts == null ? new Simulation(1, options) : hosts.simulation();
        Checkers.all(simulation);
        if (hosts != null) {
            hosts.start();
        }
        return simulation.leader();
    }

    /** The command ends with 32 bytes of that value. */
    private void write(Node leader, long value) {
        byte[] command = Registers.write(KEY, value, 2 * Registers.LONG_LENGTH);
        assertThat(simulation
                        .await(simulation.client(leader.id()).propose(command))
                        .isApplied())
                .isTrue();
        simulation.advance(SECOND);
    }

    /** Writes and takes snapshots until that member's log has none of its present entries, nor the next. */
    private void purge(Node leader, Node member) {
        long next = member.lastIndex() + 1;
        for (int i = 0; i < 2; i++) {
            // A node purges whole segments.
            for (int filler = 0; filler < 10; filler++) {
                simulation.await(simulation.client(leader.id()).propose(Registers.write(KEY, 2, 1_000)));
            }
            simulation.advance(SECOND);
            member.takeSnapshot();
            simulation.advance(SECOND);
        }
        assertThat(member.firstIndex()).isGreaterThan(next);
    }
}
