package io.balsa.internal.replay;

import io.balsa.api.CommandFeed;
import io.balsa.api.CommandFeed.Checkpoint;
import io.balsa.api.StateMachine;
import io.balsa.internal.client.feed.LogFeed;
import io.balsa.internal.divergence.LeaderComparison;
import io.balsa.internal.divergence.LeaderComparison.Hashes;
import io.balsa.internal.replay.SavedState.Position;
import io.balsa.node.StateMachineException;
import io.balsa.spi.EntryFrame;
import io.balsa.spi.SnapshotHead;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutionException;
import org.jspecify.annotations.Nullable;

/**
 * Applies the entries of a feed as they arrive, and compares the outputs with the leader's. Between polls the state is that before the feed's
 * position, and the cursor is never beyond the confirmed {@link SavedState}. {@code Replay.Live} documents the methods. One thread.
 */
public final class LiveReplay {
    private static final Duration POLL = Duration.ofMillis(50);

    private final CommandFeed feed;
    private final LogFeed log;
    private final SavedState saved;
    private final Replayer replayer;

    /** Null if the user has switched the checks off. */
    private final @Nullable LeaderComparison comparison;

    private Hashes resumed = Hashes.NONE;

    /** A leader that gives no record is asked once a poll, not for each entry. */
    private boolean hasAsked;

    /** Being applied. It stays if the state machine or the observer throws, or the replay differs, because the state is then of no use. */
    private @Nullable EntryFrame entry;

    public LiveReplay(
            CommandFeed feed, Path file, StateMachine stateMachine, Limits limits, Observer observer, boolean compares)
            throws IOException {
        this.feed = feed;
        log = LogFeed.of(feed);
        var _ = log.cursorIndex(); // refuses a feed without a cursor
        saved = new SavedState(file);
        boolean isNew = !saved.exists();
        replayer = new Replayer(stateMachine, limits, new Arrivals(), Bounds.ALL, observer);
        comparison = compares ? replayer.compareWithLeader() : null;
        if (comparison != null) {
            comparison.resume(resumed, saved.confirmedIndex);
        }
        if (isNew) {
            write(); // refuses a state machine without snapshots
            takeCursor();
        }
        save();
    }

    /** From now on the cursor holds the log. */
    private void takeCursor() throws IOException {
        Checkpoint start = feed.checkpoint();
        log.seek(start);
        while (log.cursorIndex() == 0) {
            skipEntries();
        }
        log.seek(start);
    }

    private int skipEntries() throws InterruptedIOException {
        if (Thread.currentThread().isInterrupted()) {
            throw new InterruptedIOException("the replay was interrupted");
        }
        return log.pollEntries(_ -> {}, POLL);
    }

    public int poll(Duration timeout) {
        requireBetweenEntries();
        long before = replayer.commands();
        hasAsked = false;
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
            if (comparison != null && comparison.needsRecord() && !hasAsked) {
                hasAsked = true;
                if (askLeader() instanceof byte[] record) {
                    compare(() -> comparison.onRecord(record));
                }
            }
            replayer.advanceTo(next.lastIndex());
            if (comparison != null) {
                compare(() -> comparison.onApplied(next));
            }
            if (confirm()) {
                // A later commit makes up for a failed one.
                var _ = feed.commit(saved.index + 1);
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        entry = null;
    }

    /** @return null if it does not answer. The hashes run on, so a later record covers these entries too */
    private byte @Nullable [] askLeader() {
        try {
            return log.replayRecord().get();
        } catch (ExecutionException unanswered) {
            return null;
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return null;
        }
    }

    private void compare(Runnable step) throws IOException {
        try {
            step.run();
        } catch (StateMachineException difference) {
            try {
                saved.discardUnconfirmed();
            } catch (IOException e) {
                difference.addSuppressed(e);
            }
            throw difference;
        }
    }

    public void save() throws IOException {
        requireBetweenEntries();
        if (saved.index != index()) {
            write();
        }
        confirm();
        if (saved.confirmedIndex == index()) {
            // A later commit makes up for a failed one, and a poll reports a cursor that was lost.
            var _ = feed.commit();
        }
    }

    private void write() throws IOException {
        saved.write(replayer, new Position(feed.checkpoint(), comparison == null ? Hashes.NONE : comparison.hashes()));
    }

    /** Like a node, it relies on no state that the release in force cannot read. @return whether the confirmed state has changed */
    private boolean confirm() throws IOException {
        boolean isDue = saved.index > saved.confirmedIndex
                && (comparison == null || saved.index <= comparison.confirmedIndex())
                && !replayer.isStateAheadOfSchema();
        if (isDue) {
            saved.confirm();
        }
        return isDue;
    }

    public long index() {
        return replayer.index();
    }

    private void requireBetweenEntries() {
        if (entry != null) {
            throw new IllegalStateException(
                    "the replay is within an entry. A listener must not poll or save. If it or the state machine has"
                            + " thrown, or the replay has differed, follow again with a new state machine");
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
                Position position = saved.read(reader);
                log.seek(position.next());
                resumed = position.hashes();
                return bounds;
            }
            // Without a file, a restart could begin at a later snapshot, and skip results.
            log.leaveCursor(true);
            try {
                if (seekFirstEntry()) {
                    saved.createEmpty(feed.checkpoint());
                } else {
                    saved.createFrom(feed, this::requireNothingSkipped, reader);
                }
            } finally {
                log.leaveCursor(false);
            }
            return bounds;
        }

        /** @return false if the log is compacted */
        private boolean seekFirstEntry() throws IOException {
            feed.seek(1);
            try {
                for (int count = 0; count == 0; ) {
                    count = skipEntries();
                }
            } catch (CommandFeed.GapException compacted) {
                return false;
            }
            feed.seek(1);
            return true;
        }

        private void requireNothingSkipped(SnapshotHead head) throws IOException {
            long cursor = storedCursorIndex();
            if (cursor > 1 && cursor <= head.index()) {
                throw new IOException("the cursor is at index " + cursor + ", but there is no saved state at "
                        + saved.file + ". If another replay uses that cursor, give this one another name. Otherwise"
                        + " put that file back, or delete the cursor to start from the cluster's snapshot, without"
                        + " the results up to index " + head.index());
            }
        }

        private long storedCursorIndex() {
            try {
                return log.storedCursorIndex().join();
            } catch (CompletionException e) {
                throw e.getCause() instanceof CommandFeed.FeedException failure ? failure : e;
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
