package io.balsa.internal.client.lane;

import io.balsa.api.Reason;
import io.balsa.internal.client.CallKinds;
import io.balsa.internal.client.PendingCalls;
import io.balsa.internal.client.Request;
import io.balsa.internal.client.Request.Place;
import io.balsa.internal.client.Request.State;
import io.balsa.internal.client.session.SessionRequester;
import io.balsa.internal.wire.ResultBlock;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * A queue of requests, from the time that they may leave until they end. It decides which leaves next, and its {@link Throttle} how many may be in
 * flight. Only a request's lane changes its state.
 *
 * <p>A retry sends the same request under a new token, so that a late reply to an earlier sending is ignored. Without that, such a reply could
 * end a call whose command is appended later. Loop thread.
 */
abstract class Lane implements Request.Owner {
    static final State UNSENT = new State("UNSENT", Place.LANE, false);

    /** Another node owes the reply. */
    static final State SENT = new State("SENT", Place.OTHER_NODE, true);

    /** Given to this node as leader. No change of leader loses it. */
    static final State HERE = new State("HERE", Place.OWN_NODE, true);

    /** A throttled lane sends so many calls in a row, so that other requests do not wait behind all of them for a full link. */
    private static final int SHARE = 1024;

    final PendingCalls calls;

    /** As {@link CallKinds#throttleOf}. */
    private final int slot;

    /** Null until there is a request, and in a lane that is never throttled. */
    private @Nullable Throttle throttle;

    @Nullable
    Request first;

    private @Nullable Request last;

    /** No earlier request waits to be sent; null if none does. */
    @Nullable
    Request cursor;

    Lane(PendingCalls calls, int kind) {
        this.calls = calls;
        this.slot = CallKinds.throttleOf(kind);
    }

    /** Takes over a request, to be sent. */
    void add(Request request) {
        insert(request, null);
        move(request, UNSENT);
    }

    /** @param before null for the end */
    void insert(Request request, @Nullable Request before) {
        link(before == null ? last : before.previousInLane, request);
        link(request, before);
        cursor = cursor == before ? request : cursor;
        request.owner = this;
        request.serial = before == null ? calls.takeSerials(request.count()) : request.serial;
        if (slot >= 0) {
            throttle().add(request);
        }
    }

    private void link(@Nullable Request earlier, @Nullable Request later) {
        if (earlier == null) {
            first = later;
        } else {
            earlier.nextInLane = later;
        }
        if (later == null) {
            last = earlier;
        } else {
            later.previousInLane = earlier;
        }
    }

    @Override
    public void onEnded(Request request) {
        move(request, State.TAKEN);
        cursor = cursor == request ? request.nextInLane : cursor;
        link(request.previousInLane, request.nextInLane);
        if (throttle != null) {
            throttle.remove(request);
        }
    }

    final void move(Request request, State to) {
        State from = request.state;
        if (to.isHeld() != from.isHeld()) {
            calls.countHeld(request, to.isHeld());
        }
        if (throttle != null && to.isInFlight() && !from.isInFlight()) {
            throttle.onSent(request);
        } else if (throttle != null && from.isInFlight() && !to.isInFlight()) {
            throttle.onReturned(request);
        }
        request.state = to;
    }

    // Sending

    /** The next request that can leave, ready to be sent; null when there is none. It stays the next until it is {@linkplain #onFramed framed} or sent. */
    final @Nullable Request peek(long nowNs) {
        for (Request request = cursor; request != null; request = cursor) {
            if (!waits(request)) {
                cursor = request.nextInLane;
            } else if (!request.isUnsent() || isSendable(request, nowNs)) {
                if (!mayLeave(request)) {
                    break;
                }
                if (!refuseIfLate(request) && prepare(request)) {
                    return request;
                }
            }
        }
        if (throttle != null) {
            throttle.share = 0;
        }
        return null;
    }

    /** If not, later requests pass it. */
    boolean waits(Request request) {
        return request.isUnsent();
    }

    /** Ends or splits an unsent request that cannot leave as it is. @return false if it did */
    boolean isSendable(Request request, long nowNs) {
        if (request.deadlineNs() - nowNs <= 0) {
            onExpired(request);
        } else if (request.count() > 1 && (request.length() > calls.batchLimit() || request.answered() > 0)) {
            // Of a batch that is answered in part only the rest is asked for: all results may be too long to send.
            split(request);
        } else if (request.length() > calls.callLimit() && request.count() == 1 && throttle != null) {
            // It may exceed the node's frames, and would get no answer.
            calls.notAppended(request, Reason.TOO_LARGE);
        } else {
            return true;
        }
        return false;
    }

    private void split(Request batch) {
        calls.split(batch, part -> {
            insert(part, batch);
            move(part, UNSENT);
        });
    }

    /** If not, the lane sends nothing for now. */
    boolean mayLeave(Request request) {
        return throttle == null || !throttle.isLimiting() || throttle.hasRoom();
    }

    /** The last step before a request leaves. @return false if it is to be judged again */
    boolean prepare(Request request) {
        return true;
    }

    final void onFramed(Request request) {
        cursor = request.nextInLane;
        if (throttle != null) {
            throttle.framed += request.count();
        }
    }

    /** The link had no room for its frame. */
    final void onUnframed(Request request) {
        if (throttle != null) {
            throttle.framed = 0;
        }
        goBackTo(request);
    }

    final void onSent(Request request, State to, long epoch) {
        request.require(request.isUnsent(), to);
        request.epoch = epoch;
        request.isRunningLong = false;
        move(request, to);
    }

    /** That request, and later ones, may have to be sent. */
    final void goBackTo(@Nullable Request request) {
        if (request != null && (cursor == null || request.serial < cursor.serial)) {
            cursor = request;
        }
    }

    // Replies and losses

    /** Whether another node owes a reply to a sending before that epoch. */
    boolean isOwed(Request request, long epoch) {
        return request.isSentBefore(epoch);
    }

    /** The block has the next results that the request waits for. */
    void onApplied(Request request, ResultBlock block) {
        if (throttle != null) {
            throttle.onResults(request, block.count(), block.length());
        }
        calls.applied(request, block);
    }

    /**
     * The last sending had no effect.
     *
     * @param detail with {@link Reason#OUT_OF_ORDER}, the number that the leader needs next, and with {@link Reason#BUSY}, for how many nanoseconds
     *     its queue at the node has stood still; else, or if it does not say, 0
     * @param isSlowStart whether only the slow start holds the request back (Rule 89)
     * @return whether it is sent again, because another node, or the same a little later, may not refuse it
     */
    boolean onNotAppended(Request request, Reason reason, long detail, boolean isSlowStart) {
        if (reason == Reason.BUSY && throttle != null) {
            retry(request, false);
            calls.onSignOfLife(request, detail);
            throttle.onBusy(request, throttle.inFlight(), detail, isSlowStart);
        } else if (request.number() == 0 && request.answered() > 0) {
            calls.unknown(request, Reason.LEADER_LOST);
        } else if (isLasting(reason) && request.isInDoubt()) {
            calls.unknown(request, reason);
        } else if (reason == Reason.TOO_LARGE && request.count() > 1) {
            retry(request, false);
            split(request);
        } else if (isWorthRetry(request, reason)) {
            retry(request, false);
            return true;
        } else {
            calls.notAppended(request, reason);
        }
        return false;
    }

    static boolean isLasting(Reason reason) {
        return reason == Reason.DISK_FULL || SessionRequester.isDenial(reason);
    }

    boolean isWorthRetry(Request request, Reason reason) {
        return reason == Reason.NO_LEADER || reason == Reason.NOT_LEADER || reason == Reason.CLOSED;
    }

    /** The node does not know the outcome. @return as {@link #onNotAppended} */
    boolean onUnknown(Request request, Reason reason) {
        boolean isRepeated = repeatIfHarmless(request);
        if (!isRepeated) {
            calls.unknown(request, reason);
        }
        return isRepeated;
    }

    /** Its node will not answer it. */
    void onLost(Request request) {
        onUnknown(request, Reason.LEADER_LOST);
    }

    /** Its node has answered a later probe, so the request or its reply was lost on the way. */
    void onOvertaken(Request request) {
        onUnknown(request, Reason.LEADER_LOST);
    }

    /** Sends a request again whose last sending may have arrived. @return false, and does nothing, if it might then take effect twice */
    abstract boolean repeatIfHarmless(Request request);

    /** @param mayHaveApplied whether the last sending may have had an effect */
    final void retry(Request request, boolean mayHaveApplied) {
        request.require(request.state != UNSENT, UNSENT);
        move(request, UNSENT);
        calls.retry(request, mayHaveApplied);
        goBackTo(request);
    }

    /** For losses, which are rare. The action may end the request that it is given. */
    final void forEachOwed(long epoch, Consumer<Request> action) {
        for (Request request = first; request != null; ) {
            Request next = request.nextInLane;
            if (isOwed(request, epoch)) {
                action.accept(request);
            }
            request = next;
        }
    }

    // Load (Rule 90)

    final Throttle throttle() {
        if (throttle == null) {
            throttle = new Throttle(calls::turnNs);
        }
        return throttle;
    }

    /** The place of its next request among those of all lanes. While it is throttled, it takes turns with them. */
    final long placeOf(Request request) {
        if (throttle == null || !throttle.isLimiting()) {
            return request.serial;
        }
        if (throttle.share <= 0) {
            throttle.share = SHARE;
            throttle.place = calls.takeSerials(1);
        }
        return throttle.place;
    }

    /** Requests have to wait, because a node or a link has no room for them. */
    public final void onDeferred() {
        if (throttle != null) {
            throttle.onBacklog();
        }
    }

    /** Ends a request that could leave now, if its answer would come too late. @return whether it did */
    public final boolean refuseIfLate(Request request) {
        boolean isLate =
                throttle != null && last != null && throttle.refusesAsLate(request, last, callsBefore(request));
        if (isLate) {
            refuseAsLate(request);
        }
        return isLate;
    }

    /** The calls that the leader would have before that request, where that may be more than those in flight. */
    long callsBefore(Request request) {
        return 0;
    }

    private void refuseAsLate(Request request) {
        // BUSY tells a caller to slow down, which is no remedy if an outage has made it late.
        boolean isOutage = throttle().blamesOutage(request, calls.outageNs(request));
        calls.notAppended(request, isOutage ? Reason.DEADLINE : Reason.BUSY);
    }

    /** As {@link Throttle#hasDelayed}. */
    public final boolean isDelayed(Request request) {
        return throttle != null && throttle.hasDelayed(request);
    }

    @Override
    public final void onExpired(Request request) {
        if (!request.mayApply() && isDelayed(request)) {
            // Also the last reads of a burst, which have left by now.
            refuseAsLate(request);
        } else if (!refuseIfLate(request)) {
            calls.giveUp(request, Reason.DEADLINE, Reason.DEADLINE);
        }
    }

    /** As {@link Throttle#refusalNs}. */
    final long refusalNs() {
        return throttle == null ? 0 : throttle.refusalNs();
    }

    /** As {@link Throttle#isOnBusyHost}. */
    final void onHostLoad(boolean isBusy) {
        if (throttle != null) {
            throttle.isOnBusyHost = isBusy;
        }
    }

    /** As {@link Throttle#onForwarded}. */
    final void onForwarded(Request request) {
        if (throttle != null) {
            throttle.onForwarded(request);
        }
    }

    /** As {@link Throttle#onQueued}. */
    final void onQueued(long waitNs) {
        if (throttle != null) {
            throttle.onQueued(waitNs);
        }
    }

    /** As {@link Throttle#idleNs}. */
    final long throttledNs() {
        return throttle == null ? Long.MAX_VALUE : throttle.idleNs();
    }

    final void onOtherNode() {
        if (throttle != null) {
            throttle.onOtherNode();
        }
    }

    /** Tells each lane what the others have put on their link, and lets callers know which calls would be too late. */
    static void endTurn(Lane[] lanes) {
        int mostResultBytes = 0;
        long resultsNs = 0;
        for (Lane lane : lanes) {
            if (lane.throttle != null) {
                mostResultBytes = Math.max(mostResultBytes, lane.throttle.resultBytes());
                resultsNs += lane.throttle.resultsNs();
            }
        }
        for (Lane lane : lanes) {
            lane.endTurn(mostResultBytes, resultsNs);
        }
    }

    private void endTurn(int mostResultBytes, long resultsNs) {
        if (throttle != null) {
            calls.requireTimeout(slot, throttle.afterSending(mostResultBytes, resultsNs));
        }
    }

    /** While the process has no request. */
    final void releaseThrottle() {
        endTurn(0, 0);
        throttle = null;
    }
}
