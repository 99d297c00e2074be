package io.balsa.simulator.check;

import io.balsa.api.Command;
import io.balsa.internal.membership.MembershipCodec;
import io.balsa.simulator.FeedSelection;
import io.balsa.simulator.Node;
import io.balsa.simulator.NodeObserver;
import io.balsa.simulator.SimEvent;
import io.balsa.simulator.Simulation;
import io.balsa.simulator.Step;
import io.balsa.simulator.StepObserver;
import io.balsa.simulator.Storage;
import io.balsa.simulator.check.FeedRecord.Position;
import io.balsa.simulator.machine.SimHistory;
import io.balsa.simulator.machine.Sources;
import io.balsa.simulator.trace.Judgements;
import io.balsa.spi.Recovered;
import io.balsa.spi.SnapshotHead;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.ObjLongConsumer;
import org.agrona.concurrent.UnsafeBuffer;
import org.jspecify.annotations.Nullable;

/**
 * Rule 43: a feed delivers the commands that the state machines were given, each once and in order, and nothing else but the events that a reader asks for.
 * All that a reader gets, also across its checkpoints, is of one history. It is told of a gap
 * only if no member can serve it, and no node purges what a cursor holds, except to remove a hole from its journal.
 * Rule 56: no node skips such entries while its leader can send them. Events live until a snapshot covers them, or as long as a cursor holds them.
 *
 * @hidden Internal, not part of the API.
 */
public final class FeedTruth implements NodeObserver, StepObserver {
    public static final String NAME = "FeedTruth";

    public final Judgements.Count count;

    private final Simulation simulation;
    private final boolean isJudging;
    private final HistoryRecords histories;
    private final PerHistory<FeedRecord> records;
    private final FeedInputs inputs;
    private final ComputedEvents computed;
    private final Map<Integer, Log> logs = new TreeMap<>();
    /** By the id of each snapshot: the {@link Log#unservableIndex} of the node that took it. */
    private final Map<Long, Long> inherited = new TreeMap<>();

    /** The cursor is not beyond this index in any history. */
    private long cursorAtMost = 1;

    /**
     * How far a reader has come.
     *
     * @param histories each of them explains all that it has read; empty if it has read nothing
     * @hidden Internal, not part of the API.
     */
    public record Progress(Position position, List<HistoryRecord> histories) {
        public static Progress at(long index) {
            return new Progress(new Position(index, 0), List.of());
        }
    }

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

    public FeedTruth(OperatorRecord record, boolean isJudging) {
        this.simulation = record.simulation();
        this.histories = record.histories();
        this.records = new PerHistory<>(histories, _ -> new FeedRecord());
        this.inputs = new FeedInputs(records, what -> require(false, what));
        this.computed = new ComputedEvents(simulation);
        this.count = simulation.judgements.of(NAME);
        this.isJudging = isJudging;
    }

    public void watch() {
        simulation.observe(inputs);
        simulation.observe(computed);
        simulation.observe((NodeObserver) this);
        simulation.observe((StepObserver) this);
    }

    public FeedRecord followed() {
        return records.of(histories.followed().id);
    }

    public Progress onDelivered(
            Progress from, Sources sources, Command command, boolean isRejected, FeedSelection selection) {
        if (isRejected) {
            simulation.judgements.reach("a reader gets a rejected command");
        }
        count.judge();
        FeedRecord.Seen delivered = inputs.see(command);
        return advance(
                from,
                _ -> new Position(command.index() + 1, 0),
                sources,
                record -> record.faultOfCommand(from.position, command.index(), delivered, isRejected, selection));
    }

    public Progress onDelivered(Progress from, Sources sources, SimEvent event, FeedSelection selection) {
        count.judge();
        return advance(
                from,
                record -> Objects.requireNonNullElse(record.afterNext(from.position, selection), from.position),
                sources,
                record -> record.faultOfEvent(from.position, event, selection));
    }

    /** A reader's position moves without a delivery. */
    public Progress onPassed(Progress from, Sources sources, long to, FeedSelection selection) {
        require(to > from.position.index(), "goes back from index " + from.position.index() + " to " + to);
        return advance(
                from, _ -> new Position(to, 0), sources, record -> record.skipped(from.position, to, to, selection));
    }

    /** The step must be right in a history that the reader's process has heard, and that has all which the reader has read before. */
    private Progress advance(
            Progress from,
            Function<FeedRecord, Position> to,
            Sources sources,
            Function<FeedRecord, @Nullable String> faultIn) {
        List<HistoryRecord> explaining = new ArrayList<>();
        List<String> faults = new ArrayList<>();
        for (HistoryRecord history : histories.of(sources.heard())) {
            boolean continues = from.histories.isEmpty()
                    || from.histories.stream().anyMatch(read -> history.shares(read, from.position.lastRead()));
            String fault =
                    continues ? faultIn.apply(records.of(history.id)) : "goes on from " + from + " in another log";
            if (fault == null) {
                explaining.add(history);
            } else {
                faults.add(histories.hasForked() ? fault + " (" + history + ")" : fault);
            }
        }
        require(!explaining.isEmpty(), String.join(", or ", faults));
        if (!from.histories.isEmpty() && !from.histories.containsAll(explaining)) {
            simulation.judgements.reach("a reader goes on in another history");
        }
        HistoryRecord any = explaining.isEmpty() ? histories.followed() : explaining.getFirst();
        return new Progress(to.apply(records.of(any.id)), explaining);
    }

    /** A reader is told that the log is no longer the one that it has read. A drill accepts no checkpoint of the original. */
    public void onLogChanged(Progress at, Sources sources, String message) {
        count.judge();
        List<HistoryRecord> heard = histories.of(sources.heard());
        List<HistoryRecord> read = at.histories.isEmpty() ? heard : at.histories;
        require(
                read.stream()
                        .anyMatch(one -> heard.stream()
                                .anyMatch(other -> other.id.isDrill != one.id.isDrill
                                        || !other.shares(one, at.position.lastRead()))),
                "fails at " + at + ": " + message);
        simulation.judgements.reach("a reader has read a lost entry");
    }

    /** Records the effect of a call, unless it is open which history has answered it. A later history inherits it with the entries up to now. */
    private void onAnswer(Sources sources, ObjLongConsumer<FeedRecord> effect) {
        if (sources.soleReplier() instanceof SimHistory history) {
            long lastIndex = simulation.nodes().stream()
                    .filter(node -> node.history().equals(history))
                    .mapToLong(Node::lastIndex)
                    .reduce(histories.of(history).commitIndex(), Math::max);
            records.tell(history, lastIndex, record -> effect.accept(record, lastIndex));
        }
    }

    /** The cursor, whose lag has no limit that a run reaches, was opened. */
    public void onCursorHolds(Sources sources) {
        onAnswer(sources, (record, index) -> record.cursorKnownAt = Math.min(record.cursorKnownAt, index));
    }

    public void onCommitted(Sources sources, long position) {
        long nowNs = simulation.nowNs();
        onAnswer(
                sources,
                (record, _) -> record.confirmed.put(
                        nowNs, Math.max(position, record.confirmed.lastEntry().getValue())));
    }

    /** A reader was told of a gap while all was healed, and these members could be asked. */
    public void onGap(long position, List<Node> members) {
        count.judgeUnless(members.isEmpty());
        for (Node node : members) {
            boolean canServe = node.isUp() && node.firstIndex() <= position && log(node).restoredIndex < position;
            require(!canServe, "reports a gap at index " + position + ", from which " + node + " has applied the log");
        }
    }

    /**
     * The same for a reader of events, which is told that it can go on at {@code firstIndex}. Where the cursor holds the log, the members must
     * also have taken over the events of a node that was removed.
     */
    public void onGapInEvents(long position, long firstIndex, List<Node> members) {
        count.judgeUnless(members.isEmpty());
        for (Node node : members) {
            long index = computed.next(node, Math.max(position, firstKept(node)));
            require(
                    !node.isUp() || index >= firstIndex,
                    "reports a gap from index " + position + " to " + firstIndex + ", but " + node
                            + " has computed the events at " + index + ", and has their entry");
        }
        long held = members.stream()
                .filter(Node::isUp)
                .mapToLong(this::firstHeld)
                .min()
                .orElse(Long.MAX_VALUE);
        for (Node node : simulation.nodes()) {
            if (held < firstIndex && node.isRemoved() && !node.isApart()) {
                long index = computed.next(node, Math.max(position, held));
                require(index >= firstIndex, "has lost the events at index " + index + " with the removal of " + node);
            }
        }
    }

    /** Events that no cursor holds go once a snapshot covers them, before their segment does. A disk without room may take all of them. */
    private long firstKept(Node node) {
        Storage disk = node.storage();
        long covered = disk.reserve().wasEverFull() || disk.eventFiles().hasEverRefused()
                ? Long.MAX_VALUE
                : disk.highestSnapshotIndex() + 1;
        return Math.max(firstServed(node), Math.min(firstHeld(node), covered));
    }

    private long firstServed(Node node) {
        return Math.max(node.firstIndex(), log(node).unservableIndex + 1);
    }

    /** From where the cursor certainly holds that node's log; {@link Long#MAX_VALUE} if it may hold none. */
    public long firstHeld(Node node) {
        long knownAt = followed().cursorKnownAt;
        return knownAt == Long.MAX_VALUE ? knownAt : Math.max(firstServed(node), Math.max(knownAt + 1, cursorAtMost));
    }

    public void onCommitAsked(long index) {
        cursorAtMost = Math.max(cursorAtMost, index);
    }

    /** A reader gets the position of the cursor that it has opened at that time. */
    public void onResumed(Sources sources, long openedNs, long position) {
        long confirmed = sources.replied().stream()
                .mapToLong(history ->
                        records.of(history).confirmed.floorEntry(openedNs).getValue())
                .min()
                .orElse(1);
        count.judge();
        require(
                position >= confirmed && position <= cursorAtMost,
                "resumes at index " + position + ", and its cursor is from " + confirmed + " to " + cursorAtMost);
    }

    /** For each history that can have opened a cursor by now: an index that is not before the opening. */
    public Map<HistoryRecord, Long> openingsIn(Sources sources) {
        Map<HistoryRecord, Long> openings = new LinkedHashMap<>();
        histories.of(sources.replied()).forEach(history -> openings.put(history, history.commitIndex()));
        return openings;
    }

    /** The last reader of the cursor is told that it has lost it. That is true only in a history which lacks the opening. Only the client of a drill moves to a lower term. */
    public void onCursorLost(Map<HistoryRecord, Long> openings, Sources sources, String message) {
        count.judge();
        List<HistoryRecord> heard = histories.of(sources.heard());
        require(
                openings.entrySet().stream()
                        .anyMatch(opening -> heard.stream()
                                .anyMatch(other -> (opening.getKey().id.isDrill || other.outranks(opening.getKey()))
                                        && !other.shares(opening.getKey(), opening.getValue()))),
                "fails: " + message);
        simulation.judgements.reach("a recovery loses the opening of a cursor");
    }

    private Log log(Node node) {
        return logs.computeIfAbsent(node.id(), id -> new Log());
    }

    @Override
    public void onRestore(Node node, long index) {
        recordSnapshots(node);
        log(node).restoredIndex = index;
        log(node).unservableIndex = index < followed().cursorKnownAt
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
        boolean skipsHeldLog = head.index() >= cursorAtMost && head.index() > followed().cursorKnownAt;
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
        if (node == null || !node.isUp()) {
            return;
        }
        computed.afterTurn(node);
        if (node.isApart()) {
            return;
        }
        Log log = log(node);
        long firstIndex = node.firstIndex();
        recordSnapshots(node);
        if (log.restoredIndex == 0) {
            log.unservableIndex = 0;
        }
        if (firstIndex > log.firstIndex && log.appliedIndex >= followed().cursorKnownAt) {
            count.judgeUnless(
                    firstIndex > cursorAtMost && firstIndex <= Math.max(node.holesUpTo(), log.unservableIndex) + 1);
        }
        if (firstIndex > Math.max(log.firstIndex, Math.max(node.holesUpTo(), log.unservableIndex) + 1)
                && firstIndex > cursorAtMost
                && log.appliedIndex >= followed().cursorKnownAt) {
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
