package io.balsa.cli.backup;

import io.balsa.api.CommandFeed;
import io.balsa.api.CommandFeed.FeedException;
import io.balsa.api.ReplicatedStateMachine;
import io.balsa.internal.client.feed.LogFeed;
import io.balsa.internal.membership.Lineage;
import io.balsa.internal.restore.HeldFeed;
import io.balsa.internal.statemachine.AppliedForks;
import io.balsa.internal.statemachine.FeedState;
import io.balsa.internal.statemachine.RuleVersions;
import io.balsa.internal.stored.SnapshotSections;
import io.balsa.journal.backup.GroupWriter;
import io.balsa.spi.SnapshotHead;
import io.balsa.spi.SnapshotStore;
import java.io.IOException;
import java.time.Duration;
import org.agrona.CloseHelper;
import org.jspecify.annotations.Nullable;

/** Copies the newest snapshot of a member in the background, on a feed of its own, so that the log keeps flowing meanwhile. */
final class SnapshotDownload implements Runnable, AutoCloseable {
    private static final long MAX_REPEATED_BYTES = 64 << 20;

    private final ReplicatedStateMachine client;
    private final Destination destination;
    private final long afterIndex;
    private final boolean isOptional;
    private final Duration timeout;
    private long heldFrom = Long.MAX_VALUE;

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

    /**
     * @param afterIndex a snapshot up to this index is not wanted
     * @param isOptional whether the backup has a snapshot at that index, and can go on without another
     */
    SnapshotDownload(
            ReplicatedStateMachine client,
            Destination destination,
            long afterIndex,
            boolean isOptional,
            Duration timeout) {
        this.isOptional = isOptional;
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
            if (copy != null && heldFrom <= copy.head().index()) {
                copyHeld(opened, copy);
            }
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
        // The backup command of 0.10.0 could not continue a directory with that section, after a rollback.
        if (SnapshotSections.versionOf(content) >= RuleVersions.HELD_FEEDS) {
            heldFrom = HeldFeed.neededFrom(FeedState.cursorsOf(content));
        }
    }

    /**
     * Each snapshot stands alone, so that retention may drop all before it. A cursor that has stalled would have the same part copied each time,
     * so a large one is copied only if at least half of it is new. Until then the last snapshot and the log after it stay.
     */
    private void copyHeld(CommandFeed opened, GroupWriter.Copy to) throws IOException {
        SnapshotHead head = to.head();
        boolean isMostlyKnown = isOptional && afterIndex - heldFrom > head.index() - afterIndex;
        try {
            new HeldCopy(opened, head, timeout)
                    .write(heldFrom, to.writing().writeHeld(), isMostlyKnown ? MAX_REPEATED_BYTES : Long.MAX_VALUE);
        } catch (HeldCopy.TooLong repeated) {
            isOffered = false;
            throw repeated;
        }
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
