package io.balsa.internal.client;

import static io.balsa.codec.ReplyStatus.NOT_APPENDED;
import static io.balsa.internal.client.CallsFixture.MS;
import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.api.Reason;
import io.balsa.codec.RequestKind;
import io.balsa.internal.client.SenderFixture.Sent;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

/** Rule 71: the leader refuses to hold a reserved id apart, as it does for a session that holds too many. */
class UnheldIdTest {
    private static final long LONG_NS = TimeUnit.HOURS.toNanos(1);

    private final SenderFixture link = new SenderFixture(CallsFixture.limits()).openSession(SenderFixture.SESSION);
    private int refusedHolds;

    private void reserveBeforeACommand(boolean isCommandRefused) {
        link.session.reserve(LONG_NS);
        link.queue.call(CallForms.SUBMIT, 1, "a", LONG_NS);
        for (int ms = 0; ms < 3_000 && !link.queue.calls.unknownOutcomes().hasUnsettled(); ms++) {
            link.queue.nowNs += MS;
            link.session.poll(link.queue.nowNs, true);
            link.queue.calls.sweep(link.queue.nowNs, true);
            link.send().forEach(request -> answer(request, isCommandRefused));
        }
        assertThat(refusedHolds).isPositive();
    }

    private void answer(Sent request, boolean isCommandRefused) {
        if (request.kind() == RequestKind.SESSION) {
            refusedHolds++;
            link.refuse(request, NOT_APPENDED, Reason.FAILED);
        } else if (isCommandRefused) {
            link.refuse(request, NOT_APPENDED, Reason.BUSY);
        } else {
            link.applied(request, 20, false, List.of("A"));
        }
    }

    @Test
    void anUnusedIdExpiresOnceItHoldsUpOtherCommands() {
        reserveBeforeACommand(true);

        assertThat(link.queue.calls.unknownOutcomes().hasUnsettled()).isTrue();
    }

    @Test
    void anIdThatHoldsUpNothingStaysReserved() {
        reserveBeforeACommand(false);

        assertThat(link.queue.calls.unknownOutcomes().hasUnsettled()).isFalse();
        assertThat(link.queue.outcomes.told).containsExactly("1 applied A");
    }
}
