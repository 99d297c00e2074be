package io.balsa.internal.feed;

import io.balsa.config.SnapshotConfig;
import io.balsa.internal.core.Raft;
import io.balsa.internal.statemachine.Cursors;
import io.balsa.internal.statemachine.Service;

/** Decides how much of a node's log the named cursors keep from being purged. Loop thread. */
public final class CursorRetention {
    private final Raft raft;
    private final Service service;
    private final long maxBytes;

    /** The end of the log at the start, until it is applied; 0 from then on. */
    private long replayEnd;

    /** The {@code storedSince} of the feed's state for which a snapshot was last asked for. */
    private long askedForSnapshotAt;

    /** Bytes of log that were applied since the start. */
    private long appliedBytes;

    public CursorRetention(Raft raft, Service service, SnapshotConfig config) {
        this.raft = raft;
        this.service = service;
        this.maxBytes = config.maxCursorLagBytes();
        this.replayEnd = service.feed().cursors() == null ? 0 : raft.lastIndex();
    }

    /** Once a turn: so many bytes of log were applied, up to that index. */
    public void onApplied(long index, long bytes) {
        service.feed().onApplied(index, bytes, maxBytes);
        appliedBytes += bytes;
        if (index >= Math.min(replayEnd, raft.lastIndex())) {
            replayEnd = 0;
        }
    }

    /** The lowest index to keep; {@link Long#MAX_VALUE} for none. */
    public long neededFrom() {
        // The log that is still to be replayed may open a cursor that held the log before the restart.
        return replayEnd > 0 ? raft.firstIndex() : service.feed().neededFrom();
    }

    /** The lowest index to keep for a reader that needs the log from that one on. It gets no more than a cursor would. */
    public long limit(long neededFrom) {
        return Math.max(neededFrom, service.feed().holdableFrom());
    }

    /** As {@link #limit}, but a restart gives up none of the log. The size of what was kept before is unknown, so the count begins again. */
    public long limitSinceStart(long neededFrom) {
        return appliedBytes < maxBytes ? neededFrom : limit(neededFrom);
    }

    /**
     * Whether to take a snapshot now. One from before the cluster's first cursor does not say what was applied, so after a restart from it the
     * log that a cursor holds would be of no use. Likewise one from before the request for events. True at most once for each.
     */
    public boolean needsSnapshot(long newestIndex) {
        Cursors cursors = service.feed().cursors();
        long since = service.feed().storedSince();
        if (cursors == null || since == askedForSnapshotAt || cursors.lowest() > newestIndex || newestIndex >= since) {
            return false;
        }
        askedForSnapshotAt = since;
        return true;
    }

    /** After a purge. */
    public void onPurged() {
        service.feed().onPurged(raft.firstIndex());
    }
}
