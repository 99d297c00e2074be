package io.balsa.journal.chronicle;

import static java.lang.foreign.ValueLayout.JAVA_INT;
import static java.lang.foreign.ValueLayout.JAVA_LONG;

import io.balsa.journal.disk.LinuxCalls;
import java.io.RandomAccessFile;
import java.lang.foreign.Arena;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.foreign.MemoryLayout.PathElement;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.StructLayout;
import java.lang.invoke.MethodHandle;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/**
 * Finds the end of a hole in a sparse file: {@code lseek} with SEEK_DATA, on Linux. A node that was killed leaves files that are mostly holes.
 * To read one has the kernel allocate and clear a page of the cache for each 4 KiB. With one file made ahead, recovery reads 5 MiB instead of 162.
 */
final class Holes {
    private static final int SEEK_DATA = 3;
    /** {@code ENXIO}: nothing but a hole follows. */
    private static final int NO_DATA = 6;

    private static final StructLayout STATE = Linker.Option.captureStateLayout();
    private static final @Nullable MethodHandle LSEEK = LinuxCalls.linkIfGranted(
            "lseek",
            FunctionDescriptor.of(JAVA_LONG, JAVA_INT, JAVA_LONG, JAVA_INT),
            Linker.Option.captureCallState("errno"));

    private Holes() {}

    /**
     * Where the hole ends in which {@code offset} lies.
     *
     * @return {@code offset} when it lies in none, or when the system does not tell; the present end of the file when no data follows
     */
    static long endOf(Path file, long offset) {
        if (LSEEK == null) {
            return offset;
        }
        try (RandomAccessFile opened = new RandomAccessFile(file.toFile(), "r");
                Arena arena = Arena.ofConfined()) {
            MemorySegment state = arena.allocate(STATE);
            long data = (long) LSEEK.invokeExact(state, LinuxCalls.descriptorOf(opened), offset, SEEK_DATA);
            boolean isLast =
                    data < 0 && state.get(JAVA_INT, STATE.byteOffset(PathElement.groupElement("errno"))) == NO_DATA;
            return Math.max(offset, isLast ? opened.length() : data);
        } catch (Throwable unknown) {
            // The caller reads the bytes then, and reports what is wrong with the file.
            return offset;
        }
    }
}
