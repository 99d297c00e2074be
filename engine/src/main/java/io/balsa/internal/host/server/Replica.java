package io.balsa.internal.host.server;

import io.balsa.api.Identity.Role;
import io.balsa.api.Member;
import io.balsa.api.Membership;
import io.balsa.api.Reason;
import io.balsa.api.RoleName;
import io.balsa.api.StateMachine;
import io.balsa.config.AdmissionConfig;
import io.balsa.config.BalsaConfig;
import io.balsa.config.DivergenceConfig;
import io.balsa.config.LimitsConfig;
import io.balsa.config.RaftConfig;
import io.balsa.config.ReplayConfig;
import io.balsa.config.SecurityConfig;
import io.balsa.internal.client.Completer;
import io.balsa.internal.client.StoppedReplicas;
import io.balsa.internal.core.Condition;
import io.balsa.internal.core.Raft;
import io.balsa.internal.core.Surroundings;
import io.balsa.internal.eventloop.LoopControl;
import io.balsa.internal.eventloop.LoopThread;
import io.balsa.internal.host.RunQueue;
import io.balsa.internal.host.catalogue.Catalogue;
import io.balsa.internal.host.catalogue.GroupSpec;
import io.balsa.internal.host.catalogue.Place;
import io.balsa.internal.request.LoadLimit;
import io.balsa.internal.runtime.HostedLoop;
import io.balsa.internal.runtime.LoopView;
import io.balsa.internal.runtime.NodeHandle;
import io.balsa.internal.runtime.NodeLoop;
import io.balsa.internal.runtime.ReplicaAssembly;
import io.balsa.internal.runtime.StateLog;
import io.balsa.internal.statemachine.Service;
import io.balsa.spi.Journal;
import io.balsa.spi.NodeIdentity;
import io.balsa.spi.SnapshotStore;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Supplier;
import org.agrona.DirectBuffer;
import org.jspecify.annotations.Nullable;

/** This host's replica of one group, from its start to its end. Shard thread and its own, which never run at the same time. */
public final class Replica extends RunQueue.Item {
    private static final long FIRST_TICK_NS = 250_000;
    /** Ticks in a heartbeat interval while the replica is awake and has no work. */
    private static final int TICKS_PER_HEARTBEAT = 4;
    /** A sleeping leader looks at its wall clock this often while a timer is set, because the clock may jump. */
    private static final long LONGEST_TIMER_SLEEP_MS = 60_000;

    /** A replica that stays awake gives up the buffers that it has not needed for so long. */
    private static final long TRIM_NS = 2_000_000_000L;

    private static final int CATALOGUE_RESULT_LENGTH = 1 << 20;
    private static final long NS_PER_MS = 1_000_000;

    enum State {
        /** Waits for its first, paced turn. */
        NEW,
        /** Its state machine is made and restored in the background. */
        RESTORING,
        RUNNING,
        ENDED
    }

    final GroupSpec spec;
    final Journal journal;
    final GroupTransport transport;
    /** Completed when the loop exists, and exceptionally if it never will. */
    final CompletableFuture<NodeHandle> started = new CompletableFuture<>();

    private final Shard shard;
    private final Membership initialMembers;
    private final Supplier<StateMachine> stateMachine;
    private State state = State.NEW;
    private @Nullable ReplicaAssembly restored;
    private @Nullable LoopThread thread;
    private @Nullable NodeLoop loop;
    private @Nullable NodeHandle handle;
    private @Nullable GroupSleep sleep;
    private @Nullable Throwable failure;
    private volatile @Nullable GroupListeners listeners;
    private @Nullable StoppedReplicas stoppedPeers;
    private boolean areNotesDurable;
    private boolean mustEnd;
    private boolean isStopping;
    private boolean isAsleep;
    /** Whether the other hosts are told that this leader is blocked. */
    private boolean isGivenUp;

    /** Between turns: whether it only waits for a sync or the other members, and has a timer. */
    private boolean isWaiting;

    /** During a turn: whether another follows at once if the loop wakes itself. */
    private boolean takesOwnCalls;

    private boolean hasOwnCall;
    // Between turns: how much of appends a follower may still store without one, and until when.
    private int storableBytes;
    private long storesUntilNs;

    /** What {@link HostLoad} counts for this leader. */
    private long uncommittedBytes;

    private long tickNs;
    private long placeAtNs;
    private long trimmedAtNs;
    private int work;
    /** Set by the shard while a turn is blocked. */
    boolean isBlocked;
    /** How often the shard has found it blocked for long. */
    long longBlocks;
    /** Has asked this leader for its readmission since the last turn; 0 for none. */
    int hostToReadmit;

    Replica(
            Shard shard,
            GroupSpec spec,
            Journal journal,
            Membership initialMembers,
            Supplier<StateMachine> stateMachine) {
        this.shard = shard;
        this.spec = spec;
        this.journal = shard.observer.observe(spec, journal);
        this.initialMembers = initialMembers;
        this.stateMachine = stateMachine;
        this.transport = new GroupTransport(shard, this);
    }

    public GroupSpec spec() {
        return spec;
    }

    /** Null until it has started. */
    public @Nullable LoopView loop() {
        return loop;
    }

    /** Has a majority confirm that this replica leads; see {@link Raft#openRead()}. */
    long openRead() {
        return Objects.requireNonNull(loop).raft().openRead();
    }

    public boolean isAsleep() {
        return isAsleep;
    }

    public boolean hasEnded() {
        return state == State.ENDED;
    }

    /** What ended it; null while it runs, or when it was closed. */
    public @Nullable Throwable failure() {
        return failure;
    }

    boolean isCatalogue() {
        return spec.id() == Catalogue.GROUP_ID;
    }

    /** Whether it runs, and leads. */
    boolean leads() {
        return state == State.RUNNING && loop != null && loop.raft().role() == RoleName.LEADER;
    }

    @Nullable
    GroupSleep sleep() {
        return state == State.RUNNING ? sleep : null;
    }

    LoopThread thread() {
        return Objects.requireNonNull(thread);
    }

    /** Takes the next step. @return false when its turn is blocked */
    boolean resume() {
        ReplicaAssembly ready = restored;
        if (ready != null) {
            restored = null;
            begin(ready);
        }
        if (state == State.NEW && !mustEnd) {
            state = State.RESTORING;
            SnapshotStore store = journal.snapshots();
            shard.tasks.submit(() -> restore(store), this::onRestored, this::endUnstarted);
        } else if (state == State.NEW) {
            endUnstarted(null);
        }
        return state != State.RUNNING && !isBlocked || resumeTurn();
    }

    /** A leader can block in a read that woke no follower. They must replace it after an election timeout, as if they were awake. */
    private boolean resumeTurn() {
        boolean hasEndedTurn = thread().resume();
        if (hasEndedTurn && isGivenUp) {
            isGivenUp = false;
            shard.hosts.forget(spec.id());
        } else if (!hasEndedTurn && !isGivenUp && leads()) {
            long leftNs = shard.groupConfig.electionTimeoutNs() - thread().blockedNs();
            if (leftNs > 0) {
                shard.queue.addAt(this, shard.nowNs() + leftNs);
            } else {
                isGivenUp = shard.hosts.giveUp(spec.id());
            }
        }
        return hasEndedTurn;
    }

    /** For the simulator: see {@link LoopThread#suspend}. The replica has started. */
    public void suspend(boolean suspends) {
        thread().suspend(suspends);
        shard.signal(this);
    }

    /** In the background: this runs the embedder's code, and reads a file. */
    private ReplicaAssembly restore(@Nullable SnapshotStore store) {
        BalsaConfig config = shard.setup.config();
        listeners = isCatalogue() ? null : shard.groupListeners.apply(spec);
        Service service = Service.of(stateMachine.get(), config.sessions());
        if (isCatalogue()) {
            // The hosts need its results, whatever the groups retain.
            service.resultMemory().keepApart();
        } else {
            service.resultMemory().share(shard.retainedResults);
        }
        RaftConfig raft = isCatalogue() ? config.raft() : shard.groupConfig;
        ReplicaAssembly assembly = new ReplicaAssembly(
                        identity(),
                        initialMembers,
                        raft,
                        isCatalogue() ? catalogueLimits(config.limits()) : config.limits(),
                        journal,
                        transport,
                        service,
                        shard.setup.clocks())
                .bufferPool(shard.pool)
                .sharedDisk()
                .eventAccount(shard.setup.journal().eventAccount(spec.id()))
                .admission(config.section(AdmissionConfig.class), isCatalogue() ? null : shard.load)
                .feedReaders(config.section(SecurityConfig.class).feedReaders())
                .clientBudget(shard.clientBudget)
                .eventMemory(shard.eventMemory)
                .messageBudget(shard.messageBudget)
                .transferWindows(shard.transferWindows)
                .sharedLatencies(shard.latencies)
                .divergenceChecks(config.section(DivergenceConfig.class), shard.hashBudget)
                .restoreFrom(store, config.snapshots(), shard.setup.background());
        // The catalogue's rules are not the embedder's.
        return isCatalogue() ? assembly : assembly.replayGuard(config.section(ReplayConfig.class));
    }

    /** The limit on results is meant for the embedder's state machines. The hosts need the results of the catalogue. */
    private LimitsConfig catalogueLimits(LimitsConfig limits) {
        long room = Math.min(transport.maxFrameLength(), limits.backlogs().maxReplyBacklogBytes());
        int length = (int) Math.min(CATALOGUE_RESULT_LENGTH, room / 2);
        return limits.toBuilder()
                .maxResultLength(Math.max(length, limits.maxResultLength()))
                .build();
    }

    /** Making a loop takes as long as many turns, so it waits in the queue like one. */
    private void onRestored(ReplicaAssembly result) {
        restored = result;
        shard.queue.add(this);
    }

    private void begin(ReplicaAssembly assembly) {
        if (mustEnd) {
            endUnstarted(null);
            return;
        }
        try {
            assembly.listener(shard.setup.listeners().apply(spec.id()));
            assembly.onHost(new OwnHost());
            loop = listeners == null ? assembly.assemble() : listeners.assemble(assembly);
        } catch (RuntimeException e) {
            endUnstarted(e);
            return;
        }
        long nowNs = shard.nowNs();
        sleep = new GroupSleep(loop, shard.hosts, shard.groupConfig, shard.hostConfig.sleepAfterNs(), nowNs);
        connect(sleep.hosted);
        sleep.hosted.authorizer().useRules(isCatalogue() ? Role.OPERATE : Role.WRITE, shard.security::isShutOut);
        placeAtNs = nowNs;
        trimmedAtNs = nowNs;
        String name = isCatalogue() ? "balsa-catalogue" : "balsa-group-" + spec.name();
        Control control = new Control();
        thread = new LoopThread(
                shard.setup.isVirtual(), name, loop, shard.setup.clocks().monotonic(), control);
        LimitsConfig limits = shard.setup.config().limits();
        Completer completer = new Completer(
                loop.pendingCalls().completions(),
                shard.setup.completers(),
                limits.backlogs().maxCompleterThreads(),
                shard.setup.isVirtual());
        NodeHandle made = new NodeHandle(identity(), loop, control, completer, limits.closeTimeoutNs());
        StateLog.attach(loop, "group " + spec.name(), System.Logger.Level.DEBUG);
        handle = made;
        state = State.RUNNING;
        shard.observer.onStarted(this, loop);
        shard.queue.add(this);
        announcer().execute(() -> started.complete(made));
    }

    private void connect(HostedLoop hosted) {
        if (isCatalogue()) {
            hosted.clusterVersion().holdWhile(shard.hosts::isUpgradeHeld);
        } else {
            hosted.clusterVersion().follow(shard::clusterVersion);
        }
    }

    /** Only the host's start waits for the catalogue, and that must not depend on the JDK's scheduler. */
    private Executor announcer() {
        return isCatalogue() ? Runnable::run : shard.setup.completers();
    }

    private final class OwnHost implements Surroundings.Host {
        @Override
        public Condition.Hosts conditions() {
            return new HostConditions(spec.id(), shard.catalogue, shard.hosts, shard.disk.syncs);
        }

        @Override
        public boolean allowsReturns() {
            return !isCatalogue();
        }

        /**
         * After a restart the catalogue begins at its snapshot, which may precede this replica's return. A replica that stopped for that would stay
         * stopped until the catalogue has a majority, although its group may need it.
         */
        @Override
        public boolean mayLeave() {
            Place place = shard.catalogue.placeOf(spec.id(), shard.hosts.self());
            return (place == Place.LEFT || place == Place.ELSEWHERE)
                    && shard.catalogueLoop() instanceof LoopView catalogue
                    && catalogue.raft().readiness().hasBeenReady();
        }

        @Override
        public boolean mayFoundWithBatches() {
            return isCatalogue() || shard.allHostsStoreBatches();
        }
    }

    private NodeIdentity identity() {
        return new NodeIdentity(shard.setup.config().cluster().name(), spec.id(), shard.hosts.self());
    }

    private void turn(NodeLoop running, GroupSleep sleeping, long nowNs) {
        // If each frame could begin a campaign or a probe, whose frames begin others, a busy host would never catch up.
        boolean isHeld =
                shard.queue.overtakes(this) && !isCatalogue() && !sleeping.isAwaited(nowNs) && running.isIdle();
        isWaiting = false;
        storableBytes = 0;
        sleeping.beforeTurn(nowNs, isHeld, shard.load.isBusy() && !isCatalogue());
        turnAndReportLoad(running, sleeping);
        sleeping.watchLeadership();
        forgetStoppedPeers(running);
        Raft raft = running.raft();
        beginReadmission(raft);
        boolean isMisplaced = raft.takesCommands() && shard.placement.isDue(raft);
        if (isMisplaced && !raft.members().isHandoverDue() && nowNs - placeAtNs >= 0) {
            shard.placement.step(raft, running.divergence());
            placeAtNs = nowNs + shard.groupConfig.heartbeatIntervalNs();
            work++;
        }
        boolean hasSentAppend = transport.takeSentAppend();
        isAsleep = !isCatalogue()
                && !isStopping
                && !transport.hasFrames()
                && sleeping.afterTurn(nowNs, hasSentAppend, isMisplaced);
        if (isAsleep) {
            running.divergence().beforeSleep();
            running.releaseBuffers();
        } else if (nowNs - trimmedAtNs >= TRIM_NS) {
            trimmedAtNs = nowNs;
            running.raft().trimBuffers();
            running.pendingCalls().trimBuffers();
        }
        shard.onTurn(running.isLively());
        schedule(running, sleeping, nowNs, isHeld);
    }

    private void turnAndReportLoad(NodeLoop running, GroupSleep sleeping) {
        LoadLimit load = running.load();
        long busyNs = load.busyNs();
        long refusals = load.refusals();
        long timerNs = load.timers.totalNs();
        long appliedIndex = running.appliedIndex();
        reportUncommitted(0);
        turnLoop(running, sleeping);
        if (!isCatalogue()) {
            reportUncommitted(leads() ? running.raft().members().replication().uncommittedBytes() : 0);
            if (running.appliedIndex() != appliedIndex) {
                shard.load.onApplied();
            }
            shard.load.onStateMachine(load.busyNs() - busyNs);
            shard.groupLoads.onTurn(spec.id(), load.busyNs() - busyNs, load.refusals() - refusals);
            shard.groupLoads.onTimers(load.timers.totalNs() - timerNs, load.timers.behindMs());
        }
    }

    private void reportUncommitted(long bytes) {
        shard.load.addUncommitted(bytes - uncommittedBytes);
        uncommittedBytes = bytes;
    }

    /** If an outcome handler makes the next call on a busy host, a second turn takes it while the group's memory is still in the cache. */
    private void turnLoop(NodeLoop running, GroupSleep sleeping) {
        takesOwnCalls = shard.load.isBusy();
        hasOwnCall = false;
        work = running.turn();
        takesOwnCalls = false;
        if (hasOwnCall) {
            sleeping.excuse(shard.nowNs());
            work += running.turn();
        }
    }

    private void schedule(NodeLoop running, GroupSleep sleeping, long nowNs, boolean isHeld) {
        if (isAsleep) {
            long timerMs = sleeping.msUntilTurn(nowNs);
            if (timerMs == Long.MAX_VALUE) {
                shard.queue.cancelTimer(this);
            } else {
                shard.queue.addAt(this, nowNs + Math.clamp(timerMs, 1, LONGEST_TIMER_SLEEP_MS) * NS_PER_MS);
            }
        } else if (running.dueInNs() != Long.MAX_VALUE) {
            tick(running, nowNs);
            shard.awaitRound(this, nowNs + Math.min(running.dueInNs(), FIRST_TICK_NS));
        } else if (transport.takeRefused()
                || transport.hasFrames()
                || !(awaitCommit(nowNs) || rest(running, sleeping, nowNs, isHeld))) {
            tick(running, nowNs);
        } else {
            isWaiting = journal.hasKeptNotes() && running.raft().leaderId() != 0;
            if (isWaiting && !isCatalogue() && !leads() && !sleeping.hosted.hasSubscribers()) {
                storableBytes = shard.hostConfig.maxUnappliedBytes();
                storesUntilNs = nowNs + shard.groupConfig.electionTimeoutNs() / 2;
            }
        }
    }

    boolean isWaiting() {
        return isWaiting;
    }

    /** Its journal has something to report. */
    void onJournalProgress() {
        GroupSleep waiting = isWaiting && !isBlocked ? sleep() : null;
        try {
            if (waiting == null || !waiting.acknowledge() || transport.takeRefused()) {
                shard.queue.add(this);
            }
        } catch (RuntimeException e) {
            failBetweenTurns(e);
        }
    }

    /** Whether this follower may {@link #store} an append of that length. It overtakes no frame that needs a turn, and no group that waits for room. */
    boolean mayStore(int length) {
        return length <= storableBytes
                && shard.hosts.nowNs() - storesUntilNs < 0
                && !isBlocked
                && !shard.queue.isReady(this)
                && !shard.setup.journal().hasRefusedGroups();
    }

    /** In place of a turn: see {@code HostedLoop.store}. */
    void store(DirectBuffer frame, int offset, int length) {
        storableBytes -= length;
        shard.onTurn(true);
        shard.observer.beforeStep(this);
        shard.observer.onTaken(frame, offset, length);
        try {
            if (!Objects.requireNonNull(sleep).hosted.store(frame, offset, length)) {
                isWaiting = false;
                shard.queue.add(this);
            }
        } catch (RuntimeException e) {
            failBetweenTurns(e);
        }
        shard.observer.afterStep(this);
    }

    /** Ends this replica alone, as a failure in its turn would. */
    private void failBetweenTurns(RuntimeException cause) {
        isWaiting = false;
        thread().fail(cause);
        shard.queue.add(this);
    }

    /** Sets the timer of a leader that the next acknowledgement gives a turn. @return false for any other replica */
    private boolean awaitCommit(long nowNs) {
        long waitNs = isStopping ? 0 : Objects.requireNonNull(sleep).commitWaitNs(nowNs, shard.load.longestRestNs());
        if (waitNs > 0) {
            tickNs = 0;
            shard.queue.addAt(this, nowNs + waitNs);
        }
        return waitNs > 0;
    }

    /** Sets the timer of a replica that only waits for a known time. @return false for any other */
    private boolean rest(NodeLoop running, GroupSleep sleeping, long nowNs, boolean isHeld) {
        if (isStopping || !running.isIdle()) {
            return false;
        }
        long intervalNs = shard.groupConfig.heartbeatIntervalNs();
        RoleName role = running.raft().role();
        boolean leads = role == RoleName.LEADER;
        // A candidate asks again before its timer ends.
        long longestNs = role == RoleName.CANDIDATE ? 2 * intervalNs : shard.groupConfig.electionTimeoutNs();
        long restNs = leads
                ? Math.min(sleeping.leaderRestNs(nowNs), shard.load.longestRestNs())
                : Math.min(running.raft().candidacy().patienceNs(), longestNs);
        if ((restNs <= 0 && (leads || !isHeld)) || running.msUntilTimer() <= restNs / NS_PER_MS) {
            return false;
        }
        tickNs = 0;
        if (leads || isCatalogue() || sleeping.isAwaited(nowNs + restNs)) {
            shard.queue.addAt(this, nowNs + restNs);
        } else {
            // No caller waits, so a campaign begins only when the host has time to finish it.
            shard.queue.addPacedAt(this, nowNs + restNs);
        }
        return true;
    }

    private void tick(NodeLoop running, long nowNs) {
        if (work > 0 && running.isLively() || transport.hasFrames()) {
            tickNs = 0;
            shard.queue.add(this);
        } else {
            long longestNs = shard.hosts.heartbeatIntervalNs() / TICKS_PER_HEARTBEAT;
            tickNs = work > 0 && !running.isIdle()
                    ? FIRST_TICK_NS
                    : Math.clamp(4 * tickNs, Math.min(FIRST_TICK_NS, longestNs), longestNs);
            shard.queue.addAt(this, nowNs + Math.max(tickNs, isCatalogue() ? 0 : shard.load.shortestTickNs()));
        }
    }

    /** The core may refuse for now; the host asks again. */
    private void beginReadmission(Raft raft) {
        if (hostToReadmit != 0 && raft.takesCommands() && raft.members().readmitEvenIfJoining(hostToReadmit) == null) {
            work++;
        }
        hostToReadmit = 0;
    }

    /** Another host reports that its replica does not run. If that leaves no majority, callers here get it as their reason. */
    void onPeerStopped(int host) {
        if (loop != null && loop.raft().leaderId() == 0) {
            List<Member> voters = loop.raft().membership().voters();
            if (voters.stream().anyMatch(voter -> voter.id() == host)) {
                stoppedPeers = stoppedPeers == null ? new StoppedReplicas() : stoppedPeers;
                stoppedPeers.add(host, voters.size());
                loop.pendingCalls().withoutLeader(stoppedPeers.reason());
            }
        }
    }

    private void forgetStoppedPeers(NodeLoop running) {
        if (stoppedPeers != null && running.raft().leaderId() != 0) {
            stoppedPeers = null;
            running.pendingCalls().withoutLeader(Reason.NO_LEADER);
        }
    }

    /** Hands leadership over and finishes the calls in flight, within the close timeout; then ends. */
    public void stop() {
        if (loop == null) {
            abort();
        } else if (!isStopping && state == State.RUNNING) {
            isStopping = true;
            thread().stop(shard.setup.config().limits().closeTimeoutNs());
            shard.queue.add(this);
        }
    }

    /** Ends with the next turn. */
    void abort() {
        mustEnd = true;
        if (thread != null) {
            thread.abort(true);
        }
        shard.queue.add(this);
    }

    /** The host ends: no step follows this one. */
    void endWithHost(@Nullable Throwable cause) {
        mustEnd = true;
        if (state == State.RUNNING) {
            failure = cause;
            thread().abort(cause == null);
        }
        if (state == State.RESTORING) {
            endUnstarted(null);
        } else if (!resume()) {
            transport.close();
            journal.close();
            thread().abandon();
        }
    }

    private void endUnstarted(@Nullable Throwable cause) {
        if (state == State.ENDED) {
            return;
        }
        failure = cause;
        state = State.ENDED;
        transport.close();
        journal.close();
        endListeners();
        Throwable why = cause != null
                ? cause
                : new IllegalStateException("group " + spec.name() + " was deleted, or its host was closed");
        announcer().execute(() -> started.completeExceptionally(why));
        shard.queue.add(this);
    }

    private void endListeners() {
        if (listeners != null) {
            listeners.onEnded(failure);
        }
    }

    /** Connects the loop's thread and its callers to the shard. */
    private final class Control implements LoopThread.Owner, LoopControl {
        @Override
        public void takeTurn() {
            // Nothing is sent in an incarnation that a restart would not know.
            areNotesDurable = areNotesDurable || journal.hasKeptNotes();
            if (areNotesDurable) {
                turn(Objects.requireNonNull(loop), Objects.requireNonNull(sleep), shard.nowNs());
            }
        }

        @Override
        public void onRunnable() {
            shard.signal(Replica.this);
        }

        @Override
        public void onEnded(@Nullable Throwable cause) {
            failure = failure == null ? cause : failure;
            state = State.ENDED;
            isAsleep = false;
            reportUncommitted(0);
            Objects.requireNonNull(handle).onEnded(failure);
            endListeners();
        }

        @Override
        public void wake() {
            if (takesOwnCalls && isOnLoop()) {
                hasOwnCall = true;
            } else {
                shard.signal(Replica.this);
            }
        }

        @Override
        public void stop() {
            shard.post(Replica.this::stop);
        }

        @Override
        public boolean isOnLoop() {
            return thread().isCurrent();
        }

        /** The simulator has one thread for everything, and waits for nothing. */
        @Override
        public void checkMayWait() {
            if (shard.setup.isVirtual()) {
                LoopControl.super.checkMayWait();
            }
        }
    }
}
