package io.balsa.simulator.check;

import io.balsa.api.Command;
import io.balsa.api.CommandId;
import io.balsa.api.Outcome;
import io.balsa.api.StateMachine.SessionEnd;
import io.balsa.simulator.Node;
import io.balsa.simulator.NodeObserver;
import io.balsa.simulator.Operation;
import io.balsa.simulator.frame.SessionRenewal;
import io.balsa.simulator.machine.SimHistory;
import io.balsa.simulator.machine.Sources;
import io.balsa.spi.EntryFrame;
import java.util.List;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.agrona.DirectBuffer;
import org.jspecify.annotations.Nullable;

/** Passes what happens on any node to the record and to the {@link HistoryChecker}s of that node's history. */
final class HistoryCheckers implements NodeObserver {
    private static final List<BiFunction<ClusterView, HistoryRecord, HistoryChecker>> ALL = List.of(
            CommittedStays::new,
            ExactlyOnce::new,
            SessionOrder::new,
            StreamPrefix::new,
            FreshReads::new,
            OneSideAnswers::new,
            RemovedStayOut::new,
            SessionsEnd::new,
            ManagedSessions::new,
            SessionEvents::new,
            SurvivorTruth::new);

    private final ClusterView cluster;
    private final PerHistory<List<HistoryChecker>> checkers;

    HistoryCheckers(ClusterView cluster, Predicate<String> wanted) {
        this.cluster = cluster;
        checkers = new PerHistory<>(
                cluster.histories,
                history -> ALL.stream()
                        .map(maker -> maker.apply(cluster, history))
                        .filter(checker -> wanted.test(checker.name()))
                        .toList());
    }

    List<HistoryChecker> ofFollowed() {
        return checkers.of(cluster.followed().id);
    }

    private HistoryRecord recordOf(Node node) {
        return cluster.histories.of(node.history());
    }

    private void tell(Node node, long index, Consumer<HistoryChecker> fact) {
        checkers.tell(node.history(), index, all -> all.forEach(fact));
    }

    @Override
    public boolean watchesAllHistories() {
        return true;
    }

    // ClusterView records the log of the followed history, between the checks of the protocol.

    @Override
    public void onBatch(Node node, EntryFrame batch) {
        if (node.isApart()) {
            recordOf(node).beginBatch(batch);
        }
    }

    @Override
    public void onAppend(Node node, EntryFrame entry, long position) {
        if (node.isApart()) {
            recordOf(node).append(entry, 0);
        }
        if (SessionRenewal.of(entry) instanceof SessionRenewal renewal) {
            long index = entry.index();
            // A recovery also keeps entries beyond the shared prefix.
            tell(node, 0, checker -> checker.onRenewal(index, renewal));
        }
    }

    /** Also after the turn in which a newer history has stopped it, because it may have answered calls in that turn. */
    void onTurnApart(Node node) {
        recordOf(node).onTurn(node.term(), node.firstIndex());
        Committed committed = recordOf(node).committed;
        while (committed.last() < node.commitIndex()) {
            committed.add(node.termAt(committed.last() + 1), node.term(), node.virtualTimeNs());
        }
    }

    @Override
    public void onApply(Node node, Command command) {
        NodeView view = cluster.viewOf(node);
        var applied = HistoryChecker.AppliedCommand.of(command);
        tell(node, applied.index(), checker -> checker.onCommand(view, applied));
    }

    @Override
    public void onQuery(Node node, DirectBuffer query, int offset, int length) {
        if (!node.isApart()) {
            ofFollowed().forEach(checker -> checker.onQuery(cluster.viewOf(node), node.virtualTimeNs()));
        }
    }

    @Override
    public void onSessionEvent(Node node, long session, @Nullable SessionEnd end, long index) {
        HistoryRecord history = recordOf(node);
        (end == null ? history.opened : history.ended).putIfAbsent(session, index);
        tell(node, index, checker -> checker.onSessionEvent(cluster.viewOf(node), session, end, index));
    }

    @Override
    public void onEviction(Node node, long session, long index) {
        recordOf(node).evicted.putIfAbsent(session, index);
        tell(node, index, checker -> checker.onEviction(cluster.viewOf(node), session, index));
    }

    @Override
    public void onNextSession(Node node, long after, long next, long index) {
        checkers.of(node.history()).forEach(checker -> checker.onNextSession(cluster.viewOf(node), after, next, index));
    }

    @Override
    public void onSend(Node node, long session, long number, long index) {
        recordOf(node).messagesTo(session).putIfAbsent(number, index);
    }

    @Override
    public void onEvictionHeard(Sources sources, long session) {
        ofFollowed().forEach(checker -> checker.onEvictionHeard(sources, session));
    }

    @Override
    public void onLookup(SimHistory history, CommandId id, Outcome outcome) {
        checkers.of(history).forEach(checker -> checker.onLookup(id, outcome));
    }

    void onInvoked(Operation operation) {
        checkers.tellAll(all -> all.forEach(checker -> checker.onInvoked(operation)));
    }

    void onEnded(Operation operation) {
        checkers.tellAll(all -> {
            if (!all.isEmpty()) {
                tellEnded(all, all.getFirst().history, operation);
            }
        });
    }

    /** Tells checkers that watch that history. */
    void tellEnded(List<? extends Checker> told, HistoryRecord history, Operation operation) {
        if (cluster.histories.holdsIn(history, operation)) {
            told.forEach(checker -> checker.onEnded(operation));
        } else {
            told.forEach(checker -> checker.onEndedElsewhere(operation));
        }
    }
}
