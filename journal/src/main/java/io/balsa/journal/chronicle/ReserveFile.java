package io.balsa.journal.chronicle;

import static java.lang.foreign.ValueLayout.JAVA_INT;
import static java.lang.foreign.ValueLayout.JAVA_LONG;

import io.balsa.internal.security.PrivateFiles;
import io.balsa.journal.disk.LinuxCalls;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.lang.foreign.FunctionDescriptor;
import java.lang.invoke.MethodHandle;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;

/**
 * A file that only occupies disk space, and is shortened to give that space to other files. It is open only during an operation, so deleting
 * it frees the space. It uses no channel, because an interrupt would close one. Any thread.
 */
final class ReserveFile {
    private static final int PAGE = 4096;

    /** The file grows by at most this much while the lock is held, because the event loop may need the lock. */
    private static final int STEP = 4 << 20;

    private final Path path;
    private final ReentrantLock lock = new ReentrantLock();
    private volatile long bytes;

    ReserveFile(Path path) {
        this.path = path;
        refresh();
    }

    /** The length, as of the last operation. */
    long bytes() {
        return bytes;
    }

    /** Reads the length again, in case the file was deleted. */
    void refresh() {
        lock.lock();
        try {
            bytes = path.toFile().length();
        } finally {
            lock.unlock();
        }
    }

    /**
     * Frees at least {@code wanted} bytes, or as many as it holds above {@code floor}.
     *
     * @return whether it freed any
     */
    boolean release(long wanted, long floor) {
        lock.lock();
        try {
            refresh();
            long length = Math.max(floor, (bytes - wanted) & -PAGE);
            if (length >= bytes) {
                return false;
            }
            try (RandomAccessFile file = open()) {
                file.setLength(length);
            }
            bytes = length;
            return true;
        } catch (IOException unusable) {
            // The caller reports the failure for which it wanted the space.
            return false;
        } finally {
            lock.unlock();
        }
    }

    /** Grows by one step towards {@code length}. */
    void growTowards(long length) throws IOException {
        MethodHandle fallocate = Fallocate.HANDLE;
        lock.lock();
        try (RandomAccessFile file = open()) {
            long from = file.length();
            long count = Math.min(STEP, length - from);
            if (count > 0 && (fallocate == null || !allocate(fallocate, file, from, count))) {
                writeZeros(file, from, count);
            }
        } finally {
            refresh();
            lock.unlock();
        }
    }

    private RandomAccessFile open() throws IOException {
        if (Files.notExists(path)) {
            PrivateFiles.createFile(path);
        }
        return new RandomAccessFile(path.toFile(), "rw");
    }

    private static boolean allocate(MethodHandle fallocate, RandomAccessFile file, long from, long count) {
        try {
            return (int) fallocate.invokeExact(LinuxCalls.descriptorOf(file), 0, from, count) == 0;
        } catch (Throwable unsupported) {
            return false;
        }
    }

    /** Also follows a failed {@code fallocate}, and then throws with the system's reason. */
    private static void writeZeros(RandomAccessFile file, long from, long count) throws IOException {
        byte[] zeros = new byte[PreparedFile.SLICE];
        file.seek(from);
        for (long left = count; left > 0; left -= zeros.length) {
            file.write(zeros, 0, (int) Math.min(left, zeros.length));
        }
    }

    /** Allocates blocks without writing them, on Linux. Linked on first use, because that takes tens of milliseconds. */
    private static final class Fallocate {
        static final @Nullable MethodHandle HANDLE = LinuxCalls.linkIfGranted(
                "fallocate", FunctionDescriptor.of(JAVA_INT, JAVA_INT, JAVA_INT, JAVA_LONG, JAVA_LONG));
    }
}
