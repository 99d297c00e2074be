package io.balsa.journal.snapshot;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.function.IntPredicate;
import java.util.stream.Stream;

/**
 * The snapshots of a host's groups, in a folder {@code groups/<id>} for each group that ever had a file. A {@linkplain BundleFormat bundle} has a
 * negative id, and the folder {@code groups/bundle<id>}. Any thread.
 */
final class GroupFolders {
    static final String FOLDER = "groups";

    private static final String BUNDLE = "bundle";
    private static final String DISCARD = "discard";

    private final Path path;
    private final FileOperations disk;
    private final SpareRoom spare;
    private final Map<Integer, SnapshotFiles> stores = new ConcurrentHashMap<>();

    GroupFolders(Path directory, FileOperations disk, SpareRoom spare) {
        this.path = directory.resolve(FOLDER);
        this.disk = disk;
        this.spare = spare.shared();
    }

    /** The bundles and groups that have a folder, ascending. */
    int[] list() throws IOException {
        return list(path).stream()
                .map(folder -> String.valueOf(folder.getFileName()))
                .filter(name -> name.matches("0|[1-9][0-9]{0,9}|" + BUNDLE + "-[1-9][0-9]{0,8}"))
                .mapToLong(name -> Long.parseLong(name.replace(BUNDLE, "")))
                .filter(id -> id <= Integer.MAX_VALUE)
                .mapToInt(Math::toIntExact)
                .sorted()
                .toArray();
    }

    /** The groups that have a folder or a snapshot in a bundle, ascending. Reads the bundles first, because a snapshot may move out of one. */
    int[] listGroups(Consumer<String> warnings) throws IOException {
        SortedSet<Integer> groupIds = new TreeSet<>();
        for (int id : list()) {
            if (id < 0) {
                groupIds.addAll(BundleFormat.readNewest(folder(id), warnings).keySet());
            }
        }
        Arrays.stream(list()).filter(id -> id >= 0).forEach(groupIds::add);
        return groupIds.stream().mapToInt(Integer::intValue).toArray();
    }

    /** What the disk has of a group in its bundle, newest first. */
    List<SmallSnapshot> bundled(int groupId) throws IOException {
        return BundleFormat.readNewest(folder(BundleFormat.idOf(groupId)), _ -> {})
                .getOrDefault(groupId, List.of());
    }

    /** Loads the groups that have a folder, unless they are obsolete, and returns the ids of all. */
    int[] open(IntPredicate isObsolete) throws IOException {
        // Creating a group's folder later syncs only this one.
        new Folder(path, disk, spare).create();
        spare.owner().onWritingEnded();
        int[] groupIds = list();
        if (groupIds.length > 0) {
            // The last process may have ended between creating a folder and syncing its name.
            disk.syncFolder(path);
        }
        for (int groupId : groupIds) {
            if (!isObsolete.test(groupId)) {
                store(groupId).load();
            }
        }
        return groupIds;
    }

    /** Makes no system call. */
    SnapshotFiles store(int groupId) {
        return stores.computeIfAbsent(groupId, id -> new SnapshotFiles(folder(id), null));
    }

    /** A live view. */
    Collection<SnapshotFiles> stores() {
        return stores.values();
    }

    Folder folder(int groupId) {
        return new Folder(path.resolve((groupId < 0 ? BUNDLE : "") + groupId), disk, spare);
    }

    /** An operator cannot move a group's snapshots out of a bundle, and marks its folder instead. None of them counts then. */
    boolean isDiscarded(int groupId) {
        return groupId >= 0 && folder(groupId).file(DISCARD).toFile().exists();
    }

    /** What a command that reads the directory says about such a group. */
    String describeDiscarded(int groupId) {
        return "the snapshots of group " + groupId + " are not used, because of "
                + folder(groupId).file(DISCARD);
    }

    /** Durable on return, and only after the deletions before it. */
    void unmark(int groupId) throws IOException {
        if (isDiscarded(groupId)) {
            Folder folder = folder(groupId);
            folder.sync();
            disk.delete(folder.file(DISCARD));
            folder.sync();
        }
    }

    /** Closes a group's store, and deletes all in its folder but the mark. */
    void empty(int groupId) throws IOException {
        SnapshotFiles store = stores.remove(groupId);
        if (store != null) {
            store.close();
        }
        for (Path file : list(path.resolve(Integer.toString(groupId)))) {
            if (!file.endsWith(DISCARD)) {
                disk.delete(file);
            }
        }
    }

    /** Durable on return, because the group may get a new replica here, which must not find these snapshots after a crash. */
    void delete(int groupId) throws IOException {
        empty(groupId);
        Path folder = path.resolve(Integer.toString(groupId));
        if (isDiscarded(groupId)) {
            disk.delete(folder.resolve(DISCARD));
        }
        disk.delete(folder);
        if (Files.isDirectory(path)) {
            disk.syncFolder(path);
        }
    }

    /** Closes every store, and then throws the first failure. */
    void close() throws IOException {
        IOException first = null;
        for (SnapshotFiles store : stores.values()) {
            try {
                store.close();
            } catch (IOException failure) {
                first = first == null ? failure : first;
            }
        }
        if (first != null) {
            throw first;
        }
    }

    private static List<Path> list(Path folder) throws IOException {
        try (Stream<Path> files = Files.list(folder)) {
            return files.toList();
        } catch (NoSuchFileException none) {
            return List.of();
        } catch (UncheckedIOException cause) {
            throw cause.getCause();
        }
    }
}
