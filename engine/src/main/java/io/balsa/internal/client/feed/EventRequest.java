package io.balsa.internal.client.feed;

import io.balsa.api.CommandFeed.FeedException;
import io.balsa.codec.CursorChange;
import io.balsa.internal.wire.CursorRequest;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** A reader's request that the cluster keeps events. The first one becomes a log entry, and the leader confirms later ones. The reader's thread. */
final class EventRequest {
    private final FeedCalls calls;
    private final Runnable wake;

    /** In flight or confirmed; null between attempts. */
    private @Nullable CompletableFuture<Long> attempt;

    private long retryAtNs;

    /** @param wake runs when an answer has arrived */
    EventRequest(FeedCalls calls, Runnable wake) {
        this.calls = calls;
        this.wake = wake;
        retryAtNs = calls.nowNs();
    }

    boolean isAnswered() {
        return attempt != null && attempt.isDone();
    }

    boolean isConfirmed() {
        return attempt != null && attempt.state() == CompletableFuture.State.SUCCESS;
    }

    /** Sends the request, or repeats it after a transient failure. */
    void advance() {
        if (attempt == null && calls.nowNs() - retryAtNs >= 0) {
            attempt = calls.change(new CursorRequest(CursorChange.KEEP_EVENTS, "", 0));
            var unused = attempt.whenComplete((index, failure) -> wake.run());
        }
        if (attempt == null || !attempt.isCompletedExceptionally()) {
            return;
        }
        Throwable cause = attempt.exceptionNow();
        attempt = null;
        retryAtNs = calls.nowNs() + FeedCursor.RETRY_NS;
        if (cause instanceof FeedCalls.Refusal refusal && refusal.isTransient) {
            return;
        }
        throw new FeedException(String.valueOf(cause.getMessage()));
    }
}
