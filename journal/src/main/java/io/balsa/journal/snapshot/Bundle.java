package io.balsa.journal.snapshot;

import io.balsa.spi.CarrierSafeLogger;
import io.balsa.spi.DamagedSnapshotException;
import io.balsa.spi.SnapshotHead;
import io.balsa.spi.SnapshotStore;
import java.io.IOException;
import java.io.InputStream;
import java.lang.System.Logger.Level;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.IntPredicate;

/**
 * The small snapshots of some groups, in memory and in two generations on the disk (see {@link BundleFormat}). Each write replaces the older
 * generation, and adds at most one snapshot of a group. So that generation has what a group's log reaches back to, if the newer one is damaged.
 * Any thread.
 */
final class Bundle {
    private static final System.Logger LOG = new CarrierSafeLogger(Bundle.class.getName());

    private final int id;
    private final SnapshotStore host;
    private final Runnable onDamage;
    private final Map<Integer, GroupSnapshots> groups = new ConcurrentHashMap<>();

    /** The groups of which either generation may have a snapshot. */
    private final Set<Integer> stored = new HashSet<>();

    private long generation;

    /** An operation on a group's own files. */
    interface Step {
        void run() throws IOException;
    }

    /**
     * @param host has the files of this bundle and of its groups
     * @param onDamage asks for a {@link #rewrite}, without blocking
     */
    Bundle(int id, SnapshotStore host, Runnable onDamage) {
        this.id = id;
        this.host = host;
        this.onDamage = onDamage;
    }

    /** Does not block. */
    GroupSnapshots group(int groupId) {
        return groups.computeIfAbsent(
                groupId, _ -> new GroupSnapshots(groupId, Objects.requireNonNull(host.ofGroup(groupId))));
    }

    /** Reads both generations. The newest intact one counts. @return the groups that either has */
    synchronized Set<Integer> load(IntPredicate isObsolete) throws IOException {
        SnapshotStore files = files();
        Map<Integer, List<SmallSnapshot>> newest = new HashMap<>();
        long newestIntact = 0;
        for (SnapshotHead head : files.list()) {
            try (InputStream state = files.read(head)) {
                Map<Integer, List<SmallSnapshot>> content = BundleFormat.read(state);
                stored.addAll(content.keySet());
                if (newestIntact == 0) {
                    newestIntact = head.index();
                    newest.putAll(content);
                }
            } catch (DamagedSnapshotException damage) {
                LOG.log(Level.WARNING, "{0}. It is set aside and replaced", damage.getMessage());
                files.reject(head);
            }
        }
        generation = files.rejectedIndexes().stream().reduce(newestIntact, Math::max);
        for (Map.Entry<Integer, List<SmallSnapshot>> found : newest.entrySet()) {
            if (!isObsolete.test(found.getKey())) {
                GroupSnapshots group = group(found.getKey());
                group.bundled = found.getValue();
                deleteSuperseded(group);
            }
        }
        if (files.list().size() < KeptSnapshots.KEPT && !stored.isEmpty()) {
            onDamage.run();
        }
        return Set.copyOf(stored);
    }

    private SnapshotStore files() {
        SnapshotStore files = Objects.requireNonNull(host.ofGroup(id));
        files.onDamage((_, failure) -> {
            LOG.log(Level.WARNING, "{0}. It is written again from memory", failure.getMessage());
            onDamage.run();
        });
        return files;
    }

    /** Stores one more snapshot of each of these groups, in one write. They are listed once that is durable. */
    synchronized void add(Map<GroupSnapshots, SmallSnapshot> added) throws IOException {
        SortedMap<Integer, List<SmallSnapshot>> content = content();
        added.forEach((group, snapshot) -> {
            if (!group.isDeleted) {
                List<SmallSnapshot> all = new ArrayList<>(group.bundled);
                all.addFirst(snapshot);
                content.put(group.id, group.keptOf(all));
            }
        });
        write(content);
        for (GroupSnapshots group : added.keySet()) {
            if (!group.isDeleted) {
                deleteSuperseded(group);
            }
        }
    }

    /** Also the partly received files. */
    private static void deleteSuperseded(GroupSnapshots group) throws IOException {
        if (!group.bundled.isEmpty() && group.files instanceof SnapshotFiles own) {
            own.tryDeleteReceived(group.bundled.getFirst().head().index());
        }
        group.deleteSuperseded();
    }

    /** Replaces both generations. If that fails, it asks to be repeated, because the disk has what must not come back. */
    synchronized void rewrite() throws IOException {
        try {
            SortedMap<Integer, List<SmallSnapshot>> content = content();
            for (int left = KeptSnapshots.KEPT; left > 0; left--) {
                write(content);
            }
            stored.retainAll(content.keySet());
        } catch (Throwable failure) {
            onDamage.run();
            throw failure;
        }
    }

    /**
     * Takes a snapshot off a group's list in any case. Neither it nor one that it has superseded comes back, from either generation.
     *
     * @param step sets its file aside. A bundled snapshot gets one first
     */
    synchronized void remove(GroupSnapshots group, SnapshotHead head, Step step) throws IOException {
        if (!stored.contains(group.id) || group.isDeleted) {
            step.run();
            return;
        }
        List<SmallSnapshot> kept = group.keptOf(group.bundled);
        try {
            group.deleteSuperseded();
            if (GroupSnapshots.find(kept, head) instanceof SmallSnapshot snapshot) {
                copy(snapshot, group.files);
            }
        } finally {
            group.bundled =
                    kept.stream().filter(other -> !other.head().isSame(head)).toList();
            try {
                rewrite();
            } finally {
                if (GroupSnapshots.isAmong(group.files.list(), head)) {
                    step.run();
                }
            }
        }
    }

    private static void copy(SmallSnapshot snapshot, SnapshotStore files) throws IOException {
        try (SnapshotStore.Writing file = files.write(snapshot.head())) {
            file.state().write(snapshot.state());
            file.keepSessions(snapshot.sessions());
            file.keepTimers(snapshot.timers());
            file.finish();
        }
    }

    /** Durable on return, because the group may get a new replica here, which must find none of its snapshots in either generation. */
    void delete(int groupId, Step deleteFiles) throws IOException {
        synchronized (this) {
            if (groups.remove(groupId) instanceof GroupSnapshots group) {
                group.isDeleted = true;
                group.bundled = List.of();
            }
        }
        // First, because it makes room.
        deleteFiles.run();
        synchronized (this) {
            if (stored.contains(groupId)) {
                rewrite();
            }
        }
    }

    private SortedMap<Integer, List<SmallSnapshot>> content() {
        SortedMap<Integer, List<SmallSnapshot>> content = new TreeMap<>();
        groups.forEach((groupId, group) -> {
            List<SmallSnapshot> kept = group.bundled.isEmpty() ? List.of() : group.keptOf(group.bundled);
            if (!kept.isEmpty()) {
                content.put(groupId, kept);
            }
        });
        return content;
    }

    /** Afterwards the memory has only what was written. A write that fails may still be found after a restart. */
    private void write(SortedMap<Integer, List<SmallSnapshot>> content) throws IOException {
        stored.addAll(content.keySet());
        try (SnapshotStore.Writing file = files().write(BundleFormat.headOf(++generation))) {
            file.hurry();
            BundleFormat.write(content, file.state());
            file.finish();
        }
        groups.forEach((groupId, group) -> group.bundled = content.getOrDefault(groupId, List.of()));
    }
}
