package io.balsa.server.parity;

import static io.balsa.server.parity.EmbeddedCluster.TIMEOUT;
import static io.balsa.server.parity.EmbeddedCluster.eventually;
import static io.balsa.server.parity.Tally.ADD;
import static io.balsa.server.parity.Tally.COUNT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.api.ClusterOutcome;
import io.balsa.api.Command;
import io.balsa.api.CommandClaim;
import io.balsa.api.CommandFeed;
import io.balsa.api.CommandId;
import io.balsa.api.CommandStream;
import io.balsa.api.Freshness;
import io.balsa.api.Outcome;
import io.balsa.api.OutcomeHandler;
import io.balsa.api.Reason;
import io.balsa.api.ReplicatedStateMachine;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** The calls of a {@link ReplicatedStateMachine}. */
abstract class CallSuite {
    private static final int LONGEST = 1 << 20;

    private final Supplier<ReplicatedStateMachine> connect;
    private ReplicatedStateMachine calls;
    private long count;

    CallSuite(Supplier<ReplicatedStateMachine> connect) {
        this.connect = connect;
    }

    @BeforeEach
    void connect() {
        calls = connect.get();
        count = calls.queryAndWait(COUNT, TIMEOUT).asLong();
    }

    @Test
    void everyFormOfCallSeesTheCommandsBeforeIt() {
        assertThat(calls.submitAndWait(ADD, TIMEOUT).asLong()).isEqualTo(++count);
        assertThat(calls.submit(ADD).join().asLong()).isEqualTo(++count);
        assertThat(handled(handler -> calls.submit(new UnsafeBuffer(ADD), 0, 1, 0, handler)))
                .isEqualTo(++count);
        UnsafeBuffer prefixed = new UnsafeBuffer(new byte[] {1, 0, 0, 0, ADD[0]});
        assertThat(handled(handler -> calls.submitAll(prefixed, 0, prefixed.capacity(), 0, handler)))
                .isEqualTo(++count);
        assertThat(handled(this::claim)).isEqualTo(++count);
        CommandId id = calls.reserveId(TIMEOUT).join();
        Outcome.Applied reserved = (Outcome.Applied) calls.submitAndWait(id, ADD, TIMEOUT);

        assertThat(calls.whatBecameOf(id, TIMEOUT).join().asLong()).isEqualTo(++count);
        assertThat(calls.query(COUNT).join().asLong()).isEqualTo(count);
        assertThat(handled(handler -> calls.query(new UnsafeBuffer(COUNT), 0, 0, 0, handler)))
                .isEqualTo(count);
        assertThat(calls.queryAndWait(COUNT, Freshness.since(reserved.index()), TIMEOUT)
                        .asLong())
                .isEqualTo(count);
        assertThat(calls.queryAndWait(COUNT, Freshness.within(TIMEOUT), TIMEOUT).asLong())
                .isLessThanOrEqualTo(count);
        CompletableFuture<Outcome> chained = calls.submit(ADD)
                .thenApply(_ -> calls.submit(ADD).join())
                .thenApply(_ -> calls.submitAndWait(ADD, TIMEOUT));
        assertThat(chained.join().asLong()).isEqualTo(count + 3);
        eventually(() -> assertThat(
                        calls.withoutSession().submitAndWait(ADD, TIMEOUT).isApplied())
                .isTrue());
        eventually(() -> assertThat(calls.members(TIMEOUT).join())
                .isInstanceOfSatisfying(
                        ClusterOutcome.Done.class,
                        done -> assertThat(done.membership().voters()).hasSize(3)));
    }

    private boolean claim(OutcomeHandler handler) {
        CommandClaim claim = new CommandClaim();
        assertThat(calls.tryClaim(1, 0, handler, claim)).isTrue();
        claim.buffer().putBytes(0, ADD);
        claim.commit();
        return true;
    }

    @Test
    void callsThatCannotSucceedGetTheirReason() {
        assertThat(calls.submitAndWait(new byte[LONGEST + 1], TIMEOUT))
                .isEqualTo(new Outcome.NotAppended(Reason.TOO_LARGE));
        assertThat(calls.queryAndWait(Tally.POISON, TIMEOUT)).isEqualTo(new Outcome.NotAppended(Reason.FAILED));
        assertThat(calls.queryAndWait(COUNT, Freshness.since(1L << 40), TIMEOUT))
                .isEqualTo(new Outcome.NotAppended(Reason.FAILED));
        assertThat(calls.submit(ADD, Duration.ZERO).join()).isEqualTo(new Outcome.NotAppended(Reason.DEADLINE));
        eventually(() ->
                assertThat(calls.transferLeadership(7, TIMEOUT).join()).isInstanceOf(ClusterOutcome.Refused.class));
        for (Runnable waiting : List.<Runnable>of(
                () -> calls.submitAndWait(ADD, TIMEOUT),
                () -> calls.queryAndWait(COUNT, TIMEOUT),
                () -> calls.query(COUNT).join())) {
            assertThatThrownBy(() -> onTheLoop(calls, waiting))
                    .hasCauseInstanceOf(IllegalStateException.class)
                    .hasMessageContaining("loop");
        }
        assertThat(calls.submitAndWait(new byte[LONGEST], Duration.ofNanos(Long.MAX_VALUE))
                        .asLong())
                .isEqualTo(count + 1);
    }

    @Test
    void aStreamAppliesAPrefixOfItsCommandsInOrder() {
        CommandStream stream = calls.newStream();
        List<CompletableFuture<Outcome>> before =
                Stream.generate(() -> stream.submit(ADD)).limit(200).toList();
        CompletableFuture<Outcome> read = stream.query(COUNT);
        CompletableFuture<Outcome> failed = stream.submit(new byte[LONGEST + 1]);
        CompletableFuture<Outcome> after = stream.submit(ADD);

        for (CompletableFuture<Outcome> call : before) {
            assertThat(call.join().asLong()).isEqualTo(++count);
        }
        assertThat(read.join().asLong()).isEqualTo(count);
        assertThat(failed.join()).isEqualTo(new Outcome.NotAppended(Reason.TOO_LARGE));
        assertThat(after.join()).isEqualTo(new Outcome.NotAppended(Reason.STREAM_BROKEN));
        stream.resume();
        assertThat(stream.submitAndWait(ADD, TIMEOUT).asLong()).isEqualTo(count + 1);
    }

    @Test
    void aFeedWaitsForCommandsAndLosesItsCursorToTheNextReader() {
        long first = ((Outcome.Applied) calls.submitAndWait(ADD, TIMEOUT)).index();
        List<Long> indexes = new CopyOnWriteArrayList<>();
        CommandFeed.Handler collect = command -> indexes.add(command.index());
        try (CommandFeed feed = calls.tail("reader", first)) {
            assertThat(feed.poll(collect, TIMEOUT)).isOne();
            var waiting = CompletableFuture.supplyAsync(() -> feed.poll(collect, TIMEOUT), Thread::startVirtualThread);
            long second = ((Outcome.Applied) calls.submitAndWait(ADD, TIMEOUT)).index();
            assertThat(waiting.join()).isOne();
            feed.commit().join();
            assertThat(calls.cursors(TIMEOUT).join().get("reader")).isGreaterThan(second);

            CommandFeed successor = calls.tail("reader");
            long third = ((Outcome.Applied) calls.submitAndWait(ADD, TIMEOUT)).index();
            assertThat(successor.poll(collect, TIMEOUT)).isOne();
            successor.close();

            assertThat(indexes).containsExactly(first, second, third);
            eventually(() -> assertThatThrownBy(() -> feed.poll(_ -> {}, TIMEOUT))
                    .isInstanceOf(CommandFeed.CursorLostException.class));
            assertThatThrownBy(() -> successor.poll(collect, TIMEOUT)).hasMessageContaining("closed");
        } finally {
            calls.deleteCursor("reader", TIMEOUT).join();
        }
        assertThat(calls.cursors(TIMEOUT).join()).doesNotContainKey("reader");
    }

    @Test
    void aFeedWithEventsWaitsForATimer() {
        long first = ((Outcome.Applied) calls.submitAndWait(Tally.ADD_AGAIN_LATER, TIMEOUT)).index();
        List<String> inputs = new CopyOnWriteArrayList<>();
        CommandFeed.EventHandler collect = new CommandFeed.EventHandler() {
            @Override
            public void onCommand(Command command) {
                inputs.add("command " + command.index());
            }

            @Override
            public void onTimer(long timer, long index, long clusterTimeMs) {
                inputs.add("timer " + timer);
            }
        };
        try (CommandFeed feed = calls.tail(first)) {
            while (inputs.size() < 2) {
                assertThat(feed.pollWithEvents(collect, TIMEOUT)).isPositive();
            }
        }

        assertThat(inputs).containsExactly("command " + first, "timer " + first);
    }

    /** Runs an action in an outcome handler, and throws what it threw as the cause. */
    static void onTheLoop(ReplicatedStateMachine calls, Runnable action) {
        Result result = new Result();
        CompletableFuture<Void> done = result.value.thenRun(action);
        assertThat(calls.query(new UnsafeBuffer(COUNT), 0, 0, 0, result)).isTrue();
        done.join();
    }

    private static long handled(Predicate<OutcomeHandler> call) {
        Result result = new Result();
        assertThat(call.test(result)).isTrue();
        return result.value.join();
    }

    private static final class Result implements OutcomeHandler {
        final CompletableFuture<Long> value = new CompletableFuture<>();

        @Override
        public void onApplied(long correlationId, long index, DirectBuffer result, int offset, int length) {
            value.complete(result.getLong(offset));
        }

        @Override
        public void onNotAppended(long correlationId, Reason reason) {
            value.completeExceptionally(new AssertionError(reason));
        }

        @Override
        public void onUnknown(long correlationId, Reason reason) {
            onNotAppended(correlationId, reason);
        }
    }
}
