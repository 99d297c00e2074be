package io.balsa.simulator;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.api.Command;
import io.balsa.api.Member;
import io.balsa.api.Membership;
import io.balsa.config.RaftConfig;
import io.balsa.simulator.check.Checkers;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.logging.Handler;
import java.util.logging.LogRecord;
import java.util.logging.Logger;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Rules 75 and 76 with the default timeouts: slow members cost no command. */
class AvailabilityTest {
    private static final Duration REPLAYED_COMMAND = Duration.ofMillis(25);
    private static final int LOG_COMMANDS = 1_200;

    private final List<Operation> writes = new ArrayList<>();
    private Simulation simulation = new Simulation(1);
    private SimClient client = simulation.client(1);

    @AfterEach
    void close() {
        simulation.close();
    }

    @Test
    void thePreferredMemberLeadsOnlyOnceItHasAppliedTheLog() {
        start(2);
        Node preferred = simulation.node(1);
        simulation.until("the preferred leader", preferred::isLeader);
        long end = fillLog();
        // A crash as the leader would earn a penalty that outlasts the replay.
        preferred.transferLeadership(2, Duration.ofSeconds(5));
        simulation.until("the handover", simulation.node(2)::isLeader);
        restartSlowly(preferred, end);

        while (preferred.appliedIndex() < end) {
            assertThat(preferred.isLeader()).isFalse();
            serve(Duration.ofMillis(100));
        }
        serve(Duration.ofSeconds(12));

        assertThat(preferred.isLeader()).isTrue();
        assertAllAppliedWithin(Duration.ofSeconds(2));
    }

    /** Its priority makes it win although it campaigns later. */
    @Test
    void aMemberThatIsElectedWhileItReplaysHandsOver() {
        start(4);
        Node slow = simulation.node(1);
        long end = restartWithLongLog(slow);
        serve(Duration.ofSeconds(4));
        Node leader = simulation.leader();

        leader.crash();
        simulation.until("the election", slow::isLeader);
        serve(Duration.ofSeconds(5));

        assertThat(slow.appliedIndex()).isLessThan(end);
        assertThat(simulation.leader()).isNotSameAs(slow);
        assertAllAppliedWithin(Duration.ofSeconds(2));
    }

    @Test
    void aMemberThatReplaysCampaignsAfterTheOthers() {
        start(1);
        Node slow = follower();
        restartWithLongLog(slow);
        for (int kill = 0; kill < 5; kill++) {
            simulation.advance(Duration.ofSeconds(2));
            Node leader = simulation.leader();
            leader.crash();
            simulation.until("an election", () -> simulation.nodes().stream().anyMatch(Node::isLeader));
            assertThat(slow.isLeader()).isFalse();
            leader.start();
        }
    }

    @Test
    void aLeaderThatShutsDownPassesOverThePreferredMemberWhileThatReplays() {
        start(2);
        Node slow = simulation.node(1);
        restartWithLongLog(slow);
        serve(Duration.ofSeconds(3));
        Node leader = simulation.leader();
        long term = leader.term();

        leader.resign();
        serve(Duration.ofSeconds(1));

        assertThat(simulation.leader()).isNotIn(slow, leader);
        assertThat(simulation.leader().term()).isEqualTo(term + 1);
    }

    @Test
    void aTransferToAMemberThatReplaysIsRefused() {
        start(1);
        Node slow = follower();
        restartWithLongLog(slow);
        serve(Duration.ofSeconds(3));
        Node leader = simulation.leader();

        ClusterCall transfer = leader.transferLeadership(slow.id(), Duration.ofSeconds(5));
        serve(Duration.ofSeconds(1));

        assertThat(transfer.isOpen()).isFalse();
        assertThat(transfer.isDone()).isFalse();
        assertThat(simulation.leader()).isSameAs(leader);
        assertAllAppliedWithin(Duration.ofMillis(400));
    }

    @Test
    void aLeaderIsElectedAndStaysWhileAllMembersReplay() {
        start(1);
        long end = fillLog();
        simulation.nodes().forEach(node -> restartSlowly(node, end));
        long term = simulation.leader().term();
        assertThat(simulation.nodes()).allMatch(node -> node.appliedIndex() < end / 2);

        simulation.advance(Duration.ofSeconds(10));

        assertThat(simulation.leader().term()).isEqualTo(term);
    }

    /** The last exceeds the stall limit. */
    @ParameterizedTest
    @ValueSource(ints = {700, 1_500, 2_200})
    void theLeaderStaysAndCommitsWhenAllDisksAreSlow(int syncMs) {
        start(1);
        Node leader = simulation.leader();
        long term = leader.term();
        serve(Duration.ofSeconds(1));

        simulation.nodes().forEach(node -> slowDown(node, syncMs));
        serve(Duration.ofSeconds(20));

        assertAllAppliedWithin(Duration.ofMillis(2L * syncMs + 200));
        assertThat(simulation.leader()).isSameAs(leader);
        assertThat(leader.term()).isEqualTo(term);
    }

    @ParameterizedTest
    @ValueSource(ints = {700, 1_500})
    void anElectionAllowsForTheSyncsOfItsVotes(int syncMs) {
        start(1);
        Node leader = simulation.leader();
        long term = leader.term();
        simulation.nodes().forEach(node -> slowDown(node, syncMs));

        leader.crash();

        assertThat(simulation.leader().term()).isEqualTo(term + 1);
    }

    /** A successor skips the pre-vote, whose replies tell other candidates how long to wait. */
    @Test
    void aHandoverAllowsForTheSyncOfAVoteThatItNeeds() {
        start(1);
        Node leader = simulation.leader();
        Node successor = follower();
        simulation.node(successor.id() % 3 + 1).crash();
        slowDown(leader, 1_200);
        serve(Duration.ofSeconds(4));
        long term = leader.term();

        leader.transferLeadership(successor.id(), Duration.ofSeconds(10));
        serve(Duration.ofSeconds(5));

        assertThat(simulation.leader()).isSameAs(successor);
        assertThat(successor.term()).isEqualTo(term + 1);
    }

    @Test
    void aLeaderWithTheOnlySlowDiskHandsOver() {
        start(1);
        Node leader = simulation.leader();
        slowDown(leader, 700);

        serve(Duration.ofSeconds(4));

        assertThat(simulation.leader()).isNotSameAs(leader);
        assertAllAppliedWithin(Duration.ofSeconds(1));
    }

    /** The leader cannot tell the silent member from a dead one, but its follower can. */
    @Test
    void aLeaderWithAHungDiskStepsDownForAMemberThatOnlyItsFollowerHears() {
        start(1);
        Node leader = simulation.leader();
        simulation.network().link(follower().id(), leader.id()).cut(true);
        slowDown(leader, 600_000);

        serve(Duration.ofSeconds(8));

        assertThat(leader.isLeader()).isFalse();
        assertAllAppliedWithin(Duration.ofSeconds(8));
    }

    @Test
    void theLogAndTheStatusNameTheSlowDiskOfAFollower() {
        start(1);
        Node slow = follower();
        slowDown(slow, 700);

        List<String> lines = logOf(() -> serve(Duration.ofSeconds(5)));

        assertThat(lines)
                .filteredOn(line -> line.contains(" is slow"))
                .as("one line of its own, and one of the leader")
                .hasSize(2)
                .allMatch(line -> line.startsWith("the disk of node " + slow.id() + " is slow"));
        assertThat(statusOf(slow)).containsEntry("disk_slow", "yes");
        assertThat(Long.parseLong((String) statusOf(slow).getOrDefault("sync_ms", "")))
                .isBetween(600L, 800L);
        assertThat(statusOf(simulation.leader())).containsEntry("disk_slow", "no");
    }

    private static Map<String, Object> statusOf(Node node) {
        return Objects.requireNonNull(node.host().process()).loop().statusValues();
    }

    private static List<String> logOf(Runnable action) {
        List<String> lines = new CopyOnWriteArrayList<>();
        Logger logger = Logger.getLogger("io.balsa.node");
        java.util.logging.@Nullable Level level = logger.getLevel();
        Handler handler = new Handler() {
            @Override
            public void publish(LogRecord line) {
                lines.add(line.getMessage());
            }

            @Override
            public void flush() {}

            @Override
            public void close() {}
        };
        logger.setLevel(java.util.logging.Level.WARNING);
        logger.addHandler(handler);
        try {
            action.run();
        } finally {
            logger.removeHandler(handler);
            logger.setLevel(level);
        }
        return lines;
    }

    private void start(int priorityOfFirst) {
        SimulationOptions options = SimulationOptions.of(3).bare();
        List<Member> members = new ArrayList<>(options.members().all());
        members.set(0, new Member(1, members.getFirst().address(), priorityOfFirst));
        RaftConfig raft = RaftConfig.builder()
                .tailBytes(1 << 20)
                .tailEntries(1 << 12)
                .maxUncommittedBytes(1 << 18)
                .build();
        simulation.close();
        simulation = new Simulation(
                1, options.members(Membership.of(members)).node(options.node().raft(raft)));
        Checkers.all(simulation);
        simulation.useSessions();
        client = simulation.remoteClient();
        simulation.await(client.propose(Registers.write(0, 0)));
    }

    private Node follower() {
        return simulation.node(simulation.leader().id() % 3 + 1);
    }

    private static void slowDown(Node node, long syncMs) {
        long syncNs = Duration.ofMillis(syncMs).toNanos();
        node.storage().syncDelay(new Range(syncNs, syncNs + 2_000_000));
    }

    /** @return the index at which the replay ends */
    private long restartWithLongLog(Node node) {
        long end = fillLog();
        restartSlowly(node, end);
        return end;
    }

    private long fillLog() {
        for (int i = 0; i < LOG_COMMANDS; i++) {
            simulation.await(client.propose(Registers.write(0, i)));
        }
        return simulation.leader().lastIndex();
    }

    private void restartSlowly(Node slow, long end) {
        slow.crash();
        simulation.observe(new NodeObserver() {
            @Override
            public void onApply(Node node, Command command) {
                if (node == slow && command.index() <= end) {
                    node.compute(REPLAYED_COMMAND);
                }
            }
        });
        slow.start();
    }

    /** The commands are closer than heartbeats, so the leader sends none. */
    private void serve(Duration duration) {
        for (long ms = 0; ms < duration.toMillis(); ms += 40) {
            writes.add(client.propose(Registers.write(1, ms), Duration.ofMinutes(1)));
            simulation.advance(Duration.ofMillis(40));
        }
    }

    private void assertAllAppliedWithin(Duration limit) {
        writes.forEach(simulation::await);
        assertThat(writes).allMatch(Operation::isApplied);
        long longestNs = writes.stream()
                .mapToLong(write -> write.endedNs() - write.invokedNs())
                .max()
                .orElseThrow();
        assertThat(Duration.ofNanos(longestNs)).isLessThan(limit);
    }
}
