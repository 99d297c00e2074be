package io.balsa.journal.chronicle;

import io.balsa.journal.Durability;
import io.balsa.journal.Joining;
import io.balsa.journal.JournalConfig;
import io.balsa.journal.WriteMode;
import io.balsa.journal.errors.RepeatedWarning;
import io.balsa.spi.HelperThreads;
import io.balsa.spi.JournalException;
import io.balsa.spi.ReplicationThreads;
import java.io.IOException;
import java.nio.channels.ClosedChannelException;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;

/**
 * Keeps allocated space ahead of the writes on a thread of its own. With fsync that is in the current file, and once half of that is used, in
 * the next at the pace at which the other half fills: a sync of records then has no zeros to write. With page-cache it stays a fixed distance
 * ahead, and takes the page faults of the mapping too. When it falls behind, the loop allocates what it needs. A platform thread, for it blocks
 * on the disk. The files themselves come from {@link FilesAhead}.
 */
final class SpaceAhead {
    /** Bytes between syncs of allocation: each commits the file system's journal, which the disk's other syncs wait for. */
    private static final int FORCE_EACH = 1 << 20;

    /** After an attempt that found no space. */
    private static final long RETRY_NS = 1_000_000;

    /** Folios are split this far ahead of the writes, so that the loop does not wait for their pages to be read. */
    private static final int SPLIT_AHEAD = 1 << 20;

    private static final long LOOK_NS = 20_000;

    private final FilesAhead files;
    private final Syncs syncs;
    private final DiskReserve reserve;
    private final Runnable onReady;
    private final JournalConfig config;
    private final long segmentSize;
    private final boolean forces;
    private final boolean isMapped;
    private final boolean populates;
    private final SyncSize syncSize;
    private final DiskBandwidth bandwidth = new DiskBandwidth();
    private final RepeatedWarning noRoom = new RepeatedWarning(
            SpaceAhead.class,
            "space for the journal could not be allocated; this is retried, and the node stops if it needs that space"
                    + " first");
    private final Thread thread;
    private volatile @Nullable PreparedFile current;
    private volatile int used;
    /** What is used of the current file at most. */
    private volatile int length;

    /** A next file that is not allocated in advance, because the disk has too little room for that. */
    private volatile @Nullable PreparedFile skipped;

    private volatile boolean parked;
    private volatile boolean stopping;

    /** @param onReady run after space was allocated, by the helper */
    SpaceAhead(
            String name, FilesAhead files, Syncs syncs, DiskReserve reserve, JournalConfig config, Runnable onReady) {
        this.reserve = reserve;
        this.files = files;
        this.syncs = syncs;
        this.config = config;
        this.onReady = onReady;
        this.segmentSize = CycleWriter.blockSize(config.segmentSize());
        this.forces = config.durability() == Durability.FSYNC;
        this.isMapped = config.writeMode() == WriteMode.MAPPED;
        // With fsync the next sync would write the pages that this makes dirty, and protect them again.
        this.populates = isMapped && !forces;
        this.syncSize = files.syncSize();
        this.thread = ReplicationThreads.named("balsa-journal-space-" + name)
                .newThread(HelperThreads.restarting(this::prepare));
    }

    /** Whether files are allocated ahead at all with that configuration. */
    static boolean allocates(JournalConfig config) {
        return config.durability() == Durability.FSYNC || config.writeMode() == WriteMode.MAPPED;
    }

    void start() {
        thread.start();
    }

    /** That file is written from now on; its beginning is allocated. Loop thread. */
    void begin(PreparedFile file, int usableLength) {
        used = 0;
        length = usableLength;
        current = file;
        wake();
    }

    /** Whether everything below {@code end} of a file can be written without waiting, or not at all: then {@link #require} says why. */
    boolean isReady(PreparedFile file, long end) {
        if (file.filled() >= end) {
            return true;
        }
        IOException failure = allocateNow(file, end);
        while (failure != null && reserve.releaseAboveFloor(failure)) {
            failure = allocateNow(file, end);
        }
        return file.filled() >= end || hasFailed(file);
    }

    /** For another reason than a full disk. */
    private boolean hasFailed(PreparedFile file) {
        IOException failure = file.failure();
        return failure != null && !reserve.isOutOfSpace(failure);
    }

    /**
     * Allocates on the loop, unless the helper is at it. A write through the channel does that itself; a mapping needs zeros first.
     *
     * @return why it failed; null if it did not, or was not tried
     */
    private @Nullable IOException allocateNow(PreparedFile file, long end) {
        if (!isMapped) {
            file.trySkipTo(Math.min(segmentSize, end + PreparedFile.SLICE));
            return null;
        }
        // An interrupt would close the channel.
        boolean interrupted = Thread.interrupted();
        try {
            // The next sync writes the zeros beyond the record too.
            long limit =
                    bandwidth.isSlow() ? Math.min(segmentSize, (end + Folios.PAGE - 1) & -Folios.PAGE) : segmentSize;
            return file.tryFillTo(end, limit, folio());
        } finally {
            if (interrupted) {
                Thread.currentThread().interrupt();
            }
        }
    }

    /** Without syncs, large folios have only advantages: fewer page faults, and less to do for each. */
    private int folio() {
        if (populates && !reserve.isShort()) {
            return Math.clamp(
                    Integer.highestOneBit(config.prepareAhead() / 2), PreparedFile.SLICE, PreparedFile.HUGE_SLICE);
        }
        if (!isMapped) {
            return PreparedFile.SLICE;
        }
        return bandwidth.isSlow() ? Folios.PAGE : syncSize.folio();
    }

    /** Whether zeros ahead cost more than they spare. */
    private boolean skipsZeros() {
        return syncSize.isLarge() || bandwidth.skipsZeros();
    }

    /** Returns once everything below {@code end} of the current file may be written. Loop thread. */
    void require(PreparedFile file, int end) {
        used = end;
        if (isBehind(file)) {
            wake();
        }
        if (file.filled() < end) {
            await(file, end);
        }
    }

    private void await(PreparedFile file, int end) {
        long deadline = System.nanoTime() + config.stallNs();
        while (file.filled() < end) {
            IOException failure = allocateNow(file, end);
            if (file.filled() >= end) {
                return;
            }
            if (failure == null ? hasFailed(file) : !reserve.release(failure)) {
                throw noSpace(file);
            }
            if (deadline - System.nanoTime() < 0) {
                throw new JournalException("no space was allocated for " + file.path()
                        + " within balsa.journal.stall-wait; the disk is not responding");
            }
            wake();
            LockSupport.parkNanos(LOOK_NS);
        }
    }

    private static JournalException noSpace(PreparedFile file) {
        IOException cause = file.failure();
        return new JournalException(
                "the journal cannot grow " + file.path() + " beyond " + file.filled() + " bytes ("
                        + (cause == null ? "unknown" : cause.getMessage())
                        + "); if that disk is full make room on it, otherwise check it. Then start the node again",
                cause);
    }

    /** A sync of the current file begins. One thread at a time. */
    void syncs() {
        PreparedFile file = current;
        int end = used;
        int covered = syncSize.syncs(end);
        if (file != null && forces) {
            long nowNs = System.nanoTime();
            bandwidth.onRecords(covered, nowNs);
            file.load().syncs(end, nowNs);
            file.beforeSync(end);
        }
    }

    void wake() {
        if (parked) {
            LockSupport.unpark(thread);
        }
    }

    private void prepare() {
        while (!stopping) {
            if (!prepareSome()) {
                parked = true;
                PreparedFile file = current;
                if (stopping || file != null && isBehind(file)) {
                    LockSupport.parkNanos(this, RETRY_NS);
                } else {
                    LockSupport.park(this);
                }
                parked = false;
            }
        }
    }

    /** Whether the helper has less than half of its lead left; it is woken no sooner, for that costs a system call. */
    private boolean isBehind(PreparedFile file) {
        if (reserve.isShort()) {
            return false;
        }
        boolean skips = skipsZeros();
        long half = (long) used + config.prepareAhead() / 2;
        return !skips && prepared(file) < Math.min(segmentSize, half)
                || isNextBehind(skips ? 0 : forces ? FORCE_EACH : config.prepareAhead() / 2)
                || toSplit(file, (long) used + SPLIT_AHEAD) != null;
    }

    /** The file whose folios are too large at an offset of the current file, which continues in the next one; null for none. */
    private @Nullable PreparedFile toSplit(PreparedFile file, long offset) {
        if (!isMapped || !forces || !syncSize.needsSinglePages()) {
            return null;
        }
        PreparedFile there = offset < length ? file : files.next();
        return there != null && there.folios().areLargeAt(offset % length) ? there : null;
    }

    private boolean splitSome(PreparedFile file) {
        long offset = (long) used + SPLIT_AHEAD;
        PreparedFile there = toSplit(file, offset);
        if (there != null) {
            there.folios().split(there.path(), offset % length);
        }
        return there != null;
    }

    private long prepared(PreparedFile file) {
        return populates ? file.populated() : file.filled();
    }

    private boolean isNextBehind(int lag) {
        long wanted = wantedOfNext() - lag;
        PreparedFile next = wanted > 0 ? files.next() : null;
        return next != null && next != skipped && prepared(next) < wanted;
    }

    private long wanted() {
        return skipsZeros() ? 0 : Math.min(segmentSize, (long) used + config.prepareAhead());
    }

    /** With fsync all of it when the current file is full, nothing before that is half full; but its beginning where the rest is not allocated. */
    private long wantedOfNext() {
        if (!forces) {
            return Math.clamp((long) used + config.prepareAhead() - length, 0, segmentSize);
        }
        return Math.clamp(2L * used - segmentSize, 0, skipsZeros() ? PreparedFile.SLICE : segmentSize);
    }

    /** Allocates some space somewhere; false when nothing needs any, or there is none. */
    private boolean prepareSome() {
        PreparedFile file = current;
        if (file == null || reserve.isShort()) {
            return false;
        }
        if (splitSome(file)) {
            return true;
        }
        if (prepared(file) < wanted()) {
            return fillSome(file, wanted());
        }
        PreparedFile next = wantedOfNext() > 0 ? files.next() : null;
        if (next == null || next == skipped || prepared(next) >= wantedOfNext()) {
            return false;
        }
        if (forces && !reserve.hasFree(segmentSize)) {
            // The current file may still need that room.
            skipped = next;
            return false;
        }
        return fillSome(next, wantedOfNext());
    }

    /** Allocates a slice, or as much as is synced at once: allocation that is durable already does not slow down the sync of a record. */
    private boolean fillSome(PreparedFile file, long limit) {
        if (populates && file.populated() < file.filled()) {
            file.populateTo(Math.min(file.filled(), (file.populated() | folio() - 1) + 1));
            return true;
        }
        long from = file.filled();
        do {
            boolean hasRoom = file.fillSlice(segmentSize, folio());
            onReady.run();
            if (!hasRoom) {
                reportNoRoom(file);
                return false;
            }
        } while (forces && file.filled() < limit && file.filled() - from < FORCE_EACH);
        return !forces || isForced(file, file.filled() - from);
    }

    private void reportNoRoom(PreparedFile file) {
        IOException cause = file.failure();
        // A file is closed once the loop has left it.
        if (cause != null && !(cause instanceof ClosedChannelException) && !reserve.onFailure(cause)) {
            noRoom.report(new IOException(file.path() + ": " + cause.getMessage(), cause));
        }
    }

    private boolean isForced(PreparedFile file, long bytes) {
        try {
            long beganNs = System.nanoTime();
            file.forceSpace(syncs);
            long nowNs = System.nanoTime();
            bandwidth.onZerosSynced(bytes, nowNs - beganNs, nowNs);
            return true;
        } catch (ClosedChannelException done) {
            return false; // the loop has left the file, and it was synced as a whole
        } catch (IOException told) {
            // By the syncs to the journal, which ends: nothing is prepared any more.
            stopping = true;
            return false;
        }
    }

    /** Ends the thread, which may wait for the disk. */
    void stop() {
        stopping = true;
        LockSupport.unpark(thread);
        Joining.within(thread, Long.MAX_VALUE);
    }
}
