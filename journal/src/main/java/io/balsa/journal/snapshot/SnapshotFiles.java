package io.balsa.journal.snapshot;

import io.balsa.journal.disk.GradualDeleter;
import io.balsa.journal.errors.DiskShortage;
import io.balsa.journal.errors.FileErrors;
import io.balsa.journal.scrub.DirectFile;
import io.balsa.spi.CarrierSafeLogger;
import io.balsa.spi.DiskWork;
import io.balsa.spi.EventStore;
import io.balsa.spi.JournalException;
import io.balsa.spi.SnapshotHead;
import io.balsa.spi.SnapshotStore;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.IntConsumer;
import java.util.function.IntPredicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The snapshots of a node, in the folder {@code snapshots} of its data directory. {@link SnapshotFormat} describes the files. */
public final class SnapshotFiles implements SnapshotStore {
    /** Begins the line with which a check reports a damaged snapshot. */
    public static final String DAMAGED = "WARNING: ";

    private static final System.Logger LOG = new CarrierSafeLogger(SnapshotFiles.class.getName());
    static final String FOLDER = "snapshots";

    private final Folder folder;
    private final KeptSnapshots kept;
    private final EventFiles events;
    /** Null in the store of a group. */
    private final @Nullable GroupFolders groups;

    private final ReentrantLock writing = new ReentrantLock();
    private final ReentrantLock receiving = new ReentrantLock();
    private @Nullable SnapshotWriter written;
    private @Nullable ReceivedSnapshot received;
    private volatile boolean isClosed;

    /** False in a group that has no folder, whose bundled snapshots so cause no search for partly received ones. */
    private volatile boolean mayHaveReceived;

    private volatile List<Long> rejectedIndexes = List.of();
    private volatile @Nullable BiConsumer<SnapshotHead, IOException> damageListener;

    SnapshotFiles(Folder folder, @Nullable GroupFolders groups) {
        this.groups = groups;
        this.folder = folder;
        this.kept = new KeptSnapshots(folder);
        this.events = new EventFiles(folder);
    }

    /**
     * Opens the snapshots in a data directory that this process has locked, and clears away what a crash left. Of each file the beginning
     * and the end are read; one that is damaged there is rejected.
     *
     * @throws JournalException when a file cannot be read, or was written by a later release; the message names it
     */
    public static SnapshotFiles open(Path directory) {
        return open(directory, FileOperations.REAL);
    }

    /**
     * As {@link #open(Path)}.
     *
     * @param spare what a snapshot may take where the disk has no other room
     * @param deleter of the journal in that directory, whose scheduler the snapshots use too
     */
    public static SnapshotFiles open(Path directory, SpareRoom spare, GradualDeleter deleter) {
        return open(directory, FileOperations.scheduled(deleter), spare);
    }

    static SnapshotFiles open(Path directory, FileOperations disk) {
        return open(directory, disk, SpareRoom.NONE);
    }

    static SnapshotFiles open(Path directory, FileOperations disk, SpareRoom spare) {
        SnapshotFiles files = new SnapshotFiles(
                new Folder(directory.resolve(FOLDER), disk, spare), new GroupFolders(directory, disk, spare));
        try {
            files.load();
            return files;
        } catch (IOException failure) {
            throw new JournalException(FileErrors.describe(failure), failure);
        }
    }

    /** The newest snapshot in a data directory that is whole as far as its beginning and its end tell; null for none. Changes nothing. */
    public static @Nullable SnapshotHead newest(Path directory) throws IOException {
        return newest(new Folder(directory.resolve(FOLDER)));
    }

    /** As {@link #newest(Path)}, for a group of a host that has none in a bundle, such as the catalogue. */
    public static @Nullable SnapshotHead newestOfGroup(Path directory, int groupId) throws IOException {
        GroupFolders folders = new GroupFolders(directory, FileOperations.REAL, SpareRoom.NONE);
        return folders.isDiscarded(groupId) ? null : newest(folders.folder(groupId));
    }

    private static @Nullable SnapshotHead newest(Folder folder) throws IOException {
        for (Path file : folder.files(SnapshotName.WHOLE)) {
            try {
                return headOf(file);
            } catch (DamagedSnapshot damage) {
                // The node takes the one before. newestIntact reports the damage.
            }
        }
        return null;
    }

    /**
     * Checks all snapshots of a data directory.
     *
     * @param report is given a line for each file, newest first
     * @return the newest one that is intact, which is the one that a node would restore; null for none
     * @throws IOException when a file cannot be read or is of a later release, which keeps a node from starting
     */
    public static @Nullable SnapshotHead newestIntact(Path directory, Consumer<String> report) throws IOException {
        return newestIntact(new Folder(directory.resolve(FOLDER)), report);
    }

    /** Whether an entry of a data directory holds the snapshots of a node, or of a host's groups. */
    public static boolean isFolder(Path entry) {
        return entry.endsWith(FOLDER) || entry.endsWith(GroupFolders.FOLDER);
    }

    /** As {@link #newestIntact(Path, Consumer)}, for all groups of a host. Returns those that have one, by id. */
    public static Map<Integer, SnapshotHead> checkGroups(Path directory, Consumer<String> report) throws IOException {
        GroupFolders folders = new GroupFolders(directory, FileOperations.REAL, SpareRoom.NONE);
        Map<Integer, SnapshotHead> heads = new HashMap<>();
        for (int id : folders.list()) {
            if (folders.isDiscarded(id)) {
                // The bundles came first.
                heads.remove(id);
                report.accept(folders.describeDiscarded(id));
                continue;
            }
            SnapshotHead newest = newestIntact(folders.folder(id), report);
            if (id < 0) {
                BundleFormat.readNewest(folders.folder(id), _ -> {})
                        .forEach((groupId, bundled) ->
                                heads.put(groupId, bundled.getFirst().head()));
            } else if (newest != null) {
                heads.merge(id, newest, (bundled, own) -> bundled.index() > own.index() ? bundled : own);
            }
        }
        return heads;
    }

    /** Opens a snapshot that {@link #checkGroups} returned. Changes nothing in the directory. */
    public static Content openOfGroup(Path directory, int groupId, SnapshotHead head) throws IOException {
        GroupFolders folders = new GroupFolders(directory, FileOperations.REAL, SpareRoom.NONE);
        if (GroupSnapshots.find(folders.bundled(groupId), head) instanceof SmallSnapshot bundled) {
            return bundled.content();
        }
        for (Path file : folders.folder(groupId).files(SnapshotName.WHOLE)) {
            SnapshotInUse opened = new SnapshotInUse(file, () -> {});
            try {
                return new StateStream(opened, head);
            } catch (DamagedSnapshot another) {
                opened.close();
            } catch (IOException failure) {
                opened.close();
                throw failure;
            }
        }
        throw new IOException("the snapshot of group " + groupId + " at index " + head.index() + " is gone");
    }

    private static @Nullable SnapshotHead newestIntact(Folder folder, Consumer<String> report) throws IOException {
        SnapshotHead newest = null;
        for (Path file : folder.files(SnapshotName.WHOLE)) {
            try {
                SnapshotHead head = requireIntact(file);
                report.accept(file + ": intact, up to index " + head.index() + " of term " + head.term());
                newest = newest == null ? head : newest;
            } catch (DamagedSnapshot damage) {
                report.accept(DAMAGED + damage.getMessage());
            }
        }
        return newest;
    }

    /** @throws DamagedSnapshot when a block is missing or changed */
    static SnapshotHead requireIntact(Path file) throws IOException {
        try (SnapshotInUse opened = new SnapshotInUse(file, () -> {})) {
            BlockReader blocks = opened.blocks();
            SnapshotHead head = blocks.head();
            blocks.readToEnd();
            return head;
        }
    }

    void load() throws IOException {
        mayHaveReceived = true;
        folder.files(SnapshotName.WRITTEN).forEach(folder::delete);
        List<Path> whole = folder.files(SnapshotName.WHOLE);
        if (!whole.isEmpty()) {
            // The last life may have ended before it did: older files go only when the newer ones stay.
            folder.sync();
        }
        for (Path file : whole) {
            try {
                kept.add(headOf(file), file);
            } catch (DamagedSnapshot damage) {
                LOG.log(System.Logger.Level.WARNING, "{0}. It is set aside and replaced", damage.getMessage());
                folder.reject(file);
                noteRejected(SnapshotName.index(file));
            }
        }
        kept.heads().stream().findFirst().ifPresent(newest -> deleteReceived(newest.index()));
        events.load();
    }

    static SnapshotHead headOf(Path file) throws IOException {
        try (SnapshotInUse opened = new SnapshotInUse(file, () -> {})) {
            BlockReader blocks = opened.blocks();
            SnapshotHead head = blocks.head();
            blocks.requireEnd();
            return head;
        }
    }

    @Override
    public List<SnapshotHead> list() {
        return kept.heads();
    }

    @Override
    public EventStore events() {
        return events;
    }

    @Override
    public long freeBytes() throws IOException {
        return folder.freeBytes();
    }

    @Override
    public String shortage() {
        return switch (Objects.requireNonNullElse(folder.journal().shortage(), DiskShortage.SPACE)) {
            case SPACE -> "space";
            case INODES -> "inodes";
            case QUOTA -> "quota";
        };
    }

    @Override
    public Writing write(SnapshotHead head) throws IOException {
        deleteReceivedIfFull();
        writing.lock();
        try {
            requireOpen();
            if (written != null) {
                written.close();
            }
            folder.create();
            written = new SnapshotWriter(folder, head, this::addWritten);
            return written;
        } finally {
            writing.unlock();
        }
    }

    private void addWritten(SnapshotHead head, Path file) {
        kept.add(head, file);
        releaseWriter();
        tryDeleteReceived(head.index());
    }

    /** Before a snapshot is written. A failed transfer may hold the reserve, and without that snapshot no log is purged to let it continue. */
    void deleteReceivedIfFull() {
        if (folder.journal().shortage() != null) {
            tryDeleteReceived(Long.MAX_VALUE);
        }
    }

    void tryDeleteReceived(long upToIndex) {
        if (mayHaveReceived && receiving.tryLock()) {
            try {
                deleteReceived(upToIndex);
            } finally {
                receiving.unlock();
            }
        }
    }

    /** A writer holds a large buffer, which an idle group must not keep. */
    private void releaseWriter() {
        if (writing.tryLock()) {
            try {
                if (written != null && written.isEnded()) {
                    written = null;
                }
            } finally {
                writing.unlock();
            }
        }
    }

    /** Deletes partly received snapshots up to an index, unless a transfer is in progress. */
    private void deleteReceived(long upToIndex) {
        if (received != null && received.isOpen()) {
            return;
        }
        try {
            folder.files(SnapshotName.RECEIVED).stream()
                    .filter(file -> SnapshotName.index(file) <= upToIndex)
                    .forEach(folder::delete);
        } catch (IOException unreadable) {
            LOG.log(System.Logger.Level.WARNING, "old files stay: {0}", FileErrors.describe(unreadable));
        }
    }

    @Override
    public InputStream read(SnapshotHead head) throws IOException {
        return open(head).state();
    }

    @Override
    public Content open(SnapshotHead head) throws IOException {
        SnapshotInUse file = kept.open(head);
        try {
            return new StateStream(file, head);
        } catch (IOException | RuntimeException failure) {
            file.close();
            throw failure;
        }
    }

    @Override
    public void reject(SnapshotHead head) throws IOException {
        kept.setAside(head, SnapshotName.REJECTED);
        noteRejected(head.index());
    }

    @Override
    public void keepAsEvidence(SnapshotHead head) throws IOException {
        kept.setAside(head, SnapshotName.DIVERGED);
    }

    @Override
    public void delete(SnapshotHead head) throws IOException {
        kept.delete(head);
    }

    private synchronized void noteRejected(long index) {
        // A file with a foreign name was never a snapshot of this node.
        if (index != Long.MAX_VALUE) {
            rejectedIndexes =
                    Stream.concat(rejectedIndexes.stream(), Stream.of(index)).toList();
        }
    }

    @Override
    public List<Long> rejectedIndexes() {
        return rejectedIndexes;
    }

    @Override
    public void onDamage(BiConsumer<SnapshotHead, IOException> listener) {
        damageListener = listener;
    }

    @Override
    public void scrub(IntConsumer pace) {
        for (SnapshotHead head : list()) {
            try {
                scrub(head, pace);
            } catch (IOException failure) {
                BiConsumer<SnapshotHead, IOException> listener = damageListener;
                if (listener != null && !isClosed && kept.fileOf(head) != null) {
                    listener.accept(head, failure);
                }
            }
        }
        events.scrub(pace);
        if (groups != null) {
            groups.stores().forEach(group -> group.scrub(pace));
        }
    }

    /** Gives up a snapshot that newer ones replace meanwhile, so that a slow scrub does not hold its disk space. */
    private void scrub(SnapshotHead head, IntConsumer pace) throws IOException {
        Path file = kept.fileOf(head);
        if (file == null) {
            return;
        }
        try (DirectFile direct = DirectFile.open(file, pace, folder.disk().scheduler())) {
            BlockReader blocks = SnapshotInUse.afterHead(new BlockReader(file, direct), file, head);
            while (kept.fileOf(head) != null && blocks.next() != SnapshotFormat.END) {
                continue;
            }
        }
    }

    @Override
    public Sending send(SnapshotHead head) throws IOException {
        return kept.open(head).scheduledAs(DiskWork.SNAPSHOT_SEND, folder.disk().scheduler());
    }

    @Override
    public Receiving receive(SnapshotHead head, long length) throws IOException {
        mayHaveReceived = true;
        Path file = folder.file(SnapshotName.received(head, length));
        long position = endReceiving(file);
        if (position < 0) {
            // Takes as long as reading the file does, so nobody else is to wait for it.
            position = ReceivedSnapshot.wholeBlocks(file, folder.disk().scheduler());
        }
        receiving.lock();
        try {
            requireOpen();
            closeReceived();
            folder.create();
            received = new ReceivedSnapshot(folder, head, length, position, kept::add);
            return received;
        } finally {
            receiving.unlock();
        }
    }

    /**
     * Ends what was being received, and deletes all but one file of it.
     *
     * @return where that file goes on; -1 when only its content tells
     */
    private long endReceiving(Path file) throws IOException {
        receiving.lock();
        try {
            closeReceived();
            for (Path other : folder.files(SnapshotName.RECEIVED)) {
                if (!other.equals(file)) {
                    folder.delete(other);
                }
            }
            return received == null ? -1 : received.positionIn(file);
        } finally {
            receiving.unlock();
        }
    }

    private void closeReceived() throws IOException {
        if (received != null) {
            received.close();
        }
    }

    @Override
    public int[] openGroups() throws IOException {
        return openGroups(_ -> false);
    }

    @Override
    public int[] openGroups(IntPredicate isObsolete) throws IOException {
        return groups == null ? new int[0] : groups.open(isObsolete);
    }

    @Override
    public @Nullable SnapshotStore ofGroup(int groupId) {
        return groups == null ? null : groups.store(groupId);
    }

    @Nullable
    GroupFolders groupFolders() {
        return groups;
    }

    /** Whether the file of a listed snapshot was deleted. Opens none. */
    boolean lacksAFile() {
        return kept.lacksAFile();
    }

    @Override
    public void deleteGroup(int groupId) throws IOException {
        requireOpen();
        if (groups != null) {
            groups.delete(groupId);
        }
    }

    private void requireOpen() throws IOException {
        if (isClosed) {
            throw new IOException("the snapshots are closed, as is their node");
        }
    }

    /** Gives up what is being written, keeps what was received, and begins nothing more. */
    @Override
    public void close() throws IOException {
        isClosed = true;
        events.close();
        try {
            closeOwnFiles();
        } finally {
            if (groups != null) {
                groups.close();
            }
        }
    }

    private void closeOwnFiles() throws IOException {
        writing.lock();
        try {
            if (written != null) {
                written.close();
            }
        } finally {
            writing.unlock();
        }
        receiving.lock();
        try {
            closeReceived();
        } finally {
            receiving.unlock();
        }
    }
}
