package io.balsa;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import io.balsa.api.CommandClaim;
import io.balsa.api.OutcomeHandler;
import io.balsa.api.Reason;
import io.balsa.api.ReplicatedStateMachine;
import io.balsa.internal.client.EchoTransport;
import io.balsa.internal.client.LengthPrefixed;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.function.Function;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** {@code submitAll} and {@code tryClaim} of the public classes, with their loops on threads. */
@Timeout(120)
class ManyCommandsTest {
    private static final Duration PATIENCE = Duration.ofMinutes(1);
    private static final UnsafeBuffer TWO = LengthPrefixed.of(List.of("a", "b"));

    private final Handler handler = new Handler();
    private final CommandClaim claim = new CommandClaim();

    /** Six commands, with the correlation ids 1 to 6, and one that is aborted. */
    private void useEveryForm(ReplicatedStateMachine calls) {
        assertThat(calls.submitAll(TWO, 0, TWO.capacity(), 1, handler)).isTrue();
        assertThat(calls.tryClaim(1, 3, handler, claim)).isTrue();
        claim.buffer().putByte(0, (byte) 'c');
        claim.commit();
        try (claim) {
            assertThat(calls.tryClaim(2, -1, handler, claim)).isTrue();
        }
        assertThat(calls.submitAll(TWO, 0, TWO.capacity(), PATIENCE, 4, handler))
                .isTrue();
        assertThat(calls.tryClaim(1, PATIENCE, 6, handler, claim)).isTrue();
        claim.buffer().putByte(0, (byte) 'd');
        claim.commit();
    }

    private void assertTimeoutsAndBadInput(ReplicatedStateMachine calls) throws InterruptedException {
        calls.submitAll(TWO, 0, TWO.capacity(), Duration.ZERO, 1, handler);
        calls.tryClaim(1, Duration.ZERO, 3, handler, claim);
        assertThat(handler.take(3)).containsExactly("1 not DEADLINE", "2 not DEADLINE", "3 not DEADLINE");
        claim.abort();
        assertThatIllegalArgumentException().isThrownBy(() -> calls.submitAll(TWO, 0, 7, 1, handler));
        assertThatIllegalArgumentException().isThrownBy(() -> calls.tryClaim(-1, 1, handler, claim));
    }

    private void assertClosed(ReplicatedStateMachine calls) throws InterruptedException {
        useEveryForm(calls);
        assertThat(handler.take(6)).allMatch(outcome -> outcome.endsWith(" not CLOSED"));
        assertThat(handler.outcomes).isEmpty();
    }

    @Test
    void onANode() throws InterruptedException {
        handler.describe = result -> String.valueOf(result.getLong(0));
        try (ThreadedCluster cluster = new ThreadedCluster("balsa.limits.submit-timeout = 60s")) {
            cluster.start(1);
            RaftNode node = cluster.leader();
            useEveryForm(node);
            assertThat(handler.take(6)).containsExactly("1 1", "2 2", "3 3", "4 4", "5 5", "6 6");
            useEveryForm(node.withoutSession());
            assertThat(handler.take(6)).containsExactly("1 7", "2 8", "3 9", "4 10", "5 11", "6 12");
            assertTimeoutsAndBadInput(node);
            assertTimeoutsAndBadInput(node.withoutSession());
            node.close();
            assertClosed(node);
            assertClosed(node.withoutSession());
        }
    }

    @Test
    void onAClient() throws InterruptedException {
        RaftClient client = RaftClient.builder(List.of("n1:1"))
                .cluster(EchoTransport.CLUSTER)
                .transport(EchoTransport::new)
                .submitTimeout(PATIENCE)
                .start();
        List<ReplicatedStateMachine> both = List.of(client, client.withoutSession());
        try (client) {
            for (ReplicatedStateMachine calls : both) {
                useEveryForm(calls);
                assertThat(handler.take(6)).containsExactly("1 a", "2 b", "3 c", "4 a", "5 b", "6 d");
                assertTimeoutsAndBadInput(calls);
            }
        }
        for (ReplicatedStateMachine calls : both) {
            assertClosed(calls);
        }
    }

    private static final class Handler implements OutcomeHandler {
        private final BlockingQueue<String> outcomes = new LinkedBlockingQueue<>();
        private Function<DirectBuffer, String> describe = result -> {
            byte[] bytes = new byte[result.capacity()];
            result.getBytes(0, bytes);
            return new String(bytes, UTF_8);
        };

        List<String> take(int count) throws InterruptedException {
            List<String> taken = new ArrayList<>();
            while (taken.size() < count) {
                taken.add(outcomes.take());
            }
            return taken;
        }

        @Override
        public void onApplied(long correlationId, long index, DirectBuffer result, int offset, int length) {
            outcomes.add(correlationId + " " + describe.apply(new UnsafeBuffer(result, offset, length)));
        }

        @Override
        public void onNotAppended(long correlationId, Reason reason) {
            outcomes.add(correlationId + " not " + reason);
        }

        @Override
        public void onUnknown(long correlationId, Reason reason) {
            outcomes.add(correlationId + " unknown " + reason);
        }
    }
}
