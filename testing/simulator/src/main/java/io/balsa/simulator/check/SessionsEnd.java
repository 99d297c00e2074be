package io.balsa.simulator.check;

import io.balsa.api.StateMachine.SessionEnd;
import io.balsa.config.RaftConfig;
import io.balsa.simulator.Node;
import io.balsa.simulator.frame.SentFrame;
import io.balsa.simulator.frame.SessionRenewal;
import io.balsa.spi.EntryFrame;
import io.balsa.spi.Journal;
import java.util.LinkedHashMap;
import java.util.Map;
import org.agrona.collections.Long2LongHashMap;
import org.agrona.collections.LongHashSet;
import org.jspecify.annotations.Nullable;

/**
 * 60: a session whose client sends nothing ends before leaders have served for four of its timeouts, plus two heartbeat intervals for each
 * term. A leader serves between two turns that are at most an election timeout apart, and in which it has applied its whole log and no
 * member's disk is full.
 */
final class SessionsEnd extends HistoryChecker {
    private static final long NS_PER_MS = 1_000_000;
    private static final int TIMEOUTS = 4;
    private static final int HEARTBEATS_PER_TERM = 2;

    /** By the index of the entry that asked for a session. If several terms did, the longest. */
    private final Long2LongHashMap timeoutsMs = new Long2LongHashMap(0);

    /** The id that the state machine knows, by the index of an entry that may have resumed that session. */
    private final Long2LongHashMap publicIds = new Long2LongHashMap(0);

    /** The open sessions, each with {@link #servedNs} at the last sign of its client. */
    private final Map<Long, Long> heardAtNs = new LinkedHashMap<>();

    private final LongHashSet opened = new LongHashSet();

    /** Over all terms, without the allowance of each. */
    private long servedNs;

    private long term;
    private long allowanceNs;
    private long servingAtNs;

    SessionsEnd(ClusterView cluster, HistoryRecord history) {
        super(cluster, history);
    }

    @Override
    void onAppend(NodeView view, EntryFrame entry) {
        if (entry.isOnce()) {
            onHeard(entry.session());
        }
    }

    @Override
    void onRenewal(long index, SessionRenewal change) {
        long session = change.isResumption() ? change.session() : index;
        timeoutsMs.put(session, Math.max(timeoutsMs.get(session), change.timeoutMs()));
        if (change.isResumption()) {
            publicIds.put(index, session);
        }
        onHeard(change.session());
    }

    /** A request that the leader refuses is in no log. */
    @Override
    void onTaken(NodeView view, SentFrame frame) {
        if (frame.kind() == SentFrame.Kind.REQUESTS) {
            frame.forEachSession(this::onHeard);
        }
    }

    private void onHeard(long session) {
        heardAtNs.replace(session, servedNs);
        heardAtNs.replace(publicIds.get(session), servedNs);
    }

    @Override
    void onSessionEvent(NodeView view, long session, @Nullable SessionEnd end, long index) {
        if (end == null && opened.add(session)) {
            heardAtNs.put(session, servedNs);
        } else if (end != null) {
            heardAtNs.remove(session);
        }
    }

    @Override
    void onTurnEnd(NodeView view) {
        Node node = view.node();
        if (node == null || !isServing(view)) {
            return;
        }
        RaftConfig config = node.options().raft();
        long passedNs = node.monotonicNs() - servingAtNs;
        servingAtNs = node.monotonicNs();
        if (view.now().term() > term) {
            term = view.now().term();
            allowanceNs = HEARTBEATS_PER_TERM * config.heartbeatIntervalNs();
        } else if (passedNs <= config.electionTimeoutNs() && !heardAtNs.isEmpty()) {
            servedNs += Math.max(0, passedNs - allowanceNs);
            allowanceNs = Math.max(0, allowanceNs - passedNs);
            count.judge();
            heardAtNs.forEach((session, atNs) -> check(view, session, (servedNs - atNs) / NS_PER_MS));
        }
    }

    private void check(NodeView view, long session, long silentMs) {
        long timeoutMs = timeoutsMs.get(session);
        if (silentMs > TIMEOUTS * timeoutMs) {
            throw cluster.violation(
                    name(),
                    "node " + view.id() + " keeps session " + session + " after leaders have served for " + silentMs
                            + " ms without a sign of its client, though its timeout is " + timeoutMs + " ms");
        }
    }

    private boolean isServing(NodeView view) {
        if (!view.stayedLeader()
                || !view.now().takesCommands()
                || view.now().term() < term
                || view.before().applied() < view.now().lastIndex()) {
            return false;
        }
        for (NodeView member : cluster.nodes()) {
            if (member.node() instanceof Node node && node.storage().reserve().spareBytes() != Journal.UNLIMITED) {
                return false;
            }
        }
        return true;
    }
}
