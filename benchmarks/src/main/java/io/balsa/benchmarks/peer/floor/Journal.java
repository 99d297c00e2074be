package io.balsa.benchmarks.peer.floor;

import java.io.IOException;
import java.lang.foreign.Arena;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.concurrent.locks.LockSupport;
import org.agrona.concurrent.UnsafeBuffer;
import org.jspecify.annotations.Nullable;

/** One preallocated file that is overwritten in a circle. The node's thread writes it; with {@code fsync} another thread syncs it. */
final class Journal implements AutoCloseable {
    /** Far more than a processor's caches hold. */
    static final int FILE_LENGTH = 128 << 20;

    private static final int ZEROS_LENGTH = 1 << 20;

    /** A sync writes whole folios of the page cache, and a folio is as long as the write that made it. */
    private static final int ZEROS_LENGTH_WITH_FSYNC = 16 << 10;

    private static final int PAGE_LENGTH = 4096;

    private final FileChannel file;
    private final Arena arena = Arena.ofShared();
    private final @Nullable UnsafeBuffer mapping;
    private final @Nullable Thread syncer;
    private int fileOffset;
    private volatile long written;
    private volatile long synced;
    private volatile boolean closed;
    private volatile @Nullable IOException syncFailure;

    Journal(Path path, boolean isMapped, boolean fsync) throws IOException {
        Files.createDirectories(path.getParent());
        file = FileChannel.open(path, StandardOpenOption.CREATE_NEW, StandardOpenOption.READ, StandardOpenOption.WRITE);
        try {
            fillWithZeros(fsync ? ZEROS_LENGTH_WITH_FSYNC : ZEROS_LENGTH);
            mapping = isMapped ? map() : null;
        } catch (IOException e) {
            file.close();
            throw e;
        }
        syncer = fsync ? Thread.ofPlatform().daemon().name("floor-sync").start(this::syncUntilClosed) : null;
        touchPages();
    }

    private void fillWithZeros(int pieceLength) throws IOException {
        ByteBuffer zeros = ByteBuffer.allocateDirect(pieceLength);
        for (long offset = 0; offset < FILE_LENGTH; ) {
            offset += file.write(zeros.clear(), offset);
        }
    }

    private UnsafeBuffer map() throws IOException {
        long address =
                file.map(FileChannel.MapMode.READ_WRITE, 0, FILE_LENGTH, arena).address();
        return new UnsafeBuffer(address, FILE_LENGTH);
    }

    /**
     * Takes the page faults of the mapping off the node's thread. The first store into a page faults, and again after each write-back. With
     * {@code fsync} that is every sync, so nothing is gained. Any thread: adding zero atomically changes nothing.
     */
    void touchPages() {
        if (mapping != null && syncer == null) {
            for (int offset = 0; offset < FILE_LENGTH; offset += PAGE_LENGTH) {
                mapping.getAndAddInt(offset, 0);
            }
        }
    }

    void write(ByteBuffer bytes, int offset, int length) throws IOException {
        if (fileOffset + length > FILE_LENGTH) {
            fileOffset = 0;
        }
        if (mapping != null) {
            mapping.putBytes(fileOffset, bytes, offset, length);
        } else {
            bytes.limit(offset + length).position(offset);
            while (bytes.hasRemaining()) {
                file.write(bytes, fileOffset + bytes.position() - offset);
            }
            bytes.clear();
        }
        fileOffset += length;
    }

    /** The log was written up to that position. Requests a sync if one is needed. */
    void onWritten(long position) {
        written = position;
        LockSupport.unpark(syncer);
    }

    /** The position up to which the log is as durable as was asked for. */
    long durable() throws IOException {
        if (syncFailure != null) {
            throw new IOException("the journal could not be synced", syncFailure);
        }
        return syncer == null ? written : synced;
    }

    private void syncUntilClosed() {
        try {
            while (!closed) {
                long position = written;
                if (position > synced) {
                    file.force(false);
                    synced = position;
                } else {
                    LockSupport.park(this);
                }
            }
        } catch (IOException e) {
            syncFailure = e;
        }
    }

    /** Call it only after the writing thread has ended. */
    @Override
    public void close() throws IOException, InterruptedException {
        closed = true;
        if (syncer != null) {
            LockSupport.unpark(syncer);
            syncer.join();
        }
        arena.close();
        file.close();
    }
}
