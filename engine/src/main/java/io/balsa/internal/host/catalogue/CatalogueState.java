package io.balsa.internal.host.catalogue;

import io.balsa.api.StateSnapshot;
import io.balsa.internal.host.catalogue.Catalogue.Entry;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.TreeSet;
import org.agrona.collections.Int2IntCounterMap;
import org.agrona.collections.Int2ObjectHashMap;

/** The data of the {@link Catalogue}, and its snapshot. */
final class CatalogueState {
    private static final int SNAPSHOT_VERSION = 1;
    /** The same layout. Older releases skip the part about placement, so they must refuse a snapshot that has moves. */
    private static final int SNAPSHOT_VERSION_WITH_MOVES = 2;

    final TreeMap<Integer, Entry> byId = new TreeMap<>();
    /** For lookups that must not allocate. */
    final Int2ObjectHashMap<Entry> hashedById = new Int2ObjectHashMap<>();

    final Map<String, Entry> byName = new HashMap<>();
    final TreeSet<Integer> drained = new TreeSet<>();
    final TreeMap<Integer, Integer> successors = new TreeMap<>();
    final Moves moves = new Moves();
    // By host; they follow from the entries.
    final Int2IntCounterMap replicas = new Int2IntCounterMap(0);
    final Int2IntCounterMap preferred = new Int2IntCounterMap(0);
    int nextId = 1;
    /** Groups with lower ids began with a backup, or before a recovery. */
    int firstFoundedId;
    /** Tells the backups of different clusters apart; 0 before the first command. */
    long origin;

    Entry add(GroupSpec spec) {
        Entry entry = new Entry(
                spec,
                successors.isEmpty() && !moves.hasMoved(spec.id())
                        ? spec.founders()
                        : spec.founders().stream()
                                .map(host -> successorIn(spec.id(), host))
                                .toList());
        byId.put(spec.id(), entry);
        hashedById.put(spec.id(), entry);
        byName.put(spec.name(), entry);
        count(entry, 1);
        return entry;
    }

    void remove(Entry entry) {
        byId.remove(entry.spec().id());
        hashedById.remove(entry.spec().id());
        byName.remove(entry.spec().name());
        count(entry, -1);
    }

    private void count(Entry entry, int change) {
        entry.hosts().forEach(host -> replicas.addAndGet(host, change));
        preferred.addAndGet(entry.hosts().getFirst(), change);
    }

    /**
     * After a recovery, a group continues with replicas that were moved off these hosts. Each stays if its target is lost, and otherwise moves
     * again.
     *
     * @param sources in the order of the moves
     */
    void reopenMoves(int groupId, List<Integer> sources, List<Integer> survivors) {
        Entry entry = byId.get(groupId);
        if (entry == null) {
            return;
        }
        remove(entry);
        for (int source : sources.reversed()) {
            if (moves.targetOf(groupId, source) != 0
                    && successorOf(source) == source
                    && !survivors.contains(successorIn(groupId, source))) {
                moves.cancel(groupId, source);
            }
        }
        moves.inProgress.add(groupId);
        add(entry.spec());
    }

    int successorIn(int groupId, int host) {
        int next = moves.targetOf(groupId, host);
        next = next != 0 || successors.isEmpty() ? next : successors.getOrDefault(host, 0);
        return next == 0 ? host : successorIn(groupId, next);
    }

    int successorOf(int host) {
        Integer next = successors.isEmpty() ? null : successors.get(host);
        return next == null ? host : successorOf(next);
    }

    StateSnapshot snapshot() {
        int nextId = this.nextId;
        int firstFoundedId = this.firstFoundedId;
        long origin = this.origin;
        List<Integer> drained = List.copyOf(this.drained);
        List<Integer> replaced = List.copyOf(this.successors.keySet());
        List<Integer> successors = List.copyOf(this.successors.values());
        List<Entry> groups = List.copyOf(this.byId.values());
        int version = this.moves.isUsed() ? SNAPSHOT_VERSION_WITH_MOVES : SNAPSHOT_VERSION;
        byte[] moves = this.moves.encode();
        return stream -> {
            DataOutputStream out = new DataOutputStream(stream);
            out.writeInt(version);
            out.writeInt(nextId);
            out.writeInt(firstFoundedId);
            out.writeLong(origin);
            GroupSpec.writeIds(drained, out);
            GroupSpec.writeIds(replaced, out);
            GroupSpec.writeIds(successors, out);
            out.writeInt(groups.size());
            for (Entry group : groups) {
                group.spec().writeTo(out);
            }
            out.write(moves);
            out.flush();
        };
    }

    static CatalogueState readFrom(InputStream stream) throws IOException {
        DataInputStream in = new DataInputStream(stream);
        int version = in.readInt();
        if (version != SNAPSHOT_VERSION && version != SNAPSHOT_VERSION_WITH_MOVES) {
            throw new IOException("a newer release wrote the catalogue's snapshot; upgrade this host");
        }
        CatalogueState read = new CatalogueState();
        read.nextId = in.readInt();
        read.firstFoundedId = in.readInt();
        read.origin = in.readLong();
        read.drained.addAll(GroupSpec.readIds(in));
        List<Integer> replaced = GroupSpec.readIds(in);
        List<Integer> successors = GroupSpec.readIds(in);
        for (int i = 0; i < replaced.size(); i++) {
            read.successors.put(replaced.get(i), successors.get(i));
        }
        List<GroupSpec> groups = new ArrayList<>();
        for (int left = in.readInt(); left > 0; left--) {
            groups.add(GroupSpec.readFrom(in));
        }
        boolean hasMoves = in.read() == Moves.MARK;
        if (hasMoves) {
            read.moves.readFrom(in);
        }
        groups.forEach(read::add);
        if (!hasMoves) {
            read.byId.values().forEach(read.moves::addUnrecorded);
        }
        return read;
    }
}
