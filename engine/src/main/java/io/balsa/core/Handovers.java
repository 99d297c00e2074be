package io.balsa.core;

import io.balsa.codec.ApplyState;
import io.balsa.internal.membership.Quorum;
import java.util.function.Predicate;

/**
 * When a leader that works gives up the lead: only on evidence that another member is better, because what slows the leader often slows all
 * (Rules 75 and 76).
 */
final class Handovers {
    /** A disk counts as faster if its syncs take less than the leader's divided by this. */
    private static final int FASTER_FACTOR = 2;

    /** Election timeouts from one handover for lag to the next. */
    private static final int PAUSE_TIMEOUTS = 3;

    private static final int MOST_DOUBLINGS = 6;

    private final Predicate<Progress> appliesFaster = this::appliesFaster;
    private final Predicate<Progress> syncsFaster = this::syncsFaster;
    private final Quorum.Score mayBeFaster = this::mayBeFaster;
    private final RaftState state;
    private final ProgressTracker progress;
    private final Transfer transfer;

    /** Rule 64: load slows the syncs of a host, and a transfer of all its groups would add to it. */
    boolean toleratesSlowDisk;

    private boolean hasGivenWay;
    /** Recent handovers for lag. They outlive a leadership. */
    private int lagHandovers;

    private long lagHandoverAtNs;

    Handovers(RaftState state, ProgressTracker progress, Transfer transfer) {
        this.state = state;
        this.progress = progress;
        this.transfer = transfer;
    }

    void onTick() {
        if (state.readiness.isBehind()) {
            giveWayToReadyMember();
        }
        giveWayToFasterDisk();
    }

    /** Under overload any leader falls behind its followers, so the pause doubles, or the lead would go round in circles. */
    private void giveWayToReadyMember() {
        long pauseNs = (PAUSE_TIMEOUTS * state.config.electionTimeoutNs()) << Math.max(0, lagHandovers - 1);
        long sinceNs = state.nowNs() - lagHandoverAtNs;
        if ((lagHandovers == 0 || sinceNs >= pauseNs) && transfer.beginWithBestOf(appliesFaster)) {
            boolean isRepeated =
                    state.readiness.hasBeenReady() && sinceNs < 4 * (pauseNs + state.config.maxApplyLagNs());
            lagHandovers = isRepeated ? Math.min(lagHandovers + 1, MOST_DOUBLINGS) : 1;
            lagHandoverAtNs = state.nowNs();
        }
    }

    /** A follower learns of a commit later than the leader, so it may be as slow and still call itself ready. */
    private boolean appliesFaster(Progress peer) {
        return peer.applyState == ApplyState.READY
                && peer.appliedIndex >= state.readiness.targetIndex()
                && peer.appliedIndex > state.usableIndex;
    }

    /** Once for each write that takes too long: commands wait meanwhile, and must not wait again and again. */
    private void giveWayToFasterDisk() {
        long limitNs = state.config.changes().slowDiskNs();
        long stalledNs = state.syncs.stalledNs();
        if (stalledNs == 0) {
            hasGivenWay = false;
        } else if (limitNs > 0
                && stalledNs > limitNs
                && !hasGivenWay
                && !toleratesSlowDisk
                && state.commitIndex() > state.log.durableIndex()
                && areOthersFaster()) {
            hasGivenWay = transfer.beginWithBestOf(syncsFaster);
        }
    }

    /** Whether the others could elect a leader with disks that are faster than this one, for all that they have reported. */
    boolean areOthersFaster() {
        return state.quorum().reached(mayBeFaster) >= 1;
    }

    /** A silent member may be in touch with the others. */
    private long mayBeFaster(int id) {
        Progress peer = progress.find(id);
        boolean isSilent = peer != null && state.nowNs() - peer.heardAtNs() > state.config.electionTimeoutNs();
        return isSilent || (peer != null && syncsFaster(peer)) ? 1 : 0;
    }

    private boolean syncsFaster(Progress peer) {
        return peer.syncNs < state.syncs.stalledNs() / FASTER_FACTOR;
    }
}
