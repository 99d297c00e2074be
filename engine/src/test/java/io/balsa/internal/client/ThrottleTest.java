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
import java.util.List;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Rule 90. The node keeps five requests, and answers one every 2 ms. Calls have a timeout of a second. */
class ThrottleTest {
    private static final int NODE_QUEUE = 5;

    private final SenderFixture link = new SenderFixture(LimitsConfig.builder()).openSession(SenderFixture.SESSION);
    private final CallsFixture queue = link.queue;
    private final List<String> outcomes = queue.outcomes.told;
    private final ArrayDeque<Sent> admitted = new ArrayDeque<>();
    private long ms;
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
                if (admitted.size() < NODE_QUEUE) {
                    admitted.add(request);
                } else {
                    refusedByNode++;
                    link.refuse(request, ReplyStatus.NOT_APPENDED, Reason.BUSY);
                }
            }
            queue.calls.sweep(queue.nowNs, true);
            queue.calls.flush(queue.nowNs);
            queue.nowNs += MS;
        }
    }
}
