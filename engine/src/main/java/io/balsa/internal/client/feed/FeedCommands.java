package io.balsa.internal.client.feed;

import io.balsa.api.Command;
import io.balsa.api.CommandFeed;
import io.balsa.api.Identity;
import io.balsa.codec.EntryType;
import io.balsa.codec.FeedMode;
import io.balsa.internal.platform.BoundedBuffer;
import io.balsa.internal.wire.CallerCodec;
import io.balsa.internal.wire.FeedEvent;
import io.balsa.internal.wire.FeedModes;
import io.balsa.internal.wire.StoredEvent;
import io.balsa.internal.wire.Topics;
import io.balsa.spi.Checksum;
import io.balsa.spi.CommandBatch;
import io.balsa.spi.EntryFrame;
import java.nio.ByteOrder;
import java.util.Objects;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;
import org.jspecify.annotations.Nullable;

/** Steps through the commands and events of a feed's page, and shows each as the state machine saw it. A flyweight; the reader's thread. */
final class FeedCommands implements Command {
    private final EntryFrame entry = new EntryFrame();
    private final EntryFrame following = new EntryFrame();
    private final CommandBatch batch = new CommandBatch();
    private final Checksum checksum = new Checksum();
    private final UnsafeBuffer payload = BoundedBuffer.make();
    /** False outside a poll, when a program that has kept this object would see another command. */
    boolean isShown;

    private DirectBuffer page = new UnsafeBuffer(0, 0);
    private int at;
    private int end;
    private boolean isInEntry;
    private @Nullable Identity caller;
    /** Of the entry at {@link #resumedIndex}, in place of the session that it names. */
    private long resumedSession;

    private long resumedIndex;
    /** The page covers the indexes below this one. It may end inside a batch. */
    private long endIndex;
    /** Whether {@link #batch} stands on a command that is still to be shown, after the events of its index. */
    private boolean isCommandAhead;

    /** Before each {@link FeedEvent}: the length of a {@link StoredEvent} in the modes that have those, otherwise 0. */
    private int eventHeader;
    /** Among the events of its index, from 1; 0 on a command. */
    private int eventNumber;

    private int lastEventNumber;
    /** In the mode {@code EVENTS}: how many events of the page's first index the earlier pages had. */
    private int earlierEvents;

    private long eventIndex;
    private int eventAt;
    private int nextEventAt;
    private int eventsEnd;

    /** The positions of the entry's rejected commands that are still ahead. */
    private int rejectionsAt;

    private int rejectionsEnd;

    /** Whether the page has whole entries with the right checksums. If so, this stands before their first command. */
    boolean wrap(FeedFetch answer, FeedMode mode) {
        clear();
        eventHeader = FeedModes.hasStoredEvents(mode) ? StoredEvent.EVENT : 0;
        int length = answer.length();
        // Blocks of stored events have all topics, and are only copied.
        boolean isDecoded = FeedModes.hasEvents(mode) && mode != FeedMode.STORED_EVENTS;
        for (int offset = 0; offset < length; offset += entry.frameLength()) {
            if (!entry.wrap(answer.page(), offset).isValid(length - offset, checksum)
                    || (isDecoded && isEvents(entry) && !areWhole(answer.topics))) {
                return false;
            }
        }
        page = answer.page();
        end = length;
        endIndex = answer.next;
        earlierEvents =
                answer.fromEvents > 0 && !answer.hasWholeIndex && eventIndex == answer.from ? lastEventNumber : 0;
        eventIndex = earlierEvents > 0 ? eventIndex : 0;
        return true;
    }

    private static boolean isEvents(EntryFrame frame) {
        return frame.typeRaw() == EntryType.NO_OP.value();
    }

    private boolean areWhole(Topics topics) {
        int limit = entry.offset() + entry.length();
        int offset = entry.offset();
        while (offset >= 0 && offset < limit) {
            int event = offset + eventHeader;
            offset = FeedEvent.after(entry.buffer(), event, limit);
            if (offset >= 0
                    && FeedEvent.kind(entry.buffer(), event) == FeedEvent.Kind.PUBLISHED
                    && FeedEvent.topic(entry.buffer(), event, topics) == null) {
                return false;
            }
        }
        return offset == limit;
    }

    void clear() {
        eventsEnd = 0;
        rejectionsEnd = 0;
        at = 0;
        end = 0;
        isInEntry = false;
        isCommandAhead = false;
        caller = null;
        resumedIndex = 0;
    }

    /** Moves to the next entry, in a page of the whole log. @return false when there is none */
    boolean nextEntry() {
        if (at >= end) {
            return false;
        }
        at += entry.wrap(page, at).frameLength();
        return true;
    }

    EntryFrame entry() {
        return entry;
    }

    /** Moves to the next command or event. @return false when there is none */
    boolean next() {
        while (true) {
            isCommandAhead = isCommandAhead || (isInEntry && batch.next() && batch.index() < endIndex);
            isInEntry = isCommandAhead;
            if (nextEventAt < eventsEnd && isEventDue()) {
                nextEvent();
                return true;
            }
            if (isCommandAhead) {
                isCommandAhead = false;
                eventNumber = 0;
                payload.wrap(page, batch.offset(), batch.length());
                return true;
            }
            if (at >= end) {
                return false;
            }
            readFrame();
        }
    }

    /** An event comes before the command of its index. The frame of events precedes those of its entry, which all have the same index. */
    private boolean isEventDue() {
        return isCommandAhead
                ? nextEventIndex() <= batch.index()
                : at >= end || following.wrap(page, at).index() != entry.index();
    }

    private long nextEventIndex() {
        return eventHeader == 0 ? entry.index() : StoredEvent.index(page, nextEventAt);
    }

    private void nextEvent() {
        eventIndex = nextEventIndex();
        eventNumber = eventHeader == 0 ? eventNumber + 1 : StoredEvent.number(page, nextEventAt);
        lastEventNumber = eventNumber;
        eventAt = nextEventAt + eventHeader;
        nextEventAt = FeedEvent.after(page, eventAt, eventsEnd);
    }

    private void readFrame() {
        long previousIndex = at == 0 ? 0 : entry.index();
        at += entry.wrap(page, at).frameLength();
        isInEntry = entry.isCommand() || entry.isOnce();
        batch.wrap(entry);
        rejectionsEnd = entry.index() == previousIndex ? rejectionsEnd : 0;
        if (entry.typeRaw() == EntryType.CALLER.value()) {
            caller = CallerCodec.decode(entry);
        } else if (entry.typeRaw() == EntryType.SESSION.value()) {
            resumedSession = entry.session();
            resumedIndex = entry.index();
        } else if (entry.typeRaw() == EntryType.CURSOR.value()) {
            rejectionsAt = entry.offset();
            rejectionsEnd = rejectionsAt + entry.length() / Integer.BYTES * Integer.BYTES;
        } else if (isEvents(entry)) {
            eventNumber = entry.index() == eventIndex ? earlierEvents : 0;
            nextEventAt = entry.offset();
            eventsEnd = nextEventAt + entry.length();
        }
    }

    /** Whether the state machine has rejected the command that this stands on. */
    boolean isRejected() {
        for (; rejectionsAt < rejectionsEnd; rejectionsAt += Integer.BYTES) {
            long rejected = entry.index() + page.getInt(rejectionsAt, ByteOrder.LITTLE_ENDIAN);
            if (rejected >= batch.index()) {
                return rejected == batch.index();
            }
        }
        return false;
    }

    /** Which of its index's events this stands on, from 1; 0 if it stands on a command. */
    int eventNumber() {
        return eventNumber;
    }

    long eventIndex() {
        return eventIndex;
    }

    void deliverEvent(CommandFeed.EventHandler handler, Topics topics) {
        if (FeedEvent.kind(page, eventAt) == FeedEvent.Kind.PUBLISHED) {
            FeedEvent.wrapPublished(page, eventAt, payload);
            String topic = Objects.requireNonNull(FeedEvent.topic(page, eventAt, topics));
            PublishedEvent event = new PublishedEvent(topic, eventIndex, FeedEvent.timeMs(page, eventAt), payload);
            try {
                handler.onEvent(event);
            } finally {
                event.isShown = false;
            }
        } else {
            FeedEvent.deliver(page, eventAt, eventIndex, handler);
        }
    }

    static void requireShown(boolean isShown) {
        if (!isShown) {
            throw new IllegalStateException(
                    "a command or event of a feed is valid only inside the handler that got it; decode or copy it"
                            + " there");
        }
    }

    @Override
    public long index() {
        requireShown(isShown);
        return batch.index();
    }

    @Override
    public long term() {
        requireShown(isShown);
        return batch.term();
    }

    @Override
    public long clusterTimeMs() {
        requireShown(isShown);
        return batch.clusterTimeMs();
    }

    @Override
    public long session() {
        requireShown(isShown);
        return entry.index() == resumedIndex ? resumedSession : batch.session();
    }

    @Override
    public @Nullable Identity caller() {
        requireShown(isShown);
        return entry.callerId() == 0 ? null : caller;
    }

    @Override
    public long sequence() {
        requireShown(isShown);
        return batch.sequence();
    }

    @Override
    public DirectBuffer buffer() {
        requireShown(isShown);
        return payload;
    }

    @Override
    public int offset() {
        return 0;
    }

    @Override
    public int length() {
        requireShown(isShown);
        return payload.capacity();
    }

    @Override
    public String toString() {
        return batch.toString();
    }
}
