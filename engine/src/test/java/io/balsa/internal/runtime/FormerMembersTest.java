package io.balsa.internal.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.api.ClusterOutcome;
import io.balsa.api.ClusterRefusal;
import io.balsa.api.MembershipChange;
import io.balsa.internal.runtime.TurnedCluster.Node;
import io.balsa.testing.MemoryNetwork;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/**
 * The id of a member that was removed is never given to another, however much log was purged since. Its data directory may still be there: if
 * it ran again, two nodes would vote as one.
 */
@Timeout(60)
class FormerMembersTest {
    private static final Duration PATIENCE = Duration.ofMinutes(10);

    private final TurnedCluster cluster = new TurnedCluster(3);

    @BeforeEach
    void keepEverything() {
        cluster.keepSnapshots(TestConfigs.snapshots(4096));
        cluster.keepNotes();
    }

    private ClusterOutcome change(UnaryOperator<MembershipChange> what) {
        Node asked = cluster.leader();
        ClusterOutcome.Done now = (ClusterOutcome.Done) cluster.outcome(asked.cluster.members(PATIENCE));
        return cluster.outcome(asked.cluster.change(what.apply(MembershipChange.from(now.index())), PATIENCE));
    }

    private void remove(int id) {
        Node node = cluster.nodes.get(id);
        if (node != null) {
            cluster.kill(node);
        }
        assertThat(change(change -> change.remove(id)).isDone()).isTrue();
    }

    private void add(int id) {
        cluster.join(id);
        assertThat(change(change -> change.put(TurnedCluster.member(id))).isDone())
                .isTrue();
    }

    private void assertTaken(int id) {
        cluster.join(id);
        assertThat(change(change -> change.put(TurnedCluster.member(id))))
                .isEqualTo(new ClusterOutcome.Refused(ClusterRefusal.ID_TAKEN));
    }

    private void lead(int id) {
        if (cluster.leader().id != id) {
            cluster.outcome(cluster.leader().cluster.transfer(id, PATIENCE));
        }
        assertThat(cluster.leader().id).isEqualTo(id);
    }

    /** The log of every node begins after the latest change of members. */
    private void purge() {
        long change = cluster.leader().loop.raft().members().configurationIndex();
        for (int i = 0; i < 400; i++) {
            assertThat(cluster.outcome(cluster.leader().add(1)).isApplied()).isTrue();
        }
        for (Node node : List.copyOf(cluster.nodes.values())) {
            cluster.kill(node);
            cluster.start(node.id);
        }
        cluster.leader();
        assertThat(cluster.nodes.values())
                .allSatisfy(node -> assertThat(node.loop.raft().firstIndex()).isGreaterThan(change));
    }

    @Test
    void anIdStaysTakenWhenTheLogForgotIt() {
        remove(3);
        purge();
        assertTaken(3);
    }

    /**
     * It never heard of the one that was removed. If it took a new node of that id, both could commit an entry that 2, with the old directory of
     * that id, knows nothing of when these two elect a leader.
     */
    @Test
    void whoBecameAMemberLaterKnowsIt() {
        remove(3);
        add(4);
        remove(1);
        purge();
        cluster.takeDirectory(3);
        lead(4);
        assertTaken(3);
    }

    /** What members tell each other of it beside the log may be lost, or come too late. The log and its snapshots say it, too. */
    @Test
    void whoWasToldNothingKnowsItFromTheSnapshot() {
        remove(3);
        purge();
        loseWordOfTakenIds(4);
        add(4);
        remove(1);
        purge();
        cluster.takeDirectory(3);
        lead(4);
        assertTaken(3);
    }

    private void loseWordOfTakenIds(int to) {
        for (int from = 1; from <= 3; from++) {
            cluster.network
                    .link(from, to)
                    .dropWhere(frame -> frame.getStringWithoutLengthAscii(0, frame.capacity())
                            .contains("gone:1"));
        }
    }

    /** After its start it does not know that its admission was committed, and the others' logs do not name it. */
    @Test
    void whoWasRemovedWhileItWasAwayEnds() {
        add(5);
        remove(5);
        purge();
        Node back = cluster.join(5);
        cluster.until("its end", () -> back.removal != null);
    }

    @Test
    void aFileThatNamesANewNodeDoesNotTakeItsId() {
        cluster.leader();
        Node waiting = cluster.start(4, MemoryNetwork.membership(4));
        cluster.turns(5_000);
        cluster.kill(waiting);
        add(4);
    }

    @Test
    void whoWasAwayMeanwhileLearnsIt() {
        add(4);
        Node away = Objects.requireNonNull(cluster.nodes.get(2));
        cluster.kill(away);
        add(5);
        remove(5);
        purge();
        cluster.start(2);
        cluster.leader();
        purge();
        lead(2);
        assertTaken(5);
    }
}
