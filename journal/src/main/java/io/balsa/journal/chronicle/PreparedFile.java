package io.balsa.journal.chronicle;

import io.balsa.journal.WriteMode;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;

/**
 * A cycle file whose space may be really allocated ahead of the records, by writing zeros. A store into a mapped page that the
 * file system cannot back would end in SIGBUS; a write that cannot be backed ends in an exception. Zeros written before also
 * make a later sync cheap: it has no allocation to commit.
 */
final class PreparedFile {
    /** Bytes written at a time. */
    static final int SLICE = 64 * 1024;

    private static final ByteBuffer ZEROS = ByteBuffer.allocateDirect(SLICE);

    private final long segment;
    private final Path path;
    private final FileChannel channel;
    private final boolean allocates;
    private final boolean isReused;
    private final ByteBuffer zeros = ZEROS.duplicate();
    private final ReentrantLock filling = new ReentrantLock();
    private final Object syncing = new Object();
    private volatile long filled;
    private volatile @Nullable IOException failure;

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
        Files.createFile(path);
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
     * Gives a file that was written before another name, and zeros at its beginning, so that it holds no record. Its space is allocated.
     *
     * @param mode with {@code mapped} zeros are written ahead all the same: Chronicle Queue takes other bytes for the header of its next record
     */
    static PreparedFile reuse(Path used, long segment, Path path, long fileLength, WriteMode mode) throws IOException {
        RandomAccessFile file = new RandomAccessFile(used.toFile(), "rw");
        boolean isMoved = false;
        try {
            if (file.length() != fileLength) {
                file.setLength(fileLength);
            }
            Files.move(used, path, StandardCopyOption.ATOMIC_MOVE);
            isMoved = true;
            ByteBuffer zeros = ZEROS.duplicate();
            while (zeros.hasRemaining()) {
                file.getChannel().write(zeros, zeros.position());
            }
            return new PreparedFile(segment, path, file.getChannel(), mode == WriteMode.MAPPED, true);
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

    /** Everything below is allocated, or may be written without that. Any thread. */
    long filled() {
        return filled;
    }

    /** Why no more could be allocated; null when it could or was not tried. Any thread. */
    @Nullable
    IOException failure() {
        return failure;
    }

    /**
     * Allocates one more slice, at most up to {@code limit}. Any thread, one after the other: the loop may begin a file that the
     * helper is at, and zeros must fall on nothing that was handed out.
     */
    boolean fillSlice(long limit) {
        filling.lock();
        try {
            return fillNext(limit);
        } finally {
            filling.unlock();
        }
    }

    private boolean fillNext(long limit) {
        if (!allocates) {
            filled = Math.max(filled, limit);
            return true;
        }
        long from = filled;
        int length = (int) Math.min(SLICE, limit - from);
        if (length <= 0) {
            return true;
        }
        try {
            zeros.clear().limit(length);
            while (zeros.hasRemaining()) {
                channel.write(zeros, from + zeros.position());
            }
            failure = null;
            filled = from + length;
            return true;
        } catch (IOException cause) {
            failure = cause;
            return false;
        }
    }

    /**
     * Returns once the records are durable. Any thread, one after the other: the kernel tells an error to one of those who sync this channel,
     * and the next must not succeed before that one has passed it on.
     */
    void forceRecords(Syncs syncs) throws IOException {
        synchronized (syncing) {
            syncs.records(path, channel);
        }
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
                if (usedLength >= 0 && channel.isOpen()) {
                    channel.truncate(usedLength);
                }
            }
        }
    }
}
