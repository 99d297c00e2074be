package io.balsa.internal.client.lane;

import io.balsa.api.Reason;
import io.balsa.internal.client.CallKinds;
import io.balsa.internal.client.ClusterCalls;
import io.balsa.internal.client.PendingCalls;
import io.balsa.internal.client.Request;
import io.balsa.internal.client.Request.Place;
import io.balsa.internal.client.Request.State;

/**
 * Calls that the replicas would not recognize if they came twice: commands without a session, and calls about the session or the cluster. One that
 * may have arrived ends as unknown, unless it only asks for something. Loop thread.
 */
final class OtherLane extends Lane {
    /** Sent, and to be sent once more under the same token, by which the same leader recognizes it. The first sending may still be answered. */
    static final State REPEATING = new State("REPEATING", Place.LANE, true);

    /** @param kind any of those that it takes */
    OtherLane(PendingCalls calls, int kind) {
        super(calls, kind);
    }

    @Override
    boolean isOwed(Request request, long epoch) {
        return request.state == REPEATING || super.isOwed(request, epoch);
    }

    @Override
    boolean onUnknown(Request request, Reason reason) {
        if (request.kind() == CallKinds.LOOKUP) {
            return repeatIfHarmless(request);
        }
        calls.unknown(request, reason);
        return false;
    }

    @Override
    void onLost(Request request) {
        if (!repeatIfHarmless(request)) {
            calls.unknown(request, Reason.LEADER_LOST);
        }
    }

    /** A change or a transfer may still be in progress. */
    @Override
    void onOvertaken(Request request) {
        if (request.kind() != CallKinds.CLUSTER || isQuestion(request)) {
            onLost(request);
        } else {
            request.markInDoubt();
            move(request, REPEATING);
            goBackTo(request);
        }
    }

    @Override
    boolean repeatIfHarmless(Request request) {
        boolean isHarmless = isQuestion(request);
        if (isHarmless) {
            retry(request, false);
        }
        return isHarmless;
    }

    private static boolean isQuestion(Request request) {
        return request.kind() == CallKinds.LOOKUP
                || (request.kind() == CallKinds.CLUSTER
                        && ClusterCalls.asksForMembers(request.buffer(), request.offset(), request.length()));
    }

    /** Another leader would not recognize the requests that wait to be sent once more: they count as sent in that epoch. */
    void cancelRepetitions(long epoch) {
        for (Request request = first; request != null; request = request.nextInLane) {
            if (request.state == REPEATING) {
                onSent(request, SENT, epoch);
            }
        }
    }
}
