package io.balsa.internal.client;

import static io.balsa.internal.client.CallsFixture.MS;
import static io.balsa.internal.client.CallsFixture.TIMEOUT_NS;
import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.api.Outcome;
import io.balsa.api.Reason;
import io.balsa.codec.ReplyStatus;
import io.balsa.config.LimitsConfig;
import io.balsa.internal.client.SenderFixture.Sent;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.function.LongUnaryOperator;
import java.util.function.Predicate;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Rule 90. The node keeps five requests, and answers one every 2 ms. Calls have a timeout of a second. */
class ThrottleTest {
    private final SenderFixture link = new SenderFixture(LimitsConfig.builder()).openSession(SenderFixture.SESSION);
    private final CallsFixture queue = link.queue;
    private final List<String> outcomes = queue.outcomes.told;
    private final ArrayDeque<Sent> admitted = new ArrayDeque<>();
    private int nodeQueue = 5;
    private long ms;

    /** What the node's refusals report, by the time in milliseconds. */
    private LongUnaryOperator stalledNs = _ -> 0;

    private Predicate<Sent> isStalled = _ -> true;

    private int calls;
    private int refusedAtOnce;
    private int refusedByNode;

    @ParameterizedTest
    @ValueSource(ints = {CallForms.SUBMIT, CallForms.PLAIN, CallForms.QUERY})
    void anOverloadThatEndsWithinTheTimeoutLosesNoCall(int kind) {
        offer(kind, 900);
        pass(1_000);

        assertThat(outcomes).hasSize(900).allMatch(outcome -> outcome.contains("applied"));
    }

    @ParameterizedTest
    @ValueSource(ints = {CallForms.SUBMIT, CallForms.PLAIN, CallForms.QUERY})
    void aLastingOverloadIsRefusedAtOnceAndTheCapacityIsServed(int kind) {
        offer(kind, 3_000);
        outcomes.clear();
        refusedAtOnce = 0;
        refusedByNode = 0;

        offer(kind, 2_000);

        assertThat(outcomes).hasSize(1_000).allMatch(outcome -> outcome.contains("applied"));
        assertThat(refusedAtOnce).isBetween(990, 1_010);
        assertThat(refusedByNode).isLessThanOrEqualTo(1_000);
    }

    @Test
    void aCallThatWaitsTooLongIsCertainlyRefused() {
        offer(CallForms.PLAIN, 3_000);
        pass(1_000);

        assertThat(outcomes)
                .hasSize(calls - refusedAtOnce)
                .anyMatch(outcome -> outcome.endsWith("not BUSY"))
                .allMatch(outcome -> outcome.contains("applied") || outcome.endsWith("not BUSY"));
    }

    @Test
    void aLongerTimeoutIsStillAcceptedAndSoAreOtherKinds() {
        offer(CallForms.PLAIN, 3_000);

        assertThat(queue.call(CallForms.PLAIN, -1, "short", TIMEOUT_NS / 2)).isFalse();
        assertThat(queue.call(CallForms.PLAIN, -2, "long", 10 * TIMEOUT_NS)).isTrue();
        assertThat(queue.call(CallForms.QUERY, -3, "read", TIMEOUT_NS / 2)).isTrue();
    }

    @Test
    void aBlockingCallDoesNotWaitForRoomThatWouldComeTooLate() {
        offer(CallForms.PLAIN, 3_000);

        Outcome outcome =
                queue.calls.forms().callAndWait(CallForms.PLAIN, new UnsafeBuffer(new byte[1]), 0, 1, TIMEOUT_NS / 2);

        assertThat(outcome).isEqualTo(new Outcome.NotAppended(Reason.BUSY));
    }

    @Test
    void aBurstIsWelcomeAgainAfterTheOverload() {
        offer(CallForms.PLAIN, 3_000);
        pass(2_000);
        outcomes.clear();

        offer(CallForms.PLAIN, 900);
        pass(1_000);

        assertThat(outcomes).hasSize(900).allMatch(outcome -> outcome.contains("applied"));
    }

    @ParameterizedTest
    @ValueSource(ints = {CallForms.SUBMIT, CallForms.PLAIN, CallForms.QUERY})
    void aCallThatAnOutageHasMadeLateIsNotBlamedOnABusyNode(int kind) {
        link.room = 0;
        queue.call(kind, 0, "c", TIMEOUT_NS);
        pass(990);
        link.room = Integer.MAX_VALUE;
        nodeQueue = 0;
        pass(20);

        assertThat(refusedByNode).isPositive();
        assertThat(outcomes).containsExactly("0 not DEADLINE");
    }

    @ParameterizedTest
    @ValueSource(ints = {CallForms.SUBMIT, CallForms.PLAIN, CallForms.QUERY})
    void neitherAreThoseThatWaitBehindOthersAfterIt(int kind) {
        link.room = 0;
        offer(kind, 100);
        pass(850);
        link.room = Integer.MAX_VALUE;
        pass(300);

        assertThat(outcomes)
                .hasSize(100)
                .anyMatch(outcome -> outcome.contains("applied"))
                .anyMatch(outcome -> outcome.endsWith("not DEADLINE"))
                .noneMatch(outcome -> outcome.endsWith("BUSY"));
    }

    @ParameterizedTest
    @ValueSource(ints = {CallForms.SUBMIT, CallForms.PLAIN, CallForms.QUERY})
    void norIsOneThatMeetsTheOutageAfterARefusal(int kind) {
        nodeQueue = 0;
        queue.call(kind, 0, "c", TIMEOUT_NS);
        pass(10);
        link.room = 0;
        pass(1_000);

        assertThat(refusedByNode).isPositive();
        assertThat(outcomes).containsExactly("0 not DEADLINE");
    }

    @ParameterizedTest
    @ValueSource(ints = {CallForms.SUBMIT, CallForms.PLAIN, CallForms.QUERY})
    void aCallThatIsRefusedForThreeQuartersOfItsTimeIsBusyDespiteAnOutage(int kind) {
        refuseAfterAnOutage(kind, 400);

        assertThat(outcomes).containsExactly("0 not BUSY");
    }

    @ParameterizedTest
    @ValueSource(ints = {CallForms.SUBMIT, CallForms.PLAIN, CallForms.QUERY})
    void theBacklogAfterAPauseOfLessThanHalfOfTheTimeoutIsNoOverload(int kind) {
        refuseAfterAnOutage(kind, 900);

        assertThat(outcomes).containsExactly("0 not DEADLINE");
    }

    @ParameterizedTest
    @ValueSource(ints = {CallForms.SUBMIT, CallForms.PLAIN, CallForms.QUERY})
    void behindTheCallersOwnQueueSuchASilenceIsNoOutage(int kind) {
        offer(kind, 50);
        link.room = 0;
        pass(400);
        link.room = Integer.MAX_VALUE;
        nodeQueue = 0;
        pass(610);

        assertThat(outcomes)
                .hasSize(50)
                .anyMatch(outcome -> outcome.endsWith("not BUSY"))
                .noneMatch(outcome -> outcome.endsWith("DEADLINE"));
    }

    /** The call has a timeout of two seconds. */
    private void refuseAfterAnOutage(int kind, int outageMs) {
        nodeQueue = 0;
        link.room = 0;
        queue.call(kind, 0, "c", 2 * TIMEOUT_NS);
        pass(outageMs);
        link.room = Integer.MAX_VALUE;
        pass(2_010 - outageMs);
    }

    /** The node serves something once in each period. */
    @ParameterizedTest
    @CsvSource({"100, BUSY", "240, BUSY", "400, DEADLINE", "5000, DEADLINE"})
    void longStallsOfANodeThatRefusesAreAnOutage(int periodMs, Reason reason) {
        nodeQueue = 0;
        stalledNs = nowMs -> nowMs % periodMs * MS;
        queue.call(CallForms.SUBMIT, 0, "c", TIMEOUT_NS);
        queue.call(CallForms.PLAIN, 1, "c", TIMEOUT_NS);
        queue.call(CallForms.QUERY, 2, "c", TIMEOUT_NS);
        pass(1_010);

        assertThat(outcomes).hasSize(3).allMatch(outcome -> outcome.endsWith("not " + reason));
    }

    @Test
    void aStallCountsOnlyForTheCallsThatHaveWaitedForIt() {
        nodeQueue = 0;
        stalledNs = nowMs -> nowMs < 800 ? nowMs * MS : 0;
        queue.call(CallForms.PLAIN, 0, "c", TIMEOUT_NS);
        pass(650);
        queue.call(CallForms.PLAIN, 1, "c", TIMEOUT_NS);
        pass(1_010);

        assertThat(outcomes).containsExactly("0 not DEADLINE", "1 not BUSY");
    }

    @ParameterizedTest
    @ValueSource(ints = {CallForms.QUERY, CallForms.CLUSTER})
    void answersThatNeedNoDiskEndNoOutageOfCommands(int kind) {
        queue.call(CallForms.PLAIN, 0, "c", TIMEOUT_NS);
        assertThat(link.send()).as("never answered").hasSize(1);
        queue.call(CallForms.PLAIN, 1, "c", TIMEOUT_NS);
        link.refuse(link.send().getLast(), ReplyStatus.NOT_APPENDED, Reason.BUSY);
        for (int id = 2; id < 13; id++) {
            queue.call(kind, id, "c", TIMEOUT_NS);
            pass(100);
        }

        assertThat(outcomes).contains("1 not DEADLINE").anyMatch(outcome -> outcome.contains("applied"));
    }

    @ParameterizedTest
    @ValueSource(ints = {CallForms.PLAIN, CallForms.QUERY})
    void resultsThatComeAfterTheirDeadlinesAreNoOutage(int kind) {
        List<Sent> expired = new ArrayList<>();
        for (int id = 0; id < 10; id++) {
            queue.call(kind, id, "c", 50 * MS);
            expired.addAll(link.send());
        }
        queue.call(kind, 10, "never answered", 2 * TIMEOUT_NS);
        link.send();
        queue.call(kind, 11, "c", TIMEOUT_NS);
        link.refuse(link.send().getLast(), ReplyStatus.NOT_APPENDED, Reason.BUSY);
        link.room = 0;
        for (Sent request : expired) {
            pass(101);
            link.applied(request, ms, false, request.payloads());
        }

        assertThat(outcomes).contains("11 not BUSY").noneMatch(outcome -> outcome.contains("applied"));
    }

    @Test
    void aStallOfCommandsIsNoneOfReads() {
        nodeQueue = 0;
        queue.call(CallForms.PLAIN, 0, "command", TIMEOUT_NS);
        queue.call(CallForms.QUERY, 1, "read", TIMEOUT_NS);
        isStalled = request -> request.payloads().contains("command");
        stalledNs = nowMs -> nowMs * MS;
        pass(1_010);

        assertThat(outcomes).containsExactlyInAnyOrder("0 not DEADLINE", "1 not BUSY");
    }

    @ParameterizedTest
    @CsvSource({"-9223372036854775808, BUSY", "9223372036854775807, DEADLINE"})
    void anImpossibleStallFailsNothingElse(long reportedNs, Reason reason) {
        nodeQueue = 0;
        stalledNs = _ -> reportedNs;
        queue.call(CallForms.PLAIN, 0, "c", TIMEOUT_NS);
        pass(1_010);

        assertThat(outcomes).containsExactly("0 not " + reason);
    }

    @Test
    void readsHaveNoOutageWhileCommandsAreAnswered() {
        queue.call(CallForms.QUERY, 0, "c", TIMEOUT_NS);
        queue.call(CallForms.QUERY, 1, "c", TIMEOUT_NS);
        List<Sent> reads = link.send();
        link.refuse(reads.getLast(), ReplyStatus.NOT_APPENDED, Reason.BUSY);
        calls = 2;
        for (int i = 0; i < 11; i++) {
            offer(CallForms.PLAIN, 1);
            pass(100);
        }

        assertThat(outcomes).contains("1 not BUSY");
    }

    @Test
    void anOrdinaryWaitIsNoOutageEvenForAShortTimeout() {
        queue.call(CallForms.QUERY, 0, "c", 150 * MS);
        queue.call(CallForms.QUERY, 1, "c", 150 * MS);
        link.refuse(link.send().getLast(), ReplyStatus.NOT_APPENDED, Reason.BUSY);
        pass(160);

        assertThat(outcomes).contains("1 not BUSY");
    }

    @Test
    void theTimeBeforeACallIsNoOutage() {
        offer(CallForms.PLAIN, 1);
        pass(5_000);
        outcomes.clear();
        nodeQueue = 0;
        offer(CallForms.PLAIN, 1);
        pass(1_010);

        assertThat(outcomes).containsExactly("1 not BUSY");
    }

    /** Twice the capacity. */
    private void offer(int kind, int forMs) {
        for (int i = 0; i < forMs; i++) {
            refusedAtOnce += queue.call(kind, calls++, "c", TIMEOUT_NS) ? 0 : 1;
            pass(1);
        }
    }

    private void pass(int forMs) {
        for (int i = 0; i < forMs; i++) {
            queue.calls.onTurn(queue.nowNs);
            if (++ms % 2 == 0 && admitted.poll() instanceof Sent oldest) {
                link.applied(oldest, ms, false, oldest.payloads());
            }
            for (Sent request : link.send()) {
                if (admitted.size() < nodeQueue) {
                    admitted.add(request);
                } else {
                    refusedByNode++;
                    link.reply(
                            request,
                            ReplyStatus.NOT_APPENDED,
                            isStalled.test(request) ? stalledNs.applyAsLong(ms) : 0,
                            Reason.BUSY.code(),
                            new UnsafeBuffer(new byte[0]));
                }
            }
            queue.calls.sweep(queue.nowNs, true);
            link.sender.flush(queue.nowNs);
            queue.nowNs += MS;
        }
    }
}
