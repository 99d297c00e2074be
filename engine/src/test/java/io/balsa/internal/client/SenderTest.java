package io.balsa.internal.client;

import static io.balsa.codec.ReplyStatus.NOT_APPENDED;
import static io.balsa.internal.client.CallForms.PLAIN;
import static io.balsa.internal.client.CallForms.SUBMIT;
import static io.balsa.internal.client.CallsFixture.TIMEOUT_NS;
import static java.nio.ByteOrder.LITTLE_ENDIAN;
import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.api.Reason;
import io.balsa.codec.ReplyStatus;
import io.balsa.codec.RequestKind;
import io.balsa.config.LimitsConfig;
import io.balsa.internal.client.SenderFixture.Sent;
import io.balsa.spi.CommandNumber;
import java.util.List;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** How batches are numbered, retried, split and answered. */
class SenderTest {
    private static final List<String> ABCD = List.of("a", "b", "c", "d");
    private static final String[] SINGLES = {"ONCE 1 [a]", "ONCE 2 [b]", "ONCE 3 [c]", "ONCE 4 [d]"};

    private final SenderFixture link =
            new SenderFixture(CallsFixture.limits().maxPendingCalls(8)).openSession(SenderFixture.SESSION);
    private final CallsFixture queue = link.queue;
    private final List<String> outcomes = queue.outcomes.told;

    private Sent sendBatch(int kind) {
        queue.submitAll(kind, 1, ABCD);
        List<Sent> sent = link.send();
        assertThat(sent).hasSize(1);
        return sent.getFirst();
    }

    private List<Sent> assertSends(String... expected) {
        List<Sent> sent = link.send();
        assertThat(sent).extracting(Sent::toString).containsExactly(expected);
        return sent;
    }

    private void expire() {
        queue.nowNs += TIMEOUT_NS;
        queue.calls.sweep(queue.nowNs, true);
    }

    private void assertNothingIsHeld() {
        assertThat(queue.calls.openCount()).isZero();
        assertThat(queue.calls.heldBytes()).isZero();
        assertThat(queue.fill("")).isEqualTo(8);
    }

    @Test
    void batchesTakeConsecutiveNumbersAndNameTheLowestThatIsOpen() {
        Sent first = sendBatch(SUBMIT);
        link.applied(first, 20, false, List.of("A", "B"));
        queue.submitAll(SUBMIT, 5, List.of("e", "f"));
        Sent second = assertSends("ONCE_BATCH 5 [e, f]").getFirst();

        assertThat(first).hasToString("ONCE_BATCH 1 [a, b, c, d]");
        assertThat(second.session()).isEqualTo(SenderFixture.SESSION);
        assertThat(CommandNumber.lowest(second.sequence())).isEqualTo(3);
    }

    @Test
    void commandsWithoutASessionHaveASequenceEach() {
        Sent first = sendBatch(PLAIN);
        Sent second = sendBatch(PLAIN);

        assertThat(first.kind()).isEqualTo(RequestKind.SUBMIT_BATCH);
        assertThat(first.session()).isEqualTo(SenderFixture.PROCESS);
        assertThat(second.sequence()).isEqualTo(first.sequence() + 4);
    }

    @Test
    void aRetryIsTheSameBatchUnderANewToken() {
        Sent first = sendBatch(SUBMIT);
        link.loseLink();
        Sent second = assertSends(first.toString()).getFirst();
        link.refuse(first, NOT_APPENDED, Reason.BUSY);
        link.applied(first, 20, false, ABCD);
        assertThat(outcomes).isEmpty();
        assertThat(link.sender.ignoredReplies()).isEqualTo(2);

        link.applied(second, 20, false, List.of("A", "", "C", ""));

        assertThat(outcomes).containsExactly("1 applied A", "2 applied ", "3 applied C", "4 applied ");
        assertNothingIsHeld();
    }

    @Test
    void aCommandBehindAnExpiredOneAndAWaitingOneIsSentOnce() {
        SenderFixture without = new SenderFixture(CallsFixture.limits()).withoutSession();
        CallsFixture calls = without.queue;
        calls.submit(1, "s");
        assertThat(without.send()).extracting(Sent::toString).containsExactly("SUBMIT [s]");

        calls.call(PLAIN, 2, "expires", 1);
        calls.take().forEach(without.sender::add);
        calls.submit(3, "waits");
        calls.take().forEach(without.sender::add);
        calls.call(PLAIN, 4, "once", TIMEOUT_NS);
        calls.nowNs += 2;

        List<Sent> sent = without.send();
        assertThat(sent).extracting(Sent::toString).containsExactly("SUBMIT [once]");
        without.applied(sent.getFirst(), 20, false, List.of("done"));
        assertThat(without.send()).isEmpty();
        assertThat(calls.outcomes.told).hasSize(2).endsWith("4 applied done");
    }

    @Test
    void aLostBatchWithoutASessionIsUnknown() {
        sendBatch(PLAIN);
        link.loseLink();

        assertSends();
        assertThat(outcomes).hasSize(4).allMatch(outcome -> outcome.endsWith("unknown LEADER_LOST"));
    }

    @ParameterizedTest
    @ValueSource(ints = {-1, 0, 27})
    void aBatchIsSplitForALeaderThatTakesNoneOrOnlyShorterOnes(int limit) {
        queue.submitAll(SUBMIT, 1, ABCD);
        link.sender.limitBatches(limit);
        assertSends(SINGLES).reversed().forEach(each -> link.applied(each, 20, false, each.payloads()));

        assertThat(outcomes).containsExactly("4 applied d", "3 applied c", "2 applied b", "1 applied a");
        assertNothingIsHeld();
    }

    @Test
    void laterBatchesFollowTheLimitOfTheLeader() {
        link.sender.limitBatches(18);
        queue.submitAll(SUBMIT, 1, ABCD);
        assertSends("ONCE_BATCH 1 [a, b]", "ONCE_BATCH 3 [c, d]");
        link.sender.limitBatches(Integer.MAX_VALUE);
        queue.submitAll(SUBMIT, 5, List.of("e", "f", "g", "x".repeat(250)));

        assertThat(link.send()).extracting(each -> each.payloads().size()).containsExactly(3, 1);
    }

    @Test
    void theCommandsOfASplitBatchStayBetweenItsNeighbours() {
        queue.call(PLAIN, 0, "before", TIMEOUT_NS);
        queue.submitAll(SUBMIT, 1, List.of("a", "b"));
        queue.call(PLAIN, 9, "after", TIMEOUT_NS);
        link.sender.limitBatches(0);

        assertSends("SUBMIT [before]", "ONCE 1 [a]", "ONCE 2 [b]", "SUBMIT [after]");
    }

    @Test
    void aBatchInDoubtKeepsItsNumbersAndItsDoubtWhenItIsSplit() {
        Sent batch = sendBatch(SUBMIT);
        link.loseLink();
        link.sender.limitBatches(0);
        List<Sent> singles = assertSends(SINGLES);
        link.applied(batch, 20, false, ABCD);
        link.applied(singles.get(0), 20, false, List.of("A"));
        link.refuse(singles.get(1), NOT_APPENDED, Reason.BUSY);
        expire();

        assertThat(outcomes)
                .containsExactly("1 applied A", "2 unknown DEADLINE", "3 unknown DEADLINE", "4 unknown DEADLINE");
        assertThat(queue.calls.numbers().lowest()).isEqualTo(2);
        assertNothingIsHeld();
    }

    @Test
    void aBatchThatIsTooLargeForTheLeaderIsSplitAndOnlyItsLongCommandFails() {
        link.refuse(sendBatch(SUBMIT), NOT_APPENDED, Reason.TOO_LARGE);
        List<Sent> singles = assertSends(SINGLES);
        link.refuse(singles.get(1), NOT_APPENDED, Reason.TOO_LARGE);
        link.applied(singles.get(2), 20, false, List.of("C"));

        assertThat(outcomes).containsExactly("2 not TOO_LARGE", "3 applied C");
    }

    @Test
    void aRefusalEndsEveryCommandOfTheBatchAndClosesItsNumbers() {
        link.refuse(sendBatch(SUBMIT), NOT_APPENDED, Reason.FAILED);

        assertThat(outcomes).containsExactly("1 not FAILED", "2 not FAILED", "3 not FAILED", "4 not FAILED");
        assertThat(queue.calls.numbers().lowest()).isEqualTo(5);
        assertNothingIsHeld();
    }

    @Test
    void aBatchOfAnEndedSessionIsNumberedAgainInTheNext() {
        link.refuse(sendBatch(SUBMIT), NOT_APPENDED, Reason.FORGOTTEN);
        link.openSession(30);

        assertThat(assertSends("ONCE_BATCH 5 [a, b, c, d]").getFirst().session())
                .isEqualTo(30);
        assertThat(queue.calls.numbers().lowest()).isEqualTo(5);
    }

    @Test
    void aBatchInDoubtIsNotRepeatedInAnotherSession() {
        sendBatch(SUBMIT);
        link.loseLink();
        link.refuse(link.send().getFirst(), NOT_APPENDED, Reason.FORGOTTEN);
        link.openSession(30);

        assertSends();
        assertThat(outcomes).hasSize(4).allMatch(outcome -> outcome.endsWith("unknown FORGOTTEN"));
    }

    @Test
    void resultsMayComeInSeveralBlocksAndEachCountsOnce() {
        Sent batch = sendBatch(SUBMIT);
        for (int copy = 0; copy < 2; copy++) {
            link.applied(batch, 20, false, List.of("A"));
        }
        for (int copy = 0; copy < 2; copy++) {
            link.applied(batch, 21, true, List.of("B", "C"));
        }
        link.applied(batch, 23, true, List.of("D"));

        assertThat(outcomes).containsExactly("1 applied A", "2 applied B", "3 applied C", "4 applied D");
        assertThat(link.sender.ignoredReplies()).isEqualTo(2);
        assertNothingIsHeld();
    }

    @Test
    void afterALostBlockOnlyTheRestIsAskedForAgain() {
        Sent batch = sendBatch(SUBMIT);
        link.applied(batch, 20, false, List.of("A"));
        link.applied(batch, 22, true, List.of("C", "D"));
        assertThat(outcomes).containsExactly("1 applied A");
        link.loseLink();

        assertSends("ONCE 2 [b]", "ONCE 3 [c]", "ONCE 4 [d]")
                .forEach(each -> link.applied(each, 19 + each.number(), false, each.payloads()));

        assertThat(outcomes).containsExactly("1 applied A", "2 applied b", "3 applied c", "4 applied d");
        assertNothingIsHeld();
    }

    @Test
    void afterALostFirstBlockTheWholeBatchIsAskedForAgain() {
        Sent batch = sendBatch(SUBMIT);
        link.applied(batch, 22, true, List.of("C", "D"));
        link.refuse(batch, ReplyStatus.UNKNOWN, Reason.LEADER_LOST);

        assertThat(outcomes).isEmpty();
        assertSends(batch.toString());
    }

    @ParameterizedTest
    @ValueSource(ints = {PLAIN, SUBMIT})
    void theRestOfABatchThatIsAnsweredInPartIsNeverReportedAsNotAppended(int kind) {
        Sent batch = sendBatch(kind);
        link.applied(batch, 20, false, List.of("A", "B"));
        link.refuse(batch, NOT_APPENDED, Reason.NOT_LEADER);
        link.room = 0;
        assertSends();
        expire();

        assertThat(outcomes.subList(2, 4)).allMatch(outcome -> outcome.contains(" unknown "));
        assertNothingIsHeld();
    }

    @Test
    void damagedResultsAnswerNothing() {
        Sent batch = sendBatch(SUBMIT);
        UnsafeBuffer results = LengthPrefixed.of(List.of("AA", "BB"));
        List<Integer> cuts = List.of(0, 1, 3, 5, 7, 10, 11);
        cuts.forEach(cut -> link.reply(batch, ReplyStatus.RESULTS, 20, 0, new UnsafeBuffer(results, 0, cut)));
        for (int wrong : new int[] {-1, 1, 3, Integer.MAX_VALUE}) {
            results.putInt(6, wrong, LITTLE_ENDIAN);
            link.reply(batch, ReplyStatus.RESULTS, 20, 0, results);
        }
        link.applied(batch, 20, false, List.of("A", "B", "C", "D", "one too many"));
        assertThat(outcomes).isEmpty();
        assertThat(link.sender.ignoredReplies()).isEqualTo(12);

        link.applied(batch, 20, false, ABCD);

        assertThat(outcomes).hasSize(4);
    }

    @Test
    void aLeaderThatTakesNothingNowKeepsTheOrderOfItsOwnBatches() {
        queue.submitAll(SUBMIT, 1, List.of("a", "b"));
        queue.submitAll(PLAIN, 3, List.of("c", "d", "e"));
        queue.take().forEach(link.sender::add);

        assertThat(link.sender.sendHere((request, session, sequence) -> request.count() == 3, queue.nowNs))
                .isZero();
        assertThat(link.sender.sendHere((request, session, sequence) -> request.count() == 2, queue.nowNs))
                .isEqualTo(2);
        assertSends("SUBMIT_BATCH [c, d, e]");
    }

    /** A leader answers a probe after the commands before it, so a slow one among them is not blamed on the read. */
    @Test
    void afterASilenceTheProbeLeavesBehindTheRepeatedCommands() {
        link.sender.probe(link, 2, ++link.epoch, queue.nowNs);
        queue.submit(1, "slow");
        queue.call(CallForms.QUERY, 2, "read", TIMEOUT_NS);
        link.send();
        link.sender.onSilence(++link.epoch);
        assertThat(link.sender.isProbeDue(queue.nowNs, TIMEOUT_NS)).isFalse();

        assertSends("ONCE 1 [slow]");

        assertThat(link.sender.isProbeDue(queue.nowNs, TIMEOUT_NS)).isTrue();
    }

    @Test
    void repeatedReadsDoNotFloodALinkThatIsNotMeasuredYet() {
        SenderFixture other = new SenderFixture(LimitsConfig.builder());
        String kib = "x".repeat(1024);
        for (int id = 0; id < 40; id++) {
            other.queue.call(CallForms.QUERY, id, kib, TIMEOUT_NS);
        }
        assertThat(other.send()).hasSize(40);
        other.loseLink();
        other.sender.onOtherNode();
        other.queue.call(CallForms.QUERY, 40, kib.repeat(40), TIMEOUT_NS);

        assertThat(other.send()).hasSizeBetween(1, 30);
    }
}
