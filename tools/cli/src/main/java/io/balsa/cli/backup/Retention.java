package io.balsa.cli.backup;

import io.balsa.api.CommandFeed.Checkpoint;
import io.balsa.api.ReplicatedStateMachine;
import io.balsa.internal.host.catalogue.Catalogue;
import io.balsa.internal.membership.HistoryId;
import io.balsa.journal.backup.BackupWriter;
import io.balsa.journal.backup.GroupWriter;
import io.balsa.journal.snapshot.SnapshotCopies;
import io.balsa.spi.SnapshotHead;
import io.balsa.spi.TimeStamps;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.IntFunction;
import org.agrona.IoUtil;
import org.jspecify.annotations.Nullable;

/** Applies {@code --retain} and {@code --max-size}. A full disk is no reason to drop more than they allow. The follower's thread. */
final class Retention {
    private final BackupWriter writer;
    private final FollowSettings settings;
    private final Consumer<String> warnings;

    Retention(BackupWriter writer, FollowSettings settings, Consumer<String> warnings) {
        this.writer = writer;
        this.settings = settings;
        this.warnings = warnings;
    }

    /** Drops what has expired, and syncs. */
    void sync() throws IOException {
        if (writer.retain(sinceMs(0), settings.maxBytes(), Catalogue.GROUP_ID) > settings.maxBytes()) {
            warnings.accept("the backup exceeds --max-size with only the newest snapshot and the log after it; raise"
                    + " the limit, or have the members take snapshots more often");
        }
    }

    /** The same before anything is written, so that it works on a full disk. */
    void atStart() throws IOException {
        writer.retainAtStart(sinceMs(0), settings.maxBytes(), Catalogue.GROUP_ID);
    }

    /**
     * By the log's time, so that a backup of a cluster that is gone does not expire.
     *
     * @param reachedMs a cluster time that is known beyond the copy; 0 for none
     */
    private long sinceMs(long reachedMs) {
        long newestMs = writer.groups().stream()
                .mapToLong(group -> TimeStamps.millis(group.next().timeMs()))
                .reduce(reachedMs, Math::max);
        return Math.min(newestMs, System.currentTimeMillis())
                - settings.retain().toMillis();
    }

    /**
     * Frees space on a full disk, before anything is written. Old log goes only for a later snapshot, which may not fit beside it. So that
     * waits in the system's temporary directory.
     *
     * @param clients by group id; null for a group that cannot be reached
     * @return whether anything was freed
     */
    boolean freeSpace(IntFunction<@Nullable ReplicatedStateMachine> clients) throws IOException {
        long before = writer.bytes();
        dropWholeFiles();
        List<GroupWriter> largestFirst = writer.groups().stream()
                .filter(group -> !group.isDeleted()
                        && !group.isBroken()
                        && !group.intactRanges().isEmpty())
                .sorted(Comparator.comparingLong(GroupWriter::bytes).reversed())
                .toList();
        for (GroupWriter group : largestFirst) {
            boolean mayHaveExpired = writer.bytes() == before
                    && TimeStamps.millis(group.intactRanges().getFirst().firstTime()) < sinceMs(Long.MAX_VALUE);
            if ((mayHaveExpired || writer.bytes() > settings.maxBytes())
                    && clients.apply(group.durable().id()) instanceof ReplicatedStateMachine client) {
                rebase(group, client);
            }
        }
        return writer.bytes() < before;
    }

    /** If no whole file can go, there may be no room for the new manifest. A rebase can still split a segment. */
    private void dropWholeFiles() throws IOException {
        try {
            atStart();
        } catch (IOException failure) {
            if (!writer.isDiskFull(failure)) {
                throw failure;
            }
            writer.reopen();
        }
    }

    private void rebase(GroupWriter group, ReplicatedStateMachine client) throws IOException {
        Path staging = Files.createTempDirectory("balsa-backup");
        boolean isNeeded = false;
        try (SnapshotDownload download = new SnapshotDownload(
                client,
                (head, content) -> new GroupWriter.Copy(head, new SnapshotCopies(staging).copy(head, content)),
                group.newestSnapshotIndex() - 1,
                false,
                settings.timeout())) {
            download.run();
            GroupWriter.Copy copy = download.copy();
            if (copy == null && download.isOffered()) {
                warnings.accept("cannot copy a snapshot into " + staging + ": " + download.failure());
            } else if (copy != null && mayReplaceLog(group, copy.head(), download)) {
                copy.writing().finish();
                isNeeded = true;
                writer.rebase(group, copy.head(), staging, Catalogue.GROUP_ID);
                isNeeded = false;
            }
        } finally {
            if (isNeeded) {
                warnings.accept(staging
                        + " keeps a snapshot that could not be moved into the backup; delete it once the"
                        + " backup is complete again");
            } else {
                IoUtil.delete(staging.toFile(), true);
            }
        }
    }

    private boolean mayReplaceLog(GroupWriter group, SnapshotHead head, SnapshotDownload download) throws IOException {
        Checkpoint next = group.next();
        long timeMs = TimeStamps.millis(head.clusterTimeMs());
        boolean hasExpired = Math.min(
                        timeMs,
                        Math.max(
                                TimeStamps.millis(next.timeMs()),
                                group.durable().currentAtMs()))
                < sinceMs(timeMs);
        return (hasExpired || writer.bytes() > settings.maxBytes())
                && !download.isDisputed()
                && !HistoryId.differ(next.history(), download.history())
                && (head.index() < next.index()
                        ? group.holds(head)
                        : Continuation.mayFollow(group, head, download.lineage()));
    }
}
