package io.balsa.internal.client;

import static io.balsa.internal.client.CallBuffer.USUAL_BATCH_LENGTH;

import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import org.agrona.collections.MutableLong;
import org.jspecify.annotations.Nullable;

/**
 * Requests that have ended, with their buffers, so that a steady load allocates nothing. Each use of a request has its own stack and its
 * own limit, so the buffers that one kind of burst leaves behind do not displace those of another load.
 *
 * <p>Requests are taken only under the lock of the {@link CallQueue}, which rules out the ABA problem. The loop returns them without it.
 */
final class RequestPool {
    /** However short the queue is, several batches are in flight at once, and the buffer of each grows to a full batch. */
    private static final int MIN_LIMIT_BYTES = 16 * USUAL_BATCH_LENGTH;

    private final Stack batches = new Stack();

    /** Requests with room for a long command. Apart from the others, or short calls that wait for long could each hold such a buffer. */
    private final Stack longCalls = new Stack();

    /** Requests that were no commands. Their buffers are short, and reads may wait for long. */
    private final Stack otherCalls = new Stack();

    /** Requests whose buffers exceeded a limit. On top of the others, each would be taken first, grow, and exceed the limit again. */
    private final Stack emptied = new Stack();

    private final long limitBytes;
    private final Runnable wake;
    private final MutableLong heldBytes;

    /** @param limitBytes of the buffers in each stack */
    RequestPool(int limitBytes, Runnable wake, MutableLong heldBytes) {
        this.limitBytes = Math.max(limitBytes, MIN_LIMIT_BYTES);
        this.wake = wake;
        this.heldBytes = heldBytes;
    }

    /** An empty request for a call of that kind and length. Under the lock. */
    Request take(int kind, int length) {
        Request request = stackFor(kind, length > USUAL_BATCH_LENGTH).pop();
        request = request == null ? emptied.pop() : request;
        return request == null ? new Request(wake, heldBytes) : request;
    }

    /** Ends a request and keeps it. Loop thread, or under the lock. */
    void recycle(Request request) {
        Stack stack = stackFor(request.kind(), request.bytes().capacity() > 2 * USUAL_BATCH_LENGTH);
        boolean keepsMemory = stack.bytes.get() + request.retainedBytes() <= limitBytes;
        request.onEnded(keepsMemory);
        (keepsMemory ? stack : emptied).push(request);
    }

    /** Leaves all requests to the garbage collector. Loop thread, under the lock. */
    void clear() {
        batches.clear();
        longCalls.clear();
        otherCalls.clear();
        emptied.clear();
    }

    private Stack stackFor(int kind, boolean isLong) {
        if (isLong) {
            return longCalls;
        }
        return kind == CallKinds.SUBMIT || kind == CallKinds.PLAIN ? batches : otherCalls;
    }

    /** The request that came back last is taken first, because its memory is still in the cache. */
    private static final class Stack {
        private final AtomicReference<@Nullable Request> top = new AtomicReference<>();
        private final AtomicLong bytes = new AtomicLong();

        void push(Request request) {
            bytes.addAndGet(request.retainedBytes());
            do {
                request.next = top.get();
            } while (!top.compareAndSet(request.next, request));
        }

        @Nullable
        Request pop() {
            Request request;
            do {
                request = top.get();
            } while (request != null && !top.compareAndSet(request, request.next));
            if (request != null) {
                request.next = null;
                bytes.addAndGet(-request.retainedBytes());
            }
            return request;
        }

        void clear() {
            top.set(null);
            bytes.set(0);
        }
    }
}
