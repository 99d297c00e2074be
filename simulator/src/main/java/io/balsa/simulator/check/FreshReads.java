package io.balsa.simulator.check;

import io.balsa.api.Freshness;
import io.balsa.simulator.Operation;
import java.util.Map;
import java.util.TreeMap;
import org.agrona.collections.Long2LongHashMap;

/** 21: a linearizable read reflects every answer given before it began, and a stale read stays within its bounds. */
final class FreshReads extends HistoryChecker {
    FreshReads(ClusterView cluster, HistoryRecord history) {
        super(cluster, history);
    }

    private final Long2LongHashMap floors = new Long2LongHashMap(-1);
    private long answered;

    /** By time: the highest index that was known from then on. */
    private final TreeMap<Long, Long> answeredAt = new TreeMap<>();

    @Override
    void onInvoked(Operation operation) {
        if (operation.kind() == Operation.Kind.QUERY) {
            floors.put(operation.id(), floorOf(operation));
        }
    }

    private long floorOf(Operation read) {
        Freshness freshness = read.freshness();
        if (freshness.ageNs() == 0) {
            return freshness.index() == 0 ? answered : freshness.index();
        }
        Map.Entry<Long, Long> then = answeredAt.lowerEntry(read.invokedNs() - freshness.ageNs());
        return Math.max(freshness.index(), then == null ? 0 : then.getValue());
    }

    @Override
    void onEnded(Operation operation) {
        long floor = floors.remove(operation.id());
        if (operation.isApplied()) {
            long index = HistoryRecord.indexOf(operation);
            if (floor > 0) {
                count.judge();
            }
            if (index < floor) {
                throw cluster.violation(
                        name(), operation + " reflects index " + index + ", before it began " + floor + " was known");
            }
            if (index > answered) {
                answered = index;
                answeredAt.put(operation.endedNs(), index);
            }
        }
    }
}
