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

/** The part of the catalogue's state that is about moving single replicas. Only a recovery takes a move back, if its target is lost. */
public final class Moves {
    /** The first byte of this part in a snapshot. That of an older release ends before it. */
    static final byte MARK = 1;

    /** Hosts that are being emptied. */
    final Set<Integer> evacuated = new TreeSet<>();
    /** Groups whose members are not known to match the catalogue yet. */
    final Set<Integer> inProgress = new TreeSet<>();
    /** Groups whose hosts were named. Older snapshots lack this, so hosts may differ in it, and no command may depend on it. */
    final Set<Integer> pinned = new TreeSet<>();

    /** By group: the source and the target of each move. */
    private final Int2ObjectHashMap<IntArrayList> byGroup = new Int2ObjectHashMap<>();

    /** The last group of such an older snapshot. */
    private int lastUnrecordedId;

    Moves() {}

    public boolean isEvacuated(int host) {
        return evacuated.contains(host);
    }

    /** The ids of the groups that are moving. */
    public Set<Integer> inProgress() {
        return Collections.unmodifiableSet(inProgress);
    }

    /** Whether the group has committed a configuration without the replica that was moved off this host. */
    public boolean hasLeft(int groupId, int host) {
        return targetOf(groupId, host) != 0 && !inProgress.contains(groupId);
    }

    /** Whether a group may move just for balance. One from an older snapshot may be pinned, so it stays. */
    public boolean mayBalance(int groupId) {
        return !pinned.contains(groupId) && groupId > lastUnrecordedId;
    }

    /** Whether the state has anything that an older release would miss. */
    public boolean isUsed() {
        return !byGroup.isEmpty() || !evacuated.isEmpty();
    }

    boolean hasMoved(int groupId) {
        return byGroup.containsKey(groupId);
    }

    /** Where the replica on a host was moved; 0 if it was not. */
    int targetOf(int groupId, int source) {
        IntArrayList pairs = byGroup.get(groupId);
        for (int i = 0; pairs != null && i < pairs.size(); i += 2) {
            if (pairs.getInt(i) == source) {
                return pairs.getInt(i + 1);
            }
        }
        return 0;
    }

    void begin(int groupId, int source, int target) {
        pairsOf(groupId).addAll(List.of(source, target));
        inProgress.add(groupId);
    }

    /** The hosts that replicas of a group were moved off, in the order of the moves. */
    public List<Integer> sourcesOf(int groupId) {
        IntArrayList pairs = byGroup.get(groupId);
        List<Integer> sources = new ArrayList<>();
        for (int i = 0; pairs != null && i < pairs.size(); i += 2) {
            sources.add(pairs.getInt(i));
        }
        return sources;
    }

    /** Takes back the move off that host. */
    void cancel(int groupId, int source) {
        int at = 2 * sourcesOf(groupId).indexOf(source);
        pairsOf(groupId).removeAt(at + 1);
        pairsOf(groupId).removeAt(at);
    }

    private IntArrayList pairsOf(int groupId) {
        return byGroup.computeIfAbsent(groupId, (int unused) -> new IntArrayList());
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
                GroupSpec.writeIds(pairsOf(groupId), out);
            }
        });
    }

    /** Reads what follows the mark. */
    void readFrom(DataInput in) throws IOException {
        for (Set<Integer> ids : sets()) {
            ids.addAll(GroupSpec.readIds(in));
        }
        lastUnrecordedId = in.readInt();
        for (int groupId : GroupSpec.readIds(in)) {
            pairsOf(groupId).addAll(GroupSpec.readIds(in));
        }
    }

    private List<Set<Integer>> sets() {
        return List.of(evacuated, inProgress, pinned);
    }
}
