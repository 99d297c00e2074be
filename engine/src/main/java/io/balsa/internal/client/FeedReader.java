package io.balsa.internal.client;

import io.balsa.api.CommandFeed;
import io.balsa.codec.CursorChange;
import io.balsa.codec.FeedStatus;
import io.balsa.internal.membership.HistoryId;
import io.balsa.internal.wire.CursorRequest;
import java.io.IOException;
import java.io.InputStream;
import java.io.InterruptedIOException;
import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;

/**
 * The reader's side of a feed. It has two pages: the loop fetches one while the other is delivered, and nothing more is fetched until that is
 * done. The position is all the state that matters, so any member can answer the next fetch. The reader's thread, except for {@link #close}.
 */
final class FeedReader implements CommandFeed {
    /** A waiting reader looks this often whether its node or client has closed, and whether to open its cursor again. */
    private static final long LONGEST_PARK_NS = 50_000_000;
    /** Attempts to open the first cursor, because a new leader takes a moment to hear all members. */
    private static final int OPEN_ATTEMPTS = 100;
    /** A commit is an entry too, so entries without commands are worth one only in such numbers. */
    private static final long IDLE_ENTRIES_PER_COMMIT = 4096;

    private final FeedCalls calls;
    private final @Nullable String cursor;
    private final FeedCommands commands = new FeedCommands();
    private final AtomicLong committed = new AtomicLong();
    private final Runnable wake = this::wake;

    private long id;
    private FeedFetch delivering = new FeedFetch(wake);
    private volatile FeedFetch fetching = new FeedFetch(wake);
    private boolean isFetching;
    /** Whether {@link #commands} stands on one that has not been delivered, because the handler threw. */
    private boolean isOnCommand;

    private boolean isInHandler;
    private long position;
    /** The position once {@link #commands} has no more. */
    private long pageEnd;
    /** The position after the last command, seek or restore. */
    private long progress;

    private long previousTerm;
    private long history;

    /** Null once the cursor is open, and without a cursor. */
    private @Nullable CursorRequest toOpen;

    private @Nullable CompletableFuture<Long> opening;
    private long openAtNs;
    private int refusedAttempts;

    private volatile @Nullable Thread waiter;
    private volatile boolean isClosed;

    /** @param from with a cursor also {@link CursorRequest#KEEP} */
    FeedReader(FeedCalls calls, @Nullable String cursor, long from) {
        this.calls = calls;
        this.cursor = cursor;
        id = calls.newReader();
        position = from == CursorRequest.KEEP ? END : from;
        pageEnd = position;
        toOpen = cursor == null ? null : new CursorRequest(CursorChange.OPEN, cursor, from);
        openAtNs = calls.nowNs();
        if (toOpen == null) {
            fetchCommands(position);
        } else {
            beginOpening(toOpen);
        }
    }

    static long checkIndex(long index) {
        if (index < 1 && index != END) {
            throw new IllegalArgumentException("a feed begins at an index from 1 on, or at END, not at " + index);
        }
        return index;
    }

    @Override
    public int poll(Handler handler, Duration timeout) {
        Objects.requireNonNull(handler, "handler");
        requireUsable();
        long timeoutNs = FeedCalls.nanos(timeout);
        if (timeoutNs > 0) {
            calls.checkMayWait();
        }
        long deadlineNs = calls.nowNs() + timeoutNs;
        while (true) {
            int count = deliver(handler);
            if (count > 0 || !advance() && !park(deadlineNs)) {
                return count;
            }
        }
    }

    private int deliver(Handler handler) {
        int count = 0;
        isInHandler = true;
        try {
            while (isOnCommand || commands.next()) {
                // The first entry may be a batch that begins before the position.
                if (commands.index() >= position) {
                    isOnCommand = true;
                    handler.onCommand(commands);
                    isOnCommand = false;
                    position = commands.index() + 1;
                    progress = position;
                    count++;
                }
            }
        } finally {
            isInHandler = false;
        }
        position = Math.max(position, pageEnd);
        return count;
    }

    /** Takes the next step toward a page. @return false if there is none to take without waiting */
    private boolean advance() {
        if (toOpen != null) {
            return advanceOpening(toOpen);
        }
        if (!isFetching) {
            fetchCommands(position);
        }
        FeedFetch answer = fetching;
        if (!answer.isDone()) {
            requireRunning();
            return false;
        }
        isFetching = false;
        if (answer.status != FeedStatus.COMMANDS) {
            throw failure(answer);
        }
        if (!commands.wrap(answer.page(), answer.length())) {
            throw new FeedException("the commands from index " + position + " arrived damaged; poll again");
        }
        fetching = delivering;
        delivering = answer;
        pageEnd = answer.next;
        remember(answer);
        fetchCommands(pageEnd);
        return true;
    }

    private void remember(FeedFetch answer) {
        previousTerm = answer.term;
        history = HistoryId.isCommitted(answer.history) ? answer.history : history;
    }

    private FeedException failure(FeedFetch answer) {
        return switch (answer.status) {
            case GAP -> new GapException(position, answer.next, answer.snapshotIndex);
            case DENIED -> new FeedException("the feed needs a certificate with the role operate");
            case OTHER_LOG ->
                new FeedException(
                        "the cluster's log is not the one that this reader has read up to index " + (position - 1)
                                + ": it was restored, recovered or created anew. Use seek or restore to go on");
            case BUSY -> new FeedException("the member has as many readers as balsa.limits.max-clients allows");
            default -> new FeedException("the leader runs a release without a feed; upgrade it first");
        };
    }

    private void fetchCommands(long from) {
        fetch(from, FeedFetch.COMMANDS, 0);
    }

    private void fetch(long from, long snapshotIndex, long snapshotId) {
        FeedFetch request = fetching;
        boolean isForCommands = snapshotIndex == FeedFetch.COMMANDS;
        request.reader = id;
        request.from = from;
        request.previousTerm = isForCommands ? previousTerm : 0;
        request.knownHistory = isForCommands ? history : 0;
        request.wantedSnapshot = snapshotIndex;
        request.wantedSnapshotId = snapshotId;
        request.clear();
        isFetching = true;
        calls.add(request);
        if (isClosed) {
            request.cancel();
        }
    }

    private void beginOpening(CursorRequest request) {
        opening = calls.change(request);
        var unused = opening.whenComplete((index, failure) -> wake());
    }

    private boolean advanceOpening(CursorRequest request) {
        requireRunning();
        if (opening == null && calls.nowNs() - openAtNs >= 0) {
            beginOpening(request);
        }
        CompletableFuture<Long> attempt = opening;
        if (attempt == null || !attempt.isDone()) {
            return false;
        }
        opening = null;
        if (attempt.isCompletedExceptionally()) {
            onOpeningFailed(attempt.exceptionNow());
            return false;
        }
        toOpen = null;
        committed.accumulateAndGet(attempt.resultNow(), Math::max);
        // A seek or a restore may have come first.
        position = position == END && progress == 0 ? attempt.resultNow() : position;
        return true;
    }

    private void onOpeningFailed(Throwable cause) {
        openAtNs = calls.nowNs() + LONGEST_PARK_NS;
        if (cause instanceof FeedCalls.Refusal refusal
                && (refusal.isTransient || (refusal.mayPass && ++refusedAttempts < OPEN_ATTEMPTS))) {
            return;
        }
        refusedAttempts = 0;
        throw new FeedException(String.valueOf(cause.getMessage()));
    }

    /** Waits a while for the loop. @return false if the wait is over */
    private boolean park(long deadlineNs) {
        long leftNs = deadlineNs - calls.nowNs();
        if (leftNs <= 0 || isClosed || Thread.currentThread().isInterrupted()) {
            return false;
        }
        waiter = Thread.currentThread();
        boolean isAnswered = isFetching ? fetching.isDone() : opening != null && opening.isDone();
        if (!isAnswered && !isClosed) {
            LockSupport.parkNanos(this, Math.min(leftNs, LONGEST_PARK_NS));
        }
        waiter = null;
        return true;
    }

    private void wake() {
        Thread waiting = waiter;
        if (waiting != null) {
            LockSupport.unpark(waiting);
        }
    }

    private void requireUsable() {
        if (isInHandler) {
            throw new IllegalStateException("a feed's handler must not poll, seek or restore that feed");
        }
        if (isClosed) {
            throw new FeedException("the feed is closed");
        }
    }

    private void requireRunning() {
        if (calls.isClosed() && !isClosed) {
            throw new FeedException("the node or client of this feed has stopped");
        }
    }

    @Override
    public long position() {
        return position;
    }

    @Override
    public void seek(long index) {
        checkIndex(index);
        requireUsable();
        abandonFetch();
        moveTo(index);
        if (toOpen == null) {
            fetchCommands(index);
        }
    }

    private void moveTo(long index) {
        position = index;
        pageEnd = index;
        progress = index;
        previousTerm = 0;
        history = 0;
    }

    /** The loop may still write into that fetch, and answers for that id may still come. */
    private void abandonFetch() {
        fetching.cancel();
        fetching = new FeedFetch(wake);
        isFetching = false;
        id = calls.newReader();
        commands.clear();
        isOnCommand = false;
        if (pageEnd != position) {
            pageEnd = position;
            previousTerm = 0;
        }
    }

    @Override
    public CompletableFuture<Void> commit() {
        requireCursor();
        long stored = committed.get();
        boolean isDue = toOpen == null
                && position > stored
                && (progress > stored || progress == END || position - stored >= IDLE_ENTRIES_PER_COMMIT);
        progress = isDue && progress == END ? position : progress;
        return isDue ? commit(position) : CompletableFuture.completedFuture(null);
    }

    @Override
    public CompletableFuture<Void> commit(long index) {
        String name = requireCursor();
        if (index < 1 || index > position) {
            throw new IllegalArgumentException("cannot commit index " + index + ": the feed's position is " + position);
        }
        return calls.change(new CursorRequest(CursorChange.MOVE, name, index))
                .thenAccept(stored -> committed.accumulateAndGet(stored, Math::max));
    }

    private String requireCursor() {
        if (cursor == null) {
            throw new IllegalStateException("this feed has no cursor to commit; open it with a name");
        }
        return cursor;
    }

    @Override
    public long restore(SnapshotReader reader, Duration timeout) throws IOException {
        Objects.requireNonNull(reader, "reader");
        requireUsable();
        calls.checkMayWait();
        abandonFetch();
        isInHandler = true;
        boolean isRestored = false;
        try (State state = new State(FeedCalls.nanos(timeout))) {
            fetch(0, FeedFetch.NEWEST_SNAPSHOT, 0);
            state.takePart();
            reader.read(state);
            isRestored = true;
        } finally {
            isInHandler = false;
            // After a whole snapshot the id stays, so that the member knows when the log after it is no longer needed.
            if (isFetching || !isRestored) {
                abandonFetch();
            }
        }
        moveTo(delivering.snapshotIndex + 1);
        remember(delivering);
        return delivering.snapshotIndex;
    }

    @Override
    public void close() {
        isClosed = true;
        fetching.cancel();
        calls.wakeLoop();
        wake();
    }

    /** The state in a snapshot. An empty part ends it. */
    private final class State extends InputStream {
        private final long timeoutNs;
        private final byte[] single = new byte[1];
        private int at;
        private boolean isOver;

        State(long timeoutNs) {
            this.timeoutNs = timeoutNs;
        }

        void takePart() throws IOException {
            FeedFetch part = fetching;
            long deadlineNs = calls.nowNs() + timeoutNs;
            while (!part.isDone()) {
                requireRunning();
                if (!park(deadlineNs)) {
                    throw new InterruptedIOException("the snapshot did not arrive in time, or the wait was ended");
                }
            }
            if (part.status == FeedStatus.NO_SNAPSHOT) {
                throw new IOException(
                        part.from == 0
                                ? "the member has no snapshot that it can read"
                                : "the snapshot is gone, or another member serves this reader now; restore again");
            }
            if (part.status != FeedStatus.SNAPSHOT) {
                throw failure(part);
            }
            isFetching = false;
            fetching = delivering;
            delivering = part;
            at = 0;
            if (part.length() > 0) {
                fetch(part.next, part.snapshotIndex, part.snapshotId);
            }
        }

        @Override
        public int read() throws IOException {
            return read(single, 0, 1) < 0 ? -1 : Byte.toUnsignedInt(single[0]);
        }

        @Override
        public int read(byte[] into, int offset, int length) throws IOException {
            Objects.checkFromIndexSize(offset, length, into.length);
            if (isOver) {
                throw new IOException("the snapshot's stream is closed");
            }
            if (length == 0) {
                return 0;
            }
            if (at == delivering.length() && at > 0) {
                takePart();
            }
            int count = Math.min(length, delivering.length() - at);
            delivering.page().getBytes(at, into, offset, count);
            at += count;
            return count == 0 ? -1 : count;
        }

        @Override
        public void close() {
            isOver = true;
        }
    }
}
