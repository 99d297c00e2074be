package io.balsa.cli.backup;

import io.balsa.api.CommandFeed;
import io.balsa.api.CommandFeed.Checkpoint;
import io.balsa.api.CommandFeed.FeedException;
import io.balsa.api.CommandFeed.GapException;
import io.balsa.api.CommandFeed.LogChangedException;
import io.balsa.api.ReplicatedStateMachine;
import io.balsa.codec.EntryType;
import io.balsa.internal.client.feed.LogFeed;
import io.balsa.internal.membership.HistoryId;
import io.balsa.internal.membership.Lineage;
import io.balsa.journal.backup.GroupWriter;
import io.balsa.spi.EntryFrame;
import io.balsa.spi.SnapshotHead;
import io.balsa.spi.TimeStamps;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Copies one log and its snapshots. It never waits for the cluster. The log is read by checkpoint,
 * without a cursor, so it also flows while the cluster cannot commit one. The copy of an idle group is paused, and sends nothing. The follower's thread.
 */
final class LogCopy implements AutoCloseable {
    private static final long RETRY_NS = TimeUnit.SECONDS.toNanos(1);

    /** So many syncs without an entry make a group idle. */
    private static final int SYNCS_UNTIL_IDLE = 3;

    private final String name;
    private final ReplicatedStateMachine client;
    private final GroupWriter writer;
    private final CopyContext context;
    private final Lag lag;
    private final LogFeed.EntryHandler appender = this::append;

    private CommandFeed feed;
    /** Whether the cluster no longer has the next entry, so that only a snapshot leads on. */
    private boolean isAtGap;

    private long retryAtNs = System.nanoTime();
    private @Nullable SnapshotDownload download;
    private long snapshotSoughtAtMs;
    private long bytesSinceSnapshotSought;

    /** Counts the snapshots that began a range, and the entries other than those of cursors. */
    private long changes;

    /** Whether the feed is closed, because a majority of the voters have nothing more. */
    private boolean isPaused;

    private long appendedAtMs = System.currentTimeMillis();
    private long appendedBytes;

    /** Of hosts: {@link VoterLogs#snapshotsAfter} the newest one here, and what that was when one was last sought. */
    private long offeredSnapshot;

    private long soughtSnapshot;

    private long changesAtCursor = -1;
    private CompletableFuture<Boolean> cursorMove = CompletableFuture.completedFuture(true);

    /** @param name for messages */
    LogCopy(String name, ReplicatedStateMachine client, GroupWriter writer, CopyContext context) throws IOException {
        this.name = name;
        this.client = client;
        this.writer = writer;
        this.context = context;
        snapshotSoughtAtMs = writer.newestSnapshotCopiedAtMs();
        feed = openFeed();
        lag = new Lag(client, writer, context.settings().timeout());
        lag.ask();
    }

    private CommandFeed openFeed() {
        CommandFeed opened = client.tail(ofFeed(writer.next()));
        opened.leaderTimeout(context.settings().timeout());
        return opened;
    }

    /** The manifest has time stamps, and a feed has milliseconds. */
    private static Checkpoint ofFeed(Checkpoint stored) {
        return new Checkpoint(stored.index(), stored.term(), TimeStamps.millis(stored.timeMs()), stored.history());
    }

    /**
     * @return whether there was something to do
     * @throws FeedException if the cluster does not serve the feed; a later call tries again
     */
    boolean poll() throws IOException {
        boolean hasWorked = download != null && download.isDone() && takeSnapshot(download);
        if (isPaused || System.nanoTime() - retryAtNs < 0) {
            return hasWorked;
        }
        try {
            if (isAtGap && refuses(lag.isDisputed())) {
                retryAtNs = System.nanoTime() + RETRY_NS;
            } else if (isAtGap) {
                seekSnapshot(lastIndex());
            } else {
                hasWorked |= readEntries();
            }
            lag.poll();
        } catch (LogChangedException e) {
            throw otherLog();
        } catch (GapException e) {
            isAtGap = true;
        } catch (FeedException e) {
            retryAtNs = System.nanoTime() + RETRY_NS;
            throw e;
        }
        return hasWorked;
    }

    /** Pauses the copy of a group that is idle, and resumes it when the voters no longer confirm that. */
    void onVoters(VoterLogs voters) {
        long completeAtMs = writer.isBroken() ? 0 : voters.completeAtMs(writer.next());
        offeredSnapshot = voters.snapshotsAfter(writer.newestSnapshotIndex());
        if (voters.isDisputed()) {
            warnOfDispute();
        }
        if (isPaused && completeAtMs == 0) {
            isPaused = false;
            feed = openFeed();
            lag.ask();
        } else if (isPaused) {
            lag.onComplete(completeAtMs);
            writer.currentAt(completeAtMs);
        } else if (isConfirmed()
                && !isAtGap
                && completeAtMs - appendedAtMs
                        > SYNCS_UNTIL_IDLE * context.settings().syncInterval().toMillis()) {
            isPaused = true;
            feed.close();
            lag.close();
            lag.onComplete(Math.max(completeAtMs, lag.completeAtMs()));
        }
    }

    /** Whether it needs {@link #poll}. */
    boolean isActive() {
        return !isPaused || download != null;
    }

    /** Once for each sync. */
    void measureLag() {
        if (lag.isDisputed()) {
            warnOfDispute();
        }
        if (!isPaused) {
            lag.ask();
        }
    }

    private void warnOfDispute() {
        context.warnings()
                .accept("the members of " + name
                        + " are in a dispute, so a snapshot in the backup may hold a wrong state; see"
                        + " docs/divergence.md, and start a new backup once it has ended");
    }

    /** Since the last call. */
    long takeAppendedBytes() {
        long bytes = appendedBytes;
        appendedBytes = 0;
        return bytes;
    }

    private boolean readEntries() throws IOException {
        try {
            if (LogFeed.of(feed).pollEntries(appender, Duration.ZERO) == 0) {
                return false;
            }
        } catch (UncheckedIOException e) {
            throw e.getCause();
        }
        keepHistory(feed.checkpoint().history());
        appendedAtMs = System.currentTimeMillis();
        return true;
    }

    private void append(EntryFrame entry) {
        try {
            writer.append(entry);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        bytesSinceSnapshotSought += entry.frameLength();
        appendedBytes += entry.frameLength();
        // Otherwise each move of the cursor would be the reason for another.
        changes += entry.typeRaw() == EntryType.CURSOR.value() ? 0 : 1;
    }

    private void keepHistory(long history) {
        if (history != 0) {
            writer.history(history);
        }
    }

    private OtherLogException otherLog() {
        return new OtherLogException(name, lastIndex());
    }

    private long lastIndex() {
        return writer.next().index() - 1;
    }

    /** Asks for a newer snapshot if the interval has passed, or that much log has come, since the last attempt. */
    void refreshSnapshot(long logBytes) {
        if (writer.isBroken()
                || lag.isDisputed()
                || (isPaused && (offeredSnapshot == 0 || offeredSnapshot == soughtSnapshot))) {
            return;
        }
        boolean isDue = bytesSinceSnapshotSought >= logBytes
                || System.currentTimeMillis() - snapshotSoughtAtMs
                        >= context.settings().snapshotInterval().toMillis();
        if (isDue && lastIndex() > writer.newestSnapshotIndex()) {
            seekSnapshot(writer.newestSnapshotIndex());
        }
    }

    private void seekSnapshot(long afterIndex) {
        if (download == null) {
            snapshotSoughtAtMs = System.currentTimeMillis();
            bytesSinceSnapshotSought = 0;
            soughtSnapshot = offeredSnapshot;
            download = new SnapshotDownload(
                    client,
                    writer::copySnapshot,
                    afterIndex,
                    !isAtGap,
                    context.settings().timeout());
            context.background().execute(download);
        }
    }

    /** @return false while the snapshot waits for the log to reach it */
    private boolean takeSnapshot(SnapshotDownload done) throws IOException {
        GroupWriter.Copy copy = done.copy();
        if (copy != null && copy.head().index() > lastIndex() && !isAtGap) {
            return false;
        }
        download = null;
        try (done) {
            if (done.isDisputed()) {
                warnOfDispute();
            }
            if (copy == null) {
                onNoSnapshot(done);
            } else if (HistoryId.differ(writer.next().history(), done.history())) {
                throw otherLog();
            } else if (copy.head().index() > lastIndex() && refuses(done.isDisputed())) {
                retryAtNs = System.nanoTime() + RETRY_NS;
            } else if (copy.head().index() > lastIndex()) {
                crossGap(copy, done.history(), done.lineage());
            } else if (done.isDisputed()) {
                // Retention would drop the log, which is right, for a state that may be wrong.
                return true;
            } else if (!writer.addSnapshot(copy)) {
                throw otherLog();
            }
        }
        return true;
    }

    /** For a snapshot without which the copy cannot continue. */
    private boolean refuses(boolean isDisputed) {
        if (!isDisputed || context.settings().allowsDisputed()) {
            return false;
        }
        context.warnings()
                .accept("the backup of " + name + " waits at index " + lastIndex() + ": it needs a snapshot, and the"
                        + " members are in a dispute. End that with balsa dispute resolve, or add --allow-disputed");
        return true;
    }

    private void onNoSnapshot(SnapshotDownload failed) throws IOException {
        IOException failure = new IOException(failed.failure());
        if (isAtGap && context.isDiskFull().test(failure)) {
            throw failure;
        }
        // A transfer that failed is repeated after the interval.
        soughtSnapshot = failed.isOffered() ? 0 : soughtSnapshot;
        if (isAtGap || failed.isOffered()) {
            context.warnings().accept("cannot copy a snapshot of " + name + ": " + failed.failure());
        }
        if (isAtGap) {
            // A member that has the log may be back.
            isAtGap = false;
            retryAtNs = System.nanoTime() + RETRY_NS;
        }
    }

    private void crossGap(GroupWriter.Copy copy, long history, Lineage lineage) throws IOException {
        SnapshotHead head = copy.head();
        if (lastIndex() > 0) {
            if (!Continuation.mayFollow(writer, head, lineage)) {
                throw otherLog();
            }
            context.warnings()
                    .accept(name + " has compacted its log after index " + lastIndex() + ", so the backup continues"
                            + " with the snapshot at index " + head.index() + ", and the indexes between them cannot"
                            + " be restored; raise balsa.snapshots.max-cursor-lag to prevent that");
        }
        writer.beginRange(copy);
        keepHistory(history);
        changes++;
        isAtGap = false;
        feed.close();
        feed = openFeed();
    }

    /** Moves the backup's cursor to what is durable, so that the members keep the log after it while the backup is away. */
    void moveCursor() {
        Checkpoint durable = ofFeed(writer.durable().next());
        if (!cursorMove.isDone() || !isConfirmed() || (changes == changesAtCursor && cursorMove.resultNow())) {
            return;
        }
        changesAtCursor = changes;
        CommandFeed owner = client.tail(context.cursor(), durable);
        cursorMove = owner.commit(durable.index()).handle((_, failure) -> {
            owner.close();
            if (failure != null) {
                context.warnings()
                        .accept(name + " may compact log that the backup has not copied: "
                                + (failure.getCause() == null ? failure : failure.getCause()).getMessage());
            }
            return failure == null;
        });
    }

    boolean hasTriedCursor() {
        return changesAtCursor >= 0;
    }

    String name() {
        return name;
    }

    GroupWriter writer() {
        return writer;
    }

    /** Rises when something other than a cursor has changed. */
    long changes() {
        return changes;
    }

    /** Whether the cluster was seen to have the log of this copy. */
    boolean isConfirmed() {
        return changes > 0 || lag.completeAtMs() != 0;
    }

    Lag lag() {
        return lag;
    }

    @Override
    public void close() {
        feed.close();
        lag.close();
        if (download != null) {
            download.close();
        }
    }
}
