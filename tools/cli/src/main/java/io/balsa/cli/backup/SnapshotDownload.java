package io.balsa.cli.backup;

import io.balsa.api.CommandFeed;
import io.balsa.api.CommandFeed.FeedException;
import io.balsa.api.ReplicatedStateMachine;
import io.balsa.internal.client.feed.LogFeed;
import io.balsa.internal.membership.Lineage;
import io.balsa.internal.statemachine.AppliedForks;
import io.balsa.journal.backup.GroupWriter;
import io.balsa.spi.SnapshotHead;
import io.balsa.spi.SnapshotStore;
import java.io.IOException;
import java.time.Duration;
import org.agrona.CloseHelper;
import org.jspecify.annotations.Nullable;

/** Copies the newest snapshot of a member in the background, on a feed of its own, so that the log keeps flowing meanwhile. */
final class SnapshotDownload implements Runnable, AutoCloseable {
    private final ReplicatedStateMachine client;
    private final Destination destination;
    private final long afterIndex;
    private final Duration timeout;

    private @Nullable CommandFeed feed;
    private boolean isClosed;
    private volatile boolean isDone;

    // Written before isDone.
    private GroupWriter.@Nullable Copy copy;
    private long history;
    private Lineage lineage = Lineage.NONE;
    private boolean isOffered;
    private boolean isDisputed;
    private String failure = "";

    /** Writes a snapshot. */
    @FunctionalInterface
    interface Destination {
        GroupWriter.Copy copy(SnapshotHead head, SnapshotStore.Content content) throws IOException;
    }

    /** @param afterIndex a snapshot up to this index is not wanted */
    SnapshotDownload(ReplicatedStateMachine client, Destination destination, long afterIndex, Duration timeout) {
        this.client = client;
        this.destination = destination;
        this.afterIndex = afterIndex;
        this.timeout = timeout;
    }

    @Override
    public void run() {
        try (CommandFeed opened = open()) {
            LogFeed.of(opened).restoreWhole(this::write, timeout);
            history = opened.checkpoint().history();
            isDisputed = LogFeed.of(opened).isSourceDisputed();
        } catch (IOException | FeedException e) {
            failure = String.valueOf(e.getMessage());
        } finally {
            finish();
        }
    }

    private synchronized CommandFeed open() throws IOException {
        if (isClosed) {
            throw new IOException("the backup has stopped");
        }
        feed = client.tail(CommandFeed.END);
        return feed;
    }

    private void write(SnapshotHead head, SnapshotStore.Content content) throws IOException {
        if (head.index() <= afterIndex) {
            throw new IOException("the member's newest snapshot is at index " + head.index());
        }
        isOffered = true;
        copy = destination.copy(head, content);
        lineage = AppliedForks.in(content.sessions()).lineage();
    }

    private synchronized void finish() {
        if (isClosed || !failure.isEmpty()) {
            discard();
        }
        isDone = true;
    }

    private void discard() {
        CloseHelper.quietClose(copy);
        copy = null;
    }

    boolean isDone() {
        return isDone;
    }

    /** Once done; null if there is none, for the reason in {@link #failure}. */
    GroupWriter.@Nullable Copy copy() {
        return copy;
    }

    /** Of the log that the copy is from. */
    long history() {
        return history;
    }

    /** The forks that lead to the copy. */
    Lineage lineage() {
        return lineage;
    }

    /** Whether the member had a snapshot that was wanted. */
    boolean isOffered() {
        return isOffered;
    }

    /** Whether the member was in a dispute, so that the copy may hold a wrong state. */
    boolean isDisputed() {
        return isDisputed;
    }

    String failure() {
        return failure;
    }

    /** Ends the transfer, and discards the copy unless the writer has kept it. Does not wait. */
    @Override
    public synchronized void close() {
        isClosed = true;
        if (isDone) {
            discard();
        } else if (feed != null) {
            feed.close();
        }
    }
}
