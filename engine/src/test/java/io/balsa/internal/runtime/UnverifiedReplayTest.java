package io.balsa.internal.runtime;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.api.CommandFeed;
import io.balsa.api.StateInspector;
import io.balsa.config.DivergenceConfig;
import io.balsa.internal.runtime.SessionCluster.Remote;
import io.balsa.internal.runtime.TurnedCluster.Node;
import io.balsa.node.StateMachineException;
import io.balsa.spi.Journal;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** A restarted node has replayed its log, and the verdict waits for a state hash from another thread. */
@Timeout(60)
class UnverifiedReplayTest {
    private static final DivergenceConfig CHECKS = new DivergenceConfig(100_000_000, true, 100, 100_000_000);

    private final TurnedCluster cluster = new TurnedCluster(1);
    private final SessionCluster clients = new SessionCluster(cluster);
    private final UnsafeBuffer record = new UnsafeBuffer(new byte[Journal.REPLAY_RECORD_LENGTH]);
    private final Queue<Runnable> background = new ArrayDeque<>();
    private final List<Long> fed = new ArrayList<>();
    private final Remote listener = clients.client();

    private record DeferredHash(LongSupplier hash) implements StateInspector, StateInspector.PendingHash {
        @Override
        public long hashFormat() {
            return 1;
        }

        @Override
        public PendingHash beginHash(BooleanSupplier isOutOfTime) {
            return this;
        }

        @Override
        public boolean isDone() {
            return false;
        }

        @Override
        public long finish() {
            return hash.getAsLong();
        }

        @Override
        public void enableTestChecks() {}
    }

    @BeforeEach
    void sendAMessageThatIsLost() {
        cluster.keepSnapshots(TestConfigs.snapshots(1 << 30));
        Node node = restart(() -> 1);
        listener.submit(Adder.add(1));
        listener.isPaused = true;
        cluster.outcome(node.submit(Adder.addAndTell(99, node.adder.session, 1)));
        clients.pass(200);
        cluster.background = background::add;
    }

    @Test
    void readsMessagesAndTheFeedWaitForTheVerdict() {
        Node node = restart(() -> 1);
        CommandFeed feed = node.calls.feeds().tail(1);
        CompletableFuture<?> read = awaitHash(node, feed);
        assertThat(read).isNotDone();

        finishHash();

        clients.until("the read, the message and the feed", () -> {
            poll(feed);
            return read.isDone() && !listener.heard.numbers.isEmpty() && fed.size() == 2;
        });
        assertThat(listener.heard.numbers).containsExactly(100L);
    }

    @Test
    void nothingLeavesAReplayThatDiffers() {
        Node node = restart(() -> 2);
        CompletableFuture<?> read = awaitHash(node, node.calls.feeds().tail(1));

        finishHash();

        assertThatThrownBy(() -> clients.pass(10)).isInstanceOf(StateMachineException.class);
        assertThat(read).isNotDone();
        assertThat(listener.heard.numbers).isEmpty();
    }

    @Test
    void aHashThatFailsLeavesTheVerdictToTheResults() {
        Node node = restart(() -> {
            throw new IllegalStateException("cannot be hashed");
        });
        awaitHash(node, node.calls.feeds().tail(1));

        finishHash();

        assertThat(clients.await(node.add(1)).isApplied()).isTrue();
    }

    /** Returns a read that began meanwhile. */
    private CompletableFuture<?> awaitHash(Node node, CommandFeed feed) {
        listener.isPaused = false;
        CompletableFuture<?> read = node.sum();
        clients.until("the replay", () -> node.adder.sum() == 100);
        for (int i = 0; i < 300; i++) {
            clients.pass(1);
            poll(feed);
        }
        assertThat(fed).isEmpty();
        assertThat(listener.heard.numbers).isEmpty();
        return read;
    }

    private void poll(CommandFeed feed) {
        feed.poll(command -> fed.add(command.index()), Duration.ZERO);
    }

    private void finishHash() {
        assertThat(background).isNotEmpty();
        background.forEach(Runnable::run);
    }

    private Node restart(LongSupplier hash) {
        List.copyOf(cluster.nodes.values()).forEach(cluster::kill);
        Node node = cluster.start(1);
        node.adder.inspector = new DeferredHash(hash);
        node.loop.divergence().replay.start(record, 0, CHECKS, 0, false);
        node.loop.divergence().start(CHECKS);
        return node;
    }
}
