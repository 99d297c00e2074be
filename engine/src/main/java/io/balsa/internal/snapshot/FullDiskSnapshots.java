package io.balsa.internal.snapshot;

import io.balsa.spi.SnapshotHead;
import io.balsa.spi.SnapshotStore;
import java.util.List;

/**
 * Asks for snapshots while the disk is full, until both kept snapshots are of the applied index. The log is purged up to the older one, so
 * that frees all of it and still leaves a fallback. Loop thread.
 */
public final class FullDiskSnapshots {
    private static final int KEPT = 2;
    private static final long MIN_PAUSE_NS = 1_000_000_000L;

    /** After the first two, the node pauses this many times as long as the last snapshot took. */
    private static final int PAUSE_FACTOR = 4;

    private final SnapshotStore store;
    private final SnapshotTaker taker;
    private long asked;
    private long beganAtNs;
    private long endedAtNs;
    private long repeatsPurgeAtNs = Long.MIN_VALUE;

    public FullDiskSnapshots(SnapshotStore store, SnapshotTaker taker) {
        this.store = store;
        this.taker = taker;
    }

    /**
     * Whether to repeat a purge that left entries behind. The journal ends its current segment for a purge only if the disk is full and the
     * next file is ready, and no further snapshot would cause another attempt.
     */
    public boolean repeatsPurge(long nowNs) {
        if (nowNs < repeatsPurgeAtNs) {
            return false;
        }
        repeatsPurgeAtNs = nowNs + MIN_PAUSE_NS;
        return true;
    }

    /** Once a turn while the disk is full, before the taker is polled. */
    public void poll(long nowNs, long appliedIndex) {
        if (taker.isWriting()) {
            endedAtNs = nowNs;
            return;
        }
        if (asked > 0 && taker.isWanted()) {
            beganAtNs = nowNs;
            endedAtNs = nowNs;
            return;
        }
        List<SnapshotHead> kept = store.list();
        long olderIndex = kept.size() < KEPT ? 0 : kept.getLast().index();
        long pauseNs = Math.max(MIN_PAUSE_NS, PAUSE_FACTOR * (endedAtNs - beganAtNs));
        if (olderIndex < appliedIndex && (asked < KEPT || nowNs - endedAtNs >= pauseNs)) {
            asked++;
            beganAtNs = nowNs;
            endedAtNs = nowNs;
            taker.wantAnother();
        }
    }
}
