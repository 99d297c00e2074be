package io.balsa.simulator.hosts;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.api.Command;
import io.balsa.config.RaftConfig;
import io.balsa.internal.core.Replication;
import io.balsa.simulator.Node;
import io.balsa.simulator.NodeObserver;
import io.balsa.simulator.Operation;
import io.balsa.simulator.Registers;
import io.balsa.simulator.SimClient;
import io.balsa.simulator.Simulation;
import io.balsa.simulator.SimulationOptions;
import io.balsa.simulator.StepObserver;
import io.balsa.simulator.check.LeadSettles.Change;
import io.balsa.simulator.hosts.ConstantConditions.Report;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.LongSummaryStatistics;
import java.util.Objects;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/** Where the lead settles under constant conditions, on nodes and on hosts. Member 1 is preferred, and leads at first. */
class WhoLeadsTest {
    private static final long MS = HostCluster.MS;
    private static final long SECOND = HostCluster.SECOND;

    private Simulation simulation = new Simulation(1);

    enum Cluster {
        THREE_NODES(3, false),
        FIVE_NODES(5, false),
        THREE_HOSTS(3, true),
        FIVE_HOSTS(5, true),
        /** The second host is drained. */
        DRAINED_HOST(3, true);

        final int size;
        final boolean isHosted;

        Cluster(int size, boolean isHosted) {
            this.size = size;
            this.isHosted = isHosted;
        }
    }

    @AfterEach
    void close() {
        simulation.close();
    }

    @ParameterizedTest
    @EnumSource
    void aLeaderWithASlowDiskStaysWhileEveryMajorityNeedsIt(Cluster cluster) {
        ConstantConditions conditions = start(cluster);
        simulation.nodes().stream().skip(cluster.size / 2 + 1).forEach(Node::crash);
        conditions.slowDisk(simulation.node(1), 2_500 * MS);

        Report report = conditions.hold(30 * SECOND, SECOND);

        assertThat(report.changes()).isEmpty();
        assertThat(countSlowerThan(6 * SECOND, report)).isZero();
    }

    /** After some pauses, the leader's write waits for its host's probe, and takes twice as long as the followers'. */
    @Test
    void theLeaderOfHostsStaysOnEquallySlowDisks() {
        for (int pauseMs = 500; pauseMs < 1_200; pauseMs += 100) {
            ConstantConditions conditions = start(Cluster.THREE_HOSTS);
            simulation.nodes().forEach(node -> conditions.slowDisk(node, 836 * MS));
            simulation.advance(Duration.ofMillis(pauseMs));

            assertThat(conditions.hold(30 * SECOND, (pauseMs + 250) * MS).changes())
                    .isEmpty();
        }
    }

    /**
     * A follower on a host stores and acknowledges entries without a turn. If it measured only in its turns, it would report a fraction of a
     * slow sync, and count as much faster than a leader with an equal disk.
     */
    @ParameterizedTest
    @EnumSource(names = {"THREE_NODES", "THREE_HOSTS"})
    void aFollowerReportsTheWholeLengthOfItsSyncs(Cluster cluster) {
        ConstantConditions conditions = start(cluster, 2 * SECOND);
        conditions.slowDisk(simulation.node(1), 850 * MS);
        conditions.slowDisk(simulation.node(3), 850 * MS);
        conditions.hold(3 * SECOND, SECOND);
        Replication replication =
                Objects.requireNonNull(simulation.node(1).raft()).members().replication();
        LongSummaryStatistics reportedNs = new LongSummaryStatistics();
        simulation.observe((StepObserver) (_, _) -> reportedNs.accept(replication.syncNs(3)));

        assertThat(conditions.hold(15 * SECOND, SECOND).changes()).isEmpty();

        assertThat(reportedNs.getMin()).isGreaterThan(750 * MS);
    }

    /** A host keeps its leaderships up to the stall limit. */
    @ParameterizedTest
    @CsvSource({
        "THREE_NODES, 700, 2000",
        "FIVE_NODES, 700, 2000",
        "THREE_NODES, 2500, 500",
        "THREE_HOSTS, 2500, 2000",
        "DRAINED_HOST, 2500, 500"
    })
    void aPreferredMemberWithASlowDiskDoesNotGetTheLeadBack(Cluster cluster, long syncMs, long electionMs) {
        ConstantConditions conditions = start(cluster, electionMs * MS);
        conditions.slowDisk(simulation.node(1), syncMs * MS);

        Report report = conditions.hold(60 * SECOND, 250 * MS);

        assertThat(report.changes()).extracting(Change::leader).isNotEmpty().doesNotContain(1);
        assertThat(countSlowerThan((syncMs + 3 * electionMs) * MS, report)).isZero();
    }

    /** The group sleeps between the commands, and forgets its slow syncs. */
    @Test
    void aPreferredHostWithASlowDiskDoesNotGetAnIdleGroupBack() {
        ConstantConditions conditions = start(Cluster.THREE_HOSTS);
        conditions.slowDisk(simulation.node(1), 700 * MS);
        conditions.hold(10 * SECOND, 250 * MS);
        long term = simulation.leader().term();
        assertThat(simulation.leader().id()).isNotEqualTo(1);

        simulation.advance(Duration.ofMinutes(1));

        assertThat(simulation.leader().term()).isEqualTo(term);
    }

    @ParameterizedTest
    @EnumSource(names = {"FIVE_NODES", "FIVE_HOSTS"})
    void aFasterMajorityTakesOverBesideADeadMember(Cluster cluster) {
        ConstantConditions conditions = start(cluster);
        simulation.node(5).crash();
        conditions.slowDisk(simulation.node(1), 2_500 * MS);

        Report report = conditions.hold(30 * SECOND, 500 * MS);

        assertThat(report.changes()).extracting(Change::leader).hasSize(1).doesNotContain(1);
    }

    @ParameterizedTest
    @EnumSource(names = {"THREE_NODES", "THREE_HOSTS", "DRAINED_HOST"})
    void aPreferredMemberWithAFullDiskDoesNotGetTheLeadBack(Cluster cluster) {
        ConstantConditions conditions = start(cluster);
        conditions.fillDisk(simulation.node(1));

        Report report = conditions.hold(40 * SECOND, 500 * MS);

        assertThat(report.changes()).extracting(Change::leader).hasSize(1).doesNotContain(1);
    }

    @Tag("thorough")
    @ParameterizedTest
    @EnumSource(names = "FIVE_HOSTS", mode = EnumSource.Mode.EXCLUDE)
    void aPreferredMemberThatIsSlowerAsTheLeaderIsTriedEverMoreRarely(Cluster cluster) {
        ConstantConditions conditions = start(cluster);
        conditions.slowAsLeader(simulation.node(1), 30 * MS, 60 * MS);

        Report report = conditions.hold(600 * SECOND, 50 * MS);

        List<Change> trials =
                report.changes().stream().filter(change -> change.leader() == 1).toList();
        assertThat(trials).hasSizeBetween(2, 6);
        assertThat(IntStream.range(1, trials.size())
                        .mapToObj(
                                i -> trials.get(i).afterNs() - trials.get(i - 1).afterNs()))
                .isSorted();
        assertThat(countSlowerThan(SECOND, report)).isLessThan(400);
    }

    @Tag("thorough")
    @ParameterizedTest
    @EnumSource(names = {"THREE_NODES", "THREE_HOSTS"})
    void theLeadMovesEverMoreRarelyWhenAllMembersAreSlowerAsLeaders(Cluster cluster) {
        ConstantConditions conditions = start(cluster);
        simulation.nodes().forEach(node -> conditions.slowAsLeader(node, 30 * MS, 120 * MS));

        Report report = conditions.hold(600 * SECOND, 100 * MS);

        assertThat(report.changes())
                .isNotEmpty()
                .filteredOn(change -> change.afterNs() > 300 * SECOND)
                .hasSizeLessThanOrEqualTo(2 * cluster.size);
    }

    @ParameterizedTest
    @EnumSource(names = {"THREE_NODES", "THREE_HOSTS"})
    void aSlowLeaderHandsOverAlthoughAnOverloadHasLeftPenaltiesForAll(Cluster cluster) {
        start(cluster);
        Set<Node> slowLeaders = new HashSet<>(simulation.nodes());
        simulation.observe(new NodeObserver() {
            @Override
            public void onApply(Node node, Command command) {
                if (node.isLeader() && slowLeaders.contains(node)) {
                    node.compute(Duration.ofMillis(100));
                }
            }
        });
        SimClient client = simulation.remoteClient();
        List<Operation> overload = send(client, 400);
        slowLeaders.clear();
        overload.forEach(simulation::await);
        Node slow = simulation.leader();
        slowLeaders.add(slow);

        List<Operation> writes = send(client, 120);

        assertThat(simulation.leader()).isNotSameAs(slow);
        assertThat(countSlowerThan(3 * SECOND, new Report(List.of(), writes))).isZero();
    }

    /** It returns after 40, 80 and 160 s at the earliest, by the count of each of the two other members. */
    @ParameterizedTest
    @EnumSource(names = {"THREE_NODES", "THREE_HOSTS"})
    void aPreferredMemberThatCrashesAsTheLeaderIsTriedEverMoreRarely(Cluster cluster) {
        start(cluster);
        Node favourite = simulation.node(1);
        List<Long> waitsNs = new ArrayList<>();

        for (int crash = 0; crash < 3; crash++) {
            simulation.advance(Duration.ofSeconds(3));
            favourite.crash();
            waitsNs.add(restartAndAwaitLead(favourite));
        }

        assertThat(waitsNs).allMatch(ns -> ns > 35 * SECOND).anyMatch(ns -> ns > 75 * SECOND);
    }

    @ParameterizedTest
    @EnumSource(names = {"THREE_NODES", "THREE_HOSTS"})
    void aPreferredMemberThatHandsOverBeforeItRestartsHasNoPenalty(Cluster cluster) {
        start(cluster);
        Node favourite = simulation.node(1);
        favourite.transferLeadership(2, Duration.ofSeconds(5));
        simulation.until("the handover", simulation.node(2)::isLeader);
        favourite.crash();

        assertThat(restartAndAwaitLead(favourite)).isLessThan(15 * SECOND);
    }

    /** On hosts, the group sleeps when the link fails and when it returns. */
    @ParameterizedTest
    @CsvSource({
        "THREE_NODES, 1, 3",
        "THREE_NODES, 3, 1",
        "FIVE_NODES, 1, 3",
        "THREE_HOSTS, 1, 3",
        "THREE_HOSTS, 3, 1",
        "FIVE_HOSTS, 1, 3"
    })
    void aPreferredMemberGetsNoLeadWhileItIsCutOffFromAVoter(Cluster cluster, int from, int to) {
        Node favourite = restartFavouriteAsFollower(cluster);
        simulation.network().link(from, to).cut(true);

        simulation.advance(Duration.ofSeconds(20));

        assertThat(simulation.leader().id()).isEqualTo(2);
        assertThat(simulation
                        .await(simulation.client(3).propose(Registers.write(0, 1)))
                        .isApplied())
                .isTrue();
        simulation.advance(Duration.ofSeconds(5));
        simulation.network().link(from, to).cut(false);
        simulation.until("the handover", Duration.ofSeconds(15), favourite::isLeader);
    }

    @ParameterizedTest
    @EnumSource(names = {"THREE_NODES", "THREE_HOSTS"})
    void aDeadVoterDoesNotKeepTheLeadFromAPreferredMember(Cluster cluster) {
        Node favourite = restartFavouriteAsFollower(cluster);
        simulation.node(3).crash();

        simulation.until("the handover", Duration.ofSeconds(15), favourite::isLeader);
    }

    @ParameterizedTest
    @EnumSource(names = {"FIVE_NODES", "FIVE_HOSTS"})
    void aLeaderChoosesASuccessorThatAllVotersReach(Cluster cluster) {
        restartFavouriteAsFollower(cluster);
        simulation.network().link(1, 3).cut(true);
        simulation.advance(Duration.ofSeconds(4));

        simulation.node(2).transferLeadership(0, Duration.ofSeconds(5));
        simulation.advance(Duration.ofSeconds(2));

        assertThat(simulation.leader().id()).isIn(4, 5);
    }

    /** Member 2 leads then, and the priority delay has just begun. */
    private Node restartFavouriteAsFollower(Cluster cluster) {
        start(cluster);
        Node favourite = simulation.node(1);
        favourite.transferLeadership(2, Duration.ofSeconds(5));
        simulation.until("the handover", simulation.node(2)::isLeader);
        favourite.crash();
        simulation.advance(Duration.ofSeconds(1));
        favourite.start();
        simulation.advance(Duration.ofSeconds(3));
        return favourite;
    }

    /** @return how long the member waited for the lead after its start */
    private long restartAndAwaitLead(Node member) {
        simulation.advance(Duration.ofSeconds(2));
        member.start();
        long startNs = simulation.nowNs();
        while (!member.isLeader()) {
            assertThat(simulation.nowNs() - startNs).isLessThan(170 * SECOND);
            simulation.advance(Duration.ofMillis(500));
        }
        return simulation.nowNs() - startNs;
    }

    /** Twenty a second. */
    private List<Operation> send(SimClient client, int commands) {
        List<Operation> writes = new ArrayList<>();
        for (int i = 0; i < commands; i++) {
            writes.add(client.propose(Registers.write(0, i), Duration.ofMinutes(2)));
            simulation.advance(Duration.ofMillis(50));
        }
        return writes;
    }

    private ConstantConditions start(Cluster cluster) {
        return start(cluster, 500 * MS);
    }

    private ConstantConditions start(Cluster cluster, long electionNs) {
        int[] priorities =
                IntStream.range(0, cluster.size).map(i -> i == 0 ? 2 : 1).toArray();
        SimulationOptions options =
                ConstantConditions.options(electionNs, RaftConfig.Changes.USUAL.priorityDelayNs(), priorities);
        SlowHosts hosts = cluster.isHosted ? new SlowHosts(1, options, null) : null;
        simulation.close();
        simulation = hosts == null ? new Simulation(1, options) : hosts.simulation();
        ConstantConditions conditions = new ConstantConditions(simulation);
        if (hosts != null) {
            hosts.start();
            if (cluster == Cluster.DRAINED_HOST) {
                hosts.drain(2);
            }
        }
        assertThat(conditions.settle().id()).isEqualTo(1);
        return conditions;
    }

    /** Waits for the writes, all of which must be applied. */
    private long countSlowerThan(long limitNs, Report report) {
        report.writes().forEach(simulation::await);
        assertThat(report.writes()).allMatch(Operation::isApplied);
        return report.writes().stream()
                .filter(write -> write.endedNs() - write.invokedNs() > limitNs)
                .count();
    }
}
