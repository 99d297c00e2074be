package io.balsa.internal.client;

import static io.balsa.spi.CommandBatch.PREFIX_LENGTH;
import static java.nio.ByteOrder.LITTLE_ENDIAN;

import io.balsa.api.CommandClaim;
import io.balsa.api.Outcome;
import io.balsa.api.OutcomeHandler;
import io.balsa.api.Reason;
import io.balsa.config.LimitsConfig;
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
public final class CallForms {
    /** A call for a command that takes effect once, however often it is sent. */
    public static final int SUBMIT = 1;

    /** A call for a linearizable query. */
    public static final int QUERY = 2;

    /** A call about the cluster itself. */
    public static final int CLUSTER = 4;

    /** A call for a command that is sent once, and that nothing is remembered of. */
    public static final int PLAIN = 8;

    /** A call about the session of this process. */
    public static final int SESSION = 16;

    /** A call for a query that an older state may answer: 8 bytes of an index and 8 of an age are before it. */
    public static final int READ = 32;

    /** Sums of times must not overflow. */
    private static final long FOREVER_NS = Long.MAX_VALUE / 4;

    private static final long FIRST_PAUSE_NS = 20_000;
    private static final long LONGEST_PAUSE_NS = 1_000_000;

    /** The loop ends a call soon after its deadline, unless something holds the loop up. */
    private static final long GRACE_NS = 1_000_000_000;

    private final CallQueue queue;
    private final NanoClock clock;
    private final Doubts doubts;
    private final CallEvents events;
    private final int maxLength;
    private final long defaultTimeoutNs;

    /** Of the blocking callers that wait for room, one tries again and again. The others queue here and cost nothing. */
    private final ReentrantLock crowd = new ReentrantLock();

    CallForms(CallQueue queue, LimitsConfig limits, NanoClock clock, Doubts doubts, CallEvents events) {
        this.queue = queue;
        this.clock = clock;
        this.doubts = doubts;
        this.events = events;
        this.maxLength = limits.maxCommandLength();
        this.defaultTimeoutNs = limits.submitTimeoutNs();
    }

    /** Of a call that names none. */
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
        CompletableFuture<Outcome> future = new OutcomeFuture<>(queue.wakeup());
        long nowNs = clock.nanoTime();
        Reason refusal = length > maxLength
                ? Reason.TOO_LARGE
                : queue.add(kind, payload, offset, length, nowNs, deadlineNs(nowNs, timeoutNs), new Waiter(future), 0);
        return refusal == null ? future : CompletableFuture.completedFuture(refused(refusal));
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
        if (kind != SESSION) {
            checkLength(length);
        }
        long nowNs = clock.nanoTime();
        Reason refusal =
                queue.add(kind, payload, offset, length, nowNs, deadlineNs(nowNs, timeoutNs), handler, correlationId);
        return refusal == null || refuse(refusal, 1, correlationId, handler);
    }

    /** Many commands with a length before each, all or none. Returns and throws as the form for one does. */
    public boolean callAll(
            int kind,
            DirectBuffer commands,
            int offset,
            int length,
            long timeoutNs,
            long firstCorrelationId,
            OutcomeHandler handler) {
        Objects.requireNonNull(handler, "handler");
        int count = count(commands, offset, length);
        if (!queue.couldTake(count, length)) {
            throw new IllegalArgumentException(
                    count + " commands of " + length + " bytes in all are more than balsa.limits.max-pending-calls or"
                            + " balsa.limits.submit-ring-bytes allow: submit fewer at a"
                            + " time");
        }
        long nowNs = clock.nanoTime();
        Reason refusal = count == 0
                ? null
                : queue.addAll(
                        kind,
                        commands,
                        offset,
                        length,
                        count,
                        nowNs,
                        deadlineNs(nowNs, timeoutNs),
                        handler,
                        firstCorrelationId);
        return refusal == null || refuse(refusal, count, firstCorrelationId, handler);
    }

    private int count(DirectBuffer commands, int offset, int length) {
        Objects.checkFromIndexSize(offset, length, commands.capacity());
        int end = offset + length;
        int count = 0;
        for (int at = offset; at < end; count++) {
            int commandLength = end - at < PREFIX_LENGTH ? -1 : commands.getInt(at, LITTLE_ENDIAN);
            if (commandLength < 0 || commandLength > end - at - PREFIX_LENGTH) {
                throw new IllegalArgumentException(
                        "the command at offset " + at + " does not end within the given bytes:"
                                + " put the length of each command before it, as a little-endian int");
            }
            checkLength(commandLength);
            at += PREFIX_LENGTH + commandLength;
        }
        return count;
    }

    /** Room for a command in the open batch. Returns and throws as the form with a handler does. */
    public boolean claim(
            int kind, int length, long timeoutNs, long correlationId, OutcomeHandler handler, CommandClaim claim) {
        Objects.requireNonNull(handler, "handler");
        claim.requireClosed();
        if (length < 0) {
            throw new IllegalArgumentException("cannot claim " + length + " bytes: the length must not be negative");
        }
        checkLength(length);
        long nowNs = clock.nanoTime();
        Reason refusal = queue.claim(kind, length, nowNs, deadlineNs(nowNs, timeoutNs), handler, correlationId, claim);
        if (refusal == Reason.CLOSED) {
            // A caller that tries until it has room would never stop. It learns the reason when it commits.
            claim.open(new UnsafeBuffer(new byte[length]), 0, length, (offset, isCommitted) -> {
                if (isCommitted) {
                    refuse(Reason.CLOSED, 1, correlationId, handler);
                }
            });
            return true;
        }
        return refusal == null || refuse(refusal, 1, correlationId, handler);
    }

    /** @return whether the handler was called */
    private boolean refuse(Reason reason, int count, long firstCorrelationId, OutcomeHandler handler) {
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
        queue.wakeup().checkMayWait();
        Objects.checkFromIndexSize(offset, length, payload.capacity());
        if (length > maxLength) {
            return refused(Reason.TOO_LARGE);
        }
        long deadlineNs = deadlineNs(clock.nanoTime(), timeoutNs);
        // A caller that finds others waiting for room waits behind them.
        for (boolean queues = crowd.isLocked(); ; queues = true) {
            Waiter waiter = new Waiter(null);
            Reason refusal = queues
                    ? addInTurn(kind, payload, offset, length, deadlineNs, waiter)
                    : queue.add(kind, payload, offset, length, clock.nanoTime(), deadlineNs, waiter, 0);
            if (refusal == null) {
                Outcome outcome = waiter.await(clock, deadlineNs + GRACE_NS, doubts);
                if (!(outcome instanceof Outcome.NotAppended no && no.reason() == Reason.BUSY)) {
                    return outcome;
                }
            } else if (refusal != Reason.BUSY) {
                return refused(refusal);
            }
            if (queues && isOver(deadlineNs)) {
                return refused(Reason.BUSY);
            }
        }
    }

    private @Nullable Reason addInTurn(
            int kind, DirectBuffer payload, int offset, int length, long deadlineNs, Waiter waiter) {
        if (!joinCrowd(deadlineNs)) {
            return queue.isClosed() ? Reason.CLOSED : Reason.BUSY;
        }
        try {
            for (long pauseNs = FIRST_PAUSE_NS; ; pauseNs = Math.min(2 * pauseNs, LONGEST_PAUSE_NS)) {
                Reason refusal = queue.add(kind, payload, offset, length, clock.nanoTime(), deadlineNs, waiter, 0);
                if (refusal != Reason.BUSY || isOver(deadlineNs)) {
                    return refusal;
                }
                LockSupport.parkNanos(this, pauseNs);
            }
        } finally {
            crowd.unlock();
        }
    }

    private boolean joinCrowd(long deadlineNs) {
        try {
            return crowd.tryLock(deadlineNs - clock.nanoTime(), TimeUnit.NANOSECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return false;
        }
    }

    private boolean isOver(long deadlineNs) {
        return clock.nanoTime() - deadlineNs >= 0 || Thread.currentThread().isInterrupted();
    }

    /** What became of a command whose outcome was unknown. */
    public CompletableFuture<Outcome> whatBecameOf(Outcome.Unknown outcome, long timeoutNs) {
        CompletableFuture<Outcome> asked = doubts.ask(outcome, timeoutNs);
        if (asked.isDone()) {
            return asked;
        }
        // The JDK ends its timeouts on one thread for all, which what is chained to them must not hold up.
        CompletableFuture<Outcome> answer = new OutcomeFuture<>(queue.wakeup());
        asked.thenAcceptAsync(answer::complete, Thread::startVirtualThread);
        return answer;
    }

    private void checkLength(int length) {
        if (length > maxLength) {
            throw new IllegalArgumentException(
                    length + " bytes are more than balsa.limits.max-command-length = " + maxLength);
        }
    }

    private static long deadlineNs(long nowNs, long timeoutNs) {
        return nowNs + Math.clamp(timeoutNs, 0, FOREVER_NS);
    }

    private Outcome refused(Reason reason) {
        events.onRefused(reason);
        return new Outcome.NotAppended(reason);
    }
}
