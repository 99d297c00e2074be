package io.balsa.internal.client;

import io.balsa.api.Outcome;
import io.balsa.api.Reason;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.NanoClock;
import org.jspecify.annotations.Nullable;

/**
 * A caller that learns its outcome off the loop: through a future, or by blocking. The loop records the outcome and hands the waiter to
 * {@link Completions}, which publishes every field.
 */
final class Waiter {
    private static final int WAITING = 0;
    private static final int DONE = 1;
    private static final int ABANDONED = 2;

    /** How often a platform thread looks for its outcome itself, in case the completing threads are held up. {@link Watchdog} looks for virtual ones. */
    private static final long POLL_NS = 20_000_000;

    /** Next in the list of {@link Completions}. */
    @Nullable
    Waiter next;

    /** Set by {@link OrderedDelivery}. */
    boolean completesOnLoop;

    private final @Nullable CompletableFuture<Outcome> future;
    private final @Nullable Thread thread;
    private final AtomicInteger state = new AtomicInteger(WAITING);

    /** Publishes the outcome to a thread that blocks. */
    private volatile boolean isResolved;

    private byte @Nullable [] result;
    private long index;
    private long term;
    private Reason reason = Reason.CLOSED;
    private boolean isNotAppended;

    /** By which the caller can ask later what became of its command. */
    private UnknownOutcomes.@Nullable Doubt doubt;

    /** By which a thread that gave up can ask later. */
    private UnknownOutcomes.@Nullable Doubt late;

    /** @param future null when the present thread will {@link #await} the outcome */
    Waiter(@Nullable CompletableFuture<Outcome> future) {
        this.future = future;
        this.thread = future == null ? Thread.currentThread() : null;
    }

    /** Without memory for the result the outcome stays unknown. */
    void setApplied(long index, long term, DirectBuffer source, int offset, int length) {
        byte[] copy = new byte[length];
        source.getBytes(offset, copy);
        result = copy;
        this.index = index;
        this.term = term;
    }

    int resultLength() {
        return result == null ? 0 : result.length;
    }

    void setNotAppended(Reason why) {
        isNotAppended = true;
        reason = why;
    }

    void setUnknown(Reason why, UnknownOutcomes.@Nullable Doubt asked) {
        reason = why;
        doubt = asked;
    }

    Outcome outcome() {
        if (result != null) {
            return new Outcome.Applied(index, term, result);
        }
        if (isNotAppended) {
            return new Outcome.NotAppended(reason);
        }
        return doubt == null ? new Outcome.Unknown(reason) : doubt.tell(reason);
    }

    @Nullable
    CompletableFuture<Outcome> future() {
        return future;
    }

    /** Whether a thread waits for the outcome, and has not given up. */
    boolean isBlocked() {
        return future == null && state.get() == WAITING;
    }

    /** The outcome is recorded. @return whether a thread blocks for it, which needs no completing thread */
    boolean resolve() {
        if (thread == null) {
            return false;
        }
        isResolved = true;
        return true;
    }

    boolean isResolved() {
        return isResolved;
    }

    /** Wakes the thread that blocks. @return false if it has given up, or taken its outcome itself */
    boolean tryWake() {
        boolean isWaiting = state.compareAndSet(WAITING, DONE);
        if (isWaiting) {
            LockSupport.unpark(thread);
        }
        return isWaiting;
    }

    /** Blocks until the outcome is known, that time has come, or the thread is interrupted. */
    Outcome await(NanoClock clock, long untilNs, UnknownOutcomes unknownOutcomes) {
        while (state.get() != DONE) {
            Watchdog.park(this, clock, Thread.currentThread().isVirtual() ? untilNs : nextPollNs(clock, untilNs));
            if (isResolved) {
                state.set(DONE);
            } else if (state.get() != DONE
                    && (clock.nanoTime() - untilNs >= 0
                            || Thread.currentThread().isInterrupted())) {
                UnknownOutcomes.Doubt later = unknownOutcomes.late();
                late = later;
                if (state.compareAndSet(WAITING, ABANDONED)) {
                    return later.tell(Reason.DEADLINE);
                }
            }
        }
        return outcome();
    }

    private static long nextPollNs(NanoClock clock, long untilNs) {
        long nowNs = clock.nanoTime();
        return nowNs + Math.min(untilNs - nowNs, POLL_NS);
    }

    /** Wakes the thread that blocks. If that has given up, it can ask for the outcome later. */
    void wake() {
        if (tryWake()) {
            return;
        }
        if (late != null && doubt != null) {
            late.follow(doubt);
        } else if (late != null) {
            Outcome outcome = outcome();
            late.settle(outcome instanceof Outcome.Unknown ? new Outcome.Unknown(Reason.FORGOTTEN) : outcome);
        }
    }
}
