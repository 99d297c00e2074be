package io.balsa.journal.snapshot;

import io.balsa.spi.EntryFrame;
import io.balsa.spi.EventStore;
import io.balsa.spi.LogSource;
import io.balsa.spi.SnapshotHead;
import io.balsa.spi.SnapshotStore;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.IntFunction;
import org.jspecify.annotations.Nullable;

/** Snapshots without a log: a backup file, or the snapshots in a data directory. Changes nothing, and keeps no file open. One thread. */
public final class SnapshotSource implements LogSource {
    private final String name;
    private final List<SnapshotHead> heads;
    private final Opener opener;
    private final @Nullable IntFunction<@Nullable LogSource> groups;

    /** Of a data directory, which has the files of events too. */
    private @Nullable Folder folder;

    /** Opens one of the snapshots. */
    @FunctionalInterface
    public interface Opener {
        SnapshotStore.Content open(SnapshotHead head) throws IOException;
    }

    /** @param heads highest index first */
    public SnapshotSource(String name, List<SnapshotHead> heads, Opener opener) {
        this(name, heads, opener, null);
    }

    private SnapshotSource(
            String name, List<SnapshotHead> heads, Opener opener, @Nullable IntFunction<@Nullable LogSource> groups) {
        this.name = name;
        this.heads = List.copyOf(heads);
        this.opener = opener;
        this.groups = groups;
    }

    /** Of the backup of a node or a host. */
    public static SnapshotSource ofBackup(Path file) throws IOException {
        if (!HostBackupFile.isOne(file)) {
            return new SnapshotSource(file.toString(), List.of(SnapshotFiles.headOf(file)), head -> open(file, head));
        }
        HostBackupFile backup = HostBackupFile.read(file);
        Map<Integer, SnapshotHead> byGroup = backup.heads();
        return new SnapshotSource(
                file.toString(),
                List.of(),
                head -> open(file, head),
                groupId -> byGroup.get(groupId) instanceof SnapshotHead head
                        ? new SnapshotSource(file.toString(), List.of(head), _ -> backup.open(groupId))
                        : null);
    }

    /** Of the data directory of a node. */
    public static SnapshotSource ofNode(Path directory) throws IOException {
        Folder folder = new Folder(directory.resolve(SnapshotFiles.FOLDER));
        return of(directory, folder).in(folder);
    }

    private SnapshotSource in(Folder withEvents) {
        folder = withEvents;
        return this;
    }

    /** Of one group in the data directory of a host. */
    public static SnapshotSource ofGroup(Path directory, int groupId) throws IOException {
        GroupFolders folders = new GroupFolders(directory, FileOperations.REAL, SpareRoom.NONE);
        if (folders.isDiscarded(groupId)) {
            return new SnapshotSource(directory.toString(), List.of(), _ -> {
                throw new IOException(folders.describeDiscarded(groupId));
            });
        }
        Folder folder = folders.folder(groupId);
        return withBundled(of(directory, folder), folders.bundled(groupId), SmallSnapshot::content)
                .in(folder);
    }

    /** Opens a snapshot of a bundle. */
    @FunctionalInterface
    public interface BundledOpener {
        SnapshotStore.Content open(SmallSnapshot snapshot) throws IOException;
    }

    /** The snapshots in a group's own files, and those in its bundle. */
    public static SnapshotSource withBundled(LogSource own, List<SmallSnapshot> bundled, BundledOpener opener)
            throws IOException {
        return new SnapshotSource(
                own.name(),
                bundled.isEmpty() ? own.snapshots() : GroupSnapshots.merge(own.snapshots(), bundled),
                head -> GroupSnapshots.find(bundled, head) instanceof SmallSnapshot small
                        ? opener.open(small)
                        : own.open(head));
    }

    private static SnapshotSource of(Path directory, Folder folder) throws IOException {
        List<SnapshotHead> heads = new ArrayList<>();
        List<Path> files = new ArrayList<>();
        for (Path file : folder.files(SnapshotName.WHOLE)) {
            try {
                heads.add(SnapshotFiles.headOf(file));
                files.add(file);
            } catch (DamagedSnapshot damage) {
                // A node would set it aside too. If no other snapshot reaches the log, the reader says so.
            }
        }
        return new SnapshotSource(directory.toString(), heads, head -> {
            for (int i = 0; i < heads.size(); i++) {
                if (heads.get(i).isSame(head)) {
                    return open(files.get(i), head);
                }
            }
            throw new IOException(directory + " has no snapshot at index " + head.index());
        });
    }

    private static SnapshotStore.Content open(Path file, SnapshotHead head) throws IOException {
        SnapshotInUse opened = new SnapshotInUse(file, () -> {});
        try {
            return new StateStream(opened, head);
        } catch (IOException | RuntimeException failure) {
            opened.close();
            throw failure;
        }
    }

    @Override
    public String name() {
        return name;
    }

    @Override
    public List<SnapshotHead> snapshots() {
        return heads;
    }

    @Override
    public SnapshotStore.Content open(SnapshotHead head) throws IOException {
        return opener.open(head);
    }

    @Override
    public @Nullable EventStore events() throws IOException {
        return folder == null ? null : EventFiles.toRead(folder);
    }

    @Override
    public long firstIndex() {
        return lastIndex() + 1;
    }

    @Override
    public long commitIndex() {
        return lastIndex();
    }

    @Override
    public long lastIndex() {
        return heads.isEmpty() ? 0 : heads.getFirst().index();
    }

    @Override
    public Entries read(long fromIndex) {
        return new Entries() {
            @Override
            public @Nullable EntryFrame next() {
                return null;
            }

            @Override
            public void close() {}
        };
    }

    @Override
    public boolean isOfHosts() {
        return groups != null;
    }

    @Override
    public @Nullable LogSource ofGroup(int groupId) {
        return groups == null ? null : groups.apply(groupId);
    }

    @Override
    public void close() {}
}
