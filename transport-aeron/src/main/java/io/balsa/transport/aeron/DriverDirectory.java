package io.balsa.transport.aeron;

import io.aeron.CommonContext;
import io.balsa.internal.security.PrivateFiles;
import java.io.File;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.lang.System.Logger.Level;
import java.nio.channels.FileChannel;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Instant;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.agrona.IoUtil;
import org.jspecify.annotations.Nullable;

/**
 * Where an own driver keeps its buffers: a directory that belongs to one transport of one process, and is gone after close.
 * Only its user may enter it, because Aeron creates the buffers by the umask.
 * What a killed process left is deleted when any transport starts beside it. A running process holds a lock in its directory: the
 * operating system gives it up with the process, and knows of it in every container that shares the directory, where ids of
 * processes mean nothing.
 */
final class DriverDirectory implements AutoCloseable {
    private static final String LOCK = "in-use";
    private static final List<String> BUFFERS = List.of("publications", "images");
    private static final Pattern LOCKED_NAME = Pattern.compile("balsa-[\\w.]+-((?:\\d+_){3})\\d+");
    private static final int PARTS_OF_UNLOCKED = 4;
    private static final long UNLOCKED_SILENT_MS = 5_000;
    private static final AtomicInteger NEXT = new AtomicInteger();
    /** A lock is lost when its own process opens and closes the file once more: this tells which ones not to touch. */
    private static final String ME =
            namespace() + "_" + ProcessHandle.current().pid() + "_" + startedMs(ProcessHandle.current()) + "_";

    private final Path path;
    private final File parentFile;
    private FileChannel lock;
    private @Nullable RandomAccessFile reserve;
    /** Holds only the reserve, where the clients of other users can read it. Null until space is scarce, because only then do they look. */
    private @Nullable DriverDirectory notice;

    /** Set before the driver starts. */
    boolean isOfClient;

    private DriverDirectory(Path path, FileChannel lock) {
        this.path = path;
        this.parentFile = parent().toFile();
        this.lock = lock;
    }

    /**
     * Makes a fresh one.
     *
     * @param owner who it is for, the same at every start
     */
    static DriverDirectory create(Path parent, String owner) throws IOException {
        PrivateFiles.createDirectories(parent);
        return create(parent, owner, true);
    }

    private static DriverDirectory create(Path parent, String owner, boolean isPrivate) throws IOException {
        while (true) {
            Path path = parent.resolve(prefix(owner) + ME + NEXT.incrementAndGet());
            FileChannel lock = lockNew(path, isPrivate);
            if (lock != null) {
                return new DriverDirectory(path, lock);
            }
        }
    }

    /** @return null when another process took the directory for stale before it was locked, or it is there already */
    private static @Nullable FileChannel lockNew(Path path, boolean isPrivate) throws IOException {
        Path file = path.resolve(LOCK);
        try {
            if (isPrivate) {
                PrivateFiles.createDirectory(path);
            } else {
                Files.createDirectory(path);
            }
            FileChannel channel = PrivateFiles.open(file, StandardOpenOption.CREATE, StandardOpenOption.WRITE);
            if (isLocked(channel) && Files.exists(file)) {
                return channel;
            }
            channel.close();
        } catch (NoSuchFileException | FileAlreadyExistsException e) {
            // As above. There already: made by another class loader of this process.
        }
        return null;
    }

    private static String prefix(String owner) {
        return "balsa-" + owner.replaceAll("[^A-Za-z0-9._]", "_") + "-";
    }

    /** Where a file system has no locks, nobody else can take one either, and nothing is deleted. */
    private static boolean isLocked(FileChannel channel) {
        try {
            return channel.tryLock() != null;
        } catch (IOException e) {
            return true;
        }
    }

    /** For Aeron, which makes and deletes it. */
    String driver() {
        return path.resolve("driver").toString();
    }

    /** What holds the driver's own directory, and is there before it. */
    Path path() {
        return path;
    }

    /**
     * Makes again what somebody deleted underneath a running driver, as far as new links need it. Those there are do not need the
     * names of their files any more.
     *
     * @return whether the directory had been deleted
     */
    boolean restore() throws IOException {
        for (String buffers : BUFFERS) {
            // For an existing directory, the JDK would throw and catch an exception.
            if (!Files.isDirectory(Path.of(driver(), buffers))) {
                PrivateFiles.createDirectories(Path.of(driver(), buffers));
            }
        }
        Path file = path.resolve(LOCK);
        if (Files.exists(file)) {
            return false;
        }
        FileChannel again = PrivateFiles.open(file, StandardOpenOption.CREATE, StandardOpenOption.WRITE);
        // Without a lock the worst is that it is deleted once more.
        isLocked(again);
        lock.close();
        lock = again;
        return true;
    }

    Path parent() {
        return Objects.requireNonNull(path.toAbsolutePath().getParent());
    }

    /** Whether a buffer of that length may be created. A client leaves the reserve of the nodes beside it free. */
    boolean mayTake(long bytes) {
        return !isOfClient || DriverSpace.leavesReserve(parent(), DriverSpace.freeBytes(path) - bytes);
    }

    /** As {@link #mayTake}, and whether the file system has that room. It allocates nothing while there is plenty. */
    boolean hasRoomFor(long bytes) {
        long left = parentFile.getUsableSpace() - bytes;
        return left >= Reservations.PLENTY_BYTES || (left >= 0 && mayTake(bytes));
    }

    /** Writes an encoded {@link MemberReserve}. If that fails, only this node respects it. */
    void publishReserve(byte[] encoded) {
        try {
            if (notice == null && parentFile.getUsableSpace() < Reservations.PLENTY_BYTES) {
                notice = create(parent(), "reserve", false);
                deleteReserve();
            }
            if (reserve == null) {
                Path holder = notice == null ? path : notice.path;
                reserve =
                        new RandomAccessFile(holder.resolve(MemberReserve.FILE).toFile(), "rw");
            }
            reserve.seek(0);
            reserve.write(encoded);
        } catch (IOException e) {
            ErrorLog.report(Level.DEBUG, "cannot publish the members' reserve in " + path + ": " + e);
        }
    }

    private void deleteReserve() throws IOException {
        if (reserve != null) {
            reserve.close();
            reserve = null;
        }
        Files.deleteIfExists(path.resolve(MemberReserve.FILE));
    }

    @Override
    public void close() {
        IoUtil.delete(new File(driver()), true);
        try {
            deleteReserve();
            if (notice != null) {
                notice.close();
            }
            Files.deleteIfExists(path.resolve(LOCK));
            lock.close();
            Files.deleteIfExists(path);
        } catch (IOException e) {
            ErrorLog.report(
                    Level.WARNING,
                    "cannot delete " + path + ", which takes memory until the next start of a node or client: " + e);
        }
    }

    /**
     * Deletes what dead processes left, also of other owners, because a replaced member never starts again. A directory without a lock may be
     * of a process that is only paused, so it is deleted only for this owner.
     */
    static void deleteStale(Path parent, String owner) {
        String prefix = prefix(owner);
        for (String name : Objects.requireNonNullElse(parent.toFile().list(), new String[0])) {
            Matcher locked = LOCKED_NAME.matcher(name);
            if (locked.matches() && !locked.group(1).equals(ME)) {
                deleteIfUnlocked(new File(parent.toFile(), name));
            } else if (name.startsWith(prefix)
                    && name.substring(prefix.length()).split("-").length == PARTS_OF_UNLOCKED) {
                deleteIfSilent(new File(parent.toFile(), name));
            }
        }
    }

    private static void deleteIfUnlocked(File directory) {
        Path file = directory.toPath().resolve(LOCK);
        try (FileChannel channel = FileChannel.open(file, StandardOpenOption.WRITE)) {
            if (channel.tryLock() != null) {
                IoUtil.delete(directory, true);
            }
        } catch (IOException | RuntimeException e) {
            // Another user's, or one that is being made or deleted: empty then.
            if (!directory.delete()) {
                ErrorLog.report(Level.DEBUG, directory + " may be left over, and is not deleted: " + e);
            }
        }
    }

    /** Of releases that held no lock, and named their directories by process: their drivers show themselves every few ms. */
    private static void deleteIfSilent(File directory) {
        boolean isSilent;
        try {
            isSilent = !CommonContext.isDriverActive(directory, UNLOCKED_SILENT_MS, line -> {});
        } catch (RuntimeException e) {
            isSilent = true; // Killed while it was being made.
        }
        if (isSilent) {
            IoUtil.delete(directory, true);
        }
    }

    /** Where process ids mean what they mean here; the same for all where a system has no such thing. */
    private static String namespace() {
        try {
            return Files.readSymbolicLink(Path.of("/proc/self/ns/pid"))
                    .toString()
                    .replaceAll("\\D", "");
        } catch (IOException | UnsupportedOperationException e) {
            return "0";
        }
    }

    private static long startedMs(ProcessHandle process) {
        return process.info().startInstant().map(Instant::toEpochMilli).orElse(0L);
    }
}
