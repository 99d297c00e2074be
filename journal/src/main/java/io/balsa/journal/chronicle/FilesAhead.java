package io.balsa.journal.chronicle;

import io.balsa.journal.Durability;
import io.balsa.journal.Joining;
import io.balsa.journal.JournalConfig;
import io.balsa.journal.WriteMode;
import io.balsa.journal.errors.FileErrors;
import io.balsa.journal.errors.RepeatedWarning;
import io.balsa.spi.HelperThreads;
import io.balsa.spi.JournalException;
import io.balsa.spi.ReplicationThreads;
import java.io.IOException;
import java.lang.foreign.Arena;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;

/**
 * Makes the files of the next segments, on a thread of its own: a name is durable only after whatever else the disk has to write,
 * which the loop must not wait for. So several are ready, as many as {@link RollPace} says.
 */
final class FilesAhead {
    /** After an attempt that found no room. */
    private static final long RETRY_NS = 100_000_000;

    /** Each keeps a file descriptor. */
    static final int MOST_FILES = 64;

    /** Chronicle's appender stores its position at the beginning of the file, so each sync writes the first folio. */
    private static final int FIRST_FOLIO = 4096;

    private static final long LOOK_NS = 20_000;

    private final SegmentFiles files;
    private final FilePool pool;
    private final DiskReserve reserve;
    private final Path life;
    private final JournalConfig config;
    private final Runnable onReady;
    private final long segmentSize;
    private final boolean allocates;
    private final boolean maps;
    private final int most;
    private final RollPace pace;
    private final SyncSize syncSize;
    private final ReadyFiles ready = new ReadyFiles();
    private final Queue<PreparedFile> left = new ConcurrentLinkedQueue<>();
    private final RepeatedWarning notMade = new RepeatedWarning(
            FilesAhead.class,
            "the next journal file could not be created; this is retried, and the node stops if it needs one first");
    private final RepeatedWarning notReused =
            new RepeatedWarning(FilesAhead.class, "a purged journal file could not be reused; a new one is made");
    private final RepeatedWarning notReleased =
            new RepeatedWarning(FilesAhead.class, "a journal file could not be closed or deleted");
    private final Thread thread;
    private volatile @Nullable IOException refusal;
    private volatile boolean stopping;

    // Of the helper.
    private long nextSegment;
    private boolean areNamesUnsynced;

    /**
     * @param pool    files that are taken before new ones are made
     * @param onReady run after files became ready, by the helper
     */
    FilesAhead(
            SegmentFiles files, FilePool pool, DiskReserve reserve, Path life, JournalConfig config, Runnable onReady) {
        this.reserve = reserve;
        this.files = files;
        this.pool = pool;
        this.life = life;
        this.config = config;
        this.allocates = SpaceAhead.allocates(config);
        this.maps = config.writeMode() == WriteMode.MAPPED;
        this.onReady = onReady;
        this.segmentSize = CycleWriter.blockSize(config.segmentSize());
        this.most = Math.clamp(config.prepareLimit() / segmentSize, 1, MOST_FILES);
        this.pace = new RollPace(segmentSize);
        this.syncSize = new SyncSize(config.prepareBelow());
        if (config.durability() == Durability.FSYNC) {
            pool.keepOnly(life);
        }
        this.thread = ReplicationThreads.named("balsa-journal-files-" + files.directoryName())
                .newThread(HelperThreads.reportingTo(this::onFailure, this::prepare));
    }

    /** Decides the folios of these files. */
    SyncSize syncSize() {
        return syncSize;
    }

    /** Begins with the file of that segment. */
    void start(long segment) {
        nextSegment = segment;
        thread.start();
    }

    /** Whether a file is ready, or none will be for another reason than a full disk: then {@link #take} says why. Loop thread. */
    boolean isReady() {
        IOException cause = refusal;
        return ready.peek() != null || (cause != null && !reserve.isOutOfSpace(cause));
    }

    /** The file that comes next, which stays here; null when there is none. Any thread. */
    @Nullable
    PreparedFile next() {
        return ready.peek();
    }

    /** The loop has used the present file up to there. */
    void used(long end) {
        if (pace.isUsedTo(end)) {
            LockSupport.unpark(thread);
        }
    }

    /**
     * Hands out the file of a segment. Waits for it when {@link #isReady} was not asked.
     *
     * @throws JournalException when there is no room, or the disk does not answer
     */
    PreparedFile take(long segment) {
        PreparedFile file = ready.poll();
        if (file == null) {
            file = await(segment);
        }
        if (file.segment() != segment) {
            throw new IllegalStateException("segment " + segment + " was to begin in " + file.path());
        }
        pace.rolls();
        LockSupport.unpark(thread);
        return file;
    }

    /** What was refused is tried once more: there may be room by now. */
    private PreparedFile await(long segment) {
        long deadline = System.nanoTime() + config.stallNs();
        refusal = stopping ? refusal : null;
        LockSupport.unpark(thread);
        for (PreparedFile file = ready.poll(); ; file = ready.poll()) {
            IOException cause = refusal;
            if (file != null) {
                return file;
            }
            if (cause != null) {
                throw new JournalException(
                        "the journal cannot create segment " + segment + " in " + life + " ("
                                + FileErrors.describe(cause)
                                + "); "
                                + DiskAdvice.on(cause, life),
                        cause);
            }
            if (deadline - System.nanoTime() < 0) {
                throw new JournalException("no file was created for segment " + segment + " in " + life
                        + " within balsa.journal.stall-wait; the disk is not responding");
            }
            LockSupport.parkNanos(this, LOOK_NS);
        }
    }

    /** Closes a full file in the background. Unmapping it takes milliseconds, which no commit must wait for. */
    void leave(PreparedFile full) {
        left.add(full);
        LockSupport.unpark(thread);
        if (stopping) {
            closeLeft();
        }
    }

    private void closeLeft() {
        for (PreparedFile full = left.poll(); full != null; full = left.poll()) {
            if (config.durability() == Durability.FSYNC) {
                full.unmap();
            }
            try {
                full.close(-1);
            } catch (IOException failure) {
                // It is read and synced through channels of their own.
                notReleased.report(failure);
            }
            if (maps
                    && config.durability() == Durability.FSYNC
                    && !stopping
                    && full.load().isHeavy()) {
                evict(full.segment() - Math.ceilDiv(config.cacheSize(), segmentSize));
            }
        }
    }

    /**
     * Frees the memory of a synced segment for the next one. Otherwise the log would take new pages until its first purge, and a hypervisor
     * that provides them on first use takes longer for that than the loop for its commands.
     */
    private void evict(long segment) {
        Path path = files.find(segment);
        try {
            // Where the page cache is the only copy, as with tmpfs, the file stays and can be reused.
            if (path != null && Folios.evict(path) && !isCached(path, segmentSize / 2)) {
                // A reader may bring it back, in folios that are far too large for a sync.
                pool.forget(path);
            }
        } catch (IOException purged) {
            // Whether it is cached is asked again before it is reused.
        }
    }

    /** No more files are made, so the journal fails when it needs the next one. */
    private void onFailure(Throwable cause) {
        stopping = true;
        refusal = new IOException(cause);
        onReady.run();
    }

    private void prepare() {
        boolean hasRoom = true;
        while (!stopping) {
            closeLeft();
            trimPool();
            ChronicleQueues.releaseIfThreadDied();
            if (exchangeNew()) {
                continue;
            }
            int missing = (reserve.isShort() ? 1 : pace.files(most)) - ready.size();
            if (missing <= 0) {
                pool.deleteUnknown();
                LockSupport.park(this);
                continue;
            }
            // What several take, disk space or file descriptors, may be there for one.
            hasRoom = make(hasRoom ? missing : 1);
            if (!hasRoom) {
                pool.deleteUnknown();
                LockSupport.parkNanos(this, RETRY_NS);
            }
        }
    }

    /**
     * Puts a purged file in the place of a new one. A new file takes no room until it is written, so the log takes more only while the pool is
     * empty. The name becomes durable with the next files that are made, or at the end. With fsync that is too late, and nothing is exchanged.
     *
     * @return whether there was one to exchange
     */
    private boolean exchangeNew() {
        PreparedFile unwritten = config.durability() == Durability.FSYNC || pool.isEmpty() ? null : ready.withdrawNew();
        if (unwritten == null) {
            return false;
        }
        areNamesUnsynced = true;
        // First, because ext4 writes a file to the disk that is renamed over another.
        discard(unwritten);
        try {
            ready.replace(fileOf(unwritten.segment()));
            onReady.run();
        } catch (IOException triedAgain) {
            notMade.report(triedAgain);
            nextSegment = unwritten.segment();
            ready.removeFrom(nextSegment).forEach(this::discard);
        }
        return true;
    }

    /** Others may need the room by now, and the log itself does where it writes to a file that was never full. */
    private void trimPool() {
        try {
            pool.trim();
        } catch (IOException stays) {
            notReleased.report(stays);
        }
    }

    /** Makes files, whose names one sync makes durable. Returns false when there is no room for all. */
    private boolean make(int count) {
        long beganNs = System.nanoTime();
        List<PreparedFile> made = new ArrayList<>();
        IOException cause = null;
        try {
            while (made.size() < count) {
                boolean isNeeded = made.isEmpty() && ready.size() == 0;
                made.add(isNeeded ? reserve.retrying(() -> fileOf(nextSegment)) : fileOf(nextSegment));
                nextSegment++;
            }
        } catch (IOException noRoom) {
            cause = noRoom;
        }
        if (!made.isEmpty()) {
            try {
                files.syncFolder(life);
                areNamesUnsynced = false;
                made.forEach(ready::add);
            } catch (IOException failure) {
                cause = failure;
                takeBack(made);
                if (files.hasFailedSync()) {
                    // The journal is told and ends: nothing is made any more.
                    stopping = true;
                }
            }
        }
        refusal = made.isEmpty() || ready.size() == 0 ? cause : null;
        pace.took(System.nanoTime() - beganNs);
        onReady.run();
        if (cause != null && !stopping && !reserve.onFailure(cause)) {
            notMade.report(cause);
        }
        return cause == null;
    }

    /** Their names may not be durable: others are made for the same segments. */
    private void takeBack(List<PreparedFile> made) {
        nextSegment = made.getFirst().segment();
        made.forEach(this::discard);
        made.clear();
    }

    private PreparedFile fileOf(long segment) throws IOException {
        Path path = files.pathOf(life, segment);
        PreparedFile file = fileAt(segment, path);
        try {
            if (!file.fillSlice(maps ? PreparedFile.SLICE : segmentSize, maps ? FIRST_FOLIO : PreparedFile.SLICE)) {
                IOException cause = file.failure();
                throw cause == null ? new IOException("no room") : cause;
            }
            if (maps) {
                file.map(segmentSize);
            }
        } catch (IOException failure) {
            discard(file);
            throw failure;
        }
        files.add(segment, path);
        return file;
    }

    private PreparedFile fileAt(long segment, Path path) throws IOException {
        Path used = pool.take();
        if (used != null) {
            // One that the loop has left may be this one, and nobody may write to it any more.
            closeLeft();
            PreparedFile earlier = pool.recall(used);
            try {
                // Pages that are read from the disk again get folios that are far too large for a sync.
                if (!maps
                        || config.durability() == Durability.PAGE_CACHE
                        || (earlier != null && suitsSyncs(earlier) && isCached(used, earlier.filled()))) {
                    return reuse(used, earlier, segment, path);
                }
            } catch (IOException unusable) {
                notReused.report(unusable);
            } finally {
                if (earlier != null) {
                    earlier.unmap();
                }
            }
            pool.remove(used);
        }
        return PreparedFile.create(segment, path, fileLength(), allocates);
    }

    /** Large folios can be split later, but single pages cannot be joined. */
    private boolean suitsSyncs(PreparedFile earlier) {
        return !syncSize.needsLargeFolios() || earlier.folios().areMostlyLarge(earlier.filled());
    }

    /** Whether the page cache holds the first {@code length} bytes of a file. Reads nothing. */
    private static boolean isCached(Path file, long length) throws IOException {
        try (FileChannel channel = FileChannel.open(file);
                Arena arena = Arena.ofConfined()) {
            return channel.map(FileChannel.MapMode.READ_ONLY, 0, length, arena).isLoaded();
        }
    }

    /** With fsync recovery has to know what a power cut may bring back there, before the first record. */
    private PreparedFile reuse(Path used, @Nullable PreparedFile earlier, long segment, Path path) throws IOException {
        PreparedFile file = PreparedFile.reuse(used, segment, path, fileLength(), maps);
        if (earlier != null) {
            file.inherit(earlier);
        }
        if (config.durability() == Durability.PAGE_CACHE) {
            return file;
        }
        try {
            if (maps) {
                // A hole that is read would get large folios too.
                file.tryFillTo(segmentSize, segmentSize, syncSize.folio());
            }
            FormerSectors.note(path, segmentSize, fileLength());
            files.syncSpace(file);
            return file;
        } catch (IOException failure) {
            discard(file);
            throw failure;
        }
    }

    /** Chronicle maps a quarter more than its block size. */
    private long fileLength() {
        return segmentSize + segmentSize / 4;
    }

    private void discard(PreparedFile file) {
        file.unmap();
        try {
            file.close(-1);
            files.deleteUnused(file.segment(), file.path());
        } catch (IOException left) {
            // An empty file, which the next life deletes.
            notReleased.report(left);
        }
    }

    /** Ends the thread, which may wait for the disk, and deletes the files that nobody took. */
    void stop() throws IOException {
        stopping = true;
        LockSupport.unpark(thread);
        Joining.within(thread, Long.MAX_VALUE);
        closeLeft();
        if (ready.size() > 0 || areNamesUnsynced) {
            ready.removeFrom(0).forEach(this::discard);
            files.syncFolder(life);
        }
    }
}
