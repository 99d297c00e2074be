package io.balsa.server.cluster;

import static java.lang.foreign.ValueLayout.ADDRESS;
import static java.lang.foreign.ValueLayout.JAVA_INT;
import static java.lang.foreign.ValueLayout.JAVA_LONG;
import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.io.RandomAccessFile;
import java.lang.foreign.Arena;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.invoke.MethodHandle;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

/**
 * A file system in an image file of its own, which can lose power: it is shut down without a flush, and so drops all data and metadata that
 * the kernel has not written to the image. Needs Linux and the permission to mount. Thread-safe.
 */
public final class LoopDisk implements AutoCloseable {
    /** The types that have the shutdown ioctl and that the journal supports. */
    public static final List<String> FILE_SYSTEMS = List.of("ext4", "xfs");

    /** A file system in memory. It has no image, and cannot lose power. */
    public static final String TMPFS = "tmpfs";

    /** The image is sparse. */
    private static final long IMAGE_BYTES = 2L << 30;
    /** {@code EXT4_IOC_SHUTDOWN} and {@code XFS_IOC_GOINGDOWN}. */
    private static final long SHUTDOWN = 0x8004587DL;
    /** Flushes neither data nor the file system's log. */
    private static final int NOLOGFLUSH = 2;

    private static final int O_CLOEXEC = 0x80000;
    private static final int NO_DESCRIPTOR = -1;

    private final MethodHandle open = function("open", FunctionDescriptor.of(JAVA_INT, ADDRESS, JAVA_INT));
    private final MethodHandle close = function("close", FunctionDescriptor.of(JAVA_INT, JAVA_INT));
    private final MethodHandle ioctl = function(
            "ioctl", FunctionDescriptor.of(JAVA_INT, JAVA_INT, JAVA_LONG, ADDRESS), Linker.Option.firstVariadicArg(2));

    private final Path image;
    private final Path mountPoint;
    private final String fileSystem;
    private final String mountOptions;
    private boolean isMounted;
    /** The root of the mounted image. Unlike a path, a descriptor cannot come to mean the file system below the mount point. */
    private int root = NO_DESCRIPTOR;

    private LoopDisk(Path image, Path mountPoint, String fileSystem, long bytes) {
        this.fileSystem = fileSystem;
        this.mountOptions = switch (fileSystem) {
            case TMPFS -> "size=" + bytes;
            case "xfs" -> "loop,nouuid";
            default -> "loop";
        };
        this.image = image;
        this.mountPoint = mountPoint;
    }

    /** Creates a directory and an image beside it, and mounts the image there. */
    public static LoopDisk create(Path mountPoint, String fileSystem) throws IOException {
        return create(mountPoint, IMAGE_BYTES, fileSystem);
    }

    /** @param format the type of the file system, followed by any options of its {@code mkfs} */
    public static LoopDisk create(Path mountPoint, long bytes, String format) throws IOException {
        Path image = mountPoint.resolveSibling(mountPoint.getFileName() + ".img");
        if (!format.equals(TMPFS)) {
            try (RandomAccessFile file =
                    new RandomAccessFile(Files.createFile(image).toFile(), "rw")) {
                file.setLength(bytes);
            }
            Stream<String> mkfs = Stream.of(("mkfs." + format).split(" "));
            run(Stream.concat(mkfs, Stream.of("-q", image.toString())).toArray(String[]::new));
        }
        LoopDisk disk = new LoopDisk(image, Files.createDirectory(mountPoint), format.split(" ", 2)[0], bytes);
        disk.mount();
        return disk;
    }

    /** Shuts the file system down. Every later write and sync fails, until {@link #restorePower}. */
    public synchronized void cutPower() throws IOException {
        requireMounted();
        try (Arena arena = Arena.ofConfined()) {
            if (call(ioctl, root, SHUTDOWN, arena.allocateFrom(JAVA_INT, NOLOGFLUSH)) != 0) {
                throw new IOException("the kernel refused to shut down the file system in " + image);
            }
        }
    }

    /** Mounts the image again, which drops its page cache and replays its log. No process may have a file open on it. */
    public synchronized void restorePower() throws IOException {
        requireMounted();
        close();
        // Another mount namespace may still hold the file system that was shut down, and a mount of the same file would
        // get it back.
        Path copy = image.resolveSibling(image.getFileName() + ".new");
        run("cp", "--sparse=always", image.toString(), copy.toString());
        Files.delete(image);
        Files.move(copy, image);
        mount();
    }

    /** Unmounts the image, and leaves a copy of its files in the mount point instead. */
    synchronized void replaceByCopy() throws IOException {
        Path copy = mountPoint.resolveSibling(mountPoint.getFileName() + ".copy");
        restorePower();
        run("cp", "-a", mountPoint.toString(), copy.toString());
        close();
        Files.delete(mountPoint);
        Files.move(copy, mountPoint);
        Files.delete(image);
    }

    /** Unmounts the image, which also frees its loop device. */
    @Override
    public void close() throws IOException {
        unmount("umount", mountPoint.toString());
    }

    /** Like {@link #close}, but files may still be open or mapped. The device is freed once they are closed. */
    public void detach() throws IOException {
        unmount("umount", "--lazy", mountPoint.toString());
    }

    private synchronized void unmount(String... command) throws IOException {
        if (root != NO_DESCRIPTOR) {
            call(close, root);
            root = NO_DESCRIPTOR;
        }
        if (isMounted) {
            run(command);
            isMounted = false;
        }
    }

    private void requireMounted() throws IOException {
        if (!isMounted) {
            throw new IOException(image + " is not mounted");
        }
    }

    private void mount() throws IOException {
        Object deviceBelow = deviceOf(mountPoint);
        run("mount", "-t", fileSystem, "-o", mountOptions, image.toString(), mountPoint.toString());
        isMounted = true;
        try (Arena arena = Arena.ofConfined()) {
            root = call(open, arena.allocateFrom(mountPoint.toString()), O_CLOEXEC);
            if (root == NO_DESCRIPTOR
                    || deviceOf(Path.of("/proc/self/fd/" + root)).equals(deviceBelow)) {
                throw new IOException(image + " did not appear at " + mountPoint);
            }
        } catch (IOException e) {
            close();
            throw e;
        }
    }

    private static Object deviceOf(Path path) throws IOException {
        return Files.getAttribute(path, "unix:dev");
    }

    private static void run(String... command) throws IOException {
        Process process = new ProcessBuilder(command).redirectErrorStream(true).start();
        process.getOutputStream().close();
        String output = new String(process.getInputStream().readAllBytes(), UTF_8);
        if (process.onExit().join().exitValue() != 0) {
            throw new IOException(String.join(" ", command) + " failed: " + output.strip());
        }
    }

    private static int call(MethodHandle function, Object... arguments) throws IOException {
        try {
            return (int) function.invokeWithArguments(arguments);
        } catch (Throwable e) {
            throw new IOException("a call of the C library failed", e);
        }
    }

    @SuppressWarnings("restricted") // native access is granted in jvm.args
    private static MethodHandle function(String name, FunctionDescriptor descriptor, Linker.Option... options) {
        Linker linker = Linker.nativeLinker();
        return linker.downcallHandle(linker.defaultLookup().findOrThrow(name), descriptor, options);
    }
}
