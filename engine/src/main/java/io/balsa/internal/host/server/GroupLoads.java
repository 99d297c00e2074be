package io.balsa.internal.host.server;

import io.balsa.internal.runtime.RecentLoad;
import java.util.Map;
import org.agrona.collections.Long2LongHashMap;

/** The recent load of all groups of a host. Turns report here, so that an idle replica needs no memory for it. Shard thread, or a turn. */
final class GroupLoads {
    private final RecentLoad recent = new RecentLoad();

    // Refusals by group id, in the periods that recent covers.
    private Long2LongHashMap previous = new Long2LongHashMap(0);
    private Long2LongHashMap present = new Long2LongHashMap(0);

    private long busyNs;
    private long refusals;
    private long timerNs;

    void onTimers(long tookNs, long behindMs) {
        timerNs += tookNs;
        recent.onTimers(timerNs, behindMs);
    }

    void onTurn(int groupId, long tookNs, long refused) {
        busyNs += tookNs;
        if (refused > 0) {
            refusals += refused;
            present.put(groupId, present.get(groupId) + refused);
        }
    }

    void poll(long nowNs) {
        if (recent.poll(nowNs, busyNs, refusals)) {
            Long2LongHashMap oldest = previous;
            oldest.clear();
            previous = present;
            present = oldest;
        }
    }

    long recentRefusals(int groupId) {
        return previous.get(groupId) + present.get(groupId);
    }

    void putInto(Map<String, String> values, long nowNs) {
        recent.putInto(values, nowNs, busyNs, refusals);
    }
}
