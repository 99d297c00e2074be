package io.balsa.internal.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.api.ClusterOutcome;
import io.balsa.api.ClusterRefusal;
import io.balsa.api.Member;
import io.balsa.api.Membership;
import io.balsa.api.MembershipChange;
import io.balsa.internal.runtime.TurnedCluster.Node;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** A learner gets the log and is in no majority, until somebody promotes it. */
class LearnersTest {
    private static final Duration PATIENCE = Duration.ofHours(1);
    private static final Member FOUR = TurnedCluster.member(4);
    private static final int LONG = 3000;

    private final TurnedCluster cluster = new TurnedCluster(3);

    @BeforeEach
    void start() {
        cluster.keepSnapshots(TestConfigs.snapshots(4096));
        cluster.keepNotes();
        cluster.turns(LONG);
    }

    private ClusterOutcome ask(UnaryOperator<MembershipChange> change) {
        Node leader = cluster.leader();
        MembershipChange from =
                MembershipChange.from(leader.loop.raft().members().configurationIndex());
        CompletableFuture<ClusterOutcome> outcome = leader.cluster.change(change.apply(from), PATIENCE);
        while (!outcome.isDone()) {
            cluster.turn();
        }
        return outcome.join();
    }

    private Membership change(UnaryOperator<MembershipChange> change) {
        ClusterOutcome outcome = ask(change);
        assertThat(outcome).isInstanceOf(ClusterOutcome.Done.class);
        return ((ClusterOutcome.Done) outcome).membership();
    }

    private void assertRefused(ClusterRefusal why, UnaryOperator<MembershipChange> change) {
        assertThat(ask(change)).isEqualTo(new ClusterOutcome.Refused(why));
    }

    private Node addLearner() {
        Node learner = cluster.join(4);
        assertThat(change(change -> change.putLearner(FOUR)).learners()).containsExactly(FOUR);
        return learner;
    }

    private void add(int times) {
        for (int i = 0; i < times; i++) {
            assertThat(cluster.outcome(cluster.leader().add(1)).isApplied()).isTrue();
        }
    }

    private Node restart(Node learner) {
        return cluster.start(learner.id, new Membership(List.of(), List.of(), List.of(FOUR)));
    }

    @Test
    void aLearnerStaysOneThroughOtherLeadersChangesAndSnapshots() {
        Node learner = addLearner();
        cluster.kill(learner);
        int leader = cluster.leader().id;
        cluster.kill(cluster.leader());
        cluster.join(5);
        assertThat(change(change -> change.remove(leader).put(TurnedCluster.member(5)))
                        .learners())
                .containsExactly(FOUR);
        add(400);
        Node again = restart(learner);
        cluster.until("the sum", () -> again.adder.sum() == 400);
        cluster.turns(LONG);
        assertThat(again.removal).isNull();
        assertThat(again.loop.raft().firstIndex()).isGreaterThan(1);
        assertThat(again.loop.raft().membership().learners()).containsExactly(FOUR);
        assertThat(cluster.outcome(again.add(1)).isApplied()).isTrue();
        Member lastResort = new Member(4, FOUR.address(), 0);
        assertThat(change(change -> change.put(lastResort)).learners()).containsExactly(lastResort);
    }

    @Test
    void aLearnerIsInNoMajorityAndNeverLeads() {
        Node learner = addLearner();
        Node leader = cluster.leader();
        assertThat(cluster.outcome(leader.cluster.transfer(4, PATIENCE)))
                .isEqualTo(new ClusterOutcome.Refused(ClusterRefusal.NO_SUCCESSOR));
        long committed = leader.loop.raft().commitIndex();
        List.copyOf(cluster.nodes.values()).stream()
                .filter(node -> node != leader && node != learner)
                .forEach(cluster::kill);
        var unused = leader.add(1);
        cluster.turns(LONG);
        assertThat(learner.loop.raft().lastIndex()).isGreaterThan(committed);
        assertThat(leader.loop.raft().commitIndex()).isEqualTo(committed);
        assertThat(cluster.nodes.values()).noneMatch(Node::isLeader);
    }

    @Test
    void aPromotedLearnerVotes() {
        Node learner = addLearner();
        Membership promoted = change(change -> change.promote(4));
        assertThat(promoted.voters()).hasSize(4);
        assertThat(promoted.learners()).isEmpty();
        cluster.kill(cluster.leader());
        add(1);
        cluster.until("the sum", () -> learner.adder.sum() == 1);
    }

    @Test
    void aLearnerThatHasEndedIsNotPromotedAlthoughItHasTheWholeLog() {
        Node learner = addLearner();
        cluster.turns(100);
        cluster.kill(learner);
        cluster.turns(10);
        assertRefused(ClusterRefusal.SILENT_MEMBER, change -> change.promote(4));
        assertThat(cluster.leader().loop.raft().membership().learners()).containsExactly(FOUR);
    }

    @Test
    void aRemovedLearnerEndsAndItsIdIsTaken() {
        Node learner = addLearner();
        assertThat(change(change -> change.remove(4)).all()).hasSize(3);
        cluster.turns(100);
        assertThat(learner.removal).isNotNull();
        assertRefused(ClusterRefusal.ID_TAKEN, change -> change.putLearner(FOUR));
    }

    @Test
    void aLearnerThatWasAwayLearnsOfItsRemoval() {
        Node learner = addLearner();
        cluster.turns(100);
        cluster.kill(learner);
        change(change -> change.remove(4));
        add(400);
        cluster.turns(LONG);
        Node again = restart(learner);
        cluster.until("its end", () -> again.removal != null);
    }

    @Test
    void aLearnerThatLostItsDataIsReadmittedAsALearner() {
        Node learner = addLearner();
        add(3);
        cluster.kill(learner);
        cluster.empty(4);
        Node again = restart(learner);
        ClusterOutcome outcome = cluster.outcome(cluster.leader().cluster.readmit(4, PATIENCE));
        assertThat(((ClusterOutcome.Done) outcome).membership().learners()).containsExactly(FOUR);
        assertThat(again.adder.sum()).isEqualTo(3);
    }

    @Test
    void whatCannotBeIsRefused() {
        addLearner();
        assertRefused(ClusterRefusal.UNKNOWN_MEMBER, change -> change.promote(9));
        assertRefused(ClusterRefusal.VOTES_ALREADY, change -> change.promote(1));
        assertRefused(ClusterRefusal.VOTES_ALREADY, change -> change.putLearner(TurnedCluster.member(1)));
        assertRefused(ClusterRefusal.NO_VOTER, change -> change.remove(1, 2, 3));
        assertRefused(ClusterRefusal.ADDRESS_TAKEN, change -> change.put(new Member(5, FOUR.address(), 1)));
    }
}
