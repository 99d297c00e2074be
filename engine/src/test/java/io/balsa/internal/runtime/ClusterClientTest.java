package io.balsa.internal.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.api.ClusterOutcome;
import io.balsa.api.ClusterRefusal;
import io.balsa.api.MembershipChange;
import io.balsa.api.Outcome;
import io.balsa.config.LoopConfig;
import io.balsa.internal.client.CallEvents;
import io.balsa.internal.client.CallForms;
import io.balsa.internal.client.ClusterCalls;
import io.balsa.internal.client.PendingCalls;
import io.balsa.internal.client.remote.ClientLoop;
import io.balsa.internal.client.remote.ClientSettings;
import io.balsa.testing.MemoryNetwork;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Test;

/** The client's loop against whole nodes, all turned by one thread. */
class ClusterClientTest {
    private final TurnedCluster cluster = new TurnedCluster(
            3, TestConfigs.raft().toBuilder().electionTimeoutNs(ns(500)).build(), TestConfigs.limits());
    private final PendingCalls pendingCalls;
    private final ClientLoop client;

    ClusterClientTest() {
        ClientSettings.Times times = new ClientSettings.Times(ns(100), ns(50), ns(200));
        LoopConfig loop = LoopConfig.builder().build();
        List<String> addresses = List.of(MemoryNetwork.address(1), MemoryNetwork.address(2));
        ClientSettings settings = new ClientSettings("test", 0, addresses, TestConfigs.limits(), loop, times);
        pendingCalls = new PendingCalls(settings.limits(), cluster.clock::nowNs, -5, CallEvents.logged());
        client = new ClientLoop(settings, cluster.network.client(), pendingCalls, cluster.clock::nowNs, 4711);
    }

    private static long ns(long ms) {
        return TimeUnit.MILLISECONDS.toNanos(ms);
    }

    private void turn() {
        client.turn();
        pendingCalls.completions().drain();
        cluster.turn();
    }

    private CompletableFuture<Outcome> add(long number) {
        return pendingCalls.forms().call(CallForms.SUBMIT, new UnsafeBuffer(Adder.add(number)), 0, Long.BYTES);
    }

    private <T> T outcome(CompletableFuture<T> future) {
        for (int i = 0; i < 10_000 && !future.isDone(); i++) {
            turn();
        }
        assertThat(future).isDone();
        return future.join();
    }

    private long sum() {
        return outcome(pendingCalls.forms().call(CallForms.QUERY, new UnsafeBuffer(new byte[0]), 0, 0))
                .asLong();
    }

    /** A client waits 250 ms for answers before it follows the name of another leader. The transfer takes longer to fail. */
    @Test
    void whoAsksForATransferHearsThatItFailed() {
        assertThat(outcome(add(1)).isApplied()).isTrue();
        TurnedCluster.Node next = cluster.follower();
        cluster.turns(10);
        // It stands still: its links stay up.
        cluster.nodes.remove(next.id);

        assertThat(outcome(new ClusterCalls(pendingCalls.forms()).transfer(next.id, Duration.ofMinutes(1))))
                .isEqualTo(new ClusterOutcome.Refused(ClusterRefusal.NOT_TAKEN_OVER));
    }

    @Test
    void commandsAndQueriesReachTheLeaderWhereverTheClientBegins() {
        assertThat(outcome(add(40)).asLong()).isEqualTo(40);
        assertThat(outcome(add(2)).asLong()).isEqualTo(42);
        assertThat(sum()).isEqualTo(42);
    }

    @Test
    void leadersMayDieUnderLoadAndNoOutcomeIsAGuess() {
        List<CompletableFuture<Outcome>> calls = new ArrayList<>();
        for (int round = 0; round < 5; round++) {
            outcome(add(0));
            TurnedCluster.Node leader = cluster.leader();
            for (int i = 0; i < 200; i++) {
                calls.add(add(1));
                if (i == 100) {
                    cluster.kill(leader);
                }
                if (i % 3 == 0) {
                    turn();
                }
            }
            calls.forEach(this::outcome);
            cluster.start(leader.id);
        }
        long applied = calls.stream().filter(call -> call.join().isApplied()).count();
        long unknown = calls.stream()
                .filter(call -> call.join() instanceof Outcome.Unknown)
                .count();
        assertThat(calls).hasSize(1000);
        assertThat(applied).isGreaterThan(400);
        assertThat(sum()).isBetween(applied, applied + unknown);
    }

    @Test
    void resultsOfAppliedCommandsAreAllDifferent() {
        List<CompletableFuture<Outcome>> calls = new ArrayList<>();
        outcome(add(0));
        for (int i = 0; i < 500; i++) {
            calls.add(add(1));
            turn();
        }
        calls.forEach(this::outcome);
        assertThat(calls.stream().map(call -> call.join().asLong())).doesNotHaveDuplicates();
        assertThat(sum()).isEqualTo(500);
    }

    @Test
    void leadersHandOverUnderLoadAndEveryCommandIsApplied() {
        ClusterCalls admin = new ClusterCalls(pendingCalls.forms());
        List<CompletableFuture<Outcome>> calls = new ArrayList<>();
        for (int round = 0; round < 5; round++) {
            outcome(add(0));
            for (int i = 0; i < 100; i++) {
                calls.add(add(1));
                turn();
            }
            CompletableFuture<ClusterOutcome> moved = admin.transfer(0, Duration.ofSeconds(5));
            for (int i = 0; i < 100; i++) {
                calls.add(add(1));
                turn();
            }
            assertThat(outcome(moved).isDone()).isTrue();
        }
        assertThat(calls)
                .allSatisfy(call -> assertThat(outcome(call).isApplied()).isTrue());
        assertThat(sum()).isEqualTo(1000);
    }

    @Test
    void aClientChangesMembers() {
        ClusterCalls admin = new ClusterCalls(pendingCalls.forms());
        Duration patience = Duration.ofSeconds(5);
        outcome(add(1));
        ClusterOutcome.Done before = (ClusterOutcome.Done) outcome(admin.members(patience));
        int follower = before.leaderId() % 3 + 1;
        MembershipChange change = MembershipChange.from(before.index()).remove(follower);
        assertThat(outcome(admin.change(change, patience)).isDone()).isTrue();
        assertThat(outcome(admin.change(change, patience)))
                .isEqualTo(new ClusterOutcome.Refused(ClusterRefusal.OUTDATED));
    }
}
