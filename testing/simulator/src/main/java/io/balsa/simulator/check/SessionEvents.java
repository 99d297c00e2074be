package io.balsa.simulator.check;

import io.balsa.api.StateMachine.SessionEnd;
import io.balsa.simulator.Node;
import java.util.Map;
import java.util.TreeMap;
import org.agrona.collections.Long2LongHashMap;
import org.jspecify.annotations.Nullable;

/**
 * 38: every replica sees a session open and end at the same indexes. No command of a session is applied after its end, nor one of its
 * earlier process after one of a later process. A repeated request opens no second session while the first is open.
 */
final class SessionEvents extends HistoryChecker {
    private final Long2LongHashMap opened = new Long2LongHashMap(0);
    private final Map<Long, End> ended = new TreeMap<>();

    /** By session: the internal id in its last command. */
    private final Long2LongHashMap holders = new Long2LongHashMap(0);

    private final Long2LongHashMap sessionsByToken = new Long2LongHashMap(0);

    private long lastCommand;

    private record End(SessionEnd reason, long index) {}

    SessionEvents(ClusterView cluster, HistoryRecord history) {
        super(cluster, history);
    }

    private void requireOneSession(NodeView node, long session) {
        long term = history.termAt(session);
        if (term == 0) {
            // The node applies the entry in the turn in which it commits it.
            term = node.node() instanceof Node real ? real.termAt(session) : node.termAt(session);
        }
        long token = history.ledger.find(session, term) instanceof Ledger.Entry entry ? entry.openingToken : 0;
        long first = token == 0 ? 0 : sessionsByToken.put(token, session);
        require(
                first == 0 || ended.containsKey(first),
                node,
                "opens session %d for a repetition of the request that opened session %d",
                session,
                first);
    }

    @Override
    void onSessionEvent(NodeView node, long session, @Nullable SessionEnd reason, long index) {
        if (reason == null) {
            long before = opened.put(session, index);
            if (before != 0) {
                count.judge();
            } else {
                requireOneSession(node, session);
            }
            require(before == 0 || before == index, node, "sees a session open at %d, and not at %d", index, before);
            return;
        }
        count.judge();
        End end = new End(reason, index);
        End before = ended.putIfAbsent(session, end);
        require(before == null || before.equals(end), node, "sees " + end + " of a session, and not " + before);
        require(opened.containsKey(session), node, "sees session %d end at %d, which never opened", session, index);
    }

    @Override
    void onCommand(NodeView node, AppliedCommand command) {
        long index = command.index();
        Ledger.Entry entry = history.ledger.find(index, command.term());
        if (entry == null || !entry.isOnce) {
            return;
        }
        End end = ended.get(command.session());
        long endIndex = end == null ? Long.MAX_VALUE : end.index();
        if (end != null || index > lastCommand) {
            count.judge();
        }
        require(index < endIndex, node, "applies at %d a command of a session that ended at %d", index, endIndex);
        if (index > lastCommand) {
            lastCommand = index;
            long before = holders.put(command.session(), entry.session);
            require(entry.session >= before, node, "applies at %d a command that was fenced at %d", index, before);
        }
    }
}
