package io.balsa.internal.client.feed;

import io.balsa.codec.BooleanType;
import io.balsa.codec.FeedMode;
import io.balsa.codec.FeedPageDecoder;
import io.balsa.codec.FeedPageEncoder;
import io.balsa.codec.FeedRequestDecoder;
import io.balsa.codec.FeedRequestEncoder;
import io.balsa.codec.FeedStatus;
import io.balsa.internal.membership.HistoryId;
import io.balsa.internal.wire.FeedModes;
import io.balsa.internal.wire.StoredEvent;
import io.balsa.internal.wire.Topics;
import io.balsa.spi.EntryFrame;
import io.balsa.spi.Plausible;
import java.util.Arrays;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;
import org.jspecify.annotations.Nullable;

/**
 * One request of a feed reader, and the page that answers it. The reader's thread fills in the request and hands the object to the loop, which
 * owns it until {@link #complete}. A node also keeps one for each remote reader.
 *
 * <p>A page of commands holds the entries from {@link #from} to before {@link #next} that were applied, as they are in the log, and an entry of
 * the type {@code CALLER} wherever the caller changes. An empty entry of the type {@code SESSION} comes before each of a resumed
 * session, with the id that the state machine saw. Every member builds the same bytes for the same range, so a late or repeated answer
 * does no harm, and needs no request id. In the mode {@code LOG} a page holds all entries of the range, and nothing else. In
 * the modes with events, those of an entry come first, as the payload of a {@code NO_OP} with its index, term and time.
 */
public final class FeedFetch {
    /** In place of {@link #wantedSnapshot}: the request is for commands. */
    public static final long COMMANDS = 0;

    /** In place of {@link #wantedSnapshot}. */
    public static final long NEWEST_SNAPSHOT = -1;

    /** A bit of {@code reader} on the wire: the client or relaying member takes pages that it has not asked for yet. */
    public static final long READS_AHEAD = 1L << 62;

    private static final byte[] EMPTY = {};

    // The request.
    /** Names the reader within its process. */
    public long reader;

    public FeedMode mode = FeedMode.COMMANDS;
    public Topics topics = Topics.NONE;
    /** The first index wanted, or the offset in a snapshot's state. */
    public long from;
    /** The number of the last event of {@link #from} that the reader has had; 0 for none. */
    public int fromEvents;
    /** False for a reader of 0.10.0, whose pages must end with an index. */
    public boolean mayEndInsideIndex = true;
    /** The entry that the reader has seen last: the one before {@link #from}, or that one itself if it has had some of its events. */
    public long previousIndex;
    /** Term of that entry; 0 if the reader does not know it. */
    public long previousTerm;
    /** Cluster time of that entry; 0 if the reader does not know it. */
    public long previousTimeMs;
    /** Names the reader as the owner of its cursor. */
    public long owner;
    /** Index of the entry that made it the owner; 0 if it owns no cursor. */
    public long ownerSince;
    /** Of the log that the reader has read so far; 0 if it does not know it. */
    public long knownHistory;
    /** Index of the snapshot. */
    public long wantedSnapshot;

    public long wantedSnapshotId;

    // The answer.
    /** {@code NULL_VAL} until there is one. */
    public FeedStatus status = FeedStatus.NULL_VAL;
    /** Where the next request begins. Of a gap: the lowest index that can be read. */
    public long next;
    /** {@link #fromEvents} of the next request. If it is not 0, the page has only events of its first index. */
    public int nextEvents;
    /** Whether it begins with the first event of its index, whatever was asked, as the pages of 0.10.0 do. */
    boolean hasWholeIndex;
    /** Of the entry that {@link #previousIndex} of the next request names, or of the snapshot. */
    public long term;
    /** Of that entry; 0 if it is not known. */
    public long timeMs;

    /** Of the last command or event that the member knows of, whether the reader gets it or not; 0 for none. */
    public long outputIndex;

    public long history;
    public long snapshotIndex;
    public long snapshotId;
    /** Whether a member that served or relayed it is in a dispute. */
    public boolean isDisputed;
    /** The member that sent it to a client; 0 if that is not known. */
    public int sourceId;

    private final UnsafeBuffer page = new UnsafeBuffer(EMPTY);
    private int length;
    /** Of the page that is being received; negative when none is. */
    private int announcedLength = -1;

    /** Since when the member has known that what is asked for is committed, if {@link #isOwed}. */
    long owedSinceNs;

    volatile boolean isOwed;

    /** Null unless the request is for the end of the log. */
    EndSearches.@Nullable Search search;

    private final Runnable onDone;
    private volatile boolean isDone;
    private volatile boolean isCancelled;

    /** @param onDone runs on the loop, and must not block */
    public FeedFetch(Runnable onDone) {
        this.onDone = onDone;
    }

    /** Forgets the answer. */
    public void clear() {
        status = FeedStatus.NULL_VAL;
        next = from;
        nextEvents = fromEvents;
        hasWholeIndex = false;
        term = 0;
        timeMs = 0;
        history = 0;
        outputIndex = 0;
        snapshotIndex = 0;
        snapshotId = 0;
        isDisputed = false;
        sourceId = 0;
        length = 0;
        announcedLength = -1;
        isDone = false;
    }

    /** Whether the answer is a page, and no refusal. */
    boolean hasContent() {
        return status == FeedStatus.COMMANDS || status == FeedStatus.SNAPSHOT;
    }

    /** The last entry of which a page of commands has a part. */
    public long lastIndex() {
        return nextEvents == 0 ? next - 1 : next;
    }

    /** One number for a place, which differs between the pages of a window. */
    public static long position(long index, int events) {
        return index + ((long) Math.max(0, events) << Integer.SIZE);
    }

    /** Whether the reader's next request follows from this answer. */
    public boolean hasSuccessor() {
        return status == FeedStatus.COMMANDS || (status == FeedStatus.SNAPSHOT && length > 0);
    }

    /** Becomes the request that a reader makes after an answer that {@link #hasSuccessor}, which may be this one's own. */
    public void follow(FeedFetch answer) {
        boolean isForCommands = answer.status == FeedStatus.COMMANDS;
        reader = answer.reader;
        mode = answer.mode;
        topics = answer.topics;
        from = answer.next;
        fromEvents = answer.nextEvents;
        previousIndex = answer.lastIndex();
        previousTerm = isForCommands ? answer.term : 0;
        previousTimeMs = isForCommands ? answer.timeMs : 0;
        owner = answer.owner;
        ownerSince = answer.ownerSince;
        knownHistory = isForCommands && HistoryId.isCommitted(answer.history) ? answer.history : answer.knownHistory;
        wantedSnapshot = isForCommands ? COMMANDS : answer.snapshotIndex;
        wantedSnapshotId = isForCommands ? 0 : answer.snapshotId;
        clear();
    }

    boolean isSameRequest(FeedFetch other) {
        return from == other.from
                && fromEvents == other.fromEvents
                && mode == other.mode
                && topics.equals(other.topics)
                && previousIndex == other.previousIndex
                && previousTerm == other.previousTerm
                && previousTimeMs == other.previousTimeMs
                && owner == other.owner
                && knownHistory == other.knownHistory
                && wantedSnapshot == other.wantedSnapshot
                && wantedSnapshotId == other.wantedSnapshotId;
    }

    /** Takes as much of the answer as the other has received. The two swap the memory of their pages. */
    void takeAnswer(FeedFetch other) {
        status = other.status;
        next = other.next;
        nextEvents = other.nextEvents;
        hasWholeIndex = other.hasWholeIndex;
        term = other.term;
        timeMs = other.timeMs;
        history = other.history;
        outputIndex = other.outputIndex;
        snapshotIndex = other.snapshotIndex;
        snapshotId = other.snapshotId;
        isDisputed = other.isDisputed;
        length = other.length;
        announcedLength = other.announcedLength;
        byte[] own = page.byteArray();
        page.wrap(other.page.byteArray());
        other.page.wrap(own);
        other.clear();
    }

    /** Gives up the memory of a page that is empty. */
    public void releaseBuffers() {
        if (length == 0) {
            page.wrap(EMPTY);
        }
    }

    public UnsafeBuffer page() {
        return page;
    }

    public int length() {
        return length;
    }

    /** A copy of the events after the place that was asked for, from a page of the mode {@code STORED_EVENTS} with a valid frame. */
    public byte[] storedEvents() {
        EntryFrame frame = new EntryFrame().wrap(page, 0);
        int at = frame.offset();
        int end = at + frame.length();
        while (StoredEvent.after(page, at, end) > 0
                && StoredEvent.index(page, at) == from
                && StoredEvent.number(page, at) <= fromEvents) {
            at = StoredEvent.after(page, at, end);
        }
        byte[] events = new byte[end - at];
        page.getBytes(at, events);
        return events;
    }

    /** Makes the page longer. @return where the new bytes go */
    public int reserve(int count) {
        int at = length;
        length = Math.addExact(at, count);
        if (length > page.capacity()) {
            page.wrap(Arrays.copyOf(page.byteArray(), Math.max(length, at + at / 2)));
        }
        return at;
    }

    public void truncate(int keptLength) {
        length = keptLength;
    }

    public void append(DirectBuffer source, int offset, int count) {
        int at = reserve(count);
        page.putBytes(at, source, offset, count);
    }

    /** What is asked for is committed, and the member has not served it yet. */
    public void onOwed(long nowNs) {
        if (!isOwed) {
            owedSinceNs = nowNs;
            isOwed = true;
        }
    }

    /** Hands the answer to the reader. The loop must not touch this object afterwards. */
    public void complete() {
        endSearch();
        isDone = true;
        onDone.run();
    }

    boolean isDone() {
        return isDone;
    }

    /** The reader has left this object to the loop, and waits for no answer. */
    void cancel() {
        endSearch();
        isCancelled = true;
    }

    private void endSearch() {
        if (search instanceof EndSearches.Search ended) {
            ended.isOver = true;
        }
    }

    public boolean isCancelled() {
        return isCancelled;
    }

    public void writeRequest(FeedRequestEncoder request) {
        request.reader(reader)
                .mode(mode)
                .fromIndex(from)
                .previousIndex(previousIndex)
                .previousTerm(previousTerm)
                .previousTimeMs(previousTimeMs)
                .owner(owner)
                .ownerSince(ownerSince)
                .historyId(knownHistory)
                .snapshotIndex(wantedSnapshot)
                .snapshotId(wantedSnapshotId)
                .fromEvents(mayEndInsideIndex ? fromEvents : FeedRequestEncoder.fromEventsNullValue())
                .putTopics(topics.encoded(), 0, topics.encoded().length);
    }

    public void readRequest(FeedRequestDecoder request) {
        reader = request.reader();
        mode = FeedModes.of(request.modeRaw());
        from = request.fromIndex();
        fromEvents = FeedModes.hasEvents(mode) ? Math.max(0, request.fromEvents()) : 0;
        mayEndInsideIndex = request.fromEvents() >= 0;
        previousIndex = request.previousIndex() == from ? from : from - 1;
        previousTerm = request.previousTerm();
        previousTimeMs = Math.max(0, request.previousTimeMs());
        owner = request.owner();
        ownerSince = Math.max(0, request.ownerSince());
        knownHistory = request.historyId();
        wantedSnapshot = request.snapshotIndex();
        wantedSnapshotId = request.snapshotId();
        topics = topics.read(
                request.buffer(), request.limit() + FeedRequestDecoder.topicsHeaderLength(), request.topicsLength());
        clear();
    }

    public boolean isSameRequest(FeedRequestDecoder request) {
        return from == request.fromIndex()
                && fromEvents == Math.max(0, request.fromEvents())
                && isOfSameContent(request);
    }

    /** Whether that asks for the same log or snapshot in the same form, at whatever position. */
    public boolean isOfSameContent(FeedRequestDecoder request) {
        return mode == FeedModes.of(request.modeRaw())
                && wantedSnapshot == request.snapshotIndex()
                && wantedSnapshotId == request.snapshotId();
    }

    /** Encodes the answer with a part of its page. */
    public void writePart(FeedPageEncoder part, int offset, int count) {
        part.reader(reader)
                .mode(mode)
                .fromIndex(from)
                .nextIndex(next)
                .term(term)
                .timeMs(timeMs)
                .historyId(history)
                .snapshotIndex(snapshotIndex)
                .snapshotId(snapshotId)
                .pageLength(length)
                .pageOffset(offset)
                .status(status)
                .isDisputed(isDisputed ? BooleanType.TRUE : BooleanType.FALSE)
                .fromEvents(hasWholeIndex ? FeedPageEncoder.fromEventsNullValue() : fromEvents)
                .nextEvents(nextEvents)
                .outputIndex(outputIndex)
                .putBytes(page, offset, count);
    }

    /** Takes a part of an answer. @return false if it is ignored, because it neither begins an answer to this request nor continues one */
    public boolean readPart(FeedPageDecoder part) {
        int count = part.bytesLength();
        if (!answersRequest(part) || part.pageOffset() < 0 || count > (long) part.pageLength() - part.pageOffset()) {
            return false;
        }
        if (part.pageOffset() == 0) {
            status = part.status();
            next = part.nextIndex();
            nextEvents = Math.max(0, part.nextEvents());
            hasWholeIndex = part.fromEvents() < 0;
            term = part.term();
            timeMs = Math.max(0, part.timeMs());
            history = part.historyId();
            outputIndex = Math.max(0, part.outputIndex());
            snapshotIndex = part.snapshotIndex();
            snapshotId = part.snapshotId();
            isDisputed = part.isDisputedRaw() == BooleanType.TRUE.value();
            announcedLength = part.pageLength();
            length = 0;
        } else if (part.pageOffset() != length
                || part.pageLength() != announcedLength
                || part.nextIndex() != next
                || Math.max(0, part.nextEvents()) != nextEvents
                || part.historyId() != history
                || part.snapshotId() != snapshotId) {
            return false;
        }
        append(part.buffer(), part.limit() + FeedPageDecoder.bytesHeaderLength(), count);
        return true;
    }

    /** After {@link #readPart}: whether that was the last. */
    public boolean isWhole() {
        return length == announcedLength;
    }

    private boolean answersRequest(FeedPageDecoder part) {
        if (FeedModes.of(part.modeRaw()) != mode || (part.fromEvents() >= 0 && part.fromEvents() != fromEvents)) {
            return false;
        }
        int code = part.statusRaw();
        if (part.fromIndex() != from || code < FeedStatus.COMMANDS.value() || code > FeedStatus.CURSOR_LOST.value()) {
            return false;
        }
        return switch (part.status()) {
            case COMMANDS, GAP ->
                wantedSnapshot == COMMANDS
                        && (part.nextEvents() > 0
                                ? part.nextIndex() == from && part.nextEvents() > fromEvents
                                : part.nextIndex() > Math.max(0, from))
                        && Plausible.isCount(part.nextIndex());
            case SNAPSHOT ->
                wantedSnapshot == NEWEST_SNAPSHOT
                        || wantedSnapshot == part.snapshotIndex() && wantedSnapshotId == part.snapshotId();
            default -> true;
        };
    }
}
