package io.balsa.api;

import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CompletableFuture;

/** Opens feeds of the applied commands, and manages their named cursors. One part of {@link ReplicatedStateMachine}. Thread safe. */
public interface CommandFeeds {
    /**
     * Opens a feed of the applied commands, and returns at once. A node reads its own log, whatever its role. A client reads from the member
     * that it is connected to, and follows a failover. Without a cursor, nothing holds back compaction for this reader.
     *
     * @param from the lowest index to deliver: 1 for all commands, or {@link CommandFeed#END} for new ones only
     */
    CommandFeed tail(long from);

    /** As {@link #tail(long)}, but in any other log than the checkpoint's, polling throws a {@link CommandFeed.LogChangedException}. */
    CommandFeed tail(CommandFeed.Checkpoint from);

    /**
     * As {@link #tail(long)}, from where a named cursor was last {@linkplain CommandFeed#commit() committed}. A new cursor begins at index 1.
     * Cursors are replicated, and every member keeps the log after them, up to {@code balsa.snapshots.max-cursor-lag}. The new feed takes the
     * cursor over, and its earlier reader gets a {@link CommandFeed.CursorLostException}.
     *
     * @param cursor 1 to 128 ASCII letters, digits and {@code . _ - : /}
     */
    CommandFeed tail(String cursor);

    /**
     * As {@link #tail(String)}, but first sets the cursor to {@code from}. An index does not identify its log. So if it lies beyond a recovery or
     * restore, and the cursor has not been used since then, polling throws a {@link CommandFeed.LogChangedException}.
     */
    CommandFeed tail(String cursor, long from);

    /** As {@link #tail(CommandFeed.Checkpoint)}, and sets the cursor there. For a reader that stores its checkpoint with its own data. */
    CommandFeed tail(String cursor, CommandFeed.Checkpoint from);

    /**
     * Fetches the named cursors from the leader, each with the index at which it resumes.
     *
     * @return completed exceptionally, with a {@link CommandFeed.FeedException}, if there is no answer in time
     */
    CompletableFuture<Map<String, Long>> cursors(Duration timeout);

    /**
     * Deletes a named cursor, if it exists, and so releases the log that it holds.
     *
     * @return as {@link CommandFeed#commit(long)}
     */
    CompletableFuture<Void> deleteCursor(String cursor, Duration timeout);
}
