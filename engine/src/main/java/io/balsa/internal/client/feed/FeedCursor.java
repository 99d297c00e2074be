package io.balsa.internal.client.feed;

import io.balsa.api.CommandFeed;
import io.balsa.api.CommandFeed.Checkpoint;
import io.balsa.api.CommandFeed.FeedException;
import io.balsa.api.CommandFeed.LogChangedException;
import io.balsa.codec.CursorChange;
import io.balsa.internal.client.feed.FeedCalls.Opened;
import io.balsa.internal.wire.CursorRequest;
import io.balsa.internal.wire.CursorRequest.Claim;
import io.balsa.internal.wire.CursorRequest.Quiet;
import io.balsa.internal.wire.CursorRequest.Verdict;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/** One reader's ownership of a named cursor: takes the cursor over, and commits to it. The reader's thread, except for {@link #close}. */
final class FeedCursor {
    static final long RETRY_NS = 50_000_000;

    final String name;
    final long owner;
    final long from;

    private final FeedCalls calls;
    private final @Nullable Checkpoint toCheck;
    private final AtomicLong committed = new AtomicLong();

    /** A reader that only names the cursor creates it at once, but takes it from another only when it begins to read. It may be refused before. */
    private final CompletableFuture<@Nullable Void> mayTakeOver = new CompletableFuture<>();

    /** The attempt that is in flight or has succeeded; null between attempts. */
    private @Nullable CompletableFuture<Opened> opening;

    private long openAtNs;
    private boolean isOpen;
    private boolean isUnconfirmed;
    private long ownerSince;
    private @Nullable Quiet quietAhead;

    private volatile boolean isOfOtherLog;
    private volatile boolean isClosed;

    /**
     * @param from as {@link CursorRequest#index}
     * @param toCheck for the leader to compare with its log; null for none
     */
    FeedCursor(FeedCalls calls, String name, long from, @Nullable Checkpoint toCheck) {
        this.calls = calls;
        this.name = CursorRequest.checkName(name);
        this.from = from;
        this.toCheck = toCheck;
        owner = calls.newOwner();
        if (from != CursorRequest.KEEP) {
            mayTakeOver.complete(null);
        }
    }

    /** @param wake runs when the answer has arrived */
    void beginOpening(Runnable wake) {
        EndSearches.Search search = from == CommandFeed.END ? calls.beginSearch() : null;
        opening = take(0);
        var unused = opening.whenComplete((opened, failure) -> {
            if (search != null) {
                search.isOver = true;
                calls.wakeLoop();
            }
            wake.run();
        });
    }

    /** A request names the owner that it replaces, which it learns from a refusal. So a delayed one cannot take the cursor from a later reader. */
    private CompletableFuture<Opened> take(long replaces) {
        return calls.open(new CursorRequest(
                        CursorChange.OPEN,
                        name,
                        from,
                        new Claim(owner, replaces, toCheck == null ? null : comparable(toCheck))))
                .thenCompose(opened -> opened.at() == null && !isClosed
                        ? mayTakeOver.thenCompose(_ -> take(opened.ownerSince()))
                        : CompletableFuture.completedFuture(opened));
    }

    /** The leader compares the entry before a checkpoint, but after an event the checkpoint describes the entry at its index. */
    private static Checkpoint comparable(Checkpoint at) {
        return at.events() == 0 ? at : new Checkpoint(at.index() + 1, at.term(), at.timeMs(), at.history());
    }

    /** While the cursor {@link #isOpening}. @return where it is, once it is open; else null */
    @Nullable
    Checkpoint advanceOpening(Runnable wake) {
        mayTakeOver.complete(null);
        if (opening == null && calls.nowNs() - openAtNs >= 0) {
            beginOpening(wake);
        }
        CompletableFuture<Opened> attempt = opening;
        if (attempt == null || !attempt.isDone()) {
            return null;
        }
        if (attempt.isCompletedExceptionally()) {
            onOpeningFailed(attempt.exceptionNow());
            return null;
        }
        Checkpoint at = attempt.resultNow().at();
        if (at != null) {
            isOpen = true;
            ownerSince = attempt.resultNow().ownerSince();
            quietAhead =
                    toCheck != null && at.index() > from ? attempt.resultNow().quiet() : null;
            committed.accumulateAndGet(at.index(), Math::max);
        }
        return at;
    }

    private void onOpeningFailed(Throwable cause) {
        String message = String.valueOf(cause.getMessage());
        if (cause instanceof LogChangedException changed) {
            // The attempt is kept, so that each poll fails. Another one could succeed merely because the log has grown.
            onOtherLog();
            throw changed;
        }
        opening = null;
        openAtNs = calls.nowNs() + RETRY_NS;
        if (cause instanceof FeedCalls.Refusal refusal) {
            isUnconfirmed = refusal.verdict == Verdict.UNCONFIRMED;
            if (isUnconfirmed || refusal.isTransient) {
                return;
            }
        }
        throw new FeedException(message);
    }

    boolean isOpening() {
        return !isOpen && !isUnconfirmed;
    }

    boolean isAnswered() {
        return isOpening() && opening != null && opening.isDone();
    }

    boolean isOpen() {
        return isOpen;
    }

    /** Whether the leader could not check the position. The cursor is not open, and a fetch has to ask the other members. */
    boolean isUnconfirmed() {
        return isUnconfirmed;
    }

    void onOtherLog() {
        isOfOtherLog = true;
    }

    /** Whether the cursor has to be opened again once the reader has a position in the present log. */
    boolean needsPosition() {
        return isUnconfirmed || isOfOtherLog;
    }

    /** Why the open cursor has stayed ahead of the checkpoint that it was opened with; null if it has not. */
    @Nullable
    Quiet quietAhead() {
        return quietAhead;
    }

    /** As {@link FeedFetch#ownerSince}. */
    long ownerSince() {
        return ownerSince;
    }

    long committed() {
        return committed.get();
    }

    /** As {@link LogFeed#storedCursorIndex}. */
    CompletableFuture<Long> storedIndex() {
        return from != CursorRequest.KEEP
                ? CompletableFuture.completedFuture(from)
                : calls.cursors(Duration.ofNanos(calls.leaderTimeoutNs())).thenApply(all -> all.getOrDefault(name, 0L));
    }

    /** @param reached the reader's position, which shows the leader in which log it has read */
    CompletableFuture<Void> commit(long index, Checkpoint reached, @Nullable Quiet quiet) {
        if (isOfOtherLog) {
            return CompletableFuture.failedFuture(new LogChangedException(FeedCalls.otherLog(reached.index())));
        }
        if (opening == null) {
            return CompletableFuture.failedFuture(
                    new FeedException("cannot commit the cursor " + name + ": it is not open yet; poll first"));
        }
        mayTakeOver.complete(null);
        return opening.thenCompose(opened -> {
                    Claim claim = new Claim(opened.ownerSince() == 0 ? 0 : owner, 0, comparable(reached), quiet);
                    return calls.change(new CursorRequest(CursorChange.MOVE, name, index, claim));
                })
                .whenComplete((stored, failure) -> {
                    if (failure != null && failure.getCause() instanceof LogChangedException) {
                        onOtherLog();
                    }
                })
                .thenAccept(stored -> committed.accumulateAndGet(stored, Math::max));
    }

    void close() {
        isClosed = true;
    }
}
