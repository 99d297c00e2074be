package io.balsa.internal.runtime;

import io.balsa.api.Reason;
import io.balsa.core.Raft;
import io.balsa.frame.UnknownEntryException;
import io.balsa.internal.request.Answers;
import io.balsa.internal.request.Forwards;
import io.balsa.internal.request.GuardedStateMachine;
import io.balsa.internal.request.LoopContext;
import io.balsa.internal.request.PendingEntries;
import io.balsa.internal.request.Requester;
import io.balsa.internal.request.TurnShare;
import io.balsa.internal.statemachine.ResultBuffer;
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
final class Applier {
    /** Token of the applier's reads from the journal; peers use their ids. */
    static final long READ_TOKEN = 0;

    /** Bytes of entries that are read from the journal at a time; they travel nowhere. */
    private static final int MOST_READ_BYTES = 1 << 20;

    private static final int LEAST_READ_BYTES = 1 << 12;

    private final EntryFrame entry = new EntryFrame();
    private final Requester requester = new Requester();
    private final LoopContext context;
    private final Journal journal;
    private final GuardedStateMachine service;
    private final ResultBuffer result;
    private final PendingEntries pending;
    private final Answers answers;
    private final Forwards forwards;
    private final TurnShare share;
    /** Fewer while a turn has no time for so many. */
    private int readBytes = MOST_READ_BYTES;

    private long appliedIndex;
    private long appliedBytes;
    private long clusterTimeMs;
    private boolean isReading;

    /** What commands are applied to, and where the results go. */
    record Target(Journal journal, GuardedStateMachine service, ResultBuffer result, Forwards forwards) {}

    /** @param restored what the state machine reflects already; null for nothing */
    Applier(
            LoopContext context,
            Target target,
            PendingEntries pending,
            Answers answers,
            @Nullable SnapshotHead restored) {
        this.context = context;
        this.journal = target.journal();
        this.service = target.service();
        this.result = target.result();
        this.forwards = target.forwards();
        this.pending = pending;
        this.answers = answers;
        this.share = new TurnShare(context);
        this.appliedIndex = restored == null ? context.raft().firstIndex() - 1 : restored.index();
        this.clusterTimeMs = restored == null ? 0 : restored.clusterTimeMs();
        service.onRestored(clusterTimeMs);
    }

    /** Last index that the state machine reflects. */
    long appliedIndex() {
        return appliedIndex;
    }

    /** Highest time stamp of the entries that the state machine reflects. */
    long clusterTimeMs() {
        return clusterTimeMs;
    }

    /** Bytes of log that were applied since this was asked last. */
    long takeAppliedBytes() {
        long bytes = appliedBytes;
        appliedBytes = 0;
        return bytes;
    }

    /** The state machine has the state of a snapshot. What became of the commands that it passed over, nobody here knows. */
    void install(SnapshotHead head) {
        for (long index = pending.low(); pending.size() > 0 && index <= head.index(); index++) {
            if (pending.isAt(index)) {
                pending.take(index, requester);
                answers.unknown(requester, Reason.LEADER_LOST);
            }
        }
        pending.passed(head.index());
        appliedIndex = head.index();
        clusterTimeMs = head.clusterTimeMs();
        service.onRestored(clusterTimeMs);
    }

    /** Applies what is committed, at most {@code balsa.limits.applies-per-turn}, as far as the turn has time for it. @return how much there was to do */
    int apply() {
        if (service.isDiscarded()) {
            return 0;
        }
        Raft raft = context.raft();
        long from = appliedIndex;
        long to = Math.min(raft.commitIndex(), from + context.limits().appliesPerTurn());
        share.begin(to - appliedIndex);
        boolean goesOn = true;
        while (goesOn && appliedIndex < to && raft.entryAt(appliedIndex + 1, entry) && share.allowsAnother()) {
            goesOn = applyEntry();
        }
        if (appliedIndex < to && !isReading) {
            read(appliedIndex + 1);
        }
        int applied = (int) (appliedIndex - from);
        if (applied > 0) {
            context.counters().add(Counter.APPLIED, applied);
        }
        return service.isFiring() && !isReading ? applied + 1 : applied;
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
                || service.isDiscarded()
                || lastIndex <= appliedIndex
                || entry.wrap(frames, offset).index() > appliedIndex + 1) {
            return;
        }
        read(lastIndex + 1);
        long from = appliedIndex;
        int end = offset + length;
        int at = offset;
        share.begin(lastIndex - from);
        boolean goesOn = true;
        for (; goesOn && at < end && share.allowsAnother(); at += entry.frameLength()) {
            entry.wrap(frames, at);
            if (entry.index() == appliedIndex + 1
                    && entry.index() <= context.raft().commitIndex()) {
                goesOn = applyEntry();
            }
        }
        readBytes = at < end ? Math.max(readBytes / 2, LEAST_READ_BYTES) : Math.min(2 * readBytes, MOST_READ_BYTES);
        context.counters().add(Counter.APPLIED, appliedIndex - from);
        context.counters().add(Counter.APPLIED_COLD, appliedIndex - from);
    }

    /**
     * Applies {@link #entry}, unless the turn has no time left for all of its timers: then it goes on there in the next.
     *
     * @return whether another may follow in this turn. None does after an entry that took several, so that reads and snapshots, which wait for
     *     the end of such an entry, find one
     */
    private boolean applyEntry() {
        long index = entry.index();
        if (index != appliedIndex + 1) {
            throw new IllegalStateException(
                    "entry " + index + " stands where entry " + (appliedIndex + 1) + " was expected");
        }
        result.reset();
        UnknownEntryException.checkType(entry);
        boolean isResumed = service.isFiring();
        if (!service.reach(entry, share)) {
            return false;
        }
        Reason refusal = service.apply(entry, result);
        appliedIndex = index;
        appliedBytes += entry.frameLength();
        clusterTimeMs = Math.max(clusterTimeMs, entry.clusterTimeMs());
        if (pending.isAt(index)) {
            answer(index, refusal);
        }
        return !isResumed;
    }

    private void answer(long index, @Nullable Reason refusal) {
        long term = pending.take(index, requester);
        pending.passed(index);
        if (term != entry.term()) {
            answers.notAppended(requester, Reason.SUPERSEDED);
        } else if (refusal == Reason.FORGOTTEN && requester.kind == Requester.LOCAL) {
            forwards.onForgotten(requester.correlationId, entry);
        } else if (refusal != null) {
            answers.notAppended(requester, refusal);
        } else {
            answers.applied(requester, service.appliedIndex(), service.appliedTerm(), result);
        }
    }
}
