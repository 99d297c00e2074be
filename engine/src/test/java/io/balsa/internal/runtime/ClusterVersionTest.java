package io.balsa.internal.runtime;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.CapturedLog;
import io.balsa.api.ClusterOutcome;
import io.balsa.api.CommandFeed;
import io.balsa.api.MembershipChange;
import io.balsa.api.StateInspector;
import io.balsa.codec.EntryType;
import io.balsa.codec.MessageHeaderEncoder;
import io.balsa.internal.client.CallForms;
import io.balsa.internal.runtime.TurnedCluster.Node;
import io.balsa.internal.wire.Envelope;
import io.balsa.internal.wire.UnknownEntryException;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.UnaryOperator;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Rule 80: the log and snapshots have the wire version that every member supports. */
class ClusterVersionTest {
    private static final int OWN = MessageHeaderEncoder.SCHEMA_VERSION;
    private static final int EARLIER = Envelope.OLDEST_VERSION;
    private static final int WAIT_MS = 2_000;
    private static final Duration LONG = Duration.ofSeconds(10);

    private final SessionCluster cluster = new SessionCluster(TestConfigs.withUpgradeWait(Duration.ofMillis(WAIT_MS)));
    private final TurnedCluster nodes = cluster.nodes;

    private void restart(int id, int version) {
        if (nodes.nodes.get(id) instanceof Node running) {
            nodes.kill(running);
        }
        nodes.aroundTransports = EarlierRelease.speaking(version);
        Node node = nodes.start(id);
        nodes.aroundTransports = UnaryOperator.identity();
        if (version < OWN) {
            node.loop.raft().members().declineLeadership();
        }
    }

    private void stop(int id) {
        nodes.kill(requireNonNull(nodes.nodes.get(id)));
    }

    private void assertVersion(int version) {
        assertThat(nodes.leader().loop.statusValues()).containsEntry("cluster_version", Integer.toString(version));
    }

    /** Member 3 still runs the earlier release. */
    private void beginUpgrade() {
        restart(3, EARLIER);
        nodes.openSession(nodes.leader());
        assertVersion(EARLIER);
    }

    private void hold(boolean isHeld) {
        assertThat(cluster.await(nodes.leader().cluster.holdUpgrade(isHeld, LONG)))
                .isInstanceOf(ClusterOutcome.Done.class);
    }

    @Test
    void aNewClusterBeginsWithTheVersionOfItsFoundersAndNeedsNoEntry() {
        stop(3);
        nodes.leader();
        cluster.pass(2 * WAIT_MS);

        assertVersion(OWN);
        assertThat(nodes.leader().loop.raft().lastIndex()).isOne();
    }

    @Test
    void itRisesOnceEveryMemberHasRunTheNewReleaseForTheWait() {
        beginUpgrade();
        cluster.pass(2 * WAIT_MS);
        restart(3, OWN);

        cluster.pass(WAIT_MS - 100);
        assertVersion(EARLIER);
        cluster.pass(300);
        assertThat(nodes.nodes.values()).allMatch(node -> node.loop.service().clusterVersion() == OWN);
    }

    @Test
    void aResultFromBeforeItRoseIsNoLossAfterARecovery() throws IOException {
        nodes.beginLogWith(EARLIER - 1);
        SessionCluster.Remote client = cluster.client();
        client.submit(Adder.add(1));
        client.isPaused = true;
        nodes.installThisRelease();
        cluster.restartAll();
        cluster.until("the version", () -> nodes.leader().loop.service().clusterVersion() == OWN);

        nodes.recover(nodes.leader().id);
        long recoveredIndex = nodes.leader().loop.raft().lastIndex();
        for (int i = 0; i < 3; i++) {
            cluster.await(nodes.leader().add(0));
            cluster.snapshotAll();
        }
        cluster.restartAll();
        assertThat(nodes.leader().loop.raft().firstIndex()).isGreaterThan(recoveredIndex);
        client.isPaused = false;

        assertThat(client.submit(Adder.add(1)).asLong()).isEqualTo(2);
        assertThat(client.losses).isEmpty();
    }

    @Test
    void aSnapshotMayHavePagesOnlyOnceItHasRisen() {
        nodes.beginLogWith(15);
        nodes.leader();
        cluster.pass(100);
        assertThat(nodes.nodes.values()).noneMatch(ClusterVersionTest::allowsPages);

        nodes.installThisRelease();
        cluster.restartAll();
        nodes.leader();
        cluster.pass(100);
        assertThat(nodes.nodes.values()).allMatch(ClusterVersionTest::allowsPages);
    }

    private static boolean allowsPages(Node node) {
        List<Boolean> calls = new ArrayList<>();
        SessionRecorder machine = (SessionRecorder) node.loop.service().stateMachine();
        machine.inspector = new StateInspector() {
            @Override
            public long hashFormat() {
                return 0;
            }

            @Override
            public PendingHash beginHash(BooleanSupplier isOutOfTime) {
                throw new UnsupportedOperationException();
            }

            @Override
            public void allowPages(boolean isAllowed) {
                calls.add(isAllowed);
            }

            @Override
            public void enableTestChecks() {}
        };
        requireNonNull(node.loop.service().snapshot()).close();
        assertThat(calls).hasSize(2).endsWith(false);
        return calls.getFirst();
    }

    @Test
    void itWaitsForAMemberThatIsDownBecauseThatMayBeRolledBack() {
        beginUpgrade();
        restart(3, OWN);
        cluster.pass(200);
        stop(3);

        cluster.pass(3 * WAIT_MS);

        assertVersion(EARLIER);
    }

    @Test
    void aHoldKeepsTheWayBackOpenAlsoAfterARestart() {
        beginUpgrade();
        hold(true);
        restart(3, OWN);
        cluster.snapshotAll();
        cluster.restartAll();
        cluster.pass(2 * WAIT_MS);
        assertVersion(EARLIER);

        restart(3, EARLIER);
        nodes.openSession(requireNonNull(nodes.nodes.get(3)));
        restart(3, OWN);
        cluster.pass(2 * WAIT_MS);
        hold(false);
        cluster.pass(50);

        assertVersion(OWN);
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aRestartedLeaderWithAMemberDownResetsTheTimeAndAddsALearnerAndACursor(boolean isUpgraded) {
        if (!isUpgraded) {
            beginUpgrade();
        }
        nodes.clock.jump(Duration.ofDays(2).toMillis());
        cluster.pass(500);
        nodes.outcome(nodes.leader().calls.call(CallForms.PLAIN, new UnsafeBuffer(Adder.add(1)), 0, Long.BYTES));
        cluster.snapshotAll();
        stop(3);
        nodes.clock.jump(-Duration.ofDays(1).toMillis());
        cluster.restartAll();
        Node leader = nodes.leader();

        assertThat(cluster.await(leader.cluster.resetTime(false, LONG))).isInstanceOf(ClusterOutcome.Done.class);
        CommandFeed feed = leader.calls.feeds().tail("first", CommandFeed.END);
        cluster.until("the cursor", () -> {
            feed.poll(_ -> {}, Duration.ZERO);
            return feed.position() != CommandFeed.END;
        });
        nodes.join(4);
        MembershipChange change =
                MembershipChange.from(leader.loop.raft().members().configurationIndex());
        assertThat(cluster.await(leader.cluster.change(change.putLearner(TurnedCluster.member(4)), LONG)))
                .isInstanceOf(ClusterOutcome.Done.class);
        assertVersion(isUpgraded ? OWN : EARLIER);
    }

    @Test
    void anOlderMemberIsRefusedWithBothVersionsUntilItIsUpgraded() {
        stop(3);
        Node leader = nodes.leader();
        try (CapturedLog log = new CapturedLog("io.balsa.node")) {
            restart(3, EARLIER);
            cluster.pass(500);
            cluster.until(
                    "the warning",
                    () -> !log.containing("refuses node 3: it has wire version " + EARLIER
                                    + ", and the cluster's version is " + OWN)
                            .isEmpty());
        }
        assertThat(leader.loop.raft().lagOf(3)).isNegative();

        restart(3, OWN);
        cluster.pass(500);
        assertThat(leader.loop.raft().lagOf(3)).isZero();
    }

    @Test
    void aNodeStopsAtALaterVersionAndNamesBoth() {
        Node leader = nodes.leader();
        leader.loop.raft().origin(0, OWN + 1, 0);
        leader.loop.raft().append(EntryType.CLUSTER_VERSION, new UnsafeBuffer(new byte[0]), 0, 0);

        assertThatThrownBy(() -> cluster.pass(50))
                .isInstanceOf(UnknownEntryException.class)
                .hasMessageContainingAll("version is " + (OWN + 1), "wire version " + OWN);
    }

    @Test
    void aRestoredClusterKeepsTheVersionOfItsBackup() throws IOException {
        nodes.openSession(nodes.leader());
        cluster.snapshotAll();

        nodes.restore(nodes.store(1));
        stop(3);

        assertVersion(OWN);
    }
}
