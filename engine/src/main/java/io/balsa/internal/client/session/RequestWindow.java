package io.balsa.internal.client.session;

import static io.balsa.internal.client.session.SessionRequester.PAUSE_NS;

import io.balsa.api.CommandId;
import io.balsa.api.OutcomeHandler;
import io.balsa.api.Reason;
import io.balsa.codec.SessionChange;
import io.balsa.internal.client.SessionCalls;
import org.agrona.DirectBuffer;

/**
 * Limits the requests in flight that a session makes about single commands. The limit doubles with each round trip, because their open numbers
 * can hold up other callers. A failure resets it, which spares a slow cluster. Loop thread.
 */
final class RequestWindow {
    private static final int INITIAL = 4;
    private static final int MAX = 4_096;

    /** Many times the length of a request, so that callers keep most of the queue. */
    private static final int QUEUE_BYTES_PER_REQUEST = 512;

    /** Losses of the leader in a row that a failover can explain. */
    private static final int USUAL_LOSSES = 3;

    /** The pause doubles so often, to five seconds. */
    private static final int MOST_LOSSES = 9;

    private final SessionRequester requester;
    private int limit = INITIAL;
    private int inFlight;
    private long pausedUntilNs;

    /** How often in a row the leader was lost with requests in flight. */
    private int losses;

    RequestWindow(SessionRequester requester) {
        this.requester = requester;
        this.pausedUntilNs = requester.nowNs;
    }

    boolean hasRoom() {
        return requester.nowNs - pausedUntilNs >= 0
                && (inFlight < INITIAL
                        || (inFlight < limit && requester.calls.couldTake(inFlight * QUEUE_BYTES_PER_REQUEST)))
                && !requester.calls.isClosed();
    }

    /** An unknown outcome is followed by a pause. After a refusal, the handler decides. */
    void ask(SessionChange change, CommandId id, OutcomeHandler handler) {
        inFlight++;
        int earlierLosses = losses;
        DirectBuffer request = SessionCalls.encode(change, id.session(), id.number(), id.check(), 0);
        requester.askWithBackOff(request, new OutcomeHandler() {
            @Override
            public void onApplied(long correlationId, long index, DirectBuffer result, int offset, int length) {
                inFlight--;
                limit = Math.min(MAX, limit + 1);
                forgetLosses();
                handler.onApplied(correlationId, index, result, offset, length);
            }

            @Override
            public void onNotAppended(long correlationId, Reason reason) {
                onFailed();
                handler.onNotAppended(correlationId, reason);
            }

            @Override
            public void onUnknown(long correlationId, Reason reason) {
                onFailed();
                pause(reason == Reason.LEADER_LOST ? onLeaderLost(earlierLosses) : PAUSE_NS);
                handler.onUnknown(correlationId, reason);
            }
        });
    }

    private void onFailed() {
        inFlight--;
        limit = INITIAL;
    }

    /**
     * Each repetition adds an entry. Without a growing pause, clients on unstable links would keep a slow leader so far behind that no link lasts
     * until an answer.
     *
     * @param earlier the {@link #losses} when the request was sent, so that all requests in flight count as one
     * @return the pause before the next request
     */
    private long onLeaderLost(int earlier) {
        losses = earlier == losses ? Math.min(losses + 1, MOST_LOSSES) : losses;
        return PAUSE_NS << (losses <= USUAL_LOSSES ? 0 : losses);
    }

    void pause(long ns) {
        pausedUntilNs = requester.nowNs + Math.max(ns, pausedUntilNs - requester.nowNs);
    }

    /** The leader has applied something in time, so a pause that has grown ends. */
    void forgetLosses() {
        pausedUntilNs = losses > USUAL_LOSSES ? requester.nowNs : pausedUntilNs;
        losses = 0;
    }
}
