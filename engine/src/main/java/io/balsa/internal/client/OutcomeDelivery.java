package io.balsa.internal.client;

import io.balsa.api.CommandId;
import io.balsa.api.MessageListener;
import io.balsa.api.OutcomeHandler;
import io.balsa.api.Reason;
import io.balsa.api.ResultNotice;
import io.balsa.internal.platform.BoundedBuffer;
import io.balsa.internal.platform.FailureLog;
import io.balsa.internal.platform.Interrupts;
import io.balsa.internal.wire.Guards;
import java.util.concurrent.atomic.AtomicLong;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;
import org.jspecify.annotations.Nullable;

/** Passes each outcome to its caller: to a handler at once, to a {@link Waiter} through {@link Completions}, and in a stream in order. Loop thread. */
final class OutcomeDelivery {
    private static final FailureLog LOG = new FailureLog("io.balsa.client");
    private static final AtomicLong DROPPED = new AtomicLong();

    /** A handler can read its own result and nothing beyond. */
    private final UnsafeBuffer result = BoundedBuffer.make();

    private final CallQueue queue;
    private final Completions completions;
    private final CallEvents events;
    private final Interrupts interrupts;

    /** Null unless outcomes are merged with messages. */
    private @Nullable OrderedDelivery ordered;

    OutcomeDelivery(CallQueue queue, Completions completions, CallEvents events, Interrupts interrupts) {
        this.queue = queue;
        this.completions = completions;
        this.events = events;
        this.interrupts = interrupts;
    }

    /** Before the first turn. */
    void mergeWith(OrderedDelivery messages) {
        ordered = messages;
    }

    /** The first call of the request without an outcome was applied. */
    void applied(Request request, long index, long term, DirectBuffer results, int offset, int length) {
        if (!completions.results.hasRoomFor(length) && wouldWait(request)) {
            dropResult(request, index, term, results, offset, length);
            return;
        }
        long correlationId = request.nextCorrelationId();
        Object caller = request.takeCaller();
        Request earlier = request.previousInStream;
        if (ordered != null && OrderedDelivery.covers(request, caller)) {
            ordered.applied(
                    request, ordered.eventOf(request, caller, correlationId), index, term, results, offset, length);
        } else if (earlier == null) {
            deliver(caller, correlationId, index, term, results, offset, length);
        } else {
            UnsafeBuffer copy = copyOf(results, offset, length);
            completions.results.add(length);
            defer(earlier, () -> {
                completions.results.remove(length);
                deliver(caller, correlationId, index, term, copy, 0, length);
            });
        }
    }

    /** A handler gets its result in place, and a blocked thread waits for only one. */
    private boolean wouldWait(Request request) {
        Object caller = request.nextCaller();
        boolean isBlocked = caller instanceof Waiter waiter && waiter.future() == null;
        return (request.kind() & OrderedDelivery.KINDS) != 0
                && !isBlocked
                && (caller instanceof Waiter || ordered != null || request.previousInStream != null);
    }

    /** A read can be repeated. The caller of a command learns that it was applied, or rejected. */
    private void dropResult(Request request, long index, long term, DirectBuffer results, int offset, int length) {
        LOG.warn(
                "results that wait for their callers take a quarter of the heap, so one of " + length
                        + " bytes is dropped. Make the stages that are chained to futures faster, or have fewer calls"
                        + " in flight",
                DROPPED.incrementAndGet());
        if (request.isRead()) {
            failed(request, Reason.BUSY, false, null);
            return;
        }
        byte[] substitute = Guards.substitute(index, length, results, offset, length);
        applied(request, index, term, new UnsafeBuffer(substitute), 0, substitute.length);
    }

    WaitingResults waitingResults() {
        return completions.results;
    }

    private static UnsafeBuffer copyOf(DirectBuffer source, int offset, int length) {
        byte[] copy = new byte[length];
        source.getBytes(offset, copy);
        return new UnsafeBuffer(copy);
    }

    /** The call counts as pending until its outcome is delivered. */
    private void defer(Request earlier, Runnable delivery) {
        queue.releaseCalls(-1);
        CallStream.deliverAfter(earlier, () -> {
            queue.releaseCalls(1);
            delivery.run();
        });
    }

    void deliver(
            Object caller, long correlationId, long index, long term, DirectBuffer results, int offset, int length) {
        if (caller instanceof Waiter waiter) {
            try {
                waiter.setApplied(index, term, results, offset, length);
            } finally {
                complete(waiter);
            }
            return;
        }
        result.wrap(results, offset, length);
        try {
            long missingLength = ResultNotice.lengthIn(index, result, 0, length);
            if (caller instanceof TermHandler handler) {
                if (missingLength == ResultNotice.NONE) {
                    handler.onApplied(correlationId, index, term, result, 0, length);
                } else {
                    handler.onResultTooLong(correlationId, index, term, missingLength);
                }
            } else if (missingLength == ResultNotice.NONE) {
                ((OutcomeHandler) caller).onApplied(correlationId, index, result, 0, length);
            } else {
                ((OutcomeHandler) caller).onResultTooLong(correlationId, index, missingLength);
            }
        } catch (Throwable e) {
            handlerFailed(e);
        }
        interrupts.putAside();
    }

    /** The first call of the request without an outcome has failed. */
    void failed(Request request, Reason reason, boolean isUnknown, UnknownOutcomes.@Nullable Doubt doubt) {
        events.onRefused(reason);
        long correlationId = request.nextCorrelationId();
        Object caller = request.takeCaller();
        Request earlier = request.previousInStream;
        if (ordered != null && OrderedDelivery.covers(request, caller)) {
            ordered.failed(request, ordered.eventOf(request, caller, correlationId), reason, isUnknown, doubt);
        } else if (earlier == null) {
            deliver(caller, correlationId, reason, isUnknown, doubt);
        } else {
            defer(earlier, () -> deliver(caller, correlationId, reason, isUnknown, doubt));
        }
    }

    void deliver(
            Object caller,
            long correlationId,
            Reason reason,
            boolean isUnknown,
            UnknownOutcomes.@Nullable Doubt doubt) {
        if (caller instanceof Waiter waiter) {
            if (isUnknown) {
                waiter.setUnknown(reason, doubt);
            } else {
                waiter.setNotAppended(reason);
            }
            complete(waiter);
        } else {
            fail((OutcomeHandler) caller, correlationId, reason, isUnknown, doubt == null ? null : doubt.id());
        }
    }

    private void fail(
            OutcomeHandler handler, long correlationId, Reason reason, boolean isUnknown, @Nullable CommandId id) {
        try {
            if (id != null) {
                handler.onUnknown(correlationId, reason, id);
            } else if (isUnknown) {
                handler.onUnknown(correlationId, reason);
            } else {
                handler.onNotAppended(correlationId, reason);
            }
        } catch (Throwable e) {
            handlerFailed(e);
        }
        interrupts.putAside();
    }

    private void complete(Waiter waiter) {
        if (waiter.completesOnLoop) {
            completions.complete(waiter);
            interrupts.putAside();
        } else {
            completions.add(waiter);
        }
    }

    /** @param index 0 for a gap or an eviction */
    void deliverMessage(MessageListener listener, long number, long index, DirectBuffer message, int length) {
        try {
            if (index == 0 && number == OrderedDelivery.EVICTION) {
                listener.onEvicted();
            } else if (index == 0) {
                listener.onMissed();
            } else {
                result.wrap(message, 0, length);
                listener.onMessage(number, index, result, 0, length);
            }
        } catch (Throwable e) {
            handlerFailed(e);
        }
        interrupts.putAside();
    }

    /** As {@link OrderedDelivery#knownIndex}. */
    long knownIndex() {
        return ordered == null ? 0 : ordered.knownIndex();
    }

    /** Ends a turn. */
    void flush(long nowNs) {
        if (ordered != null) {
            ordered.deliver(nowNs);
        }
        completions.flush(nowNs);
    }

    /** As {@link OrderedDelivery#drain}. */
    void drain() {
        if (ordered != null) {
            ordered.drain();
        }
    }

    boolean isEmpty() {
        return ordered == null || ordered.isEmpty();
    }

    /** What a handler throws concerns one caller, and the others wait for their outcomes. Only a lack of memory ends the loop. */
    private void handlerFailed(Throwable e) {
        if (e instanceof OutOfMemoryError error) {
            completions.ranOutOfMemory(error);
        }
        events.onHandlerFailed(e);
    }

    void releaseBuffers() {
        BoundedBuffer.unwrap(result);
        if (ordered != null) {
            ordered.releaseBuffers();
        }
    }
}
