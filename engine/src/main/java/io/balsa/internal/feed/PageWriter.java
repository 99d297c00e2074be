package io.balsa.internal.feed;

import io.balsa.codec.EntryType;
import io.balsa.codec.FeedMode;
import io.balsa.internal.client.feed.FeedFetch;
import io.balsa.internal.core.Raft;
import io.balsa.internal.platform.BufferPool;
import io.balsa.internal.statemachine.FeedState;
import io.balsa.internal.statemachine.Service;
import io.balsa.internal.wire.FeedModes;
import io.balsa.internal.wire.Guards;
import io.balsa.spi.Checksum;
import io.balsa.spi.CommandBatch;
import io.balsa.spi.EntryFrame;
import io.balsa.spi.TimeStamps;
import java.nio.ByteOrder;
import org.agrona.DirectBuffer;
import org.jspecify.annotations.Nullable;

/** Copies the entries whose commands were applied into a page, and leaves out all others unless the page is of the whole log (Rule 43). Loop thread. */
final class PageWriter {
    private static final DirectBuffer NOTHING = BufferPool.emptyBuffer();

    /** Of events that a page from the journal may pass, however short its entries are. */
    private static final int COLD_EVENT_BYTES = 512 * 1024;

    private final EntryFrame entry = new EntryFrame();
    private final EntryFrame.Writer writer = new EntryFrame.Writer();
    private final Raft raft;
    private final Service service;
    private @Nullable DirectBuffer caller;

    PageWriter(Raft raft, Service service) {
        this.raft = raft;
        this.service = service;
    }

    /**
     * Fills a page from the log's tail, up to about {@code maxBytes} of log.
     *
     * @param appliedIndex the end of an entry
     * @return bytes of log and events that the page covers; 0 if its first entry is not in memory
     */
    int fromMemory(FeedFetch page, EventView events, long appliedIndex, int maxBytes) {
        int bytes = 0;
        caller = null;
        long last = lastIndex(page, events);
        boolean goesOn = true;
        while (goesOn && page.next <= appliedIndex && raft.entryAt(page.next, entry)) {
            bytes += entry.frameLength() + add(page, events, maxBytes - bytes);
            goesOn = bytes < maxBytes && page.next <= last;
        }
        end(events);
        return bytes;
    }

    /** Fills a page from entries that the journal has read, which are applied. @return false if they do not begin where the page does */
    boolean fromJournal(FeedFetch page, EventView events, DirectBuffer frames, int offset, int length) {
        caller = null;
        int room = Math.max(length, COLD_EVENT_BYTES);
        long last = lastIndex(page, events);
        boolean isFound = false;
        boolean goesOn = true;
        for (int at = offset; goesOn && at < offset + length; at += entry.frameLength()) {
            entry.wrap(frames, at);
            if (entry.index() <= page.next && page.next <= entry.lastIndex()) {
                isFound = true;
                room -= add(page, events, room);
                goesOn = room > 0 && page.next <= last;
            }
        }
        end(events);
        return isFound;
    }

    /** A page ends with its block of events, and so is bounded whatever one index has. */
    private static long lastIndex(FeedFetch page, EventView events) {
        return FeedModes.hasEvents(page.mode) ? events.lastIndex() : Long.MAX_VALUE;
    }

    /** Fills a page in the mode {@code STORED_EVENTS} with the rest of one block. @return its length */
    int fromEvents(FeedFetch page, EventView events, long appliedIndex) {
        int at = beginEvents(page);
        page.next = copyEvents(page, events, appliedIndex, Integer.MAX_VALUE) + 1;
        writer.origin(0, 0, 0);
        endFrame(page, at, EntryType.NO_OP, page.from, 0);
        end(events);
        return page.length();
    }

    private void end(EventView events) {
        entry.wrap(NOTHING, 0);
        events.endPage();
    }

    /** The cluster time of the entry at an index; negative if that is not in memory. */
    long timeInMemory(long index) {
        return raft.entryAt(index, entry) ? timeOf(entry.buffer(), entry.frameOffset()) : -1;
    }

    /** The cluster time of the entry at that offset. */
    long timeOf(DirectBuffer frames, int offset) {
        long timeMs = TimeStamps.millis(entry.wrap(frames, offset).clusterTimeMs());
        entry.wrap(NOTHING, 0);
        return timeMs;
    }

    /** @return the bytes of events that it has passed */
    private int add(FeedFetch page, EventView events, int maxEventBytes) {
        FeedState state = service.feed();
        int eventOffset = events.offset();
        long last = FeedModes.hasEvents(page.mode) ? addEvents(page, events, maxEventBytes) : entry.lastIndex();
        if (page.mode == FeedMode.LOG) {
            page.append(entry.buffer(), entry.frameOffset(), entry.frameLength());
        } else if (page.mode != FeedMode.TOPICS
                && last >= page.next
                && (entry.isCommand() || entry.isOnce())
                && !state.isSkipped(entry.index())) {
            addRejections(page, state);
            if (entry.callerId() != 0) {
                addCaller(page, state.callerOf(entry));
            }
            addSession(page, state.sessionOf(entry));
            if (Guards.isGuarded(entry.orderRaw()) && state.isSkipped(entry.lastIndex())) {
                addAppliedPart(page, state);
            } else {
                page.append(entry.buffer(), entry.frameOffset(), entry.frameLength());
            }
        }
        page.next = last + 1;
        page.term = entry.term();
        page.timeMs = TimeStamps.millis(entry.clusterTimeMs());
        return events.offset() - eventOffset;
    }

    /** Of a batch that ended at a rejection (Rule 72). */
    private void addAppliedPart(FeedFetch page, FeedState state) {
        CommandBatch commands = new CommandBatch().wrap(entry);
        int count = 0;
        for (; !state.isSkipped(entry.index() + count); count++) {
            commands.next();
        }
        int length = commands.offset() + commands.length() - entry.offset();
        int at = page.reserve(EntryFrame.frameLength(length));
        int frameLength = writer.origin(entry.session(), entry.sequence(), entry.clusterTimeMs())
                .caller(entry.callerId())
                .begin(page.page(), at, entry.type(), entry.index(), entry.term(), length);
        page.page().putBytes(at + EntryFrame.HEADER_LENGTH, entry.buffer(), entry.offset(), length);
        CommandBatch.seal(page.page(), at + EntryFrame.HEADER_LENGTH, length, count, new Checksum());
        writer.finish(page.page(), at, frameLength);
    }

    /** @return the last index of the entry that the page covers */
    private long addEvents(FeedFetch page, EventView events, int maxBytes) {
        int at = beginEvents(page);
        long last = copyEvents(page, events, entry.lastIndex(), maxBytes);
        endFrameUnlessEmpty(page, at, EntryType.NO_OP);
        return last;
    }

    /** Continues the only frame of a page that has stopped inside its first index. @return the offset of the frame */
    private int beginEvents(FeedFetch page) {
        if (page.nextEvents == 0 || page.length() == 0) {
            return page.reserve(EntryFrame.HEADER_LENGTH);
        }
        page.truncate(
                EntryFrame.HEADER_LENGTH + new EntryFrame().wrap(page.page(), 0).length());
        return 0;
    }

    /** @return the last index whose events the page now has to their end */
    private static long copyEvents(FeedFetch page, EventView events, long toIndex, int maxBytes) {
        if (page.next > events.lastIndex()) {
            events.copyRestTo(page);
            return page.next - 1;
        }
        page.nextEvents = 0;
        return events.copyTo(page, Math.min(toIndex, events.lastIndex()), maxBytes);
    }

    private void addRejections(FeedFetch page, FeedState state) {
        long index = state.nextRejected(entry.index());
        if (index <= entry.lastIndex()) {
            int at = page.reserve(EntryFrame.HEADER_LENGTH);
            for (; index <= entry.lastIndex(); index = state.nextRejected(index + 1)) {
                int offset = page.reserve(Integer.BYTES);
                page.page().putInt(offset, (int) (index - entry.index()), ByteOrder.LITTLE_ENDIAN);
            }
            endFrameUnlessEmpty(page, at, EntryType.CURSOR);
        }
    }

    private void endFrameUnlessEmpty(FeedFetch page, int at, EntryType type) {
        if (page.length() == at + EntryFrame.HEADER_LENGTH) {
            page.truncate(at);
        } else {
            writer.origin(0, 0, entry.clusterTimeMs());
            endFrame(page, at, type, entry.index(), entry.term());
        }
    }

    /** Makes the rest of the page the payload of a frame, whose header has room at that offset. */
    private void endFrame(FeedFetch page, int at, EntryType type, long index, long term) {
        int length = page.length() - at - EntryFrame.HEADER_LENGTH;
        int frameLength = EntryFrame.frameLength(length);
        int padding = at + frameLength - page.length();
        int paddingAt = page.reserve(padding);
        page.page().setMemory(paddingAt, padding, (byte) 0);
        // Beginning a frame clears its last word.
        long lastWord = page.page().getLong(at + frameLength - Long.BYTES);
        writer.begin(page.page(), at, type, index, term, length);
        if (length > 0) {
            page.page().putLong(at + frameLength - Long.BYTES, lastWord);
        }
        writer.finish(page.page(), at, frameLength);
    }

    private void addSession(FeedFetch page, long session) {
        if (session != entry.session()) {
            int at = page.reserve(EntryFrame.frameLength(0));
            writer.origin(session, 0, 0)
                    .write(page.page(), at, EntryType.SESSION, entry.index(), entry.term(), NOTHING);
        }
    }

    private void addCaller(FeedFetch page, DirectBuffer payload) {
        if (!payload.equals(caller)) {
            caller = payload;
            int at = page.reserve(EntryFrame.frameLength(payload.capacity()));
            writer.origin(0, 0, 0).write(page.page(), at, EntryType.CALLER, entry.index(), entry.term(), payload);
        }
    }
}
