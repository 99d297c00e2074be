package io.balsa.internal.host.server;

import io.balsa.internal.host.journal.SharedJournal;
import io.balsa.internal.runtime.LoopView;
import io.balsa.internal.runtime.StatusValues;
import io.balsa.node.Counter;
import io.balsa.node.Counters;
import io.balsa.node.LoopCounters;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** The counters that a node has about its disk, for all replicas of a host together. */
public final class HostStorage {
    /** The status value that names the group of the holding cursor. */
    public static final String CURSOR_GROUP = "holding_cursor_group";

    private static final List<Counter> SUMMED =
            List.of(Counter.JOURNAL_ENTRIES_LOST, Counter.SNAPSHOTS_DAMAGED, Counter.SNAPSHOTS_REPAIRED);
    private static final List<Counter> HIGHEST =
            List.of(Counter.READ_ONLY, Counter.MISSING_STATE_INDEX, Counter.CURSOR_HELD_ENTRIES);

    private final LoopCounters counters = new LoopCounters();
    private final Map<Long, Long> heldByMember = new LinkedHashMap<>();
    private String cursor = "";
    private String cursorGroup = "";

    HostStorage(Shard shard) {
        for (Replica replica : shard.replicas()) {
            LoopView loop = replica.loop();
            if (loop != null) {
                add(replica, loop.counters());
            }
        }
        SharedJournal journal = shard.setup.journal();
        counters.set(Counter.DISK_FULL, journal.isDiskFull() ? 1 : 0);
        counters.set(Counter.JOURNAL_DAMAGE_FOUND, journal.damageFound());
        counters.set(Counter.JOURNAL_DAMAGE_REPAIRED, journal.damageRepaired());
        // The catalogue never sleeps, so its view of the disk is current.
        LoopView catalogue = shard.catalogueLoop();
        counters.setDiskCauses(catalogue == null ? "" : catalogue.counters().diskShortage(), cursor);
    }

    private void add(Replica replica, Counters own) {
        for (Counter counter : SUMMED) {
            counters.add(counter, own.get(counter));
        }
        if (replica.hasEnded()) {
            return;
        }
        if (own.get(Counter.CURSOR_HELD_ENTRIES) > counters.get(Counter.CURSOR_HELD_ENTRIES)) {
            cursor = own.holdingCursor();
            cursorGroup = replica.spec.name();
        }
        // A sleeping replica's hold has yet to expire, but its log does not grow.
        long held = replica.isAsleep() ? 0 : own.get(Counter.MEMBER_HELD_ENTRIES);
        if (held > 0) {
            long member = own.get(Counter.HOLDING_MEMBER);
            long sum = heldByMember.merge(member, held, Long::sum);
            if (sum > counters.get(Counter.MEMBER_HELD_ENTRIES)) {
                counters.set(Counter.HOLDING_MEMBER, member);
                counters.set(Counter.MEMBER_HELD_ENTRIES, sum);
            }
        }
        for (Counter counter : HIGHEST) {
            counters.raise(counter, own.get(counter));
        }
    }

    Counters counters() {
        return counters;
    }

    /** Replaces the values of the catalogue's replica. */
    void putInto(Map<String, String> values) {
        Map<String, Object> own = new LinkedHashMap<>();
        StatusValues.addStorage(own, counters);
        own.forEach((name, value) -> values.put(name, String.valueOf(value)));
        if (!cursor.isEmpty()) {
            values.put(CURSOR_GROUP, cursorGroup);
        }
    }
}
