package io.balsa.spi;

import java.io.Closeable;
import java.io.IOException;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Snapshots and log to replay or restore from: a data directory or a backup. {@code StoredLog.open} of the journal module returns one. It only reads. Its methods are
 * internal, so applications do not implement it. Not thread safe.
 */
public interface LogSource extends Closeable {
    /**
     * What it is, for messages.
     *
     * @hidden Internal, not part of the API.
     */
    String name();

    /**
     * Highest index first. The log need not continue each of them: see {@link #firstIndex}.
     *
     * @hidden Internal, not part of the API.
     */
    List<SnapshotHead> snapshots() throws IOException;

    /** @hidden Internal, not part of the API. */
    SnapshotStore.Content open(SnapshotHead head) throws IOException;

    /**
     * Where the log begins. It has no hole from there to {@link #lastIndex}, and is empty if that is lower.
     *
     * @hidden Internal, not part of the API.
     */
    long firstIndex() throws IOException;

    /**
     * The last index that is known to be committed; at most {@link #lastIndex}.
     *
     * @hidden Internal, not part of the API.
     */
    long commitIndex() throws IOException;

    /**
     * The last index of the log, or of the newest snapshot if the log is empty.
     *
     * @hidden Internal, not part of the API.
     */
    long lastIndex() throws IOException;

    /**
     * Reads the log up to {@link #lastIndex}, beginning with the entry that holds an index.
     *
     * @hidden Internal, not part of the API.
     */
    Entries read(long fromIndex) throws IOException;

    /**
     * The files of events in a data directory, only to be read; null for a backup.
     *
     * @hidden Internal, not part of the API.
     */
    default @Nullable EventStore events() throws IOException {
        return null;
    }

    /**
     * The snapshots and log before the gap at {@link #firstIndex}, of a continuous backup that once fell too far behind. Closing this source
     * closes it too.
     *
     * @return null if there is no gap
     * @hidden Internal, not part of the API.
     */
    default @Nullable LogSource beforeGap() throws IOException {
        return null;
    }

    /**
     * Of a continuous backup: its log has everything that was committed at this time, in milliseconds since the epoch.
     *
     * @return 0 if it has not caught up; negative for a source that does not record this
     * @hidden Internal, not part of the API.
     */
    default long completeAtMs() {
        return -1;
    }

    /**
     * Whether it holds the groups of hosts. Then only {@link #ofGroup} leads to logs and snapshots.
     *
     * @hidden Internal, not part of the API.
     */
    default boolean isOfHosts() {
        return false;
    }

    /**
     * Whether it is the data directory of a host. Then its own log holds the blocks of the shared journal, and {@link #ofGroup} returns only the
     * snapshots of a group, never null. {@code Groups.resolve} separates the logs.
     *
     * @hidden Internal, not part of the API.
     */
    default boolean isSharedJournal() {
        return false;
    }

    /**
     * One group, or the catalogue. Closing this source closes it too.
     *
     * @return null if this source has nothing of that group
     * @hidden Internal, not part of the API.
     */
    default @Nullable LogSource ofGroup(int groupId) throws IOException {
        return null;
    }

    /**
     * Consecutive entries of all types, as the log has them.
     *
     * @hidden Internal, not part of the API.
     */
    interface Entries extends Closeable {
        /**
         * @return the next entry, verified, and valid until the next call; null at the end
         * @throws IOException if it is damaged or cannot be read; the message names the file
         */
        @Nullable
        EntryFrame next() throws IOException;
    }
}
