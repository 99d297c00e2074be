package io.balsa.internal.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.api.ClusterOutcome;
import io.balsa.api.ClusterRefusal;
import io.balsa.api.CommandId;
import io.balsa.api.MembershipChange;
import io.balsa.api.Outcome;
import io.balsa.api.Reason;
import io.balsa.internal.client.CallMethods;
import io.balsa.internal.runtime.TurnedCluster.Node;
import io.balsa.internal.wire.Envelope;
import java.time.Duration;
import java.util.Objects;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.ValueSource;

/** Rule 60: the commands of a session are applied in the order of their calls. */
@ParameterizedClass(name = "remote client: {0}")
@ValueSource(booleans = {false, true})
class SessionOrderTest extends OrderFixture {
    SessionOrderTest(boolean isRemote) {
        super(isRemote);
    }

    @Test
    void aLostRequestIsNotOvertakenAndWastesNoLog() {
        long before = leader.loop.raft().lastIndex();
        losses.requestsToDrop = 1;
        awaitApplied(pipeline(caller, 1, 200));

        assertThat(applied()).isEqualTo(upTo(200));
        assertThat(leader.loop.raft().lastIndex()).isEqualTo(before + 200);
    }

    @Test
    void aBusyLeaderDelaysCommands() {
        holdDisks(true);
        var outcomes = pipeline(caller, 1, 450);
        holdDisks(false);
        outcomes.addAll(pipeline(caller, 451, 500));
        awaitApplied(outcomes);

        assertThat(leader.loop.counters().get(Reason.BUSY)).isPositive();
        assertThat(applied()).isEqualTo(upTo(500));
    }

    @Test
    void aCommandThatIsDelayedUntilItsDeadlineIsNotAppended() {
        holdDisks(true);
        var outcomes = pipeline(caller, 1, 400);
        assertThat(cluster.await(send(caller, -1, SHORT))).isEqualTo(new Outcome.NotAppended(Reason.BUSY));
        outcomes.addAll(pipeline(caller, 401, 410));
        holdDisks(false);
        awaitApplied(outcomes);

        assertThat(applied()).isEqualTo(upTo(410));
    }

    @Test
    void theOrderSurvivesAFailover() {
        var outcomes = pipeline(caller, 1, 50);
        cluster.nodes.kill(leader);
        for (long number = 51; number <= 700; number++) {
            outcomes.add(send(caller, number, LONG));
        }
        awaitApplied(outcomes);

        assertThat(applied()).isEqualTo(upTo(700));
    }

    @Test
    void aCommandThatWasGivenUpIsSteppedOverAndNeverAppliedLater() {
        losses.requestsToDrop = Integer.MAX_VALUE;
        var lost = send(caller, -1, SHORT);
        var outcomes = pipeline(caller, 1, 20);
        assertThat(cluster.await(lost)).isInstanceOf(Outcome.Unknown.class);
        cluster.pass(5);
        losses.requestsToDrop = 0;
        outcomes.addAll(pipeline(caller, 21, 30));
        awaitApplied(outcomes);
        losses.deliversDropped = true;

        assertThat(applied()).isEqualTo(upTo(30));
    }

    @Test
    void aCommandWithAReservedIdKeepsItsPlace() {
        CommandId id = reserveId();
        losses.requestsToDrop = 1;
        var outcomes = pipeline(caller, 1, 5);
        outcomes.add(caller.submit(id, Adder.add(6), LONG));
        outcomes.addAll(pipeline(caller, 7, 20));
        cluster.await(outcomes.getFirst());
        losses.requestsToDrop = 1;
        awaitApplied(outcomes);

        assertThat(applied()).isEqualTo(upTo(20));
    }

    @Test
    void theOrderSurvivesTheExpiryOfTheSession() {
        long expired = leader.adder.session;
        cluster.nodes.ageSessions(Duration.ofHours(2));
        cluster.pass(500);
        awaitApplied(pipeline(caller, 1, 100));

        assertThat(applied()).isEqualTo(upTo(100));
        assertThat(leader.adder.session).isNotEqualTo(expired);
    }

    @Test
    void anOlderMemberIsNotAddedEvenAfterARestartFromSnapshots() {
        cluster.nodes.aroundTransports = EarlierRelease.speaking(Envelope.OLDEST_VERSION);
        cluster.nodes.join(4);
        cluster.nodes.aroundTransports = losses;
        assertOlderMemberIsRefused();

        cluster.snapshotAll();
        for (int id = 1; id <= 3; id++) {
            cluster.nodes.kill(Objects.requireNonNull(cluster.nodes.nodes.get(id)));
            cluster.nodes.start(id);
        }
        assertOlderMemberIsRefused();
    }

    private void assertOlderMemberIsRefused() {
        Node leading = cluster.nodes.leader();
        var members = (ClusterOutcome.Done) cluster.await(leading.cluster.members(LONG));
        MembershipChange change = MembershipChange.from(members.index()).put(TurnedCluster.member(4));
        assertThat(cluster.await(leading.cluster.change(change, LONG)))
                .isEqualTo(new ClusterOutcome.Refused(ClusterRefusal.EARLIER_RELEASE));
    }

    @Test
    void aResumedSessionIsOrdered() {
        SessionCluster.Remote first = cluster.keptAlive();
        var session = first.session();
        awaitApplied(pipeline(new CallMethods(first.calls), 1, 50));
        first.crash();
        SessionCluster.Remote second = cluster.resume(session, 0);
        assertThat(second.session()).isEqualTo(session);
        losses.requestsToDrop = 1;
        awaitApplied(pipeline(new CallMethods(second.calls), 51, 100));

        assertThat(applied()).isEqualTo(upTo(100));
    }

    @Test
    void aReplicaContinuesAChainFromItsSnapshot() {
        Node replica = Objects.requireNonNull(cluster.nodes.nodes.get(3));
        var outcomes = pipeline(caller, 1, 50);
        replica.loop.wantSnapshot();
        outcomes.addAll(pipeline(caller, 51, 100));
        awaitApplied(outcomes);
        cluster.nodes.kill(replica);
        Node restarted = cluster.nodes.start(3);
        cluster.pass(200);

        assertThat(restarted.adder.added).doesNotContain(1L).contains(100L);
        assertThat(restarted.adder.sum()).isEqualTo(leader.adder.sum());
    }
}
