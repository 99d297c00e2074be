package io.balsa.internal.replay;

import io.balsa.api.CommandFeed;
import io.balsa.api.StateMachine;
import io.balsa.internal.client.feed.LogFeed;
import io.balsa.spi.EntryFrame;
import io.balsa.spi.SnapshotHead;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/**
 * Applies the entries of a feed as they arrive. Between polls the state is that before the feed's position, and the cursor is never beyond
 * the saved state. {@code Replay.Live} documents the methods. One thread.
 */
public final class LiveReplay {
    private static final Duration POLL = Duration.ofMillis(50);

    private final CommandFeed feed;
    private final LogFeed log;
    private final SavedState saved;
    private final Replayer replayer;
    private long savedIndex = -1;

    /** Being applied. It stays if the state machine or the observer throws, because the state is then unknown. */
    private @Nullable EntryFrame entry;

    public LiveReplay(CommandFeed feed, Path file, StateMachine stateMachine, Limits limits, Observer observer)
            throws IOException {
        this.feed = feed;
        log = LogFeed.of(feed);
        var _ = log.cursorIndex(); // refuses a feed without a cursor
        saved = new SavedState(file);
        replayer = new Replayer(stateMachine, limits, new Arrivals(), Bounds.ALL, observer);
        // Without a file, a restart could begin at a later snapshot, and skip results.
        save();
    }

    public int poll(Duration timeout) {
        requireBetweenEntries();
        long before = replayer.commands();
        try {
            log.pollEntries(this::apply, timeout);
        } finally {
            replayer.restoreInterrupt();
        }
        replayer.dropFeedRecord();
        return (int) (replayer.commands() - before);
    }

    private void apply(EntryFrame next) {
        entry = next;
        try {
            replayer.advanceTo(next.lastIndex());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        entry = null;
    }

    public void save() throws IOException {
        requireBetweenEntries();
        if (savedIndex != index()) {
            saved.write(replayer, feed.checkpoint());
            savedIndex = index();
        }
        // A later commit makes up for a failed one, and a poll reports a cursor that was lost.
        var _ = feed.commit();
    }

    public long index() {
        return replayer.index();
    }

    private void requireBetweenEntries() {
        if (entry != null) {
            throw new IllegalStateException("the replay is within an entry. A listener must not poll or save. If it or"
                    + " the state machine has thrown, follow again with a new state machine");
        }
        if (feed.position() != index() + 1) {
            throw new IllegalStateException("the feed was moved to index " + feed.position() + ", but its replay is at "
                    + index() + "; leave the feed to the replay, and follow again with a new state machine");
        }
    }

    private final class Arrivals implements Input {
        @Override
        public Bounds begin(Bounds bounds, LogFeed.ContentReader reader) throws IOException {
            if (saved.exists()) {
                log.seek(saved.read(reader));
                savedIndex = feed.position() - 1;
            } else if (!seekFirstEntry()) {
                log.restoreWhole(
                        (head, content) -> {
                            requireNothingSkipped(head);
                            reader.read(head, content);
                        },
                        FeedInput.SNAPSHOT_PART_TIMEOUT);
            }
            return bounds;
        }

        /** Also waits for the cursor to open. @return false if the log is compacted */
        private boolean seekFirstEntry() throws IOException {
            feed.seek(1);
            try {
                while (log.pollEntries(_ -> {}, POLL) == 0) {
                    if (Thread.currentThread().isInterrupted()) {
                        throw new InterruptedIOException("the replay was interrupted");
                    }
                }
            } catch (CommandFeed.GapException compacted) {
                return false;
            }
            feed.seek(1);
            return true;
        }

        private void requireNothingSkipped(SnapshotHead head) throws IOException {
            long cursor = log.cursorIndex();
            if (cursor > 1 && cursor <= head.index()) {
                throw new IOException("the cursor is at index " + cursor + ", but there is no saved state at "
                        + saved.file + ". Put that file back, or delete the cursor to start from the cluster's"
                        + " snapshot, without the results up to index " + head.index());
            }
        }

        @Override
        public long lastIndex() {
            return Long.MAX_VALUE;
        }

        @Override
        public long completeAtMs() {
            return 0;
        }

        @Override
        public @Nullable EntryFrame next() {
            return entry;
        }

        @Override
        public void close() {
            // The feed is the caller's.
        }
    }
}
