package io.balsa.internal.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.api.ClusterOutcome;
import io.balsa.api.ClusterRefusal;
import io.balsa.api.MembershipChange;
import io.balsa.api.Outcome;
import io.balsa.api.Reason;
import io.balsa.api.RoleName;
import io.balsa.codec.AppendReplyDecoder;
import io.balsa.internal.core.Raft;
import io.balsa.internal.runtime.TurnedCluster.Node;
import io.balsa.internal.wire.ReceivedFrame;
import io.balsa.node.Counter;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Leadership moves on request and when a leader stops, and no command waits for an election timeout. */
@Timeout(60)
class HandOverTest {
    private static final Duration PATIENCE = Duration.ofMinutes(10);
    /** Less than a heartbeat interval. */
    private static final int SOON = 10;

    private final TurnedCluster cluster = new TurnedCluster(3);
    private final Node leader = cluster.leader();
    private final Node next = cluster.follower();
    private final Node third = cluster.nodes.values().stream()
            .filter(node -> node != leader && node != next)
            .findFirst()
            .orElseThrow();

    @Test
    void leadershipMovesWithoutAnElectionTimeout() {
        var outcome = next.cluster.transfer(next.id, PATIENCE);
        cluster.turns(50);
        assertThat(next.isLeader()).isTrue();
        assertThat(cluster.outcome(outcome))
                .isInstanceOfSatisfying(
                        ClusterOutcome.Done.class,
                        done -> assertThat(done.leaderId()).isEqualTo(next.id));
        assertThat(cluster.outcome(leader.add(1)).isApplied()).isTrue();
    }

    @Test
    void aMemberThatIsGoneDoesNotTakeOver() {
        cluster.kill(next);
        var outcome = leader.cluster.transfer(next.id, PATIENCE);
        var command = leader.add(1);
        assertThat(cluster.outcome(outcome)).isEqualTo(new ClusterOutcome.Refused(ClusterRefusal.NOT_TAKEN_OVER));
        assertThat(cluster.outcome(command).isApplied()).isTrue();
        assertThat(leader.isLeader()).isTrue();
    }

    @Test
    void aLeaderThatStopsHandsOver() {
        leader.loop.onStopping();
        cluster.until("it to be done", leader.loop::isQuiet);
        cluster.kill(leader);
        cluster.turns(20);
        assertThat(cluster.nodes.values()).as("well before an election timeout").anyMatch(Node::isLeader);
    }

    /** As when a process closes all its nodes. */
    @Test
    void nobodyWaitsForASuccessorThatIsGone() {
        for (Node node : List.of(leader, next, third)) {
            long beganNs = cluster.clock.nowNs();
            node.loop.refuseCalls();
            node.loop.onStopping();
            cluster.until("it to be done", node.loop::isQuiet);
            assertThat(cluster.clock.nowNs() - beganNs)
                    .as("half an election timeout")
                    .isLessThan(TestConfigs.raft().electionTimeoutNs() / 2);
            cluster.nodes.remove(node.id);
            node.loop.finish(true);
        }
    }

    /** All members stood still for a moment, as on one host: nobody is gone. */
    @Test
    void aLeaderWaitsForFollowersThatWereOnlySlow() {
        for (int i = 0; i < 4; i++) {
            cluster.clock.advanceNs(TestConfigs.raft().heartbeatIntervalNs());
            leader.turn();
        }
        leader.loop.refuseCalls();
        leader.loop.onStopping();
        assertThat(leader.loop.isQuiet()).isFalse();
        cluster.until("it to be done", leader.loop::isQuiet);
        assertThat(cluster.nodes.values())
                .as("a leader among the others")
                .anyMatch(node -> node != leader && node.isLeader());
    }

    @Test
    void aLeaderThatStopsTakesCallsForTheNextAndThenNoMore() {
        leader.loop.refuseCalls();
        leader.loop.onStopping();
        cluster.until("it to have stepped down", () -> !leader.isLeader());
        assertThat(leader.loop.raft().leaderId()).as("nobody leads yet").isZero();
        var command = leader.add(1);
        cluster.until("it to be done", leader.loop::isQuiet);
        assertThat(leader.isLeader()).isFalse();
        assertThat(cluster.outcome(command).isApplied()).isTrue();
        assertThat(cluster.outcome(leader.add(1))).isEqualTo(new Outcome.NotAppended(Reason.CLOSED));
    }

    @Test
    void whatAFormerLeaderRefusesGoesToTheNextOneAtOnce() {
        cluster.network.link(leader.id, third.id).hold();
        leader.loop.raft().members().transfer(next.id);
        var command = third.add(1);
        cluster.until("the next leader to be known", () -> third.loop.raft().leaderId() == next.id);
        assertThat(command).isNotDone();
        cluster.network.heal();
        cluster.turns(SOON);
        assertThat(command).isDone();
    }

    @Test
    void aLeaderThatStopsStaysForThoseWhoHaveNotHeardOfTheNext() {
        cluster.network.link(next.id, third.id).hold();
        leader.loop.onStopping();
        cluster.until("the next leader", next::isLeader);
        var command = third.add(1);
        cluster.until("it to be done", leader.loop::isQuiet);
        cluster.kill(leader);
        cluster.network.heal();
        assertThat(cluster.outcome(command).isApplied()).isTrue();
    }

    @Test
    void aLeaderThatStopsBeforeItKnowsTheOthersHandsOverOnceItDoes() {
        cluster.kill(leader);
        cluster.until("a new leader", () -> next.isLeader() || third.isLeader());
        Node brief = next.isLeader() ? next : third;
        brief.loop.onStopping();
        cluster.until("it to be done", brief.loop::isQuiet);
        assertThat(brief == next ? third.isLeader() : next.isLeader()).isTrue();
    }

    @Test
    void noCommandIsInDoubtWhenTheLeaderIsRemoved() {
        var members = cluster.outcome(next.cluster.members(PATIENCE));
        assertThat(members).isInstanceOf(ClusterOutcome.Done.class);
        var change =
                MembershipChange.from(((ClusterOutcome.Done) members).index()).remove(leader.id);
        var changed = next.cluster.change(change, PATIENCE);
        List<CompletableFuture<Outcome>> commands = new ArrayList<>();
        int[] silent = new int[1];
        cluster.until("its end", () -> {
            cluster.nodes.values().forEach(node -> commands.add(node.add(1)));
            if (isLeadingOthers() && silent[0]++ == 0) {
                // For a while only the successor acknowledges commands.
                cluster.network.link(third.id, leader.id).dropWhere(HandOverTest::isAppendReply);
            } else if (silent[0] > 0 && silent[0]++ == SOON) {
                cluster.network.link(third.id, leader.id).dropWhere(null);
            }
            return leader.removal != null;
        });
        assertThat(cluster.outcome(changed)).isInstanceOf(ClusterOutcome.Done.class);
        cluster.until("all outcomes", () -> commands.stream().allMatch(CompletableFuture::isDone));
        assertThat(commands).noneMatch(command -> command.join() instanceof Outcome.Unknown);
        long applied =
                commands.stream().filter(command -> command.join().isApplied()).count();
        cluster.until("the sum", () -> next.adder.sum() == applied);
    }

    /** The configuration that lacks the leader is committed. */
    private boolean isLeadingOthers() {
        Raft raft = leader.loop.raft();
        return leader.isLeader()
                && raft.membership().find(leader.id) == null
                && raft.members().configurationIndex() <= raft.commitIndex();
    }

    private static boolean isAppendReply(UnsafeBuffer frame) {
        ReceivedFrame received = new ReceivedFrame();
        return received.wrap(frame, 0, frame.capacity()) && received.template() == AppendReplyDecoder.TEMPLATE_ID;
    }

    @Test
    void twoMembersThatStopTogetherHandOverToTheThird() {
        // The leader prefers the longer log, so it asks the member that stops first.
        cluster.network.link(leader.id, third.id).hold();
        cluster.outcome(leader.add(1));
        long term = leader.loop.raft().term();
        leader.loop.onStopping();
        next.loop.onStopping();
        cluster.network.heal();

        cluster.turns(150);

        assertThat(next.count(Counter.LEADERSHIPS)).isZero();
        assertThat(third.isLeader()).as("within an election timeout").isTrue();
        assertThat(third.loop.raft().term()).isEqualTo(term + 1);
    }

    @Test
    void membersThatAllStopElectNobody() {
        long term = leader.loop.raft().term();
        cluster.nodes.values().forEach(node -> node.loop.onStopping());

        cluster.turns(1000);

        assertThat(cluster.nodes.values()).allMatch(node -> node.loop.raft().term() == term && node.loop.isQuiet());
    }

    @Test
    void aCandidateThatIsStoppedAndWinsHandsOver() {
        leader.loop.raft().members().transfer(next.id);
        cluster.until("its campaign", () -> next.loop.raft().role() == RoleName.CANDIDATE);
        next.loop.onStopping();

        cluster.turns(100);

        assertThat(next.count(Counter.LEADERSHIPS)).isOne();
        assertThat(leader.isLeader() || third.isLeader()).isTrue();
    }

    @Test
    void aRefusedTransferDoesNotChangeTheOutcomeOfTheOneInProgress() {
        var first = leader.cluster.transfer(next.id, PATIENCE);
        var second = leader.cluster.transfer(third.id, PATIENCE);

        assertThat(cluster.outcome(second)).isEqualTo(new ClusterOutcome.Refused(ClusterRefusal.TRANSFER_UNDER_WAY));
        assertThat(cluster.outcome(first).isDone()).isTrue();
    }
}
