package io.balsa.internal.runtime;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import io.balsa.api.ClusterOutcome;
import io.balsa.api.ClusterRefusal;
import io.balsa.api.Member;
import io.balsa.api.Membership;
import io.balsa.api.MembershipChange;
import io.balsa.api.Outcome;
import io.balsa.internal.membership.Quorum;
import io.balsa.internal.runtime.TurnedCluster.Node;
import io.balsa.node.Counter;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.Test;

/** Rule 86: voters become learners, alone or in a switch of sites. */
class DemotionTest {
    private static final Duration PATIENCE = Duration.ofHours(1);
    private static final UnaryOperator<MembershipChange> THERE =
            change -> change.promote(4, 5, 6).demote(1, 2, 3);
    private static final UnaryOperator<MembershipChange> BACK =
            change -> change.promote(1, 2, 3).demote(4, 5, 6);

    private TurnedCluster cluster = clusterOf(3);

    private static TurnedCluster clusterOf(int size) {
        TurnedCluster made = new TurnedCluster(size);
        made.keepNotes();
        made.leader();
        return made;
    }

    private CompletableFuture<ClusterOutcome> begin(UnaryOperator<MembershipChange> change) {
        Node leader = cluster.leader();
        long index = leader.loop.raft().members().configurationIndex();
        return leader.cluster.change(change.apply(MembershipChange.from(index)), PATIENCE);
    }

    private ClusterOutcome ask(UnaryOperator<MembershipChange> change) {
        CompletableFuture<ClusterOutcome> outcome = begin(change);
        while (!outcome.isDone()) {
            cluster.turn();
        }
        return outcome.join();
    }

    private void change(UnaryOperator<MembershipChange> change) {
        assertThat(ask(change)).isInstanceOf(ClusterOutcome.Done.class);
    }

    private void assertRefused(ClusterRefusal why, UnaryOperator<MembershipChange> change) {
        Membership before = cluster.leader().loop.raft().membership();
        assertThat(ask(change)).isEqualTo(new ClusterOutcome.Refused(why));
        assertThat(cluster.leader().loop.raft().membership()).isEqualTo(before);
    }

    private void addStandbySite() {
        for (int id : List.of(4, 5, 6)) {
            cluster.join(id);
            change(change -> change.putLearner(TurnedCluster.member(id)));
        }
    }

    private Node node(int id) {
        return Objects.requireNonNull(cluster.nodes.get(id));
    }

    private void awaitRoles(List<Integer> voters, List<Integer> learners) {
        Membership wanted = new Membership(members(voters), List.of(), members(learners));
        cluster.until(
                "the new roles",
                () -> cluster.nodes.values().stream()
                        .allMatch(node -> node.loop.raft().membership().equals(wanted)
                                && voters.contains(node.loop.raft().leaderId())));
        assertThat(cluster.nodes.values()).allMatch(node -> node.removal == null);
    }

    private static List<Member> members(List<Integer> ids) {
        return ids.stream().map(TurnedCluster::member).toList();
    }

    @Test
    void sitesAreSwitchedThereAndBackWhileEveryCommandIsAppliedOnce() {
        addStandbySite();
        List.copyOf(cluster.nodes.values()).forEach(cluster::openSession);
        List<CompletableFuture<Outcome>> calls = new ArrayList<>();
        for (UnaryOperator<MembershipChange> change : List.of(THERE, BACK, THERE, BACK)) {
            long term = cluster.leader().loop.raft().term();
            CompletableFuture<ClusterOutcome> outcome = begin(change);
            for (int i = 0; i < 150; i++) {
                calls.add(node(1 + i % 6).add(1));
                cluster.turn();
            }
            assertThat(outcome).isCompletedWithValueMatching(ClusterOutcome::isDone);
            assertThat(cluster.leader().loop.raft().term()).as("one handover").isEqualTo(term + 1);
        }

        awaitRoles(List.of(1, 2, 3), List.of(4, 5, 6));
        assertThat(calls).allMatch(call -> cluster.outcome(call).isApplied());
        cluster.until(
                "the sum", () -> cluster.nodes.values().stream().allMatch(node -> node.adder.sum() == calls.size()));
        assertThat(cluster.nodes.values()).allMatch(node -> node.loop.counters().get(Counter.SNAPSHOTS_INSTALLED) == 0);
    }

    @Test
    void theNewSiteNeedsTheOldOneNoMoreAndTheOldOneCannotLead() {
        addStandbySite();
        change(THERE);
        awaitRoles(List.of(4, 5, 6), List.of(1, 2, 3));

        List.of(1, 2, 3).forEach(id -> cluster.kill(node(id)));
        cluster.kill(cluster.leader());
        assertThat(cluster.outcome(cluster.leader().add(1)).isApplied()).isTrue();

        List.copyOf(cluster.nodes.values()).forEach(cluster::kill);
        List.of(1, 2, 3).forEach(cluster::start);
        cluster.turns(5_000);
        assertThat(cluster.nodes.values()).noneMatch(Node::isLeader).allMatch(node -> node.removal == null);
    }

    @Test
    void theNextLeaderCompletesASwitch() {
        addStandbySite();
        Node leader = cluster.leader();
        var unused = begin(THERE);
        cluster.until(
                "the joint configuration",
                () -> node(4).loop.raft().membership().isJoint());
        Membership joint = node(4).loop.raft().membership();
        assertThat(joint.learners()).isEqualTo(joint.outgoing());
        assertThat(Quorum.nonVoters(joint)).isEmpty();

        cluster.kill(leader);

        awaitRoles(List.of(4, 5, 6), List.of(1, 2, 3));
        cluster.start(leader.id);
        awaitRoles(List.of(4, 5, 6), List.of(1, 2, 3));
    }

    /** The other voter needs its vote, and does not get it with a shorter log. */
    @Test
    void aDemotedLeaderThatAloneHasTheLastEntryCampaigns() {
        cluster = clusterOf(2);
        Node leader = cluster.leader();
        int other = 3 - leader.id;
        var unused = begin(change -> change.demote(leader.id));
        cluster.until(
                "the joint configuration",
                () -> node(other).loop.raft().membership().isJoint());
        cluster.network.link(leader.id, other).cut();
        cluster.until("the last entry", () -> !leader.loop.raft().membership().isJoint());
        cluster.until("its end as leader", () -> !leader.isLeader());
        assertThat(node(other).loop.raft().membership().isJoint()).isTrue();

        cluster.network.link(leader.id, other).heal();

        awaitRoles(List.of(other), List.of(leader.id));
    }

    @Test
    void aVoterThatIsDownIsDemotedAndReturnsAsALearner() {
        Node away = cluster.follower();
        cluster.kill(away);
        change(change -> change.demote(away.id));
        change(change -> change.demote(away.id));

        cluster.start(away.id);

        awaitRoles(List.of(1, 2, 3).stream().filter(id -> id != away.id).toList(), List.of(away.id));
    }

    @Test
    void aSwitchToALearnerThatIsDownChangesNothing() {
        addStandbySite();
        cluster.kill(node(6));
        cluster.turns(10);

        assertRefused(ClusterRefusal.SILENT_MEMBER, THERE);
    }

    @Test
    void whatCannotBeIsRefused() {
        assertRefused(ClusterRefusal.NO_VOTER, change -> change.demote(1, 2, 3));
        assertRefused(ClusterRefusal.UNKNOWN_MEMBER, change -> change.demote(9));
        assertThatIllegalArgumentException()
                .isThrownBy(() -> MembershipChange.from(1).demote(2).promote(2));

        cluster.kill(cluster.follower());
        assertRefused(ClusterRefusal.NO_MAJORITY, change -> change.demote(cluster.leader().id));
    }

    @Test
    void aDemotedVoterDoesNotReportItsTimeAsAVoterAsLag() {
        addStandbySite();
        StandbyLag lag = node(4).loop.measureStandbyLag();
        cluster.turns(1_000);
        assertThat(lag.read().isEstimate()).isFalse();
        change(change -> change.promote(4));
        cluster.turns(5_000);
        assertThat(cluster.outcome(cluster.leader().add(1)).isApplied()).isTrue();

        var unused = begin(change -> change.demote(4));
        cluster.until("the demotion", () -> lag.read().isLearner());

        assertThat(lag.read().ms()).isLessThan(1_000);
    }
}
