package io.balsa.internal.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.api.ClusterOutcome;
import io.balsa.api.MembershipChange;
import io.balsa.api.Outcome;
import io.balsa.codec.MessageHeaderDecoder;
import io.balsa.codec.RepliesDecoder;
import io.balsa.internal.client.CallForms;
import io.balsa.internal.client.OpenNumbers;
import io.balsa.internal.runtime.TurnedCluster.Node;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Test;

/** What a caller is told holds for every sending of its command, through changes of leader. */
class OutcomesTest {
    private static final long PATIENCE_NS = TimeUnit.MINUTES.toNanos(1);

    private final TurnedCluster cluster = new TurnedCluster(3);

    private static boolean isReply(UnsafeBuffer frame) {
        return new MessageHeaderDecoder().wrap(frame, 0).templateId() == RepliesDecoder.TEMPLATE_ID;
    }

    /**
     * The earlier leader applied the command, and its answer was lost. The caller's own node then led, appended the command again, and lost
     * that entry.
     */
    @Test
    void aCommandThatAnEarlierLeaderAppliedIsNeverSaidToBeNotAppended() {
        Node first = cluster.leader();
        Node caller = cluster.follower();
        cluster.openSession(caller);
        cluster.network.link(first.id, caller.id).dropWhere(OutcomesTest::isReply);
        CompletableFuture<Outcome> command = caller.add(7);
        cluster.until("it is applied", () -> caller.adder.sum() == 7);
        first.loop.raft().members().transfer(caller.id);
        cluster.until("the caller's node leads", caller::isLeader);
        cluster.network.isolate(caller.id);

        cluster.until("it is appended again", () -> caller.loop.pendingCalls().heldBytes() == 0);
        assertThat(caller.isLeader()).isTrue();
        long lost = caller.loop.raft().lastIndex();
        cluster.until(
                "another leader",
                () -> cluster.nodes.values().stream().anyMatch(node -> node != caller && node.isLeader()));
        cluster.network.heal();
        Node last = cluster.leader();
        while (last.loop.raft().commitIndex() < lost) {
            last.add(0);
            cluster.turn();
        }

        assertThat(cluster.outcome(command).asLong()).isEqualTo(7);
        assertThat(last.adder.sum()).isEqualTo(7);
    }

    /** The follower was cut off, passed a command on before it noticed, and found the same leader again. */
    @Test
    void aCommandThatWasLostOnItsWayIsSentAgainToTheSameLeader() {
        Node follower = cluster.follower();
        cluster.openSession(follower);
        cluster.network.isolate(follower.id);
        CompletableFuture<Outcome> command =
                follower.calls.call(CallForms.SUBMIT, new UnsafeBuffer(Adder.add(7)), 0, Long.BYTES, PATIENCE_NS);
        cluster.until("it hears no leader", () -> follower.loop.raft().leaderId() == 0);
        cluster.network.heal();
        cluster.turns(1000);
        assertThat(command).isCompletedWithValueMatching(Outcome::isApplied);
    }

    /** The follower hears its leader all the time, which does not hear it for a moment. */
    @Test
    void aCommandThatWasLostOnItsWayIsSentAgainAlthoughTheLeaderIsHeard() {
        Node follower = cluster.follower();
        Node leader = cluster.leader();
        cluster.openSession(follower);
        cluster.network.link(follower.id, leader.id).cut();
        CompletableFuture<Outcome> command =
                follower.calls.call(CallForms.SUBMIT, new UnsafeBuffer(Adder.add(7)), 0, Long.BYTES, PATIENCE_NS);
        cluster.turns(10);
        cluster.network.heal();
        cluster.turns(1000);
        assertThat(command).isCompletedWithValueMatching(Outcome::isApplied);
        assertThat(leader.adder.sum()).isEqualTo(7);
    }

    @Test
    void aChangeOfMembersGoesOnAlthoughTheNodeThatPassedItOnStoodStill() {
        Node follower = cluster.follower();
        ClusterOutcome.Done now =
                (ClusterOutcome.Done) cluster.outcome(follower.cluster.members(Duration.ofMinutes(1)));
        CompletableFuture<ClusterOutcome> changed = follower.cluster.change(
                MembershipChange.from(now.index()).put(TurnedCluster.member(4)), Duration.ofHours(1));
        cluster.turns(20);
        for (int i = 0; i < 300; i++) {
            cluster.nodes.values().stream().filter(node -> node != follower).forEach(Node::turn);
            cluster.clock.advanceNs(TimeUnit.MILLISECONDS.toNanos(1));
        }
        cluster.turns(1000);
        assertThat(changed).isNotDone();
    }

    @Test
    void manyCommandsInDoubtAreSettledAtOnce() {
        cluster.withoutSlowStart();
        Node leader = cluster.leader();
        cluster.openSession(leader);
        cluster.network.isolate(leader.id);
        List<CompletableFuture<Outcome>> commands = new ArrayList<>();
        for (int i = 0; i < 500; i++) {
            commands.add(leader.add(1));
        }
        commands.forEach(command -> assertThat(cluster.outcome(command)).isInstanceOf(Outcome.Unknown.class));
        cluster.network.heal();
        cluster.leader();
        cluster.turns(600);
        OpenNumbers numbers = leader.loop.pendingCalls().numbers();
        assertThat(numbers.lowest()).isEqualTo(numbers.next());
    }
}
