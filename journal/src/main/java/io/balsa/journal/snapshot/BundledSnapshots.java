package io.balsa.journal.snapshot;

import io.balsa.spi.SnapshotHead;
import io.balsa.spi.SnapshotStore;
import java.io.IOException;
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

/**
 * The store of a host, in which the small snapshots of many groups share a write and a sync. It keeps them in {@linkplain Bundle bundles}, and
 * both those and all other snapshots in another store. See architecture/internals/host-journal.md#small-snapshots. Any thread.
 */
public final class BundledSnapshots extends ForwardingSnapshots {
    private final Function<SmallSnapshot, byte[]> asFile;
    private final IntPredicate isDiscarded;
    private final Map<Integer, Bundle> bundles = new ConcurrentHashMap<>();
    private final Queue<Staged> staged = new ConcurrentLinkedQueue<>();

    /** The ids of the bundles that lack an intact generation. */
    private final Set<Integer> damaged = ConcurrentHashMap.newKeySet();

    private record Staged(GroupSnapshots group, SmallSnapshot snapshot, CompletableFuture<Void> durable) {}

    /** Over the files of a data directory. */
    public BundledSnapshots(SnapshotFiles files) {
        this(files, SmallSnapshot::asFile, files::isDiscarded);
    }

    /**
     * @param asFile the bytes that {@code files} would send for a snapshot
     * @param isDiscarded whether an operator wants a group to start without its snapshots
     */
    public BundledSnapshots(SnapshotStore files, Function<SmallSnapshot, byte[]> asFile, IntPredicate isDiscarded) {
        super(files);
        this.isDiscarded = isDiscarded;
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
        Arrays.stream(ids).filter(id -> id >= 0).forEach(groupIds::add);
        for (int bundleId : Arrays.stream(ids).filter(id -> id < 0).toArray()) {
            groupIds.addAll(bundle(bundleId).load(isObsolete));
        }
        for (int groupId : groupIds) {
            if (isDiscarded.test(groupId)) {
                // The mark goes last, with the group's files.
                bundleOf(groupId).delete(groupId, () -> {});
                files.deleteGroup(groupId);
            }
        }
        return groupIds.stream().mapToInt(Integer::intValue).toArray();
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
        for (int left = staged.size(); left > 0 && staged.poll() instanceof Staged next; left--) {
            var batch = batches.computeIfAbsent(bundleOf(next.group.id), _ -> new LinkedHashMap<>());
            if (batch.putIfAbsent(next.group, next) != null) {
                staged.add(next);
            }
        }
        batches.forEach(BundledSnapshots::write);
        for (int bundleId : new TreeSet<>(damaged)) {
            damaged.remove(bundleId);
            bundle(bundleId).rewrite();
        }
    }

    private static void write(Bundle bundle, Map<GroupSnapshots, Staged> batch) {
        Map<GroupSnapshots, SmallSnapshot> added = new LinkedHashMap<>();
        batch.forEach((group, next) -> added.put(group, next.snapshot));
        try {
            bundle.add(added);
            batch.values().forEach(next -> next.durable.complete(null));
        } catch (IOException | RuntimeException failure) {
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
            return new BundledWriting(head, files, snapshot -> {
                Staged next = new Staged(group, snapshot, new CompletableFuture<>());
                staged.add(next);
                return next.durable;
            });
        }

        @Override
        public Content open(SnapshotHead head) throws IOException {
            SmallSnapshot small = GroupSnapshots.find(group.bundled, head);
            return small == null ? files.open(head) : small.content();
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
