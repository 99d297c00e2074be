package io.balsa.simulator.check;

import io.balsa.api.StateMachine.SessionEnd;
import io.balsa.simulator.machine.Sources;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * 58: a state machine lists exactly the open sessions, in order. One that it evicts ends as evicted, before the commands of the next entry.
 * No other end is reported to a client as an eviction. Several calls can share an index, so a session may be listed or not at the index at which it opens or ends.
 */
final class ManagedSessions extends HistoryChecker {
    private static final long NEVER = Long.MAX_VALUE;

    /** The evicted sessions that no replica has ended yet. */
    private final TreeMap<Long, Long> ending = new TreeMap<>();

    ManagedSessions(ClusterView cluster, HistoryRecord history) {
        super(cluster, history);
    }

    @Override
    void onSessionEvent(NodeView node, long session, @Nullable SessionEnd reason, long index) {
        if (reason == null) {
            return;
        }
        ending.remove(session);
        if (history.evicted.containsKey(session)) {
            count.judge();
        }
        require(
                reason == SessionEnd.EVICTED || !history.evicted.containsKey(session),
                node,
                "ends session %d at %d as " + reason + ", though it was evicted",
                session,
                index);
    }

    @Override
    void onEviction(NodeView node, long session, long index) {
        count.judge();
        require(mayBeOpen(session, index), node, "evicts session %d at %d, where it is not open", session, index);
        if (!history.ended.containsKey(session)) {
            ending.putIfAbsent(session, index);
        }
    }

    @Override
    void onEvictionHeard(Sources sources, long session) {
        count.judge();
        if (cluster.histories.of(sources.heard()).stream()
                .noneMatch(heard -> heard.evicted.containsKey(heard.publicIdOf(session)))) {
            throw cluster.violation(
                    name(), "a process hears of an eviction of session " + session + ", which had none");
        }
        if (history.isRecovered() && history.publicIdOf(session) != session) {
            cluster.judgements.reach("a resumed session is evicted after a recovery");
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
        for (Map.Entry<Long, Long> passed : history.opened
                .subMap(after, false, next == 0 ? NEVER : next, false)
                .entrySet()) {
            boolean isOpen = passed.getValue() < index && index < goneAt(passed.getKey());
            require(!isOpen, node, "does not list session %d at %d, where it is open", passed.getKey(), index);
        }
    }

    @Override
    void onCommand(NodeView node, AppliedCommand command) {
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
    private boolean areOfOneEntry(long index, AppliedCommand command) {
        Ledger.Batch batch = history.ledger.batchAt(command.index(), command.term());
        return (batch == null ? command.index() : batch.firstIndex()) <= index;
    }

    private boolean mayBeOpen(long session, long index) {
        return history.opened.getOrDefault(session, NEVER) <= index && index <= goneAt(session);
    }

    private long goneAt(long session) {
        return Math.min(history.evicted.getOrDefault(session, NEVER), history.ended.getOrDefault(session, NEVER));
    }
}
