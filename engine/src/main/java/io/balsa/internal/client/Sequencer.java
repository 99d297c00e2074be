package io.balsa.internal.client;

import io.balsa.internal.client.Request.Stage;
import io.balsa.internal.client.Request.State;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Admits the commands of this process's session for sending, in the order of their calls (Rule 60).
 *
 * <p>The batches in flight form one chain of consecutive numbers, and replicas apply a batch only directly after the one before it. A new chain
 * begins only when every earlier command has an outcome. So once a batch is certain never to be applied, so are all after it: they are void, and
 * are sent again under new numbers. After a refusal, sending goes back to the refused batch, as far as the {@link Throttle} allows. Loop thread.
 */
final class Sequencer {
    /** What the order needs to know of the session. */
    interface Session {
        /** Whether commands may leave, or be refused. */
        boolean isReady();

        /** If not, commands leave without a session, and nobody else enforces their order. */
        boolean isOpen();

        /** Whether a command of that number belongs to the present session. */
        boolean has(long number);

        /** Numbers the commands of a request in the present session. */
        void number(Request request);
    }

    private final OpenNumbers numbers;
    private final UnknownOutcomes unknownOutcomes;

    /** The oldest batch without an outcome. */
    private @Nullable Request oldest;

    /** This batch and all later ones wait; all earlier ones are admitted. */
    private @Nullable Request cursor;

    /** The requests in {@link Stage#CONCURRENT}; null until there is one. */
    private @Nullable List<Request> concurrent;

    /** The number that continues the chain; 0 if none can. */
    private long chainEnd;

    /** Whether the batches after the cursor were refused, and not lost, so that those still in flight will be refused too. */
    private boolean awaitsRefusals;

    Sequencer(OpenNumbers numbers, UnknownOutcomes unknownOutcomes) {
        this.numbers = numbers;
        this.unknownOutcomes = unknownOutcomes;
    }

    /** Takes a batch that is the last of the pending requests. */
    void add(Request request) {
        request.onSequenced();
        oldest = oldest == null ? request : oldest;
        cursor = cursor == null ? request : cursor;
    }

    /** The batch that may be admitted now, or null. */
    @Nullable
    Request next(Session session) {
        Request request = cursor;
        if (request == null || throttleOf(request).isPaused() || (awaitsRefusals && request.state() == State.SENT)) {
            return null;
        }
        return session.isReady() && mayAdmit(request, session) ? request : null;
    }

    private static Throttle throttleOf(Request request) {
        return Objects.requireNonNull(request.throttle);
    }

    private boolean mayAdmit(Request request, Session session) {
        if (!request.isChained() && (hasAbandonedCall() || throttleOf(request).mayHoldAdmitted())) {
            return false;
        }
        if (request.isReserved() || !session.isOpen()) {
            return request.isChained()
                    || (mayLeaveUnchained(request) && throttleOf(request).hasRoom());
        }
        if (!request.isChained() && unknownOutcomes.mayApplyUnchained()) {
            return false;
        }
        if (request == oldest) {
            return true;
        }
        boolean follows = request.isChained() || (chainEnd == numbers.next() && session.has(chainEnd - 1));
        return follows
                && throttleOf(request).hasRoomAfter(inFlightBefore(request.isChained() ? request.number() : chainEnd));
    }

    /** The replicas do not check the order of a batch outside a chain, so it leaves only when no earlier command can still be applied. */
    boolean mayLeaveUnchained(Request request) {
        return request.stage() == Stage.CONCURRENT || (request == oldest && !unknownOutcomes.mayApplyAny());
    }

    /** An interrupted caller has returned, so its next command must follow. */
    private boolean hasAbandonedCall() {
        for (int i = 0; concurrent != null && i < concurrent.size(); i++) {
            if (!concurrent.get(i).isBlocking()) {
                return true;
            }
        }
        return false;
    }

    private long inFlightBefore(long number) {
        return number - Objects.requireNonNull(oldest).number();
    }

    /** Admits the batch that {@link #next} returned. */
    void admit(Request request, Session session) {
        request.onAdmitted();
        cursor = after(request);
        if (request.isReserved() || !session.isOpen()) {
            chainEnd = 0;
            if (request.isReserved() && request.segment() == null && request.isBlocking()) {
                remove(request);
                request.onConcurrent();
                concurrent = concurrent == null ? new ArrayList<>() : concurrent;
                concurrent.add(request);
            }
        } else if (!request.isChained()) {
            request.onChained(request == oldest);
            session.number(request);
            chainEnd = numbers.next();
        }
    }

    /** Before each sending. */
    void onSending(Request request) {
        if (request == oldest) {
            request.onOldest();
        }
    }

    /** The leader has no room for this admitted batch. */
    void onBusy(Request refused, boolean isSlowStart) {
        throttleOf(refused).onBusy(refused, inFlightBefore(refused.number()));
        if (isSlowStart) {
            throttleOf(refused).onSlowStart();
        }
        onRefused(refused);
    }

    /** The leader has refused this batch, and so refuses the later ones. Sending them again before that would leave them in doubt. */
    void onRefused(Request refused) {
        rewind(refused);
        awaitsRefusals = true;
    }

    /** The leader lacks a predecessor of this admitted batch. {@code expected}: the number that it needs next, or 0. */
    void onGap(Request refused, long expected) {
        Request from = Objects.requireNonNull(oldest);
        while (from != refused && from.number() + from.count() <= expected) {
            from = Objects.requireNonNull(after(from));
        }
        throttleOf(from).onLoss(inFlightBefore(numbers.next()));
        rewind(from);
    }

    /** This batch of the chain and all later ones are to be sent again. */
    void rewind(Request from) {
        if (from.stage() == Stage.ADMITTED) {
            cursor = from;
            awaitsRefusals = false;
        }
        for (Request request = from; request != null && request.stage() == Stage.ADMITTED; request = after(request)) {
            request.onRewound();
        }
    }

    /** The commands are never applied under their present numbers. */
    void dropNumbers(Request request) {
        if (request.isChained()) {
            voidFrom(request);
        } else {
            numbers.close(request.number(), request.count());
            request.onVoided();
        }
    }

    /** No sending of this batch of the chain is ever applied, and so none of a later batch. */
    void voidFrom(Request from) {
        rewind(from);
        chainEnd = 0;
        for (Request request = from; request != null && request.isChained(); request = after(request)) {
            numbers.close(request.number(), request.count());
            request.onVoided();
            if (request.isVoid() && request != from) {
                throttleOf(request).pause();
            }
        }
    }

    /** Before a batch is removed whose parts were inserted before it. */
    void onSplit(Request batch, Request firstPart) {
        oldest = oldest == batch ? firstPart : oldest;
        cursor = cursor == batch ? firstPart : cursor;
    }

    /** Before a request leaves the list of pending requests. */
    void remove(Request request) {
        if (request.stage() == Stage.CONCURRENT) {
            Objects.requireNonNull(concurrent).remove(request);
        }
        cursor = cursor == request ? after(request) : cursor;
        oldest = oldest == request ? after(request) : oldest;
    }

    private static @Nullable Request after(Request request) {
        Request later = request.next;
        while (later != null && later.stage() == Stage.NONE) {
            later = later.next;
        }
        return later;
    }
}
