package io.balsa.internal.client;

import static io.balsa.internal.client.CallsFixture.MS;
import static io.balsa.internal.client.CallsFixture.TIMEOUT_NS;
import static io.balsa.internal.client.CallsFixture.limits;
import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.api.CommandClaim;
import io.balsa.api.Outcome;
import io.balsa.api.Reason;
import io.balsa.codec.RequestKind;
import io.balsa.config.LimitsConfig;
import io.balsa.spi.CommandBatch;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Test;

/** Where batches begin and end, and what the queue refuses. */
class CallQueueTest {
    private final CallsFixture queue = new CallsFixture(limits());

    @Test
    void commandsBetweenTwoTurnsFormOneBatch() {
        queue.submit(1, "a");
        queue.submit(2, "");
        queue.submit(3, "ccc");
        assertThat(queue.echo()).containsExactly(List.of("a", "", "ccc"));
        queue.submit(4, "d");

        assertThat(queue.echo()).containsExactly(List.of("d"));
        assertThat(queue.outcomes.told).containsExactly("1 applied a", "2 applied ", "3 applied ccc", "4 applied d");
        assertThat(queue.calls.isQuiet()).isTrue();
    }

    @Test
    void aSingleCommandKeepsTheFormOfEarlierReleases() {
        queue.submit(1, "abc");

        assertThat(queue.take()).singleElement().satisfies(request -> {
            assertThat(request.wireKind()).isEqualTo(RequestKind.SUBMIT);
            assertThat(request.length()).isEqualTo(3);
        });
    }

    @Test
    void anotherKindOfCommandEndsTheBatch() {
        queue.submit(1, "a");
        queue.call(CallForms.PLAIN, 2, "b", TIMEOUT_NS);
        queue.call(CallForms.PLAIN, 3, "c", TIMEOUT_NS);
        queue.submit(4, "d");
        queue.call(CallForms.CLUSTER, 5, "e", TIMEOUT_NS);
        queue.submit(6, "f");

        assertThat(queue.echo())
                .containsExactly(List.of("a"), List.of("b", "c"), List.of("d"), List.of("e"), List.of("f"));
    }

    @Test
    void queriesStandAloneAndDoNotEndTheBatch() {
        queue.submit(1, "a");
        queue.call(CallForms.QUERY, 2, "q", TIMEOUT_NS);
        queue.call(CallForms.QUERY, 3, "r", TIMEOUT_NS);
        queue.submit(4, "b");

        assertThat(queue.echo()).containsExactly(List.of("a", "b"), List.of("q"), List.of("r"));
    }

    @Test
    void aBatchHasTheLatestDeadlineOfCommandsWithinAMillisecondOfItsFirst() {
        long[] timeoutsNs = {10 * MS, 11 * MS, 9 * MS, 11 * MS + 1, 5 * MS};
        for (long timeoutNs : timeoutsNs) {
            queue.call(CallForms.SUBMIT, 0, "c", timeoutNs);
        }
        List<Request> taken = queue.take();

        assertThat(taken).extracting(Request::count).containsExactly(3, 1, 1);
        assertThat(taken.stream().map(request -> request.deadlineNs() - queue.nowNs))
                .containsExactly(11 * MS, 11 * MS + 1, 5 * MS);
    }

    @Test
    void aBatchIsNoLongerThanTheLongestCommand() {
        String half = "x".repeat((256 - CommandBatch.HEADER_LENGTH) / 2 - CommandBatch.PREFIX_LENGTH);
        List<String> commands = List.of(half, half, half, half + "y", "z".repeat(256), "");
        commands.forEach(command -> queue.submit(0, command));
        List<Request> taken = queue.take();

        assertThat(taken).extracting(Request::count).containsExactly(2, 1, 1, 1, 1);
        assertThat(taken.getFirst().length()).isEqualTo(256);
        assertThat(taken.stream().map(CallsFixture::payloads).flatMap(List::stream))
                .containsExactlyElementsOf(commands);
    }

    @Test
    void aBatchFitsAUsualFrameWhereCommandsMayBeLonger() {
        CallsFixture roomy = new CallsFixture(LimitsConfig.builder());
        roomy.submitAll(CallForms.SUBMIT, 0, Collections.nCopies(100, "x".repeat(1000)));
        List<Request> taken = roomy.take();

        assertThat(taken).extracting(Request::count).containsExactly(31, 31, 31, 7);
        assertThat(taken).allMatch(request -> request.length() <= CallBuffer.USUAL_BATCH_LENGTH);
    }

    @Test
    void aTurnTakesCommandsPerTurnAndLeavesTheRest() {
        CallsFixture few = new CallsFixture(limits().commandsPerTurn(3));
        few.submitAll(CallForms.SUBMIT, 0, List.of("a", "b", "c", "d", "e", "f", "g"));

        assertThat(few.echo()).containsExactly(List.of("a", "b", "c"));
        few.submit(7, "h");
        assertThat(few.echo()).containsExactly(List.of("d", "e", "f"));
        assertThat(few.echo()).containsExactly(List.of("g", "h"));
        assertThat(few.calls.hasWaiting()).isFalse();
    }

    @Test
    void eachCallOfABatchReachesItsOwnCaller() {
        Outcomes other = new Outcomes();
        UnsafeBuffer command = new UnsafeBuffer(new byte[] {'x'});
        queue.submit(1, "a");
        queue.submit(2, "b");
        queue.calls.forms().call(CallForms.SUBMIT, command, 0, 1, TIMEOUT_NS, 3, other);
        CompletableFuture<Outcome> future = queue.calls.forms().call(CallForms.SUBMIT, command, 0, 1, TIMEOUT_NS);
        queue.submit(5, "e");

        assertThat(queue.echo()).hasSize(1);
        queue.calls.completions().drain();
        assertThat(queue.outcomes.told).containsExactly("1 applied a", "2 applied b", "5 applied e");
        assertThat(other.told).containsExactly("3 applied x");
        assertThat(future.join()).usingRecursiveComparison().isEqualTo(new Outcome.Applied(13, 1, new byte[] {'x'}));
    }

    @Test
    void aHandlerThatThrowsDoesNotKeepTheRestOfItsBatchWaiting() {
        queue.outcomes.thrown = new AssertionError("expected by the test");
        queue.submitAll(CallForms.SUBMIT, 1, List.of("a", "b"));
        queue.echo();

        assertThat(queue.outcomes.told).containsExactly("1 applied a", "2 applied b");
    }

    @Test
    void callsAreTakenUpToTheLimitAndAgainWhenOthersHaveEnded() {
        CallsFixture few = new CallsFixture(limits().maxPendingCalls(600));
        assertThat(few.fill("")).isEqualTo(600);
        Request first = few.take().getFirst();
        int ended = first.count();
        assertThat(few.submit(0, "")).isFalse();

        few.calls.notAppended(first, Reason.BUSY);

        assertThat(few.fill("")).isEqualTo(ended);
    }

    @Test
    void aFutureCountsAsPendingUntilItIsCompleted() {
        CallsFixture one = new CallsFixture(limits().maxPendingCalls(1));
        CompletableFuture<Outcome> future = one.calls.forms().call(CallForms.SUBMIT, new UnsafeBuffer(0, 0), 0, 0);
        one.echo();
        assertThat(one.submit(1, "a")).isFalse();

        one.calls.completions().drain();

        assertThat(future).isCompletedWithValueMatching(Outcome::isApplied);
        assertThat(one.submit(1, "a")).isTrue();
    }

    @Test
    void queuedAndHeldBytesAreBounded() {
        String command = "x".repeat(128 - CommandBatch.PREFIX_LENGTH);
        List<Request> held = new ArrayList<>();
        for (int round = 0; round < 2; round++) {
            assertThat(queue.fill(command)).isEqualTo(32);
            assertThat(queue.calls.waitingBytes()).isEqualTo(4096);
            held.addAll(queue.take());
        }
        assertThat(queue.fill(command)).isZero();

        held.forEach(request -> queue.calls.unknown(request, Reason.LEADER_LOST));

        assertThat(queue.fill(command)).isEqualTo(32);
    }

    @Test
    void callsForTheSessionFindRoomWhenCallersHaveTakenAll() {
        CallsFixture one = new CallsFixture(limits().maxPendingCalls(1));
        assertThat(one.fill("a")).isOne();

        assertThat(one.call(CallForms.SESSION, 9, "open", TIMEOUT_NS)).isTrue();
        CallsFixture.echo(one.calls, one.take().getLast());

        assertThat(one.outcomes.told).containsExactly("9 applied open");
        assertThat(one.submit(2, "b")).as("they free no room either").isFalse();
    }

    @Test
    void aTokenFindsNothingOnceItsRequestHasEnded() {
        queue.submit(1, "a");
        Request first = queue.take().getFirst();
        long token = first.token();
        assertThat(queue.calls.find(token)).isSameAs(first);
        CallsFixture.echo(queue.calls, first);
        queue.submit(2, "b");

        assertThat(queue.take()).as("from the pool").containsExactly(first);
        for (long other : new long[] {token, -1, Integer.MAX_VALUE, Long.MIN_VALUE}) {
            assertThat(queue.calls.find(other)).isNull();
        }
    }

    @Test
    void aBatchThatExpiredInTheQueueIsNotAppended() {
        queue.submitAll(CallForms.SUBMIT, 1, List.of("a", "b"));
        queue.nowNs += TIMEOUT_NS;

        assertThat(queue.take()).isEmpty();
        assertThat(queue.outcomes.told).containsExactly("1 not DEADLINE", "2 not DEADLINE");
    }

    /** A leader drops a sending whose generation is not above the last one of its slot. */
    @Test
    void generationsOfASlotKeepRisingWhenBuffersAreReleased() {
        CallsFixture fixture = new CallsFixture(CallsFixture.limits());
        Random random = new Random(1);
        Map<Integer, Integer> generations = new HashMap<>();
        for (int round = 0; round < 200; round++) {
            for (int reads = random.nextInt(40); reads > 0; reads--) {
                assertThat(fixture.call(CallForms.QUERY, reads, "r", CallsFixture.TIMEOUT_NS))
                        .isTrue();
            }
            for (Request request : fixture.take()) {
                if (random.nextBoolean()) {
                    fixture.calls.retry(request, false);
                }
                long token = request.token();
                int generation = (int) (token >>> Integer.SIZE);
                Integer before = generations.put((int) token, generation);
                assertThat(before == null || generation - before > 0).isTrue();
                fixture.calls.releaseBuffers();
                assertThat(fixture.calls.find(token)).isSameAs(request);
                CallsFixture.echo(fixture.calls, request);
            }
            fixture.calls.releaseBuffers();
        }
    }

    @Test
    void releasingBuffersKeepsQueuedCallsAndOpenClaims() {
        CallsFixture fixture = new CallsFixture(CallsFixture.limits());
        CommandClaim claim = new CommandClaim();
        fixture.submit(1, "a");
        fixture.claim(2, "b", claim);
        fixture.calls.releaseBuffers();
        claim.commit();
        assertThat(fixture.echo()).containsExactly(List.of("a", "b"));
    }

    @Test
    void releasingBuffersDoesNotWaitForACallerThatHoldsTheLock() {
        CallQueue calls = new CallQueue(CallsFixture.limits().build(), () -> 0);
        Request pooled = calls.spare().onBegun(CallForms.SUBMIT, null, 0, 0);
        calls.recycle(pooled);
        long stamp = calls.lock();
        calls.releaseBuffers();
        calls.unlock(stamp);
        assertThat(calls.spare()).isSameAs(pooled);
        calls.recycle(pooled.onBegun(CallForms.SUBMIT, null, 0, 0));
        calls.releaseBuffers();
        assertThat(calls.spare()).isNotSameAs(pooled);
    }
}
