package io.balsa;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.api.ClusterOutcome;
import io.balsa.api.Command;
import io.balsa.api.Outcome;
import io.balsa.api.Reason;
import io.balsa.api.ReplicatedStateMachine;
import io.balsa.api.ResultWriter;
import io.balsa.api.StateMachine;
import io.balsa.testing.MemoryJournal;
import java.time.Duration;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import org.agrona.DirectBuffer;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Nodes on their own threads. */
@Timeout(120)
class RaftNodeTest {
    private static final Duration PATIENCE = Duration.ofSeconds(20);

    private ThreadedCluster cluster = new ThreadedCluster("");

    @AfterEach
    void close() {
        cluster.close();
    }

    @Test
    void tenThousandVirtualThreadsBlockAtOnce() throws Exception {
        cluster.start(3);
        cluster.awaitAgreement(cluster.submitFromVirtualThreads(10_000, 5), 50_000);
    }

    @Tag("thorough")
    @Test
    void aHundredThousandVirtualThreadsBlockAtOnce() throws Exception {
        cluster.start(3);
        cluster.awaitAgreement(cluster.submitFromVirtualThreads(100_000, 2), 200_000);
    }

    @Test
    void manyMoreCallersThanSlotsAllGetTheirTurn() throws Exception {
        cluster = new ThreadedCluster("balsa.limits.max-pending-calls = 64, balsa.limits.submit-timeout = 1m");
        cluster.start(3);
        cluster.awaitAgreement(cluster.submitFromVirtualThreads(5_000, 4), 20_000);
    }

    @Test
    void closingWhileCallersCallLeavesNobodyWaiting() throws Exception {
        cluster.start(1);
        RaftNode node = cluster.nodes.getFirst();
        CountDownLatch underWay = new CountDownLatch(1000);
        try (var threads = Executors.newVirtualThreadPerTaskExecutor()) {
            for (int i = 0; i < 200; i++) {
                threads.submit(() -> {
                    while (node.submitAndWait(CountingService.ONE, PATIENCE).isApplied()) {
                        underWay.countDown();
                    }
                });
            }
            assertThat(underWay.await(20, TimeUnit.SECONDS)).isTrue();
            node.close();
        }
        assertThat(node.awaitStop()).isNull();
    }

    @Tag("thorough")
    @Test
    void anInterruptEndsTheWaiting() throws Exception {
        cluster.start(3);
        cluster.nodes.subList(1, 3).forEach(RaftNode::close);
        AtomicReference<Outcome> outcome = new AtomicReference<>();
        Thread caller = Thread.ofVirtual()
                .start(() -> outcome.set(cluster.nodes.getFirst().submitAndWait(CountingService.ONE, PATIENCE)));
        Awaitility.await().until(() -> caller.getState() == Thread.State.WAITING);

        caller.interrupt();
        caller.join();

        assertThat(outcome.get()).isEqualTo(new Outcome.Unknown(Reason.DEADLINE));
    }

    @Test
    void aMissingPartIsNamed() {
        assertThatThrownBy(() -> RaftNode.builder(cluster.config(1, 1)).start()).hasMessageContaining("stateMachine");
    }

    @Test
    void closeReturnsWhenWhatIsChainedToAFutureIsDone() {
        cluster.start(1);
        RaftNode node = cluster.nodes.getFirst();
        AtomicBoolean isDone = new AtomicBoolean();
        CountDownLatch begun = new CountDownLatch(1);
        node.submit(CountingService.ONE).thenAccept(outcome -> {
            begun.countDown();
            Awaitility.await().until(node::isStopped);
            isDone.set(true);
        });
        Awaitility.await().until(() -> begun.getCount() == 0);

        node.close();

        assertThat(isDone).isTrue();
    }

    @Test
    void commandsWithoutSessionAreTheOnlyDifferenceWithoutOne() {
        cluster.start(1);
        ReplicatedStateMachine plain = cluster.leader().withoutSession();

        assertThat(plain.members(PATIENCE).join())
                .isEqualTo(cluster.leader().members(PATIENCE).join());
        assertThat(plain.transferLeadership(7, PATIENCE).join()).isInstanceOf(ClusterOutcome.Refused.class);
    }

    @Test
    void nothingStaysOpenWhenTheTransportCannotBeOpened() {
        AtomicReference<MemoryJournal> journal = new AtomicReference<>();
        assertThatThrownBy(() -> RaftNode.builder(cluster.config(1, 1))
                        .journal((identity, config) -> {
                            journal.set(new MemoryJournal());
                            return journal.get();
                        })
                        .transport((identity, config) -> {
                            throw new IllegalStateException("port in use");
                        })
                        .stateMachine(new CountingService())
                        .start())
                .hasMessage("port in use");
        assertThatThrownBy(() -> journal.get().flush()).hasMessageContaining("closed");
    }

    /** Counts commands. */
    static final class CountingService implements StateMachine {
        static final byte[] ONE = {1};
        static final byte[] NOTHING = {};

        private volatile long count;

        long count() {
            return count;
        }

        @Override
        public void apply(Command command, ResultWriter result) {
            if (command.length() > 1) {
                throw new IllegalArgumentException("only ones");
            }
            long next = count + 1;
            count = next;
            result.putLong(next);
        }

        @Override
        public void query(DirectBuffer query, int offset, int length, ResultWriter result) {
            if (length > 1) {
                throw new IllegalArgumentException("no such question");
            }
            result.putLong(count);
        }
    }
}
