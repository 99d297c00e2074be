package io.balsa.internal.client;

import io.balsa.api.CommandId;
import io.balsa.api.Freshness;
import io.balsa.api.Outcome;
import io.balsa.api.OutcomeHandler;
import io.balsa.api.Reason;
import io.balsa.config.LimitsConfig;
import io.balsa.internal.client.feed.FeedCalls;
import io.balsa.internal.eventloop.Wakeup;
import io.balsa.internal.platform.CallerThreads;
import io.balsa.spi.Backoff;
import io.balsa.spi.CommandBatch;
import java.nio.ByteOrder;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.concurrent.locks.ReentrantLock;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.NanoClock;
import org.agrona.concurrent.UnsafeBuffer;
import org.jspecify.annotations.Nullable;

/**
 * The forms of a call, to a node and to a client, as {@link io.balsa.api.ReplicatedStateMachine} describes them. Each throws {@link
 * IndexOutOfBoundsException} when the payload is not within its buffer. Any thread.
 */
public final class CallForms implements CallKinds, FeedCalls.Caller {
    private static final long FIRST_PAUSE_NS = 20_000;
    private static final long LONGEST_PAUSE_NS = 1_000_000;

    /** If the first caller in line has not tried for so long, it lacks a carrier, and the others do not wait for it. */
    private static final long STARVED_NS = 1_000_000_000;

    /** The loop ends a call soon after its deadline, unless something holds the loop up. */
    private static final long GRACE_NS = 1_000_000_000;

    final CallQueue queue;
    final int maxLength;

    private final NanoClock clock;
    private final UnknownOutcomes unknownOutcomes;
    private final CallEvents events;
    private final CommandForms withSession;
    private final CommandForms withoutSession;
    private final FeedCalls feeds;
    private final SessionCalls session;
    private final long defaultTimeoutNs;

    /** Of the blocking callers that wait for room, one tries again and again. The others queue here and cost nothing. */
    private final ReentrantLock retryLock;

    // Null except in the forms of a stream.
    private final @Nullable CallStream stream;
    final @Nullable StreamFutures streamFutures;

    CallForms(
            CallQueue queue, LimitsConfig limits, NanoClock clock, UnknownOutcomes unknownOutcomes, CallEvents events) {
        this.queue = queue;
        this.clock = clock;
        this.unknownOutcomes = unknownOutcomes;
        this.events = events;
        this.maxLength = limits.maxCommandLength();
        this.defaultTimeoutNs = limits.submitTimeoutNs();
        this.withSession = new CommandForms(this, queue, SUBMIT);
        this.withoutSession = new CommandForms(this, queue, PLAIN);
        this.feeds = new FeedCalls(this, clock, limits.feedLeaderTimeoutNs());
        this.session = new SessionCalls(this, queue);
        this.retryLock = new ReentrantLock();
        this.stream = null;
        this.streamFutures = null;
    }

    private CallForms(CallForms owner, CallStream stream) {
        this.queue = owner.queue;
        this.clock = owner.clock;
        this.unknownOutcomes = owner.unknownOutcomes;
        this.events = owner.events;
        this.maxLength = owner.maxLength;
        this.defaultTimeoutNs = owner.defaultTimeoutNs;
        this.withSession = new CommandForms(this, queue, SUBMIT);
        this.withoutSession = owner.withoutSession;
        this.feeds = owner.feeds;
        this.session = owner.session;
        this.retryLock = owner.retryLock;
        this.stream = stream;
        this.streamFutures = new StreamFutures(queue);
    }

    /** The forms whose commands and queries belong to a new stream. */
    public CallForms in(CallStream newStream) {
        return new CallForms(this, newStream);
    }

    /** The stream that a call of that kind belongs to, or null. */
    @Nullable
    CallStream streamOf(int kind) {
        return (kind & (SUBMIT | RESERVED | QUERY | READ)) == 0 ? null : stream;
    }

    /** The segment that a call of that kind breaks if it fails, or null. */
    CallStream.@Nullable Segment segmentOf(int kind) {
        return stream == null || (kind & (SUBMIT | RESERVED)) == 0 ? null : stream.segment();
    }

    /** The calls about the feed and its cursors. */
    public FeedCalls feeds() {
        return feeds;
    }

    /** The calls about the session of this process, and about the ids of commands. */
    public SessionCalls session() {
        return session;
    }

    /** A read with a freshness, as a future. */
    public CompletableFuture<Outcome> read(
            Freshness freshness, DirectBuffer query, int offset, int length, long timeoutNs) {
        if (freshness.equals(Freshness.LATEST)) {
            return call(QUERY, query, offset, length, timeoutNs);
        }
        DirectBuffer call = withArguments(freshness.index(), freshness.ageNs(), query, offset, length);
        return call(READ, call, 0, call.capacity(), timeoutNs);
    }

    /** A read with a freshness, as {@link #callAndWait}. */
    public Outcome readAndWait(Freshness freshness, DirectBuffer query, int offset, int length, long timeoutNs) {
        if (freshness.equals(Freshness.LATEST)) {
            return callAndWait(QUERY, query, offset, length, timeoutNs);
        }
        DirectBuffer call = withArguments(freshness.index(), freshness.ageNs(), query, offset, length);
        return callAndWait(READ, call, 0, call.capacity(), timeoutNs);
    }

    /** A read with a freshness, by a handler. Allocates nothing. */
    public boolean read(
            Freshness freshness,
            DirectBuffer query,
            int offset,
            int length,
            long timeoutNs,
            long correlationId,
            OutcomeHandler handler) {
        if (freshness.index() == 0 && freshness.ageNs() == 0) {
            return call(QUERY, query, offset, length, timeoutNs, correlationId, handler);
        }
        Objects.requireNonNull(handler, "handler");
        Objects.checkFromIndexSize(offset, length, query.capacity());
        checkLength(length);
        Reason refusal = addRead(freshness, query, offset, length, timeoutNs, handler, correlationId);
        return refusal == null || refuse(refusal, 1, correlationId, handler);
    }

    static DirectBuffer withArguments(long first, long second, DirectBuffer payload, int offset, int length) {
        Objects.checkFromIndexSize(offset, length, payload.capacity());
        UnsafeBuffer call = new UnsafeBuffer(new byte[Request.ARGUMENTS_LENGTH + length]);
        call.putLong(0, first, ByteOrder.LITTLE_ENDIAN);
        call.putLong(Long.BYTES, second, ByteOrder.LITTLE_ENDIAN);
        call.putBytes(Request.ARGUMENTS_LENGTH, payload, offset, length);
        return call;
    }

    /** The bytes of a call that count against the longest command. */
    private static int limitedLength(int kind, int length) {
        return switch (kind) {
            case SESSION, LOOKUP -> 0;
            case READ, RESERVED -> length - Request.ARGUMENTS_LENGTH;
            default -> length;
        };
    }

    /** Shows callers a future that the loop completes. What they chain to it runs on one of the {@link CallerThreads}. */
    public <T> CompletableFuture<T> offLoop(CompletableFuture<T> onLoop, long timeoutNs) {
        CompletableFuture<T> shown = new OutcomeFuture<>(queue.wakeup());
        var unused = onLoop.orTimeout(timeoutNs, TimeUnit.NANOSECONDS)
                .whenCompleteAsync(
                        (value, failure) -> {
                            if (failure == null) {
                                shown.complete(value);
                            } else {
                                shown.completeExceptionally(failure);
                            }
                        },
                        CallerThreads::start);
        return shown;
    }

    @Override
    public CompletableFuture<Outcome> callLeader(DirectBuffer request, long timeoutNs) {
        return call(CLUSTER, request, 0, request.capacity(), timeoutNs);
    }

    @Override
    public Wakeup wakeup() {
        return queue.wakeup();
    }

    @Override
    public boolean isClosed() {
        return queue.isClosed();
    }

    /** Of a call that names none. */
    @Override
    public long defaultTimeoutNs() {
        return defaultTimeoutNs;
    }

    /** The outcome as a future, with the default timeout. */
    public CompletableFuture<Outcome> call(int kind, DirectBuffer payload, int offset, int length) {
        return call(kind, payload, offset, length, defaultTimeoutNs);
    }

    /** The outcome as a future, completed off the loop. Refusals are futures that are complete already. */
    public CompletableFuture<Outcome> call(int kind, DirectBuffer payload, int offset, int length, long timeoutNs) {
        Objects.checkFromIndexSize(offset, length, payload.capacity());
        if (streamFutures != null && streamOf(kind) != null) {
            return streamFutures.add((target, isFull) ->
                    isFull ? refused(kind, Reason.BUSY) : place(kind, payload, offset, length, timeoutNs, target));
        }
        CompletableFuture<Outcome> future = new OutcomeFuture<>(queue.wakeup());
        Outcome refusal = place(kind, payload, offset, length, timeoutNs, future);
        return refusal == null ? future : CompletableFuture.completedFuture(refusal);
    }

    /** @return the refusal, or null if the future gets the outcome */
    @Nullable
    Outcome place(
            int kind, DirectBuffer payload, int offset, int length, long timeoutNs, CompletableFuture<Outcome> future) {
        Reason refusal = limitedLength(kind, length) > maxLength
                ? Reason.TOO_LARGE
                : add(kind, payload, offset, length, timeoutNs, new Waiter(future), 0);
        return refusal == null ? null : refused(kind, refusal);
    }

    /** The outcome by a handler, with the default timeout. */
    public boolean call(
            int kind, DirectBuffer payload, int offset, int length, long correlationId, OutcomeHandler handler) {
        return call(kind, payload, offset, length, defaultTimeoutNs, correlationId, handler);
    }

    /**
     * The outcome by a handler, called by a turn of the loop, or here once calls are refused for good.
     *
     * @return false when there is no room: the handler will not be called
     * @throws IllegalArgumentException when the payload is longer than the limit
     */
    public boolean call(
            int kind,
            DirectBuffer payload,
            int offset,
            int length,
            long timeoutNs,
            long correlationId,
            OutcomeHandler handler) {
        Objects.requireNonNull(handler, "handler");
        Objects.checkFromIndexSize(offset, length, payload.capacity());
        checkLength(limitedLength(kind, length));
        Reason refusal = add(kind, payload, offset, length, timeoutNs, handler, correlationId);
        return refusal == null || refuse(refusal, 1, correlationId, handler);
    }

    /**
     * Queues one call.
     *
     * @param caller an {@code OutcomeHandler} or a {@link Waiter}
     * @return null, or why the call was refused
     */
    private @Nullable Reason add(
            int kind, DirectBuffer payload, int offset, int length, long timeoutNs, Object caller, long correlationId) {
        long nowNs = queue.nowNs();
        long stamp = queue.lock();
        try {
            Reason refusal = queue.refusal(kind, 1, CommandBatch.PREFIX_LENGTH + length, timeoutNs);
            if (refusal == null) {
                Request request = queue.requestFor(streamOf(kind), kind, length, nowNs, timeoutNs);
                request.bytes().putBytes(request.reserve(length), payload, offset, length);
                added(request, length, caller, correlationId);
            }
            return refusal;
        } finally {
            queue.unlock(stamp);
        }
    }

    /** After the payload is in place. Under the lock. */
    void added(Request request, int length, Object caller, long correlationId) {
        queue.added(request, length, caller, correlationId);
        if (streamFutures != null && caller instanceof Waiter waiter) {
            streamFutures.onQueued(waiter.future());
        }
    }

    /** As {@link #add}, for a {@link CallForms#READ} whose freshness is not in its payload. */
    private @Nullable Reason addRead(
            Freshness freshness,
            DirectBuffer query,
            int offset,
            int length,
            long timeoutNs,
            Object caller,
            long correlationId) {
        int whole = Request.ARGUMENTS_LENGTH + length;
        long nowNs = queue.nowNs();
        long stamp = queue.lock();
        try {
            Reason refusal = queue.refusal(READ, 1, CommandBatch.PREFIX_LENGTH + whole, timeoutNs);
            if (refusal == null) {
                Request request = queue.requestFor(stream, READ, whole, nowNs, timeoutNs);
                int at = request.reserve(whole);
                request.bytes().putLong(at, freshness.index(), ByteOrder.LITTLE_ENDIAN);
                request.bytes().putLong(at + Long.BYTES, freshness.ageNs(), ByteOrder.LITTLE_ENDIAN);
                request.bytes().putBytes(at + Request.ARGUMENTS_LENGTH, query, offset, length);
                queue.added(request, whole, caller, correlationId);
            }
            return refusal;
        } finally {
            queue.unlock(stamp);
        }
    }

    /** The further forms for commands of that kind, {@link #SUBMIT} or {@link #PLAIN}. */
    public CommandForms commands(int kind) {
        return kind == PLAIN ? withoutSession : withSession;
    }

    /** @return whether the handler was called */
    boolean refuse(Reason reason, int count, long firstCorrelationId, OutcomeHandler handler) {
        for (int i = 0; i < count; i++) {
            events.onRefused(reason);
            if (reason != Reason.BUSY) {
                handler.onNotAppended(firstCorrelationId + i, reason);
            }
        }
        return reason != Reason.BUSY;
    }

    /**
     * Waits for room, and then for the outcome. An interrupt ends the wait as the deadline does, and leaves the thread interrupted.
     *
     * @throws IllegalStateException on the loop's own thread
     */
    public Outcome callAndWait(int kind, DirectBuffer payload, int offset, int length, long timeoutNs) {
        CallStream.Segment segment = segmentOf(kind);
        return afterWait(segment, placeAndWait(kind, payload, offset, length, timeoutNs));
    }

    static Outcome afterWait(CallStream.@Nullable Segment segment, Outcome outcome) {
        if (segment != null && !outcome.isApplied()) {
            // The loop does not know of a wait that was interrupted.
            segment.stream().breakAfter(segment);
        }
        return outcome;
    }

    Outcome placeAndWait(int kind, DirectBuffer payload, int offset, int length, long timeoutNs) {
        queue.wakeup().checkMayWait();
        Objects.checkFromIndexSize(offset, length, payload.capacity());
        if (limitedLength(kind, length) > maxLength) {
            return refused(kind, Reason.TOO_LARGE);
        }
        long deadlineNs = CallQueue.deadlineNs(clock.nanoTime(), timeoutNs);
        // A caller that finds others waiting for room waits behind them.
        for (boolean queues = hasCallersWaitingForRoom(); ; queues = true) {
            Waiter waiter = new Waiter(null);
            Reason refusal = queues
                    ? addInTurn(kind, payload, offset, length, deadlineNs, waiter)
                    : add(kind, payload, offset, length, deadlineNs - clock.nanoTime(), waiter, 0);
            if (refusal == null) {
                Outcome outcome = awaitUnlessBusy(kind, waiter, deadlineNs);
                if (outcome != null) {
                    return outcome;
                }
            } else if (refusal != Reason.BUSY) {
                return refused(kind, refusal);
            }
            if ((queues && isOver(deadlineNs)) || wouldBeLate(kind, deadlineNs)) {
                return refused(kind, Reason.BUSY);
            }
        }
    }

    boolean hasCallersWaitingForRoom() {
        return retryLock.isLocked() && isLineMoving();
    }

    private boolean isLineMoving() {
        return clock.nanoTime() - queue.retriedAtNs < STARVED_NS;
    }

    /** @return null if the call is to be queued again */
    @Nullable
    Outcome awaitUnlessBusy(int kind, Waiter waiter, long deadlineNs) {
        Outcome outcome = waiter.await(clock, deadlineNs + GRACE_NS, unknownOutcomes);
        // The loop repeats a command or read for as long as it can be answered in time.
        return CallKinds.throttleOf(kind) < 0 && outcome instanceof Outcome.NotAppended no && no.reason() == Reason.BUSY
                ? null
                : outcome;
    }

    private @Nullable Reason addInTurn(
            int kind, DirectBuffer payload, int offset, int length, long deadlineNs, Waiter waiter) {
        if (!awaitTurn(deadlineNs)) {
            return isOver(deadlineNs)
                    ? queue.isClosed() ? Reason.CLOSED : Reason.BUSY
                    : add(kind, payload, offset, length, deadlineNs - clock.nanoTime(), waiter, 0);
        }
        try {
            for (int pauses = 0; ; pauses++) {
                queue.retriedAtNs = clock.nanoTime();
                Reason refusal = add(kind, payload, offset, length, deadlineNs - clock.nanoTime(), waiter, 0);
                if (refusal != Reason.BUSY || isOver(deadlineNs) || wouldBeLate(kind, deadlineNs)) {
                    return refusal;
                }
                LockSupport.parkNanos(this, Backoff.doubled(FIRST_PAUSE_NS, pauses, LONGEST_PAUSE_NS));
            }
        } finally {
            retryLock.unlock();
        }
    }

    /** @return false without the lock: the wait is over, or the line has stopped moving */
    private boolean awaitTurn(long deadlineNs) {
        try {
            while (!retryLock.tryLock(Math.min(STARVED_NS, deadlineNs - clock.nanoTime()), TimeUnit.NANOSECONDS)) {
                if (isOver(deadlineNs) || !isLineMoving()) {
                    return false;
                }
            }
            return true;
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return false;
        }
    }

    private boolean wouldBeLate(int kind, long deadlineNs) {
        return queue.wouldBeLate(kind, deadlineNs - clock.nanoTime());
    }

    private boolean isOver(long deadlineNs) {
        return clock.nanoTime() - deadlineNs >= 0 || Thread.currentThread().isInterrupted();
    }

    /** What became of a command whose outcome was unknown. */
    public CompletableFuture<Outcome> whatBecameOf(Outcome.Unknown outcome, long timeoutNs) {
        CompletableFuture<Outcome> asked = unknownOutcomes.ask(outcome, timeoutNs);
        if (asked == null) {
            CommandId id = outcome.id();
            return id == null
                    ? CompletableFuture.completedFuture(new Outcome.Unknown(Reason.FORGOTTEN))
                    : session.whatBecameOf(id, timeoutNs);
        }
        if (asked.isDone()) {
            return asked;
        }
        // The JDK ends its timeouts on one thread for all, which what is chained to them must not hold up.
        CompletableFuture<Outcome> answer = new OutcomeFuture<>(queue.wakeup());
        asked.thenAcceptAsync(answer::complete, CallerThreads::start);
        return answer;
    }

    void checkLength(int length) {
        if (length > maxLength) {
            throw new IllegalArgumentException(
                    length + " bytes are more than balsa.limits.max-command-length = " + maxLength);
        }
    }

    Outcome refused(int kind, Reason cause) {
        CallStream of = streamOf(kind);
        Reason reason = of != null && of.isBroken() && cause != Reason.CLOSED ? Reason.STREAM_BROKEN : cause;
        CallStream.Segment segment = segmentOf(kind);
        if (segment != null) {
            segment.stream().breakAfter(segment);
        }
        events.onRefused(reason);
        return new Outcome.NotAppended(reason);
    }
}
