package io.balsa.internal.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.api.ClusterOutcome;
import io.balsa.api.Member;
import io.balsa.api.Membership;
import io.balsa.api.MembershipChange;
import io.balsa.api.Outcome;
import io.balsa.api.RoleName;
import io.balsa.internal.runtime.TurnedCluster.Node;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Members join, move and leave while the cluster serves; leadership moves on request. */
@Timeout(60)
class MembershipTest {
    private static final Duration PATIENCE = Duration.ofMinutes(10);

    private final TurnedCluster cluster = new TurnedCluster(3);

    private MembershipChange change(Node asked) {
        return MembershipChange.from(
                done(cluster.outcome(asked.cluster.members(PATIENCE))).index());
    }

    private static ClusterOutcome.Done done(ClusterOutcome outcome) {
        assertThat(outcome).isInstanceOf(ClusterOutcome.Done.class);
        return (ClusterOutcome.Done) outcome;
    }

    private List<Integer> change(Node asked, MembershipChange change) {
        ClusterOutcome.Done done = done(cluster.outcome(asked.cluster.change(change, PATIENCE)));
        return done.membership().all().stream().map(Member::id).toList();
    }

    private void add(int times) {
        for (int i = 0; i < times; i++) {
            assertThat(cluster.outcome(anyMember().add(1)).isApplied()).isTrue();
        }
    }

    private Node anyMember() {
        return cluster.nodes.values().iterator().next();
    }

    private void untilSum(Node node, long sum) {
        cluster.until("the sum", () -> node.adder.sum() == sum);
    }

    @Test
    void anEmptyNodeJoinsAndVotes() {
        add(10);
        Node joiner = cluster.join(4);
        assertThat(change(cluster.follower(), change(cluster.leader()).put(TurnedCluster.member(4))))
                .containsExactly(1, 2, 3, 4);
        untilSum(joiner, 10);
        cluster.kill(cluster.leader());
        add(10);
        untilSum(joiner, 20);
    }

    @Test
    void anEmptyNodeWaitsUntilTheClusterHasIt() {
        Node joiner = cluster.join(4);
        cluster.leader();
        cluster.turns(2000);
        assertThat(joiner.loop.raft().term()).isZero();
        assertThat(joiner.loop.raft().lastIndex()).isZero();
    }

    @Test
    void aNewMemberGetsASnapshotWhereTheLogIsGone() {
        cluster.keepSnapshots(TestConfigs.snapshots(4096));
        restartAll();
        add(400);
        assertThat(cluster.leader().loop.raft().firstIndex()).isGreaterThan(1);
        Node joiner = cluster.join(4);
        change(cluster.leader(), change(cluster.leader()).put(TurnedCluster.member(4)));
        untilSum(joiner, 400);
    }

    @Test
    void allMembersAreReplacedAtOnce() {
        add(10);
        List<Node> old = List.copyOf(cluster.nodes.values());
        MembershipChange change = change(cluster.leader()).remove(1, 2, 3);
        for (int id = 4; id <= 6; id++) {
            cluster.join(id);
            change = change.put(TurnedCluster.member(id));
        }
        assertThat(change(cluster.leader(), change)).containsExactly(4, 5, 6);
        cluster.until("the old ones to end", () -> old.stream().allMatch(node -> node.removal != null));
        add(10);
        assertThat(cluster.nodes.keySet()).containsExactly(4, 5, 6);
        untilSum(cluster.leader(), 20);
    }

    @Test
    void aMemberThatWasRemovedWhileItWasAwayLearnsIt() {
        Node away = cluster.follower();
        cluster.kill(away);
        change(cluster.leader(), change(cluster.leader()).remove(away.id));
        cluster.turns(6000);
        long term = cluster.leader().loop.raft().term();
        Node back = cluster.start(away.id);
        cluster.until("its end", () -> back.removal != null);
        assertThat(back.removal).hasMessageContaining("was removed from cluster test");
        assertThat(cluster.leader().loop.raft().term()).as("disturbed nobody").isEqualTo(term);
    }

    @Test
    void aMemberThatWasRemovedLearnsItAlsoFromThoseWhoseLogsBeginLater() {
        cluster.keepSnapshots(TestConfigs.snapshots(4096));
        Node away = cluster.follower();
        cluster.kill(away);
        restartAll();
        change(cluster.leader(), change(cluster.leader()).remove(away.id));
        add(400);
        restartAll();
        assertThat(cluster.leader().loop.raft().firstIndex()).isGreaterThan(10);
        Node back = cluster.start(away.id);
        cluster.until("its end", () -> back.removal != null);
    }

    /** All that it knows is its file. */
    @Test
    void aMemberThatWasRemovedBeforeItFirstHeardALeaderLearnsIt() {
        cluster.keepSnapshots(TestConfigs.snapshots(4096));
        Node away = anyMember();
        cluster.kill(away);
        restartAll();
        change(cluster.leader(), change(cluster.leader()).remove(away.id));
        add(400);
        restartAll();
        assertThat(cluster.leader().loop.raft().firstIndex()).isGreaterThan(10);
        Node back = cluster.start(away.id);
        assertThat(back.loop.raft().lastIndex()).isZero();
        cluster.until("its end", () -> back.removal != null);
    }

    /** The entry that made it a member never reached it. */
    @Test
    void aMemberThatWasRemovedBeforeItKnewThatItWasOneLearnsIt() {
        Node leader = cluster.leader();
        Node joiner = cluster.join(4);
        var added = leader.cluster.change(change(leader).put(TurnedCluster.member(4)), PATIENCE);
        cluster.until("a learner", () -> joiner.loop.raft().lastIndex() > 0);
        cluster.network.link(leader.id, 4).cut();
        cluster.until("its admission", () -> leader.loop.raft().membership().isJoint());
        cluster.kill(joiner);
        done(cluster.outcome(added));
        change(leader, change(leader).remove(4));
        cluster.network.link(leader.id, 4).heal();
        Node back = cluster.join(4);
        assertThat(back.loop.raft().membership().find(4)).isNull();
        cluster.until("its end", () -> back.removal != null);
    }

    /** It has the entry that removes it, and does not know that it was committed. */
    @Test
    void aLeaderThatEndedWhileItRemovedItselfLearnsHowThatCameOut() {
        cluster.keepSnapshots(TestConfigs.snapshots(4096));
        restartAll();
        Node leader = cluster.leader();
        var change = leader.cluster.change(change(leader).remove(leader.id), PATIENCE);
        cluster.until("the entry", () -> leader.loop.raft().membership().find(leader.id) == null);
        cluster.turn();
        cluster.kill(leader);
        assertThat(change).isNotDone();
        add(400);
        restartAll();
        assertThat(cluster.leader().loop.raft().firstIndex()).isGreaterThan(10);
        Node back = cluster.start(leader.id);
        assertThat(back.loop.raft().membership().find(back.id)).isNull();
        cluster.until("its end", () -> back.removal != null);
    }

    /** In turns of the loops, so without what a JVM and a shared processor add. */
    @Test
    void replacingAMemberPausesCallersNoLongerThanATransfer() {
        add(1000);
        Node caller = cluster.follower();
        int transfer = longestCallDuring(caller, caller.cluster.transfer(other(caller).id, PATIENCE));
        assertThat(transfer).isGreaterThan(longestCallDuring(caller, caller.cluster.members(PATIENCE)));

        cluster.join(4);
        MembershipChange follower = change(caller).remove(other(caller).id).put(TurnedCluster.member(4));
        assertThat(longestCallDuring(caller, caller.cluster.change(follower, PATIENCE)))
                .isLessThan(transfer);

        cluster.join(5);
        MembershipChange leader = change(caller).remove(cluster.leader().id).put(TurnedCluster.member(5));
        assertThat(longestCallDuring(caller, caller.cluster.change(leader, PATIENCE)))
                .isLessThanOrEqualTo(transfer);
    }

    private Node other(Node follower) {
        Node leader = cluster.leader();
        return cluster.nodes.values().stream()
                .filter(node -> node != follower && node != leader)
                .findFirst()
                .orElseThrow();
    }

    /** @return the most turns that a call took, of one in each turn until 100 turns after the request was done */
    private int longestCallDuring(Node caller, CompletableFuture<ClusterOutcome> request) {
        List<CompletableFuture<Outcome>> waiting = new ArrayList<>();
        int longest = 0;
        for (int after = 0; after < 100; after += request.isDone() ? 1 : 0) {
            waiting.add(caller.add(1));
            cluster.turn();
            longest = Math.max(longest, waiting.size());
            assertThat(waiting).allMatch(call -> !call.isDone() || call.join().isApplied());
            waiting.removeIf(CompletableFuture::isDone);
        }
        done(request.join());
        assertThat(waiting).hasSizeLessThan(10);
        return longest;
    }

    /** Its callers wait until then. Heartbeats would tell it too, up to an interval later. */
    @Test
    void aRemovedLeaderStepsDownAsSoonAsItsSuccessorCampaigns() {
        Node old = cluster.leader();
        long term = old.loop.raft().term();
        old.cluster.change(change(old).remove(old.id), PATIENCE);
        cluster.until(
                "another leader",
                () -> cluster.nodes.values().stream()
                        .map(node -> node.loop.raft())
                        .anyMatch(raft -> raft.term() > term && raft.role() == RoleName.LEADER));
        assertThat(old.loop.raft().role()).isEqualTo(RoleName.FOLLOWER);
    }

    /** Its snapshots are later than its removal, and nobody else is there to tell it. */
    @Test
    void aMemberThatWasRemovedKnowsItByItself() {
        cluster.keepSnapshots(TestConfigs.snapshots(1));
        restartAll();
        Node leader = cluster.leader();
        leader.cluster.change(change(leader).remove(leader.id), PATIENCE);
        cluster.until("its end", () -> {
            leader.add(1);
            return leader.removal != null;
        });
        assertThat(cluster.store(leader.id).list().getLast().index())
                .as("the older snapshot")
                .isGreaterThan(leader.loop.raft().members().configurationIndex());
        List.copyOf(cluster.nodes.values()).forEach(cluster::kill);
        Node back = cluster.start(leader.id);
        cluster.until("its end, again", () -> back.removal != null);
    }

    private void restartAll() {
        for (Node node : List.copyOf(cluster.nodes.values())) {
            cluster.kill(node);
            cluster.start(node.id);
        }
    }

    @Test
    void aMemberThatWasAwayWhileTheOthersWereReplacedFindsTheNewOnes() {
        add(10);
        Node away = cluster.follower();
        cluster.kill(away);
        for (int id = 4; id <= 5; id++) {
            cluster.join(id);
            change(cluster.leader(), change(cluster.leader()).put(TurnedCluster.member(id)));
        }
        for (int id = 1; id <= 3; id++) {
            if (id != away.id) {
                Node asked = Objects.requireNonNull(cluster.nodes.get(4));
                change(asked, change(asked).remove(id));
            }
        }
        cluster.until("the removed to end", () -> cluster.nodes.size() == 2);
        Node back = cluster.start(away.id);
        add(10);
        untilSum(back, 20);
    }

    /** Only those who leave have the joint configuration. They need the votes of the new members to send it to them. */
    @Test
    void newMembersVoteBeforeTheirLogNamesThem() {
        Node leader = cluster.leader();
        MembershipChange change = change(leader);
        for (Node node : List.copyOf(cluster.nodes.values())) {
            change = node == leader ? change : change.remove(node.id);
        }
        Node four = cluster.join(4);
        Node five = cluster.join(5);
        leader.cluster.change(change.put(TurnedCluster.member(4)).put(TurnedCluster.member(5)), PATIENCE);
        cluster.until(
                "a joint configuration", () -> leader.loop.raft().membership().isJoint());
        cluster.network.link(leader.id, four.id).cut();
        cluster.network.link(leader.id, five.id).cut();
        cluster.turn();
        cluster.kill(leader);
        cluster.until("its end", () -> isSettledMember(four) && isSettledMember(five));
        assertThat(cluster.outcome(four.add(1)).isApplied()).isTrue();
    }

    @Test
    void whoIsToldThatNoChangeIsUnderWayCanBeginOne() {
        Node leader = cluster.leader();
        int[] others = cluster.nodes.keySet().stream()
                .mapToInt(id -> id)
                .filter(id -> id != leader.id)
                .toArray();
        leader.cluster.change(change(leader).remove(others[0]), PATIENCE);
        ClusterOutcome.Done seen;
        do {
            seen = done(cluster.outcome(leader.cluster.members(PATIENCE)));
        } while (seen.membership().find(others[0]) != null);
        assertThat(change(leader, MembershipChange.from(seen.index()).remove(others[1])))
                .containsExactly(leader.id);
    }

    private static boolean isSettledMember(Node node) {
        Membership membership = node.loop.raft().membership();
        return !membership.isJoint()
                && membership.find(node.id) != null
                && membership.voters().size() == 3;
    }

    @Test
    void aChangeGoesOnWithTheNextLeader() {
        Node leader = cluster.leader();
        Node follower = cluster.follower();
        var outcome = follower.cluster.change(change(leader).put(TurnedCluster.member(4)), PATIENCE);
        cluster.until(
                "a learner", () -> !leader.loop.raft().membership().learners().isEmpty());
        assertThat(done(cluster.outcome(leader.cluster.transfer(follower.id, PATIENCE)))
                        .leaderId())
                .isEqualTo(follower.id);
        cluster.join(4);
        assertThat(done(cluster.outcome(outcome)).membership().find(4)).isNotNull();
    }

    /** Nobody listens at its new address before it is started there. */
    @Test
    void aLeaderThatMovesLosesNoOffice() {
        Node leader = cluster.leader();
        Member moved = new Member(leader.id, "elsewhere:9000", Member.DEFAULT_PRIORITY);
        ClusterOutcome.Done done =
                done(cluster.outcome(leader.cluster.change(change(leader).put(moved), PATIENCE)));
        assertThat(done.membership().find(leader.id)).isEqualTo(moved);
        assertThat(done.leaderId()).isNotEqualTo(leader.id);
        assertThat(cluster.outcome(cluster.follower().add(1)).isApplied()).isTrue();
    }
}
