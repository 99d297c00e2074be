package io.balsa.internal.client;

import io.balsa.api.Reason;
import java.util.ArrayDeque;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Releases and cancels the pending requests of streams, as each {@link CallStream} allows. Loop thread. */
final class StreamScheduler {
    /** Whether the replicas stop a batch at a rejection (Rule 72). If not, a typed stream has one command in flight. */
    boolean hasGuards;

    private final PendingCalls calls;

    /** Streams in which a request has ended, so that others may be released or cancelled; null until there is one. */
    private @Nullable ArrayDeque<CallStream> due;

    StreamScheduler(PendingCalls calls) {
        this.calls = calls;
    }

    /** The stream advances in {@link #advanceDue}, because requests end while their list is being iterated. */
    void schedule(CallStream stream) {
        if (stream.hasWork() && !stream.isScheduled) {
            stream.isScheduled = true;
            due = due == null ? new ArrayDeque<>() : due;
            due.add(stream);
        }
    }

    /** Ends the cancelled requests that cannot be applied any more, and releases others. @return calls that were released */
    int advanceDue(Consumer<Request> taker) {
        int released = 0;
        while (due != null && !due.isEmpty()) {
            CallStream stream = due.remove();
            stream.isScheduled = false;
            for (Request request = stream.takeCancellations(); request != null; ) {
                Request next = request.nextInStream;
                if (request.isCancelled && !request.mayApply()) {
                    calls.notAppended(request, Reason.STREAM_BROKEN);
                }
                request = next;
            }
            released += release(stream, taker);
        }
        return released;
    }

    /** @return calls that were released */
    int release(CallStream stream, Consumer<Request> taker) {
        int released = 0;
        for (Request request = stream.release(hasGuards); request != null; request = stream.release(hasGuards)) {
            if (request.breaksOnRejection && !hasGuards && request.count() > 1) {
                request = calls.split(request);
                stream.gateAfter(request);
            }
            released += request.count();
            calls.moveToEnd(request);
            if (request.isCancelled) {
                calls.notAppended(request, Reason.STREAM_BROKEN);
            } else {
                taker.accept(request);
            }
        }
        return released;
    }
}
