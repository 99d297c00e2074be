package io.balsa.simulator.schemas;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.api.Command;
import io.balsa.api.Effects;
import io.balsa.api.MembershipChange;
import io.balsa.api.ResultWriter;
import io.balsa.api.StateMachine;
import io.balsa.api.StateSnapshot;
import io.balsa.simulator.ClusterCall;
import io.balsa.simulator.Node;
import io.balsa.simulator.NodeOptions;
import io.balsa.simulator.SimClient;
import io.balsa.simulator.Simulation;
import io.balsa.simulator.SimulationOptions;
import java.io.IOException;
import java.io.InputStream;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import org.agrona.DirectBuffer;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Versions of a byte state machine. The simulator fails if a node stops, or if any replica or replay has another result. */
class VersionInForceTest {
    private static final Duration TIMEOUT =
            Duration.ofNanos(NodeOptions.DEFAULT.raft().electionTimeoutNs());

    private static final Duration WAIT =
            Duration.ofNanos(NodeOptions.DEFAULT.raft().changes().upgradeWaitNs());

    private boolean restoresBeside = true;
    private final Simulation simulation =
            new Simulation(1, SimulationOptions.of(3).stateMachine(() -> new Machine(1)));
    private final SimClient client = simulation.remoteClient();

    @AfterEach
    void close() {
        simulation.close();
    }

    @Test
    void aNewClusterHasItsVersionBeforeItsFirstCommandAlthoughAMemberIsMissing() {
        simulation.node(3).crash();
        simulation.leader();

        assertThat(submit()).isEqualTo("1 after 0>1");
    }

    @Test
    void theLowestVersionOfTheRunningMembersIsInForce() {
        restart(3, 1, 2);
        assertThat(submit()).isEqualTo("1 after 0>1");
        restart(2, 3);
        assertThat(submit()).isEqualTo("2 after 0>1 1>2");
        snapshotAll();
        restart(3, 1, 2, 3);
        assertThat(submit()).isEqualTo("3 after 0>1 1>2 2>3");
    }

    @Test
    void aMemberThatWasRolledBackCountsAsBehindAgain() {
        restart(2, 1, 2);
        await(simulation.leader().transferLeadership(1, TIMEOUT.multipliedBy(5)));
        restart(1, 2);
        restart(2, 3);

        assertThat(submit()).isEqualTo("1 after 0>1");
    }

    @Test
    void theLastOldNodeCanRestartWithItsOldRelease() {
        restart(2, 1, 2);
        simulation.node(3).crash();
        simulation.advance(WAIT.minusSeconds(5));
        assertThat(submit()).isEqualTo("1 after 0>1");
        restart(1, 3, 2, 1);

        assertThat(submit()).isEqualTo("1 after 0>1");
    }

    @Test
    void aMemberThatAnnouncedTheReleaseIsNotAwaitedAfterAllOthersHaveRestarted() {
        restart(2, 3);
        simulation.node(3).crash();
        restart(2, 1, 2);
        simulation.advance(TIMEOUT.multipliedBy(6));

        assertThat(submit()).isEqualTo("2 after 0>1 1>2");
    }

    @Test
    void anAnnouncementEndsWithARollback() {
        restart(2, 3);
        restart(1, 3);
        simulation.node(3).crash();
        restart(2, 1, 2);
        simulation.advance(WAIT.dividedBy(2));

        assertThat(submit()).isEqualTo("1 after 0>1");
    }

    @Test
    void anOutdatedMemberCompactsItsLogAndStillCounts() {
        upgradeWithoutMember3();
        simulation.network().heal();
        settle();
        Node old = simulation.node(3);
        simulation.node(3 - simulation.leader().id()).crash();
        long outdatedAt = old.lastIndex();
        for (int i = 0; i < 300; i++) {
            assertThat(submit()).isEqualTo("2 after 0>1 1>2");
            if (i % 50 == 0) {
                snapshotAll();
            }
        }

        assertThat(old.isOutdated()).isTrue();
        assertThat(old.firstIndex()).isGreaterThan(outdatedAt);
        requireRefusal(1);
    }

    @Test
    void aLearnerIsWaitedFor() {
        submit();
        simulation.join(4);
        await(simulation
                .leader()
                .changeMembers(
                        MembershipChange.from(Objects.requireNonNull(
                                                simulation.leader().raft())
                                        .members()
                                        .configurationIndex())
                                .putLearner(SimulationOptions.member(4)),
                        Duration.ofSeconds(10)));
        restart(2, 1, 2, 3);
        assertThat(submit()).isEqualTo("1 after 0>1");
        restart(2, 4);
        assertThat(submit()).isEqualTo("2 after 0>1 1>2");
    }

    @Test
    void aHoldSurvivesSnapshotsAndRestartsAndAllowsARollback() {
        submit();
        await(simulation.leader().holdUpgrade(TIMEOUT));
        restart(2, 1, 2, 3);
        snapshotAll();
        restart(1, 1, 2, 3);
        restart(2, 1, 2, 3);
        assertThat(submit()).isEqualTo("1 after 0>1");

        await(simulation.leader().releaseUpgrade(TIMEOUT));

        assertThat(submit()).isEqualTo("2 after 0>1 1>2");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aNodeThatIsTooOldRefusesToStart(boolean hasSnapshot) {
        restart(2, 1, 2, 3);
        if (hasSnapshot) {
            snapshotAll();
        }
        requireRefusal(0);
        requireRefusal(1);
    }

    @Test
    void anOldMemberThatWasCutOffStillCountsTowardsTheMajority() {
        upgradeWithoutMember3();
        simulation.network().heal();
        settle();
        simulation.leader().transferLeadership(3, TIMEOUT);
        settle();
        simulation.leader().crash();
        settle();

        assertThat(submit()).isEqualTo("2 after 0>1 1>2");
        assertThat(simulation.await(simulation.client(3).query(new byte[1])).isApplied())
                .isFalse();
        requireRefusal(1);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void anOldMemberThatNeedsANewerSnapshotStillCounts(boolean hasRoom) {
        restoresBeside = hasRoom;
        upgradeWithoutMember3();
        Node old = simulation.node(3);
        for (int i = 0;
                i < 50
                        && Math.min(
                                        simulation.node(1).firstIndex(),
                                        simulation.node(2).firstIndex())
                                <= old.lastIndex() + 1;
                i++) {
            for (int j = 0; j < 20; j++) {
                submit();
            }
            snapshotAll();
        }
        assertThat(Math.min(simulation.node(1).firstIndex(), simulation.node(2).firstIndex()))
                .isGreaterThan(old.lastIndex() + 1);
        simulation.network().heal();
        simulation.advance(TIMEOUT.multipliedBy(20));
        Node other = simulation.node(3 - simulation.leader().id());
        other.crash();
        assertThat(submit()).isEqualTo("2 after 0>1 1>2");
        // Only the old member has that entry, so it has to lead, and to hand over.
        simulation.leader().crash();
        other.start();
        simulation.advance(TIMEOUT.multipliedBy(20));

        assertThat(submit()).isEqualTo("2 after 0>1 1>2");
        requireRefusal(1);
    }

    private void upgradeWithoutMember3() {
        restart(2, 1, 2);
        simulation.network().partition(List.of(3));
        simulation.advance(WAIT.plus(TIMEOUT.multipliedBy(10)));
        assertThat(submit()).isEqualTo("2 after 0>1 1>2");
    }

    /** Afterwards the newer release must find the data intact. */
    private void requireRefusal(int version) {
        Node node = simulation.node(3);
        assertThat(node.isUp()).isTrue();
        node.crash();
        assertThat(node.start(node.options().stateMachine(() -> new Machine(version))))
                .isFalse();
        assertThat(node.failure())
                .hasMessageContaining("version 2 is in force, and its highestVersion() is " + version);
        assertThat(node.start(node.options().stateMachine(() -> new Machine(2))))
                .isTrue();
        Node leader = simulation.leader();
        simulation.until("it has caught up", () -> node.appliedIndex() == leader.lastIndex());
    }

    private void restart(int version, int... ids) {
        settle();
        for (int id : ids) {
            Node node = simulation.node(id);
            node.crash();
            assertThat(node.start(node.options().stateMachine(() -> new Machine(version))))
                    .isTrue();
            settle();
        }
    }

    private void snapshotAll() {
        simulation.nodes().forEach(Node::takeSnapshot);
        simulation.advance(TIMEOUT);
    }

    private void settle() {
        simulation.leader();
        simulation.advance(TIMEOUT.multipliedBy(3));
    }

    private void await(ClusterCall call) {
        simulation.until("the call ends", () -> !call.isOpen());
        assertThat(call.isDone()).as("%s", call.outcome()).isTrue();
    }

    private String submit() {
        return new String(
                simulation.await(client.propose(new byte[900])).requireOutcome().asBytes(), UTF_8);
    }

    /** Its state lists its callbacks. */
    private final class Machine implements StateMachine {
        private final int highestVersion;
        private @Nullable Effects effects;
        private String raises = "";

        Machine(int highestVersion) {
            this.highestVersion = highestVersion;
        }

        @Override
        public void attach(Effects attached) {
            effects = attached;
        }

        @Override
        public int highestVersion() {
            return highestVersion;
        }

        @Override
        public void onTimer(long timer, long index, long clusterTimeMs) {}

        @Override
        public void onVersionRaised(int from, int to, long index, long clusterTimeMs) {
            raises += " " + from + ">" + to;
            Objects.requireNonNull(effects).schedule(to, clusterTimeMs + 1);
        }

        @Override
        public void apply(Command command, ResultWriter result) {
            result.putBytes((Objects.requireNonNull(effects).versionInForce() + " after" + raises).getBytes(UTF_8));
        }

        @Override
        public void query(DirectBuffer query, int offset, int length, ResultWriter result) {}

        @Override
        public boolean canRestoreBeside(long snapshotBytes) {
            return restoresBeside;
        }

        @Override
        public StateSnapshot snapshot() {
            byte[] bytes = raises.getBytes(UTF_8);
            return out -> out.write(bytes);
        }

        @Override
        public Runnable restore(InputStream state) throws IOException {
            String restored = new String(state.readAllBytes(), UTF_8);
            return () -> raises = restored;
        }
    }
}
