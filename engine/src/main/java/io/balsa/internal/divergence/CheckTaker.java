package io.balsa.internal.divergence;

import io.balsa.internal.eventloop.BackgroundTasks;
import io.balsa.internal.request.LoopContext;
import io.balsa.internal.statemachine.GuardedStateMachine;
import io.balsa.spi.EntryFrame;
import io.balsa.spi.SnapshotHead;
import org.jspecify.annotations.Nullable;

/**
 * Takes the checks of this replica.
 *
 * <p>The log itself says where replicas check: before the first entry of each interval of cluster time, and at its end once it stands
 * still. A check names the indexes that its digest covers, and only checks of the same indexes are compared. So a replica that starts in
 * the middle of an interval, or misses a report, loses a comparison but raises no alarm.
 */
final class CheckTaker {
    private static final long NS_PER_MS = 1_000_000;
    /** An interval also ends at each multiple of so many indexes. */
    private static final long MAX_INTERVAL_INDEXES = 1 << 20;

    /** How many of the newest checks were not reported yet. */
    int unsent;
    /** For state hashes that are taken off the loop. */
    @Nullable
    BackgroundTasks tasks;

    private final LoopContext context;
    private final GuardedStateMachine machine;
    private final Checks checks;
    private final Votes votes;
    private final ReplayGuard replay;
    /** Null while checks are off. */
    private @Nullable StateHasher hasher;

    /** The last check of an unverified state, which is kept apart from those that are compared. Null for none. */
    private @Nullable Checks unverified;

    private long intervalNs;
    /** The index after which the present interval began. */
    private long from;
    /** A time stamp of the present interval. */
    private long stamp;

    private long endStamp = Long.MAX_VALUE;
    private long endIndex = Long.MAX_VALUE;
    /** The interval ends at a multiple of this. Less than the maximum only while the cluster time stands still. */
    private long stride = MAX_INTERVAL_INDEXES;

    private long beganAtNs;
    private boolean isRestored;
    private boolean isHashOwed;

    CheckTaker(LoopContext context, GuardedStateMachine machine, Checks checks, Votes votes, ReplayGuard replay) {
        this.context = context;
        this.machine = machine;
        this.checks = checks;
        this.votes = votes;
        this.replay = replay;
    }

    void start(long checkIntervalNs, StateHasher stateHasher, long appliedIndex) {
        intervalNs = checkIntervalNs;
        hasher = stateHasher;
        beginInterval(appliedIndex, stamp);
    }

    void onRestored(SnapshotHead head) {
        isRestored = true;
        unverified = null;
        stamp = head.clusterTimeMs();
        if (hasher != null) {
            hasher.cancel();
            beginInterval(head.index(), stamp);
        }
    }

    void beforeEntry(EntryFrame entry) {
        if (entry.clusterTimeMs() >= endStamp || entry.index() > endIndex) {
            endInterval(entry.index() - 1, Math.max(stamp, entry.clusterTimeMs()));
        }
    }

    private void endInterval(long index, long nextStamp) {
        if (hasher != null) {
            long intervalMs = intervalNs / NS_PER_MS;
            boolean isStalled = nextStamp < endStamp && stride < MAX_INTERVAL_INDEXES;
            check(index, isStalled || hasher.isDue(stamp / intervalMs, nextStamp / intervalMs));
            stride = isStalled ? Math.min(2 * stride, strideUpTo(index)) : MAX_INTERVAL_INDEXES;
            beginInterval(index, nextStamp);
        }
    }

    private void beginInterval(long afterIndex, long firstStamp) {
        long intervalMs = intervalNs / NS_PER_MS;
        machine.resetDigest();
        from = afterIndex;
        stamp = firstStamp;
        endStamp = (firstStamp / intervalMs + 1) * intervalMs;
        endIndex = (afterIndex / stride + 1) * stride;
        beganAtNs = context.clock().nowNs();
    }

    /**
     * Cluster time stands still after a clock was ahead. Then intervals end by index: at the multiples of the power of two that this replica
     * applies in about an interval. The others see the same rate, and mostly choose the same.
     */
    void watchClusterTime(long appliedIndex) {
        if (appliedIndex > from && context.clock().hasPassed(2 * intervalNs, beganAtNs)) {
            stride = strideUpTo(appliedIndex);
            endIndex = Math.min(endIndex, (appliedIndex / stride + 1) * stride);
        }
    }

    private long strideUpTo(long index) {
        double intervals = Math.max(1, context.clock().nowNs() - beganAtNs) / (double) intervalNs;
        return Long.highestOneBit(Math.clamp((long) ((index - from) / intervals), 1, MAX_INTERVAL_INDEXES / 2));
    }

    /** The one check of an unverified state, which is between two entries at that index. A later call may add the state hash. */
    Checks checkUnverified(long index) {
        if (unverified == null || unverified.newestIndex() != index) {
            unverified = new Checks();
            unverified.add(from, index, machine.digest(), machine.digestCoversCommands());
        }
        Checks check = unverified;
        if (Checks.stateHash(check.bytes(), 0) == 0 && hasher != null && hasher.isReady()) {
            check.setStateHash(hasher.hash(index, tasks));
        }
        return check;
    }

    void onHashFinished(long index, long hash) {
        if (unverified != null && unverified.newestIndex() == index) {
            unverified.setStateHash(hash);
        }
    }

    /** Whether the state at that index was hashed, or is being hashed. */
    boolean hasHashed(long index) {
        return index == checks.newestIndex() && !isHashOwed;
    }

    /** The state machine is between two entries, at that index. A second call for the same index may add the state hash. */
    void check(long index, boolean mayHash) {
        if (!isRestored && !machine.hasApplied()) {
            // A group that was never written to has nothing to compare.
            return;
        }
        if (machine.service().isUnverified()) {
            // Two members with a changed rule would outvote the third before they stop.
            return;
        }
        unverified = null;
        if (index > checks.newestIndex()) {
            checks.add(from, index, machine.digest(), machine.digestCoversCommands());
            votes.forgetBefore(checks.oldestIndex());
            unsent = Math.min(unsent + 1, Checks.MAX_COUNT);
            isHashOwed = true;
        }
        if (isHashOwed && mayHash && hasher != null && hasher.isReady()) {
            isHashOwed = false;
            long hash = hasher.hash(index, tasks);
            checks.setStateHash(hash);
            replay.onStateHash(index, hash);
            unsent = Math.max(unsent, 1);
        }
    }
}
