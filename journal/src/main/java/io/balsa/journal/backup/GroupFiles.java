package io.balsa.journal.backup;

import io.balsa.internal.security.PrivateFiles;
import io.balsa.journal.snapshot.SnapshotCopies;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.channels.FileChannel;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.util.Locale;
import java.util.NavigableSet;
import java.util.TreeSet;

/**
 * The files of one group in a backup directory: snapshots, and segments that are named after their first index. A segment has a header, and
 * then entries as the log has them, each with its own checksums. The header holds the magic number (8), the backup's id (8), the group's id (8)
 * and the first index (8), little-endian.
 */
final class GroupFiles {
    static final int HEADER_LENGTH = 32;
    static final String PREFIX = "group-";

    private static final long MAGIC = 0x474f4c41534c4142L; // BALSALOG
    private static final int DIGITS = 19;
    private static final String ENDING = ".log";

    /** Of a file that {@link #install} has not finished. */
    private static final String INCOMING = "incoming";

    final Path path;
    final SnapshotCopies snapshots;

    private final long backupId;
    private final int groupId;

    GroupFiles(Path directory, long backupId, int groupId) {
        this.path = directory.resolve(PREFIX + groupId);
        this.snapshots = new SnapshotCopies(path);
        this.backupId = backupId;
        this.groupId = groupId;
    }

    Path segment(long firstIndex) {
        return path.resolve(String.format(Locale.ROOT, "%0" + DIGITS + "d%s", firstIndex, ENDING));
    }

    /** The first index of each segment. */
    NavigableSet<Long> segments() throws IOException {
        NavigableSet<Long> indexes = new TreeSet<>();
        try (DirectoryStream<Path> files =
                Files.newDirectoryStream(path, "[0-8]" + "[0-9]".repeat(DIGITS - 1) + ENDING)) {
            for (Path file : files) {
                indexes.add(Long.parseLong(String.valueOf(file.getFileName()).substring(0, DIGITS)));
            }
            return indexes;
        } catch (NoSuchFileException noneYet) {
            return indexes;
        }
    }

    ByteBuffer header(long firstIndex) {
        return ByteBuffer.allocate(HEADER_LENGTH)
                .order(ByteOrder.LITTLE_ENDIAN)
                .putLong(MAGIC)
                .putLong(backupId)
                .putLong(groupId)
                .putLong(firstIndex)
                .flip();
    }

    /** Whether a segment has a whole header that is not this backup's. */
    boolean isForeign(long firstIndex) throws IOException {
        try (InputStream in = Files.newInputStream(segment(firstIndex))) {
            byte[] found = in.readNBytes(HEADER_LENGTH);
            return found.length == HEADER_LENGTH && !ByteBuffer.wrap(found).equals(header(firstIndex));
        }
    }

    /** Writes a segment into another directory, with the entries of one of these from an offset on. */
    Path split(long segment, long offset, long firstIndex, Path directory) throws IOException {
        Path part = directory.resolve(segment(firstIndex).getFileName());
        try (InputStream in = Files.newInputStream(segment(segment));
                OutputStream out = Files.newOutputStream(PrivateFiles.replace(part))) {
            out.write(header(firstIndex).array());
            in.skipNBytes(offset);
            in.transferTo(out);
        }
        return part;
    }

    /** Copies a file from another disk. It appears as a whole, and is durable then. */
    void install(Path file) throws IOException {
        Path incoming = PrivateFiles.copy(file, path.resolve(INCOMING));
        try (FileChannel channel = FileChannel.open(incoming, StandardOpenOption.WRITE)) {
            channel.force(true);
        }
        Files.move(incoming, path.resolve(file.getFileName()), StandardCopyOption.ATOMIC_MOVE);
        syncDirectory(path);
    }

    void deleteUnfinished() throws IOException {
        snapshots.deleteUnfinished();
        Files.deleteIfExists(path.resolve(INCOMING));
    }

    /** Deletes the segments that begin at or after an index, and such snapshots. */
    void deleteFrom(long index) throws IOException {
        for (long segment : segments().tailSet(index)) {
            Files.deleteIfExists(segment(segment));
        }
        for (Path file : snapshots.files()) {
            if (SnapshotCopies.index(file) >= index) {
                Files.deleteIfExists(file);
            }
        }
    }

    /** Deletes what a backup writes, and the directory unless it holds something else. */
    void deleteAll() throws IOException {
        deleteUnfinished();
        deleteFrom(0);
        String[] others = path.toFile().list();
        if (others != null && others.length == 0) {
            Files.delete(path);
        }
    }

    static void syncDirectory(Path directory) throws IOException {
        try (FileChannel channel = FileChannel.open(directory, StandardOpenOption.READ)) {
            channel.force(true);
        }
    }
}
