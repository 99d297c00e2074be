package io.balsa.journal.chronicle;

import io.balsa.internal.security.PrivateFiles;
import io.balsa.journal.errors.FileErrors;
import io.balsa.journal.snapshot.SnapshotFiles;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.BasicFileAttributes;
import java.time.LocalDateTime;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.time.format.DateTimeParseException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Where segments lie: each life writes a Chronicle queue in a folder of its own, so that Chronicle never opens a file that
 * another life left in whatever state, and each cycle of a queue is one segment. Chronicle names cycles by time; a cycle of
 * one second makes the name of segment n the n-th second of 1970. Any thread.
 */
final class SegmentFiles {
    static final String SUFFIX = ".cq4";
    static final String NAME_FORMAT = "yyyyMMdd-HHmmss";

    private static final DateTimeFormatter NAME = DateTimeFormatter.ofPattern(NAME_FORMAT);
    private static final String METADATA = "metadata.cq4t";
    private static final String LIFE_PREFIX = "life-";
    /** At the least, so that lives are listed in their order. */
    private static final int DIGITS = 10;

    private final Path directory;
    private final Syncs syncs;
    private final FilePool pool;
    private final ConcurrentSkipListMap<Long, Path> files = new ConcurrentSkipListMap<>();

    /** @param pool where the files of segments go that are deleted */
    SegmentFiles(Path directory, Syncs syncs, FilePool pool) throws IOException {
        this.directory = directory;
        this.syncs = syncs;
        this.pool = pool;
        files.putAll(scan());
    }

    private Map<Long, Path> scan() throws IOException {
        Map<Long, Path> found = new TreeMap<>();
        for (Path life : list(directory)) {
            // Files.isDirectory would pass over a folder that cannot be read, and so over its segments.
            if (isLife(life)
                    && Files.readAttributes(life, BasicFileAttributes.class).isDirectory()) {
                for (Path file : list(life)) {
                    long segment = segmentOf(file.getFileName().toString());
                    if (segment > 0) {
                        found.put(segment, file);
                    }
                }
            }
        }
        return found;
    }

    /** Whether an entry of a data directory is named as the folder of a life. */
    static boolean isLife(Path entry) {
        return String.valueOf(entry.getFileName()).matches(LIFE_PREFIX + "\\d+");
    }

    /**
     * Closes a new data directory, and in any other what the operator or an earlier release left open of Balsa's own. Notes are closed when they
     * are read, because only the engine knows their names.
     *
     * @param files the names of the journal's other files
     */
    static void restrict(Path directory, String... files) throws IOException {
        PrivateFiles.restrictToOwner(directory, DirectoryLock.NAME::equals);
        for (Path entry : list(directory)) {
            if (isLife(entry)
                    || SnapshotFiles.isFolder(entry)
                    || entry.endsWith(FilePool.FOLDER)
                    || Stream.of(files).anyMatch(entry::endsWith)) {
                PrivateFiles.restrictToOwner(entry);
            }
        }
    }

    private static List<Path> list(Path folder) throws IOException {
        try (Stream<Path> paths = Files.list(folder)) {
            return paths.sorted().toList();
        }
    }

    /** Number of the segment in a file of that name, or 0. */
    private static long segmentOf(String name) {
        if (!name.endsWith(SUFFIX)) {
            return 0;
        }
        try {
            String stem = name.substring(0, name.length() - SUFFIX.length());
            return LocalDateTime.parse(stem, NAME).toEpochSecond(ZoneOffset.UTC);
        } catch (DateTimeParseException foreign) {
            return 0;
        }
    }

    List<Long> segments() {
        return new ArrayList<>(files.keySet());
    }

    /** Folder of the life whose first segment has that number. */
    Path lifeOf(long firstSegment) {
        String number = Long.toString(firstSegment);
        return directory.resolve(LIFE_PREFIX + "0".repeat(Math.max(0, DIGITS - number.length())) + number);
    }

    /** Makes the folder of a life. The life before may have ended with names that are not durable yet: they are on return. */
    void beginLife(Path life, byte[] metadata) throws IOException {
        dropMetadata();
        PrivateFiles.createDirectories(life);
        PrivateFiles.write(life.resolve(METADATA), metadata);
        syncFolder(life);
        syncFolder(directory);
        if (!files.isEmpty()) {
            syncFolder(Objects.requireNonNull(files.lastEntry().getValue().getParent()));
        }
    }

    /** Only a life's own appender needs its metadata, which is far larger than the records of a start that soon fails. */
    private void dropMetadata() {
        for (Path segment : files.values()) {
            try {
                Files.deleteIfExists(segment.resolveSibling(METADATA));
            } catch (IOException ignored) {
                // It only takes space, until its folder is purged.
            }
        }
    }

    /** Where a new segment belongs, in the folder of its life. */
    Path pathOf(Path life, long segment) {
        String name = LocalDateTime.ofEpochSecond(segment, 0, ZoneOffset.UTC).format(NAME);
        return life.resolve(name + SUFFIX);
    }

    /** A segment was created there. */
    void add(long segment, Path file) {
        files.put(segment, file);
    }

    /** Deletes the file of a segment that was never begun; the folder is synced by the caller. */
    void deleteUnused(long segment, Path file) throws IOException {
        files.remove(segment);
        Files.deleteIfExists(file);
    }

    /** Name of the journal's directory, for names of threads. */
    String directoryName() {
        return String.valueOf(directory.getFileName());
    }

    @Nullable
    Path find(long segment) {
        return files.get(segment);
    }

    /**
     * Deletes a segment, and the folder of its life when that was the last in it. Its file may go on in the pool. What fails can be tried
     * again.
     */
    void delete(long segment) throws IOException {
        Path file = files.get(segment);
        if (file == null) {
            return;
        }
        Path kept = pool.move(file);
        try {
            forget(file);
        } catch (IOException failure) {
            if (kept != null) {
                // It is not there when this is tried again.
                pool.remove(kept);
            }
            throw failure;
        }
        files.remove(segment);
        if (kept != null) {
            pool.add(kept);
        }
    }

    /** Makes durable that a file is not there any more. */
    private void forget(Path file) throws IOException {
        Path life = Objects.requireNonNull(file.getParent(), "a segment is in the folder of its incarnation");
        boolean lifeGoesOn = files.values().stream().anyMatch(other -> other.startsWith(life) && !other.equals(file));
        if (lifeGoesOn) {
            syncFolder(life);
        } else {
            deleteFolder(life);
            syncFolder(directory);
        }
    }

    private static void deleteFolder(Path folder) throws IOException {
        if (Files.exists(folder)) {
            for (Path left : list(folder)) {
                Files.deleteIfExists(left);
            }
            Files.deleteIfExists(folder);
        }
    }

    /** Makes the names in a folder durable. */
    void syncFolder(Path folder) throws IOException {
        syncs.folder(folder);
    }

    /** Makes durable what a file holds that nobody writes to yet. */
    void syncSpace(PreparedFile file) throws IOException {
        file.forceSpace(syncs);
    }

    /** Whether a sync failed, of whatever: then nothing that is synced later counts as durable. */
    boolean hasFailedSync() {
        return syncs.haveFailed();
    }

    byte @Nullable [] note(String name) throws IOException {
        Path file = directory.resolve(name);
        return FileErrors.exists(file) ? Files.readAllBytes(file) : null;
    }

    void note(String name, byte[] content) throws IOException {
        Path fresh = directory.resolve(name + ".new");
        try (FileChannel channel = PrivateFiles.open(
                fresh, StandardOpenOption.CREATE, StandardOpenOption.TRUNCATE_EXISTING, StandardOpenOption.WRITE)) {
            java.nio.ByteBuffer bytes = java.nio.ByteBuffer.wrap(content);
            while (bytes.hasRemaining()) {
                channel.write(bytes);
            }
            syncs.note(fresh, channel);
        }
        Files.move(fresh, directory.resolve(name), StandardCopyOption.ATOMIC_MOVE);
        syncFolder(directory);
    }
}
