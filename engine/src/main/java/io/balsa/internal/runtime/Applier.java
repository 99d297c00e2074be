package io.balsa.internal.runtime;

import io.balsa.api.Reason;
import io.balsa.internal.core.Raft;
import io.balsa.internal.divergence.DivergenceMonitor;
import io.balsa.internal.eventloop.LoopPart;
import io.balsa.internal.eventloop.TimeBudget;
import io.balsa.internal.eventloop.WorkCost;
import io.balsa.internal.feed.EventLog;
import io.balsa.internal.platform.BufferPool;
import io.balsa.internal.request.Answers;
import io.balsa.internal.request.LoadLimit;
import io.balsa.internal.request.LoopContext;
import io.balsa.internal.request.PendingEntries;
import io.balsa.internal.request.Requester;
import io.balsa.internal.statemachine.CommittedEntries;
import io.balsa.internal.statemachine.GuardedStateMachine;
import io.balsa.internal.statemachine.Service;
import io.balsa.internal.wire.ResultBlock;
import io.balsa.internal.wire.UnknownEntryException;
import io.balsa.node.Counter;
import io.balsa.spi.EntryFrame;
import io.balsa.spi.Journal;
import io.balsa.spi.SnapshotHead;
import org.agrona.DirectBuffer;
import org.jspecify.annotations.Nullable;

/**
 * Brings committed entries to the state machine, in order and each once, from memory or, after a restart, from the journal;
 * then tells whoever waits. An exception that leaves the state machine ends the node. Loop thread.
 */
final class Applier implements LoopPart, CommittedEntries {
    /** Token of the applier's reads from the journal; peers use their ids. */
    static final long READ_TOKEN = 0;

    /** Bytes of entries that are read from the journal at a time; they travel nowhere. */
    private static final int MOST_READ_BYTES = 1 << 20;

    /**
     * Replies leave this often while a turn goes on applying. If they all waited for its end, the commands in flight would travel together, and the
     * leader and its callers would work by turns.
     */
    private static final long REPLY_EVERY_NS = 1_000_000;

    private static final int LEAST_READ_BYTES = 1 << 12;

    private static final DirectBuffer NOTHING = BufferPool.emptyBuffer();

    final DivergenceMonitor divergence;
    final EventLog events;

    private final EntryFrame entry = new EntryFrame();
    private final Requester requester = new Requester();
    private final LoopContext context;
    private final Journal journal;
    private final GuardedStateMachine machine;
    private final Service service;
    private final PendingEntries pending;
    private final Answers answers;

    private final LoadLimit load;
    private final WorkCost cost;
    private final TimeBudget share;
    /** Fewer while a turn has no time for so many. */
    private int readBytes = MOST_READ_BYTES;
    /** Where the frames from the journal end, while they are applied; otherwise 0. */
    private int readEnd;

    private long appliedIndex;
    /** Last index of the last entry that is applied whole. {@link #appliedIndex} is beyond it while a batch is applied in several turns. */
    private long wholeIndex;

    /** As {@link #wholeIndex}, but it stays behind while the state is unverified. */
    private long verifiedIndex;

    /** Commands that this turn may still apply. */
    private int quota;

    /** Commands that the present slice has applied. */
    private int commands;

    private long appliedBytes;
    private long takenBytes;
    private long clusterTimeMs;
    private Runnable sendReplies = () -> {};
    private boolean isReading;

    /** @param restored what the state machine reflects already; null for nothing */
    Applier(
            LoopContext context,
            Journal journal,
            EventLog events,
            GuardedStateMachine machine,
            PendingEntries pending,
            Answers answers,
            DivergenceMonitor divergence,
            LoadLimit load,
            @Nullable SnapshotHead restored) {
        this.context = context;
        this.journal = journal;
        this.events = events;
        this.machine = machine;
        this.service = machine.service();
        this.pending = pending;
        this.answers = answers;
        this.divergence = divergence;
        this.load = load;
        this.cost = load.commandCost;
        this.share = new TimeBudget(context.clock(), context.raftConfig().electionTimeoutNs());
        this.appliedIndex = restored != null
                ? restored.index()
                : service.isDiscarded() ? 0 : context.raft().firstIndex() - 1;
        this.wholeIndex = appliedIndex;
        this.verifiedIndex = appliedIndex;
        this.clusterTimeMs = restored == null ? 0 : restored.clusterTimeMs();
        events.onBackedUp(share::exhaust);
        onRestored(0);
        if (restored != null) {
            divergence.onRestored(restored);
        }
    }

    /** @param replacedIndex the {@link #wholeIndex} of the state before */
    private void onRestored(long replacedIndex) {
        service.onRestored(clusterTimeMs);
        service.feed().onRestored(appliedIndex);
        if (!service.isDiscarded()) {
            events.onRestored(service.feed().events(), replacedIndex);
        }
        if (service.hasBatches()) {
            context.raft().onBatchApplied();
        }
    }

    /** Sets what sends the replies to the entries that are applied so far. It is run between two entries. */
    void replyEarlyBy(Runnable sender) {
        sendReplies = sender;
    }

    /** Last index that the state machine reflects. */
    long appliedIndex() {
        return appliedIndex;
    }

    /** As {@link #appliedIndex}, but only as far as the log has come during a backfill, so that the node does not seem to have caught up. */
    long reportedIndex() {
        return context.raft().backfillTarget() == null
                ? appliedIndex
                : context.raft().commitIndex();
    }

    /** Last index of the last entry that is applied whole. */
    long wholeIndex() {
        return wholeIndex;
    }

    /** The last index whose entry and events feed readers may get. */
    long publishedIndex() {
        verifiedIndex = service.isUnverified() ? verifiedIndex : wholeIndex;
        return Math.min(verifiedIndex, reportedIndex());
    }

    /** Highest time stamp of the entries that the state machine reflects. */
    long clusterTimeMs() {
        return clusterTimeMs;
    }

    /** Bytes of log that were applied in this process. */
    long appliedBytes() {
        return appliedBytes;
    }

    /** Those since this was asked last. */
    long takeAppliedBytes() {
        long bytes = appliedBytes - takenBytes;
        takenBytes = appliedBytes;
        return bytes;
    }

    /** Applied entries leave the tail of the log, and are read from the journal if a peer needs them. */
    @Override
    public void releaseBuffers() {
        context.raft().releaseBuffers(appliedIndex);
        entry.wrap(NOTHING, 0);
        machine.releaseBuffers();
    }

    @Override
    public boolean isIdle() {
        return (appliedIndex == context.raft().commitIndex() || service.isOutdated()) && service.isBetweenEntries();
    }

    /** The state machine has the state of a snapshot. What became of the commands that it passed over, nobody here knows. */
    void install(SnapshotHead head) {
        abandonUpTo(head.index());
        long replacedIndex = wholeIndex;
        appliedIndex = head.index();
        wholeIndex = appliedIndex;
        clusterTimeMs = head.clusterTimeMs();
        onRestored(replacedIndex);
        divergence.onRestored(head);
    }

    private void abandonUpTo(long index) {
        while (pending.size() > 0 && pending.firstIndex() <= index) {
            answers.unknown(pending.removeFirst(requester), Reason.LEADER_LOST);
        }
    }

    /**
     * A fenced state machine only finishes the entry that it has begun, so that a snapshot can keep its state. Neither it nor a former leader
     * that opposes the new one reports a result: sessions ask the leader again (Rule 53).
     */
    private boolean isStopped() {
        if (service.isHalted() || divergence.opposesLeader()) {
            abandonUpTo(Long.MAX_VALUE);
        }
        if (events.isBackedUp()) {
            return true;
        }
        if (!service.isHalted()) {
            return service.isDiscarded() || service.isPaused();
        }
        return service.isDiscarded() || service.isPaused() || service.isBetweenEntries();
    }

    /** Applies what is committed, at most {@code balsa.limits.applies-per-turn}, as far as the turn has time for it. @return how much there was to do */
    int apply() {
        int work = 0;
        if (isStopped() || wholeIndex >= context.raft().commitIndex()) {
            cost.onIdle();
        } else {
            work = applyCommitted();
        }
        divergence.poll(appliedIndex);
        return work;
    }

    private int applyCommitted() {
        Raft raft = context.raft();
        long from = appliedIndex;
        long commit = raft.commitIndex();
        quota = context.limits().appliesPerTurn();
        share.begin(commit - appliedIndex, load.beginSlice(cost, commit - appliedIndex));
        boolean goesOn = true;
        long repliedAtNs = 0;
        // A batch is divided between turns only where it is too long for one.
        while (goesOn
                && wholeIndex < commit
                && raft.entryAt(wholeIndex + 1, entry)
                && entry.lastIndex() <= commit
                && (appliedIndex == from || entry.indexCount() <= quota)
                && share.allowsAnother()) {
            if (share.spentNs() - repliedAtNs >= REPLY_EVERY_NS) {
                repliedAtNs = share.spentNs();
                sendReplies.run();
            }
            goesOn = applyEntry();
        }
        if (wholeIndex < commit && !isReading) {
            read(wholeIndex + 1);
        }
        int applied = (int) (appliedIndex - from);
        if (applied > 0) {
            context.counters().add(Counter.APPLIED, applied);
        }
        endSlice();
        return service.isFiring() && !isReading ? applied + 1 : applied;
    }

    /** Other entries cost next to nothing, and would make the first commands seem cheap. */
    private void endSlice() {
        if (commands > 0 || service.isFiring()) {
            cost.end(commands, wholeIndex < commitIndex());
        }
        commands = 0;
    }

    private void read(long fromIndex) {
        Raft raft = context.raft();
        long toIndex = Math.min(raft.commitIndex(), raft.writtenIndex());
        if (fromIndex <= toIndex && !raft.entryAt(fromIndex, entry)) {
            isReading = true;
            journal.read(READ_TOKEN, fromIndex, toIndex, readBytes);
        }
    }

    /**
     * Entries that the journal was asked for. They are committed, so nothing can have changed them meanwhile. The next are read while these
     * are applied. What a turn has no time for is read again.
     */
    void onRead(long lastIndex, DirectBuffer frames, int offset, int length) {
        isReading = false;
        if (length == 0
                || isStopped()
                || lastIndex <= wholeIndex
                || entry.wrap(frames, offset).index() > wholeIndex + 1) {
            return;
        }
        read(lastIndex + 1);
        long from = appliedIndex;
        int end = offset + length;
        int at = offset;
        readEnd = end;
        quota = Integer.MAX_VALUE;
        cost.begin(lastIndex - from);
        share.begin(lastIndex - from);
        boolean goesOn = true;
        for (; goesOn && at < end && share.allowsAnother(); at += entry.frameLength()) {
            entry.wrap(frames, at);
            if (entry.index() == wholeIndex + 1
                    && entry.lastIndex() <= context.raft().commitIndex()) {
                goesOn = applyEntry();
            }
        }
        readEnd = 0;
        endSlice();
        readBytes = at < end ? Math.max(readBytes / 2, LEAST_READ_BYTES) : Math.min(2 * readBytes, MOST_READ_BYTES);
        context.counters().add(Counter.APPLIED, appliedIndex - from);
        context.counters().add(Counter.APPLIED_COLD, appliedIndex - from);
    }

    @Override
    public long commitIndex() {
        return context.raft().commitIndex();
    }

    @Override
    public boolean advance(EntryFrame frame) {
        long index = frame.lastIndex() + 1;
        int offset = frame.frameOffset() + frame.frameLength();
        boolean isFound = readEnd == 0
                ? context.raft().entryAt(index, frame)
                : offset < readEnd && frame.wrap(frame.buffer(), offset).index() == index;
        return isFound && frame.lastIndex() <= commitIndex();
    }

    /**
     * Applies {@link #entry}, unless the turn has no time left for all of its timers and commands: then it goes on there in the next.
     *
     * @return whether another may follow in this turn. None does after an entry that took several, so that reads and snapshots, which wait for
     *     the end of such an entry, find one
     */
    private boolean applyEntry() {
        if (entry.index() != wholeIndex + 1) {
            throw new IllegalStateException(
                    "entry " + entry.index() + " was found where entry " + (wholeIndex + 1) + " was expected");
        }
        boolean isResumed = !service.isBetweenEntries();
        load.beforeApplying(entry, appliedIndex + 1);
        if (service.remaining() == 0 && !begin()) {
            return false;
        }
        while (service.remaining() > 0) {
            ResultBlock results = machine.next(entry, quota, share, this);
            appliedIndex += results.count();
            quota -= results.count();
            if (entry.isCommand() || entry.isOnce()) {
                commands += results.count();
                cost.onResults(machine.isRepeated() ? 0 : results.count(), results.length());
            }
            if (service.remaining() == 0) {
                divergence.replay.onApplied(entry);
            }
            answer(results);
            if (service.remaining() > 0 && (quota <= 0 || !share.allowsAnother())) {
                return false;
            }
        }
        wholeIndex = entry.lastIndex();
        appliedIndex = wholeIndex;
        appliedBytes += entry.frameLength();
        // Entries that this node appended at these indexes are not the one that was committed.
        while (pending.firstIndex() <= wholeIndex) {
            answers.notAppended(pending.removeFirst(requester), Reason.SUPERSEDED);
        }
        return !isResumed;
    }

    /** @return false while timers are still to fire or the verdict on a replay is awaited, or if this replica is too old for the entry */
    private boolean begin() {
        UnknownEntryException.checkType(entry);
        if (!service.schemas().canApply(entry) || !divergence.replay.admits(entry)) {
            return false;
        }
        divergence.beforeEntry(entry);
        if (service.hasTimersFor(entry) && !fireTimers()) {
            return false;
        }
        if (entry.enablesBatches()) {
            context.raft().onBatchApplied();
        }
        clusterTimeMs = Math.max(clusterTimeMs, entry.clusterTimeMs());
        Reason refusal = machine.begin(entry);
        if (refusal != null || machine.isRepeated()) {
            service.feed().skip(entry);
        } else if (entry.isCommand() || entry.isOnce()) {
            service.feed().onCommands(entry);
        }
        if (refusal != null) {
            quota--;
            divergence.replay.onApplied(entry);
            if (isAwaited()) {
                answers.notAppended(pending.removeFirst(requester), refusal);
            }
        }
        return true;
    }

    /** Their time is their own, and not that of the entry's sender. @return whether all have fired */
    private boolean fireTimers() {
        load.timers.beginFiring();
        boolean haveAllFired = machine.reach(entry, share);
        cost.exclude(load.timers.endFiring(entry.index()));
        return haveAllFired;
    }

    private void answer(ResultBlock results) {
        if (isAwaited()) {
            answers.applied(
                    service.remaining() == 0 ? pending.removeFirst(requester) : pending.first(requester), results);
        }
    }

    /** Whether {@link #entry} is the one that this node appended for a requester. */
    private boolean isAwaited() {
        return pending.firstIndex() == entry.index() && pending.firstTerm() == entry.term();
    }
}
