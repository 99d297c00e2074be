package io.balsa.internal.client.feed;

import io.balsa.api.Command;
import io.balsa.api.CommandFeed;
import io.balsa.codec.CursorChange;
import io.balsa.codec.EntryType;
import io.balsa.codec.FeedMode;
import io.balsa.codec.FeedStatus;
import io.balsa.internal.membership.HistoryId;
import io.balsa.internal.wire.CursorRequest;
import io.balsa.internal.wire.CursorRequest.Quiet;
import io.balsa.internal.wire.CursorRequest.Verdict;
import io.balsa.internal.wire.FeedModes;
import io.balsa.internal.wire.Topics;
import io.balsa.spi.EntryFrame;
import io.balsa.spi.EventStore.Place;
import io.balsa.spi.EventStore.Span;
import io.balsa.spi.SnapshotHead;
import io.balsa.spi.TimeStamps;
import java.io.IOException;
import java.io.InputStream;
import java.io.InterruptedIOException;
import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.locks.LockSupport;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/**
 * The reader's side of a feed. It has two pages: the loop fetches one while the other is delivered, and nothing more is fetched until that is
 * done. The position is all the state that matters, so any member can answer the next fetch. The reader's thread, except for {@link #close}.
 */
final class FeedReader implements CommandFeed, LogFeed {
    /** A waiting reader looks this often whether its node or client has closed, and whether to open its cursor again. */
    private static final long LONGEST_PARK_NS = 50_000_000;

    /** A commit is an entry too, so entries without commands are worth one only in such numbers. */
    private static final long IDLE_ENTRIES_PER_COMMIT = 4096;

    private final FeedCalls calls;
    private final FeedSource.Wait wait;
    private final FeedCommands commands = new FeedCommands();
    private final TopicsOnly topicsOnly = new TopicsOnly();
    private final Runnable wake = this::wake;

    private volatile @Nullable FeedCursor cursor;
    /** Changes with the mode, so that no late answer meets a request of another mode. */
    private long id;

    private FeedMode mode = FeedMode.COMMANDS;
    private Topics topics = Topics.NONE;
    private boolean wasPolled;
    private FeedFetch delivering = new FeedFetch(wake);
    private volatile FeedFetch fetching = new FeedFetch(wake);
    private boolean isFetching;
    /** Whether {@link #commands} stands on one that has not been delivered, because the handler threw. */
    private boolean isOnCommand;

    /** Whether the last page has ended inside an index, at the event that {@link #pageEnd} names. */
    private boolean isInsideIndex;

    private boolean isInHandler;
    private boolean isCursorLeft;
    /** After the last command whose handler has returned. */
    private final FeedPosition position = new FeedPosition();
    /** The position once the running handler has returned. */
    private final FeedPosition handled = new FeedPosition();
    /** The position once {@link #commands} has no more. The next page is fetched from there. */
    private final FeedPosition pageEnd = new FeedPosition();
    /** From here to the position, nothing was delivered in the present mode. */
    private final FeedPosition quietFrom = new FeedPosition();
    /** The position after the last command, seek or restore. */
    private long progress;

    /** Null until events are wanted, and again after a failure, because a restored cluster has forgotten the request. */
    private @Nullable EventRequest eventRequest;

    private long history;

    private volatile @Nullable Thread waiter;
    private volatile boolean isClosed;

    /** @param from null to begin where the cursor is opened, or else at the end */
    FeedReader(FeedCalls calls, @Nullable FeedCursor cursor, @Nullable Checkpoint from) {
        this.calls = calls;
        this.cursor = cursor;
        wait = calls.source().new Wait(calls.leaderTimeoutNs(), calls::wakeLoop);
        id = calls.newReader();
        wait.begin(calls.nowNs());
        if (from != null) {
            beginAt(from);
        }
        if (cursor == null) {
            fetchCommands();
        } else {
            cursor.beginOpening(wake);
        }
    }

    private void beginAt(Checkpoint at) {
        position.set(at.index(), at.term(), at.timeMs(), at.events());
        pageEnd.set(position);
        quietFrom.set(position);
        history = at.history();
    }

    static long checkIndex(long index) {
        if (index < 1 && index != END) {
            throw new IllegalArgumentException("a feed begins at an index from 1 on, or at END, not at " + index);
        }
        return index;
    }

    @Override
    public int poll(Handler handler, Duration timeout) {
        if (!topics.equals(Topics.NONE)) {
            throw new IllegalStateException(
                    "poll would drop the events of this feed's topics; call pollTopics or pollWithEvents");
        }
        return poll(FeedMode.COMMANDS, Objects.requireNonNull(handler, "handler"), null, timeout);
    }

    @Override
    public int pollWithEvents(EventHandler handler, Duration timeout) {
        FeedMode wanted = topics.equals(Topics.NONE) ? FeedMode.EVENTS : FeedMode.ALL;
        return poll(wanted, Objects.requireNonNull(handler, "handler"), null, timeout);
    }

    @Override
    public CommandFeed topics(String... names) {
        if (wasPolled) {
            throw new IllegalStateException("choose a feed's topics before its first poll, or open another feed");
        }
        topics = Topics.of(names);
        return this;
    }

    @Override
    public int pollTopics(TopicHandler handler, Duration timeout) {
        if (topics.equals(Topics.NONE)) {
            throw new IllegalStateException("this feed has no topics; choose them with topics() before its first poll");
        }
        requireUsable();
        topicsOnly.handler = Objects.requireNonNull(handler, "handler");
        return poll(FeedMode.TOPICS, topicsOnly, null, timeout);
    }

    @Override
    public int pollEntries(EntryHandler handler, Duration timeout) {
        return poll(FeedMode.LOG, null, Objects.requireNonNull(handler, "handler"), timeout);
    }

    @Override
    public int pollBlocks(BlockHandler handler, Duration timeout) {
        EntryHandler ofPage = _ -> {
            byte[] events = delivering.storedEvents();
            Place from = new Place(delivering.from, delivering.fromEvents);
            handler.onBlock(new Span(from, new Place(pageEnd.index, pageEnd.events), events.length), events);
            handled.set(pageEnd);
        };
        return poll(FeedMode.STORED_EVENTS, null, ofPage, timeout);
    }

    /** One of the handlers is null. */
    private int poll(FeedMode wanted, @Nullable Handler handler, @Nullable EntryHandler entries, Duration timeout) {
        requireUsable();
        wasPolled = true;
        if (mode == FeedMode.COMMANDS && FeedModes.hasEvents(wanted) && position.index == END) {
            // The fetch in flight asks for the end. A later one would skip what has been committed since.
            id = calls.newReader();
        } else if (mode != wanted) {
            abandonFetch();
        }
        if (mode != wanted) {
            quietFrom.set(position);
        }
        mode = wanted;
        long timeoutNs = FeedCalls.nanos(timeout);
        if (timeoutNs > 0) {
            calls.checkMayWait();
        }
        long deadlineNs = calls.nowNs() + timeoutNs;
        while (true) {
            int count = deliver(handler, entries);
            if (count > 0 || !advance() && !park(deadlineNs)) {
                return count;
            }
        }
    }

    private int deliver(@Nullable Handler handler, @Nullable EntryHandler entries) {
        int count;
        isInHandler = true;
        commands.isShown = true;
        try {
            count = handler != null ? deliverCommands(handler) : deliverEntries(Objects.requireNonNull(entries));
        } finally {
            isInHandler = false;
            commands.isShown = false;
        }
        if (pageEnd.index > position.index) {
            position.set(pageEnd);
            if (quietFrom.index == END) {
                quietFrom.set(position);
            }
            // What was only for other readers must not count against this one's cursor.
            progress = progress == END ? END : Math.max(progress, Math.min(position.index, delivering.outputIndex + 1));
        }
        return count;
    }

    private int deliverCommands(Handler handler) {
        int count = 0;
        while (isOnCommand || commands.next()) {
            if (commands.eventNumber() > 0) {
                count += deliverEvent((EventHandler) handler) ? 1 : 0;
            } else if (commands.index() >= position.index) {
                // The first entry may be a batch that begins before the position.
                handled.set(commands.index() + 1, commands.term(), commands.clusterTimeMs());
                isOnCommand = true;
                if (commands.isRejected()) {
                    handler.onRejected(commands);
                } else {
                    handler.onCommand(commands);
                }
                isOnCommand = false;
                position.set(handled);
                quietFrom.set(handled);
                progress = position.index;
                count++;
            }
        }
        return count;
    }

    /** @return false if the event was delivered before the checkpoint that this feed began at */
    private boolean deliverEvent(EventHandler handler) {
        EntryFrame entry = commands.entry();
        if (commands.eventIndex() == position.index && commands.eventNumber() <= position.events) {
            return false;
        }
        handled.set(
                commands.eventIndex(), entry.term(), TimeStamps.millis(entry.clusterTimeMs()), commands.eventNumber());
        isOnCommand = true;
        commands.deliverEvent(handler, topics);
        isOnCommand = false;
        position.set(handled);
        quietFrom.set(handled);
        progress = position.index + 1;
        return true;
    }

    private int deliverEntries(EntryHandler handler) {
        int count = 0;
        while (isOnCommand || commands.nextEntry()) {
            EntryFrame entry = commands.entry();
            // Otherwise each commit of the cursor would be the reason for another.
            boolean isProgress = entry.typeRaw() != EntryType.CURSOR.value();
            handled.set(entry.lastIndex() + 1, entry.term(), TimeStamps.millis(entry.clusterTimeMs()));
            isOnCommand = true;
            handler.onEntry(entry);
            isOnCommand = false;
            position.set(handled);
            quietFrom.set(handled);
            progress = isProgress ? position.index : progress;
            count++;
        }
        return count;
    }

    /** Takes the next step toward a page. @return false if there is none to take without waiting */
    private boolean advance() {
        if (mode == FeedMode.EVENTS && !areEventsKept()) {
            // First, so that it is on its way while a cursor opens.
            requireRunning();
            eventRequest = eventRequest == null ? new EventRequest(calls, wake) : eventRequest;
            eventRequest.advance();
        }
        FeedCursor named = cursor;
        if (named != null && named.isOpening() && !isCursorLeft) {
            return advanceOpening(named);
        }
        if (!isFetching && !mayFetch()) {
            requireSource();
            return false;
        }
        if (!isFetching) {
            fetchCommands();
        }
        FeedFetch answer = fetching;
        if (!answer.isDone()) {
            requireRunning();
            requireSource();
            return false;
        }
        takePage(answer, named);
        return true;
    }

    private void takePage(FeedFetch answer, @Nullable FeedCursor named) {
        isFetching = false;
        if (answer.status != FeedStatus.COMMANDS) {
            throw failure(answer);
        }
        if (named != null && named.isUnconfirmed()) {
            onServedByOtherMember(named);
            return;
        }
        if (!commands.wrap(answer, mode)) {
            throw new FeedException("the commands from index " + position.index + " arrived damaged; poll again");
        }
        fetching = delivering;
        delivering = answer;
        pageEnd.set(answer.next, answer.term, answer.timeMs, answer.nextEvents);
        isInsideIndex = answer.nextEvents > 0;
        rememberHistory(answer);
        if (mayFetch()) {
            fetchCommands();
        }
    }

    private boolean areEventsKept() {
        return eventRequest != null && eventRequest.isConfirmed();
    }

    /** No event is delivered before the cluster has agreed to keep them, so that a refusal reaches the reader at once. */
    private boolean mayFetch() {
        return mode != FeedMode.EVENTS || pageEnd.index == END || areEventsKept();
    }

    /** A member has the log that the leader lacks. It has compared a checkpoint with that log, but a plain index remains in doubt. */
    private void onServedByOtherMember(FeedCursor named) {
        if (position.term == 0) {
            throw FeedCalls.refusal(
                    new CursorRequest(CursorChange.OPEN, named.name, position.index), Verdict.AMBIGUOUS);
        }
        reopen(named, position.index);
    }

    private void reopen(FeedCursor named, long index) {
        FeedCursor next = new FeedCursor(calls, named.name, index, null);
        cursor = next;
        next.beginOpening(wake);
    }

    private void rememberHistory(FeedFetch answer) {
        history = HistoryId.isCommitted(answer.history) ? answer.history : history;
    }

    private FeedException failure(FeedFetch answer) {
        FeedCursor named = cursor;
        if (named != null && answer.status == FeedStatus.OTHER_LOG) {
            named.onOtherLog();
        }
        eventRequest = null;
        return FeedFailures.of(answer, mode, position.index);
    }

    private void fetchCommands() {
        fetch(pageEnd.index, FeedFetch.COMMANDS, 0);
    }

    private void fetch(long from, long snapshotIndex, long snapshotId) {
        FeedFetch request = fetching;
        FeedCursor named = cursor;
        boolean isForCommands = snapshotIndex == FeedFetch.COMMANDS;
        request.reader = id;
        request.mode = mode;
        request.topics = topics;
        request.from = from;
        // A checkpoint of the mode EVENTS counts only the events of that mode, so the reader skips those itself.
        request.fromEvents = isForCommands && (isInsideIndex || FeedModes.hasStoredEvents(mode)) ? pageEnd.events : 0;
        request.previousIndex = isForCommands && pageEnd.events > 0 ? from : from - 1;
        request.previousTerm = isForCommands ? pageEnd.term : 0;
        request.previousTimeMs = isForCommands ? pageEnd.timeMs : 0;
        request.owner = named == null ? 0 : named.owner;
        request.ownerSince = named == null ? 0 : named.ownerSince();
        request.knownHistory = isForCommands ? history : 0;
        request.wantedSnapshot = snapshotIndex;
        request.wantedSnapshotId = snapshotId;
        request.clear();
        request.isOwed = false;
        request.search = isForCommands && from == END ? calls.beginSearch() : null;
        isFetching = true;
        wait.begin(calls.nowNs());
        calls.add(request);
        if (isClosed) {
            request.cancel();
        }
    }

    private boolean advanceOpening(FeedCursor named) {
        requireRunning();
        Checkpoint at = named.advanceOpening(wake);
        if (named.isOpening()) {
            requireSource();
            return false;
        }
        // A seek or a restore may have come first.
        if (at != null && position.index == END && progress == 0) {
            beginAt(at);
        } else if (at != null && named.quietAhead() instanceof Quiet quiet) {
            skipQuiet(named, quiet, at.index());
        }
        return true;
    }

    /** The cursor has stayed ahead of the checkpoint, because its last reader had nothing to read in between. If this one may, it sets it back. */
    private void skipQuiet(FeedCursor named, Quiet quiet, long cursorIndex) {
        boolean isAfterLast = position.index > quiet.index()
                || (position.index == quiet.index() && position.events >= quiet.events());
        if (!isAfterLast || quiet.selection() != selection()) {
            reopen(named, named.from);
        } else if (position.index < cursorIndex) {
            position.set(cursorIndex, 0, 0);
            pageEnd.set(position);
            // The leader has compared the checkpoint with its log, which may be a restored one.
            history = 0;
        }
    }

    private long selection() {
        CRC32C hash = new CRC32C();
        hash.update(topics.encoded());
        return (long) mode.value() << Integer.SIZE | hash.getValue();
    }

    /** Waits a while for the loop. @return false if the wait is over */
    private boolean park(long deadlineNs) {
        long leftNs = deadlineNs - calls.nowNs();
        if (leftNs <= 0 || isClosed || Thread.currentThread().isInterrupted()) {
            return false;
        }
        waiter = Thread.currentThread();
        if (!isAnswered() && !isClosed) {
            LockSupport.parkNanos(this, Math.min(leftNs, LONGEST_PARK_NS));
        }
        waiter = null;
        return true;
    }

    /** Whether what {@link #advance} waits for has arrived. */
    private boolean isAnswered() {
        FeedCursor named = cursor;
        if (isFetching) {
            return fetching.isDone();
        }
        if (named != null && named.isOpening()) {
            return named.isAnswered();
        }
        return mode == FeedMode.EVENTS && eventRequest != null && eventRequest.isAnswered();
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

    private void requireSource() {
        long nowNs = calls.nowNs();
        FeedException failure = wait.failure(isFetching ? fetching : null, nowNs);
        if (failure != null && !isClosed) {
            wait.begin(nowNs);
            throw failure;
        }
    }

    @Override
    public void leaderTimeout(Duration timeout) {
        if (!timeout.isPositive()) {
            throw new IllegalArgumentException("a feed's leader timeout must be positive, unlike " + timeout);
        }
        wait.timeoutNs = FeedCalls.nanos(timeout);
    }

    @Override
    public boolean isSourceDisputed() {
        return delivering.isDisputed;
    }

    @Override
    public int sourceId() {
        return delivering.sourceId;
    }

    @Override
    public long position() {
        return isInHandler && isOnCommand ? handled.index : position.index;
    }

    @Override
    public Checkpoint checkpoint() {
        if (isInHandler && isOnCommand) {
            return handled.toCheckpoint(history);
        }
        if (position.index == END) {
            throw new IllegalStateException("the feed has no position yet; poll until position() is not END");
        }
        return position.toCheckpoint(history);
    }

    @Override
    public void seek(long index) {
        checkIndex(index);
        requireUsable();
        abandonFetch();
        moveTo(index, 0);
        fetchAfterSeek();
    }

    @Override
    public void seek(Checkpoint at) {
        requireUsable();
        abandonFetch();
        moveTo(at.index(), at.term());
        beginAt(at);
        fetchAfterSeek();
    }

    private void fetchAfterSeek() {
        FeedCursor named = cursor;
        if (mayFetch() && (named == null || named.isOpen())) {
            fetchCommands();
        }
    }

    private void moveTo(long index, long term) {
        position.set(index, term, 0);
        pageEnd.set(position);
        quietFrom.set(position);
        progress = index;
        history = 0;
        FeedCursor named = cursor;
        if (named != null && named.needsPosition()) {
            reopen(named, position.index);
        }
    }

    /** The loop may still write into that fetch, and answers for that id may still come. */
    private void abandonFetch() {
        fetching.cancel();
        fetching = new FeedFetch(wake);
        isFetching = false;
        id = calls.newReader();
        commands.clear();
        isOnCommand = false;
        isInsideIndex = false;
        pageEnd.set(position);
    }

    @Override
    public CompletableFuture<Void> commit() {
        FeedCursor named = requireCursor();
        long stored = named.committed();
        long index = position.index;
        boolean isDue = named.isOpen()
                && index > stored
                && (progress > stored || progress == END || index - stored >= IDLE_ENTRIES_PER_COMMIT);
        progress = isDue && progress == END ? index : progress;
        return isDue ? commit(index) : CompletableFuture.completedFuture(null);
    }

    @Override
    public CompletableFuture<Void> commit(long index) {
        FeedCursor named = requireCursor();
        if (index < 1 || index > position()) {
            throw new IllegalArgumentException(
                    "cannot commit index " + index + ": the feed's position is " + position());
        }
        boolean isQuiet = quietFrom.index != END && quietFrom.index < index && !(isInHandler && isOnCommand);
        return named.commit(
                index, checkpoint(), isQuiet ? new Quiet(quietFrom.index, quietFrom.events, selection()) : null);
    }

    @Override
    public long cursorIndex() {
        return requireCursor().committed();
    }

    @Override
    public void leaveCursor(boolean isLeft) {
        isCursorLeft = isLeft;
    }

    @Override
    public CompletableFuture<Long> storedCursorIndex() {
        calls.checkMayWait();
        return requireCursor().storedIndex();
    }

    @Override
    public CompletableFuture<byte[]> replayRecord() {
        calls.checkMayWait();
        return calls.replayRecord();
    }

    private FeedCursor requireCursor() {
        FeedCursor named = cursor;
        if (named == null) {
            throw new IllegalStateException("this feed has no cursor to commit; open it with a name");
        }
        return named;
    }

    @Override
    public long restore(SnapshotReader reader, Duration timeout) throws IOException {
        FeedMode plain = mode == FeedMode.LOG ? FeedMode.COMMANDS : mode;
        long index = StateRestore.run(reader, plain, (wanted, stream) -> restore(wanted, stream, timeout));
        mode = plain;
        return index;
    }

    @Override
    public SnapshotHead restoreWhole(ContentReader reader, Duration timeout) throws IOException {
        WholeSnapshot snapshot = new WholeSnapshot(Objects.requireNonNull(reader, "reader"));
        restore(FeedMode.LOG, snapshot::decode, timeout);
        return snapshot.head();
    }

    private long restore(FeedMode wanted, SnapshotReader reader, Duration timeout) throws IOException {
        requireUsable();
        calls.checkMayWait();
        abandonFetch();
        mode = wanted;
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
        moveTo(delivering.snapshotIndex + 1, delivering.term);
        rememberHistory(delivering);
        return delivering.snapshotIndex;
    }

    @Override
    public void close() {
        isClosed = true;
        FeedCursor named = cursor;
        if (named != null) {
            named.close();
        }
        fetching.cancel();
        calls.wakeLoop();
        wake();
    }

    /** Pages in the mode {@code TOPICS} have nothing else. */
    private static final class TopicsOnly implements EventHandler {
        TopicHandler handler = _ -> {};

        @Override
        public void onCommand(Command command) {}

        @Override
        public void onEvent(Event event) {
            handler.onEvent(event);
        }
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
                    throw new InterruptedIOException(
                            "the snapshot did not arrive in time, or the wait was interrupted");
                }
            }
            if (part.status == FeedStatus.NO_SNAPSHOT) {
                throw FeedFailures.noSnapshot(part);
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
