package io.balsa.internal.host.catalogue;

import java.io.DataInput;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import org.agrona.collections.Int2ObjectHashMap;
import org.agrona.collections.IntArrayList;

/** The part of the catalogue's state that is about moving single replicas. */
public final class Moves {
    /** The first byte of this part in a snapshot. That of an older release ends before it. */
    static final byte MARK = 1;

    /** Hosts that are being emptied. */
    final Set<Integer> evacuated = new TreeSet<>();
    /** Groups whose members are not known to match the catalogue yet. */
    final Set<Integer> inProgress = new TreeSet<>();
    /** Groups whose hosts were named. Older snapshots lack this, so hosts may differ in it, and no command may depend on it. */
    final Set<Integer> pinned = new TreeSet<>();

    private final Int2ObjectHashMap<OfGroup> byGroup = new Int2ObjectHashMap<>();

    /** The last group of such an older snapshot. */
    private int lastUnrecordedId;

    /** Bounded by the number of hosts, however often the group moves. */
    private static final class OfGroup {
        /** Each host that a replica has left and none has returned to, and where it went. In the order of the moves. */
        final IntArrayList pairs = new IntArrayList();
        /** After the last move. Empty if that is from an older snapshot, in which the pairs lead there from the founders. */
        List<Integer> hosts = List.of();

        int count;
    }

    Moves() {}

    public boolean isEvacuated(int host) {
        return evacuated.contains(host);
    }

    /** The ids of the groups that are moving. */
    public Set<Integer> inProgress() {
        return Collections.unmodifiableSet(inProgress);
    }

    /** Whether a replica was moved off this host, and a leader has reported the end of that move. */
    public boolean hasLeft(int groupId, int host) {
        return targetOf(groupId, host) != 0 && !inProgress.contains(groupId);
    }

    /** Whether a group may move just for balance. One from an older snapshot may be pinned, so it stays. */
    public boolean mayBalance(int groupId) {
        return !pinned.contains(groupId) && groupId > lastUnrecordedId;
    }

    /** Whether a replica has ever moved, or a host is evacuated. */
    public boolean isUsed() {
        return !byGroup.isEmpty() || !evacuated.isEmpty();
    }

    boolean hasMoved(int groupId) {
        return byGroup.containsKey(groupId);
    }

    /** How many moves a group has begun. */
    public int countOf(int groupId) {
        OfGroup group = byGroup.get(groupId);
        return group == null ? 0 : group.count;
    }

    /** The hosts whose successors have the replicas of a group. */
    List<Integer> lastHostsOf(GroupSpec spec) {
        OfGroup group = byGroup.get(spec.id());
        return group == null || group.hosts.isEmpty() ? spec.founders() : group.hosts;
    }

    /** Where the replica on a host was moved; 0 if it was not, or one has returned since. */
    int targetOf(int groupId, int source) {
        OfGroup group = byGroup.get(groupId);
        for (int i = 0; group != null && i < group.pairs.size(); i += 2) {
            if (group.pairs.getInt(i) == source) {
                return group.pairs.getInt(i + 1);
            }
        }
        return 0;
    }

    void begin(Catalogue.Entry entry, int source, int target) {
        int groupId = entry.spec().id();
        OfGroup group = of(groupId);
        int returned = 2 * sourcesOf(groupId).indexOf(target);
        if (returned >= 0) {
            group.pairs.removeAt(returned + 1);
            group.pairs.removeAt(returned);
        }
        link(groupId, source, target);
        group.hosts = entry.hosts().stream()
                .map(host -> host == source ? target : host)
                .toList();
        group.count++;
        inProgress.add(groupId);
    }

    /** Records only that a member on the source is to be replaced by the target, or by the successor of that. */
    void link(int groupId, int source, int target) {
        of(groupId).pairs.addAll(List.of(source, target));
    }

    /** The hosts that replicas of a group were moved off and have not returned to, in the order of the moves. */
    public List<Integer> sourcesOf(int groupId) {
        OfGroup group = byGroup.get(groupId);
        List<Integer> sources = new ArrayList<>();
        for (int i = 0; group != null && i < group.pairs.size(); i += 2) {
            sources.add(group.pairs.getInt(i));
        }
        return sources;
    }

    private OfGroup of(int groupId) {
        return byGroup.computeIfAbsent(groupId, (int unused) -> new OfGroup());
    }

    void forget(int groupId) {
        byGroup.remove(groupId);
        inProgress.remove(groupId);
        pinned.remove(groupId);
    }

    /** A restored group is as free to move as it was before its backup. */
    void keepPin(Catalogue.Entry group, Moves before) {
        if (before.pinned.contains(group.spec().id())) {
            pinned.add(group.spec().id());
        } else if (group.spec().id() <= before.lastUnrecordedId) {
            addUnrecorded(group);
        }
    }

    void addUnrecorded(Catalogue.Entry group) {
        lastUnrecordedId = Math.max(lastUnrecordedId, group.spec().id());
    }

    byte[] encode() {
        return CatalogueCalls.encode(MARK, out -> {
            for (Set<Integer> ids : sets()) {
                GroupSpec.writeIds(List.copyOf(ids), out);
            }
            out.writeInt(lastUnrecordedId);
            List<Integer> groups = byGroup.keySet().stream().sorted().toList();
            GroupSpec.writeIds(groups, out);
            for (int groupId : groups) {
                GroupSpec.writeIds(of(groupId).pairs, out);
                GroupSpec.writeIds(of(groupId).hosts, out);
                out.writeInt(of(groupId).count);
            }
        });
    }

    /** Reads what follows the mark. */
    void readFrom(DataInput in, boolean hasReturns) throws IOException {
        for (Set<Integer> ids : sets()) {
            ids.addAll(GroupSpec.readIds(in));
        }
        lastUnrecordedId = in.readInt();
        for (int groupId : GroupSpec.readIds(in)) {
            OfGroup group = of(groupId);
            group.pairs.addAll(GroupSpec.readIds(in));
            group.hosts = hasReturns ? GroupSpec.readIds(in) : List.of();
            group.count = hasReturns ? in.readInt() : group.pairs.size() / 2;
        }
    }

    private List<Set<Integer>> sets() {
        return List.of(evacuated, inProgress, pinned);
    }
}
