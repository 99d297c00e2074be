package io.balsa.internal.snapshot;

import io.balsa.config.SnapshotConfig;
import io.balsa.internal.eventloop.BackgroundTasks;
import io.balsa.spi.CarrierSafeLogger;
import io.balsa.spi.SnapshotStore;
import java.lang.System.Logger.Level;

/** Knows whether the disk gets short of room. It is asked elsewhere, and only while the log grows, so that an idle node sleeps. Loop thread. */
final class Room {
    private static final System.Logger LOG = new CarrierSafeLogger("io.balsa.snapshot.Room");
    private static final long EACH_NS = 1_000_000_000L;

    private final SnapshotStore store;
    private final BackgroundTasks tasks;
    private final SnapshotConfig config;
    private long freeBytes = Long.MAX_VALUE;
    /** The most that was free since {@link #forget}. */
    private long mostFreeBytes;

    private boolean wasShort;
    private boolean isAsking;
    private boolean isFailing;
    private long askedAtBytes;
    private long askedAtNs;

    Room(SnapshotStore store, BackgroundTasks tasks, SnapshotConfig config) {
        this.store = store;
        this.tasks = tasks;
        this.config = config;
    }

    /** Whether a snapshot is due because room is short, as far as is known. @param logBytes behind the newest one */
    boolean isShort(long nowNs, long logBytes, long snapshotBytes) {
        if (!isAsking && logBytes != askedAtBytes && (askedAtBytes == 0 || nowNs - askedAtNs >= EACH_NS)) {
            isAsking = true;
            askedAtBytes = logBytes;
            askedAtNs = nowNs;
            tasks.submit(store::freeBytes, this::know, this::failed);
        }
        wasShort = isAsking ? wasShort : config.isShort(freeBytes, snapshotBytes);
        return !isAsking && wasShort;
    }

    /** The last answer of the disk, also after {@link #forget}. */
    boolean wasShort() {
        return wasShort;
    }

    /**
     * Whether room is short, and half of what was free has been used since {@link #forget}. The second condition leaves a disk that is always short
     * some room for the log.
     *
     * @param logEnd any number that grows with the log
     */
    boolean isRunningOut(long nowNs, long logEnd, long snapshotBytes) {
        return config.minFreeBytes() > 0 && isShort(nowNs, logEnd, snapshotBytes) && freeBytes < mostFreeBytes / 2;
    }

    private void know(long free) {
        mostFreeBytes = free == Long.MAX_VALUE ? mostFreeBytes : Math.max(mostFreeBytes, free);
        freeBytes = free;
        isAsking = false;
        isFailing = false;
    }

    private void failed(Throwable cause) {
        if (!isFailing) {
            LOG.log(
                    Level.WARNING,
                    "the disk's free space is unknown, so balsa.snapshots.min-free-space has no effect: " + cause,
                    cause);
        }
        know(Long.MAX_VALUE);
        isFailing = true;
    }

    /** What was known is out of date, because a snapshot is taken, for instance. */
    void forget() {
        mostFreeBytes = 0;
        freeBytes = Long.MAX_VALUE;
        askedAtBytes = 0;
    }
}
