package io.balsa.journal.backup;

import io.balsa.api.CommandFeed.Checkpoint;
import io.balsa.internal.security.PrivateFiles;
import io.balsa.journal.chronicle.DirectoryLock;
import io.balsa.journal.errors.DiskShortage;
import io.balsa.journal.errors.FileErrors;
import io.balsa.spi.JournalException;
import io.balsa.spi.SnapshotHead;
import io.balsa.spi.TimeStamps;
import java.io.Closeable;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.PriorityQueue;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The only writer of a backup directory. After an {@link IOException} from it or one of its groups it must be closed or reopened. Both go
 * back to the manifest, because a sync after a failed one proves nothing. One thread.
 */
public final class BackupWriter implements Closeable {
    /** The unit in which retention frees the log. */
    public static final long SEGMENT_LENGTH = 64 << 20;

    /** What a directory may hold before its first manifest. */
    private static final Set<String> ALLOWED = Set.of("lock", "lost+found", ReadLock.NAME, Manifest.NEXT);

    private final Path directory;
    private final Path lockFile;
    private final long segmentLength;
    private final SortedMap<Integer, GroupWriter> groups = new TreeMap<>();
    private final List<Path> obsolete = new ArrayList<>();
    /** The ids of groups that have a directory, and are no longer in the manifest. */
    private final Set<Integer> obsoleteGroups = new HashSet<>();

    private DirectoryLock lock;
    private Manifest durable;
    private boolean hasNewGroup;

    private BackupWriter(Path directory, DirectoryLock lock, Manifest durable, long segmentLength) throws IOException {
        lockFile = directory.toRealPath().resolve("lock");
        this.directory = directory;
        this.lock = lock;
        this.durable = durable;
        this.segmentLength = segmentLength;
    }

    /**
     * Continues a backup, or begins one in a directory that is empty or missing.
     *
     * @param cursor for a new backup; null for a unique name
     * @throws IOException if the directory is in use, is damaged, or holds something else, such as the backup of another cluster
     */
    public static BackupWriter open(
            Path directory, String cluster, boolean isOfHosts, @Nullable String cursor, long segmentLength)
            throws IOException {
        requireBackupOrEmpty(directory);
        DirectoryLock lock = lock(directory);
        try {
            PrivateFiles.restrictToOwner(directory, ALLOWED::contains);
            if (!BackupDirectory.isOne(directory)) {
                long id = new SecureRandom().nextLong();
                String name = cursor == null ? "backup-%08x".formatted((int) id) : cursor;
                new Manifest(id, cluster, isOfHosts, name, List.of()).write(directory);
                GroupFiles.syncDirectory(directory.toRealPath().resolveSibling(""));
            }
            Manifest manifest = Manifest.read(directory);
            requireSame(directory, manifest, cluster, isOfHosts, cursor);
            BackupWriter writer = new BackupWriter(directory, lock, manifest, segmentLength);
            writer.recover();
            // The directory itself may stay open.
            writer.groups().forEach(group -> PrivateFiles.restrictToOwner(group.directory()));
            return writer;
        } catch (IOException | RuntimeException failure) {
            lock.close();
            throw failure;
        }
    }

    private static void requireBackupOrEmpty(Path directory) throws IOException {
        if (!FileErrors.exists(directory) || BackupDirectory.isOne(directory)) {
            return;
        }
        if (!list(directory).stream().allMatch(file -> ALLOWED.contains(String.valueOf(file.getFileName())))) {
            throw new IOException(directory + " is neither empty nor a continuous backup; choose another directory");
        }
    }

    private static DirectoryLock lock(Path directory) throws IOException {
        try {
            return DirectoryLock.acquire(directory, 0);
        } catch (JournalException failure) {
            if (failure.getCause() instanceof IOException cause) {
                throw cause;
            }
            throw new IOException(
                    "another process writes to the backup " + directory + "; stop it, or choose another directory",
                    failure);
        }
    }

    private static void requireSame(
            Path directory, Manifest manifest, String cluster, boolean isOfHosts, @Nullable String cursor)
            throws IOException {
        if (!manifest.cluster().equals(cluster) || manifest.isOfHosts() != isOfHosts) {
            throw new IOException(directory + " is a backup of the " + (manifest.isOfHosts() ? "hosts" : "nodes")
                    + " of the cluster " + manifest.cluster() + ", not of the " + (isOfHosts ? "hosts" : "nodes")
                    + " of " + cluster + "; choose another directory");
        }
        if (cursor != null && !cursor.equals(manifest.cursor())) {
            throw new IOException(
                    "the backup " + directory + " has the cursor " + manifest.cursor() + ", not " + cursor);
        }
    }

    private void recover() throws IOException {
        // The last writer may have been killed between replacing the manifest and syncing its name.
        GroupFiles.syncDirectory(directory);
        // Creates the file that readers lock.
        ReadLock.isHeld(directory);
        for (Manifest.Group group : durable.groups()) {
            add(group).recover();
        }
        for (Path left : list(directory)) {
            if (String.valueOf(left.getFileName()).matches(GroupFiles.PREFIX + "-?\\d{1,10}")
                    && Files.isDirectory(left)) {
                long id = Long.parseLong(String.valueOf(left.getFileName()).substring(GroupFiles.PREFIX.length()));
                if (id == (int) id && !groups.containsKey((int) id)) {
                    obsoleteGroups.add((int) id);
                }
            }
        }
    }

    /** Goes back to the manifest, as a new writer would. The earlier {@link GroupWriter}s must not be used any more. */
    public void reopen() throws IOException {
        close();
        if (!Files.isDirectory(directory)) {
            throw new IOException("the backup " + directory + " has disappeared; check its disk, and start again");
        }
        lock = lock(directory);
        if (!BackupDirectory.isOne(directory)) {
            durable.write(directory);
        }
        durable = Manifest.read(directory);
        for (GroupWriter group : groups.values()) {
            group.rejectShortSnapshots();
        }
        groups.clear();
        obsolete.clear();
        obsoleteGroups.clear();
        recover();
    }

    /** A file that is gone or has become shorter since it was synced; null for none. {@link #reopen} finds out what that has cost. */
    public @Nullable Path lostFile() {
        return Stream.concat(
                        Stream.of(directory.resolve(Manifest.NAME), lockFile).filter(Files::notExists),
                        groups.values().stream().map(GroupWriter::lostFile).filter(Objects::nonNull))
                .findFirst()
                .orElse(null);
    }

    public Path directory() {
        return directory;
    }

    /** Whether a failure is for lack of space. The system's message may be in another language, so the disk is asked too. */
    public boolean isDiskFull(IOException failure) {
        return DiskShortage.of(failure, directory) != null
                || (Files.isDirectory(directory) && directory.toFile().getUsableSpace() == 0);
    }

    private GroupFiles filesOf(int groupId) {
        return new GroupFiles(directory, durable.id(), groupId);
    }

    private GroupWriter add(Manifest.Group group) {
        GroupWriter writer = new GroupWriter(filesOf(group.id()), group, segmentLength, this::sync);
        groups.put(group.id(), writer);
        return writer;
    }

    /** As of the last sync. */
    public Manifest durable() {
        return durable;
    }

    public Collection<GroupWriter> groups() {
        return Collections.unmodifiableCollection(groups.values());
    }

    public boolean has(int groupId) {
        return groups.containsKey(groupId);
    }

    /** The copy of a group, which is begun if there is none. */
    public GroupWriter group(int id, String name) throws IOException {
        GroupWriter writer = groups.get(id);
        if (writer == null) {
            if (obsoleteGroups.remove(id)) {
                filesOf(id).deleteAll();
            }
            writer = add(new Manifest.Group(id, name, Checkpoint.of(1), List.of(), 0, 0, 0, 0));
            PrivateFiles.createDirectories(writer.directory());
            hasNewGroup = true;
        }
        return writer;
    }

    /** Makes everything durable, and deletes the files that retention has dropped unless the directory is being read. */
    public void sync() throws IOException {
        syncFiles();
        List<Manifest.Group> described =
                groups.values().stream().map(GroupWriter::describe).toList();
        if (!described.equals(durable.groups())) {
            if (hasNewGroup) {
                GroupFiles.syncDirectory(directory);
                hasNewGroup = false;
            }
            Manifest next =
                    new Manifest(durable.id(), durable.cluster(), durable.isOfHosts(), durable.cursor(), described);
            next.write(directory);
            durable = next;
        }
        int at = 0;
        for (GroupWriter group : groups.values()) {
            group.onDurable(described.get(at++));
        }
        deleteObsolete();
    }

    /** @return whether there was something, and no reader */
    private boolean deleteObsolete() throws IOException {
        groups.values().forEach(group -> group.takeObsolete(obsolete));
        if ((obsolete.isEmpty() && obsoleteGroups.isEmpty()) || ReadLock.isHeld(directory)) {
            return false;
        }
        while (!obsolete.isEmpty()) {
            Files.deleteIfExists(obsolete.removeLast());
        }
        for (int groupId : obsoleteGroups) {
            filesOf(groupId).deleteAll();
        }
        obsoleteGroups.clear();
        return true;
    }

    /** Without room for a new manifest, the files go first. After a crash in between, the next start finds what is left. */
    private void syncOnFullDisk() throws IOException {
        try {
            sync();
        } catch (IOException failure) {
            if (!isDiskFull(failure) || !deleteObsolete()) {
                throw failure;
            }
            sync();
        }
    }

    /** As {@link #retain}, also on a full disk. Only before anything is appended, because what stays must be in the old manifest. */
    public long retainAtStart(long sinceMs, long maxBytes, int catalogueId) throws IOException {
        drop(sinceMs, maxBytes, catalogueId);
        syncOnFullDisk();
        return bytes();
    }

    /**
     * Drops all that precedes a snapshot for which the disk may have no room until then. The log after it stays. Does nothing if that would free
     * no space, or the directory is being read. Only before anything is appended.
     *
     * @param head of the group's log, and not older than its newest snapshot
     * @param staging a directory on another disk that holds the snapshot
     */
    public void rebase(GroupWriter group, SnapshotHead head, Path staging, int catalogueId) throws IOException {
        if (ReadLock.isHeld(directory)) {
            return;
        }
        if (group.durable().id() == catalogueId) {
            dropDeleted(head.index(), new ArrayList<>());
            syncOnFullDisk();
        }
        group.rebase(head, staging);
        sync();
    }

    /** Of the files that are kept. */
    public long bytes() {
        return groups.values().stream().mapToLong(GroupWriter::bytes).sum();
    }

    /** In parallel, so that the file system can commit the files of many groups together. */
    private void syncFiles() throws IOException {
        try {
            groups.values().stream().filter(GroupWriter::hasUnsyncedFiles).toList().parallelStream()
                    .forEach(group -> {
                        try {
                            group.syncFiles();
                        } catch (IOException failure) {
                            throw new UncheckedIOException(failure);
                        }
                    });
        } catch (UncheckedIOException failure) {
            throw failure.getCause();
        }
    }

    /**
     * Drops the oldest snapshots and the log after them, and syncs. Each group keeps its newest snapshot and the log after it. A deleted group
     * goes when no restorable point of the catalogue has it any more.
     *
     * @param sinceMs every point from this cluster time on stays restorable, as far as {@code maxBytes} allows
     * @param catalogueId of a backup of hosts
     * @return the bytes that are kept
     */
    public long retain(long sinceMs, long maxBytes, int catalogueId) throws IOException {
        syncFiles();
        long bytes = drop(sinceMs, maxBytes, catalogueId);
        sync();
        return bytes;
    }

    private long drop(long sinceMs, long maxBytes, int catalogueId) throws IOException {
        long bytes = bytes();
        PriorityQueue<GroupWriter> oldest =
                new PriorityQueue<>(Comparator.comparingLong(group -> TimeStamps.millis(group.droppableUntil())));
        groups.values().stream().filter(group -> group.droppableUntil() >= 0).forEach(oldest::add);
        for (GroupWriter group = oldest.poll();
                group != null && (bytes > maxBytes || TimeStamps.millis(group.droppableUntil()) < sinceMs);
                group = oldest.poll()) {
            bytes -= group.bytes();
            group.dropOldest();
            bytes += group.bytes();
            if (group.droppableUntil() >= 0) {
                oldest.add(group);
            }
            if (group.durable().id() == catalogueId) {
                bytes -= dropDeleted(group.oldestBase(), oldest);
            }
        }
        return bytes;
    }

    /** @return the bytes of the groups that were deleted by that index of the catalogue */
    private long dropDeleted(long catalogueIndex, Collection<GroupWriter> candidates) {
        long bytes = 0;
        for (GroupWriter group : List.copyOf(groups.values())) {
            long deletedBy = group.durable().deletedBy();
            if (deletedBy != 0 && deletedBy <= catalogueIndex) {
                bytes += group.bytes();
                groups.remove(group.durable().id());
                candidates.remove(group);
                obsoleteGroups.add(group.durable().id());
            }
        }
        return bytes;
    }

    private static List<Path> list(Path directory) throws IOException {
        try (Stream<Path> files = Files.list(directory)) {
            return files.toList();
        }
    }

    /** Does not sync. */
    @Override
    public void close() throws IOException {
        try (var _ = lock) {
            for (GroupWriter group : groups.values()) {
                group.close();
            }
        }
    }
}
