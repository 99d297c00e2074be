package io.balsa.internal.runtime;

import io.balsa.api.NodeStatus;
import io.balsa.internal.client.PendingCalls;
import io.balsa.internal.client.lane.Sender;
import io.balsa.internal.client.session.OnDemandSession;
import io.balsa.internal.client.session.OwnSession;
import io.balsa.internal.core.Raft;
import io.balsa.internal.core.Setup;
import io.balsa.internal.core.Surroundings;
import io.balsa.internal.divergence.DivergenceMonitor;
import io.balsa.internal.eventloop.LoopClock;
import io.balsa.internal.eventloop.LoopPart;
import io.balsa.internal.feed.EventLog;
import io.balsa.internal.feed.Feed;
import io.balsa.internal.membership.NameSource;
import io.balsa.internal.peer.CatchUp;
import io.balsa.internal.peer.FailureDetector;
import io.balsa.internal.peer.Introductions;
import io.balsa.internal.peer.Links;
import io.balsa.internal.peer.TransferWindows;
import io.balsa.internal.repair.RepairSetup;
import io.balsa.internal.repair.Repairer;
import io.balsa.internal.request.Answers;
import io.balsa.internal.request.Authorizer;
import io.balsa.internal.request.CallIntake;
import io.balsa.internal.request.Clients;
import io.balsa.internal.request.ClockMonitor;
import io.balsa.internal.request.ClusterRequests;
import io.balsa.internal.request.ClusterVersion;
import io.balsa.internal.request.Forwards;
import io.balsa.internal.request.LoadLimit;
import io.balsa.internal.request.LoopContext;
import io.balsa.internal.request.MessageBudget;
import io.balsa.internal.request.PendingEntries;
import io.balsa.internal.request.ProbeAnswers;
import io.balsa.internal.request.Proposals;
import io.balsa.internal.request.Queries;
import io.balsa.internal.request.ReadGrants;
import io.balsa.internal.request.SessionMessages;
import io.balsa.internal.request.StageTimes;
import io.balsa.internal.statemachine.GuardedStateMachine;
import io.balsa.internal.statemachine.ResultBuffer;
import io.balsa.internal.statemachine.Service;
import io.balsa.node.LoopCounters;
import io.balsa.spi.Journal;
import io.balsa.spi.JournalRepair;
import io.balsa.spi.SnapshotHead;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/** Creates the components of a {@link NodeLoop} and connects them. Each {@link LoopPart} is registered where it is created. */
final class LoopParts {
    final LoopCounters counters = new LoopCounters();
    final Introductions introductions = new Introductions();
    final PendingEntries pending = new PendingEntries();
    final LeaderTasks tasks = new LeaderTasks();
    final Raft raft;
    final LoopClock clock;
    final LoopContext context;
    final Service service;
    final Journal journal;
    final FailureDetector failureDetector;
    final CatchUp catchUp;
    final ClusterVersion version;
    final Admission admission;
    final PendingCalls pendingCalls;
    final OwnSession session;
    final Sender sender;
    final Resignation resignation;
    final Departure departure;
    final Clients clients;
    final Answers answers;
    final StageTimes stages;
    final ClockMonitor clocks;
    final ClusterRequests cluster;
    final LoadLimit load;
    final Queries queries;
    final ReadGrants grants;
    final ProbeAnswers probes;
    final Proposals proposals;
    final Forwards forwards;
    final CallIntake intake;
    final Applier applier;
    final SessionMessages messages;
    final @Nullable NodeSnapshots snapshots;
    final Feed feed;
    final @Nullable Repairer repairer;
    final FrameRouter router;

    private LoopPart[] all = {};
    /** Null until a member lags, because a host has very many loops. */
    private @Nullable LagLimits lagLimits;

    LoopParts(ReplicaAssembly setup, NodeLoop loop) {
        journal = setup.journal;
        service = setup.service;
        failureDetector = new FailureDetector(setup.listener, introductions, setup.raft.electionTimeoutNs());
        catchUp = new CatchUp(setup.listener);
        CoreEvents events = new CoreEvents(counters, setup.listener, introductions, failureDetector, tasks);
        long process = setup.clocks.random().getAsLong();
        NameSource names = new NameSource(process);
        raft = newRaft(setup, events, names);
        clock = new LoopClock(setup.clocks.monotonic(), setup.clocks.wall(), setup.clocks.alarm());
        context = newContext(setup);
        admission = new Admission(raft.envelope(), counters, events);
        version = new ClusterVersion(context, service, admission.versions());
        pendingCalls = newPendingCalls(setup);
        session = new OnDemandSession(pendingCalls, process);
        sender = new Sender(pendingCalls, session, raft.envelope(), process, setup.limits);
        resignation = new Resignation(context);
        departure = new Departure(context, events, pendingCalls);
        clients = add(new Clients(context, service));
        load = add(new LoadLimit(context, service, setup.admission, setup.host, this::appliedIndex));
        answers = add(new Answers(context, sender, clients, load));
        stages = new StageTimes(context, setup.clocks.monotonic(), setup.latencies());
        clocks = new ClockMonitor(context, setup.listener);
        cluster = add(new ClusterRequests(context, answers, version, clocks, service));
        int maxResult = setup.limits.maxResultLength();
        var machine = new GuardedStateMachine(service, maxResult, counters, pendingCalls.interrupts(), setup.pool);
        queries = addQueries(setup, machine);
        grants = add(new ReadGrants(context));
        probes = new ProbeAnswers(context, queries, answers);
        proposals = add(new Proposals(context, service, pending, answers, queries, cluster, probes, version, stages));
        forwards = add(new Forwards(context, pendingCalls, sender, session, proposals, pending));
        intake = add(new CallIntake(pendingCalls, sender, queries));
        applier = addApplier(setup, machine);
        messages = addMessages(setup.messageBudget());
        snapshots = addSnapshots(setup, names);
        connectCore(events);
        feed = addFeed(machine);
        repairer = addRepairer(loop, setup.transferWindows());
        router = new FrameRouter(this, new StatusAnswers(loop, context, events.refusals(), setup.snapshots));
    }

    private Queries addQueries(ReplicaAssembly setup, GuardedStateMachine machine) {
        var result = new ResultBuffer(setup.limits.maxResultLength(), setup.pool);
        return add(new Queries(context, machine, result, answers, load, this::appliedIndex, this::opposesLeader));
    }

    private Applier addApplier(ReplicaAssembly setup, GuardedStateMachine machine) {
        var divergence = add(new DivergenceMonitor(context, machine, journal, setup.listener, version.members));
        proposals.shareReplayRecord(divergence.replay::copyOfRecord);
        EventLog events = add(setup.newEventLog());
        load.limitByEvents(events::mostUnapplied);
        return add(
                new Applier(context, journal, events, machine, pending, answers, divergence, load, setup.restored()));
    }

    private long appliedIndex() {
        return applier.appliedIndex();
    }

    private SessionMessages addMessages(MessageBudget budget) {
        return add(new SessionMessages(
                context, service, session, budget, applier::appliedIndex, applier.divergence::isInDisputeWithLeader));
    }

    private boolean opposesLeader() {
        return applier.divergence.opposesLeader();
    }

    void watchLag(long nowNs) {
        if (lagLimits == null && raft.members().replication().isAnyLagging()) {
            lagLimits = new LagLimits(context);
        }
        if (lagLimits != null) {
            lagLimits.poll(nowNs);
        }
    }

    boolean areIdle() {
        for (LoopPart part : all) {
            if (!part.isIdle()) {
                return false;
            }
        }
        return true;
    }

    boolean areIdleButForCommands() {
        for (LoopPart part : all) {
            if (part != intake && part != proposals && !part.isIdle()) {
                return false;
            }
        }
        return !pendingCalls.hasWaiting();
    }

    void releaseBuffers() {
        if (lagLimits != null && !raft.members().replication().isAnyLagging()) {
            lagLimits = null;
        }
        for (LoopPart part : all) {
            part.releaseBuffers();
        }
    }

    private <P extends LoopPart> P add(P part) {
        all = Arrays.copyOf(all, all.length + 1);
        all[all.length - 1] = part;
        return part;
    }

    private Raft newRaft(ReplicaAssembly setup, CoreEvents events, NameSource names) {
        SnapshotHead restored = setup.restored();
        boolean backfills = restored != null
                && NodeSnapshots.mayNeedBackfill(restored, setup.service.feed(), setup.identity.nodeId());
        return new Raft(new Setup(
                setup.identity,
                setup.initialMembers,
                setup.raft,
                setup.journal,
                setup.transport,
                setup.clocks.random(),
                names,
                events,
                new CoreSurroundings(setup.groupHost),
                restored,
                backfills,
                setup.pool));
    }

    private LoopContext newContext(ReplicaAssembly setup) {
        Links links = new Links(raft, setup.transport);
        Authorizer authorizer = new Authorizer(raft, setup.transport);
        authorizer.allowFeedTo(setup.feedReaders);
        return new LoopContext(
                raft,
                setup.transport,
                links,
                setup.limits,
                setup.raft,
                clock,
                counters,
                setup.pool,
                authorizer,
                setup.clientMemory());
    }

    private PendingCalls newPendingCalls(ReplicaAssembly setup) {
        int seed = (int) setup.clocks.random().getAsLong();
        return new PendingCalls(setup.limits, setup.clocks.monotonic(), seed, counters.ofCalls(), setup.pool);
    }

    private void connectCore(CoreEvents events) {
        admission.require(version);
        raft.limitCommands(context.limits().maxCommandLength());
        raft.limitBatches(PendingCalls.batchLimit(context.limits()));
        events.connect(raft, admission, pending, grants);
        events.onTruncation(forwards::onTruncated);
    }

    private @Nullable NodeSnapshots addSnapshots(ReplicaAssembly setup, NameSource names) {
        if (setup.snapshots == null) {
            return null;
        }
        return add(new NodeSnapshots(
                context,
                setup.snapshots,
                service,
                applier,
                names,
                setup.transferWindows(),
                setup.sharesDisk ? setup.eventAccount : null));
    }

    private Feed addFeed(GuardedStateMachine machine) {
        var readers = snapshots == null ? null : snapshots.readers;
        Feed made = add(new Feed(
                context,
                machine,
                journal,
                applier.events,
                pendingCalls.forms(),
                readers,
                () -> applier.divergence.state() == NodeStatus.Divergence.State.DISPUTED,
                applier.divergence::isInDisputeWithLeader));
        if (snapshots != null) {
            snapshots.backfills.awaitEvents(made::isCopyingEvents);
        }
        return made;
    }

    private @Nullable Repairer addRepairer(NodeLoop loop, TransferWindows windows) {
        JournalRepair port = journal.repair();
        if (port == null) {
            return null;
        }
        var compaction = snapshots == null
                ? null
                : new RepairSetup.Compaction(
                        snapshots::usableIndex,
                        snapshots.retention::heldFrom,
                        snapshots::want,
                        snapshots::fetchOverHole,
                        snapshots.retention::purgeBefore);
        RepairSetup setup = new RepairSetup(
                raft,
                journal,
                context.links(),
                windows,
                context.raftConfig(),
                counters,
                loop::appliedIndex,
                loop::snapshotIndex,
                compaction,
                Applier.READ_TOKEN);
        return add(new Repairer(setup, port));
    }

    /** Passes the core's questions to the components. The core is built first, and until the last is there no member is fenced or outdated. */
    private final class CoreSurroundings implements Surroundings {
        private final @Nullable Host host;

        CoreSurroundings(@Nullable Host host) {
            this.host = host;
        }

        @Override
        public long wallMs() {
            return clock.wallMs();
        }

        @Override
        public long majorityTimeMs() {
            return clock.stampMs();
        }

        @Override
        public int firstVersion() {
            return version.found();
        }

        @Override
        public boolean isMigrated() {
            return version.isMigrated();
        }

        @Override
        public boolean isSilent(int member) {
            return failureDetector.isSilent(member);
        }

        @Override
        public boolean isFenced(int member) {
            return router != null && applier.divergence.isFenced(member);
        }

        @Override
        public boolean withholdsSnapshots() {
            return router != null && applier.divergence.withholdsSnapshots();
        }

        @Override
        public boolean isOutdated(int member) {
            return router != null && cluster.isOutdated(member);
        }

        @Override
        public @Nullable Host host() {
            return host;
        }
    }
}
