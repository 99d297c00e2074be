package io.balsa.internal.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.api.ClusterOutcome;
import io.balsa.api.ClusterRefusal;
import io.balsa.api.MembershipChange;
import io.balsa.api.Reason;
import io.balsa.internal.membership.Generations;
import io.balsa.internal.runtime.TurnedCluster.Node;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/** Rule 28: a member that lost its data begins a new life, and nothing of the old one counts beside it. */
class ReadmissionTest {
    private static final Duration PATIENCE = Duration.ofHours(1);
    private static final int LONG = 3000;

    private TurnedCluster cluster = start(3);

    private static TurnedCluster start(int size) {
        TurnedCluster started = new TurnedCluster(size);
        started.keepSnapshots(TestConfigs.snapshots(4096));
        started.keepNotes();
        started.turns(LONG);
        return started;
    }

    private Node node(int id) {
        return Objects.requireNonNull(cluster.nodes.get(id));
    }

    private Node leading() {
        cluster.until("a leader", () -> cluster.nodes.values().stream().anyMatch(Node::isLeader));
        return cluster.nodes.values().stream()
                .filter(Node::isLeader)
                .findFirst()
                .orElseThrow();
    }

    private List<Integer> followers() {
        int leader = leading().id;
        return cluster.nodes.keySet().stream().filter(id -> id != leader).toList();
    }

    private void add(int times) {
        for (int i = 0; i < times; i++) {
            assertThat(cluster.outcome(leading().add(1)).isApplied()).isTrue();
        }
    }

    /** @return what puts the old directory back */
    private Runnable wipe(int id) {
        cluster.kill(node(id));
        Runnable back = cluster.takeDirectory(id);
        cluster.empty(id);
        cluster.start(id);
        cluster.turns(LONG);
        assertThat(mayVote(id)).isFalse();
        return back;
    }

    private ClusterOutcome readmit(int id) {
        CompletableFuture<ClusterOutcome> outcome = leading().cluster.readmit(id, PATIENCE);
        while (!outcome.isDone()) {
            cluster.turn();
        }
        return outcome.join();
    }

    private boolean mayVote(int id) {
        return node(id).loop.raft().candidacy().mayVote();
    }

    private int generation(int id) {
        return node(id).loop.raft().envelope().own().generation();
    }

    private void restart(int id) {
        cluster.kill(node(id));
        cluster.start(id);
    }

    private void assertNobodyLeads() {
        for (int turn = 0; turn < LONG; turn++) {
            cluster.turn();
            assertThat(cluster.nodes.values().stream().anyMatch(Node::isLeader)).isFalse();
        }
    }

    @Test
    void anEmptyNodeGetsASnapshotAndVotesAlsoAfterARestart() {
        add(400);
        int lost = followers().getFirst();
        wipe(lost);
        assertThat(readmit(lost).isDone()).isTrue();
        assertThat(node(lost).loop.raft().firstIndex()).isGreaterThan(1);
        restart(lost);
        cluster.kill(leading());
        add(1);
        cluster.until("the sum", () -> node(lost).adder.sum() == 401);
    }

    @Test
    void theOldDirectoryIsNotHeardAndAnotherReadmissionTakesItIn() {
        add(5);
        int lost = followers().getFirst();
        Runnable oldDirectory = wipe(lost);
        assertThat(readmit(lost).isDone()).isTrue();
        add(5);
        int leader = leading().id;
        cluster.kill(node(leader));
        cluster.kill(node(lost));
        oldDirectory.run();
        cluster.start(lost);
        assertNobodyLeads();
        cluster.start(leader);
        cluster.turns(LONG);
        assertThat(readmit(lost).isDone()).isTrue();
        assertThat(generation(lost)).isEqualTo(2);
        cluster.kill(leading());
        add(1);
        cluster.until("the sum", () -> node(lost).adder.sum() == 11);
    }

    @Test
    void whoWasDownListensToTheNewLife() {
        cluster = start(5);
        int lost = followers().getFirst();
        int away = followers().getLast();
        cluster.kill(node(away));
        wipe(lost);
        assertThat(readmit(lost).isDone()).isTrue();
        assertThat(cluster.outcome(leading().cluster.transfer(lost, PATIENCE)).isDone())
                .isTrue();
        add(3);
        cluster.start(away);
        cluster.until("the sum", () -> node(away).adder.sum() == 3);
        assertThat(leading().id).isEqualTo(lost);
        assertThat(mayVote(lost)).isTrue();
    }

    /** The old life is the only one that this member ever heard. */
    @Test
    void whoKnowsOfItFromASnapshotAloneDoesNotListenToTheOldLife() {
        cluster = start(5);
        int lost = followers().getFirst();
        int away = followers().getLast();
        cluster.kill(node(away));
        Runnable oldDirectory = wipe(lost);
        assertThat(readmit(lost).isDone()).isTrue();
        cluster.kill(node(lost));
        add(400);
        cluster.start(away);
        cluster.until("the sum", () -> node(away).adder.sum() == 400);
        List.copyOf(cluster.nodes.values()).forEach(cluster::kill);
        oldDirectory.run();
        cluster.start(away);
        cluster.start(lost);
        cluster.turns(LONG);
        assertThat(node(away).loop.status().members()).noneMatch(member -> member.nodeId() == lost && member.answers());
    }

    @Test
    void theNewLifeElectsNobodyBeforeItHasTheLog() {
        add(400);
        int lost = followers().getFirst();
        Node leader = leading();
        wipe(lost);
        var unused = leader.cluster.readmit(lost, PATIENCE);
        cluster.until("the new generation", () -> generation(lost) == 1);
        assertThat(node(lost).loop.raft().term()).isEqualTo(leader.loop.raft().term());
        cluster.kill(leader);
        restart(lost);
        assertNobodyLeads();
        cluster.start(leader.id);
        cluster.until("its vote", () -> mayVote(lost));
        assertThat(generation(lost)).isOne();
    }

    @Test
    void anotherProcessDoesNotGetTheGenerationOfTheOneThatAnswered() {
        int lost = followers().getFirst();
        Node leader = leading();
        wipe(lost);
        CompletableFuture<ClusterOutcome> outcome = leader.cluster.readmit(lost, PATIENCE);
        cluster.until("the configuration", () -> leader.loop.raft().members().generationOf(lost) == 1);
        wipe(lost);
        while (!outcome.isDone()) {
            cluster.turn();
        }
        assertThat(outcome.join()).isEqualTo(new ClusterOutcome.Unknown(Reason.DEADLINE));
        assertThat(generation(lost)).isZero();
        assertThat(readmit(lost).isDone()).isTrue();
        assertThat(generation(lost)).isEqualTo(2);
    }

    @Test
    void whatCannotBeIsRefusedAndChangesNothing() {
        int lost = followers().getFirst();
        int other = followers().getLast();
        assertThat(readmit(9)).isEqualTo(new ClusterOutcome.Refused(ClusterRefusal.UNKNOWN_MEMBER));
        assertThat(readmit(leading().id).isDone()).isTrue();
        cluster.kill(node(lost));
        cluster.turns(LONG);
        assertThat(readmit(other)).isEqualTo(new ClusterOutcome.Refused(ClusterRefusal.NO_MAJORITY));
        CompletableFuture<ClusterOutcome> waiting = leading().cluster.readmit(lost, PATIENCE);
        cluster.turns(10);
        assertThat(cluster.outcome(
                        leading().cluster.change(MembershipChange.from(1).remove(lost), PATIENCE)))
                .isEqualTo(new ClusterOutcome.Refused(ClusterRefusal.CHANGE_UNDER_WAY));
        while (!waiting.isDone()) {
            cluster.turn();
        }
        assertThat(waiting.join()).isEqualTo(new ClusterOutcome.Refused(ClusterRefusal.SILENT_MEMBER));
        assertThat(leading().loop.raft().members().configurationIndex()).isOne();
    }

    @Test
    void theLastGenerationIsTheLast() {
        int member = followers().getFirst();
        for (int generation = 1; generation <= Generations.LAST; generation++) {
            assertThat(readmit(member).isDone()).isTrue();
        }
        assertThat(readmit(member)).isEqualTo(new ClusterOutcome.Refused(ClusterRefusal.READMITTED_TOO_OFTEN));
        cluster.kill(leading());
        add(1);
    }
}
