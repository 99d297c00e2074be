package io.balsa.internal.client.feed;

import io.balsa.api.CommandFeed;
import io.balsa.spi.EntryFrame;
import io.balsa.spi.EventStore;
import io.balsa.spi.SnapshotHead;
import io.balsa.spi.SnapshotStore;
import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;

/**
 * Reads a feed as a replica reads its log: every committed entry, and snapshots with their sessions and timers. The position, the cursor and the
 * exceptions are those of the {@link CommandFeed}. The reader's thread.
 *
 * <p>Pass {@link #of} what {@code tail} returns on a node, a client or a group of hosts. For the catalogue of a cluster of hosts that is
 * {@code hostClient.catalogueClient().tail(...)}. A member serves the entries that it has applied, from the first one in its log. A feed may
 * alternate between entries and commands, at the cost of the page that it has fetched.
 */
public interface LogFeed {
    /** Of a feed that {@code tail} has returned. */
    static LogFeed of(CommandFeed feed) {
        if (feed instanceof LogFeed log) {
            return log;
        }
        throw new IllegalArgumentException(feed.getClass().getName() + " is not the feed of a Balsa node or client");
    }

    /**
     * As {@link CommandFeed#poll}, for consecutive entries of all types, with the bytes that the log has. The first may begin before the position.
     *
     * @return the number of entries delivered
     */
    int pollEntries(EntryHandler handler, Duration timeout);

    /** As {@link #pollEntries}, for the events of all kinds as the members store them. It needs no entries. */
    int pollBlocks(BlockHandler handler, Duration timeout);

    /** As {@link CommandFeed#restore}, for the whole snapshot. What the reader leaves unread is fetched and verified too. */
    SnapshotHead restoreWhole(ContentReader reader, Duration timeout) throws IOException;

    /** As {@link CommandFeed#seek}, and the next poll compares the checkpoint with the cluster's log. */
    void seek(CommandFeed.Checkpoint at);

    /**
     * Where the cursor is known to be; 0 until it has opened.
     *
     * @throws IllegalStateException if the feed has no cursor
     */
    long cursorIndex();

    /**
     * While this is set, polls leave the cursor to the reader that has it. That works only for a feed that was opened without a position, and has
     * not been polled. Seek after clearing it.
     */
    void leaveCursor(boolean isLeft);

    /** Where the cursor is or will be once it has opened, without taking it over; less than 1 for none, or at the end. The caller may wait for it. */
    CompletableFuture<Long> storedCursorIndex();

    /** The leader's {@link io.balsa.spi.Journal#replayRecord}; empty if it keeps none. The caller may wait for it. */
    CompletableFuture<byte[]> replayRecord();

    /** Whether the last page came from a member that is in a dispute. */
    boolean isSourceDisputed();

    /** The member that sent the last page to this client; 0 on a node, and for a page that was sent ahead. */
    int sourceId();

    @FunctionalInterface
    interface EntryHandler {
        /** @param entry verified; valid only during this call */
        void onEntry(EntryFrame entry);
    }

    @FunctionalInterface
    interface BlockHandler {
        void onBlock(EventStore.Span span, byte[] events);
    }

    @FunctionalInterface
    interface ContentReader {
        /** @param content valid only during this call */
        void read(SnapshotHead head, SnapshotStore.Content content) throws IOException;
    }
}
