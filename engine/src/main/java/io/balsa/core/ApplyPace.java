package io.balsa.core;

import io.balsa.codec.ApplyState;
import io.balsa.internal.membership.Quorum;

/**
 * What a leader makes of the costs of a command that its followers report (Rule 89). The fastest majority sets the pace, so that a failover
 * inherits no backlog. A member of an earlier release reports no cost, and sets no pace. Safety depends on none of this.
 */
final class ApplyPace {
    /** A member that is ready still catches up while it lags by this part of {@code max-apply-lag}. */
    private static final int LAG_DIVISOR = 5;

    /** While a member catches up, commands are admitted as if they cost so many times as much. */
    private static final double HEADROOM = 1.07;

    /** That holds for a member whose own cost is up to so many times the cluster's, and it gets at least this headroom. */
    private static final double TOLERANCE = 1.1;

    private static final double LEAST_HEADROOM = 1.04;

    /** A leader applies too slowly if a command takes it so many times as long as its followers, and this much longer. It also replies. */
    private static final int SLOWER_FACTOR = 3;

    private static final long SLOWER_NS = 50_000;

    private static final long NONE = Long.MIN_VALUE;

    /** The lead of a member that sets no pace. */
    private static final long UNLIMITED = Long.MAX_VALUE / 2;

    // Negated, so that the fastest majority has the highest scores.
    private final Quorum.Score backlogs = this::backlogOf;
    private final Quorum.Score costs = this::costOf;
    private final Quorum.Score faster = id -> isFaster(id, false);
    private final Quorum.Score fasterOrUnknown = id -> isFaster(id, true);
    private final RaftState state;
    private final ProgressTracker progress;

    // Of this node.
    private long costNs;
    private long ownCostNs;
    private long overloadedNs;

    ApplyPace(RaftState state, ProgressTracker progress) {
        this.state = state;
        this.progress = progress;
    }

    /** As {@link Replication#onLoad}. */
    void onLoad(long commandNs, long ownCommandNs, long refusingNs) {
        costNs = commandNs;
        ownCostNs = ownCommandNs;
        overloadedNs = refusingNs;
        state.outbox.reportCommandCost(commandNs);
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
    long catchUpPaceNs(long commandNs) {
        long paceNs = 0;
        for (Progress peer : progress.all()) {
            long theirsNs = peer.commandCostNs;
            if (theirsNs > 0 && theirsNs <= TOLERANCE * commandNs && isApplying(peer) && lags(peer, commandNs)) {
                paceNs = Math.max(paceNs, (long) Math.max(HEADROOM * commandNs, LEAST_HEADROOM * theirsNs));
            }
        }
        return paceNs;
    }

    private boolean lags(Progress peer, long commandNs) {
        long lagNs = (state.commitIndex() - Math.min(peer.matchIndex(), peer.appliedIndex)) * commandNs;
        return peer.applyState != ApplyState.READY || lagNs > state.config.maxApplyLagNs() / LAG_DIVISOR;
    }

    private boolean isApplying(Progress peer) {
        return progress.answers(peer, state.nowNs()) && peer.applyState != ApplyState.HALTED;
    }

    /** Whether this leader does not keep up with commands that a majority without it would apply much faster. Other overload is no fault of it. */
    boolean isOutpaced(boolean isBehind) {
        return isBehind
                ? state.quorum().reached(fasterOrUnknown) >= 1
                : overloadedNs > state.config.maxApplyLagNs() && state.quorum().reached(faster) >= 1;
    }

    private long isFaster(int id, boolean ifUnknown) {
        Progress peer = progress.find(id);
        if (peer == null || !isApplying(peer)) {
            return 0;
        }
        return (peer.commandCostNs == 0 ? ifUnknown : ownCostNs > SLOWER_FACTOR * peer.commandCostNs + SLOWER_NS)
                ? 1
                : 0;
    }
}
