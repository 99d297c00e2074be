package io.balsa.internal.client;

import io.balsa.api.Outcome;
import io.balsa.internal.eventloop.Wakeup;
import java.util.ArrayDeque;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * Completes the futures of one stream in the order of their calls, one at a time. {@link Completions} alone does not: several threads may drain
 * it, and a call that is refused on its caller's thread never passes it. Thread safe.
 */
final class StreamFutures implements Wakeup {
    /** Beyond this many refusals that wait for their turn, further ones complete at once. That bounds the memory of a caller that ignores them. */
    private static final int MAX_WAITING_REFUSALS = 1 << 16;

    private final ArrayDeque<Slot> slots = new ArrayDeque<>(0);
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

    synchronized CompletableFuture<Outcome> add(Call call) {
        Slot slot = new Slot();
        Outcome refusal = call.place(slot, !queue.couldTake(slots.size() + 1, 0));
        boolean isNext = slots.isEmpty() && completing == null;
        if (refusal != null && (isNext || !queue.couldTake(slots.size() - MAX_WAITING_REFUSALS, 0))) {
            return CompletableFuture.completedFuture(refusal);
        }
        slot.outcome = refusal;
        slots.add(slot);
        return slot.future;
    }

    private synchronized @Nullable Slot begin(Slot slot, Outcome outcome) {
        slot.outcome = outcome;
        return completing == null ? next() : null;
    }

    private synchronized @Nullable Slot next() {
        boolean isReady = !slots.isEmpty() && slots.getFirst().outcome != null;
        completing = isReady ? Thread.currentThread() : null;
        return isReady ? slots.removeFirst() : null;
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
