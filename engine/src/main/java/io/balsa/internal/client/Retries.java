package io.balsa.internal.client;

import static io.balsa.internal.client.Request.NOT_SENT;
import static io.balsa.internal.client.Request.REPEATED;

import io.balsa.api.Reason;
import io.balsa.codec.CommandOrder;
import io.balsa.internal.client.Sender.Listener;

/** Decides whether a request that was refused or lost is sent again, or ends. Loop thread. */
final class Retries {
    private final PendingCalls calls;
    private final OwnSession session;
    private final Sequencer sequencer;
    private final Runnable relist;

    /** @param relist makes the {@link Sender} look for unsent requests */
    Retries(PendingCalls calls, OwnSession session, Runnable relist) {
        this.calls = calls;
        this.session = session;
        this.sequencer = calls.sequencer();
        this.relist = relist;
    }

    /** Handles the refusals that concern the order, and passes the others on. {@code expected}: as for {@link Sequencer#onGap}. */
    void onNotAppended(Request request, Reason reason, long expected, Listener listener) {
        boolean isAdmitted = request.stage == Sequencer.Stage.ADMITTED;
        if (reason == Reason.BUSY && request.number != 0) {
            session.onBusy();
        }
        if (request.isVoid && reason != Reason.DISK_FULL && !OwnSession.isDenial(reason)) {
            sendAgain(request);
        } else if (!request.isChained()) {
            onRefused(request, reason, listener);
        } else if (reason == Reason.OUT_OF_ORDER) {
            if (request.order != CommandOrder.NEXT && request.answered() == 0) {
                sequencer.voidFrom(request);
            } else if (isAdmitted) {
                sequencer.onGap(request, expected);
            }
            sendAgain(request);
        } else if (reason == Reason.BUSY) {
            if (isAdmitted) {
                sequencer.onBusy(request);
            }
            sendAgain(request);
        } else if (reason == Reason.TOO_LARGE && request.count() == 1) {
            // Even in doubt: retries would hold up all later commands.
            calls.notAppended(request, reason);
        } else {
            sequencer.rewind(request);
            onRefused(request, reason, listener);
        }
    }

    /** An entry that another leader replaced is no reason to give up commands of a session. Neither is a full queue, once they may be applied. */
    private void onRefused(Request request, Reason reason, Listener listener) {
        boolean isOnce = request.number != 0;
        boolean isElsewhere = reason == Reason.NO_LEADER || reason == Reason.NOT_LEADER || reason == Reason.CLOSED;
        boolean isDelayed = reason == Reason.BUSY
                && !request.isRead()
                && (request.segment != null || (isOnce && session.isOrdered()));
        if (!isOnce && request.answered() > 0) {
            calls.unknown(request, Reason.LEADER_LOST);
        } else if ((OwnSession.isDenial(reason) || reason == Reason.DISK_FULL) && request.isInDoubt) {
            calls.unknown(request, reason);
        } else if (request.isReserved && reason == Reason.DEADLINE) {
            // A lookup has settled its id. Retries would hold up all later commands.
            calls.notAppended(request, reason);
        } else if (reason == Reason.TOO_LARGE && request.count() > 1) {
            request.isTooLarge = true;
            sendAgain(request);
        } else if (isOnce && reason == Reason.FORGOTTEN) {
            session.onForgotten(request.number);
            sendAgain(request);
        } else if (isElsewhere || isDelayed || (isOnce && (reason == Reason.SUPERSEDED || request.isInDoubt))) {
            sendAgain(request);
            listener.onRefused(reason);
        } else {
            calls.notAppended(request, reason);
        }
    }

    void onUnknown(Request request, Reason reason, Listener listener) {
        if (request.isRead() || request.kind == CallForms.LOOKUP || request.number != 0 || request.isVoid) {
            repeatIfHarmless(request);
            listener.onRefused(Reason.NOT_LEADER);
        } else {
            calls.unknown(request, reason);
        }
    }

    void sendAgain(Request request) {
        calls.renew(request);
        calls.hold(request, true);
        request.sentIn = NOT_SENT;
        request.isVoid = false;
        // A batch that waits is listed when its turn comes.
        if (request.stage != Sequencer.Stage.WAITING) {
            relist.run();
        }
    }

    /** Reading again changes nothing, and commands of a session nothing more. @return false for a request that might take effect twice */
    boolean repeatIfHarmless(Request request) {
        if (request.isVoid) {
            sendAgain(request);
            return true;
        }
        boolean isRead = request.isRead()
                || request.kind == CallForms.LOOKUP
                || (request.kind == CallForms.CLUSTER
                        && ClusterCalls.asksForMembers(request.buffer(), request.offset(), request.length()));
        if (!isRead && request.number == 0) {
            return false;
        }
        request.isInDoubt |= !isRead;
        sendAgain(request);
        return true;
    }

    /** Sends a request once more under the same token, by which the same leader recognizes it. */
    void retransmit(Request request) {
        request.isInDoubt = true;
        request.sentIn = REPEATED;
        relist.run();
    }
}
