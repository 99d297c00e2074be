package io.balsa.simulator.check;

import io.balsa.api.Command;
import io.balsa.api.StateMachine.SessionEnd;
import io.balsa.simulator.Node;
import io.balsa.simulator.frame.SessionRenewal;
import io.balsa.simulator.frame.WireVersions;
import io.balsa.spi.EntryFrame;
import io.balsa.spi.Recovered;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import org.agrona.collections.Int2ObjectHashMap;
import org.agrona.collections.LongHashSet;
import org.jspecify.annotations.Nullable;

/**
 * 56: a session expires only once its timeout has passed since the entry of its last command or keep-alive, whatever the wall clocks show.
 * Time is that of the simulation, plus all that monotonic clocks have gained on it.
 */
final class SessionsLast extends Checker {
    private static final long NS_PER_MS = 1_000_000;
    private static final long ROUNDING_MS = 1;

    private final Int2ObjectHashMap<Process> processes = new Int2ObjectHashMap<>();
    /** By term, and by the last index that its leader made in a turn. */
    private final Map<Long, TreeMap<Long, Moment>> made = new LinkedHashMap<>();

    private final Map<Position, Long> timeoutsMs = new LinkedHashMap<>();
    /** By session: the entries that renew it if they are committed. */
    private final Map<Long, List<Position>> renewals = new LinkedHashMap<>();

    /** By session: the commands that any history has applied. */
    private final Map<Long, Set<Position>> commands = new LinkedHashMap<>();
    /** Keep-alives under their first id renew nothing. */
    private final LongHashSet resumed = new LongHashSet();

    private final Set<Expiry> judged = new LinkedHashSet<>();
    private long gainedNs;

    private record Position(long index, long term) {}

    private record Expiry(long session, Position at) {}

    /** When the entries of a turn were made. */
    private record Moment(long earliestMs, long latestMs) {}

    private static final class Process {
        private long offsetNs;
        private long turnedAtNs;
    }

    SessionsLast(ClusterView cluster) {
        super(cluster);
        // The founders have started before any checker exists.
        cluster.nodes().forEach(this::watch);
    }

    @Override
    void onStart(NodeView view, Recovered recovered) {
        watch(view);
    }

    private void watch(NodeView view) {
        Process process = new Process();
        Node node = view.node();
        process.offsetNs = node == null ? 0 : node.monotonicNs() - node.virtualTimeNs();
        processes.put(view.id(), process);
    }

    @Override
    void onTurnEnd(NodeView view) {
        Node node = view.node();
        Process process = processes.get(view.id());
        if (node == null || process == null) {
            return;
        }
        if (view.becameLeader()
                || (view.stayedLeader()
                        && view.now().lastIndex() > view.before().lastIndex())) {
            long nowMs = nowMs(node);
            // If the leader has applied an entry in the turn that made it, its deadline began with that turn.
            boolean isApplied = view.now().applied() > view.before().lastIndex();
            Moment now = new Moment(isApplied ? process.turnedAtNs / NS_PER_MS : nowMs, nowMs);
            made.computeIfAbsent(view.now().term(), _ -> new TreeMap<>())
                    .put(view.now().lastIndex(), now);
        }
        process.turnedAtNs = node.virtualTimeNs() + gainedNs;
    }

    private long nowMs(Node node) {
        for (NodeView other : cluster.nodes()) {
            Process known = processes.get(other.id());
            if (known != null && other.node() instanceof Node machine) {
                long offsetNs = machine.monotonicNs() - machine.virtualTimeNs();
                gainedNs += Math.max(0, offsetNs - known.offsetNs);
                known.offsetNs = offsetNs;
            }
        }
        return (node.virtualTimeNs() + gainedNs) / NS_PER_MS;
    }

    @Override
    void onAppend(NodeView view, EntryFrame entry) {
        if (WireVersions.isRaise(entry)) {
            cluster.judgements.reach("a log began without the cluster's version");
        }
        SessionRenewal change = SessionRenewal.of(entry);
        if (change == null) {
            return;
        }
        Position at = new Position(entry.index(), entry.term());
        timeoutsMs.put(at, change.timeoutMs());
        if (change.isKeepAlive()) {
            renewals.computeIfAbsent(change.session(), _ -> new ArrayList<>()).add(at);
        } else if (change.isResumption()) {
            resumed.add(change.session());
        }
    }

    @Override
    void onApply(NodeView view, Command command) {
        commands.computeIfAbsent(command.session(), _ -> new LinkedHashSet<>())
                .add(new Position(command.index(), command.term()));
    }

    @Override
    void onSessionEvent(NodeView view, long session, @Nullable SessionEnd reason, long index) {
        if (reason != SessionEnd.EXPIRED || !judged.add(new Expiry(session, committedAt(view, index)))) {
            return;
        }
        Position opening = committedAt(view, session);
        Position renewal = lastRenewal(view, opening, index);
        Position end = committedAt(view, index);
        long timeoutMs = timeoutsMs.getOrDefault(opening, Long.MAX_VALUE);
        long silentMs = latestMs(view, end) - earliestMs(renewal);
        count.judge();
        require(
                silentMs >= timeoutMs - ROUNDING_MS,
                view,
                "ends session " + session + " at " + index + ", %d ms after its renewal, though its timeout is %d ms",
                silentMs,
                timeoutMs);
    }

    private Position lastRenewal(NodeView view, Position opening, long endIndex) {
        long session = opening.index();
        List<Position> signs = new ArrayList<>(commands.getOrDefault(session, Set.of()));
        if (!resumed.contains(session)) {
            renewals.getOrDefault(session, List.of()).stream()
                    .filter(keepAlive -> namesSameSession(keepAlive, opening))
                    .forEach(signs::add);
        }
        Position last = opening;
        for (Position at : signs) {
            if (at.index() > last.index() && at.index() < endIndex && at.equals(committedAt(view, at.index()))) {
                last = at;
            }
        }
        return last;
    }

    /** A session that a recovery has lost may have had the same index. Only the check tells their keep-alives apart. */
    private boolean namesSameSession(Position keepAlive, Position opening) {
        Ledger.Entry renewing = cluster.ledger().find(keepAlive.index(), keepAlive.term());
        Ledger.Entry opened = cluster.ledger().find(opening.index(), opening.term());
        if (renewing == null || opened == null || renewing.sessionCheck.orElse(0) == opened.sessionCheck.orElse(0)) {
            return true;
        }
        cluster.judgements.reach("a keep-alive of a lost session names the index of another");
        return false;
    }

    private Position committedAt(NodeView view, long index) {
        Committed committed = cluster.committed();
        return new Position(index, index <= committed.last() ? committed.termAt(index) : view.termAt(index));
    }

    /** If its leader did not outlast the turn that made the entry, the turn of the entry before. */
    private long earliestMs(Position at) {
        TreeMap<Long, Moment> turns = made.getOrDefault(at.term(), new TreeMap<>());
        Map.Entry<Long, Moment> turn = turns.ceilingEntry(at.index());
        turn = turn == null ? turns.lastEntry() : turn;
        return turn == null ? 0 : turn.getValue().earliestMs();
    }

    /** Now, if the turn that made the entry has not ended. */
    private long latestMs(NodeView view, Position at) {
        Map.Entry<Long, Moment> turn =
                made.getOrDefault(at.term(), new TreeMap<>()).ceilingEntry(at.index());
        return turn == null
                ? nowMs(Objects.requireNonNull(view.node()))
                : turn.getValue().latestMs();
    }
}
