package io.balsa.internal.feed;

import io.balsa.codec.EntryType;
import io.balsa.codec.FeedMode;
import io.balsa.internal.client.feed.FeedFetch;
import io.balsa.internal.core.Raft;
import io.balsa.internal.platform.BufferPool;
import io.balsa.internal.statemachine.FeedEvents;
import io.balsa.internal.statemachine.FeedState;
import io.balsa.internal.wire.Guards;
import io.balsa.spi.Checksum;
import io.balsa.spi.CommandBatch;
import io.balsa.spi.EntryFrame;
import io.balsa.spi.TimeStamps;
import org.agrona.DirectBuffer;
import org.jspecify.annotations.Nullable;

/** Copies the entries whose commands were applied into a page, and leaves out all others unless the page is of the whole log (Rule 43). Loop thread. */
final class PageWriter {
    private static final DirectBuffer NOTHING = BufferPool.emptyBuffer();

    private final EntryFrame entry = new EntryFrame();
    private final EntryFrame.Writer writer = new EntryFrame.Writer();
    private @Nullable DirectBuffer caller;

    /**
     * Fills a page from the log's tail, up to about {@code maxBytes} of log.
     *
     * @param appliedIndex the end of an entry
     * @return bytes of log and events that the page covers; 0 if its first entry is not in memory
     */
    int fromMemory(FeedFetch page, FeedState state, Raft raft, long appliedIndex, int maxBytes) {
        int bytes = 0;
        caller = null;
        while (page.next <= appliedIndex && bytes < maxBytes && raft.entryAt(page.next, entry)) {
            bytes += entry.frameLength() + addEvents(page, state.events());
            add(page, state);
        }
        entry.wrap(NOTHING, 0);
        return bytes;
    }

    /** Fills a page from entries that the journal has read, which are applied. @return false if they do not begin where the page does */
    boolean fromJournal(FeedFetch page, FeedState state, DirectBuffer frames, int offset, int length) {
        caller = null;
        int eventBytes = 0;
        for (int at = offset; at < offset + length && eventBytes < length; at += entry.frameLength()) {
            entry.wrap(frames, at);
            if (entry.index() <= page.next && page.next <= entry.lastIndex()) {
                eventBytes += addEvents(page, state.events());
                add(page, state);
            }
        }
        entry.wrap(NOTHING, 0);
        return page.next > page.from;
    }

    /** The cluster time of the entry at an index; negative if that is not in memory. */
    long timeInMemory(Raft raft, long index) {
        return raft.entryAt(index, entry) ? timeOf(entry.buffer(), entry.frameOffset()) : -1;
    }

    /** The cluster time of the entry at that offset. */
    long timeOf(DirectBuffer frames, int offset) {
        long timeMs = TimeStamps.millis(entry.wrap(frames, offset).clusterTimeMs());
        entry.wrap(NOTHING, 0);
        return timeMs;
    }

    private void add(FeedFetch page, FeedState state) {
        if (page.mode == FeedMode.LOG) {
            page.append(entry.buffer(), entry.frameOffset(), entry.frameLength());
        } else if ((entry.isCommand() || entry.isOnce()) && !state.isSkipped(entry.index())) {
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
        page.next = entry.lastIndex() + 1;
        page.term = entry.term();
        page.timeMs = TimeStamps.millis(entry.clusterTimeMs());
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

    /** @return their length */
    private int addEvents(FeedFetch page, FeedEvents events) {
        // A page that begins inside a batch begins after the batch's events.
        int length = page.mode == FeedMode.EVENTS && page.next == entry.index() ? events.lengthAt(entry.index()) : 0;
        if (length > 0) {
            int at = page.reserve(EntryFrame.frameLength(length));
            int frameLength = writer.origin(0, 0, entry.clusterTimeMs())
                    .begin(page.page(), at, EntryType.NO_OP, entry.index(), entry.term(), length);
            events.writeAt(entry.index(), page.page(), at + EntryFrame.HEADER_LENGTH);
            writer.finish(page.page(), at, frameLength);
        }
        return length;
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
