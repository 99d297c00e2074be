package io.balsa.simulator.check;

import io.balsa.api.Command;
import io.balsa.api.StateMachine.SessionEnd;
import io.balsa.simulator.EngineState;
import io.balsa.simulator.Hearer;
import io.balsa.simulator.Node;
import io.balsa.simulator.NodeObserver;
import io.balsa.simulator.Operation;
import io.balsa.simulator.Simulation;
import io.balsa.simulator.Step;
import io.balsa.simulator.StepObserver;
import io.balsa.simulator.frame.SentFrame;
import io.balsa.simulator.machine.Message;
import io.balsa.spi.EntryFrame;
import io.balsa.spi.Recovered;
import io.balsa.spi.SnapshotHead;
import java.util.Arrays;
import java.util.List;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Checks the invariants of {@code architecture/internals/invariants.md} in a simulation, one per checker. A broken one throws a {@link Violation} from the call
 * that advanced time.
 */
public final class Checkers implements StepObserver, NodeObserver {
    private static final List<Function<ClusterView, Checker>> ALL = List.of(
            ElectionSafety::new,
            MajorityElects::new,
            VoteOnce::new,
            UpToDateVotes::new,
            VotesWithheld::new,
            TermNeverFalls::new,
            DurableBeforeTold::new,
            LeaderAppendOnly::new,
            LogMatching::new,
            UniqueEntry::new,
            LeaderCompleteness::new,
            StateMachineSafety::new,
            OwnTermCounts::new,
            DurableQuorum::new,
            CommitInBounds::new,
            MatchTruth::new,
            AckTruth::new,
            FailStop::new,
            StopsOnlyOnFaults::new,
            RecoveryTruth::new,
            RepairKeepsPromises::new,
            MessagesInOrder::new,
            MessagesKept::new,
            ResultsInLimit::new,
            ResultsBounded::new,
            CommandsInLimit::new,
            EntriesWithheld::new,
            StuckNotReady::new,
            SnapshotTruth::new,
            SnapshotsEnd::new,
            KeptLogsBounded::new,
            DivergedFenced::new,
            WrongStateStays::new,
            DisputedLogKept::new,
            OwnStateKept::new,
            UnwitnessedLogKept::new,
            ChosenStateStays::new,
            StateRecovery::new,
            WithinLimits::new,
            LatestConfiguration::new,
            JointChanges::new,
            ChangesKeepMajority::new,
            TransferEnds::new,
            ReadyInTime::new,
            ReadyMajority::new,
            RoundsInTime::new,
            PausesApart::new,
            MajorityTime::new,
            LearnersFollow::new,
            VotersKept::new,
            ReplacementsApplied::new,
            LivesApart::new,
            WholeBatches::new,
            BatchesAgreed::new,
            ReservesKept::new,
            TrueCallers::new,
            SessionsLast::new,
            VersionAgreed::new,
            StandbyTruth::new,
            ChangedReplayStops::new,
            CursorsKept::new,
            LossesReported::new,
            RollbacksUndone::new);

    private final ClusterView cluster;
    private final HistoryCheckers ofHistories;
    private final List<Checker> lasting;

    /** The lasting ones, and those of the followed history. */
    private List<Checker> checkers;

    private List<Checker> ofBatches;
    private List<Checker> ofAppends;
    private List<Checker> ofApplies;
    private List<Checker> ofTurns;
    private List<Checker> ofTaken;
    private List<Checker> ofSent;
    private List<Checker> ofTurnEnds;
    private final List<Checker> ofOperations;
    private final SentFrame frame = new SentFrame();
    private boolean hasPauseChanged;

    /**
     * Attaches every checker.
     *
     * @throws IllegalStateException if the simulation has already run
     */
    public static void all(Simulation simulation) {
        watch(simulation, name -> true);
    }

    /**
     * As {@link #all}, with only one checker.
     *
     * @param name one of {@link #names}; any other name attaches no checker
     */
    public static void alone(Simulation simulation, String name) {
        watch(simulation, name::equals);
    }

    /**
     * Attaches the checkers with these names.
     *
     * @return what the operator tells them
     * @hidden Internal, not part of the API.
     */
    public static OperatorRecord watch(Simulation simulation, Predicate<String> wanted) {
        // A group of hosts may be created at any time.
        boolean isNewGroup = simulation.nodes().stream().allMatch(node -> node.isHosted() && node.raft() == null);
        if (simulation.nowNs() != 0 && !isNewGroup) {
            throw new IllegalStateException("checkers must see a simulation from its first step on");
        }
        Checkers checkers = new Checkers(simulation, wanted);
        simulation.observe((StepObserver) checkers);
        simulation.observe((NodeObserver) checkers);
        simulation.observe(checkers.ofHistories);
        return new OperatorRecord(simulation, checkers.cluster);
    }

    private Checkers(Simulation simulation, Predicate<String> wanted) {
        cluster = new ClusterView(
                simulation::where,
                simulation.judgements,
                simulation.network().histories().followed());
        cluster.certificates = simulation.certificates;
        simulation.nodes().forEach(cluster::add);
        lasting = make(cluster).filter(checker -> wanted.test(checker.name())).toList();
        ofHistories = new HistoryCheckers(cluster, wanted);
        follow();
        ofOperations = those("onEnded").stream().filter(lasting::contains).toList();
        cluster.histories.onFork(_ -> follow());
    }

    private void follow() {
        checkers = Stream.concat(lasting.stream(), ofHistories.ofFollowed().stream())
                .toList();
        ofBatches = those("onBatch");
        ofAppends = those("onAppend");
        ofApplies = those("onApply");
        ofTurns = those("onTurn");
        ofTaken = those("onTaken");
        ofSent = those("onSent");
        ofTurnEnds = those("onTurnEnd");
    }

    /** Those that look at what happens all the time: nobody else is told. */
    private List<Checker> those(String method) {
        return checkers.stream()
                .filter(checker -> Arrays.stream(checker.getClass().getDeclaredMethods())
                        .anyMatch(own -> own.getName().equals(method)))
                .toList();
    }

    private static Stream<Checker> make(ClusterView cluster) {
        return ALL.stream().map(maker -> maker.apply(cluster));
    }

    /** Names of all checkers. */
    public static List<String> names() {
        ClusterView none = new ClusterView(() -> "");
        return Stream.concat(make(none), new HistoryCheckers(none, _ -> true).ofFollowed().stream())
                .map(Checker::name)
                .toList();
    }

    @Override
    public void onStart(Node node, Recovered recovered) {
        NodeView view = cluster.viewOf(node);
        view.stepped(node.storage().failedWrites());
        view.beforeStart();
        for (int i = 0; i < checkers.size(); i++) {
            checkers.get(i).onStart(view, recovered);
        }
        cluster.started(view, recovered);
    }

    @Override
    public void onRefused(Node node) {
        for (int i = 0; i < checkers.size(); i++) {
            checkers.get(i).onRefused(cluster.viewOf(node));
        }
    }

    @Override
    public void onWipe(Node node) {
        cluster.viewOf(node).wiped();
    }

    /** @hidden Internal, not part of the API. */
    @Override
    public void onErased(Node node) {
        checkers.forEach(checker -> checker.onErased(cluster.viewOf(node)));
    }

    @Override
    public void onEnd(Node node) {
        for (int i = 0; i < checkers.size(); i++) {
            checkers.get(i).onEnd(cluster.node(node.id()));
        }
    }

    @Override
    public void onBatch(Node node, EntryFrame batch) {
        NodeView view = cluster.node(node.id());
        for (int i = 0; i < ofBatches.size(); i++) {
            ofBatches.get(i).onBatch(view, batch);
        }
        cluster.beginBatch(batch);
    }

    @Override
    public void onAppend(Node node, EntryFrame entry, long position) {
        NodeView view = cluster.node(node.id());
        for (int i = 0; i < ofAppends.size(); i++) {
            ofAppends.get(i).onAppend(view, entry);
        }
        cluster.appended(view, entry, position);
    }

    @Override
    public void onTruncate(Node node, long fromIndex, long position) {
        NodeView view = cluster.node(node.id());
        for (int i = 0; i < checkers.size(); i++) {
            checkers.get(i).onTruncate(view, fromIndex);
        }
        view.truncated();
        view.journal().truncateFrom(fromIndex, position);
    }

    @Override
    public void onBeginAfter(Node node, SnapshotHead head, long position) {
        NodeView view = cluster.node(node.id());
        for (int i = 0; i < checkers.size(); i++) {
            checkers.get(i).onBeginAfter(view, head);
        }
        view.truncated();
        view.journal().beginAfter(head.index(), position);
    }

    @Override
    public void onRestore(Node node, long index) {
        NodeView view = cluster.node(node.id());
        for (int i = 0; i < checkers.size(); i++) {
            checkers.get(i).onRestore(view, index);
        }
        view.restored(index);
    }

    /** @hidden Internal, not part of the API. */
    @Override
    public void onPause(Node node, boolean isOpen) {
        hasPauseChanged = true;
        checkers.forEach(checker -> checker.onPause(cluster.viewOf(node), isOpen));
    }

    @Override
    public void onVote(Node node, long term, int votedFor, long position) {
        NodeView view = cluster.node(node.id());
        for (int i = 0; i < checkers.size(); i++) {
            checkers.get(i).onVote(view, term, votedFor);
        }
        view.journal().vote(term, votedFor, position);
    }

    @Override
    public void onDurable(Node node, long position) {
        cluster.node(node.id()).journal().reach(position);
    }

    @Override
    public void onApply(Node node, Command command) {
        NodeView view = cluster.node(node.id());
        for (int i = 0; i < ofApplies.size(); i++) {
            ofApplies.get(i).onApply(view, command);
        }
        view.applied(command.index());
    }

    /** @hidden Internal, not part of the API. */
    @Override
    public void onMessage(Hearer hearer, long session, long number) {
        for (int i = 0; i < checkers.size(); i++) {
            checkers.get(i).onMessage(hearer, session, number);
        }
    }

    /** @hidden Internal, not part of the API. */
    @Override
    public void onSessionEvent(Node node, long session, @Nullable SessionEnd end, long index) {
        lasting.forEach(checker -> checker.onSessionEvent(cluster.node(node.id()), session, end, index));
    }

    /** @hidden Internal, not part of the API. */
    @Override
    public void onRollback(Node node, long index, EngineState before, EngineState after) {
        lasting.forEach(checker -> checker.onRollback(cluster.node(node.id()), index, before, after));
    }

    @Override
    public void afterStep(Simulation simulation, Step step) {
        Node turned = step.turned();
        if (turned != null && !turned.isApart()) {
            NodeView view = cluster.node(turned.id());
            if (hasPauseChanged || !isIdle(view, turned, step)) {
                hasPauseChanged = false;
                onTurn(view, turned, step);
            }
            view.stepped(turned.storage().failedWrites());
        } else if (turned != null) {
            ofHistories.onTurnApart(turned);
        } else if (step.arrived().isEmpty()) {
            countFailures();
        }
        tellOperations(step);
    }

    /** Most turns find nothing to do: then all is as it was, and was looked at. */
    private static boolean isIdle(NodeView view, Node node, Step step) {
        return step.taken().isEmpty()
                && step.sent().isEmpty()
                && node.isUp()
                && view.now().isOf(node);
    }

    /** A write fails in a turn of its node, a sync between two; nothing does when a frame arrives. */
    private void countFailures() {
        for (int i = 0; i < cluster.nodes().size(); i++) {
            NodeView view = cluster.nodes().get(i);
            Node node = view.node();
            if (node != null) {
                view.stepped(node.storage().failedWrites());
            }
        }
    }

    /** Of a node that died in its turn only what it said counts: what it had in mind is gone. */
    private void onTurn(NodeView view, Node node, Step step) {
        boolean lives = node.isUp();
        if (lives) {
            takeOver(view, node);
            tellTaken(view, step);
        }
        tellSent(view, step);
        if (lives) {
            for (int i = 0; i < ofTurnEnds.size(); i++) {
                ofTurnEnds.get(i).onTurnEnd(view);
            }
            view.applied(view.now().applied());
            view.endTurn();
        }
    }

    private void takeOver(NodeView view, Node node) {
        if (view.now().isOf(node)) {
            view.turned(view.now(), node.membership());
            return;
        }
        cluster.followed().onTurn(node.term(), node.firstIndex());
        cluster.turned(view, NodeView.Seen.of(node), node.membership());
        for (int i = 0; i < ofTurns.size(); i++) {
            ofTurns.get(i).onTurn(view);
        }
    }

    private void tellTaken(NodeView view, Step step) {
        List<Message> taken = step.taken();
        for (int i = 0; i < taken.size(); i++) {
            frame.wrap(taken.get(i).frame(), taken.get(i).length());
            if (frame.isAppend()) {
                view.took(frame);
            } else if (frame.wantsSnapshot()) {
                view.tookNotice(frame);
            }
            for (int k = 0; k < ofTaken.size(); k++) {
                ofTaken.get(k).onTaken(view, frame);
            }
        }
    }

    private void tellSent(NodeView view, Step step) {
        List<Message> sent = step.sent();
        for (int i = 0; i < sent.size(); i++) {
            frame.wrap(sent.get(i).frame(), sent.get(i).length());
            cluster.sent(view, frame);
            for (int k = 0; k < ofSent.size(); k++) {
                ofSent.get(k).onSent(view, frame);
            }
        }
    }

    private void tellOperations(Step step) {
        List<Operation> invoked = step.invoked();
        for (int i = 0; i < invoked.size(); i++) {
            ofHistories.onInvoked(invoked.get(i));
            for (int k = 0; k < ofOperations.size(); k++) {
                ofOperations.get(k).onInvoked(invoked.get(i));
            }
        }
        List<Operation> ended = step.ended();
        for (int i = 0; i < ended.size(); i++) {
            ofHistories.onEnded(ended.get(i));
            ofHistories.tellEnded(ofOperations, cluster.followed(), ended.get(i));
        }
    }
}
