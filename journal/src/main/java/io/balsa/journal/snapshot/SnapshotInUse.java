package io.balsa.journal.snapshot;

import io.balsa.journal.disk.DiskScheduler;
import io.balsa.spi.DiskWork;
import io.balsa.spi.SnapshotHead;
import io.balsa.spi.SnapshotStore;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Arrays;
import java.util.concurrent.atomic.AtomicBoolean;

/** An open file of a snapshot, to be sent as it is or read block by block. It stays on the disk until this is closed. */
final class SnapshotInUse implements SnapshotStore.Sending {
    private final Path file;
    private final FileChannel channel;
    private final long start;
    private final long maxLength;
    private final long length;
    private final Runnable onClose;
    private final AtomicBoolean isClosed = new AtomicBoolean();
    private DiskWork kind = DiskWork.SNAPSHOT_VERIFY;
    /** A replica waits for a snapshot that it restores, so reads are not scheduled unless that is asked for. */
    private DiskScheduler scheduler = DiskScheduler.NONE;

    SnapshotInUse(Path file, Runnable onClose) throws IOException {
        this(file, 0, Long.MAX_VALUE, onClose);
    }

    /** A snapshot that lies within a backup. */
    SnapshotInUse(Path file, long start, long length) throws IOException {
        this(file, start, length, () -> {});
    }

    private SnapshotInUse(Path file, long start, long maxLength, Runnable onClose) throws IOException {
        this.start = start;
        this.maxLength = maxLength;
        this.file = file;
        this.onClose = onClose;
        try {
            channel = FileChannel.open(file, StandardOpenOption.READ);
            length = Math.min(maxLength, channel.size() - start);
        } catch (IOException cause) {
            throw Failures.reading(file, 0, cause);
        }
    }

    /** Makes its reads background work. Before the first. */
    SnapshotInUse scheduledAs(DiskWork work, DiskScheduler by) {
        kind = work;
        scheduler = by;
        return this;
    }

    /** Reads the preamble and the head, which must say the same as another in every field. */
    BlockReader blocksAfter(SnapshotHead expected) throws IOException {
        return afterHead(blocks(), file, expected);
    }

    /** As {@link #blocksAfter}, with a reader that has read the preamble. */
    static BlockReader afterHead(BlockReader blocks, Path file, SnapshotHead expected) throws IOException {
        if (!areEqual(blocks.head(), expected)) {
            throw new DamagedSnapshot(file, SnapshotFormat.PREAMBLE_LENGTH, "its header belongs to another snapshot");
        }
        return blocks;
    }

    /** Reads the preamble. */
    BlockReader blocks() throws IOException {
        return new BlockReader(file, new Source(), start, maxLength);
    }

    private int readAt(ByteBuffer into, long position) throws IOException {
        int before = into.position();
        scheduler.read(kind, () -> channel.read(into, position));
        return into.position() == before ? -1 : into.position() - before;
    }

    private final class Source implements BlockReader.Source {
        @Override
        public int read(ByteBuffer into, long position) throws IOException {
            return readAt(into, position);
        }

        @Override
        public long size() throws IOException {
            return channel.size();
        }
    }

    @Override
    public long length() {
        return length;
    }

    @Override
    public int read(long position, byte[] buffer, int offset, int count) throws IOException {
        int wanted = Math.clamp(length - position, 0, count);
        ByteBuffer bytes = ByteBuffer.wrap(buffer, offset, wanted);
        try {
            while (bytes.hasRemaining()) {
                if (readAt(bytes, start + position + bytes.position() - offset) < 0) {
                    throw new DamagedSnapshot(file, position, "it was truncated while it was read");
                }
            }
        } catch (DamagedSnapshot cut) {
            throw cut;
        } catch (IOException cause) {
            throw Failures.reading(file, position, cause);
        }
        return wanted;
    }

    @Override
    public void close() throws IOException {
        if (isClosed.compareAndSet(false, true)) {
            try (channel) {
                onClose.run();
            }
        }
    }

    /** Whether two heads say the same in every field. */
    private static boolean areEqual(SnapshotHead one, SnapshotHead other) {
        return one.isSame(other)
                && one.clusterTimeMs() == other.clusterTimeMs()
                && one.configurationIndex() == other.configurationIndex()
                && Arrays.equals(one.configuration(), other.configuration());
    }
}
