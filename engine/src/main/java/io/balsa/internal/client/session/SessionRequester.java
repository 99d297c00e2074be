package io.balsa.internal.client.session;

import io.balsa.api.OutcomeHandler;
import io.balsa.api.Reason;
import io.balsa.internal.client.CallKinds;
import io.balsa.internal.client.PendingCalls;
import org.agrona.DirectBuffer;

/** Makes the calls about the session of this process. The queue always takes them. Loop thread. */
public final class SessionRequester {
    static final long TIMEOUT_NS = 1_000_000_000;

    /** After a refusal. */
    static final long PAUSE_NS = 10_000_000;

    /** After a refusal that is likely to last. */
    static final long LONG_PAUSE_NS = 1_000_000_000;

    private static final int MOST_DOUBLINGS = 4;

    final PendingCalls calls;

    /** When the session was last polled. */
    long nowNs;

    private int doublings;

    /** Handles a request that is harmless to repeat, so that an unknown outcome is as good as a refusal. */
    interface Repeatable extends OutcomeHandler {
        @Override
        default void onUnknown(long correlationId, Reason reason) {
            onNotAppended(correlationId, reason);
        }
    }

    SessionRequester(PendingCalls calls) {
        this.calls = calls;
        this.nowNs = calls.turnNs();
    }

    /** Whether that refusal is due to this process's certificate, so that asking again is of no use. */
    public static boolean isDenial(Reason reason) {
        return reason == Reason.WRITE_ROLE_NEEDED
                || reason == Reason.OPERATE_ROLE_NEEDED
                || reason == Reason.REMOVED_MEMBER;
    }

    void ask(DirectBuffer request, long timeoutNs, OutcomeHandler handler) {
        calls.forms().call(CallKinds.SESSION, request, 0, request.capacity(), timeoutNs, 0, handler);
    }

    /** With a timeout that doubles when one passes: a fixed one would never be met by a slow cluster, and each repetition adds an entry. */
    void askWithBackOff(DirectBuffer request, OutcomeHandler handler) {
        int used = doublings;
        long askedAtNs = nowNs;
        ask(request, TIMEOUT_NS << used, new OutcomeHandler() {
            @Override
            public void onApplied(long correlationId, long index, DirectBuffer result, int offset, int length) {
                doublings = nowNs - askedAtNs < TIMEOUT_NS / 2 ? 0 : doublings;
                handler.onApplied(correlationId, index, result, offset, length);
            }

            @Override
            public void onNotAppended(long correlationId, Reason reason) {
                handler.onNotAppended(correlationId, reason);
            }

            @Override
            public void onUnknown(long correlationId, Reason reason) {
                doublings = reason == Reason.DEADLINE ? Math.clamp(used + 1, doublings, MOST_DOUBLINGS) : doublings;
                handler.onUnknown(correlationId, reason);
            }
        });
    }
}
