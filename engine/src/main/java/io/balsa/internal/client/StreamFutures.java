package io.balsa.internal.client;

import io.balsa.api.Outcome;
import io.balsa.internal.eventloop.Wakeup;
import java.util.Objects;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.StampedLock;
import org.jspecify.annotations.Nullable;

/**
 * Completes the futures of one stream in the order of their calls, one at a time. {@link Completions} alone does not: several threads may drain
 * it, and a call that is refused on its caller's thread never passes it. Thread safe.
 */
final class StreamFutures implements Wakeup {
    /** Beyond this many refusals that wait for their turn, further ones complete at once. That bounds the memory of a caller that ignores them. */
    private static final int MAX_WAITING_REFUSALS = 1 << 16;

    /** Guards the outcomes and the removal of slots. Never held together with the queue's lock, because a handler on the loop may call too. */
    private final StampedLock lock = new StampedLock();

    private final Queue<Slot> slots = new ConcurrentLinkedQueue<>();
    private final AtomicInteger size = new AtomicInteger();
    private final CallQueue queue;
    private volatile @Nullable Thread completing;

    /** Queues a call. */
    @FunctionalInterface
    interface Call {
        /** @param isFull whether too many futures wait already. @return the refusal, or null if {@code target} gets the outcome later */
        @Nullable
        Outcome place(CompletableFuture<Outcome> target, boolean isFull);
    }

    /** Receives an outcome in place of the caller's future. */
    private final class Slot extends CompletableFuture<Outcome> {
        final CompletableFuture<Outcome> future = new OutcomeFuture<>(StreamFutures.this);

        @Nullable
        Outcome outcome;

        @Override
        public boolean complete(Outcome value) {
            for (Slot slot = begin(this, value); slot != null; slot = next()) {
                slot.future.complete(Objects.requireNonNull(slot.outcome));
                // An interrupt that one stage leaves behind must not reach the next.
                Thread.interrupted();
            }
            return true;
        }
    }

    StreamFutures(CallQueue queue) {
        this.queue = queue;
    }

    CompletableFuture<Outcome> add(Call call) {
        Slot slot = new Slot();
        Outcome refusal = call.place(slot, !queue.couldTake(size.get() + 1, 0));
        return refusal == null || addRefused(slot, refusal) ? slot.future : CompletableFuture.completedFuture(refusal);
    }

    /** Under the lock of the queue, so that the slots have the order of the calls. */
    void onQueued(@Nullable CompletableFuture<Outcome> target) {
        if (target instanceof Slot slot) {
            append(slot);
        }
    }

    private void append(Slot slot) {
        slots.add(slot);
        size.incrementAndGet();
    }

    /** @return whether the refusal waits for its turn */
    private boolean addRefused(Slot slot, Outcome refusal) {
        long stamp = CallQueue.acquire(lock);
        try {
            boolean isNext = slots.isEmpty() && completing == null;
            if (isNext || !queue.couldTake(size.get() - MAX_WAITING_REFUSALS, 0)) {
                return false;
            }
            slot.outcome = refusal;
            append(slot);
            return true;
        } finally {
            lock.unlockWrite(stamp);
        }
    }

    private @Nullable Slot begin(Slot slot, Outcome outcome) {
        long stamp = CallQueue.acquire(lock);
        try {
            slot.outcome = outcome;
            return completing == null ? takeReady() : null;
        } finally {
            lock.unlockWrite(stamp);
        }
    }

    private @Nullable Slot next() {
        long stamp = CallQueue.acquire(lock);
        try {
            return takeReady();
        } finally {
            lock.unlockWrite(stamp);
        }
    }

    private @Nullable Slot takeReady() {
        Slot first = slots.peek();
        if (first == null || first.outcome == null) {
            completing = null;
            return null;
        }
        completing = Thread.currentThread();
        size.decrementAndGet();
        return slots.remove();
    }

    @Override
    public void wake() {
        queue.wakeup().wake();
    }

    @Override
    public void checkMayWait() {
        queue.wakeup().checkMayWait();
        if (Thread.currentThread().equals(completing)) {
            throw new IllegalStateException(
                    "the futures of a stream complete in order, so a dependent stage cannot wait for a later one:"
                            + " use thenCompose, an async stage or a blocking call");
        }
    }
}
