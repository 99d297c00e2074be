package io.balsa.internal.client.lane;

import io.balsa.api.Reason;
import io.balsa.internal.client.CallKinds;
import io.balsa.internal.client.PendingCalls;
import io.balsa.internal.client.Request;
import io.balsa.internal.client.Request.Place;
import io.balsa.internal.client.Request.State;
import io.balsa.internal.client.session.OwnSession;
import io.balsa.internal.wire.ResultBlock;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The commands of this process's session, which are applied in the order of their calls (Rule 60).
 *
 * <p>The batches in flight form one chain of consecutive numbers, and replicas apply a batch only directly after the one before it. A new chain
 * begins only when every earlier command has an outcome. So once a batch is certain never to be applied, so are all after it: they are void, and
 * are sent again under new numbers. After a refusal, sending goes back to the refused batch. Commands with a reserved id, and all commands in a
 * cluster without sessions, are outside any chain. Loop thread.
 */
final class CommandLane extends Lane {
    // In flight, but certain not to be applied, because its chain has ended.
    static final State SENT_VOID = new State("SENT_VOID", Place.OTHER_NODE, false);
    static final State HERE_VOID = new State("HERE_VOID", Place.OWN_NODE, false);

    private final OwnSession session;

    /**
     * The oldest batch that later ones must follow. Those before it are blocking calls with a reserved id: calls that are made before these return
     * are concurrent with them.
     */
    private @Nullable Request oldest;

    /** This batch and all later ones wait for their turn, even if an earlier sending is in flight. All earlier ones are admitted. */
    private @Nullable Request unadmitted;

    /** The number that continues the chain; 0 if none can. */
    private long chainEnd;

    /** Whether the batches that wait were refused, and not lost, so that those still in flight will be refused too. */
    private boolean awaitsRefusals;

    CommandLane(PendingCalls calls, OwnSession session) {
        super(calls, CallKinds.SUBMIT);
        this.session = session;
    }

    @Override
    void add(Request request) {
        if (request.kind() == CallKinds.RESERVED && !session.useReserved(request)) {
            calls.unknown(request, Reason.FAILED);
        } else {
            super.add(request);
        }
    }

    @Override
    void insert(Request request, @Nullable Request before) {
        super.insert(request, before);
        oldest = oldest == before ? request : oldest;
        unadmitted = unadmitted == before ? request : unadmitted;
    }

    @Override
    public void onEnded(Request request) {
        oldest = oldest == request ? request.nextInLane : oldest;
        unadmitted = unadmitted == request ? request.nextInLane : unadmitted;
        super.onEnded(request);
    }

    private static boolean precedes(Request request, @Nullable Request other) {
        return other == null || request.serial < other.serial;
    }

    // Sending

    @Override
    boolean waits(Request request) {
        return request == unadmitted || request.isUnsent();
    }

    @Override
    boolean isSendable(Request request, long nowNs) {
        if (!super.isSendable(request, nowNs) || (request.number() != 0 && !outlivesItsSession(request))) {
            return false;
        }
        if (request.isCancelled() && !(request.isChained() && request.mayApply())) {
            calls.giveUp(request, Reason.STREAM_BROKEN, Reason.STREAM_BROKEN);
            return false;
        }
        Reason refusal = session.isReady() ? session.refusalOf(request) : null;
        if (refusal != null) {
            calls.notAppended(request, refusal);
        }
        return refusal == null;
    }

    /** If the session of its numbers is over, a batch ends, or else is numbered again in the next. @return false if it has ended */
    private boolean outlivesItsSession(Request request) {
        if (session.has(request.number())) {
            return true;
        } else if (request.isInDoubt()) {
            calls.unknown(request, Reason.FORGOTTEN);
            return false;
        } else if (request.isReserved()) {
            calls.notAppended(request, Objects.requireNonNullElse(session.refusal(), Reason.FORGOTTEN));
            return false;
        } else if (request.isChained()) {
            onNeverApplied(request);
        } else {
            dropNumbers(request);
        }
        return true;
    }

    @Override
    boolean mayLeave(Request request) {
        if (request != unadmitted) {
            return session.isReady() && (request.isChained() || (isAlone(request) && super.mayLeave(request)));
        }
        boolean isPaused = throttle().isPaused() || (awaitsRefusals && request.state == SENT);
        return !isPaused && session.isReady() && mayAdmit(request) && (request.isChained() || !hasAbandonedCall());
    }

    private boolean mayAdmit(Request request) {
        if (request.isReserved() || !session.isOpen()) {
            return request.isChained() || (isAlone(request) && throttle().hasRoom());
        }
        if (!request.isChained() && calls.unknownOutcomes().mayApplyUnchained()) {
            return false;
        }
        if (request == oldest) {
            return true;
        }
        boolean follows = request.isChained() || (chainEnd == calls.numbers().next() && session.has(chainEnd - 1));
        return follows && throttle().hasRoomAfter(admittedBefore(request.isChained() ? request.number() : chainEnd));
    }

    /** The replicas do not check the order of a batch outside a chain, so it leaves only when no earlier command can still be applied. */
    private boolean isAlone(Request request) {
        return precedes(request, oldest)
                || (request == oldest && !calls.unknownOutcomes().mayApplyAny());
    }

    /** An interrupted caller has returned, so its next command must follow. */
    private boolean hasAbandonedCall() {
        for (Request request = first; request != null && request != oldest; request = request.nextInLane) {
            if (!request.isBlocking()) {
                return true;
            }
        }
        return false;
    }

    private long admittedBefore(long number) {
        return number - Objects.requireNonNull(oldest).number();
    }

    @Override
    long callsBefore(Request request) {
        return request.isChained() && first != null && first.isChained() ? request.number() - first.number() : 0;
    }

    @Override
    boolean prepare(Request request) {
        if (!request.isUnsent()) {
            repeatIfHarmless(request);
            return false;
        }
        if (request == unadmitted) {
            admit(request);
        }
        if (request.number() == 0 && session.isOpen()) {
            session.number(request);
        }
        if (request == oldest) {
            request.onOldest();
        }
        return true;
    }

    private void admit(Request request) {
        unadmitted = request.nextInLane;
        if (request.isReserved() || !session.isOpen()) {
            chainEnd = 0;
            if (request.isReserved() && request.stream() == null && request.isBlocking()) {
                oldest = unadmitted;
            }
        } else if (!request.isChained()) {
            request.onChained(request == oldest);
            session.number(request);
            chainEnd = calls.numbers().next();
        }
    }

    // Replies and losses

    @Override
    void onApplied(Request request, ResultBlock block) {
        if (request.number() != 0) {
            session.onCommandApplied();
        }
        super.onApplied(request, block);
    }

    @Override
    boolean onNotAppended(Request request, Reason reason, long detail, boolean isSlowStart) {
        if (reason == Reason.BUSY && request.number() != 0) {
            session.onBusy();
        }
        request.wasSuperseded |= reason == Reason.SUPERSEDED;
        if (isVoid(request) && !isLasting(reason)) {
            retry(request, false);
        } else if (request.isChained() && reason == Reason.OUT_OF_ORDER) {
            onOutOfOrder(request, detail);
        } else if (request.isChained() && reason == Reason.BUSY) {
            onBusy(request, detail, isSlowStart);
        } else if ((request.isChained() && reason == Reason.TOO_LARGE && request.count() == 1)
                || (request.isReserved() && reason == Reason.DEADLINE)) {
            // Even in doubt, because retries would hold up all later commands. A lookup has settled such an id.
            calls.notAppended(request, reason);
        } else {
            if (request.isChained()) {
                rewind(request, reason == Reason.TOO_LARGE);
            }
            if (reason != Reason.FORGOTTEN || request.number() == 0) {
                return super.onNotAppended(request, reason, detail, isSlowStart);
            }
            session.onForgotten(request.number());
            retry(request, false);
        }
        return false;
    }

    /** The leader lacks a predecessor of this batch, or has decided against it for good. */
    private void onOutOfOrder(Request refused, long expected) {
        if (!refused.followsPredecessor() && refused.answered() == 0) {
            onNeverApplied(refused);
        } else if (precedes(refused, unadmitted)) {
            Request from = Objects.requireNonNull(oldest);
            while (from != refused && from.number() + from.count() <= expected) {
                from = Objects.requireNonNull(from.nextInLane);
            }
            throttle().onLoss(admittedBefore(calls.numbers().next()));
            rewind(from, false);
        }
        retry(refused, false);
    }

    private void onBusy(Request refused, long stalledNs, boolean isSlowStart) {
        calls.onSignOfLife(refused, stalledNs);
        if (precedes(refused, unadmitted)) {
            throttle().onBusy(refused, admittedBefore(refused.number()), stalledNs, isSlowStart);
            rewind(refused, true);
        }
        retry(refused, false);
        onDeferred();
    }

    /** An entry that another leader replaced is no reason to give up commands of a session. Neither is a refusal, once they may be applied. */
    @Override
    boolean isWorthRetry(Request request, Reason reason) {
        return super.isWorthRetry(request, reason)
                || (request.number() != 0 && (reason == Reason.SUPERSEDED || request.isInDoubt()));
    }

    @Override
    boolean repeatIfHarmless(Request request) {
        boolean isHarmless = request.number() != 0 || isVoid(request);
        if (isHarmless) {
            retry(request, request.number() != 0);
        }
        return isHarmless;
    }

    /**
     * This batch of the chain and all later ones are to be sent again.
     *
     * @param isRefused whether the leader refuses the later ones too. Sending them again before that would leave them in doubt
     */
    private void rewind(Request from, boolean isRefused) {
        if (precedes(from, unadmitted)) {
            unadmitted = from;
            awaitsRefusals = isRefused;
            goBackTo(from);
        }
    }

    /** No sending of this batch of the chain is ever applied, and so none of a later batch. */
    @Override
    public void onNeverApplied(Request from) {
        rewind(from, false);
        chainEnd = 0;
        for (Request request = from; request != null && request.isChained(); request = request.nextInLane) {
            dropNumbers(request);
            if (isVoid(request) && request != from) {
                throttle().pause();
            }
        }
    }

    /** Its commands are never applied under their present numbers, so no sending so far is in doubt. */
    private void dropNumbers(Request request) {
        calls.numbers().close(request.number(), request.count());
        request.onVoided();
        if (!request.isUnsent()) {
            move(request, request.state == HERE ? HERE_VOID : SENT_VOID);
        }
    }

    private static boolean isVoid(Request request) {
        return request.state == SENT_VOID || request.state == HERE_VOID;
    }

    /**
     * The cluster goes on from another log, which may apply entries that the lost one had replaced or refused. The session cannot recognize or
     * settle a command that has lost its number since, so both are given up.
     */
    void onRecovery() {
        calls.onRecovery();
        boolean isAnyGivenUp = false;
        for (Request request = first; request != null; ) {
            Request next = request.nextInLane;
            request.doubtIfSuperseded();
            if (request.hasVoidEntries()) {
                isAnyGivenUp = true;
                calls.unknown(request, Reason.FORGOTTEN);
            }
            request = next;
        }
        if (isAnyGivenUp) {
            session.onRecovered(false);
        }
    }
}
