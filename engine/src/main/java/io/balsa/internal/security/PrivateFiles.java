package io.balsa.internal.security;

import static java.nio.file.StandardOpenOption.WRITE;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.OpenOption;
import java.nio.file.Path;
import java.nio.file.attribute.FileAttribute;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Creates directories with the mode 0700 and files with 0600, whatever the umask. The mode is part of the system call that creates them, so no
 * other user can open one in between. Files that a library creates are protected by their directory. Any thread.
 */
public final class PrivateFiles {
    private static final String MODE = "unix:mode";
    private static final int STICKY = 01000;
    private static final int GROUP = 070;
    private static final int OTHERS = 07;

    private PrivateFiles() {}

    /** As {@link Files#createDirectory}. */
    public static Path createDirectory(Path directory) throws IOException {
        return Files.createDirectory(directory, mode(directory, "rwx------"));
    }

    /** As {@link Files#createDirectories}. Those that exist keep their modes. */
    public static Path createDirectories(Path directory) throws IOException {
        return Files.createDirectories(directory, mode(directory, "rwx------"));
    }

    /** As {@link Files#createFile}. */
    public static Path createFile(Path file) throws IOException {
        return Files.createFile(file, mode(file, "rw-------"));
    }

    /** As {@link FileChannel#open}. A file that exists keeps its mode. */
    public static FileChannel open(Path file, OpenOption... options) throws IOException {
        return FileChannel.open(file, Set.of(options), mode(file, "rw-------"));
    }

    /** Creates an empty file in place of any that is there, which another user may have open. */
    public static Path replace(Path file) throws IOException {
        Files.deleteIfExists(file);
        return createFile(file);
    }

    /** As {@link #replace}, with content. */
    public static Path write(Path file, byte[] content) throws IOException {
        return Files.write(replace(file), content, WRITE);
    }

    /** As {@link #replace}, with the rest of a stream. */
    public static Path write(Path file, InputStream content) throws IOException {
        try (OutputStream out = Files.newOutputStream(replace(file), WRITE)) {
            content.transferTo(out);
        }
        return file;
    }

    /** As {@link #replace}, with the content of another file. {@link Files#copy} would copy its mode too. */
    public static Path copy(Path source, Path file) throws IOException {
        try (InputStream content = Files.newInputStream(source)) {
            return write(file, content);
        }
    }

    /** Takes all permissions on a file or folder of Balsa's own from everyone but its owner, if that is permitted. */
    public static void restrictToOwner(Path own) {
        revoke(own, GROUP | OTHERS, null);
    }

    /** The same for a directory that the operator has named, unless it holds anything else than those entries, or is shared like {@code /tmp}. */
    public static void restrictToOwner(Path directory, Predicate<String> isOwn) {
        revoke(directory, GROUP | OTHERS, isOwn);
    }

    /**
     * As {@link #restrictToOwner(Path, Predicate)}, but the directory's group keeps its permissions.
     *
     * @return false if it stays open
     */
    public static boolean restrictToGroup(Path directory, Predicate<String> isOwn) {
        return revoke(directory, OTHERS, isOwn);
    }

    private static boolean revoke(Path directory, int permissions, @Nullable Predicate<String> isOwn) {
        if (!hasModes(directory)) {
            return true;
        }
        try {
            int mode = (int) Files.getAttribute(directory, MODE);
            if ((mode & permissions) == 0) {
                return true;
            }
            if ((mode & STICKY) != 0 || (isOwn != null && !holdsOnly(directory, isOwn))) {
                return false;
            }
            Files.setAttribute(directory, MODE, mode & ~permissions);
            return true;
        } catch (IOException notPermitted) {
            return false;
        }
    }

    private static boolean holdsOnly(Path directory, Predicate<String> isOwn) throws IOException {
        try (Stream<Path> entries = Files.list(directory)) {
            return entries.map(entry -> String.valueOf(entry.getFileName())).allMatch(isOwn.or("lost+found"::equals));
        }
    }

    private static FileAttribute<?>[] mode(Path path, String permissions) {
        return hasModes(path)
                ? new FileAttribute<?>[] {
                    PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString(permissions))
                }
                : new FileAttribute<?>[0];
    }

    private static boolean hasModes(Path path) {
        return path.getFileSystem().supportedFileAttributeViews().contains("unix");
    }
}
