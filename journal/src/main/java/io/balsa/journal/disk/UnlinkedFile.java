package io.balsa.journal.disk;

import static java.lang.foreign.ValueLayout.JAVA_INT;

import java.io.IOException;
import java.io.RandomAccessFile;
import java.lang.foreign.Arena;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.foreign.MemoryLayout.PathElement;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.StructLayout;
import java.lang.invoke.MethodHandle;
import java.nio.file.Files;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/**
 * A deleted file whose blocks stay allocated while this descriptor is open. The kernel frees them if the process dies, and the file system does
 * after a power cut. It is truncated only under a write lease, which Linux grants only if nothing else has the file open or mapped, in any
 * process. It uses no channel, because an interrupt would close one. Any thread.
 */
final class UnlinkedFile {
    private static final int F_SETSIG = 10;
    private static final int F_SETLEASE = 1024;
    private static final int F_WRLCK = 1;
    private static final int F_UNLCK = 2;
    private static final int EAGAIN = 11;

    /** Ignored by default. An attempt to open a leased file sends its holder a signal, and the usual SIGIO would end the process. */
    private static final int SIGURG = 23;

    private static final StructLayout STATE = Linker.Option.captureStateLayout();
    private static final @Nullable MethodHandle FCNTL = LinuxCalls.linkIfGranted(
            "fcntl",
            FunctionDescriptor.of(JAVA_INT, JAVA_INT, JAVA_INT, JAVA_INT),
            Linker.Option.firstVariadicArg(2),
            Linker.Option.captureCallState("errno"));

    private final RandomAccessFile file;
    private final int descriptor;
    private final long openedNs = System.nanoTime();
    private volatile long length;
    /** Whether it was found without another link, descriptor or mapping. It has no name by which to get one. */
    private volatile boolean isUnused;

    private UnlinkedFile(RandomAccessFile file) throws IOException, ReflectiveOperationException {
        this.file = file;
        this.descriptor = LinuxCalls.descriptorOf(file);
        this.length = file.length();
    }

    /** Opens a file that the caller is about to delete. Null if that is not possible, as without native access or write permission. */
    static @Nullable UnlinkedFile open(Path path) throws IOException {
        if (FCNTL == null) {
            return null;
        }
        RandomAccessFile file = null;
        try {
            file = new RandomAccessFile(path.toFile(), "rw");
            return new UnlinkedFile(file);
        } catch (IOException | ReflectiveOperationException | RuntimeException unsupported) {
            if (file != null) {
                file.close();
            }
            return null;
        }
    }

    /** 0 once it is closed. */
    long length() {
        return length;
    }

    /** What closing it would free, as of the last {@link #checkUse}. Does not block. */
    long reclaimableBytes() {
        return isUnused ? length : 0;
    }

    /** Finds out whether anything else still holds its blocks. After its name is gone. */
    synchronized void checkUse() {
        try {
            if (!isUnused && length > 0 && !hasName() && lease() == 0) {
                isUnused = true;
                if (fcntl(F_SETLEASE, F_UNLCK) != 0) {
                    close();
                }
            }
        } catch (IOException unknown) {
            // It counts as used, and its next step reports the failure.
        }
    }

    long ageNs() {
        return System.nanoTime() - openedNs;
    }

    /**
     * Frees up to {@code step} bytes at the end, and closes the file after the last. One that must never be truncated is closed at once.
     * Does nothing while something else has it open or mapped.
     */
    synchronized void shrink(long step) throws IOException {
        if (length == 0) {
            return;
        }
        int error = hasName() ? -1 : lease();
        if (error == EAGAIN) {
            return;
        }
        if (error == 0) {
            long rest = (length - 1) / step * step;
            file.setLength(rest);
            length = rest;
            error = fcntl(F_SETLEASE, F_UNLCK);
        }
        if (error != 0 || length == 0) {
            close();
        }
    }

    /** Whether a hard link remains. A file without one can never get one again. */
    private boolean hasName() throws IOException {
        return (int) Files.getAttribute(Path.of("/proc/self/fd/" + descriptor), "unix:nlink") != 0;
    }

    /** The end of each lease resets the signal. */
    private int lease() {
        int error = fcntl(F_SETSIG, SIGURG);
        return error == 0 ? fcntl(F_SETLEASE, F_WRLCK) : -1;
    }

    /** @return 0, or {@code errno} */
    private int fcntl(int command, int argument) {
        if (FCNTL == null) {
            return -1;
        }
        try (Arena arena = Arena.ofConfined()) {
            MemorySegment state = arena.allocate(STATE);
            int result = (int) FCNTL.invokeExact(state, descriptor, command, argument);
            return result == 0 ? 0 : state.get(JAVA_INT, STATE.byteOffset(PathElement.groupElement("errno")));
        } catch (Throwable notCalled) {
            return -1;
        }
    }

    /** Frees all remaining blocks, unless something else uses the file. Idempotent. */
    synchronized void close() {
        try {
            file.close();
        } catch (IOException ignored) {
            // The descriptor is released in any case, and the content is not needed.
        }
        length = 0;
    }
}
