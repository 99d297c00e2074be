package io.balsa.internal.request;

import io.balsa.config.AdmissionConfig;
import io.balsa.internal.core.Raft;
import io.balsa.internal.core.Replication;
import io.balsa.internal.eventloop.LoopPart;
import io.balsa.internal.eventloop.RecentMedian;
import io.balsa.internal.eventloop.WorkCost;
import io.balsa.internal.request.QueueLimit.Verdict;
import io.balsa.internal.request.SenderQueue.Account;
import io.balsa.internal.statemachine.Service;
import io.balsa.spi.EntryFrame;
import java.util.Objects;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Admission by time (Rule 89). A command in the log must be applied on every member even if its caller has gone, so a node keeps only a short
 * queue, and the long one stands at the callers. This predicts from the measured costs of its senders how long the work before a request will take, and
 * {@link QueueLimit} decides. Commands and reads have a queue each, and the turns divide the time between them. Loop thread.
 */
public final class LoadLimit implements LoopPart {
    /** After one very slow command, a flood of frames must not hold up the turn as well. */
    private static final int MOST_EXTRA_POLLS = 32;

    public final WorkCost commandCost;
    public final WorkCost readCost;
    public final TimerPace timers;

    // Stalled disks or members fill a queue under any load, so a refusal says for how long that has stood still.
    final Standstill commitStall = new Standstill();
    final Standstill readStall = new Standstill();

    private final LoopContext context;
    private final Raft raft;
    private final Replication replication;
    private final LongSupplier appliedIndex;
    private final @Nullable Host host;
    private final long delayNs;
    private final CommitDelay commits;

    // Null without senders, because a host has very many loops.
    private @Nullable QueueLimit commandLimit;
    private @Nullable QueueLimit reads;

    /** Null unless this node has admitted commands in this term. The accounts in {@link #commandLimit} outlast it. */
    private @Nullable AdmittedCommands commands;

    /** From the question of a read until it may be answered; null while {@link #reads} is idle. */
    private @Nullable RecentMedian readRounds;

    private LongSupplier eventRoom = () -> Long.MAX_VALUE;
    private long busyAtPollNs;
    private long turnWorkNs;
    private long refusedCommands;
    private long refusedReads;

    /** The host whose thread a group shares with others. */
    public interface Host extends SharedQueue {
        /** Whether groups wait for their turns. */
        boolean isBusy();

        /** Whether they keep waiting too long. Short queues do not prevent that if there are very many groups. */
        boolean isOverloaded();
    }

    /** @param host null for a node, and for the catalogue */
    public LoadLimit(
            LoopContext context,
            Service service,
            AdmissionConfig config,
            @Nullable Host host,
            LongSupplier appliedIndex) {
        this.host = host;
        this.context = context;
        this.raft = context.raft();
        this.replication = raft.members().replication();
        this.appliedIndex = appliedIndex;
        delayNs = config.queueDelayNs();
        commandCost = new WorkCost(context.clock());
        readCost = new WorkCost(context.clock());
        commits = new CommitDelay(raft, delayNs, host);
        timers = new TimerPace(context, service, commits, delayNs);
    }

    /** Sets how many indexes may be unapplied, going by the room for their events. */
    public void limitByEvents(LongSupplier mostUnapplied) {
        eventRoom = mostUnapplied;
    }

    /** Once a turn, after entries were committed and applied. */
    public void poll() {
        long nowNs = context.clock().nowNs();
        turnWorkNs = busyNs() - busyAtPollNs;
        if (context.isLeader()) {
            commits.poll(nowNs);
            // A round waits for a turn of a follower, and for one of the leader.
            commits.queue.onHeldUp(2 * turnWorkNs);
        }
        timers.poll();
        if (commands != null) {
            commands.onApplied(appliedIndex.getAsLong(), nowNs);
            if (context.isLeader() && commands.followers.isBefore(appliedIndex.getAsLong())) {
                commands.followers.onApplied(appliedIndex.getAsLong(), commandCost, replication.majorityCostNs());
            }
        }
        if (commandLimit != null) {
            commandLimit.advance(nowNs);
            commandLimit = commandLimit.senders.hasSenders() ? commandLimit : null;
        }
        forgetEndedTerm();
        if (reads != null) {
            reads.advance(nowNs);
            reads = reads.senders.hasSenders() ? reads : null;
        }
        long overloadedNs = commands == null ? 0 : commands.limit.overloadedNs(nowNs);
        replication.onLoad(commandCost.predictNs(1), commandCost.callNs(), commandCost.totalNs(), overloadedNs);
        timeStalls(nowNs);
    }

    /** How long calls wait for the state machine, with its work in the last turn; 0 unless that is well beyond the delay. */
    long longWaitNs() {
        long waitNs = turnWorkNs
                + (commandLimit == null ? 0 : commandLimit.senders.queuedNs())
                + (reads == null ? 0 : reads.senders.queuedNs());
        return waitNs > 2 * delayNs ? waitNs : 0;
    }

    /** Time in the state machine, or in other groups of a busy host, is load and makes no stall. */
    private void timeStalls(long nowNs) {
        boolean mayStall = !isHostBusy();
        boolean awaitsCommit = mayStall && context.isLeader() && raft.commitIndex() < raft.lastIndex();
        long readsDone = mayStall && reads != null && reads.senders.queuedNs() > 0
                ? reads.senders.done()
                : Standstill.NOTHING_WAITS;
        long unusedNs = nowNs - busyAtPollNs;
        commitStall.poll(awaitsCommit ? raft.commitIndex() : Standstill.NOTHING_WAITS, unusedNs);
        readStall.poll(readsDone, unusedNs);
    }

    /** Within a slice: that entry is next, from that index on. Every member measures, so that a new leader knows its senders. */
    public void beforeApplying(EntryFrame entry, long index) {
        Account payer = commands == null
                ? null
                : commands.senderOf(index, context.clock().nowNs());
        if (payer == null && (entry.isCommand() || entry.isOnce())) {
            // A client chooses what stands for the session in a command without one, so their number needs a limit.
            payer = commandLimit()
                    .senders
                    .accountOfSession(entry.session(), 2 * context.limits().maxClients());
        }
        commandCost.chargeTo(payer);
    }

    /**
     * A slice of work begins, for which so many calls wait.
     *
     * @return how long it should be. On a busy host, other groups must not wait for long ones, and short ones would only add rounds
     */
    public long beginSlice(WorkCost cost, long waiting) {
        long sliceNs = cost.begin(waiting);
        return isHostBusy() ? WorkCost.SLICE_NS : sliceNs;
    }

    /**
     * Once a turn. How often the loop may poll its links: once, and once more for each slice's worth of time in the state machine since the last
     * turn. With one poll, a turn would read only as many single calls as it applies. The others would queue in the links, where nothing refuses them.
     */
    public int takePolls() {
        long slices = (busyNs() - busyAtPollNs) / WorkCost.SLICE_NS;
        busyAtPollNs = busyNs();
        return 1 + Math.clamp(slices, 0, MOST_EXTRA_POLLS);
    }

    /** As {@link Host#isBusy}; false on a node. */
    public boolean isHostBusy() {
        return host != null && host.isBusy();
    }

    private boolean isHostOverloaded() {
        return host != null && host.isOverloaded();
    }

    /** Whether a follower on a busy host may store more before it applies. Its leader counts that backlog. */
    public boolean mayDeferApplying() {
        return commandCost.predictNs(raft.commitIndex() - appliedIndex.getAsLong()) < delayNs / 2;
    }

    /**
     * On a leader. Whether so many commands of that session, of that length together, may be appended now.
     *
     * @param replies where those to their sender wait
     */
    Verdict judgeCommands(Requester from, long session, int count, int length, @Nullable ReplyChannel replies) {
        long nowNs = context.clock().nowNs();
        AdmittedCommands admitted = admittedCommands();
        admitted.limit.advance(nowNs);
        admitted.limit.senders.inherit(from, session);
        Account sender = admitted.limit.senders.accountOf(from, commandCost);
        long mostUnapplied = eventRoom.getAsLong();
        long batchNs = Math.max(count * sender.callNs(), commits.predictNs(length, nowNs));
        if (count > 1 && (batchNs > 2 * delayNs || count > mostUnapplied)) {
            // Other callers would wait behind this batch for too long, or its events would find no room.
            return Verdict.SPLIT;
        }
        long waitedNs = commits.waitedNs(nowNs);
        sender.allowForRound(waitedNs);
        // Rounds that have just become long show only in the present one.
        long roundNs = Math.max(Math.min(commits.queue.baseNs(), commits.queue.roundNs()), waitedNs);
        Verdict verdict = admitted.limit.judgeShare(from, sender, count, roundNs + from.roundTripNs, replies);
        long unapplied = raft.lastIndex() - appliedIndex.getAsLong();
        boolean lacksRoom = unapplied > 0 && unapplied + count > mostUnapplied;
        if (verdict == Verdict.ADMITTED
                && (lacksRoom
                        || timers.holdsBack(from)
                        || !hasTimeFor(admitted, sender, from.roundTripNs, count, length))) {
            verdict = Verdict.BUSY;
        }
        refusedCommands += verdict == Verdict.BUSY ? count : 0;
        return verdict;
    }

    private boolean hasTimeFor(AdmittedCommands admitted, Account sender, long tripNs, int count, int length) {
        long nowNs = context.clock().nowNs();
        // After a stall, bytes seem far more costly than they are, and the pace is never corrected afterwards.
        long bytesNs = Math.min(commits.predictNs(length, nowNs), 4 * delayNs);
        long workNs = Math.max(admitted.followers.scale(count * sender.callNs()), bytesNs);
        long averageNs = Math.max(1, Math.max(replication.majorityCostNs(), bytesNs / count));
        long paceNs = replication.catchUpPaceNs(averageNs);
        long queuedNs = commandQueueNs(admitted);
        queuedNs = admitted.paced(queuedNs, paceNs > 0, nowNs);
        long excessNs = Math.max(queuedNs - commits.queue.roundNs(), commits.excessNs(nowNs));
        // Results leave on the same links as the log.
        long resultsNs = Math.min(commits.predictNs(count * sender.resultBytes(), nowNs), 4 * delayNs);
        if (isHostOverloaded()
                || !admitted.limit.admits(sender, tripNs, excessNs, Math.max(workNs, resultsNs), nowNs)) {
            return false;
        }
        admitted.addPaced((long) ((double) workNs * paceNs / averageNs));
        return true;
    }

    /** How long this node or the fastest majority, whichever is slower, needs to apply the log. */
    private long commandQueueNs(AdmittedCommands admitted) {
        long applied = appliedIndex.getAsLong();
        long inheritedNs = Math.max(0, admitted.inheritedIndex - applied) * commandCost.callNs();
        long ownNs = admitted.limit.senders.queuedNs() + inheritedNs;
        long lagNs = replication.majorityLagNs();
        if (lagNs > delayNs) {
            lagNs = Math.min(lagNs, admitted.followers.mostLagNs(replication.majorityAppliedIndex()));
        }
        // A follower learns of a commit a round later than the leader.
        long followersNs = lagNs + admitted.followers.scale(ownNs) - commits.queue.roundNs();
        return Math.max(commandCost.withGapsNs(ownNs), followersNs);
    }

    /** A member has forwarded a request of that length, which may still be refused. */
    void onForwarded(int length) {
        commits.onForwarded(length);
    }

    /** The commands that were admitted last are at the end of the log. */
    void onAppended(Requester from, int count) {
        if (commands != null) {
            commands.add(commands.limit.senders.accountOf(from), count, raft.lastIndex());
        }
    }

    private AdmittedCommands admittedCommands() {
        forgetEndedTerm();
        if (commands == null) {
            commands = new AdmittedCommands(raft.term(), raft.lastIndex(), commandLimit());
        }
        return commands;
    }

    private void forgetEndedTerm() {
        if (commands != null && (commands.term != raft.term() || commandLimit == null)) {
            commands.abandon();
            commands = null;
        }
    }

    private QueueLimit commandLimit() {
        commandLimit = commandLimit == null ? newLimit() : commandLimit;
        return commandLimit;
    }

    private QueueLimit newLimit() {
        return new QueueLimit(
                delayNs,
                context.limits().backlogs().maxReplyBacklogBytes(),
                context.clock().nowNs());
    }

    /**
     * Whether a read may join those that wait.
     *
     * @param replies where those to its sender wait
     */
    Verdict judgeRead(Requester from, @Nullable ReplyChannel replies) {
        long nowNs = context.clock().nowNs();
        reads = reads == null ? newLimit() : reads;
        reads.advance(nowNs);
        Account sender = reads.senders.accountOf(from, readCost);
        long roundNs = readRounds == null
                ? 0
                : Math.min(readRounds.get(), context.raftConfig().electionTimeoutNs());
        Verdict verdict = reads.judgeShare(from, sender, 1, roundNs + from.roundTripNs, replies);
        if (verdict != Verdict.ADMITTED) {
            return verdict;
        }
        long excessNs = Math.max(
                Math.max(
                        readCost.withGapsNs(reads.senders.queuedNs()) - roundNs,
                        replies == null ? 0 : replies.waitNs()),
                excessLagNs());
        long workNs = readCost.withGapsNs(sender.callNs());
        return !isHostOverloaded() && reads.admits(sender, from.roundTripNs, excessNs, workNs, nowNs)
                ? Verdict.ADMITTED
                : Verdict.BUSY;
    }

    /** A follower that is behind must apply before it can answer, and the reads that wait will add to its lag. Positive if that holds back reads. */
    long excessLagNs() {
        long behindNs = commandCost.predictNs(raft.commitIndex() - appliedIndex.getAsLong())
                + (reads == null ? 0 : reads.senders.queuedNs());
        return context.isLeader() ? 0 : behindNs - context.raftConfig().maxApplyLagNs() / 4;
    }

    void onReadRound(long ns) {
        readRounds = readRounds == null ? new RecentMedian() : readRounds;
        readRounds.add(ns);
    }

    /** The account of a sender whose read was just admitted, or waits. */
    Account readerOf(Requester from) {
        return Objects.requireNonNull(reads).senders.accountOf(from);
    }

    /** A slow start is no sign of overload. */
    void onReadRefused(Verdict verdict) {
        refusedReads += verdict == Verdict.SLOW_START ? 0 : 1;
    }

    /** Since the start. A command counts each time that it is refused. */
    public long refusedCommands() {
        return refusedCommands;
    }

    /** As {@link #refusedCommands}. */
    public long refusedReads() {
        return refusedReads;
    }

    @Override
    public void releaseBuffers() {
        commandLimit = raft.lastIndex() <= appliedIndex.getAsLong() ? null : commandLimit;
        forgetEndedTerm();
        reads = reads == null || reads.senders.queuedNs() == 0 ? null : reads;
        readRounds = reads == null ? null : readRounds;
    }

    @Override
    public boolean isIdle() {
        return true;
    }

    /** The time in the state machine since the start, for commands, reads and timers together. */
    public long busyNs() {
        return commandCost.totalNs() + readCost.totalNs() + timers.totalNs();
    }

    /** Of commands and reads together. */
    public long refusals() {
        return refusedCommands + refusedReads;
    }
}
