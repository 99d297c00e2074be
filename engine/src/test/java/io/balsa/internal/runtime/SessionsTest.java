package io.balsa.internal.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.api.Outcome;
import io.balsa.api.Reason;
import io.balsa.codec.MessageHeaderDecoder;
import io.balsa.codec.RepliesDecoder;
import io.balsa.codec.SessionChange;
import io.balsa.codec.SessionEntryEncoder;
import io.balsa.internal.client.CallForms;
import io.balsa.internal.runtime.TurnedCluster.Node;
import io.balsa.spi.EntryFrame;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicReference;
import org.agrona.concurrent.UnsafeBuffer;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** Commands that are sent again take effect once, and what became of others can be found out. */
class SessionsTest {
    private static final long PATIENCE_NS = 60_000_000_000L;

    private final TurnedCluster cluster = new TurnedCluster(3);

    private static CompletableFuture<Outcome> add(Node node, long number) {
        return node.calls.call(CallForms.SUBMIT, new UnsafeBuffer(Adder.add(number)), 0, Long.BYTES, PATIENCE_NS);
    }

    private Node other(Node than) {
        return cluster.nodes.values().stream()
                .filter(node -> node != than && !node.isLeader())
                .findFirst()
                .orElseThrow();
    }

    private void restart(Node node) {
        cluster.kill(node);
        cluster.start(node.id);
    }

    @Test
    void aCommandInALogThatASnapshotReplacesIsSentAgain() {
        cluster.keepSnapshots(TestConfigs.snapshots(1024));
        List.copyOf(cluster.nodes.values()).forEach(this::restart);
        Node old = cluster.leader();
        cluster.openSession(old);
        cluster.network.isolate(old.id);
        CompletableFuture<Outcome> command = add(old, 7);
        cluster.until(
                "another leader",
                () -> cluster.nodes.values().stream().anyMatch(node -> node != old && node.isLeader()));
        Node busy = cluster.nodes.values().stream()
                .filter(node -> node != old && node.isLeader())
                .findFirst()
                .orElseThrow();
        while (busy.loop.raft().firstIndex() <= old.loop.raft().lastIndex()) {
            assertThat(cluster.outcome(add(busy, 0)).isApplied()).isTrue();
        }
        cluster.network.heal();
        assertThat(cluster.outcome(command).asLong()).isEqualTo(7);
        cluster.until("one effect", () -> cluster.nodes.values().stream().allMatch(node -> node.adder.sum() == 7));
    }

    /** The answer is longer than the result, which is as long as results may be. */
    @Test
    void whatBecameOfACommandWithTheLongestResultIsFoundOutLater() {
        TurnedCluster strict = new TurnedCluster(
                3,
                TestConfigs.raft(),
                TestConfigs.limitsBuilder().maxResultLength(Long.BYTES).build());
        Node caller = strict.follower();
        strict.openSession(caller);
        strict.network.link(strict.leader().id, caller.id).dropWhere(SessionsTest::isReply);
        Outcome outcome = strict.outcome(caller.add(4));
        strict.network.heal();
        assertThat(outcome).isEqualTo(new Outcome.Unknown(Reason.DEADLINE));
        Outcome known = strict.outcome(caller.calls.whatBecameOf((Outcome.Unknown) outcome, PATIENCE_NS));
        assertThat(known.asLong()).isEqualTo(4);
    }

    private static boolean isReply(UnsafeBuffer frame) {
        return new MessageHeaderDecoder().wrap(frame, 0).templateId() == RepliesDecoder.TEMPLATE_ID;
    }

    @Test
    void whatBecameOfACommandIsFoundOutLater() {
        Node leader = cluster.leader();
        cluster.openSession(leader);
        cluster.network.isolate(leader.id);
        Outcome outcome = cluster.outcome(leader.add(4));
        assertThat(outcome).isEqualTo(new Outcome.Unknown(Reason.DEADLINE));
        cluster.network.heal();
        Outcome known = cluster.outcome(leader.calls.whatBecameOf((Outcome.Unknown) outcome, PATIENCE_NS));
        cluster.turns(100);
        long sum = known.isApplied() ? 4 : 0;
        assertThat(known).isNotInstanceOf(Outcome.Unknown.class);
        assertThat(cluster.nodes.values()).allMatch(node -> node.adder.sum() == sum);
    }

    /** @return what a thread hears that is interrupted while it waits */
    private static Outcome.Unknown giveUp(Node node, int kind, long timeoutNs) throws InterruptedException {
        AtomicReference<@Nullable Outcome> heard = new AtomicReference<>();
        Thread caller = Thread.ofPlatform().start(() -> {
            UnsafeBuffer command = new UnsafeBuffer(Adder.add(4));
            heard.set(node.calls.callAndWait(kind, command, 0, Long.BYTES, timeoutNs));
        });
        while (!node.loop.pendingCalls().hasWaiting()) {
            Thread.onSpinWait();
        }
        caller.interrupt();
        caller.join();
        assertThat(heard.get()).isEqualTo(new Outcome.Unknown(Reason.DEADLINE));
        return (Outcome.Unknown) Objects.requireNonNull(heard.get());
    }

    @Test
    void whoGivesUpWaitingFindsOutLater() throws Exception {
        Node leader = cluster.leader();
        cluster.openSession(leader);
        Outcome.Unknown outcome = giveUp(leader, CallForms.SUBMIT, PATIENCE_NS);
        assertThat(cluster.outcome(leader.calls.whatBecameOf(outcome, PATIENCE_NS))
                        .asLong())
                .isEqualTo(4);
    }

    @Test
    void nobodyFindsOutAboutACommandWithoutSession() throws Exception {
        Node leader = cluster.leader();
        Outcome.Unknown outcome = giveUp(leader, CallForms.PLAIN, 1_000_000_000L);
        cluster.network.isolate(leader.id);
        assertThat(cluster.outcome(leader.calls.whatBecameOf(outcome, PATIENCE_NS)))
                .isEqualTo(new Outcome.Unknown(Reason.FORGOTTEN));
    }

    /** What is held for nobody would fill the queue for good. */
    @Test
    void nothingIsHeldForACallerThatGaveUpBeforeItsEntryWasLost() {
        Node old = cluster.leader();
        cluster.openSession(old);
        cluster.network.isolate(old.id);
        assertThat(cluster.outcome(old.add(4))).isEqualTo(new Outcome.Unknown(Reason.DEADLINE));
        cluster.openSession(other(old));
        cluster.network.heal();
        cluster.until(
                "the old leader follows",
                () -> !old.isLeader() && old.loop.raft().leaderId() != 0);
        cluster.turns(500);
        assertThat(old.loop.pendingCalls().heldBytes()).isZero();
    }

    /** An equal outcome of another command says nothing. */
    @Test
    void onlyTheOutcomeItselfLeadsToItsCommand() {
        assertThat(cluster.leader()
                        .calls
                        .whatBecameOf(new Outcome.Unknown(Reason.DEADLINE), PATIENCE_NS)
                        .join())
                .isEqualTo(new Outcome.Unknown(Reason.FORGOTTEN));
    }

    @Test
    void aSessionThatEndedIsReplacedAndNoCallerNotices() {
        Node caller = cluster.follower();
        cluster.openSession(caller);
        cluster.openSession(cluster.leader());
        cluster.ageSessions(Duration.ofHours(2));
        cluster.turn();
        assertThat(cluster.outcome(caller.add(3)).asLong()).isEqualTo(3);
        assertThat(cluster.outcome(cluster.leader().add(4)).asLong()).isEqualTo(7);
    }

    @Test
    void aCommandWithoutSessionIsSentOnce() {
        Node leader = cluster.leader();
        Node caller = cluster.follower();
        CompletableFuture<Outcome> command =
                caller.calls.call(CallForms.PLAIN, new UnsafeBuffer(Adder.add(4)), 0, Long.BYTES);
        caller.turn();
        cluster.kill(leader);
        assertThat(cluster.outcome(command)).isEqualTo(new Outcome.Unknown(Reason.LEADER_LOST));
    }

    @Test
    void theFirstCommandHasASessionAlthoughAMemberIsAway() {
        Node gone = cluster.leader();
        cluster.kill(gone);
        assertThat(isOfASession(cluster.leader().add(5))).isTrue();
    }

    /** Its answer would be lost with the leader, and nobody could ask later. */
    @Test
    void theFirstCommandWaitsForMembersThatMayKnowNoSessions() {
        forgetHowTheLogBegan();
        Node late = cluster.follower();
        cluster.network.isolate(late.id);
        restart(other(late));
        restart(anyLeader());
        CompletableFuture<Outcome> command = anyLeader().add(5);
        cluster.turns(30);
        cluster.network.heal();
        assertThat(isOfASession(command)).isTrue();
    }

    @Test
    void aMemberThatStaysAwayKeepsNobodyWaitingForASession() {
        forgetHowTheLogBegan();
        Node gone = cluster.follower();
        cluster.kill(gone);
        restart(other(gone));
        restart(cluster.leader());
        assertThat(isOfASession(cluster.leader().add(5))).isTrue();
    }

    /** All nodes start from snapshots, in which there are no sessions. */
    private void forgetHowTheLogBegan() {
        cluster.keepSnapshots(TestConfigs.snapshots(1024));
        List.copyOf(cluster.nodes.values()).forEach(this::restart);
        for (int i = 0; i < 50; i++) {
            UnsafeBuffer command = new UnsafeBuffer(Adder.add(0));
            cluster.outcome(cluster.leader().calls.call(CallForms.PLAIN, command, 0, Long.BYTES));
        }
        cluster.until(
                "snapshots of all nodes",
                () -> cluster.nodes.keySet().stream()
                        .noneMatch(id -> cluster.store(id).list().isEmpty()));
        List.copyOf(cluster.nodes.values()).forEach(this::restart);
        cluster.leader();
    }

    private Outcome ask(Node node, SessionChange change, long session, long command) {
        UnsafeBuffer request = new UnsafeBuffer(new byte[SessionEntryEncoder.BLOCK_LENGTH]);
        new SessionEntryEncoder()
                .wrap(request, 0)
                .session(session)
                .command(command)
                .change(change);
        return cluster.outcome(node.calls.call(CallForms.SESSION, request, 0, request.capacity(), PATIENCE_NS));
    }

    /** Every replica would remember the answer. */
    @Test
    void nobodyCanAskAboutACommandThatNobodyCanHaveSent() {
        Node leader = cluster.leader();
        long session = ((Outcome.Applied) ask(leader, SessionChange.OPEN, 0, 0)).index();
        assertThat(ask(leader, SessionChange.SETTLE, session, 1000).isApplied()).isTrue();
        assertThat(ask(leader, SessionChange.SETTLE, session, 1L << 40))
                .isEqualTo(new Outcome.NotAppended(Reason.BUSY));
    }

    private Node anyLeader() {
        cluster.until("a leader", () -> cluster.nodes.values().stream().anyMatch(Node::isLeader));
        return cluster.nodes.values().stream()
                .filter(Node::isLeader)
                .findFirst()
                .orElseThrow();
    }

    private boolean isOfASession(CompletableFuture<Outcome> command) {
        Outcome outcome = cluster.outcome(command);
        EntryFrame entry = new EntryFrame();
        assertThat(outcome).isInstanceOf(Outcome.Applied.class);
        assertThat(anyLeader().loop.raft().entryAt(((Outcome.Applied) outcome).index(), entry))
                .isTrue();
        return entry.isOnce();
    }
}
