package io.balsa.journal.scrub;

import io.balsa.journal.disk.DiskScheduler;
import io.balsa.spi.CarrierSafeLogger;
import io.balsa.spi.DiskWork;
import java.io.Closeable;
import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.OpenOption;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.IntConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Reads a file with O_DIRECT, a window at a time. An ordinary read would verify the page cache instead of the disk, and evict pages that the
 * node needs. Where the file system has no O_DIRECT, it reads through the cache. One thread.
 */
public final class DirectFile implements Closeable {
    private static final System.Logger LOG = new CarrierSafeLogger(DirectFile.class.getName());

    /** Short enough not to delay a sync that queues behind it. */
    static final int READ_BYTES = 256 * 1024;

    private static final @Nullable OpenOption DIRECT = directOption();
    private static final AtomicBoolean HAS_LOGGED_FALLBACK = new AtomicBoolean();

    private final FileChannel channel;
    private final int alignment;
    private final long size;
    private final IntConsumer pace;
    private final DiskScheduler scheduler;
    private Arena arena = Arena.ofConfined();
    private MemorySegment window = arena.allocate(0);
    private long start;
    private int held;

    private DirectFile(FileChannel channel, int alignment, IntConsumer pace, DiskScheduler scheduler)
            throws IOException {
        this.channel = channel;
        this.alignment = alignment;
        this.pace = pace;
        this.scheduler = scheduler;
        try {
            size = channel.size();
        } catch (IOException failure) {
            close();
            throw failure;
        }
    }

    /** @param pace is given the length of each read before it is made */
    public static DirectFile open(Path file, IntConsumer pace, DiskScheduler scheduler) throws IOException {
        return open(file, DIRECT, pace, scheduler);
    }

    static DirectFile open(Path file, @Nullable OpenOption direct, IntConsumer pace, DiskScheduler scheduler)
            throws IOException {
        Exception refusal = null;
        if (direct != null) {
            try {
                int blockSize = Math.toIntExact(Files.getFileStore(file).getBlockSize());
                return new DirectFile(
                        FileChannel.open(file, StandardOpenOption.READ, direct), blockSize, pace, scheduler);
            } catch (IOException | UnsupportedOperationException failure) {
                // If the cause is not O_DIRECT, the next attempt fails too.
                refusal = failure;
            }
        }
        DirectFile cached =
                new DirectFile(FileChannel.open(file, StandardOpenOption.READ), Long.BYTES, pace, scheduler);
        if (HAS_LOGGED_FALLBACK.compareAndSet(false, true)) {
            LOG.log(
                    System.Logger.Level.INFO,
                    "{0} cannot be opened with O_DIRECT ({1}). Scrubbing reads through the page cache, and finds"
                            + " damage on the disk only in pages that are not cached",
                    file,
                    refusal == null ? "this JVM does not support it" : refusal.getMessage());
        }
        return cached;
    }

    /** By reflection, because javac warns of the class and the warning cannot be suppressed. */
    private static @Nullable OpenOption directOption() {
        try {
            return (OpenOption) Class.forName("com.sun.nio.file.ExtendedOpenOption")
                    .getField("DIRECT")
                    .get(null);
        } catch (ReflectiveOperationException missing) {
            return null;
        }
    }

    /** The length of the file when it was opened. */
    public long size() {
        return size;
    }

    /**
     * Reads a range of the file.
     *
     * @return its bytes, fewer only where the file ends; valid until the next call
     */
    public ByteBuffer read(long position, int length) throws IOException {
        long end = Math.min(position + length, size);
        if (position < end && (position < start || end > start + held)) {
            fill(position, end);
        }
        long available = Math.min(end, start + held) - position;
        return available <= 0
                ? ByteBuffer.allocate(0)
                : window.asSlice(position - start, available).asByteBuffer();
    }

    /** Keeps what the window holds of the range, so that a sequential reader gets each byte from the disk once. */
    private void fill(long from, long to) throws IOException {
        long first = from - from % alignment;
        int kept = first >= start && first < start + held ? (int) (start + held - first) : 0;
        kept -= kept % alignment;
        int length = Math.toIntExact(alignUp(Math.min(size, Math.max(to, first + READ_BYTES)) - first));
        keep(first, kept, length);
        int most = (int) alignUp(READ_BYTES);
        while (held < length) {
            int wanted = Math.min(most, length - held);
            pace.accept(wanted);
            ByteBuffer into = window.asSlice(held, wanted).asByteBuffer();
            scheduler.run(DiskWork.SCRUB, () -> channel.read(into, start + held));
            int read = into.position();
            held += read;
            if (read == 0 || read % alignment != 0 || start + held >= size) {
                return;
            }
        }
    }

    /** Moves the kept bytes to the beginning of a window of at least that length. */
    @SuppressWarnings("MustBeClosedChecker") // The arena is closed with this file.
    private void keep(long first, int kept, int length) {
        MemorySegment before = window;
        Arena owner = arena;
        if (length > window.byteSize()) {
            Arena larger = Arena.ofConfined();
            window = larger.allocate(length, Integer.lowestOneBit(alignment));
            arena = larger;
        }
        if (kept > 0) {
            MemorySegment.copy(before, first - start, window, 0, kept);
        }
        if (owner != arena) {
            owner.close();
        }
        start = first;
        held = kept;
    }

    private long alignUp(long length) {
        return Math.ceilDiv(length, alignment) * alignment;
    }

    @Override
    public void close() throws IOException {
        arena.close();
        channel.close();
    }
}
