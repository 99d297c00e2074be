package io.balsa.internal.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.api.Outcome;
import io.balsa.config.LimitsConfig;
import io.balsa.config.RaftConfig;
import io.balsa.internal.client.CallEvents;
import io.balsa.internal.client.CallForms;
import io.balsa.internal.client.PendingCalls;
import io.balsa.internal.client.remote.ClientLoop;
import io.balsa.internal.eventloop.Alarm;
import io.balsa.internal.feed.EventMemory;
import io.balsa.internal.platform.BufferPool;
import io.balsa.internal.request.ClientMemory;
import io.balsa.internal.request.Latencies;
import io.balsa.internal.request.MessageBudget;
import io.balsa.internal.runtime.TurnedCluster.Node;
import io.balsa.internal.statemachine.ResultMemory;
import io.balsa.node.Counter;
import io.balsa.testing.Footprint;
import io.balsa.testing.InboxTransport;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Test;

/** What elastic loops with the default limits retain once they have released their buffers. */
class IdleFootprintTest {
    private static final int GROUPS = 100;
    private static final int MAX_REPLICA_BYTES = 23 * 1024 + 384;
    private static final int MAX_CLIENT_BYTES = 6 * 1024 + 128;
    private static final RaftConfig RAFT = RaftConfig.builder().build();
    private static final LimitsConfig LIMITS = LimitsConfig.builder().build();

    private final BufferPool pool = new BufferPool(1 << 24);
    private final Footprint footprint = new Footprint(IdleFootprintTest::isOfTheTest);

    /** Journal, transport, state machine, and the pool, the histograms, the alarm and the totals of memory, which belong to the shard. */
    private static boolean isOfTheTest(Object object) {
        return object.getClass().getPackageName().equals(Footprint.class.getPackageName())
                || object instanceof Adder
                || object instanceof ManualClock
                || object instanceof TurnedCluster
                || object instanceof BufferPool
                || object instanceof ResultMemory.Total
                || object instanceof Alarm
                || object instanceof ClientMemory.Budget
                || object instanceof MessageBudget
                || object instanceof EventMemory
                || object instanceof Latencies;
    }

    @Test
    void anIdleReplicaIsSmallAfterCommandsAndReads() {
        assertSmall(GROUPS, group -> serve(group, 3, 100));
    }

    @Test
    void anIdleReplicaIsSmallAfterABurstAndASnapshot() {
        assertSmall(1, group -> {
            group.nodes.values().forEach(node -> node.adder.answerPadding = 5_000);
            serve(group, 2_000, 2_000);
            serve(group, 2, 500_000);
            group.nodes.values().forEach(node -> node.loop.wantSnapshot());
            group.until("snapshots", () -> group.leader().loop.snapshotIndex() > 0);
            serve(group, 1, 100);
        });
    }

    @Test
    void anIdleReplicaIsSmallAfterItServedOrWasAMemberThatLagged() {
        assertSmall(1, group -> {
            Node absent = group.follower();
            group.kill(absent);
            serve(group, 500, 1_000);
            release(group);
            group.start(absent.id);
            serve(group, 1, 100);
            release(group);
            assertThat(group.nodes.values())
                    .extracting(node -> node.adder.sum())
                    .containsOnly(group.leader().adder.sum());
        });
    }

    @Test
    void anIdleClientIsSmallAndSoIsItsLeader() {
        List<ClientLoop> clients = new ArrayList<>();
        assertSmall(2, group -> clients.add(servedClient(group)));
        footprint.of(clients.getFirst());
        long bytes = footprint.of(clients.getLast());
        assertThat(bytes).as(footprint.largest(20)).isLessThanOrEqualTo(MAX_CLIENT_BYTES);
    }

    @Test
    void aReplicaThatWakesForOneCommandReadsNothingFromItsJournalAndTakesNoNewBuffers() {
        TurnedCluster group = newGroup();
        serve(group, 1, 100);
        release(group);
        serve(group, 1, 100);
        release(group);
        long idleBytes = pool.idleBytes();
        for (int i = 0; i < 20; i++) {
            serve(group, 1, 100);
            assertThat(pool.idleBytes()).isLessThan(idleBytes);
            release(group);
            assertThat(pool.idleBytes()).isEqualTo(idleBytes);
        }
        assertThat(group.nodes.values()).allMatch(node -> node.count(Counter.APPLIED_COLD) == 0);
    }

    @Test
    void aMemberThatIsGoneDoesNotMakeTheTailGrow() {
        TurnedCluster group = newGroup();
        group.kill(group.follower());
        group.turns(1_000);
        Node leader = group.leader();
        for (int i = 0; i < 500; i++) {
            assertThat(group.outcome(leader.submit(command(2_000))).isApplied()).isTrue();
        }
        assertThat(footprint.of(leader.loop)).as(footprint.largest(5)).isLessThan(100_000);
    }

    @Test
    void finishReturnsEvenWhatIsInUse() {
        TurnedCluster group = newGroup();
        Node leader = group.leader();
        group.openSession(leader);
        group.network.isolate(leader.id);
        CompletableFuture<Outcome> write = leader.submit(command(200_000));
        CompletableFuture<Outcome> read =
                leader.calls.call(CallForms.QUERY, new UnsafeBuffer(command(200_000)), 0, 200_000);
        group.turns(2);
        leader.loop.releaseBuffers();
        long idleBytes = pool.idleBytes();

        leader.loop.finish(false);

        leader.loop.pendingCalls().completions().drain();
        assertThat(List.of(write, read)).allMatch(CompletableFuture::isDone);
        assertThat(pool.idleBytes() - idleBytes).isGreaterThan(400_000);
    }

    private void assertSmall(int groups, Consumer<TurnedCluster> load) {
        // The first group absorbs what all share, such as the configuration.
        TurnedCluster first = newGroup();
        serve(first, 1, 100);
        first.nodes.values().forEach(node -> footprint.of(node.loop));
        for (int i = 0; i < groups; i++) {
            TurnedCluster group = newGroup();
            load.accept(group);
            release(group);
            for (Node node : group.nodes.values()) {
                long bytes = footprint.of(node.loop);
                assertThat(bytes).as(() -> footprint.largest(20)).isLessThanOrEqualTo(MAX_REPLICA_BYTES);
            }
        }
    }

    private TurnedCluster newGroup() {
        TurnedCluster group = new TurnedCluster(3, RAFT, LIMITS, pool);
        group.aroundTransports = transport -> new InboxTransport(transport, pool);
        group.keepSnapshots(
                TestConfigs.snapshotsBuilder(64 << 20).logToStatePercent(100).build());
        group.keepNotes();
        group.leader();
        return group;
    }

    /** So many commands of that length and as many reads, from every member at once. */
    private static void serve(TurnedCluster group, int calls, int length) {
        List<CompletableFuture<Outcome>> outcomes = new ArrayList<>();
        for (Node node : group.nodes.values()) {
            for (int i = 0; i < calls; i++) {
                outcomes.add(node.submit(command(length)));
                outcomes.add(node.sum());
            }
        }
        assertThat(outcomes).allMatch(outcome -> group.outcome(outcome).isApplied());
    }

    private ClientLoop servedClient(TurnedCluster group) {
        PendingCalls calls = new PendingCalls(LIMITS, group.clock::nowNs, -5, CallEvents.logged(), pool);
        ClientLoop client = group.client(calls);
        List<CompletableFuture<Outcome>> outcomes = new ArrayList<>();
        for (int i = 0; i < 200; i++) {
            outcomes.add(calls.forms().call(CallForms.SUBMIT, new UnsafeBuffer(command(1_000)), 0, 1_000));
            outcomes.add(calls.forms().call(CallForms.QUERY, new UnsafeBuffer(command(100)), 0, 100));
        }
        group.until("all outcomes", () -> {
            client.turn();
            calls.completions().drain();
            return outcomes.stream().allMatch(CompletableFuture::isDone);
        });
        assertThat(outcomes).allMatch(outcome -> outcome.join().isApplied());
        // The cluster keeps the results of a session until a later command says that they have arrived.
        CompletableFuture<Outcome> last = calls.forms().call(CallForms.SUBMIT, new UnsafeBuffer(command(100)), 0, 100);
        group.until("the last outcome", () -> {
            client.turn();
            calls.completions().drain();
            return last.isDone();
        });
        client.releaseBuffers();
        return client;
    }

    private static byte[] command(int length) {
        return Arrays.copyOf(Adder.add(1), length);
    }

    private static void release(TurnedCluster group) {
        Node leader = group.leader();
        group.until(
                "all is applied",
                () -> group.nodes.values().stream()
                        .allMatch(node ->
                                node.loop.appliedIndex() == leader.loop.raft().lastIndex()));
        group.turns(3);
        group.nodes.values().forEach(node -> node.loop.releaseBuffers());
    }
}
