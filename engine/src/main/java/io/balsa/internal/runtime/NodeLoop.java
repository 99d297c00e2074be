package io.balsa.internal.runtime;

import io.balsa.api.NodeStatus;
import io.balsa.api.Reason;
import io.balsa.codec.EntryType;
import io.balsa.config.LimitsConfig;
import io.balsa.core.Quiescence;
import io.balsa.core.Raft;
import io.balsa.internal.client.CallForms;
import io.balsa.internal.client.MessageTaker;
import io.balsa.internal.client.OwnSession;
import io.balsa.internal.client.PendingCalls;
import io.balsa.internal.client.Sender;
import io.balsa.internal.divergence.DivergenceMonitor;
import io.balsa.internal.eventloop.Clocks;
import io.balsa.internal.eventloop.ClosingSteps;
import io.balsa.internal.eventloop.Loop;
import io.balsa.internal.eventloop.LoopClock;
import io.balsa.internal.eventloop.StatusBoard;
import io.balsa.internal.feed.Feed;
import io.balsa.internal.membership.NameSource;
import io.balsa.internal.peer.CatchUp;
import io.balsa.internal.peer.FailureDetector;
import io.balsa.internal.peer.Introductions;
import io.balsa.internal.peer.Links;
import io.balsa.internal.platform.BufferPool;
import io.balsa.internal.repair.Repairer;
import io.balsa.internal.request.Answers;
import io.balsa.internal.request.Authorizer;
import io.balsa.internal.request.CallIntake;
import io.balsa.internal.request.Clients;
import io.balsa.internal.request.ClockMonitor;
import io.balsa.internal.request.ClusterRequests;
import io.balsa.internal.request.Forwards;
import io.balsa.internal.request.LoopContext;
import io.balsa.internal.request.PendingEntries;
import io.balsa.internal.request.ProbeAnswers;
import io.balsa.internal.request.Proposals;
import io.balsa.internal.request.Queries;
import io.balsa.internal.request.ReadGrants;
import io.balsa.internal.request.Requester;
import io.balsa.internal.request.SessionMessages;
import io.balsa.internal.request.StageTimes;
import io.balsa.internal.statemachine.GuardedStateMachine;
import io.balsa.internal.statemachine.ResultBuffer;
import io.balsa.internal.statemachine.Service;
import io.balsa.metrics.NodeMetrics;
import io.balsa.node.Counter;
import io.balsa.node.Counters;
import io.balsa.node.LoopCounters;
import io.balsa.spi.Arrivals;
import io.balsa.spi.Journal;
import io.balsa.spi.JournalEvents;
import io.balsa.spi.Transport;
import java.util.function.IntPredicate;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;
import org.jspecify.annotations.Nullable;

/**
 * The event loop of a node. Each turn has six phases and handles everything that arrived since the last one, so batches grow with the
 * load and no timer waits for more. One thread turns the loop and owns all that it holds. The simulator turns the same object with its
 * own clock.
 */
public final class NodeLoop implements Loop, JournalEvents {
    private static final long LIVELY_NS = 20_000_000;
    private static final UnsafeBuffer NO_PAYLOAD = new UnsafeBuffer(0, 0);

    private final Raft raft;
    private final LoopClock clock;
    private final LoopCounters counters = new LoopCounters();
    private final LoopContext context;
    private final Introductions introductions = new Introductions();
    private final FailureDetector failureDetector;
    private final CatchUp catchUp;
    private final PendingEntries pending = new PendingEntries();
    private final PendingCalls pendingCalls;
    private final OwnSession session;
    private final Sender sender;

    final Clients clients;
    private final Answers answers;
    private final Proposals proposals;
    final StageTimes stages;
    private final ClusterRequests cluster;
    private final Forwards forwards;
    private final Queries queries;
    private final ReadGrants grants;
    private final ProbeAnswers probes;
    private final Applier applier;
    private final CallIntake intake;
    final FrameRouter router;
    private final StatusBoard statusBoard;
    final @Nullable NodeSnapshots snapshots;
    private final Departure departure;
    private final Service service;
    private final ClockMonitor clocks;
    private final SessionMessages messages;
    private final Resignation resignation;

    @SuppressWarnings("NullAway.Init") // set by connect
    private Feed feed;

    private final Admission admission;
    final Journal journal;
    private final Transport transport;
    private final LimitsConfig limits;

    /** In this turn: commands and reads that moved. */
    private int work;

    /** In this turn: everything else that there was to do. */
    private int upkeep;

    private long workedAtNs;
    private boolean isFresh = true;

    public NodeLoop(LoopSetup setup) {
        limits = setup.limits();
        journal = setup.journal();
        transport = setup.transport();
        service = setup.checkedService();
        failureDetector = new FailureDetector(
                setup.listener(), introductions, setup.raft().electionTimeoutNs());
        catchUp = new CatchUp(setup.listener());
        CoreEvents events = new CoreEvents(counters, setup.listener(), introductions, failureDetector);
        long process = setup.clocks().random().getAsLong();
        NameSource names = new NameSource(process);
        raft = setup.newRaft(events, names);
        clock = new LoopClock(setup.clocks().monotonic(), setup.clocks().wall());
        context = newContext(setup);
        admission = new Admission(raft.envelope(), counters, events);
        pendingCalls = newPendingCalls(setup.clocks(), setup.pool());
        session = new OwnSession(pendingCalls);
        sender = new Sender(pendingCalls, session, raft.envelope(), process, limits);
        resignation = new Resignation(context);
        departure = new Departure(context, events, pendingCalls);
        clients = new Clients(context);
        answers = new Answers(context, sender, clients);
        stages = new StageTimes(raft, setup.clocks().monotonic(), setup.pool() == BufferPool.NONE);
        clocks = new ClockMonitor(context, setup.listener());
        cluster = new ClusterRequests(context, answers, admission.versions(), clocks);
        var machine = newMachine(setup);
        queries = new Queries(context, machine, new ResultBuffer(limits.maxResultLength(), setup.pool()), answers);
        grants = new ReadGrants(context);
        probes = new ProbeAnswers(context, queries, answers);
        proposals = new Proposals(
                context, service, pending, answers, queries, cluster, probes, admission.versions(), stages);
        forwards = new Forwards(context, pendingCalls, sender, session, proposals, pending);
        intake = new CallIntake(pendingCalls, sender, queries);
        applier = newApplier(setup, machine);
        messages = new SessionMessages(context, service, session, applier::appliedIndex);
        snapshots = setup.newSnapshots(context, applier, names, admission.versions());
        router = connect(events, new StatusAnswers(this, context, events.refusals(), setup.snapshots()));
        router.repairWith(NodeRepair.of(context, journal, admission.versions(), snapshots, this));
        statusBoard = new StatusBoard(this::status, setup.clocks().monotonic());
    }

    private LoopContext newContext(LoopSetup setup) {
        Links links = new Links(raft, transport);
        Authorizer authorizer = new Authorizer(raft, transport);
        return new LoopContext(raft, transport, links, limits, setup.raft(), clock, counters, setup.pool(), authorizer);
    }

    private GuardedStateMachine newMachine(LoopSetup setup) {
        return new GuardedStateMachine(
                service, limits.maxResultLength(), counters, pendingCalls.interrupts(), setup.pool());
    }

    private Applier newApplier(LoopSetup setup, GuardedStateMachine machine) {
        var divergence = new DivergenceMonitor(context, machine, journal, setup.listener(), admission.versions());
        return new Applier(context, journal, machine, pending, answers, divergence, setup.restored());
    }

    private PendingCalls newPendingCalls(Clocks sources, BufferPool pool) {
        return new PendingCalls(
                limits, sources.monotonic(), (int) sources.random().getAsLong(), counters.ofCalls(), pool);
    }

    /** Leads the core's events and the received frames to their handlers. */
    private FrameRouter connect(CoreEvents events, StatusAnswers status) {
        raft.limitBatches(PendingCalls.batchLimit(limits));
        events.connect(raft, admission, pending, grants);
        events.onTruncation(forwards::onTruncated);
        var readers = snapshots == null ? null : snapshots.readers;
        feed = new Feed(context, service, journal, admission.versions(), pendingCalls.forms(), readers);
        return new FrameRouter(
                context,
                admission,
                status,
                proposals,
                forwards,
                queries,
                grants,
                clients,
                messages,
                pending,
                clocks,
                snapshots,
                feed,
                divergence());
    }

    /**
     * One turn.
     *
     * @return how much there was to do; 0 when nothing
     * @throws RuntimeException what ends the node: a journal that cannot go on, a broken invariant, a state machine that threw
     */
    @Override
    public int turn() {
        pendingCalls.interrupts().putAside();
        try {
            long nowNs = clock.turn();
            work = 0;
            upkeep = 0;
            receive(nowNs);
            propose(nowNs);
            replicate(nowNs);
            persist();
            commitAndApply();
            reply(nowNs);
            return work + upkeep;
        } finally {
            pendingCalls.interrupts().giveBack();
        }
    }

    /** Reads frames from members and clients. A leader appends their requests as they come. Timers come last: what arrived may reset them. */
    private void receive(long nowNs) {
        raft.onTime(nowNs);
        upkeep += transport.poll(router, limits.framesPerTurn());
        raft.onTick(nowNs);
    }

    /** Takes the calls of this process, and appends or forwards them. */
    private void propose(long nowNs) {
        int leader = raft.leaderId();
        session.poll(nowNs, leader == 0 ? 0 : admission.versions().of(leader, raft));
        messages.followSession();
        proposals.proposeSchema();
        work += intake.take(nowNs);
        work += forwards.send();
        queries.ask();
        advanceTimeForTimers();
    }

    /** A timer fires, and a session expires, only when an entry carries the time. An entry in flight carries one too, and may cancel the timer. */
    private void advanceTimeForTimers() {
        if (service.needsTime()
                && raft.takesCommands()
                && applier.appliedIndex() == raft.lastIndex()
                && clock.nowMs() >= service.nextDueMs(clock.nowMs())) {
            raft.origin(0, 0, clock.nowMs());
            raft.append(EntryType.NO_OP, NO_PAYLOAD, 0, 0);
        }
    }

    /** New entries leave at once, so that the followers write them while the leader does. */
    private void replicate(long nowNs) {
        raft.replicate();
        stages.afterReplicating(nowNs);
        if (raft.writtenIndex() < raft.lastIndex() && context.isLeader()) {
            upkeep += transport.flushEarly();
        }
    }

    /** Writes what is new, and acknowledges what has become durable. */
    private void persist() {
        work += raft.persist();
        upkeep += journal.poll(this);
        router.pollRepair(clock.nowNs());
        raft.acknowledge();
    }

    /** Advances the commit index, applies entries, and serves the reads and admin requests that waited for them. */
    private void commitAndApply() {
        stages.beforeCommit();
        raft.commit();
        stages.afterCommit();
        work += applier.apply();
        long applied = applier.appliedIndex();
        stages.afterApplying(applied);
        raft.onApplied(applier.reportedIndex());
        work += queries.serve(applied);
        work += grants.grant();
        cluster.poll();
        probes.poll(applied);
        upkeep += snapshots == null ? 0 : snapshots.poll();
    }

    /** Sends replies and messages, and wakes local callers. What no caller waits for comes after that. */
    private void reply(long nowNs) {
        resignation.poll();
        if (resignation.refusesCalls()) {
            pendingCalls.close();
        }
        upkeep += pendingCalls.sweep(nowNs, raft.leaderId() != 0);
        clients.sayWelcome();
        answers.flush();
        messages.flush();
        pendingCalls.flush(nowNs);
        stages.afterAnswering(applier.appliedIndex());
        upkeep += transport.flush();
        upkeep += feed.poll(Math.min(applier.wholeIndex(), applier.reportedIndex()));
        endTurn(nowNs);
    }

    @Override
    public void onDurable(long position) {
        raft.onDurable(position);
    }

    @Override
    public void onRead(long token, long firstIndex, long lastIndex, DirectBuffer frames, int offset, int length) {
        if (token == Applier.READ_TOKEN) {
            applier.onRead(lastIndex, frames, offset, length);
        } else if (token == Feed.READ_TOKEN) {
            feed.onRead(frames, offset, length);
        } else {
            raft.onRead(token, firstIndex, frames, offset, length);
        }
    }

    @Override
    public Arrivals arrivals() {
        return transport;
    }

    /** Where callers place calls. */
    public PendingCalls pendingCalls() {
        return pendingCalls;
    }

    /** Sets the receiver of the state machine's messages to the session of this process. Before the first turn. */
    public void deliverTo(MessageTaker listener) {
        messages.own().deliverTo(listener);
    }

    /** Decides what clients may do. Loop thread, or before the first turn. */
    public Authorizer authorizer() {
        return context.authorizer();
    }

    /** A leader hands over first. */
    @Override
    public void refuseCalls() {
        if (!resignation.isLeading()) {
            pendingCalls.close();
        }
    }

    /** Sets what wakes a sleeping loop when a background task has ended. Before the first turn. */
    public void onTaskDone(Runnable wake) {
        if (snapshots != null) {
            snapshots.tasks().onResult(wake);
        }
    }

    @Override
    public void onBlocked(long ns) {
        counters.add(Counter.BLOCKED_NS, ns);
    }

    /**
     * Gives up memory that is not in use, and returns what was borrowed from the pool. Applied entries leave the tail, and are read from the
     * journal if a peer needs them. Between any two turns; callers may go on meanwhile.
     */
    public void releaseBuffers() {
        raft.releaseBuffers(applier.appliedIndex());
        sender.releaseBuffers();
        applier.releaseBuffers();
        queries.releaseBuffers();
        grants.releaseBuffers();
        intake.releaseBuffers();
        proposals.releaseBuffers();
        clients.releaseBuffers(service);
        answers.releaseBuffers();
        messages.releaseBuffers();
        feed.releaseBuffers();
        if (snapshots != null) {
            snapshots.releaseBuffers();
        }
    }

    /** Ends the transfers of snapshots to these members. One that asks for more starts another. Between any two turns. */
    public void endSnapshotTransfers(IntPredicate hasCaughtUp) {
        if (snapshots != null) {
            snapshots.endTransfers(hasCaughtUp);
        }
    }

    /** The next turn takes a snapshot, if this node keeps any. Any thread. */
    public void wantSnapshot() {
        if (snapshots != null) {
            snapshots.want();
        }
    }

    /** Last index that the newest snapshot reflects; 0 for none. Any thread. */
    public long snapshotIndex() {
        return snapshots == null ? 0 : snapshots.newestIndex();
    }

    /** Null if the journal cannot be repaired. Loop thread. */
    public @Nullable Repairer repairer() {
        return router.repairer();
    }

    /** Numbers about this loop; any thread. */
    public Counters counters() {
        return counters;
    }

    /** Compares the state machine with those of the other members. Loop thread, or before the first turn. */
    public DivergenceMonitor divergence() {
        return applier.divergence;
    }

    /** The core, for inspection. Loop thread. */
    public Raft raft() {
        return raft;
    }

    /** Last index of the log that the state machine reflects. Loop thread. */
    public long appliedIndex() {
        return applier.reportedIndex();
    }

    /** The status between two turns. Loop thread. */
    public NodeStatus status() {
        return NodeStatuses.of(context, journal, applier, failureDetector);
    }

    /** Whether no call, request or leadership transfer is in flight. */
    @Override
    public boolean isQuiet() {
        return pendingCalls.isQuiet() && pending.size() == 0 && cluster.isQuiet() && resignation.isOver();
    }

    /** Whether only a frame, a call, the journal, a background task or a timer of the state machine can give this loop work. */
    public boolean isIdle() {
        return pendingCalls.isQuiet()
                && pendingCalls.completions().isEmpty()
                && !session.hasWork()
                && pending.size() == 0
                && cluster.isQuiet()
                && queries.waiting() == 0
                && grants.isEmpty()
                && answers.isFlushed()
                && messages.isFlushed()
                && feed.isIdle()
                && clients.areWelcomed()
                && applier.appliedIndex() == raft.commitIndex()
                && service.isBetweenEntries()
                && divergence().isIdle()
                && (snapshots == null || snapshots.isIdle());
    }

    /** On a leader, milliseconds until the state machine's next timer is due; else, and without one, {@link Long#MAX_VALUE}. */
    public long msUntilTimer() {
        return service.needsTime() && context.isLeader()
                ? service.nextDueMs(clock.nowMs()) - clock.nowMs()
                : Long.MAX_VALUE;
    }

    /** Before each turn of a loop that is not turned all the time. */
    public void onResumed(long nowNs) {
        failureDetector.onResumed(nowNs);
    }

    /** The group has no heartbeats, and those between its hosts stand in for them. Before a turn. */
    public void onHostsHeard(Quiescence.Hosts hosts) {
        failureDetector.onHostsHeard(hosts);
    }

    /** Where other threads ask for the status. */
    public StatusBoard statusBoard() {
        return statusBoard;
    }

    /** The numbers of this moment. Any thread. */
    public NodeMetrics metrics(NodeStatus status) {
        return new MetricList(status, this).read();
    }

    @Override
    public void onStopping() {
        resignation.begin();
    }

    /** Whether a command or a read moved within the last moments; heartbeats and the upkeep of links do not count. */
    @Override
    public boolean isLively() {
        return !isFresh && clock.nowNs() - workedAtNs < LIVELY_NS;
    }

    /**
     * Completes every open call with what is known of it, says goodbye to clients, and closes journal and transport. The loop must not be
     * turned again.
     *
     * @param inGoodOrder false after a failure: then nothing more is sent
     */
    @Override
    public void finish(boolean inGoodOrder) {
        try {
            ClosingSteps ending = new ClosingSteps();
            // The later steps may take long, and a caller of status() would wait for them.
            ending.step("tell the last status of a turn", statusBoard::end);
            pendingCalls.end(ending, clock.nowNs());
            if (inGoodOrder) {
                ending.step("tell the clients", this::notifyRequesters);
            }
            ending.step("close the journal", journal::close);
            ending.step("close the transport", transport::close);
            ending.step("tell the last status", statusBoard::publish);
            ending.step("release the buffers", this::releaseAll);
            ending.done();
        } finally {
            pendingCalls.interrupts().giveBack();
        }
    }

    private void releaseAll() {
        releaseBuffers();
        raft.close();
        queries.discard();
        answers.discard();
        feed.close();
    }

    private void notifyRequesters() {
        Requester requester = new Requester();
        while (pending.size() > 0) {
            answers.unknown(pending.removeFirst(requester), Reason.CLOSED);
        }
        queries.close();
        answers.flush();
        clients.sayGoodbyeToAll();
        transport.flush();
    }

    private void endTurn(long nowNs) {
        watchCluster(nowNs);
        introductions.send(raft, context.links(), nowNs);
        proposals.endTurn();
        applyBackPressure();
        statusBoard.answer();
        departure.poll(isQuiet(), clients);
        counters.add(Counter.TURNS, 1);
        if (work > 0) {
            workedAtNs = nowNs;
            isFresh = false;
        }
        if (work + upkeep == 0) {
            counters.add(Counter.IDLE_TURNS, 1);
        } else {
            counters.raise(Counter.MAX_TURN_NS, clock.elapsedNs());
        }
    }

    /** Checks the clocks, whether members answer, and whether the state machine keeps up. */
    private void watchCluster(long nowNs) {
        clocks.poll(applier.clusterTimeMs());
        failureDetector.look(raft.envelope().nodeId(), nowNs);
        if (raft.backfillTarget() != null) {
            failureDetector.watchVoters(raft.repair().latest());
        }
        if (failureDetector.hasChanged()) {
            raft.members().onSilence(failureDetector::isSilent);
        }
        catchUp.look(applier.reportedIndex(), raft.knownCommitIndex(), nowNs);
    }

    /** Refuses callers while too many commands are held, or too many reads wait. */
    private void applyBackPressure() {
        boolean isFull = pendingCalls.heldBytes() > limits.backlogs().maxHeldBytes();
        pendingCalls.congested(CallForms.SUBMIT, isFull);
        pendingCalls.congested(CallForms.PLAIN, isFull);
        pendingCalls.congested(CallForms.QUERY, queries.isFull());
        pendingCalls.congested(CallForms.READ, queries.isFull());
        counters.set(Counter.PENDING_CALLS, pendingCalls.openCount());
        counters.set(Counter.HELD_BYTES, pendingCalls.heldBytes());
        counters.set(Counter.PENDING_READS, queries.waiting());
    }
}
