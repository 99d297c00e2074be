package io.balsa.internal.client;

import static io.balsa.internal.client.CallBuffer.USUAL_BATCH_LENGTH;

import java.util.concurrent.atomic.AtomicIntegerFieldUpdater;
import java.util.concurrent.atomic.AtomicReferenceFieldUpdater;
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

    private final int limitBytes;
    private final Runnable wake;

    /** @param limitBytes of the buffers in each stack */
    RequestPool(int limitBytes, Runnable wake) {
        this.limitBytes = Math.max(limitBytes, MIN_LIMIT_BYTES);
        this.wake = wake;
    }

    /** An empty request for a call of that kind and length. Under the lock. */
    Request take(int kind, int length) {
        Request request = stackFor(kind, length > USUAL_BATCH_LENGTH).pop();
        return request == null ? new Request(wake) : request;
    }

    /** Ends a request, and keeps it within the limit. Loop thread, or under the lock. */
    void recycle(Request request) {
        Stack stack = stackFor(request.kind(), request.bytes().capacity() > 2 * USUAL_BATCH_LENGTH);
        boolean keepsMemory = (long) stack.bytes + request.retainedBytes() <= limitBytes;
        request.onEnded(keepsMemory);
        // Without its buffers it would be taken first, grow, and exceed the limit again, while the others lie unused
        // below it.
        if (keepsMemory) {
            stack.push(request);
        }
    }

    /** Leaves all requests to the garbage collector. Loop thread, under the lock. */
    void clear() {
        batches.clear();
        longCalls.clear();
        otherCalls.clear();
    }

    /** Gives up each stack of which much has lain unused since the last call. Loop thread, under the lock. */
    void trim() {
        batches.trim();
        longCalls.trim();
        otherCalls.trim();
    }

    private Stack stackFor(int kind, boolean isLong) {
        if (isLong) {
            return longCalls;
        }
        return kind == CallKinds.SUBMIT || kind == CallKinds.PLAIN ? batches : otherCalls;
    }

    /** The request that came back last is taken first, because its memory is still in the cache. Every idle group of a host has three. */
    private static final class Stack {
        private static final AtomicReferenceFieldUpdater<Stack, @Nullable Request> TOP =
                AtomicReferenceFieldUpdater.newUpdater(Stack.class, Request.class, "top");
        private static final AtomicIntegerFieldUpdater<Stack> BYTES =
                AtomicIntegerFieldUpdater.newUpdater(Stack.class, "bytes");

        private volatile @Nullable Request top;
        private volatile int bytes;

        /** The least since {@link #trim}. Under the lock. */
        private int unusedBytes;

        void push(Request request) {
            BYTES.addAndGet(this, request.retainedBytes());
            do {
                request.next = top;
            } while (!TOP.compareAndSet(this, request.next, request));
        }

        @Nullable
        Request pop() {
            Request request;
            do {
                request = top;
            } while (request != null && !TOP.compareAndSet(this, request, request.next));
            if (request != null) {
                request.next = null;
                BYTES.addAndGet(this, -request.retainedBytes());
            }
            unusedBytes = Math.min(unusedBytes, bytes);
            return request;
        }

        void clear() {
            top = null;
            bytes = 0;
            unusedBytes = 0;
        }

        void trim() {
            if (unusedBytes > USUAL_BATCH_LENGTH) {
                clear();
            }
            unusedBytes = bytes;
        }
    }
}
