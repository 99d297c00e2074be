package io.balsa.simulator.check;

import io.balsa.api.Command;
import io.balsa.api.Identity;
import io.balsa.internal.membership.MembershipCodec;
import io.balsa.simulator.Node;
import io.balsa.simulator.NodeObserver;
import io.balsa.simulator.Simulation;
import io.balsa.simulator.Step;
import io.balsa.simulator.StepObserver;
import io.balsa.simulator.trace.Judgements;
import io.balsa.spi.Checksum;
import io.balsa.spi.Recovered;
import io.balsa.spi.SnapshotHead;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.agrona.concurrent.UnsafeBuffer;
import org.jspecify.annotations.Nullable;

/**
 * Rule 43: a feed delivers the commands that the state machines were given, each once and in order, and nothing else but the {@linkplain EventTruth events} that a reader asks for.
 * A reader is told of a gap
 * only if no member can serve it, and no node purges what a cursor holds, except to remove a hole from its journal.
 * Rule 56: no node skips such entries while its leader can send them.
 *
 * @hidden Internal, not part of the API.
 */
public final class FeedTruth implements NodeObserver, StepObserver {
    public static final String NAME = "FeedTruth";

    public final Judgements.Count count;

    private final Simulation simulation;
    private final boolean isJudging;
    private final Checksum checksum = new Checksum();
    private final TreeMap<Long, Seen> applied = new TreeMap<>();
    private final Map<Integer, Log> logs = new TreeMap<>();
    /** By the id of each snapshot: the {@link Log#unservableIndex} of the node that took it. */
    private final Map<Long, Long> inherited = new TreeMap<>();

    /** A node that has applied this index knows the cursor. */
    private long cursorKnownAt = Long.MAX_VALUE;
    /** The cursor is not beyond this index. */
    private long cursorAtMost = 1;

    private record Seen(
            long term,
            long timeMs,
            long session,
            long sequence,
            int payload,
            @Nullable Identity caller) {}

    /** What was seen of a node's log in its present life. */
    private static final class Log {
        long firstIndex;
        long appliedIndex;
        boolean hasTurned;
        /** Of the last snapshot that its state came from. */
        long restoredIndex;
        /**
         * A snapshot from before the cursor does not record what was applied, so no feed can use the log up to it. A later snapshot inherits
         * that from the node that took it.
         */
        long unservableIndex;
    }

    public FeedTruth(Simulation simulation, boolean isJudging) {
        this.simulation = simulation;
        this.count = simulation.judgements.of(NAME);
        this.isJudging = isJudging;
    }

    public void watch() {
        simulation.observe((NodeObserver) this);
        simulation.observe((StepObserver) this);
    }

    private Seen see(Command command) {
        int payload = checksum.of(command.buffer(), command.offset(), command.length());
        return new Seen(
                command.term(),
                command.clusterTimeMs(),
                command.session(),
                command.sequence(),
                payload,
                command.caller());
    }

    @Override
    public void onApply(Node node, Command command) {
        applied.computeIfAbsent(command.index(), index -> see(command));
    }

    /** The cursor may be lost with the log, or be back at an earlier index. */
    @Override
    public void onRecovery(long sharedIndex) {
        applied.tailMap(sharedIndex, false).clear();
        cursorKnownAt = Long.MAX_VALUE;
    }

    /** 0 for none. */
    public long lastCommand() {
        return applied.isEmpty() ? 0 : applied.lastKey();
    }

    /** A reader that had come to {@code position} is given a command. */
    public void onDelivered(long position, Command command) {
        long index = command.index();
        count.judge();
        require(index >= position, "delivers index " + index + " again, at position " + position);
        onPassed(position, index);
        Seen seen = applied.get(index);
        require(seen != null, "delivers index " + index + ", which no state machine was given");
        Seen delivered = see(command);
        require(delivered.equals(seen), "delivers " + delivered + " at index " + index + ", applied was " + seen);
    }

    /** A reader's position moves without a command. */
    public void onPassed(long from, long to) {
        Long missed = applied.ceilingKey(from);
        require(
                missed == null || missed >= to,
                "skips the command at index " + missed + ", from " + from + " to " + to);
    }

    /** A reader was told of a gap while all was healed, and these members could be asked. */
    public void onGap(long position, List<Node> members) {
        count.judgeUnless(members.isEmpty());
        for (Node node : members) {
            boolean canServe = node.isUp() && node.firstIndex() <= position && log(node).restoredIndex < position;
            require(!canServe, "reports a gap at index " + position + ", from which " + node + " has applied the log");
        }
    }

    /** The cursor, whose lag has no limit that a run reaches, was opened. */
    public void onCursorHolds() {
        cursorKnownAt = Math.min(cursorKnownAt, lastIndex());
    }

    /** Of the longest log. */
    public long lastIndex() {
        return simulation.nodes().stream()
                .filter(node -> !node.isApart())
                .mapToLong(Node::lastIndex)
                .max()
                .orElse(0);
    }

    public void onCommitAsked(long index) {
        cursorAtMost = Math.max(cursorAtMost, index);
    }

    /** @param confirmed the highest commit that had succeeded before the cursor was opened */
    public void onResumed(long position, long confirmed) {
        count.judge();
        require(
                position >= confirmed && position <= cursorAtMost,
                "resumes at index " + position + ", and its cursor is from " + confirmed + " to " + cursorAtMost);
    }

    private Log log(Node node) {
        return logs.computeIfAbsent(node.id(), id -> new Log());
    }

    @Override
    public void onRestore(Node node, long index) {
        recordSnapshots(node);
        log(node).restoredIndex = index;
        log(node).unservableIndex = index < cursorKnownAt
                ? index
                : node.snapshots().stream()
                        .filter(head -> head.index() == index)
                        .mapToLong(head -> inherited.getOrDefault(head.id(), 0L))
                        .max()
                        .orElse(0);
    }

    /** A snapshot appears first on the disk of the node that took it. One that was being written at a crash may appear after the restart. */
    private void recordSnapshots(Node node) {
        for (SnapshotHead head : node.snapshots()) {
            inherited.putIfAbsent(head.id(), log(node).unservableIndex);
        }
    }

    @Override
    public void onStart(Node node, Recovered recovered) {
        log(node).firstIndex = node.firstIndex();
    }

    @Override
    public void onBeginAfter(Node node, SnapshotHead head, long position) {
        log(node).firstIndex = head.index() + 1;
        boolean skipsHeldLog = head.index() >= cursorAtMost && head.index() > cursorKnownAt;
        if (skipsHeldLog) {
            count.judgeUnless(node.storage().reserve().wasEverFull());
        }
        if (skipsHeldLog && !node.storage().reserve().wasEverFull()) {
            require(
                    !couldCopy(node, head),
                    "loses its log: " + node + " skips the entries up to " + head.index() + ", beyond the cursor "
                            + cursorAtMost);
        }
    }

    /** Rule 56: whether its leader has the last entry that a node skips. One that is starting has to ask first, unless it is alone. */
    private boolean couldCopy(Node node, SnapshotHead head) {
        if (!log(node).hasTurned) {
            return MembershipCodec.decode(new UnsafeBuffer(head.configuration()), 0)
                            .all()
                            .size()
                    > 1;
        }
        return simulation.nodes().stream()
                .anyMatch(leader -> leader.id() == node.leaderId()
                        && leader.isLeader()
                        && leader.term() == node.term()
                        && leader.firstIndex() <= head.index());
    }

    @Override
    public void onEnd(Node node) {
        Log next = new Log();
        next.unservableIndex = log(node).unservableIndex;
        logs.put(node.id(), next);
    }

    @Override
    public void afterStep(Simulation watched, Step step) {
        Node node = step.turned();
        if (node == null || !node.isUp() || node.isApart()) {
            return;
        }
        Log log = log(node);
        long firstIndex = node.firstIndex();
        recordSnapshots(node);
        if (log.restoredIndex == 0) {
            log.unservableIndex = 0;
        }
        if (firstIndex > log.firstIndex && log.appliedIndex >= cursorKnownAt) {
            count.judgeUnless(
                    firstIndex > cursorAtMost && firstIndex <= Math.max(node.holesUpTo(), log.unservableIndex) + 1);
        }
        if (firstIndex > Math.max(log.firstIndex, Math.max(node.holesUpTo(), log.unservableIndex) + 1)
                && firstIndex > cursorAtMost
                && log.appliedIndex >= cursorKnownAt) {
            require(
                    false,
                    "loses its log: " + node + " purges up to " + firstIndex + ", beyond the cursor " + cursorAtMost);
        }
        log.firstIndex = firstIndex;
        log.appliedIndex = node.appliedIndex();
        log.hasTurned = true;
    }

    public void require(boolean holds, String what) {
        if (!holds && isJudging) {
            throw new Violation(NAME, "a feed " + what, simulation.where());
        }
    }
}
