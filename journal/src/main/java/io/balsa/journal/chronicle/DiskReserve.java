package io.balsa.journal.chronicle;

import io.balsa.internal.security.PrivateFiles;
import io.balsa.journal.Joining;
import io.balsa.journal.JournalConfig;
import io.balsa.journal.errors.DiskShortage;
import io.balsa.journal.errors.RepeatedWarning;
import io.balsa.journal.snapshot.SpareRoom;
import io.balsa.spi.CarrierSafeLogger;
import io.balsa.spi.HelperThreads;
import io.balsa.spi.Journal;
import io.balsa.spi.ReplicationThreads;
import java.io.IOException;
import java.nio.channels.ClosedChannelException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Objects;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;

/**
 * Keeps a journal working on a full disk. Two files hold space in advance, one for the log and one for a snapshot. An allocation that fails
 * for lack of space shortens a file and tries again. From then on the disk counts as full, until a helper thread has restored what was used
 * and a margin is free. See docs/full-disk.md. Any thread.
 */
final class DiskReserve {
    static final String LOG_FILE = "reserve";
    static final String SNAPSHOT_FILE = "reserve-snapshot";

    private static final System.Logger LOG = new CarrierSafeLogger(DiskReserve.class.getName());
    private static final long FULL_INTERVAL_NS = 100_000_000;

    /** While the disk has room: how soon a reserve that was deleted is made again. */
    private static final long CHECK_INTERVAL_NS = 1_000_000_000;

    private static final long MAX_FLOOR = 4 << 20;
    private static final long MAX_SLACK = 256 << 10;

    /** Each attempt of {@link #retrying} frees twice as much as the one before: 2 MiB in all. */
    private static final int USUAL_RETRIES = 5;

    /** While the freed space does not become available: another program takes it, or ext4 refills the blocks that it keeps for root. */
    private static final int MAX_RETRIES = 16;

    private final Path directory;
    private final FilePool pool;
    private final Syncs syncs;
    private final ReserveFile log;
    private final ReserveFile snapshot;
    private final long capacity;
    private final long size;

    /** The part of the log's reserve that only votes, notes and restarts use. As much again is kept for Raft's own entries. */
    private final long floor;

    /** Must be free before the disk counts as having room again, so that the state does not flap. */
    private final long margin;

    /** Refilling leaves this much free, so that it does not take back what was just released. */
    private final long slack;

    private final RepeatedWarning notFilled =
            new RepeatedWarning(DiskReserve.class, "disk space could not be reserved; this is retried");
    private final Thread thread;
    private volatile Runnable onChange = () -> {};

    /** An allocation has failed. The disk is {@link #isFull} only if deleting the pool does not help. */
    private volatile boolean isShort;

    private volatile boolean isFull;
    private volatile DiskShortage shortage = DiskShortage.SPACE;
    private volatile boolean isSnapshotReserveInUse;
    private volatile long snapshotBytes;
    private volatile long refusedLength;
    private volatile boolean stopping;

    // Of the helper.
    /** The length that the snapshot's reserve has had, and gets back before the log may use that space. */
    private long snapshotOwed;

    private @Nullable DiskShortage reported;

    /** A step that needs disk space, and can be repeated after it failed. */
    interface Allocation<T> {
        T run() throws IOException;
    }

    /** Changes nothing on the disk until {@link #start}, unless an allocation fails. */
    DiskReserve(JournalConfig config, FilePool pool, Syncs syncs) {
        this.directory = config.directory();
        this.pool = pool;
        this.syncs = syncs;
        this.log = new ReserveFile(directory.resolve(LOG_FILE));
        this.snapshot = new ReserveFile(directory.resolve(SNAPSHOT_FILE));
        long total = directory.toFile().getTotalSpace();
        this.capacity = total == 0 ? Long.MAX_VALUE : total;
        this.size = Math.min(config.reserveSize(), capacity / 8);
        this.floor = Math.min(size / 8, MAX_FLOOR);
        this.margin = Math.min(Math.max(2 * floor, config.maxRecordLength()), capacity / 16);
        this.slack = Math.min(margin / 4, MAX_SLACK);
        this.thread = ReplicationThreads.named("balsa-journal-reserve-" + directory.getFileName())
                .newThread(HelperThreads.restarting(this::run));
    }

    /** @param listener runs on the helper when the disk has become full, or has room again */
    void start(Runnable listener) {
        onChange = listener;
        snapshotOwed = snapshot.bytes();
        if (snapshotOwed < size / 2) {
            // It was in use when the last process ended, or never made.
            snapshotOwed = Math.max(size / 2, snapshotOwed + freeBytes() - (size - log.bytes()) - 2 * margin);
        }
        if (freeBytes() < margin) {
            becomeShort();
        }
        thread.start();
    }

    /** As {@link Journal#spareBytes}. */
    long spareBytes() {
        return isFull ? Math.max(0, log.bytes() - 2 * floor) : Journal.UNLIMITED;
    }

    /** Whether only space that is needed right now may be allocated. */
    boolean isShort() {
        return isShort;
    }

    /** Whether that much can be allocated in advance and still leave the margin. */
    boolean hasFree(long bytes) {
        return freeBytes() - bytes >= margin;
    }

    /** Whether a record of entries may be written: either the reserve could hold it, or the disk has room. */
    boolean admits(int length) {
        if (length <= log.bytes() - floor) {
            return true;
        }
        if (!isShort && freeBytes() < length + slack) {
            refusedLength = length;
            becomeShort();
        }
        return !isShort;
    }

    /** The system's messages may be in another language, so the disk is asked too. A failed sync is never a matter of space. */
    boolean isOutOfSpace(IOException failure) {
        if (failure instanceof ClosedChannelException || syncs.haveFailed()) {
            return false;
        }
        return DiskShortage.of(failure, directory) != null || freeBytes() < slack / 2;
    }

    /** Notes a failed allocation. @return whether it failed for lack of space */
    boolean onFailure(IOException failure) {
        boolean isOutOfSpace = isOutOfSpace(failure);
        if (isOutOfSpace) {
            becomeShort();
        }
        return isOutOfSpace;
    }

    /** Frees a slice for a write that can wait. @return whether it is worth trying again */
    boolean releaseAboveFloor(IOException failure) {
        return onFailure(failure) && log.release(PreparedFile.SLICE, floor);
    }

    /** Frees a slice for a write without which the node would stop. @return whether it is worth trying again */
    boolean release(IOException failure) {
        return onFailure(failure) && release(PreparedFile.SLICE);
    }

    private boolean release(long bytes) {
        return log.release(bytes, 0) || snapshot.release(bytes, 0);
    }

    /** Runs a small allocation with the space of the pool, and then of the reserve, if the disk is full. Not on the loop. */
    <T> T retrying(Allocation<T> allocation) throws IOException {
        for (int retries = 0; ; retries++) {
            try {
                return allocation.run();
            } catch (IOException failure) {
                int limit = DiskShortage.of(failure, directory) == DiskShortage.SPACE ? MAX_RETRIES : USUAL_RETRIES;
                if (retries >= limit || !onFailure(failure)) {
                    throw failure;
                }
                if (!pool.clear() && !release((long) PreparedFile.SLICE << retries)) {
                    throw failure;
                }
            }
        }
    }

    /** What a snapshot may use: the pool and the snapshot's reserve, but never the log's. */
    SpareRoom forSnapshots() {
        return new SpareRoom(() -> pool.bytes() + snapshot.bytes(), this::releaseForSnapshot, new SpareRoom.Owner() {
            @Override
            public boolean survivesFullDisk() {
                return log.bytes() > 2 * floor;
            }

            @Override
            public @Nullable DiskShortage shortage() {
                return isFull ? shortage : null;
            }

            @Override
            public boolean releaseForEvents(IOException failure) {
                // Like the entries in flight. They leave what votes and a few commands need.
                return onFailure(failure) && (pool.clear() || log.release(floor / 4 + PreparedFile.SLICE, 3 * floor));
            }

            @Override
            public void onWritingEnded() {
                if (isSnapshotReserveInUse) {
                    isSnapshotReserveInUse = false;
                    LockSupport.unpark(thread);
                }
            }

            @Override
            public void onNewestSnapshot(long bytes) {
                snapshotBytes = bytes;
                if (snapshotTarget() != snapshot.bytes()) {
                    LockSupport.unpark(thread);
                }
            }
        });
    }

    private void releaseForSnapshot() {
        isSnapshotReserveInUse = true;
        pool.clear();
        snapshot.release(Long.MAX_VALUE / 2, 0);
    }

    /** The newest snapshot and a quarter more, because the state may have grown. */
    private long snapshotTarget() {
        return Math.min(Math.max(size / 2, snapshotBytes + snapshotBytes / 4), capacity / 4);
    }

    private synchronized void becomeShort() {
        if (!isShort) {
            isFull = pool.bytes() == 0;
            isShort = true;
            LockSupport.unpark(thread);
        }
    }

    private synchronized void setFull(boolean full) {
        isFull = full;
        isShort = full;
    }

    private long freeBytes() {
        return capacity == Long.MAX_VALUE
                ? Long.MAX_VALUE / 2
                : directory.toFile().getUsableSpace();
    }

    private void run() {
        while (!stopping) {
            boolean wasShort = isShort;
            boolean isComplete = refill(wasShort);
            if (wasShort) {
                setFull(!isComplete);
                report(isComplete ? null : shortage);
                onChange.run();
            }
            if (isShort) {
                LockSupport.parkNanos(this, wasShort ? FULL_INTERVAL_NS : 0);
            } else if (!isComplete) {
                LockSupport.parkNanos(this, FULL_INTERVAL_NS);
            } else if (!wasShort) {
                LockSupport.parkNanos(this, CHECK_INTERVAL_NS);
            }
        }
    }

    private boolean refill(boolean wasShort) {
        log.refresh();
        snapshot.refresh();
        snapshotOwed = Math.min(snapshotOwed, snapshotTarget());
        try {
            // A directory that is gone has no free bytes either, but its disk is not full.
            boolean isComplete = wasShort ? recover() : !Files.isDirectory(directory) || complete();
            shortage = DiskShortage.SPACE;
            return isComplete;
        } catch (IOException failure) {
            shortage = Objects.requireNonNullElse(DiskShortage.of(failure, directory), DiskShortage.SPACE);
            if (onFailure(failure)) {
                return false;
            }
            // A reserve that cannot be written for another reason must not keep the node read-only.
            notFilled.report(failure);
            return wasShort && freeBytes() >= margin;
        }
    }

    /** While the disk has room. @return whether what was used is restored */
    private boolean complete() throws IOException {
        log.release(log.bytes() - size, size);
        if (!grow(log, size, slack)) {
            becomeShort();
            return false;
        }
        if (isSnapshotReserveInUse) {
            return true;
        }
        long target = snapshotTarget();
        snapshot.release(snapshot.bytes() - target, target);
        // It grows only to the whole target: a part would not hold a snapshot, and would only take space from the log.
        grow(snapshot, hasFree(target - snapshot.bytes() + margin) ? target : snapshotOwed, margin);
        snapshotOwed = Math.max(snapshotOwed, snapshot.bytes());
        return snapshot.bytes() >= snapshotOwed;
    }

    /** While the disk is full. @return whether what was used is restored, and the margin is free */
    private boolean recover() throws IOException {
        pool.clear();
        // A purge needs two snapshots, so their reserve comes before all but what votes and a few commands need.
        grow(log, 3 * floor, isSnapshotReserveInUse ? snapshotOwed + slack : slack);
        grow(snapshot, snapshotOwed, slack);
        long missing = Math.max(0, snapshotOwed - snapshot.bytes());
        boolean isLogRestored = grow(log, size, missing + slack);
        if (!isLogRestored || freeBytes() - missing < Math.max(margin, refusedLength + slack)) {
            return false;
        }
        // Free bytes say nothing about free inodes.
        Path probe = directory.resolve(LOG_FILE + ".new");
        PrivateFiles.write(probe, new byte[1]);
        Files.delete(probe);
        refusedLength = 0;
        return true;
    }

    /** Grows a file as far as that leaves {@code leftFree} bytes. @return whether it has reached the length */
    private boolean grow(ReserveFile file, long length, long leftFree) throws IOException {
        while (file.bytes() < length && !stopping && (file == log || !isSnapshotReserveInUse)) {
            long available = (freeBytes() - leftFree) & -PreparedFile.SLICE;
            if (available <= 0) {
                break;
            }
            file.growTowards(Math.min(length, file.bytes() + available));
        }
        return file.bytes() >= length;
    }

    /** @param lacking null if the disk has room */
    private void report(@Nullable DiskShortage lacking) {
        if (lacking == reported || stopping) {
            return;
        }
        reported = lacking;
        if (lacking == null) {
            LOG.log(System.Logger.Level.INFO, "the disk of " + directory + " has room again");
            return;
        }
        LOG.log(
                System.Logger.Level.WARNING,
                "the disk of " + directory + " is full: "
                        + (lacking == DiskShortage.SPACE ? spaceToFree() : lacking.advice())
                        + ". This node keeps running and needs no restart, and the cluster accepts commands while a"
                        + " majority has room");
    }

    private String spaceToFree() {
        long free = freeBytes();
        long missing = size - log.bytes() + Math.max(0, snapshotOwed - snapshot.bytes()) + margin - free;
        boolean hasBlocksForRoot = free == 0 && directory.toFile().getFreeSpace() > 0;
        return "free at least " + Math.max(1, Math.ceilDiv(missing, 1 << 20)) + " MiB there"
                + (hasBlocksForRoot ? ", plus what root has used of the file system's reserved blocks" : "");
    }

    /** Ends the thread, which may wait for the disk. */
    void stop() {
        stopping = true;
        LockSupport.unpark(thread);
        Joining.within(thread, Long.MAX_VALUE);
    }
}
