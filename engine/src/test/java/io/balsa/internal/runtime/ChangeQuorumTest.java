package io.balsa.internal.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.api.ClusterOutcome;
import io.balsa.api.ClusterRefusal;
import io.balsa.api.Member;
import io.balsa.api.MembershipChange;
import io.balsa.internal.runtime.TurnedCluster.Node;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Rule 32: a change that the answering members could not commit is refused, and leaves nothing in the log. */
class ChangeQuorumTest {
    private static final Duration TIMEOUT = Duration.ofMinutes(10);

    private final TurnedCluster cluster = new TurnedCluster(3);
    private final Node leader = cluster.leader();
    private final List<Node> followers =
            cluster.nodes.values().stream().filter(node -> node != leader).toList();
    private final Node second = followers.get(0);
    private final Node third = followers.get(1);

    private static MembershipChange change(Node node) {
        return MembershipChange.from(node.loop.raft().members().configurationIndex());
    }

    private static Member moved(Node node) {
        return new Member(node.id, "elsewhere:" + node.id, Member.DEFAULT_PRIORITY);
    }

    private void assertRefused(Node asked, CompletableFuture<ClusterOutcome> request) {
        long before = asked.loop.raft().members().configurationIndex();
        assertThat(cluster.outcome(request)).isEqualTo(new ClusterOutcome.Refused(ClusterRefusal.NO_MAJORITY));
        assertThat(asked.loop.raft().members().configurationIndex()).isEqualTo(before);
    }

    private void assertRefused(MembershipChange change) {
        assertRefused(leader, leader.cluster.change(change, TIMEOUT));
        assertThat(cluster.outcome(leader.add(1)).isApplied()).isTrue();
    }

    private void assertDone(MembershipChange change) {
        assertThat(cluster.outcome(leader.cluster.change(change, TIMEOUT))).isInstanceOf(ClusterOutcome.Done.class);
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1000})
    void aMoveIsRefusedWhileAnotherMemberIsDown(int downMs) {
        cluster.kill(third);
        cluster.turns(downMs);
        assertRefused(change(leader).put(moved(second)));
    }

    @Test
    void aLeaderDoesNotMoveWhileAnotherMemberIsDown() {
        cluster.kill(third);
        cluster.turns(1000);
        assertRefused(change(leader).put(moved(leader)));
    }

    @Test
    void twoOfThreeDoNotMoveAtOnce() {
        assertRefused(change(leader).put(moved(second)).put(moved(third)));
        assertRefused(change(leader).put(moved(leader)).put(moved(third)));
    }

    @Test
    void newMembersDoNotMakeUpForTheOldHalf() {
        cluster.kill(third);
        cluster.join(4);
        cluster.join(5);
        assertRefused(
                change(leader).put(moved(second)).put(TurnedCluster.member(4)).put(TurnedCluster.member(5)));
    }

    @Test
    void aRemovalIsRefusedRightAfterAnotherMemberStopped() {
        cluster.kill(third);
        assertRefused(change(leader).remove(second.id));
    }

    @Test
    void aNewLeaderDoesNotCountMembersThatItNeverHeard() {
        cluster.kill(leader);
        Node next = cluster.leader();
        assertRefused(next, next.cluster.change(change(next).remove(cluster.follower().id), TIMEOUT));
    }

    @Test
    void aReadmissionIsRefusedRightAfterAnotherMemberStopped() {
        cluster.kill(third);
        assertRefused(leader, leader.cluster.readmit(second.id, TIMEOUT));
    }

    @Test
    void aPromotionIsCheckedTogetherWithTheRestOfItsChange() {
        Node learner = cluster.join(4);
        assertDone(change(leader).putLearner(TurnedCluster.member(4)));
        cluster.kill(third);
        assertRefused(change(leader).promote(learner.id).put(moved(second)));
        assertDone(change(leader).promote(learner.id));
    }

    @Test
    void aMemberThatStopsWhileTheNewOneCatchesUpIsNoticed() {
        var request = leader.cluster.change(
                change(leader)
                        .remove(second.id)
                        .put(moved(leader))
                        .put(TurnedCluster.member(4))
                        .put(TurnedCluster.member(5))
                        .put(TurnedCluster.member(6)),
                TIMEOUT);
        cluster.turns(50);
        cluster.join(4);
        cluster.join(5);
        cluster.join(6);
        cluster.kill(third);
        assertRefused(leader, request);
    }

    @Test
    void theMemberThatIsDownCanBeMovedReplacedAndGivenAPriority() {
        cluster.kill(third);
        assertDone(change(leader).put(moved(third)));
        assertDone(change(leader)
                .put(new Member(second.id, TurnedCluster.member(second.id).address(), 0)));
        cluster.join(4);
        assertDone(change(leader).remove(third.id).put(TurnedCluster.member(4)));
    }

    @Test
    void aSoleVoterMoves() {
        assertDone(change(leader).remove(second.id, third.id));
        assertDone(change(leader).put(moved(leader)));
    }
}
