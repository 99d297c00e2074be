package io.balsa.journal.snapshot;

import io.balsa.journal.disk.DiskScheduler;
import io.balsa.spi.DiskWork;
import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/**
 * A file that grows at its end. It is synced in pieces that the {@link DiskScheduler} decides, because one large sync at the end would hold up
 * those of the journal on the same disk. After a failure nothing more is written. One thread; any may close it.
 */
final class GrowingFile implements Closeable {
    /** Most that a power cut takes from a snapshot that is being received. */
    static final long SYNCED_EACH = DiskScheduler.MAX_WRITE_BYTES;
    /** What a snapshot leaves on the disk for a log that has no reserve. Also more than is written between two looks. */
    static final long LEFT_FREE = 64 << 20;

    private final Folder folder;
    private final FileOperations disk;
    private final DiskScheduler scheduler;
    private final DiskWork kind;
    private final Path path;
    private final FileChannel channel;
    private long length;
    private long synced;
    private @Nullable IOException failure;
    private boolean hasFailedSync;
    private boolean isUrgent;
    private long waitedNs;

    /** @param length that stays; the file is cut where it is longer */
    GrowingFile(Folder folder, String name, long length, DiskWork kind) throws IOException {
        this.folder = folder;
        this.disk = folder.disk();
        this.scheduler = disk.scheduler();
        this.kind = kind;
        this.path = folder.file(name);
        this.length = length;
        this.synced = length;
        try {
            this.channel = folder.allocate(() -> openAt(length));
        } catch (IOException cause) {
            throw Failures.writing(path, cause);
        }
    }

    private FileChannel openAt(long kept) throws IOException {
        FileChannel opened = null;
        try {
            opened = disk.open(path);
            disk.truncate(opened, kept);
            if (opened.size() != kept) {
                throw new IOException("it was deleted or truncated meanwhile");
            }
            return opened;
        } catch (IOException cause) {
            if (opened != null) {
                opened.close();
            }
            throw cause;
        }
    }

    Path path() {
        return path;
    }

    long length() {
        return length;
    }

    boolean isOpen() {
        return channel.isOpen();
    }

    /** Whether a sync failed: then pages that read well may be lost, and no later sync tells. */
    boolean hasFailedSync() {
        return hasFailedSync;
    }

    void write(ByteBuffer bytes) throws IOException {
        requireNoFailure();
        int count = bytes.remaining();
        try {
            writeAll(bytes);
        } catch (IOException cause) {
            throw fail(cause);
        }
        length += count;
        scheduler.onSnapshotWritten(count);
        if (isUrgent ? length - synced >= SYNCED_EACH : scheduler.isWritePiece(length - synced)) {
            sync(!isUrgent);
            requireRoom();
        }
    }

    private void writeAll(ByteBuffer bytes) throws IOException {
        int from = bytes.position();
        folder.allocate(() -> {
            disk.write(channel, bytes, length + bytes.position() - from);
            return bytes;
        });
    }

    private void requireRoom() throws IOException {
        folder.makeRoom(LEFT_FREE);
        long free = disk.freeBytes(path);
        if (free < LEFT_FREE && !folder.journal().survivesFullDisk()) {
            failure = new IOException("the snapshot " + path + " was aborted, because " + (free >> 20)
                    + " MiB are free on its disk, which the log needs; make room there");
            requireNoFailure();
        }
    }

    /** From now on it is written at full speed. */
    void hurry() {
        isUrgent = true;
    }

    /** The time spent in syncs, and in waiting for their turns. */
    long waitedNs() {
        return waitedNs;
    }

    /** Opens the file to verify what was written. */
    SnapshotInUse readBack() throws IOException {
        return new SnapshotInUse(path, () -> {}).scheduledAs(DiskWork.SNAPSHOT_VERIFY, scheduler);
    }

    /** Syncs the last piece. It waits for no turn, so that the small snapshots of a host's groups can share the disk's flushes. */
    void sync() throws IOException {
        sync(false);
    }

    private void sync(boolean awaitsTurn) throws IOException {
        requireNoFailure();
        long beganNs = System.nanoTime();
        try {
            if (awaitsTurn) {
                scheduler.run(kind, () -> disk.sync(channel));
            } else {
                scheduler.runNow(kind, () -> disk.sync(channel));
            }
        } catch (IOException cause) {
            hasFailedSync = channel.isOpen();
            throw fail(cause);
        }
        synced = length;
        waitedNs += System.nanoTime() - beganNs;
    }

    private IOException fail(IOException cause) {
        failure = Failures.writing(path, cause);
        return failure;
    }

    private void requireNoFailure() throws IOException {
        if (failure != null) {
            throw new IOException(failure.getMessage(), failure);
        }
    }

    @Override
    public void close() throws IOException {
        folder.journal().onWritingEnded();
        channel.close();
    }
}
