package io.balsa.internal.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.api.Outcome;
import io.balsa.config.LimitsConfig;
import io.balsa.config.LoopConfig;
import io.balsa.internal.client.CallEvents;
import io.balsa.internal.client.CallForms;
import io.balsa.internal.client.PendingCalls;
import io.balsa.internal.client.remote.ClientLoop;
import io.balsa.internal.client.remote.ClientSettings;
import io.balsa.node.Counter;
import io.balsa.testing.MemoryClientTransport;
import io.balsa.testing.MemoryNetwork;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** A client asks for more at a time than its link and the node's backlog for it hold. */
@Timeout(60)
class BusyClientTest {
    private static final LimitsConfig LIMITS = TestConfigs.limitsBuilder()
            .maxReplyBacklogBytes(8 * 1024)
            .maxResultLength(4096)
            .build();
    private static final int PADDING = 2000;

    private final TurnedCluster cluster = new TurnedCluster(3, TestConfigs.raft(), LIMITS);
    private final MemoryClientTransport transport = cluster.network.client();
    private final PendingCalls pendingCalls;
    private final ClientLoop client;

    BusyClientTest() {
        long ms = TimeUnit.MILLISECONDS.toNanos(1);
        ClientSettings settings = new ClientSettings(
                "test",
                0,
                List.of(MemoryNetwork.address(1), MemoryNetwork.address(2)),
                LIMITS,
                LoopConfig.builder().build(),
                new ClientSettings.Times(100 * ms, 50 * ms, 200 * ms));
        pendingCalls = new PendingCalls(LIMITS, cluster.clock::nowNs, -5, CallEvents.logged());
        client = new ClientLoop(settings, transport, pendingCalls, cluster.clock::nowNs, 4711);
    }

    private CompletableFuture<Outcome> call(int kind, byte[] bytes) {
        return pendingCalls.forms().call(kind, new UnsafeBuffer(bytes), 0, bytes.length);
    }

    private void untilDone(List<CompletableFuture<Outcome>> calls) {
        for (int i = 0; i < 20_000 && !calls.stream().allMatch(CompletableFuture::isDone); i++) {
            client.turn();
            pendingCalls.completions().drain();
            cluster.turn();
        }
    }

    @Test
    void longAnswersToManyQueriesAtATimeAllArrive() {
        CompletableFuture<Outcome> first = call(CallForms.SUBMIT, Adder.add(7));
        untilDone(List.of(first));
        cluster.nodes.values().forEach(node -> node.adder.answerPadding = PADDING);
        transport.limitTo(2);
        List<CompletableFuture<Outcome>> reads = new ArrayList<>();
        for (int i = 0; i < 64; i++) {
            reads.add(call(CallForms.QUERY, new byte[0]));
        }
        untilDone(reads);

        assertThat(reads).allMatch(read -> read.join().isApplied());
        assertThat(cluster.leader().count(Counter.REPLIES_DROPPED)).isPositive();
    }

    @Test
    void queriesWhoseCallersGaveUpAreNotRun() {
        CompletableFuture<Outcome> first = call(CallForms.SUBMIT, Adder.add(7));
        untilDone(List.of(first));
        AtomicInteger run = new AtomicInteger();
        cluster.leader().adder.labour = () -> {
            run.incrementAndGet();
            cluster.clock.advanceNs(TimeUnit.MILLISECONDS.toNanos(10));
        };
        List<CompletableFuture<Outcome>> reads = new ArrayList<>();
        for (int i = 0; i < 300; i++) {
            reads.add(pendingCalls
                    .forms()
                    .call(CallForms.QUERY, new UnsafeBuffer(new byte[0]), 0, 0, TimeUnit.SECONDS.toNanos(1)));
        }
        untilDone(reads);
        cluster.turns(500);

        assertThat(run.get()).isBetween(50, 110);
    }
}
