package io.balsa.journal.chronicle;

import io.balsa.internal.security.PrivateFiles;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;

/**
 * A cycle file whose space may be really allocated ahead of the records, by writing zeros. A store into a mapped page that the
 * file system cannot back would end in SIGBUS; a write that cannot be backed ends in an exception. Zeros written before also
 * make a later sync cheap: it has no allocation to commit.
 */
final class PreparedFile {
    /** Bytes allocated at a time, usually. */
    static final int SLICE = 64 * 1024;

    /** A folio of this size is mapped as one huge page. */
    static final int HUGE_SLICE = 2 << 20;

    /** A sync of fewer bytes has only a page or two to protect. */
    private static final int DETACH_FROM = 4096;

    private static final ByteBuffer ZEROS = ByteBuffer.allocateDirect(HUGE_SLICE);

    private final long segment;
    private final Path path;
    private final FileChannel channel;
    private final boolean allocates;
    private final boolean isReused;
    private final ByteBuffer zeros = ZEROS.duplicate();
    private final ReentrantLock filling = new ReentrantLock();
    private final Object syncing = new Object();
    private final WriteLoad load = new WriteLoad();
    private volatile long filled;
    private volatile Folios folios = new Folios();
    private volatile @Nullable IOException failure;
    private final AtomicReference<@Nullable FileMapping> mapping = new AtomicReference<>();
    /** Up to here a helper has taken the page faults of the mapping. */
    private volatile long populated;

    private long syncedTo;

    /** Whether the first slice is complete: only Chronicle's header changes in it from now on. */
    private volatile boolean hasLeftHead;

    /** Owns {@link #body}. Both are guarded by {@link #syncing}. */
    private @Nullable Arena bodyArena;

    /** All behind the first slice, once that is durable. It is mapped only to be synced. */
    private @Nullable MemorySegment body;

    private PreparedFile(long segment, Path path, FileChannel channel, boolean allocates, boolean isReused) {
        this.segment = segment;
        this.path = path;
        this.channel = channel;
        this.allocates = allocates;
        this.isReused = isReused;
    }

    /**
     * Creates the file, which must not exist: its content will be overwritten with zeros.
     *
     * @param fileLength of the sparse file; Chronicle would extend it to that
     * @param allocates whether space is allocated ahead; if not, the records' own writes do it
     */
    static PreparedFile create(long segment, Path path, long fileLength, boolean allocates) throws IOException {
        PrivateFiles.createFile(path);
        RandomAccessFile file = null;
        try {
            file = new RandomAccessFile(path.toFile(), "rw");
            file.setLength(fileLength);
            return new PreparedFile(segment, path, file.getChannel(), allocates, false);
        } catch (IOException failure) {
            if (file != null) {
                file.close();
            }
            Files.deleteIfExists(path);
            throw failure;
        }
    }

    /**
     * Gives a file that was written before another name, and zeros at its beginning, so that it holds no record.
     *
     * @param allocates whether zeros are written ahead all the same, where the file may have holes or pages that are not in memory
     */
    static PreparedFile reuse(Path used, long segment, Path path, long fileLength, boolean allocates)
            throws IOException {
        RandomAccessFile file = new RandomAccessFile(used.toFile(), "rw");
        boolean isMoved = false;
        try {
            if (file.length() != fileLength) {
                file.setLength(fileLength);
            }
            Files.move(used, path, StandardCopyOption.ATOMIC_MOVE);
            isMoved = true;
            ByteBuffer zeros = ZEROS.duplicate().limit(SLICE);
            while (zeros.hasRemaining()) {
                file.getChannel().write(zeros, zeros.position());
            }
            return new PreparedFile(segment, path, file.getChannel(), allocates, true);
        } catch (IOException failure) {
            file.close();
            if (isMoved) {
                // The next attempt makes a file of that name.
                Files.deleteIfExists(path);
            }
            throw failure;
        }
    }

    long segment() {
        return segment;
    }

    Path path() {
        return path;
    }

    FileChannel channel() {
        return channel;
    }

    /** Whether it held another segment before. */
    boolean isReused() {
        return isReused;
    }

    /** Whether zeros are written ahead of the records. */
    boolean allocates() {
        return allocates;
    }

    /** Maps the file, unless it has a mapping. Before the loop gets it. */
    void map(long blockSize) throws IOException {
        if (!isMapped()) {
            mapping.set(FileMapping.of(path, blockSize));
        }
    }

    /** Takes over the space that the same file had allocated as an earlier segment, and the mapping if it still has one. */
    void inherit(PreparedFile earlier) {
        skipTo(earlier.filled);
        folios = earlier.folios;
        mapping.set(earlier.mapping.getAndSet(null));
    }

    Folios folios() {
        return folios;
    }

    boolean isMapped() {
        return mapping.get() != null;
    }

    FileMapping mapping() {
        FileMapping present = mapping.get();
        if (present == null) {
            throw new IllegalStateException(path + " is not mapped");
        }
        return present;
    }

    /** Releases the mapping, if there is one. Any thread, once the loop has left the file. */
    void unmap() {
        FileMapping present = mapping.getAndSet(null);
        if (present != null) {
            present.release();
        }
    }

    /** Up to here the mapping's page faults were taken. Any thread. */
    long populated() {
        return populated;
    }

    /** Takes the page faults of the mapping up to there, which is allocated. One thread. */
    void populateTo(long end) {
        FileMapping present = mapping.get();
        if (present != null && end > populated) {
            present.populate(populated & -SLICE, end);
        }
        populated = Math.max(populated, end);
    }

    /**
     * A sync of the records up to there begins. It would write-protect each mapped page by itself, with an interrupt of the other processors
     * for each. Detaching the pages first takes one interrupt for all. The thread that syncs.
     */
    void beforeSync(long end) {
        FileMapping present = mapping.get();
        if (present != null && end - syncedTo >= DETACH_FROM) {
            present.detach(syncedTo & -SLICE, (end | SLICE - 1) + 1);
        }
        syncedTo = end;
    }

    /** For the thread that syncs, and after the last sync for the thread that closes the file. */
    WriteLoad load() {
        return load;
    }

    /** Hands out space that is not allocated yet: the records' own writes do that. Any thread; waits for a slice that is being filled. */
    void skipTo(long end) {
        filling.lock();
        try {
            filled = Math.max(filled, end);
        } finally {
            filling.unlock();
        }
    }

    /** The same without waiting. Returns false when a slice is being filled, which zeros would fall on. */
    boolean trySkipTo(long end) {
        if (!filling.tryLock()) {
            return false;
        }
        try {
            filled = Math.max(filled, end);
            return true;
        } finally {
            filling.unlock();
        }
    }

    /**
     * Allocates up to {@code end}, or notes a failure; see {@link #fillSlice(long, int)}. Does nothing while another thread fills a slice.
     *
     * @return the failure of this attempt; null for none
     */
    @Nullable
    IOException tryFillTo(long end, long limit, int folio) {
        if (!filling.tryLock()) {
            return null;
        }
        try {
            boolean hasRoom = true;
            while (hasRoom && filled < Math.min(end, limit)) {
                hasRoom = fillNext(limit, folio);
            }
            return hasRoom ? null : failure;
        } finally {
            filling.unlock();
        }
    }

    /** Everything below is allocated, or may be written without that. Any thread. */
    long filled() {
        return filled;
    }

    /** Why no more could be allocated; null when it could or was not tried. Any thread. */
    @Nullable
    IOException failure() {
        return failure;
    }

    /** Allocates one more slice in one piece. */
    boolean fillSlice(long limit) {
        return fillSlice(limit, SLICE);
    }

    /**
     * Allocates one more slice, at most up to {@code limit}. Any thread, one after the other: the loop may begin a file that the
     * helper is at, and zeros must fall on nothing that was handed out.
     *
     * @param folio bytes of each write, a power of two: the page cache makes its folios as large as the write that creates them. A slice is at
     *     least one folio
     */
    boolean fillSlice(long limit, int folio) {
        filling.lock();
        try {
            return fillNext(limit, folio);
        } finally {
            filling.unlock();
        }
    }

    private boolean fillNext(long limit, int folio) {
        if (!allocates) {
            filled = Math.max(filled, limit);
            return true;
        }
        long to = Math.min(limit, (filled | Math.max(SLICE, folio) - 1) + 1);
        folios.onCreated(filled, folio);
        try {
            for (long at = filled; at < to; filled = at) {
                at += channel.write(zeros.clear().limit((int) (Math.min(to, (at | folio - 1) + 1) - at)), at);
            }
            failure = null;
            return true;
        } catch (IOException cause) {
            failure = cause;
            return false;
        }
    }

    /** The mapping holds whole records up to there, and the writer stores nothing before it but Chronicle's header. Loop thread. */
    void onMappedTo(int end) {
        if (end >= SLICE && !hasLeftHead) {
            hasLeftHead = true;
        }
    }

    /**
     * Returns once the records are durable. Any thread, one after the other: the kernel tells an error to one of those who sync this channel,
     * and the next must not succeed before that one has passed it on.
     *
     * <p>The appender changes Chronicle's header with every record, and recovery does not read it. A sync that leaves it out saves a write, a page
     * fault and an interrupt of the other processors.
     */
    void forceRecords(Syncs syncs) throws IOException {
        synchronized (syncing) {
            if (body != null) {
                syncs.records(path, channel, body);
                return;
            }
            boolean coversHead = hasLeftHead;
            syncs.records(path, channel);
            if (coversHead) {
                mapBody();
            }
        }
    }

    @SuppressWarnings("MustBeClosedChecker") // The arena is closed with this file.
    private void mapBody() throws IOException {
        bodyArena = bodyArena == null ? Arena.ofShared() : bodyArena;
        body = channel.map(FileChannel.MapMode.READ_WRITE, SLICE, Math.max(0, channel.size() - SLICE), bodyArena);
    }

    /** The same for the space that was allocated. */
    void forceSpace(Syncs syncs) throws IOException {
        synchronized (syncing) {
            syncs.space(path, channel);
        }
    }

    /** Cuts off what was allocated but not used, and closes; a sync that is under way ends first, for it may bring an error. */
    void close(long usedLength) throws IOException {
        synchronized (syncing) {
            try (channel) {
                if (bodyArena != null) {
                    body = null;
                    bodyArena.close();
                    bodyArena = null;
                }
                if (usedLength >= 0 && channel.isOpen()) {
                    channel.truncate(usedLength);
                }
            }
        }
    }
}
