package io.balsa.internal.runtime;

import io.balsa.api.MemberStatus;
import io.balsa.api.NodeStatus;
import io.balsa.config.LimitsConfig;
import io.balsa.core.Raft;
import io.balsa.core.Setup;
import io.balsa.internal.client.CallForms;
import io.balsa.internal.client.OwnSession;
import io.balsa.internal.client.PendingCalls;
import io.balsa.internal.client.Sender;
import io.balsa.internal.eventloop.Clocks;
import io.balsa.internal.eventloop.LoopClock;
import io.balsa.internal.eventloop.StatusBoard;
import io.balsa.internal.membership.NameSource;
import io.balsa.internal.peer.CatchUp;
import io.balsa.internal.peer.Introductions;
import io.balsa.internal.peer.Links;
import io.balsa.internal.peer.Presence;
import io.balsa.internal.request.Answers;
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
import io.balsa.internal.request.SessionMessages;
import io.balsa.internal.request.StageTimes;
import io.balsa.internal.request.Timings;
import io.balsa.internal.snapshot.SnapshotSetup;
import io.balsa.internal.statemachine.GuardedStateMachine;
import io.balsa.internal.statemachine.ResultBuffer;
import io.balsa.node.Counter;
import io.balsa.node.LoopCounters;
import io.balsa.spi.Journal;
import io.balsa.spi.SnapshotHead;
import io.balsa.spi.Transport;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** What a loop turns, made and connected. */
final class LoopParts {

    final Raft raft;
    final LoopClock clock;
    final LoopCounters counters = new LoopCounters();
    final LoopContext context;
    final Introductions introductions = new Introductions();
    final Presence presence;
    final CatchUp catchUp;
    final PendingEntries pending = new PendingEntries();
    final PendingCalls desk;
    final OwnSession session;
    final Clients clients;
    final Answers answers;
    final Proposals proposals;
    final Timings timings = new Timings();
    final StageTimes stages;
    final ClusterRequests cluster;
    final Forwards forwards;
    final Queries queries;
    final ReadGrants grants;
    final ProbeAnswers probes;
    final Applier applier;
    final CallIntake intake;
    final FrameRouter router;
    final StatusBoard statusBoard;
    final @Nullable NodeSnapshots snapshots;
    final Departure departure;
    final ClusterTime clusterTime;
    final ClockMonitor clocks;
    final SessionMessages messages;
    final Resignation resignation;

    private final Admission admission;
    private final Journal journal;
    private final LimitsConfig limits;

    LoopParts(LoopSetup setup) {
        limits = setup.limits();
        journal = setup.journal();
        presence = new Presence(setup.listener(), introductions, setup.raft().electionTimeoutNs());
        catchUp = new CatchUp(setup.listener());
        CoreEvents events = new CoreEvents(counters, setup.listener(), introductions, presence);
        long process = setup.clocks().random().getAsLong();
        NameSource names = new NameSource(process);
        SnapshotHead restored = restored(setup.snapshots());
        raft = makeRaft(setup, events, names, restored);
        clock = new LoopClock(setup.clocks().monotonic(), setup.clocks().wall());
        context = makeContext(setup);
        resignation = new Resignation(context);
        desk = makeDesk(setup.clocks());
        session = new OwnSession(desk);
        admission = new Admission(raft.envelope(), counters, events);
        departure = new Departure(context, events, desk);
        clients = new Clients(context);
        Sender sender = new Sender(desk, session, raft.envelope(), process, limits);
        answers = new Answers(context, sender, clients);
        stages = new StageTimes(raft, setup.clocks().monotonic(), timings);
        clocks = new ClockMonitor(context, setup.listener());
        cluster = new ClusterRequests(context, answers, admission.versions(), clocks);
        GuardedStateMachine machine =
                new GuardedStateMachine(setup.service(), limits.maxResultLength(), counters, desk.interrupts());
        queries = new Queries(context, machine, new ResultBuffer(limits.maxResultLength()), answers);
        grants = new ReadGrants(context);
        probes = new ProbeAnswers(context, queries, answers);
        proposals = new Proposals(
                context, setup.service(), pending, answers, queries, cluster, probes, admission.versions(), stages);
        forwards = new Forwards(context, desk, sender, session, proposals, pending);
        applier = new Applier(context, journal, machine, pending, answers, restored);
        clusterTime = new ClusterTime(context, setup.service());
        messages = new SessionMessages(context, setup.service(), session, applier::appliedIndex);
        snapshots = makeSnapshots(setup, names);
        intake = new CallIntake(desk, sender, queries);
        connect(events);
        router = new FrameRouter(raft, admission, counters, edges());
        statusBoard = new StatusBoard(this::status, setup.clocks().monotonic());
    }

    private void connect(CoreEvents events) {
        raft.limitBatches(PendingCalls.batchLimit(limits));
        events.connect(raft, admission, pending, grants);
        events.onTruncation(forwards::onTruncated);
    }

    private FrameRouter.Edges edges() {
        return new FrameRouter.Edges(
                proposals, forwards, queries, grants, clients, messages, pending, clocks, snapshots);
    }

    private static @Nullable SnapshotHead restored(@Nullable SnapshotSetup keeping) {
        return keeping == null ? null : keeping.restored();
    }

    private @Nullable NodeSnapshots makeSnapshots(LoopSetup setup, NameSource names) {
        SnapshotSetup keeping = setup.snapshots();
        return keeping == null ? null : new NodeSnapshots(context, keeping, setup.service(), applier, names);
    }

    private PendingCalls makeDesk(Clocks clocks) {
        int firstToken = (int) clocks.random().getAsLong();
        return new PendingCalls(limits, clocks.monotonic(), firstToken, counters.ofCalls());
    }

    /** The status between two turns. */
    NodeStatus status() {
        return new NodeStatus(
                raft.envelope().nodeId(),
                raft.role(),
                raft.term(),
                raft.votedFor(),
                raft.leaderId(),
                raft.firstIndex(),
                raft.lastIndex(),
                raft.durableIndex(),
                raft.commitIndex(),
                applier.appliedIndex(),
                journal.durability(),
                raft.membership(),
                raft.peers(),
                members());
    }

    private List<MemberStatus> members() {
        int self = raft.envelope().nodeId();
        return raft.membership().all().stream()
                .map(member -> member.id() == self
                        ? new MemberStatus(self, true, 0, raft.knownCommitIndex() - applier.appliedIndex())
                        : presence.status(
                                member.id(),
                                raft.lagOf(member.id()),
                                raft.members().replication().roundTripNs(member.id())))
                .toList();
    }

    /** Looks whether members answer, and whether the state machine keeps up. Once a turn. */
    void watchCluster(long nowNs) {
        clocks.poll(applier.clusterTimeMs());
        presence.look(raft.envelope().nodeId(), nowNs);
        if (presence.hasChanged()) {
            raft.members().onSilence(presence::isSilent);
        }
        catchUp.look(applier.appliedIndex(), raft.knownCommitIndex(), nowNs);
    }

    /** Once a turn, after commands were applied. @return how much there was to do */
    int keepSnapshots() {
        return snapshots == null ? 0 : snapshots.poll();
    }

    /** Opens the session of this process, and looks after it. Once a turn, before calls are taken. */
    void keepSession(long nowNs) {
        int leader = raft.leaderId();
        session.poll(nowNs, leader == 0 ? 0 : admission.versions().of(leader, raft));
        messages.followSession();
    }

    /** Applies back-pressure to callers while too many commands are held, or too many reads wait. */
    void watchCongestion() {
        boolean isFull = desk.heldBytes() > limits.backlogs().maxHeldBytes();
        desk.congested(CallForms.SUBMIT, isFull);
        desk.congested(CallForms.PLAIN, isFull);
        desk.congested(CallForms.QUERY, queries.isFull());
        desk.congested(CallForms.READ, queries.isFull());
        counters.set(Counter.PENDING_CALLS, desk.openCount());
        counters.set(Counter.HELD_BYTES, desk.heldBytes());
        counters.set(Counter.PENDING_READS, queries.waiting());
    }

    private static Raft makeRaft(
            LoopSetup setup, CoreEvents events, NameSource names, @Nullable SnapshotHead restored) {
        FrameFit.check(setup.transport().maxFrameLength(), setup.limits());
        return new Raft(new Setup(
                setup.identity(),
                setup.initialMembers(),
                setup.raft(),
                setup.journal(),
                setup.transport(),
                setup.clocks().random(),
                names,
                events,
                restored));
    }

    private LoopContext makeContext(LoopSetup setup) {
        Transport transport = setup.transport();
        Links links = new Links(raft, transport);
        return new LoopContext(raft, transport, links, limits, setup.raft(), clock, counters);
    }
}
