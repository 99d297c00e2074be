package io.balsa.internal.divergence;

import io.balsa.api.StateInspector;
import io.balsa.config.DivergenceConfig;
import io.balsa.internal.eventloop.BackgroundTasks;
import io.balsa.internal.eventloop.LoopClock;
import io.balsa.internal.platform.ProcessErrors;
import io.balsa.internal.request.LoopContext;
import io.balsa.internal.statemachine.GuardedStateMachine;
import io.balsa.spi.CarrierSafeLogger;
import org.agrona.collections.LongLongConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Takes state hashes, which may walk the whole state, within a bounded share of the loop's time. The hash of a large typed state is
 * finished on another thread, whose time counts towards the same share.
 *
 * <p>Hashes are comparable only at the same index. A replica with a slow hash therefore takes it when the number of the interval passes a
 * multiple of a power of two: those points are among the points of every faster replica.
 */
final class StateHasher {
    private static final System.Logger LOG = new CarrierSafeLogger("io.balsa.node");
    private static final int PERCENT = 100;
    /** A call may take this part of the election timeout. All replicas stall at the same entry, so a longer one risks an election. */
    private static final int CALLS_PER_ELECTION_TIMEOUT = 4;

    private static final int MAX_BACKOFF_SHIFT = 10;

    /** As {@link StateInspector#hashFormat}; 0 for {@code stateHash()}. */
    final long format;

    private final LoopContext context;
    private final GuardedStateMachine machine;
    private final DivergenceConfig config;
    private final @Nullable StateInspector inspector;
    private final @Nullable HashBudget shared;
    private final LongLongConsumer onFinished;
    private final Cost onLoop = new Cost();
    private final Cost total = new Cost();
    private boolean isDisabled;
    private boolean hasReturnedHash;
    private boolean hasReturnedZero;
    private boolean isRunning;
    private boolean isCancelled;
    /** Grows while the shared budget is scarce, so that the groups take turns. */
    private int backoffShift;

    private long returnedAtNs;

    /** The shorter of the last two durations: one alone may include a pause of the process. */
    private static final class Cost {
        long ns;
        private long lastNs;

        void add(long durationNs) {
            ns = Math.min(lastNs, durationNs);
            lastNs = durationNs;
        }
    }

    /**
     * @param shared null unless other groups run on the same thread
     * @param onFinished receives the index and the value of a hash that was finished on another thread
     */
    StateHasher(
            LoopContext context,
            GuardedStateMachine machine,
            DivergenceConfig config,
            @Nullable HashBudget shared,
            LongLongConsumer onFinished) {
        StateInspector offered = machine.stateInspector();
        this.context = context;
        this.machine = machine;
        this.config = config;
        this.format = offered == null ? 0 : offered.hashFormat();
        this.inspector = format == 0 ? null : offered;
        this.shared = format == 0 ? null : shared;
        this.onFinished = onFinished;
        this.isDisabled = config.stateHashPercent() == 0;
    }

    /** Whether the state is to be hashed where the log passes from one interval, by its number, to another. Once for each such point. */
    boolean isDue(long interval, long nextInterval) {
        // Twice the rest, so that a point that comes a little early is not missed.
        long intervals = 2 * restNs() / config.checkIntervalNs();
        int shift = Math.max(backoffShift, Long.SIZE - Long.numberOfLeadingZeros(intervals));
        int phase = shared == null ? 0 : context.raft().envelope().groupId();
        boolean isDue = shift == 0 || (interval + phase) >> shift != (nextInterval + phase) >> shift;
        if (isDue && shared != null) {
            backoffShift = Math.clamp(backoffShift + (shared.isScarce(nowNs()) ? 1L : -1L), 0, MAX_BACKOFF_SHIFT);
        }
        return isDue;
    }

    /** Whether the share of time allows a call. */
    boolean isReady() {
        return !isDisabled
                && !isRunning
                && (total.ns == 0 || nowNs() - returnedAtNs >= restNs())
                && (shared == null || !shared.isExhausted(nowNs()));
    }

    /** Whether another thread is finishing a hash. */
    boolean isRunning() {
        return isRunning;
    }

    /** Whether no state hashes are to be expected, so that only results can be compared. */
    boolean isAbsent() {
        return isDisabled || (inspector == null && hasReturnedZero && !hasReturnedHash);
    }

    boolean isDisabled() {
        return isDisabled;
    }

    private long restNs() {
        return isDisabled ? 0 : total.ns * PERCENT / config.stateHashPercent();
    }

    private long nowNs() {
        LoopClock clock = context.clock();
        return clock.nowNs() + clock.elapsedNs();
    }

    /** The hash of the state, which is at that index; 0 if the state machine has none, or if it is reported later. */
    long hash(long index, @Nullable BackgroundTasks tasks) {
        long beganNs = nowNs();
        long limitNs = context.raftConfig().electionTimeoutNs() / CALLS_PER_ELECTION_TIMEOUT;
        long hash;
        try {
            hash = inspector == null
                    ? machine.stateHash()
                    : finish(inspector.beginHash(() -> nowNs() - beganNs > limitNs), index, beganNs, tasks);
        } catch (Throwable e) {
            onFailure(e);
            return 0;
        }
        hasReturnedHash |= hash != 0;
        hasReturnedZero |= hash == 0;
        long endedNs = nowNs();
        onLoop.add(endedNs - beganNs);
        if (shared != null) {
            shared.spend(endedNs - beganNs, endedNs);
        }
        if (!isRunning) {
            onReturned(beganNs, endedNs);
        }
        if (onLoop.ns > limitNs) {
            String advice =
                    inspector == null ? "Update the hash in apply" : "Keep the large parts of the state in a Table";
            disable(
                    "takes " + onLoop.ns / 1_000_000 + " ms. " + advice
                            + ", or set balsa.divergence.state-hash-percent = 0",
                    null);
        }
        return hash;
    }

    private long finish(StateInspector.PendingHash pending, long index, long beganNs, @Nullable BackgroundTasks tasks) {
        if (tasks == null || pending.isDone()) {
            return pending.finish();
        }
        isRunning = true;
        isCancelled = false;
        tasks.submit(
                pending::finish,
                hash -> {
                    isRunning = false;
                    onReturned(beganNs, nowNs());
                    if (!isCancelled) {
                        onFinished.accept(index, hash);
                    }
                },
                this::onFailure);
        return 0;
    }

    private void onReturned(long beganNs, long endedNs) {
        returnedAtNs = endedNs;
        total.add(endedNs - beganNs);
    }

    /** The state was replaced, so a hash that is still being computed must not be reported. */
    void cancel() {
        isCancelled = true;
    }

    private void onFailure(Throwable cause) {
        isRunning = false;
        ProcessErrors.rethrow(cause);
        disable("threw " + cause, cause);
    }

    private void disable(String why, @Nullable Throwable cause) {
        isDisabled = true;
        String message = "the state is not compared with other replicas until the next start, only results are: "
                + (inspector == null ? "stateHash() " : "hashing it ") + why;
        LOG.log(System.Logger.Level.WARNING, message, cause);
    }
}
