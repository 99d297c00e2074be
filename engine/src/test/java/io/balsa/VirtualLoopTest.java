package io.balsa;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.api.Command;
import io.balsa.api.ResultWriter;
import io.balsa.api.StateMachine;
import io.balsa.internal.platform.GcPauses;
import io.balsa.internal.runtime.RingNetwork;
import io.balsa.node.Counter;
import io.balsa.testing.MemoryDisk;
import io.balsa.testing.MemoryJournal;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.LongSupplier;
import java.util.logging.LogRecord;
import java.util.logging.Logger;
import jdk.jfr.consumer.RecordingStream;
import org.agrona.DirectBuffer;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The state machine of a node runs on a virtual thread with a carrier of its own. */
@Timeout(60)
class VirtualLoopTest {
    private static final Duration PATIENCE = Duration.ofSeconds(30);
    private static final byte[] COMMAND = {1};

    @ParameterizedTest
    @ValueSource(strings = {"", "balsa.loop.profile = low-latency", "balsa.loop.profile = virtual"})
    void applyRunsOnAVirtualThreadWhoseCarrierIsTheNodes(String settings) {
        CompletableFuture<Thread> thread = new CompletableFuture<>();
        CompletableFuture<String> mounted = new CompletableFuture<>();
        try (RaftNode node = start(settings, () -> {
            thread.complete(Thread.currentThread());
            mounted.complete(Thread.currentThread().toString());
        })) {
            assertThat(node.submitAndWait(COMMAND, PATIENCE).isApplied()).isTrue();
        }
        assertThat(thread.join().isVirtual()).isTrue();
        assertThat(mounted.join()).endsWith("@balsa-loop-1");
    }

    @Test
    void aBlockedStateMachineIsLoggedWithItsStackAndCounted() {
        List<LogRecord> lines = new CopyOnWriteArrayList<>();
        CompletableFuture<Void> released = new CompletableFuture<>();
        Logger logger = Logger.getLogger("io.balsa.loop");
        logger.setFilter(line -> !lines.add(line));
        try (RaftNode node = start("", () -> waitInTheStateMachine(released))) {
            var outcome = node.submit(COMMAND, PATIENCE);
            Awaitility.await().atMost(PATIENCE).until(() -> !lines.isEmpty());
            released.complete(null);

            assertThat(outcome.join().isApplied()).isTrue();
            assertThat(node.counters().get(Counter.BLOCKED_NS)).isPositive();
        } finally {
            logger.setFilter(null);
        }
        assertThat(lines.getFirst().getMessage()).contains("balsa-loop-1 has been blocked");
        assertThat(lines.getFirst().getThrown().getStackTrace())
                .extracting(StackTraceElement::getMethodName)
                .contains("waitInTheStateMachine");
    }

    @Test
    void aCollectionInASlowCommitIsLoggedAndRecorded() {
        List<String> events = new CopyOnWriteArrayList<>();
        try (CapturedLog log = new CapturedLog("io.balsa.node");
                RecordingStream recording = new RecordingStream();
                RaftNode node =
                        start("balsa.slow-commits { threshold = 1ms, log-interval = 0s }", VirtualLoopTest::collect)) {
            recording.enable("io.balsa.SlowCommit");
            recording.onEvent("io.balsa.SlowCommit", event -> events.add(event.getString("message")));
            recording.startAsync();

            assertThat(node.submitAndWait(COMMAND, PATIENCE).isApplied()).isTrue();

            Awaitility.await()
                    .atMost(PATIENCE)
                    .untilAsserted(() -> assertThat(log.containing("node 1: a commit took"))
                            .anySatisfy(line -> assertThat(line)
                                    .contains("garbage collection for")
                                    .isIn(events)));
        }
    }

    /** Goes on until the pauses add up to more than the threshold. */
    private static void collect() {
        LongSupplier pausedNs = GcPauses.totalNs();
        long before = pausedNs.getAsLong();
        while (pausedNs.getAsLong() - before < 3_000_000) {
            System.gc();
        }
    }

    private static void waitInTheStateMachine(CompletableFuture<Void> released) {
        released.join();
    }

    private static RaftNode start(String settings, Runnable onApply) {
        return RaftNode.builder(new ThreadedCluster(settings).config(1, 1))
                .journal((identity, config) -> new MemoryJournal(new MemoryDisk()))
                .transport((identity, config) -> new RingNetwork().open(1))
                .stateMachine(new StateMachine() {
                    @Override
                    public void apply(Command command, ResultWriter result) {
                        onApply.run();
                    }

                    @Override
                    public void query(DirectBuffer query, int offset, int length, ResultWriter result) {}
                })
                .start();
    }
}
