package io.balsa.internal.runtime;

import io.balsa.api.MessageListener;
import io.balsa.api.NodeStatus;
import io.balsa.api.Reason;
import io.balsa.codec.EntryType;
import io.balsa.config.LimitsConfig;
import io.balsa.internal.client.CallForms;
import io.balsa.internal.client.MessageTaker;
import io.balsa.internal.client.PendingCalls;
import io.balsa.internal.core.Raft;
import io.balsa.internal.divergence.DivergenceMonitor;
import io.balsa.internal.eventloop.ClosingSteps;
import io.balsa.internal.eventloop.Loop;
import io.balsa.internal.eventloop.LoopClock;
import io.balsa.internal.eventloop.StatusBoard;
import io.balsa.internal.feed.Feed;
import io.balsa.internal.peer.PortWatch;
import io.balsa.internal.repair.Repairer;
import io.balsa.internal.request.Latencies;
import io.balsa.internal.request.LoadLimit;
import io.balsa.internal.request.MessageBudget;
import io.balsa.internal.request.Requester;
import io.balsa.internal.request.SessionExpiry;
import io.balsa.internal.statemachine.Service;
import io.balsa.node.Counter;
import io.balsa.node.Counters;
import io.balsa.node.LoopCounters;
import io.balsa.spi.Arrivals;
import io.balsa.spi.Journal;
import io.balsa.spi.JournalEvents;
import io.balsa.spi.Transport;
import java.util.List;
import java.util.Map;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;
import org.jspecify.annotations.Nullable;

/**
 * The event loop of a node. Each turn has six phases and handles everything that arrived since the last one, so batches grow with the
 * load. One thread turns the loop and owns all that it holds. The simulator turns the same object with its
 * own clock.
 */
public final class NodeLoop implements Loop, LoopView, JournalEvents {
    private static final long LIVELY_NS = 20_000_000;
    private static final UnsafeBuffer NO_PAYLOAD = new UnsafeBuffer(0, 0);

    final LoopParts parts;
    final StatusBoard statusBoard;

    private final Raft raft;
    private final LoopClock clock;
    private final LoopCounters counters;
    private final PendingCalls pendingCalls;
    private final Journal journal;
    private final Transport transport;
    private final LimitsConfig limits;
    private final Latencies latencies;
    /** Whether a host runs this loop in its rounds. */
    private final boolean isHosted;
    /** Null for a group, whose host watches the disk. */
    private final @Nullable SlowDiskLog slowDisks;
    /** Null for a group, whose host measures all groups together. */
    final @Nullable RecentLoad recentLoad;

    /** As of the last status that was published. Any thread. */
    volatile StatusDetails details;

    /** In this turn: commands and reads that moved. */
    private int work;

    /** In this turn: everything else that there was to do. */
    private int upkeep;

    private long workedAtNs;
    private boolean isFresh = true;
    private boolean isWindingDown;
    boolean hasStored;

    NodeLoop(ReplicaAssembly setup) {
        parts = new LoopParts(setup, this);
        raft = parts.raft;
        clock = parts.clock;
        counters = parts.counters;
        pendingCalls = parts.pendingCalls;
        journal = setup.journal;
        transport = setup.transport;
        limits = setup.limits;
        latencies = parts.stages.latencies();
        isHosted = setup.sharesDisk;
        parts.router.leaderPort = isHosted
                ? null
                : new PortWatch(transport, setup.raft.heartbeatIntervalNs(), setup.raft.electionTimeoutNs());
        slowDisks = setup.sharesDisk ? null : new SlowDiskLog("node", setup.raft);
        recentLoad = isHosted ? null : new RecentLoad();
        statusBoard = new StatusBoard(this::publishStatus, setup.clocks.monotonic());
        details = StatusDetails.INITIAL;
        parts.applier.replyEarlyBy(this::replyEarly);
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
            boolean wasLively = isLively();
            long nowNs = clock.turn();
            if (!isHosted) {
                latencies.beforeTurn(nowNs, wasLively);
            }
            if (recentLoad != null) {
                recentLoad.onTimers(parts.load.timers.totalNs(), parts.load.timers.behindMs());
                recentLoad.poll(nowNs, parts.load.busyNs(), parts.load.refusals());
            }
            work = 0;
            upkeep = 0;
            if (!parts.router.histories.isStopped()) {
                receive(nowNs);
            }
            if (parts.router.histories.isStopped()) {
                return windDown(nowNs);
            }
            propose(nowNs);
            replicate();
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
        pendingCalls.onTurn(nowNs);
        if (hasStored) {
            applyStored();
        }
        if (isHosted) {
            // Its host knows already, and a request for a vote may be among the frames.
            watchLeaderPort(nowNs);
            parts.sender.onHostLoad(parts.load.isHostBusy());
        }
        int polls = parts.load.takePolls();
        int polled;
        do {
            polled = transport.poll(parts.router, limits.framesPerTurn());
            upkeep += polled;
        } while (polled > 0 && --polls > 0);
        watchLeaderPort(nowNs);
        raft.onTick(nowNs);
    }

    /** Rule 87. */
    private void watchLeaderPort(long nowNs) {
        int leader = parts.context.isLeader() ? 0 : raft.leaderId();
        PortWatch watch = parts.router.leaderPort;
        if (watch == null ? transport.isPortClosed(leader, 0) : watch.poll(leader, nowNs)) {
            raft.onLeaderPortClosed(isHosted);
        }
    }

    /** The turn of a node whose history was replaced (Rule 84). It commits, applies and acknowledges nothing more, and soon ends. */
    private int windDown(long nowNs) {
        if (!isWindingDown) {
            isWindingDown = true;
            pendingCalls.giveUpUntouched();
            pendingCalls.close();
            parts.clients.sayGoodbyeToAll();
        }
        parts.router.histories.pollStopped(nowNs);
        upkeep += transport.poll(parts.router, limits.framesPerTurn()) + journal.poll(this);
        parts.sender.flush(nowNs);
        statusBoard.answer();
        counters.add(Counter.TURNS, 1);
        return upkeep + transport.flush();
    }

    /** Catches up with the appends that were stored since the last turn, because a stale read is answered as it arrives. */
    private void applyStored() {
        hasStored = false;
        work += parts.applier.apply();
        work += parts.queries.serve();
    }

    /** Takes the calls of this process, and appends or forwards them. */
    private void propose(long nowNs) {
        int leader = raft.leaderId();
        parts.session.poll(nowNs, leader != 0 && parts.admission.versions().of(leader, raft) != 0);
        parts.messages.followSession();
        parts.proposals.proposeUpgrades();
        work += parts.messages.holdsOwnCalls(nowNs) ? 0 : parts.intake.take(nowNs);
        work += parts.forwards.send();
        parts.queries.ask();
        parts.proposals.expiry.poll();
        advanceTime();
    }

    /** A timer fires, and an interval of checks ends, only when an entry carries the time. An entry in flight carries one too, and may cancel the timer. */
    private void advanceTime() {
        parts.load.timers.appendPartIfDue();
        if (raft.takesCommands()
                && parts.applier.appliedIndex() == raft.lastIndex()
                && (parts.load.timers.isRoundDue()
                        || parts.service.hasEvictions()
                        || parts.applier.divergence.needsEntryForWitness())) {
            raft.origin(0, 0, clock.stampMs());
            raft.append(EntryType.NO_OP, NO_PAYLOAD, 0, 0);
        }
    }

    /** The entries of a round leave first, so that the followers write them while the leader does. */
    private void replicate() {
        raft.replicate();
        parts.stages.afterReplicating();
        if (raft.writtenIndex() < raft.lastIndex() && parts.context.isLeader()) {
            upkeep += transport.flushEarly();
        }
    }

    /** Writes what is new, and acknowledges what has become durable. */
    private void persist() {
        work += raft.persist();
        upkeep += journal.poll(this);
        if (parts.repairer != null) {
            parts.repairer.poll(clock.nowNs());
        }
        raft.acknowledge();
    }

    /** Advances the commit index, applies entries, and serves the reads and admin requests that waited for them. */
    private void commitAndApply() {
        parts.stages.beforeCommit();
        raft.commit();
        parts.stages.afterCommit();
        work += parts.applier.apply();
        long applied = parts.applier.appliedIndex();
        parts.stages.afterApplying(applied);
        if (parts.service.isFiring()) {
            raft.onFiringTimers();
        }
        raft.onApplied(parts.applier.reportedIndex());
        work += parts.queries.serve();
        parts.load.poll();
        work += parts.grants.grant();
        parts.cluster.poll();
        parts.probes.poll(applied);
        upkeep += parts.snapshots == null ? 0 : parts.snapshots.poll();
        parts.applier.events.poll(
                parts.applier.wholeIndex(), parts.context.isLeader() ? raft.lastIndex() : 0, clock.nowNs());
    }

    /** Sends replies and messages, and wakes local callers. What no caller waits for comes after that. */
    private void reply(long nowNs) {
        parts.resignation.poll();
        if (parts.resignation.refusesCalls()) {
            pendingCalls.close();
        }
        upkeep += pendingCalls.sweep(nowNs, raft.leaderId() != 0);
        flushReplies();
        upkeep += transport.flush();
        parts.watchLag(nowNs);
        upkeep += parts.feed.poll(parts.applier.publishedIndex(), parts.applier.appliedBytes());
        endTurn(nowNs);
    }

    private void flushReplies() {
        parts.clients.sayWelcome(parts.applier.appliedIndex());
        parts.messages.accompany(parts.answers);
        parts.answers.flush();
        upkeep += parts.messages.flush();
        parts.sender.flush(clock.nowNs());
        parts.stages.afterAnswering(parts.applier.appliedIndex());
    }

    /** While a long turn goes on applying. */
    private void replyEarly() {
        parts.stages.afterApplying(parts.applier.appliedIndex());
        flushReplies();
        upkeep += transport.flushEarly();
    }

    @Override
    public void onDurable(long position) {
        if (!isWindingDown) {
            raft.onDurable(position);
        }
    }

    @Override
    public void onRead(long token, long firstIndex, long lastIndex, DirectBuffer frames, int offset, int length) {
        if (isWindingDown) {
            return;
        }
        if (token == Applier.READ_TOKEN) {
            parts.applier.onRead(lastIndex, frames, offset, length);
        } else if (token == Feed.READ_TOKEN) {
            parts.feed.onRead(frames, offset, length);
        } else {
            raft.onRead(token, firstIndex, frames, offset, length);
        }
    }

    @Override
    public Arrivals arrivals() {
        return transport;
    }

    @Override
    public PendingCalls pendingCalls() {
        return pendingCalls;
    }

    /** Sets the receiver of the state machine's messages to the session of this process. Before the first turn. */
    public void deliverTo(MessageTaker listener) {
        parts.messages.own().deliverTo(listener);
    }

    /** In place of {@link #deliverTo}: this loop delivers outcomes and messages, in log order. */
    public void deliverInOrder(@Nullable MessageListener listener) {
        pendingCalls.deliverInOrder(
                parts.messages.own(),
                listener,
                parts.service.sessionConfig().messages().queueBytes(),
                () -> parts.session.mayBeOpen() || parts.messages.own().session() != 0);
    }

    /** From now on this node measures its lag while it is a learner. Before the first turn. */
    public StandbyLag measureStandbyLag() {
        StandbyLag lag = new StandbyLag(parts.context, parts.applier);
        parts.router.status.standby = lag;
        return lag;
    }

    /** A leader hands over first. */
    @Override
    public void refuseCalls() {
        if (!parts.resignation.isLeading()) {
            pendingCalls.close();
        }
    }

    @Override
    public void onBlocked(long ns) {
        counters.add(Counter.BLOCKED_NS, ns);
    }

    /** Returns unused memory to the pool. Between any two turns; callers may go on meanwhile. */
    public void releaseBuffers() {
        parts.releaseBuffers();
    }

    @Override
    public void wantSnapshot() {
        if (parts.snapshots != null) {
            parts.snapshots.want();
        }
    }

    @Override
    public void compactLog(boolean mayShare) {
        if (parts.snapshots != null) {
            parts.snapshots.retention.compact(mayShare);
        }
    }

    @Override
    public long snapshotIndex() {
        return parts.snapshots == null ? 0 : parts.snapshots.retention.newestIndex();
    }

    /** Null if the journal cannot be repaired. Loop thread. */
    public @Nullable Repairer repairer() {
        return parts.repairer;
    }

    @Override
    public Counters counters() {
        return counters;
    }

    @Override
    public LoadLimit load() {
        return parts.load;
    }

    @Override
    public Feed feed() {
        return parts.feed;
    }

    @Override
    public MessageBudget messageBudget() {
        return parts.messages.budget;
    }

    @Override
    public DivergenceMonitor divergence() {
        return parts.applier.divergence;
    }

    @Override
    public Raft raft() {
        return raft;
    }

    @Override
    public long appliedIndex() {
        return parts.applier.reportedIndex();
    }

    @Override
    public List<Integer> membersBehind() {
        return parts.cluster.membersBehind();
    }

    @Override
    public Service service() {
        return parts.service;
    }

    @Override
    public long msUntilTimer() {
        SessionExpiry expiry = parts.proposals.expiry;
        if (!parts.context.isLeader()) {
            return Long.MAX_VALUE;
        }
        long timerMs = parts.service.hasTimersLeft() ? clock.nowMs() : parts.service.nextTimerMs();
        return Math.min(
                parts.service.hasEvictions() ? 0 : expiry.msUntilEvent(),
                Math.min(
                        timerMs == Long.MAX_VALUE ? timerMs : timerMs - clock.nowMs(), parts.cluster.msUntilUpgrade()));
    }

    @Override
    public boolean isReplaced() {
        return parts.router.histories.isStopped();
    }

    @Override
    public boolean hears(int nodeId) {
        return parts.admission.isMember(nodeId);
    }

    @Override
    public int clusterVersion() {
        return parts.version.inForce();
    }

    /** The status between two turns. Loop thread. */
    public NodeStatus status() {
        return NodeStatuses.of(parts.context, journal, parts.applier, parts.failureDetector);
    }

    private NodeStatus publishStatus() {
        details = StatusDetails.of(this);
        return status();
    }

    @Override
    public Map<String, Object> statusValues() {
        return parts.router.status.values();
    }

    @Override
    public boolean waitsForDisk() {
        return parts.router.status.waitsForDisk();
    }

    /** Whether no call, request or leadership transfer is in flight. */
    @Override
    public boolean isQuiet() {
        return pendingCalls.isQuiet()
                && parts.pending.size() == 0
                && parts.cluster.isIdle()
                && parts.resignation.isOver();
    }

    /** Whether only a frame, a call, the journal, a background task or a timer of the state machine can give this loop work. */
    public boolean isIdle() {
        return parts.areIdle();
    }

    @Override
    public void onStopping() {
        parts.resignation.begin();
    }

    @Override
    public long dueInNs() {
        return Math.min(raft.nextRoundNs(), parts.sender.throttledNs());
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
            ending.step("publish the status of the last turn", statusBoard::end);
            pendingCalls.end(ending, clock.nowNs());
            if (inGoodOrder) {
                ending.step("tell the clients", this::notifyRequesters);
                ending.step("hash the last state", divergence()::beforeClose);
            }
            ending.step("close the journal", journal::close);
            ending.step("close the transport", transport::close);
            ending.step("publish the last status", statusBoard::publish);
            ending.step("release the buffers", this::releaseAll);
            ending.done();
        } finally {
            pendingCalls.interrupts().giveBack();
        }
    }

    private void releaseAll() {
        releaseBuffers();
        raft.close();
        parts.queries.discard();
        parts.answers.discard();
        parts.messages.close();
        parts.service.resultMemory().close();
        parts.feed.close();
    }

    private void notifyRequesters() {
        Requester requester = new Requester();
        while (parts.pending.size() > 0) {
            parts.answers.unknown(parts.pending.removeFirst(requester), Reason.CLOSED);
        }
        parts.queries.close();
        parts.messages.close();
        parts.messages.accompany(parts.answers);
        parts.answers.flush();
        parts.clients.sayGoodbyeToAll();
        transport.flush();
    }

    private void endTurn(long nowNs) {
        watchCluster(nowNs);
        parts.introductions.send(raft, parts.context.links(), nowNs);
        parts.router.histories.poll(nowNs);
        parts.proposals.endTurn();
        parts.queries.trimResults();
        applyBackPressure();
        statusBoard.answer();
        parts.departure.poll(isQuiet(), parts.clients);
        counters.add(Counter.TURNS, 1);
        if (work > 0) {
            workedAtNs = nowNs;
            isFresh = false;
        }
        if (work + upkeep == 0) {
            counters.add(Counter.IDLE_TURNS, 1);
        } else {
            long tookNs = clock.elapsedNs();
            counters.raise(Counter.MAX_TURN_NS, tookNs);
            latencies.afterTurn(nowNs, tookNs);
        }
    }

    /** Checks the clocks, whether members answer, and whether the state machine and the disks keep up. */
    private void watchCluster(long nowNs) {
        if (parts.clocks.poll(parts.applier.clusterTimeMs()) && parts.router.status.standby != null) {
            parts.router.status.standby.poll();
        }
        parts.failureDetector.look(raft.envelope().nodeId(), nowNs);
        if (raft.backfillTarget() != null) {
            parts.failureDetector.watchVoters(raft.repair().latest());
        }
        if (parts.failureDetector.hasChanged()) {
            raft.members().onConditionsChanged();
            raft.members()
                    .reportHeard(parts.failureDetector.answering(raft.envelope().nodeId()));
        }
        parts.catchUp.look(raft.readiness().isBehind(), parts.applier.reportedIndex(), raft.knownCommitIndex());
        if (slowDisks != null) {
            for (int voter : raft.members().quorum().voters()) {
                slowDisks.onSyncTime(voter, raft.members().replication().syncNs(voter), nowNs);
            }
        }
    }

    /** Refuses callers while too many commands are held, or too many reads wait. */
    private void applyBackPressure() {
        boolean isFull = pendingCalls.heldBytes() > limits.backlogs().maxHeldBytes();
        pendingCalls.congested(CallForms.SUBMIT, isFull);
        pendingCalls.congested(CallForms.PLAIN, isFull);
        pendingCalls.congested(CallForms.QUERY, parts.queries.isFull());
        pendingCalls.congested(CallForms.READ, parts.queries.isFull());
        counters.set(Counter.PENDING_CALLS, pendingCalls.openCount());
        counters.set(Counter.HELD_BYTES, pendingCalls.heldBytes());
        counters.set(Counter.PENDING_READS, parts.queries.waiting());
    }
}
