package io.balsa.transport.aeron;

import java.io.File;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.Executor;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import java.util.function.ToLongFunction;

/**
 * Reserves room for the files of a media driver. That takes 10 to 100 ms for the 12 MiB of a link on a virtual machine, and all clients would
 * wait if the loop did it. So another thread does it while the file is in use already, where the file system has plenty of room. Where room is
 * scarce, the caller waits, and learns whether there is any.
 */
final class Reservations {
    /** Somebody would have to take so much within the tenths of a second that a reservation lasts. */
    static final long PLENTY_BYTES = 1L << 30;

    private static final int PLENTY_TIMES = 64;

    /** The thread rests after each step, so that it leaves its processor to the loop where they share one. */
    private static final long STEP_BYTES = 256 * 1024;

    private static final long REST_NS = 2_000_000;
    private static final int MOST_TRIES = 100;

    /** The two directions of a link are made within that time, and share the thread. */
    private static final long LINGER_MS = 200;

    private final Executor thread;
    private final ToLongFunction<File> freeBytes;
    private final ErrorLog log;
    private final AtomicLong pendingBytes = new AtomicLong();

    /** @param freeBytes of the file system that has a file */
    Reservations(Executor thread, ToLongFunction<File> freeBytes, ErrorLog log) {
        this.thread = thread;
        this.freeBytes = freeBytes;
        this.log = log;
    }

    /**
     * For the files in a directory. Only memory is reserved meanwhile. A disk takes no time for it, and where a file system lacks the call, the
     * C library writes zeros over what is written meanwhile.
     */
    static Reservations in(Path directory, ErrorLog log) {
        // A virtual thread would hold its carrier during the system call.
        ThreadFactory threads =
                Thread.ofPlatform().daemon().name("balsa-reserve").factory();
        Executor thread =
                new ThreadPoolExecutor(0, 1, LINGER_MS, TimeUnit.MILLISECONDS, new LinkedBlockingQueue<>(), threads);
        return new Reservations(thread, isMemory(directory) ? File::getUsableSpace : file -> 0, log);
    }

    /** Of files whose room is still being reserved. */
    long pendingBytes() {
        return pendingBytes.get();
    }

    private static boolean isMemory(Path directory) {
        try {
            return Files.getFileStore(directory).type().equals("tmpfs");
        } catch (IOException e) {
            return false;
        }
    }

    /**
     * Reserves room for a file as long as it is, now or soon.
     *
     * @return false where the operating system cannot: the file may still have holes
     * @throws IOException when there is no room
     */
    boolean reserve(Path path) throws IOException {
        // The name may be gone before the other thread gets to it.
        RandomAccessFile file = new RandomAccessFile(path.toFile(), "rw");
        boolean isHandedOver = false;
        try {
            isHandedOver = ReservedSpace.isOffered() && handOver(file, path);
            return isHandedOver || ReservedSpace.reserve(file, 0, file.length());
        } finally {
            if (!isHandedOver) {
                file.close();
            }
        }
    }

    private boolean handOver(RandomAccessFile file, Path path) throws IOException {
        long length = file.length();
        long plenty = Math.max(PLENTY_BYTES, PLENTY_TIMES * length);
        if (freeBytes.applyAsLong(path.toFile()) - pendingBytes.get() < plenty) {
            return false;
        }
        pendingBytes.addAndGet(length);
        AtomicBoolean isTaken = new AtomicBoolean();
        try {
            thread.execute(() -> {
                if (!isTaken.getAndSet(true)) {
                    finish(file, path, length);
                }
            });
        } catch (OutOfMemoryError e) {
            // The operating system gives no thread. The task may be queued all the same.
            if (!isTaken.getAndSet(true)) {
                pendingBytes.addAndGet(-length);
                return false;
            }
        }
        return true;
    }

    private void finish(RandomAccessFile file, Path path, long length) {
        try (file) {
            // Also when its name is gone: a link goes on after somebody deleted the directory.
            for (long offset = 0; offset < length; offset += STEP_BYTES) {
                reserveStep(file, offset, Math.min(STEP_BYTES, length - offset));
                LockSupport.parkNanos(REST_NS);
            }
        } catch (IOException e) {
            log.caution("no room for all of " + path + " (" + e.getMessage()
                    + "), and the JVM may end when that file is used: " + DriverSpace.remedy(path.toString()));
        } finally {
            pendingBytes.addAndGet(-length);
        }
    }

    /** A signal may interrupt it. */
    private static void reserveStep(RandomAccessFile file, long offset, long length) throws IOException {
        for (int tries = 1; !ReservedSpace.reserve(file, offset, length); tries++) {
            if (tries == MOST_TRIES) {
                throw new IOException("posix_fallocate fails");
            }
        }
    }
}
