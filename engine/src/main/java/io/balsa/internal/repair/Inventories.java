package io.balsa.internal.repair;

import io.balsa.spi.JournalRepair;
import io.balsa.spi.JournalRepair.Range;
import io.balsa.spi.JournalRepair.TermStart;
import io.balsa.spi.LogEnd;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** What this node and the other members together know of each term. */
final class Inventories {
    private final JournalRepair own;
    /** By term, and then by member. */
    private final Map<Long, Map<Integer, Inventory>> terms = new TreeMap<>();

    Inventories(JournalRepair own) {
        this.own = own;
    }

    void put(int member, long term, Inventory inventory) {
        terms.computeIfAbsent(term, any -> new TreeMap<>()).put(member, inventory);
    }

    /** A member has not answered. */
    void forget(int member) {
        terms.values().forEach(members -> members.remove(member));
    }

    private Map<Integer, Inventory> of(long term) {
        return terms.getOrDefault(term, Map.of());
    }

    boolean hasAnswered(int member, long term) {
        return of(term).containsKey(member);
    }

    @Nullable
    TermStart startOf(long term) {
        TermStart start = own.startOf(term);
        for (Inventory inventory : of(term).values()) {
            start = TermStart.best(start, inventory.start());
        }
        return start;
    }

    LogEnd endBefore(long term) {
        return of(term).values().stream().map(Inventory::earlier).reduce(own.endBefore(term), LogEnd::max);
    }

    /** Another member that has that entry; 0 for none. */
    int holderOf(long index, long term) {
        return of(term).entrySet().stream()
                .filter(member -> member.getValue().has(index))
                .mapToInt(Map.Entry::getKey)
                .findFirst()
                .orElse(0);
    }

    /** The other members whose snapshots reach that index. */
    IntStream snapshotHolders(long index) {
        return terms.values().stream()
                .flatMap(members -> members.entrySet().stream())
                .filter(member -> member.getValue().snapshotIndex() >= index)
                .mapToInt(Map.Entry::getKey);
    }

    /** The parts of a range that some journal is known to have, ascending. */
    List<Range> available(Range range) {
        List<Range> held = new ArrayList<>(own.held(range.term(), range.first()));
        of(range.term()).values().forEach(inventory -> held.addAll(inventory.held()));
        return range.without(range.without(held));
    }

    /** The parts of a range that no log and no snapshot is known to have. */
    List<Range> missing(Range range, long ownSnapshotIndex) {
        List<Range> held = new ArrayList<>(own.held(range.term(), range.first()));
        held.add(new Range(1, ownSnapshotIndex, 0));
        for (Inventory inventory : of(range.term()).values()) {
            held.addAll(inventory.held());
            held.add(new Range(1, inventory.snapshotIndex(), 0));
        }
        return range.without(held);
    }
}
