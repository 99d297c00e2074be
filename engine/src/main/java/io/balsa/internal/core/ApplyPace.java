package io.balsa.internal.core;

import io.balsa.api.PeerState;
import io.balsa.codec.ApplyState;
import io.balsa.internal.membership.Quorum;

/**
 * What a leader makes of the costs of a command that its followers report (Rule 89). The fastest majority sets the pace, so that a failover
 * inherits no backlog. A member that reports no cost sets no pace. Safety depends on none of this.
 */
final class ApplyPace {
    /** A member that is ready still catches up while it lags by this part of {@code max-apply-lag}. */
    private static final int LAG_DIVISOR = 5;

    /** While a member catches up, commands are admitted as if they cost so many times as much. */
    private static final double HEADROOM = 1.07;

    /** That holds for a member whose own cost is up to so many times the cluster's, and it gets at least this headroom. */
    private static final double TOLERANCE = 1.1;

    private static final double LEAST_HEADROOM = 1.04;

    /**
     * In place of both, for a member that a change waits for under a lasting overload. It must make up for the whole time that its snapshot took,
     * and the cost of bytes is known only roughly.
     */
    private static final double CHANGE_HEADROOM = 1.5;

    /** A leader applies too slowly if a command takes it so many times as long as its followers, and this much longer. It also replies. */
    private static final int SLOWER_FACTOR = 3;

    private static final long SLOWER_NS = 50_000;

    /**
     * A state machine that takes less of the time is not what limits the cluster. One that does can be idle for a quarter of it: if one long command
     * fills the queue, the next waits until the followers have applied it.
     */
    private static final float SATURATED = 2f / 3;

    /** Costs are compared as averages over this part of {@code max-apply-lag}. */
    private static final int MEANS_PER_LAG = 4;

    private static final int SAMPLES_PER_MEAN = 8;

    private static final long NONE = Long.MIN_VALUE;

    /** The lead of a member that sets no pace. */
    private static final long UNLIMITED = Long.MAX_VALUE / 2;

    // Negated, so that the fastest majority has the highest scores.
    private final Quorum.Score backlogs = this::backlogOf;
    private final Quorum.Score costs = this::costOf;
    private final Quorum.Score othersCosts = this::othersCostOf;
    private final Quorum.Score applied = this::appliedBy;
    private final RaftState state;
    private final ProgressTracker progress;

    // Of this node.
    private long costNs;
    private long overloadedNs;

    // Averages over time, while this node leads.
    private float busyShare;
    private float meanOwnNs;
    private float meanOthersNs;
    private float outpacedNs;
    private long sampledAtNs;
    private long sampledSpentNs;

    ApplyPace(RaftState state, ProgressTracker progress) {
        this.state = state;
        this.progress = progress;
    }

    /** As {@link Replication#onLoad}. */
    void onLoad(long commandNs, long ownCommandNs, long totalNs, long refusingNs) {
        costNs = commandNs;
        overloadedNs = refusingNs;
        state.outbox.reportCommandCost(commandNs);
        if (state.leaderId() == state.nodeId) {
            compareCosts(ownCommandNs, totalNs);
        } else {
            outpacedNs = 0;
        }
    }

    /** As {@link Replication#majorityLagNs}. */
    long majorityLagNs() {
        long reached = state.quorum().reached(backlogs);
        return reached == NONE ? -UNLIMITED : -reached;
    }

    /** It has presumably worked since its last reply. */
    private long backlogOf(int id) {
        Progress peer = progress.find(id);
        if (peer == null) {
            return UNLIMITED;
        }
        if (!isApplying(peer) || peer.applyState != ApplyState.READY) {
            return NONE;
        }
        long lagNs = Math.max(0, state.usableIndex - peer.appliedIndex) * peer.commandCostNs;
        return peer.appliedIndex <= 0 ? UNLIMITED : state.nowNs() - peer.answeredAtNs() - lagNs;
    }

    /** What a command costs the slowest of this node and the fastest majority. */
    long majorityCostNs() {
        long reached = state.quorum().reached(costs);
        return reached == NONE ? costNs : Math.max(costNs, -reached);
    }

    private long costOf(int id) {
        Progress peer = progress.find(id);
        return peer == null ? 0 : isApplying(peer) ? -peer.commandCostNs : NONE;
    }

    /** A much slower member is left out, because a slow minority must not set the pace. */
    long catchUpPaceNs(long commandNs, Reconfiguration change) {
        long paceNs = 0;
        for (Progress peer : progress.all()) {
            long theirsNs = peer.commandCostNs;
            if (theirsNs < CHANGE_HEADROOM * commandNs && holdsUp(change, peer)) {
                paceNs = Math.max(paceNs, (long) (CHANGE_HEADROOM * commandNs));
            } else if (theirsNs > 0 && theirsNs <= TOLERANCE * commandNs && isApplying(peer) && lags(peer, commandNs)) {
                paceNs = Math.max(paceNs, (long) Math.max(HEADROOM * commandNs, LEAST_HEADROOM * theirsNs));
            }
        }
        return paceNs;
    }

    /** Without an overload it gains by itself, and the pace would only cause one. */
    private boolean holdsUp(Reconfiguration change, Progress peer) {
        return overloadedNs > state.config.maxApplyLagNs()
                && peer.state() == PeerState.REPLICATE
                && isApplying(peer)
                && change.awaits(peer.id);
    }

    /** Whether commands would wait for a member's backlog if it led. */
    boolean lags(Progress peer) {
        return lags(peer, peer.commandCostNs);
    }

    private boolean lags(Progress peer, long commandNs) {
        long lagNs = (state.commitIndex() - Math.min(peer.matchIndex(), peer.appliedIndex)) * commandNs;
        return peer.applyState != ApplyState.READY || lagNs > state.config.maxApplyLagNs() / LAG_DIVISOR;
    }

    long majorityAppliedIndex() {
        return state.quorum().reached(applied);
    }

    private long appliedBy(int id) {
        Progress peer = progress.find(id);
        return peer == null ? Long.MAX_VALUE : isApplying(peer) ? peer.appliedIndex : 0;
    }

    private boolean isApplying(Progress peer) {
        return progress.answers(peer, state.nowNs()) && peer.applyState != ApplyState.HALTED;
    }

    /** Members apply a costly command at different moments, so their latest costs differ by chance. Only averages over time can be compared. */
    private void compareCosts(long ownCostNs, long spentNs) {
        // The clock has any origin.
        long passedNs = Math.abs(state.nowNs() - sampledAtNs);
        float meanNs = (float) state.config.maxApplyLagNs() / MEANS_PER_LAG;
        if (passedNs < meanNs / SAMPLES_PER_MEAN) {
            return;
        }
        float weight = Math.min(1, passedNs / meanNs);
        // While commands wait, the time between their slices counts too.
        float busyNs = (float) (spentNs - sampledSpentNs) * costNs / Math.max(1, ownCostNs);
        long others = state.quorum().reached(othersCosts);
        busyShare += weight * (Math.min(1, busyNs / passedNs) - busyShare);
        meanOwnNs += weight * (ownCostNs - meanOwnNs);
        meanOthersNs += weight * ((others == NONE ? ownCostNs : -others) - meanOthersNs);
        sampledAtNs = state.nowNs();
        sampledSpentNs = spentNs;
        boolean isLimit = busyShare > SATURATED || state.readiness.isBehind();
        boolean isSlower = meanOwnNs > SLOWER_FACTOR * meanOthersNs + SLOWER_NS;
        outpacedNs = isLimit && isSlower ? outpacedNs + weight * meanNs : 0;
    }

    private long othersCostOf(int id) {
        return id == state.nodeId ? NONE : costOf(id);
    }

    /** Whether this leader's state machine limits the cluster, and a majority without it would apply much faster. Other overload is no fault of it. */
    boolean isOutpaced(boolean isBehind) {
        long lagNs = state.config.maxApplyLagNs();
        return (isBehind || overloadedNs > lagNs) && 2 * outpacedNs > lagNs;
    }
}
