package io.balsa.journal.backup;

import io.balsa.journal.errors.FileErrors;
import io.balsa.journal.snapshot.SnapshotCopies;
import io.balsa.spi.LogSource;
import io.balsa.spi.SnapshotHead;
import io.balsa.spi.SnapshotStore;
import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Reads the directory of a continuous backup, whose writer may run. {@link Manifest#read} tells what it holds without reading the log. */
public final class BackupDirectory {
    private BackupDirectory() {}

    public static boolean isOne(Path path) {
        return Files.isRegularFile(path.resolve(Manifest.NAME));
    }

    /**
     * What is durable now. The writer deletes no file until the result is closed.
     *
     * @throws IOException if the manifest is damaged, or nothing has been copied yet
     */
    public static LogSource read(Path directory) throws IOException {
        Closeable lock = ReadLock.acquire(directory);
        try {
            Manifest manifest = Manifest.read(directory);
            if (manifest.groups().stream().allMatch(group -> group.ranges().isEmpty())) {
                throw new IOException(
                        "the backup " + directory + " is empty; let balsa backup --follow catch up first");
            }
            if (manifest.isOfHosts()) {
                return new Groups(directory, manifest, lock);
            }
            Manifest.Group group = manifest.groups().getFirst();
            return new RangeSource(
                    directory.toString(),
                    new GroupFiles(directory, manifest.id(), group.id()),
                    group.ranges(),
                    group.currentAtMs(),
                    lock);
        } catch (IOException | RuntimeException failure) {
            lock.close();
            throw failure;
        }
    }

    /**
     * Checks every checksum, and that the log of each range is continuous.
     *
     * @param damage is told each file that is damaged or missing
     * @return what was checked
     * @throws IOException if the manifest cannot be read
     */
    public static Manifest verify(Path directory, Consumer<String> damage) throws IOException {
        try (Closeable lock = ReadLock.acquire(directory)) {
            Manifest manifest = Manifest.read(directory);
            for (Manifest.Group group : manifest.groups()) {
                GroupFiles files = new GroupFiles(directory, manifest.id(), group.id());
                for (Manifest.Range range : group.ranges()) {
                    verifySnapshots(files, range, damage);
                    verifyLog(files, range, damage);
                }
            }
            return manifest;
        }
    }

    private static void verifySnapshots(GroupFiles files, Manifest.Range range, Consumer<String> damage)
            throws IOException {
        boolean hasBase = range.base() == 0;
        for (Path file : files.snapshots.files()) {
            hasBase |= SnapshotCopies.index(file) == range.base();
            try {
                if (range.contains(SnapshotCopies.index(file))
                        && !files.snapshots.file(SnapshotCopies.verify(file)).equals(file)) {
                    damage.accept(file + " holds another snapshot than its name says");
                }
            } catch (IOException failure) {
                damage.accept(FileErrors.describe(failure));
            }
        }
        if (!hasBase) {
            damage.accept(FileErrors.describe(RangeSource.missingBase(files, range)));
        }
    }

    /** After damage it goes on with the next segment. */
    private static void verifyLog(GroupFiles files, Manifest.Range range, Consumer<String> damage) throws IOException {
        NavigableSet<Long> segments = files.segments();
        Long from = range.base() + 1;
        while (from != null && from <= range.lastIndex()) {
            long next = from;
            try (SegmentReader entries = new SegmentReader(files, range, next)) {
                for (var entry = entries.next(); entry != null; entry = entries.next()) {
                    next = entry.lastIndex() + 1;
                }
            } catch (IOException failure) {
                damage.accept(FileErrors.describe(failure));
            }
            from = segments.higher(next);
        }
    }

    /** The groups of hosts. */
    private static final class Groups implements LogSource {
        private final Path directory;
        private final long backupId;
        private final Map<Integer, Manifest.Group> groups;
        private final Closeable lock;

        Groups(Path directory, Manifest manifest, Closeable lock) {
            this.directory = directory;
            this.backupId = manifest.id();
            this.groups = manifest.groups().stream().collect(Collectors.toMap(Manifest.Group::id, group -> group));
            this.lock = lock;
        }

        @Override
        public String name() {
            return directory.toString();
        }

        @Override
        public boolean isOfHosts() {
            return true;
        }

        @Override
        public @Nullable LogSource ofGroup(int groupId) {
            Manifest.Group group = groups.get(groupId);
            if (group == null || group.ranges().isEmpty()) {
                return null;
            }
            GroupFiles files = new GroupFiles(directory, backupId, groupId);
            return new RangeSource(files.path.toString(), files, group.ranges(), group.currentAtMs(), () -> {});
        }

        @Override
        public List<SnapshotHead> snapshots() throws IOException {
            throw needsGroup();
        }

        @Override
        public SnapshotStore.Content open(SnapshotHead head) throws IOException {
            throw needsGroup();
        }

        @Override
        public long firstIndex() throws IOException {
            throw needsGroup();
        }

        @Override
        public long commitIndex() throws IOException {
            throw needsGroup();
        }

        @Override
        public long lastIndex() throws IOException {
            throw needsGroup();
        }

        @Override
        public Entries read(long fromIndex) throws IOException {
            throw needsGroup();
        }

        private IOException needsGroup() {
            return new IOException(directory + " is a backup of hosts; name a group");
        }

        @Override
        public void close() throws IOException {
            lock.close();
        }
    }
}
