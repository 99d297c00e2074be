package io.balsa.internal.snapshot;

import io.balsa.internal.statemachine.Service;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;

/** Callers that wait until a snapshot is durable. Loop thread, where nothing else is said. */
public final class SnapshotRequests {
    private static final long UNSEEN = -1;

    private final Queue<Waiting> waiting = new ConcurrentLinkedQueue<>();

    private static final class Waiting {
        final CompletableFuture<Long> done = new CompletableFuture<>();

        /** What the snapshot must reflect. */
        long index = UNSEEN;

        long failedBefore;
    }

    /** Any thread. @return the index of the snapshot; completed on the loop */
    public CompletableFuture<Long> add() {
        Waiting request = new Waiting();
        waiting.add(request);
        return request.done;
    }

    /** Once a turn, before the taker's own poll: has it take a snapshot for new requests. */
    public void begin(SnapshotTaker taker, long appliedIndex) {
        if (waiting.isEmpty()) {
            return;
        }
        for (Waiting request : waiting) {
            if (request.index == UNSEEN) {
                request.index = appliedIndex;
                request.failedBefore = taker.failedCount();
                taker.want();
            }
        }
    }

    /** In place of {@link #begin}: fails the new requests. */
    public void refuse(String reason) {
        if (!waiting.isEmpty()) {
            waiting.removeIf(request ->
                    request.index == UNSEEN && request.done.completeExceptionally(new IllegalStateException(reason)));
        }
    }

    /** As {@link #begin}, unless the replica has no state that is worth a snapshot. */
    public void beginOrRefuse(SnapshotTaker taker, Service service, long appliedIndex, boolean isStateLost) {
        if (isStateLost) {
            refuse("the node has lost its state; take the snapshot on another member, or once it has recovered");
        } else if (service.isOutdated() && taker.newestIndex() > appliedIndex) {
            refuse("the node is too old for the log; upgrade it, or take the snapshot on another member");
        } else if (service.isFenced()) {
            refuse("the node has diverged; take the snapshot on another member, or after its repair");
        } else {
            begin(taker, appliedIndex);
        }
    }

    /** Once a turn, after the taker's own poll. */
    public void complete(SnapshotTaker taker) {
        if (!waiting.isEmpty()) {
            waiting.removeIf(request -> request.index != UNSEEN && isComplete(request, taker));
        }
    }

    private static boolean isComplete(Waiting request, SnapshotTaker taker) {
        Throwable failure = taker.lastFailure();
        if (taker.isWithout()) {
            request.done.completeExceptionally(new UnsupportedOperationException(
                    "the state machine has no snapshots: implement snapshot() and restore()"));
        } else if (!taker.isWriting() && taker.newestIndex() >= request.index) {
            request.done.complete(taker.newestIndex());
        } else if (failure != null && taker.failedCount() > request.failedBefore) {
            request.done.completeExceptionally(failure);
        }
        return request.done.isDone();
    }

    /** The loop has ended. Any thread. */
    public void end() {
        for (Waiting request = waiting.poll(); request != null; request = waiting.poll()) {
            request.done.completeExceptionally(new IllegalStateException("the node has stopped"));
        }
    }
}
