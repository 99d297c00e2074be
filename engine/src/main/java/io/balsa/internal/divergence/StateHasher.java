package io.balsa.internal.divergence;

import io.balsa.config.DivergenceConfig;
import io.balsa.internal.eventloop.LoopClock;
import io.balsa.internal.platform.ProcessErrors;
import io.balsa.internal.request.LoopContext;
import io.balsa.internal.statemachine.GuardedStateMachine;
import org.jspecify.annotations.Nullable;

/**
 * Calls {@code stateHash()}, which may walk the whole state, within a bounded share of the loop's time.
 *
 * <p>Hashes are comparable only at the same index. A replica with a slow hash therefore takes it when the number of the interval passes a
 * multiple of a power of two: those points are among the points of every faster replica.
 */
final class StateHasher {
    private static final System.Logger LOG = System.getLogger("io.balsa.node");
    private static final int PERCENT = 100;
    /** A call may take this part of the election timeout. All replicas stall at the same entry, so a longer one risks an election. */
    private static final int CALLS_PER_ELECTION_TIMEOUT = 4;

    private final LoopContext context;
    private final GuardedStateMachine machine;
    private final DivergenceConfig config;
    private boolean isDisabled;
    private long lastCallNs;
    /** The shorter of the last two calls: one alone may include a pause of the process. */
    private long costNs;

    private long returnedAtNs;

    StateHasher(LoopContext context, GuardedStateMachine machine, DivergenceConfig config) {
        this.context = context;
        this.machine = machine;
        this.config = config;
        this.isDisabled = config.stateHashPercent() == 0;
    }

    /** Whether the state is to be hashed where the log passes from one interval, by its number, to another. */
    boolean isDue(long interval, long nextInterval) {
        // Twice the rest, so that a point that comes a little early is not missed.
        long intervals = 2 * restNs() / config.checkIntervalNs();
        int shift = Long.SIZE - Long.numberOfLeadingZeros(intervals);
        return shift == 0 || interval >> shift != nextInterval >> shift;
    }

    /** Whether the share of time allows a call. */
    boolean isReady() {
        LoopClock clock = context.clock();
        return !isDisabled && (costNs == 0 || clock.nowNs() + clock.elapsedNs() - returnedAtNs >= restNs());
    }

    private long restNs() {
        return isDisabled ? 0 : costNs * PERCENT / config.stateHashPercent();
    }

    /** 0 if the state machine has no hash. */
    long hash() {
        LoopClock clock = context.clock();
        long beganNs = clock.elapsedNs();
        long hash;
        try {
            hash = machine.stateHash();
        } catch (Throwable e) {
            ProcessErrors.rethrow(e);
            disable("threw " + e, e);
            return 0;
        }
        long endedNs = clock.elapsedNs();
        returnedAtNs = clock.nowNs() + endedNs;
        costNs = Math.min(lastCallNs, endedNs - beganNs);
        lastCallNs = endedNs - beganNs;
        if (costNs > context.raftConfig().electionTimeoutNs() / CALLS_PER_ELECTION_TIMEOUT) {
            disable(
                    "takes " + costNs / 1_000_000 + " ms. Update the hash in apply, or set"
                            + " balsa.divergence.state-hash-percent = 0",
                    null);
        }
        return hash;
    }

    /** A logger may wait for a disk, and the loop must not. */
    private void disable(String why, @Nullable Throwable cause) {
        isDisabled = true;
        String message =
                "the state is not compared with other replicas until the next start, only results are: stateHash() "
                        + why;
        Thread.startVirtualThread(() -> LOG.log(System.Logger.Level.WARNING, message, cause));
    }
}
