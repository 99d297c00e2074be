package io.balsa.internal.request;

import io.balsa.config.AdmissionConfig;
import io.balsa.core.Raft;
import io.balsa.core.Replication;
import io.balsa.internal.eventloop.LoopPart;
import io.balsa.internal.eventloop.RecentMedian;
import io.balsa.internal.eventloop.WorkCost;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Admission by time (Rule 89). A command in the log must be applied on every member even if its caller has gone, so a node keeps only a short
 * queue, and the long one stands at the callers. This predicts from measured costs how long the work before a request will take, and
 * {@link QueueLimit} decides. Commands and reads have a queue each, and the turns divide the time between them. Loop thread.
 */
public final class LoadLimit implements LoopPart {
    /** After one very slow command, a flood of frames must not hold up the turn as well. */
    private static final int MOST_EXTRA_POLLS = 32;

    public final WorkCost commandCost;
    public final WorkCost readCost;

    /** From the question of a read until it may be answered. */
    final RecentMedian readRounds = new RecentMedian();

    private final LoopContext context;
    private final Raft raft;
    private final Replication replication;
    private final LongSupplier appliedIndex;
    private final @Nullable Host host;
    private final long delayNs;
    private final CommitDelay commits;
    private final QueueLimit commands;
    private final QueueLimit reads;

    /** When the admitted commands would be done at the pace that lets a member catch up. */
    private long pacedUntilNs;

    private boolean isPaced;
    private long busyAtPollNs;
    private long refusedCommands;
    private long refusedReads;

    /** The host whose thread a group shares with others. */
    public interface Host {
        /** Whether groups wait for their turns. */
        boolean isBusy();

        /** Whether they keep waiting too long. Short queues do not prevent that if there are very many groups. */
        boolean isOverloaded();
    }

    /** @param host null for a node, and for the catalogue */
    public LoadLimit(LoopContext context, AdmissionConfig config, @Nullable Host host, LongSupplier appliedIndex) {
        this.host = host;
        this.context = context;
        this.raft = context.raft();
        this.replication = raft.members().replication();
        this.appliedIndex = appliedIndex;
        delayNs = config.queueDelayNs();
        commandCost = new WorkCost(context.clock());
        readCost = new WorkCost(context.clock());
        commits = new CommitDelay(raft, delayNs);
        commands = new QueueLimit(delayNs, context.raftConfig().maxApplyLagNs() / 2);
        reads = new QueueLimit(delayNs, context.limits().submitTimeoutNs() / 5 * 4);
    }

    /** Once a turn, after entries were committed and applied. */
    public void poll() {
        long nowNs = context.clock().nowNs();
        if (context.isLeader()) {
            commits.poll(nowNs);
        }
        replication.onLoad(commandCost.predictNs(1), commandCost.callNs(), commands.overloadedNs(nowNs));
    }

    /**
     * A slice of work begins, for which so many calls wait.
     *
     * @return how long it should be. On a busy host, other groups must not wait for long ones, and short ones would only add rounds
     */
    public long beginSlice(WorkCost cost, long waiting) {
        long sliceNs = cost.begin(waiting);
        return host != null && host.isBusy() ? WorkCost.SLICE_NS : sliceNs;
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

    private boolean isHostOverloaded() {
        return host != null && host.isOverloaded();
    }

    /** Whether a follower on a busy host may store more before it applies. Its leader counts that backlog. */
    public boolean mayDeferApplying() {
        return commandCost.predictNs(raft.commitIndex() - appliedIndex.getAsLong()) < delayNs / 2;
    }

    /** Whether a batch alone would hold up other callers for too long. Its sender then splits it. */
    boolean isTooMuch(int count, int length) {
        long workNs = Math.max(
                count * commandCost.callNs(),
                commits.predictNs(length, context.clock().nowNs()));
        return count > 1 && workNs > 2 * delayNs;
    }

    /** On a leader. Whether so many commands, of that length together, may be appended now. */
    boolean admitsCommands(Requester from, int count, int length) {
        long nowNs = context.clock().nowNs();
        long waiting = raft.lastIndex() - appliedIndex.getAsLong();
        // After a stall, bytes seem far more costly than they are, and the pace is never corrected afterwards.
        long bytesNs = Math.min(commits.predictNs(length, nowNs), 4 * delayNs);
        long workNs = Math.max(count * replication.majorityCostNs(), bytesNs);
        long roundNs = commits.queue.roundNs();
        // A follower learns of a commit a round later than the leader.
        long queuedNs = Math.max(commandCost.predictNs(waiting), replication.majorityBacklogNs() - roundNs);
        long paceNs = replication.catchUpPaceNs(workNs / count);
        queuedNs = isPaced && paceNs > 0 ? Math.max(queuedNs, pacedUntilNs - nowNs) : queuedNs;
        isPaced = paceNs > 0;
        pacedUntilNs = nowNs + queuedNs;
        long excessNs =
                Math.max(queuedNs - roundNs, commits.excessNs(from.roundTripNs != Requester.EARLIER_RELEASE, nowNs));
        if (isHostOverloaded() || !commands.admits(from, excessNs, workNs, nowNs)) {
            refusedCommands += count;
            return false;
        }
        pacedUntilNs += count * paceNs;
        return true;
    }

    /**
     * Whether a read may join so many others.
     *
     * @param repliesWaitNs for how long replies to its sender have been waiting for their link
     */
    boolean admitsRead(Requester from, int waiting, long repliesWaitNs) {
        // A member that is behind must apply before it can answer, and more reads would only delay that.
        long behindNs = commandCost.predictNs(raft.commitIndex() - appliedIndex.getAsLong());
        long roundNs = Math.min(readRounds.get(), context.raftConfig().electionTimeoutNs());
        long excessNs = Math.max(
                Math.max(readCost.predictNs(waiting) - roundNs, repliesWaitNs),
                context.isLeader() ? 0 : behindNs - context.raftConfig().maxApplyLagNs() / 4);
        return !isHostOverloaded()
                && reads.admits(
                        from, excessNs, readCost.predictNs(1), context.clock().nowNs());
    }

    void onReadRefused() {
        refusedReads++;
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
        if (raft.lastIndex() <= appliedIndex.getAsLong() && !readCost.hasBacklog()) {
            commands.releaseBuffers();
            reads.releaseBuffers();
        }
    }

    @Override
    public boolean isIdle() {
        return true;
    }

    /** The time in the state machine since the start, for commands and reads together. */
    public long busyNs() {
        return commandCost.totalNs() + readCost.totalNs();
    }

    /** Of commands and reads together. */
    public long refusals() {
        return refusedCommands + refusedReads;
    }
}
