package io.balsa.journal.chronicle;

import static java.lang.foreign.ValueLayout.JAVA_INT;
import static java.lang.foreign.ValueLayout.JAVA_LONG;

import io.balsa.journal.JournalConfig;
import io.balsa.journal.disk.LinuxCalls;
import java.io.RandomAccessFile;
import java.lang.foreign.FunctionDescriptor;
import java.lang.invoke.MethodHandle;
import java.nio.file.Path;
import java.util.concurrent.atomic.AtomicIntegerArray;
import org.jspecify.annotations.Nullable;

/**
 * Which regions of a file the page cache holds in folios of more than a page. A reused file keeps the folios of the load under which it was
 * first written, and each small sync would write a whole one. This affects only speed, never the file's contents. Any thread.
 */
final class Folios {
    static final int PAGE = 4096;
    static final int REGION = 256 * 1024;

    /** 1 for a region with large folios. */
    private final AtomicIntegerArray large = new AtomicIntegerArray(JournalConfig.MAX_SEGMENT_SIZE / REGION);

    /** Writes of {@code folio} bytes have created the pages at that offset. */
    void onCreated(long offset, int folio) {
        if (folio > PAGE && offset / REGION < large.length()) {
            large.set((int) (offset / REGION), 1);
        }
    }

    boolean areLargeAt(long offset) {
        return offset / REGION < large.length() && large.get((int) (offset / REGION)) != 0;
    }

    boolean areMostlyLarge(long length) {
        long bytes = 0;
        for (long at = 0; at < length; at += REGION) {
            bytes += areLargeAt(at) ? REGION : 0;
        }
        return 2 * bytes >= length;
    }

    /**
     * Has Linux evict the region around an offset and read it again, which on this advice it does into single pages. Dirty and mapped pages
     * stay as they are. New zeros would do the same, but at the cost of a write.
     */
    void split(Path file, long offset) {
        large.set((int) (offset / REGION), 0);
        MethodHandle fadvise = Fadvise.HANDLE;
        if (fadvise == null) {
            return;
        }
        long from = offset & -REGION;
        try (RandomAccessFile opened = new RandomAccessFile(file.toFile(), "r")) {
            int descriptor = LinuxCalls.descriptorOf(opened);
            int _ = (int) fadvise.invokeExact(descriptor, from, (long) REGION, Fadvise.DONTNEED);
            // One call reads no more than the device's readahead.
            for (long at = from; at < from + REGION; at += PreparedFile.SLICE) {
                int _ = (int) fadvise.invokeExact(descriptor, at, (long) PreparedFile.SLICE, Fadvise.WILLNEED);
            }
        } catch (Throwable unchanged) {
            // The folios stay large. If something is wrong with the file, the writer reports it.
        }
    }

    /** Has Linux evict a whole file, except for dirty and mapped pages. Returns false if it could not be asked to. */
    static boolean evict(Path file) {
        MethodHandle fadvise = Fadvise.HANDLE;
        if (fadvise == null) {
            return false;
        }
        try (RandomAccessFile opened = new RandomAccessFile(file.toFile(), "r")) {
            return (int) fadvise.invokeExact(LinuxCalls.descriptorOf(opened), 0L, 0L, Fadvise.DONTNEED) == 0;
        } catch (Throwable stays) {
            // It may have been purged meanwhile.
            return false;
        }
    }

    /** A class of its own, so that the call is linked on first use, by a helper. */
    private static final class Fadvise {
        static final int WILLNEED = 3;
        static final int DONTNEED = 4;
        static final @Nullable MethodHandle HANDLE = LinuxCalls.linkIfGranted(
                "posix_fadvise", FunctionDescriptor.of(JAVA_INT, JAVA_INT, JAVA_LONG, JAVA_LONG, JAVA_INT));
    }
}
