package io.balsa.simulator.check;

import io.balsa.api.Command;
import io.balsa.api.StateMachine.SessionEnd;
import java.util.Map;
import java.util.TreeMap;
import org.agrona.collections.Long2LongHashMap;
import org.jspecify.annotations.Nullable;

/**
 * 58: a state machine lists exactly the open sessions, in order. One that it evicts ends as evicted, before the commands of the next entry.
 * No other end is reported to a client as an eviction. Several calls can share an index, so a session may be listed or not at the index at which it opens or ends.
 */
final class ManagedSessions extends Checker {
    private static final long NEVER = Long.MAX_VALUE;

    // By session: the first index at which any replica saw this happen.
    private final TreeMap<Long, Long> opened = new TreeMap<>();
    private final Long2LongHashMap evicted = new Long2LongHashMap(NEVER);
    private final Long2LongHashMap ended = new Long2LongHashMap(NEVER);

    /** The evicted sessions that no replica has ended yet. */
    private final TreeMap<Long, Long> ending = new TreeMap<>();

    ManagedSessions(ClusterView cluster) {
        super(cluster);
    }

    @Override
    void onSessionEvent(NodeView node, long session, @Nullable SessionEnd reason, long index) {
        if (reason == null) {
            opened.putIfAbsent(session, index);
            return;
        }
        ended.putIfAbsent(session, index);
        ending.remove(session);
        if (evicted.containsKey(session)) {
            count.judge();
        }
        require(
                reason == SessionEnd.EVICTED || !evicted.containsKey(session),
                node,
                "ends session %d at %d as " + reason + ", though it was evicted",
                session,
                index);
    }

    @Override
    void onEviction(NodeView node, long session, long index) {
        count.judge();
        require(mayBeOpen(session, index), node, "evicts session %d at %d, where it is not open", session, index);
        if (!evicted.containsKey(session)) {
            evicted.put(session, index);
            ending.put(session, index);
        }
    }

    @Override
    void onEvictionHeard(long session, long resumed) {
        // Another history may have evicted it.
        count.judgeUnless(cluster.histories.hasForked());
        if (!cluster.histories.hasForked() && !evicted.containsKey(session) && !evicted.containsKey(resumed)) {
            throw cluster.violation(
                    name(), "a process hears of an eviction of session " + session + ", which had none");
        }
    }

    @Override
    void onNextSession(NodeView node, long after, long next, long index) {
        count.judge();
        require(
                next == 0 || (next > after && mayBeOpen(next, index)),
                node,
                "lists session %d at %d, where it is not open or not next",
                next,
                index);
        for (Map.Entry<Long, Long> passed :
                opened.subMap(after, false, next == 0 ? NEVER : next, false).entrySet()) {
            boolean isOpen = passed.getValue() < index && index < goneAt(passed.getKey());
            require(!isOpen, node, "does not list session %d at %d, where it is open", passed.getKey(), index);
        }
    }

    @Override
    void onApply(NodeView node, Command command) {
        for (Map.Entry<Long, Long> eviction : ending.entrySet()) {
            require(
                    areOfOneEntry(eviction.getValue(), command),
                    node,
                    "applies the entry of %d, and has not ended the evicted session %d",
                    command.index(),
                    eviction.getKey());
        }
    }

    /** Also true for a command that comes earlier. */
    private boolean areOfOneEntry(long index, Command command) {
        Ledger.Batch batch = cluster.ledger().batchAt(command.index(), command.term());
        return (batch == null ? command.index() : batch.firstIndex()) <= index;
    }

    private boolean mayBeOpen(long session, long index) {
        return opened.getOrDefault(session, NEVER) <= index && index <= goneAt(session);
    }

    private long goneAt(long session) {
        return Math.min(evicted.get(session), ended.get(session));
    }

    @Override
    void onRecovery(long sharedIndex) {
        opened.values().removeIf(index -> index > sharedIndex);
        ending.values().removeIf(index -> index > sharedIndex);
        forgetAfter(evicted, sharedIndex);
        forgetAfter(ended, sharedIndex);
    }
}
