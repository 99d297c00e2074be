package io.balsa.journal.snapshot;

import io.balsa.internal.security.PrivateFiles;
import io.balsa.spi.SnapshotHead;
import io.balsa.spi.SnapshotStore;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.IntPredicate;
import java.util.zip.CRC32C;

/**
 * The newest snapshot of each group of a host, in one file. The snapshots keep their bytes, and so their own checksums. Numbers are
 * little-endian.
 *
 * <pre>
 * file     magic (8), snapshots, index, trailer
 * index    for each snapshot: group id (4), offset (8), length (8)
 * trailer  number of snapshots (4), format version (4), CRC32C of the index and these two (4)
 * </pre>
 */
public final class HostBackupFile {
    private static final long MAGIC = 0x54534841534c4142L; // BALSAHST
    private static final int VERSION = 1;
    private static final int INDEX_ENTRY_LENGTH = 20;
    private static final int TRAILER_LENGTH = 12;

    private final Path path;
    private final Map<Integer, Part> parts;
    private final SortedMap<Integer, SnapshotHead> heads = new TreeMap<>();

    /**
     * The groups to copy, by id.
     *
     * @param required without whose snapshot nothing is written
     */
    public record Selection(int required, IntPredicate others) {}

    private record Part(long offset, long length) {}

    private HostBackupFile(Path path, Map<Integer, Part> parts) {
        this.path = path;
        this.parts = parts;
    }

    /** Whether a file begins as the backup of a host. False if it cannot be read. */
    public static boolean isOne(Path path) {
        try (FileChannel channel = FileChannel.open(path, StandardOpenOption.READ)) {
            return read(channel, 0, Long.BYTES).getLong() == MAGIC;
        } catch (IOException unreadable) {
            return false;
        }
    }

    /**
     * Reads a whole backup, and checks every block. Nothing stays open.
     *
     * @throws IOException when it cannot be read, or is damaged; the message names it
     */
    public static HostBackupFile read(Path path) throws IOException {
        HostBackupFile backup = new HostBackupFile(path, readIndex(path));
        for (Map.Entry<Integer, Part> part : backup.parts.entrySet()) {
            backup.heads.put(part.getKey(), requireIntact(path, part.getValue()));
        }
        return backup;
    }

    private static Map<Integer, Part> readIndex(Path path) throws IOException {
        try (FileChannel channel = FileChannel.open(path, StandardOpenOption.READ)) {
            long size = channel.size();
            if (size < Long.BYTES + TRAILER_LENGTH) {
                throw damaged(path);
            }
            int count = read(channel, size - TRAILER_LENGTH, Integer.BYTES).getInt();
            long length = (long) count * INDEX_ENTRY_LENGTH + TRAILER_LENGTH;
            if (count < 0 || length > Math.min(size - Long.BYTES, Integer.MAX_VALUE)) {
                throw damaged(path);
            }
            // A file that was cut ends in arbitrary bytes, so check them before so much is allocated.
            if (checksum(channel, size - length, size - Integer.BYTES)
                    != read(channel, size - Integer.BYTES, Integer.BYTES).getInt()) {
                throw damaged(path);
            }
            ByteBuffer index = read(channel, size - length, (int) length);
            int version = index.getInt(index.limit() - 2 * Integer.BYTES);
            if (version != VERSION) {
                throw new IOException("the backup " + path + " has format version " + version
                        + "; restore it with the release that wrote it, or a later one");
            }
            Map<Integer, Part> parts = new TreeMap<>();
            for (int i = 0; i < count; i++) {
                parts.put(index.getInt(), new Part(index.getLong(), index.getLong()));
            }
            return parts;
        }
    }

    private static IOException damaged(Path path) {
        return new IOException("the backup " + path + " is damaged: its end is missing or changed; use another copy");
    }

    static ByteBuffer read(FileChannel channel, long position, int length) throws IOException {
        ByteBuffer bytes = ByteBuffer.allocate(length).order(ByteOrder.LITTLE_ENDIAN);
        while (bytes.hasRemaining()) {
            if (channel.read(bytes, position + bytes.position()) < 0) {
                throw new IOException("a backup ends at offset " + (position + bytes.position()));
            }
        }
        return bytes.flip();
    }

    private static int checksum(FileChannel channel, long from, long to) throws IOException {
        CRC32C crc = new CRC32C();
        for (long at = from; at < to; at += SnapshotFormat.MAX_CONTENT) {
            crc.update(read(channel, at, (int) Math.min(to - at, SnapshotFormat.MAX_CONTENT)));
        }
        return (int) crc.getValue();
    }

    private static SnapshotHead requireIntact(Path path, Part part) throws IOException {
        try (SnapshotInUse snapshot = new SnapshotInUse(path, part.offset(), part.length())) {
            BlockReader blocks = snapshot.blocks();
            SnapshotHead head = blocks.head();
            blocks.readToEnd();
            return head;
        }
    }

    /**
     * Copies the newest intact snapshot of each group in the data directory of a host, which may run, and checks each copy. A group without
     * one is left out. The file appears as a whole, and is durable then.
     *
     * @param warnings is told each newer snapshot that is passed over, and why
     * @throws NoSnapshot when the required group has none that is intact
     * @throws IOException when there is something at {@code target} already, or that cannot be written
     */
    public static HostBackupFile copyNewest(
            Path directory, Path target, Selection groups, HeldSection.Source held, Consumer<String> warnings)
            throws IOException {
        BackupFile.requireVacant(target);
        GroupFolders folders = new GroupFolders(directory, FileOperations.REAL, SpareRoom.NONE);
        HostBackupFile backup = new HostBackupFile(target, new TreeMap<>());
        Path unfinished = BackupFile.unfinished(target);
        try {
            try (Copying copying = backup.new Copying(unfinished, held, warnings)) {
                if (!copying.add(groups.required(), folders)) {
                    throw new NoSnapshot();
                }
                for (int groupId : folders.listGroups(warnings)) {
                    if (groupId != groups.required() && groups.others().test(groupId)) {
                        copying.add(groupId, folders);
                    }
                }
                copying.finish();
                reportRejectedBundles(folders, warnings);
            }
            BackupFile.publish(unfinished, target);
            return backup;
        } catch (NoSnapshot none) {
            throw none;
        } catch (IOException failure) {
            throw BackupFile.notWritten(target, failure);
        } finally {
            Files.deleteIfExists(unfinished);
        }
    }

    private static void reportRejectedBundles(GroupFolders folders, Consumer<String> warnings) throws IOException {
        for (int id : folders.list()) {
            if (id < 0) {
                Folder bundle = folders.folder(id);
                Path newest = bundle.next(new HashSet<>());
                BackupFile.reportRejected(bundle, newest == null ? 0 : SnapshotName.index(newest), warnings);
            }
        }
    }

    /** The group that a backup needs has no intact snapshot. */
    public static final class NoSnapshot extends IOException {
        private static final long serialVersionUID = 1;
    }

    /** The head of each snapshot, by group id. */
    public SortedMap<Integer, SnapshotHead> heads() {
        return Collections.unmodifiableSortedMap(heads);
    }

    /** The snapshot of a group that it has. Its state ends only where it was found intact. */
    public SnapshotStore.Content open(int groupId) throws IOException {
        Part part = Objects.requireNonNull(parts.get(groupId));
        SnapshotInUse snapshot = new SnapshotInUse(path, part.offset(), part.length());
        try {
            return new StateStream(snapshot, Objects.requireNonNull(heads.get(groupId)));
        } catch (IOException | RuntimeException failure) {
            snapshot.close();
            throw failure;
        }
    }

    /** Writes the file, and fills in the parts and heads. */
    private final class Copying implements AutoCloseable {
        private final Path file;
        private final FileChannel out;
        private final HeldSection.Source held;
        private final Consumer<String> warnings;

        Copying(Path file, HeldSection.Source held, Consumer<String> warnings) throws IOException {
            this.held = held;
            this.file = file;
            this.warnings = warnings;
            PrivateFiles.write(file, buffer(Long.BYTES).putLong(MAGIC).array());
            out = FileChannel.open(file, StandardOpenOption.APPEND);
        }

        /** @return whether the group has an intact snapshot */
        boolean add(int groupId, GroupFolders folders) throws IOException {
            if (folders.isDiscarded(groupId)) {
                warnings.accept(folders.describeDiscarded(groupId));
                return false;
            }
            Folder folder = folders.folder(groupId);
            List<SmallSnapshot> bundled = folders.bundled(groupId);
            if (!addFile(
                    groupId,
                    folder,
                    bundled.isEmpty() ? 0 : bundled.getFirst().head().index())) {
                // On a running host, bundled snapshots may have replaced the files meanwhile.
                List<SmallSnapshot> later = folders.bundled(groupId);
                bundled = later.isEmpty() ? bundled : later;
                if (!bundled.isEmpty()) {
                    append(groupId, new ByteArrayInputStream(bundled.getFirst().asFile()));
                }
            }
            SnapshotHead head = heads.get(groupId);
            BackupFile.reportRejected(folder, head == null ? 0 : head.index(), warnings);
            return head != null;
        }

        /** @return whether the group has an intact file of that index or a later one */
        private boolean addFile(int groupId, Folder folder, long leastIndex) throws IOException {
            Set<Path> tried = new HashSet<>();
            for (Path snapshot = folder.next(tried);
                    snapshot != null && SnapshotName.index(snapshot) >= leastIndex;
                    snapshot = folder.next(tried)) {
                long offset = out.size();
                try (InputStream in = Files.newInputStream(snapshot)) {
                    append(groupId, in);
                    return true;
                } catch (IOException failure) {
                    // A running host removes a snapshot when it has newer ones, or the group is deleted.
                    if (Files.exists(snapshot) && !BackupFile.isUnusable(snapshot, warnings)) {
                        throw failure;
                    }
                    out.truncate(offset);
                }
            }
            return false;
        }

        private void append(int groupId, InputStream snapshot) throws IOException {
            long start = out.size();
            snapshot.transferTo(Channels.newOutputStream(out));
            HeldSection.append(file, start, groupId, held);
            Part part = new Part(start, out.size() - start);
            heads.put(groupId, requireIntact(file, part));
            parts.put(groupId, part);
        }

        void finish() throws IOException {
            ByteBuffer index = buffer(parts.size() * INDEX_ENTRY_LENGTH + TRAILER_LENGTH);
            parts.forEach((groupId, part) ->
                    index.putInt(groupId).putLong(part.offset()).putLong(part.length()));
            index.putInt(parts.size()).putInt(VERSION);
            CRC32C crc = new CRC32C();
            crc.update(index.array(), 0, index.position());
            index.putInt((int) crc.getValue()).flip();
            while (index.hasRemaining()) {
                out.write(index);
            }
        }

        private static ByteBuffer buffer(int length) {
            return ByteBuffer.allocate(length).order(ByteOrder.LITTLE_ENDIAN);
        }

        @Override
        public void close() throws IOException {
            out.close();
        }
    }
}
