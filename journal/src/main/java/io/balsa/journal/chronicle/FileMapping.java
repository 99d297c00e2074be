package io.balsa.journal.chronicle;

import static java.lang.foreign.ValueLayout.JAVA_INT;
import static java.lang.foreign.ValueLayout.JAVA_LONG;

import io.balsa.journal.disk.LinuxCalls;
import java.io.IOException;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.MemorySegment;
import java.lang.invoke.MethodHandle;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import net.openhft.chronicle.bytes.MappedBytesStore;
import net.openhft.chronicle.bytes.MappedFile;
import net.openhft.chronicle.bytes.SyncMode;
import net.openhft.chronicle.core.io.ReferenceOwner;
import org.jspecify.annotations.Nullable;

/**
 * Chronicle's mapping of one cycle file. A helper makes it before the appender needs it, and it can outlast the cycle: a file that is written
 * again through the same mapping takes no page faults.
 */
final class FileMapping {
    private final MappedFile file;
    private final MappedBytesStore store;
    private final ByteBuffer bytes;
    private final long address;
    private boolean isReleased;

    @SuppressWarnings("restricted") // native access is granted in jvm.args
    private FileMapping(MappedFile file, MappedBytesStore store) {
        this.file = file;
        this.store = store;
        this.address = store.addressForRead(0);
        this.bytes =
                MemorySegment.ofAddress(address).reinterpret(store.capacity()).asByteBuffer();
    }

    /** Maps a whole file as one of Chronicle's chunks, with the overlap that a queue of that block size uses. */
    static FileMapping of(Path path, long blockSize) throws IOException {
        MappedFile file = MappedFile.of(path.toFile(), blockSize, blockSize / 4, false);
        try {
            file.syncMode(SyncMode.NONE);
            MappedBytesStore store = file.acquireByteStore(ReferenceOwner.INIT, 0);
            store.singleThreadedCheckDisabled(true);
            // The one chunk is mapped, so a file that waits in the pool need not hold a descriptor.
            file.raf().close();
            return new FileMapping(file, store);
        } catch (IOException | RuntimeException failure) {
            file.release(ReferenceOwner.INIT);
            throw failure;
        }
    }

    MappedFile file() {
        return file;
    }

    /** The mapped bytes; a byte buffer, so that checksums are computed in place. Invalid after {@link #release}. */
    ByteBuffer bytes() {
        return bytes;
    }

    /** Takes the page faults of a range now, where the system can. It changes no byte. {@code from} is a multiple of the page size. */
    synchronized void populate(long from, long to) {
        if (!isReleased) {
            Madvise.call(address + from, to - from, Madvise.POPULATE_WRITE);
        }
    }

    /**
     * Removes a range from the page tables, where the system can. The bytes stay in the page cache, dirty if they were, and the next access
     * faults them in again. {@code from} is a multiple of the page size.
     */
    synchronized void detach(long from, long to) {
        if (!isReleased && from < to) {
            Madvise.call(address + from, Math.min(to, bytes.capacity()) - from, Madvise.DONTNEED);
        }
    }

    /** The file is unmapped once the appender has left it too. Idempotent. */
    synchronized void release() {
        if (!isReleased) {
            isReleased = true;
            store.release(ReferenceOwner.INIT);
            file.release(ReferenceOwner.INIT);
        }
    }

    /** A class of its own, so that the call is linked on first use, by a helper. */
    private static final class Madvise {
        /** {@code MADV_POPULATE_WRITE}, since Linux 5.14. */
        static final int POPULATE_WRITE = 23;

        static final int DONTNEED = 4;

        private static final @Nullable MethodHandle CALL =
                LinuxCalls.link("madvise", FunctionDescriptor.of(JAVA_INT, JAVA_LONG, JAVA_LONG, JAVA_INT));

        /** A failure costs only speed. If something is wrong with a page, the writer reports it. */
        static void call(long address, long length, int advice) {
            try {
                if (CALL != null) {
                    int _ = (int) CALL.invokeExact(address, length, advice);
                }
            } catch (Throwable impossible) {
                throw new IllegalStateException("madvise could not be called", impossible);
            }
        }
    }
}
