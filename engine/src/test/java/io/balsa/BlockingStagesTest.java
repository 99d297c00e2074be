package io.balsa;

import static io.balsa.RaftNodeTest.CountingService.ONE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.balsa.RaftNodeTest.CountingService;
import io.balsa.api.CommandStream;
import io.balsa.api.Outcome;
import io.balsa.api.Reason;
import io.balsa.api.ReplicatedStateMachine;
import io.balsa.internal.client.EchoTransport;
import io.balsa.internal.runtime.RingNetwork;
import io.balsa.testing.MemoryJournal;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import org.agrona.CloseHelper;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Every call ends, however many dependent stages block. */
class BlockingStagesTest {
    private static final Duration PATIENCE = Duration.ofSeconds(30);
    private static final String KEY = "balsa.limits.max-completer-threads";

    private final List<AutoCloseable> started = new ArrayList<>();
    private final CompletableFuture<Boolean> released = new CompletableFuture<>();
    private final AtomicInteger blocked = new AtomicInteger();

    @AfterEach
    void close() {
        released.complete(true);
        CloseHelper.closeAll(started);
    }

    private static ThreadedCluster cluster(String settings) {
        return new ThreadedCluster("balsa.limits.submit-timeout = 30s\n" + settings);
    }

    private RaftNode node(String settings) {
        ThreadedCluster cluster = cluster(settings);
        started.add(cluster);
        cluster.start(1);
        return cluster.leader();
    }

    /** A stage that is chained to a completed future runs on this thread, and must not block it. */
    private CompletableFuture<Outcome> blockIn(Supplier<CompletableFuture<Outcome>> call, Supplier<Outcome> then) {
        Thread caller = Thread.currentThread();
        while (true) {
            CompletableFuture<Outcome> first = call.get();
            CompletableFuture<Outcome> stage = first.thenApply(outcome -> {
                if (Thread.currentThread().equals(caller)) {
                    return outcome;
                }
                blocked.incrementAndGet();
                released.join();
                return then.get();
            });
            if (!stage.isDone()) {
                return stage;
            }
        }
    }

    private void assertAllEnd(int count, Supplier<CompletableFuture<Outcome>> call, Supplier<Outcome> then) {
        List<CompletableFuture<Outcome>> stages = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            stages.add(blockIn(call, then));
        }
        await().atMost(PATIENCE).until(() -> blocked.get() == count);
        released.complete(true);

        await().atMost(PATIENCE).until(() -> stages.stream().allMatch(CompletableFuture::isDone));
        assertThat(stages).allMatch(stage -> stage.join().isApplied());
    }

    private void assertAllEnd(int count, ReplicatedStateMachine service) {
        assertAllEnd(count, () -> service.submit(ONE), () -> service.submit(ONE).join());
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 256})
    void stagesOfANodeExceedTheLimitWithAWarning(int limit) {
        try (CapturedLog log = new CapturedLog("io.balsa")) {
            assertAllEnd(300, node(KEY + " = " + limit));

            await().atMost(PATIENCE).until(() -> !log.containing(KEY).isEmpty());
        }
    }

    @Test
    void thousandsOfStagesOfAClientEnd() {
        EchoTransport transport = new EchoTransport();
        RaftClient client = RaftClient.builder(List.of("n1:1"))
                .cluster(EchoTransport.CLUSTER)
                .transport(() -> transport)
                .submitTimeout(PATIENCE)
                .start();
        started.add(client);

        assertAllEnd(20_000, client);
    }

    @Test
    void stagesOfAHostsGroupEnd() {
        RaftHost host = RaftHost.builder(cluster("").config(1, 1))
                .journal((_, _) -> new MemoryJournal())
                .transport((_, _) -> new RingNetwork().open(1))
                .stateMachines(_ -> new CountingService())
                .start();
        started.add(host);
        host.createGroup("a", "count").join();

        assertAllEnd(300, host.node("a").join());
    }

    @Test
    void stagesOfManyStreamsEnd() {
        RaftNode node = node("");
        Supplier<CompletableFuture<Outcome>> call = () -> {
            CommandStream stream = node.newStream();
            return stream.submit(ONE);
        };

        assertAllEnd(300, call, () -> node.queryAndWait(ONE, PATIENCE));
    }

    @Test
    void threadsBeyondTheLimitCountAsPendingCalls() {
        RaftNode node = node(KEY + " = 0\nbalsa.limits.max-pending-calls = 8");
        Outcome busy = new Outcome.NotAppended(Reason.BUSY);

        await().atMost(PATIENCE).pollInSameThread().until(() -> {
            CompletableFuture<Outcome> call = node.submit(ONE);
            var _ = call.thenApply(_ -> Thread.currentThread().isVirtual() && released.join());
            await().atMost(PATIENCE).until(call::isDone);
            return call.join().equals(busy);
        });

        released.complete(true);
        await().atMost(PATIENCE).until(() -> node.submit(ONE).join().isApplied());
    }
}
