package io.balsa.internal.client;

import static io.balsa.spi.CommandBatch.PREFIX_LENGTH;

import io.balsa.api.Outcome;
import io.balsa.api.OutcomeHandler;
import io.balsa.api.Reason;
import io.balsa.api.StateMachineCalls;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.Function;
import org.agrona.DirectBuffer;
import org.jspecify.annotations.Nullable;

/**
 * Submits commands by encoding them straight into the open batch, under the lock of {@link CallQueue}. If another thread holds that lock, or
 * the command does not fit or is refused, it is encoded separately and takes the path of bytes. So concurrent callers encode in parallel, and
 * every call returns and throws as in {@link CallForms}. A null timeout is the default one. Any thread.
 *
 * @param <C> commands
 */
public final class EncodedCalls<C> {
    /** Bounds how long the lock is held. */
    static final int MAX_IN_PLACE_LENGTH = 8 * 1024;

    /** Room beyond the expected length, because numbers and strings vary. */
    private static final int SLACK = 64;

    private final CallForms forms;
    private final CallQueue queue;
    private final int kind;
    private final Encoder<C> encoder;

    /** The length of the last command. Only a hint, so races do no harm. The first one links the encoder's code, and stays outside the lock. */
    private int expectedLength = Integer.MAX_VALUE;

    /** Converts commands to bytes. */
    public interface Encoder<C> {
        /**
         * Writes between {@code offset} and {@code limit}. The event loop may wait for it, so it must not block or run the application's code.
         *
         * @return the length, or -1 if the command does not fit or cannot be encoded
         */
        int tryEncode(C command, byte[] target, int offset, int limit);

        /** The command fills the returned buffer. */
        DirectBuffer encode(C command);
    }

    /** Null for an application's own implementation of the interface. */
    public static <C> @Nullable EncodedCalls<C> of(StateMachineCalls cluster, Encoder<C> encoder) {
        return cluster instanceof CallMethods methods ? new EncodedCalls<>(methods.forms, methods.kind, encoder) : null;
    }

    private EncodedCalls(CallForms forms, int kind, Encoder<C> encoder) {
        this.forms = forms;
        this.queue = forms.queue;
        this.kind = kind;
        this.encoder = encoder;
    }

    /** The outcome as a future, converted as by {@code thenApply}. */
    public <T> CompletableFuture<T> submit(C command, @Nullable Duration timeout, Function<Outcome, T> decoder) {
        long timeoutNs = nanos(timeout);
        if (forms.streamFutures != null) {
            return forms.streamFutures
                    .add((target, isFull) ->
                            isFull ? forms.refused(kind, Reason.BUSY) : place(command, timeoutNs, target))
                    .thenApply(decoder);
        }
        CompletableFuture<T> future = new OutcomeFuture<>(queue.wakeup());
        Outcome refusal = place(command, timeoutNs, new Decoding<>(decoder, future));
        return refusal == null
                ? future
                : CompletableFuture.completedFuture(refusal).thenApply(decoder);
    }

    private @Nullable Outcome place(C command, long timeoutNs, CompletableFuture<Outcome> target) {
        if (tryAdd(command, timeoutNs, new Waiter(target), 0)) {
            return null;
        }
        DirectBuffer bytes = encode(command);
        return forms.place(kind, bytes, 0, bytes.capacity(), timeoutNs, target);
    }

    public boolean submit(C command, @Nullable Duration timeout, long correlationId, OutcomeHandler handler) {
        long timeoutNs = nanos(timeout);
        if (tryAdd(command, timeoutNs, handler, correlationId)) {
            return true;
        }
        DirectBuffer bytes = encode(command);
        return forms.call(kind, bytes, 0, bytes.capacity(), timeoutNs, correlationId, handler);
    }

    public Outcome submitAndWait(C command, Duration timeout) {
        queue.wakeup().checkMayWait();
        CallStream.Segment segment = forms.segmentOf(kind);
        long timeoutNs = timeout.toNanos();
        long deadlineNs = CallQueue.deadlineNs(queue.nowNs(), timeoutNs);
        Waiter waiter = new Waiter(null);
        Outcome outcome = !forms.hasCallersWaitingForRoom() && tryAdd(command, timeoutNs, waiter, 0)
                ? forms.awaitUnlessBusy(kind, waiter, deadlineNs)
                : null;
        if (outcome == null) {
            DirectBuffer bytes = encode(command);
            outcome = forms.placeAndWait(kind, bytes, 0, bytes.capacity(), deadlineNs - queue.nowNs());
        }
        return CallForms.afterWait(segment, outcome);
    }

    private long nanos(@Nullable Duration timeout) {
        return timeout == null ? forms.defaultTimeoutNs() : timeout.toNanos();
    }

    private DirectBuffer encode(C command) {
        DirectBuffer bytes = encoder.encode(command);
        expectedLength = bytes.capacity();
        return bytes;
    }

    /** @return false if nothing was queued */
    private boolean tryAdd(C command, long timeoutNs, Object caller, long correlationId) {
        int expected = expectedLength;
        long nowNs = queue.nowNs();
        long stamp = expected > MAX_IN_PLACE_LENGTH ? 0 : queue.tryLock();
        if (stamp == 0) {
            return false;
        }
        try {
            Request request = queue.requestFor(forms.streamOf(kind), kind, expected + SLACK, nowNs, timeoutNs);
            int length = encodeInto(request, command, expected + SLACK);
            if (length >= 0 && queue.refusal(kind, 1, PREFIX_LENGTH + length, timeoutNs) == null) {
                expectedLength = length;
                forms.added(request, length, caller, correlationId);
                return true;
            }
            if (request.count() == 0) {
                queue.recycle(request);
            }
            return false;
        } finally {
            queue.unlock(stamp);
        }
    }

    /** @return the length, or -1 if the command cannot join this request */
    private int encodeInto(Request request, C command, int room) {
        int offset = request.reserve(room);
        byte[] batch = request.bytes().byteArray();
        int limit = Math.min(batch.length, offset + MAX_IN_PLACE_LENGTH + SLACK);
        int length = encoder.tryEncode(command, batch, offset, limit);
        return length <= forms.maxLength && queue.fits(request, length) ? length : -1;
    }

    /** Receives an outcome in place of the caller's future, which saves a dependent stage and its atomic operations. */
    private static final class Decoding<T> extends CompletableFuture<Outcome> {
        private final Function<Outcome, T> decoder;
        private final CompletableFuture<T> future;

        Decoding(Function<Outcome, T> decoder, CompletableFuture<T> future) {
            this.decoder = decoder;
            this.future = future;
        }

        @Override
        public boolean complete(Outcome outcome) {
            T decoded;
            try {
                decoded = decoder.apply(outcome);
            } catch (Throwable e) {
                return future.completeExceptionally(new CompletionException(e));
            }
            return future.complete(decoded);
        }
    }
}
