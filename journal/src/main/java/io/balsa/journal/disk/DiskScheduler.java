package io.balsa.journal.disk;

import io.balsa.spi.DiskWork;
import java.io.IOException;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.function.LongConsumer;
import java.util.function.LongSupplier;

/**
 * Schedules the background work on the disk of one data directory, because a commit waits for whatever is queued there. Each user runs its own
 * work, in pieces. While the journal is syncing, pieces are small, run one at a time, and leave gaps. Otherwise, and when space is short or the
 * journal closes, they run at once. See architecture/internals/journal.md#background-work-on-the-disk. Any thread.
 */
public final class DiskScheduler {
    /** For a directory without a running journal. It neither delays nor measures anything. */
    public static final DiskScheduler NONE = new DiskScheduler(() -> true, () -> 0, _ -> {});

    /** Bytes between two syncs of a snapshot at full speed. */
    public static final int MAX_WRITE_BYTES = 4 << 20;

    static final int MIN_WRITE_BYTES = 512 << 10;

    /** The journal counts as syncing for this long after a sync. */
    static final long IDLE_AFTER_NS = 250_000_000;

    /** The longest wait for another piece, so that a hung call holds up only its own work. */
    private static final long MAX_TURN_WAIT_NS = 100_000_000;

    /** A longer piece was mostly a pause of the process, or waited for another program. */
    static final long MAX_GAP_NS = 30_000_000;

    /** The file system discards freed blocks after the call has returned, so a step of a deletion costs more than it seems to. */
    static final long MIN_DELETE_GAP_NS = 4_000_000;

    private static final int DELETE_GAP_FACTOR = 3;

    /** A faster read came from the page cache, or from a disk that it does not hold up. */
    static final long SLOW_READ_NS = 1_000_000;

    /** Where even the fastest syncs take a multiple of this, writes grow by that factor: small ones would be slow, and gain little. */
    static final long SLOW_SYNC_NS = 2_000_000;

    /** With each slower sync, the estimate of the fastest one rises by this fraction. */
    private static final int FASTEST_SYNC_DECAY = 256;

    private final BooleanSupplier isShortOfSpace;
    private final LongSupplier clockNs;
    private final LongConsumer sleep;
    private final WorkTimes times;
    private final Semaphore turn = new Semaphore(1, true);
    private final AtomicLong logBytes = new AtomicLong();
    private final AtomicLong snapshotBytes = new AtomicLong();
    private volatile boolean isSyncing;
    private volatile long syncEndedNs;
    private volatile long lastSyncNs;
    private volatile long fastestSyncNs;
    private volatile long gapEndsNs;
    private volatile boolean wasReadSlow;
    private volatile boolean isStopped;

    /** A few system calls. */
    @FunctionalInterface
    public interface Piece {
        void run() throws IOException;
    }

    public DiskScheduler(BooleanSupplier isShortOfSpace) {
        this(isShortOfSpace, System::nanoTime, LockSupport::parkNanos);
    }

    DiskScheduler(BooleanSupplier isShortOfSpace, LongSupplier clockNs, LongConsumer sleep) {
        this.isShortOfSpace = isShortOfSpace;
        this.clockNs = clockNs;
        this.sleep = sleep;
        this.times = new WorkTimes(clockNs);
        this.gapEndsNs = clockNs.getAsLong();
        this.syncEndedNs = gapEndsNs - IDLE_AFTER_NS;
    }

    /** The journal begins a sync. @return what to pass to {@link #onSyncEnded} */
    public long onSyncBegins() {
        isSyncing = true;
        return clockNs.getAsLong();
    }

    /** One thread at a time. */
    public void onSyncEnded(long beganNs) {
        long nowNs = clockNs.getAsLong();
        long tookNs = nowNs - beganNs;
        long fastest = fastestSyncNs;
        syncEndedNs = nowNs;
        isSyncing = false;
        lastSyncNs = tookNs;
        fastestSyncNs = fastest == 0 ? tookNs : Math.min(tookNs, fastest + fastest / FASTEST_SYNC_DECAY + 1);
    }

    /** Loop thread. */
    public void onLogWritten(int bytes) {
        logBytes.setRelease(logBytes.getPlain() + bytes);
    }

    public void onSnapshotWritten(int bytes) {
        snapshotBytes.addAndGet(bytes);
    }

    /** All that the log and the snapshots have written. */
    long writtenBytes() {
        return logBytes.get() + snapshotBytes.get();
    }

    /** The journal is closing: from now on nothing is delayed. */
    public void stop() {
        isStopped = true;
    }

    /** Whether space is short, or the journal is closing. */
    boolean mustNotDelay() {
        return isStopped || isShortOfSpace.getAsBoolean();
    }

    boolean isPacing() {
        return (isSyncing || clockNs.getAsLong() - syncEndedNs < IDLE_AFTER_NS) && !mustNotDelay();
    }

    /** Whether so many unsynced bytes of a snapshot make a piece. */
    public boolean isWritePiece(long bytes) {
        long paced = MIN_WRITE_BYTES * Math.max(1, fastestSyncNs / SLOW_SYNC_NS);
        return bytes >= MAX_WRITE_BYTES || (bytes >= paced && isPacing());
    }

    /** Runs a piece in its turn. May block, so never on a loop. */
    public void run(DiskWork kind, Piece piece) throws IOException {
        runInTurn(kind, piece);
    }

    /** As {@link #run}, for a read that the page cache may serve. It waits for a turn only while such reads reach the disk. */
    public void read(DiskWork kind, Piece piece) throws IOException {
        wasReadSlow = (wasReadSlow ? runInTurn(kind, piece) : measure(kind, piece)) >= SLOW_READ_NS;
    }

    /** Runs a piece that must not wait, or is not worth a turn. */
    public void runNow(DiskWork kind, Piece piece) throws IOException {
        measure(kind, piece);
    }

    /** As {@link io.balsa.spi.Journal#diskWorkNs}. */
    public long workNs(DiskWork kind) {
        return times.totalNs(kind);
    }

    private long runInTurn(DiskWork kind, Piece piece) throws IOException {
        if (!isPacing()) {
            return measure(kind, piece);
        }
        boolean hasTurn = awaitTurn();
        try {
            // The time that the caller has spent since the last piece counts towards the gap.
            long leftNs = gapEndsNs - clockNs.getAsLong();
            if (leftNs > 0) {
                sleep.accept(leftNs);
            }
            long tookNs = measure(kind, piece);
            gapEndsNs = clockNs.getAsLong() + Math.min(MAX_GAP_NS, gapNs(kind, tookNs));
            return tookNs;
        } finally {
            if (hasTurn) {
                turn.release();
            }
        }
    }

    private boolean awaitTurn() {
        try {
            return turn.tryAcquire(MAX_TURN_WAIT_NS, TimeUnit.NANOSECONDS);
        } catch (InterruptedException interrupt) {
            Thread.currentThread().interrupt();
            return false;
        }
    }

    private long gapNs(DiskWork kind, long tookNs) {
        return switch (kind) {
            case DELETE -> Math.max(MIN_DELETE_GAP_NS, DELETE_GAP_FACTOR * tookNs);
            // What compaction has read goes to the disk with the journal's next sync.
            case COMPACT -> tookNs + lastSyncNs;
            default -> tookNs;
        };
    }

    private long measure(DiskWork kind, Piece piece) throws IOException {
        if (this == NONE) {
            // The whole process shares it, so it takes no lock.
            piece.run();
            return 0;
        }
        long beganNs = clockNs.getAsLong();
        times.begin(kind);
        try {
            piece.run();
        } finally {
            times.end(kind);
        }
        return clockNs.getAsLong() - beganNs;
    }
}
