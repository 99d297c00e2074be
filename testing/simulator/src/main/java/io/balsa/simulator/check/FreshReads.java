package io.balsa.simulator.check;

import io.balsa.api.Freshness;
import io.balsa.internal.client.SessionCalls;
import io.balsa.simulator.Operation;
import java.util.BitSet;
import java.util.IdentityHashMap;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import org.agrona.collections.Long2LongHashMap;

/**
 * 21: a linearizable read reflects every answer given before it began, and a stale read stays within its bounds and reflects every answer that its own
 * process was given. The index of a read is that of a state which was queried while the read was open.
 */
final class FreshReads extends HistoryChecker {
    FreshReads(ClusterView cluster, HistoryRecord history) {
        super(cluster, history);
    }

    private final Long2LongHashMap floors = new Long2LongHashMap(-1);
    private long answered;

    /** By time: the highest index that was known from then on. */
    private final TreeMap<Long, Long> answeredAt = new TreeMap<>();

    /** By process, and then by the last operation that had begun: the highest index that the process knew from then on. */
    private final Map<SessionCalls, TreeMap<Long, Long>> answeredIn = new IdentityHashMap<>();

    private long lastInvoked;

    /** The indexes that reached a state machine. The last of them names a state. */
    private final BitSet commands = new BitSet();

    /** By state: when it has last answered a query. */
    private final Long2LongHashMap queriedAtNs = new Long2LongHashMap(-1);

    @Override
    void onCommand(NodeView node, AppliedCommand command) {
        commands.set(Math.toIntExact(command.index()));
    }

    @Override
    void onQuery(NodeView node, long nowNs) {
        queriedAtNs.put(stateAt(node.appliedByMachine()), nowNs);
    }

    private long stateAt(long index) {
        return Math.max(0, commands.previousSetBit(Math.toIntExact(index)));
    }

    @Override
    void onInvoked(Operation operation) {
        lastInvoked = operation.id();
        if (operation.kind() == Operation.Kind.QUERY) {
            floors.put(operation.id(), floorOf(operation));
        }
    }

    /** A read from before a recovery was judged in the history that answered it. */
    private boolean isWatchedRead(Operation operation) {
        return operation.kind() == Operation.Kind.QUERY
                && history.equals(cluster.followed())
                && (!history.isRecovered() || operation.endedNs() > history.id.beganNs);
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
            if (isWatchedRead(operation) && queriedAtNs.get(stateAt(index)) < operation.invokedNs()) {
                throw cluster.violation(name(), operation + " has index " + index + ", but another state answered it");
            }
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
            if (operation.source() instanceof Operation.Source source) {
                onAnsweredIn(source.calls().session(), operation, index);
            }
        }
    }

    private void onAnsweredIn(SessionCalls process, Operation operation, long index) {
        TreeMap<Long, Long> known = answeredIn.computeIfAbsent(process, _ -> new TreeMap<>(Map.of(0L, 0L)));
        long floor = Objects.requireNonNull(known.lowerEntry(operation.id())).getValue();
        if (operation.kind() == Operation.Kind.QUERY && index < floor) {
            throw cluster.violation(
                    name(), operation + " reflects index " + index + ", after its own process had reported " + floor);
        }
        if (index > known.lastEntry().getValue()) {
            known.put(lastInvoked, index);
        }
    }
}
