package io.balsa.simulator.check;

import io.balsa.api.Command;
import io.balsa.api.Member;
import io.balsa.api.StateMachine.SessionEnd;
import io.balsa.simulator.Node;
import io.balsa.simulator.frame.SentFrame;
import io.balsa.simulator.frame.SessionRenewal;
import io.balsa.spi.EntryFrame;
import io.balsa.spi.Recovered;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.agrona.collections.Int2ObjectHashMap;
import org.agrona.collections.IntHashSet;
import org.agrona.collections.LongHashSet;
import org.jspecify.annotations.Nullable;

/**
 * 56: a session expires only once its timeout has passed since the entry of its last command or keep-alive, whatever the wall clocks show.
 * Time is that of the simulation, plus all that monotonic clocks have gained on it. The exception is a leader that has not heard a member, which
 * could run an earlier release.
 */
final class SessionsLast extends Checker {
    private static final long NS_PER_MS = 1_000_000;
    /** What each leader may take for noise, besides a hundredth of the timeout. */
    private static final long NOISE_MS = 250;

    private final Int2ObjectHashMap<Process> processes = new Int2ObjectHashMap<>();
    /** By term, and by the last index that its leader made in a turn. */
    private final Map<Long, TreeMap<Long, Moment>> made = new LinkedHashMap<>();

    private final Map<Position, Long> timeoutsMs = new LinkedHashMap<>();
    /** By session: the entries that renew it if they are committed. */
    private final Map<Long, List<Position>> renewals = new LinkedHashMap<>();

    private final Map<Long, Position> lastCommands = new LinkedHashMap<>();
    /** Keep-alives under their first id renew nothing. */
    private final LongHashSet resumed = new LongHashSet();

    private final LongHashSet ended = new LongHashSet();
    private long gainedNs;
    private long unprotectedTurns;

    private record Position(long index, long term) {}

    private record Moment(long ms, long unprotectedTurns) {}

    private static final class Process {
        private final IntHashSet heard = new IntHashSet();
        private long incarnation;
        private long offsetNs;
        private boolean hadHeardAll;
    }

    SessionsLast(ClusterView cluster) {
        super(cluster);
    }

    @Override
    void onStart(NodeView view, Recovered recovered) {
        Process process = new Process();
        process.incarnation = recovered.incarnation();
        Node node = view.node();
        process.offsetNs = node == null ? 0 : node.monotonicNs() - node.virtualTimeNs();
        processes.put(view.id(), process);
    }

    @Override
    void onTaken(NodeView view, SentFrame frame) {
        Process process = processes.get(view.id());
        if (process == null || process.heard.contains(frame.sender())) {
            return;
        }
        // A node drops the frames of one that is not yet a member, and learns nothing from them.
        boolean isMember = view.membershipBefore().all().stream().anyMatch(member -> member.id() == frame.sender());
        if (isMember && frame.kind() != SentFrame.Kind.OTHER && frame.isFor(process.incarnation)) {
            process.heard.add(frame.sender());
        }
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
            Moment now = now(view, node, process);
            made.computeIfAbsent(view.now().term(), _ -> new TreeMap<>())
                    .put(view.now().lastIndex(), now);
        }
        process.hadHeardAll = hasHeardAll(view, process);
    }

    private Moment now(NodeView view, Node node, Process process) {
        for (NodeView other : cluster.nodes()) {
            Process known = processes.get(other.id());
            if (known != null && other.node() instanceof Node machine) {
                long offsetNs = machine.monotonicNs() - machine.virtualTimeNs();
                gainedNs += Math.max(0, offsetNs - known.offsetNs);
                known.offsetNs = offsetNs;
            }
        }
        unprotectedTurns += process.hadHeardAll && hasHeardAll(view, process) ? 0 : 1;
        return new Moment((node.virtualTimeNs() + gainedNs) / NS_PER_MS, unprotectedTurns);
    }

    private static boolean hasHeardAll(NodeView view, Process process) {
        for (Member member : view.membership().all()) {
            if (member.id() != view.id() && !process.heard.contains(member.id())) {
                return false;
            }
        }
        return true;
    }

    @Override
    void onAppend(NodeView view, EntryFrame entry) {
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
        Position last = lastCommands.get(command.session());
        if (last == null || last.index() < command.index()) {
            lastCommands.put(command.session(), new Position(command.index(), command.term()));
        }
    }

    @Override
    void onSessionEvent(NodeView view, long session, @Nullable SessionEnd reason, long index) {
        if (reason != SessionEnd.EXPIRED || !ended.add(session)) {
            return;
        }
        Position opening = committedAt(view, session);
        Position renewal = lastRenewal(view, opening, index);
        Position end = committedAt(view, index);
        Long timeoutMs = timeoutsMs.get(opening);
        Moment from = madeAt(view, renewal);
        Moment to = madeAt(view, end);
        if (timeoutMs == null || from == null || to == null || from.unprotectedTurns() != to.unprotectedTurns()) {
            count.exempt();
            return;
        }
        count.judge();
        long noiseMs = (1 + end.term() - renewal.term()) * (NOISE_MS + timeoutMs / 100);
        require(
                to.ms() - from.ms() >= timeoutMs - noiseMs,
                view,
                "ends session " + session + " at " + index + ", %d ms after its renewal, though its timeout is %d ms",
                to.ms() - from.ms(),
                timeoutMs);
    }

    private Position lastRenewal(NodeView view, Position opening, long endIndex) {
        long session = opening.index();
        Position last = lastCommands.getOrDefault(session, opening);
        for (Position at :
                resumed.contains(session) ? List.<Position>of() : renewals.getOrDefault(session, List.of())) {
            if (at.index() > last.index() && at.index() < endIndex && at.equals(committedAt(view, at.index()))) {
                last = at;
            }
        }
        return last;
    }

    private Position committedAt(NodeView view, long index) {
        Committed committed = cluster.committed();
        return new Position(index, index <= committed.last() ? committed.termAt(index) : view.termAt(index));
    }

    /** Null if its leader did not outlast the turn in which it made the entry. */
    private @Nullable Moment madeAt(NodeView view, Position at) {
        Node node = view.node();
        Process process = processes.get(view.id());
        boolean isOfThisTurn = view.now().isLeader()
                && view.now().term() == at.term()
                && view.now().lastIndex() < at.index();
        if (isOfThisTurn && node != null && process != null) {
            return now(view, node, process);
        }
        Map.Entry<Long, Moment> turn =
                made.getOrDefault(at.term(), new TreeMap<>()).ceilingEntry(at.index());
        return turn == null ? null : turn.getValue();
    }
}
