package io.balsa.journal.snapshot;

import io.balsa.spi.CarrierSafeLogger;
import io.balsa.spi.SnapshotHead;
import io.balsa.spi.SnapshotStore;
import java.io.IOException;
import java.lang.System.Logger.Level;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.Function;
import java.util.function.IntPredicate;
import org.jspecify.annotations.Nullable;

/**
 * The store of a host, in which the small snapshots of many groups share a write and a sync. It keeps them in {@linkplain Bundle bundles}, and
 * both those and all other snapshots in another store. See architecture/internals/host-journal.md#small-snapshots. Any thread.
 */
public final class BundledSnapshots extends ForwardingSnapshots {
    private static final System.Logger LOG = new CarrierSafeLogger(BundledSnapshots.class.getName());

    private final Function<SmallSnapshot, byte[]> asFile;

    /** Null over a store without a directory, in which no operator marks or deletes anything. */
    private final @Nullable GroupFolders folders;

    private final Map<Integer, Bundle> bundles = new ConcurrentHashMap<>();
    private final Queue<Staged> staged = new ConcurrentLinkedQueue<>();

    /** The ids of the bundles that lack an intact generation, or have one that must not be read again. */
    private final Set<Integer> damaged = ConcurrentHashMap.newKeySet();

    /** The groups that keep their mark {@code discard} until their bundle is written again. */
    private final Set<Integer> marked = ConcurrentHashMap.newKeySet();

    private record Staged(GroupSnapshots group, SmallSnapshot snapshot, CompletableFuture<Void> durable) {}

    /** Over the files of a data directory. */
    public BundledSnapshots(SnapshotFiles files) {
        this(files, SmallSnapshot::asFile, files.groupFolders());
    }

    /** @param asFile the bytes that {@code files} would send for a snapshot */
    public BundledSnapshots(SnapshotStore files, Function<SmallSnapshot, byte[]> asFile) {
        this(files, asFile, null);
    }

    private BundledSnapshots(
            SnapshotStore files, Function<SmallSnapshot, byte[]> asFile, @Nullable GroupFolders folders) {
        super(files);
        this.folders = folders;
        this.asFile = asFile;
    }

    private Bundle bundle(int bundleId) {
        return bundles.computeIfAbsent(bundleId, id -> new Bundle(id, files, () -> damaged.add(id)));
    }

    private Bundle bundleOf(int groupId) {
        return bundle(BundleFormat.idOf(groupId));
    }

    @Override
    public int[] openGroups() throws IOException {
        return openGroups(_ -> false);
    }

    @Override
    public int[] openGroups(IntPredicate isObsolete) throws IOException {
        int[] ids = files.openGroups(id -> id >= 0 && isObsolete.test(id));
        SortedSet<Integer> groupIds = new TreeSet<>();
        for (int bundleId : Arrays.stream(ids).filter(id -> id < 0).toArray()) {
            groupIds.addAll(bundle(bundleId).load(isObsolete.or(id -> folders != null && folders.isDiscarded(id))));
        }
        for (int id : ids) {
            if (id >= 0) {
                boolean isBundled = !groupIds.add(id);
                discardIfMarked(id, isBundled);
            }
        }
        if (!marked.isEmpty()) {
            try {
                rewriteDamaged();
            } catch (IOException failure) {
                LOG.log(Level.WARNING, "discarded snapshots are not used, and are deleted later: " + failure, failure);
            }
        }
        return groupIds.stream().mapToInt(Integer::intValue).toArray();
    }

    /** The mark goes last. */
    private void discardIfMarked(int groupId, boolean isBundled) throws IOException {
        if (folders == null || !folders.isDiscarded(groupId)) {
            return;
        }
        folders.empty(groupId);
        if (isBundled) {
            marked.add(groupId);
            damaged.add(BundleFormat.idOf(groupId));
        } else {
            folders.unmark(groupId);
        }
    }

    @Override
    public SnapshotStore ofGroup(int groupId) {
        return new OfGroup(bundleOf(groupId).group(groupId));
    }

    @Override
    public void deleteGroup(int groupId) throws IOException {
        bundleOf(groupId).delete(groupId, () -> files.deleteGroup(groupId));
    }

    @Override
    public boolean needsFlush() {
        return !staged.isEmpty() || !damaged.isEmpty();
    }

    @Override
    public void flush() throws IOException {
        Map<Bundle, Map<GroupSnapshots, Staged>> batches = new LinkedHashMap<>();
        // A second snapshot of a group, as from a replica that was started again, waits for the next generation.
        for (Staged next : staged) {
            batches.computeIfAbsent(bundleOf(next.group.id), _ -> new LinkedHashMap<>())
                    .putIfAbsent(next.group, next);
        }
        try {
            batches.forEach(BundledSnapshots::write);
        } finally {
            staged.removeIf(next -> next.durable.isDone());
        }
        rewriteDamaged();
    }

    /** Tries each bundle, and then throws the first failure. */
    private void rewriteDamaged() throws IOException {
        IOException first = null;
        for (int bundleId : new TreeSet<>(damaged)) {
            // Before the write, so that damage that is found meanwhile is not forgotten.
            damaged.remove(bundleId);
            try {
                bundle(bundleId).rewrite();
                unmarkGroupsOf(bundleId);
            } catch (IOException failure) {
                damaged.add(bundleId);
                first = first == null ? failure : first;
            }
        }
        if (first != null) {
            throw first;
        }
    }

    private void unmarkGroupsOf(int bundleId) throws IOException {
        for (int groupId : marked) {
            if (folders != null && BundleFormat.idOf(groupId) == bundleId) {
                folders.unmark(groupId);
                marked.remove(groupId);
            }
        }
    }

    /** A group looks for its snapshots by opening them, which for a bundled one reads only the memory. */
    private void probe(int bundleId) {
        if (folders != null && folders.store(bundleId).lacksAFile() && damaged.add(bundleId)) {
            LOG.log(
                    Level.WARNING,
                    "{0} is gone, and is written again from memory. Do not delete snapshots: a host needs them to"
                            + " restart",
                    folders.folder(bundleId).file("*" + SnapshotName.WHOLE));
        }
    }

    private static void write(Bundle bundle, Map<GroupSnapshots, Staged> batch) {
        Map<GroupSnapshots, SmallSnapshot> added = new LinkedHashMap<>();
        batch.forEach((group, next) -> added.put(group, next.snapshot));
        try {
            bundle.add(added);
            batch.values().forEach(next -> next.durable.complete(null));
        } catch (Throwable failure) {
            batch.values().forEach(next -> next.durable.completeExceptionally(failure));
        }
    }

    private final class OfGroup extends ForwardingSnapshots {
        private final GroupSnapshots group;

        OfGroup(GroupSnapshots group) {
            super(group.files);
            this.group = group;
        }

        @Override
        public List<SnapshotHead> list() {
            return group.list();
        }

        @Override
        public Writing writeShared(SnapshotHead head) throws IOException {
            if (head.configuration().length > BundledWriting.MAX_CONFIGURATION_BYTES) {
                return write(head);
            }
            if (files instanceof SnapshotFiles own) {
                own.deleteReceivedIfFull();
            }
            return new BundledWriting(head, files, snapshot -> {
                Staged next = new Staged(group, snapshot, new CompletableFuture<>());
                staged.add(next);
                return next.durable;
            });
        }

        @Override
        public Content open(SnapshotHead head) throws IOException {
            SmallSnapshot small = GroupSnapshots.find(group.bundled, head);
            if (small == null) {
                return files.open(head);
            }
            probe(BundleFormat.idOf(group.id));
            return small.content();
        }

        @Override
        public Sending send(SnapshotHead head) throws IOException {
            SmallSnapshot small = GroupSnapshots.find(group.bundled, head);
            return small == null ? files.send(head) : new Sent(asFile.apply(small));
        }

        @Override
        public void reject(SnapshotHead head) throws IOException {
            bundleOf(group.id).remove(group, head, () -> files.reject(head));
        }

        @Override
        public void keepAsEvidence(SnapshotHead head) throws IOException {
            bundleOf(group.id).remove(group, head, () -> files.keepAsEvidence(head));
        }

        @Override
        public void delete(SnapshotHead head) throws IOException {
            bundleOf(group.id).remove(group, head, () -> files.delete(head));
        }
    }

    /** Bytes in memory, as a snapshot that is being sent. */
    public record Sent(byte[] bytes) implements Sending {
        @Override
        public long length() {
            return bytes.length;
        }

        @Override
        public int read(long position, byte[] buffer, int offset, int count) {
            int read = Math.clamp(bytes.length - position, 0, count);
            System.arraycopy(bytes, (int) Math.min(position, bytes.length), buffer, offset, read);
            return read;
        }

        @Override
        public void close() {}
    }
}
