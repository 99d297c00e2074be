package io.balsa.internal.core;

import io.balsa.codec.ApplyState;

/**
 * Whether this member could serve (Rule 75). It is <em>ready</em> once it has applied what its leader has committed, and for as long as it applies
 * each commit index within {@code balsa.raft.max-apply-lag}. Ranks and probes build on this. Safety depends on none of it.
 * Read by the loop thread.
 *
 * @hidden Internal, not part of the API.
 */
public final class Readiness implements RaftView.ApplyState {
    private final RaftState state;
    private boolean hasBeenReady;
    private boolean isReady;
    private boolean isBehind;
    private boolean isHalted;
    private boolean hasBacklog;
    private boolean isStuck;
    /** A commit index, and when it was learned. The next is taken when this one is applied. */
    private long targetIndex;

    private long targetAtNs;
    /** Of the leader that was known then; 0 for none. */
    private long targetTerm;

    /** The term in which it has caught up with the leader that it knows; 0 for none. */
    private long caughtUpTerm;

    private long lastApplied;
    private long lastAppliedAtNs;

    Readiness(RaftState state) {
        this.state = state;
    }

    /** Once a turn. @param committedIndex the highest that this node has heard of, wherever its log ends */
    void onApplied(long appliedIndex, long committedIndex) {
        boolean isLate = state.nowNs() - targetAtNs >= state.config.maxApplyLagNs();
        lastAppliedAtNs = appliedIndex == lastApplied ? lastAppliedAtNs : state.nowNs();
        lastApplied = appliedIndex;
        hasBacklog = appliedIndex < committedIndex;
        isStuck = state.nowNs() - lastAppliedAtNs >= state.config.maxApplyLagNs() / 2;
        isHalted = state.isStateLost || state.isFenced;
        caughtUpTerm = state.leaderId() == 0 ? 0 : caughtUpTerm;
        if (hasBacklog && appliedIndex < targetIndex) {
            isBehind |= isLate;
            isReady &= !isLate && !isHalted;
            return;
        }
        boolean isInTime = !hasBacklog || (!isLate && targetTerm == state.term());
        if (!(isReady && hasCaughtUpWithLeader()) && isInTime && isOfCurrentTerm(appliedIndex)) {
            caughtUpTerm = state.term();
            isBehind = false;
            isReady = true;
        }
        isReady &= !isHalted && state.backfillTarget == null;
        hasBeenReady |= isReady;
        targetIndex = committedIndex;
        targetAtNs = state.nowNs();
        targetTerm = state.leaderId() == 0 ? 0 : state.term();
    }

    void onFiringTimers() {
        lastAppliedAtNs = state.nowNs();
    }

    /** Until a leader has committed an entry of its own term, its commit index may be far below that of its predecessor. */
    boolean isOfCurrentTerm(long index) {
        RaftLog log = state.log;
        return state.leaderId() != 0
                && index >= log.firstIndex() - 1
                && index <= log.lastIndex()
                && log.termAt(index) == state.term();
    }

    @Override
    public boolean isReady() {
        return isReady;
    }

    /** A member stays ready through an election or a partition, so that its rank is stable. The readiness probe waits for this too. */
    boolean hasCaughtUpWithLeader() {
        return caughtUpTerm != 0 && caughtUpTerm == state.term();
    }

    /** Whether it was ready at any time since it started. */
    @Override
    public boolean hasBeenReady() {
        return hasBeenReady;
    }

    /** Whether it has exceeded the lag, and has not caught up since. A member that has just started is neither this nor ready. */
    @Override
    public boolean isBehind() {
        return isBehind;
    }

    /** Whether it applies nothing until its state is replaced or its code is upgraded. */
    @Override
    public boolean isHalted() {
        return isHalted;
    }

    /** Whether it is not ready, and knows of committed entries that it has yet to apply. */
    boolean isReplaying() {
        return !isReady && hasBacklog;
    }

    /** Whether it is behind because its turns apply nothing, as during a pausing snapshot. */
    boolean isStuck() {
        return isBehind && isStuck;
    }

    /** The commit index that it is working towards. */
    long targetIndex() {
        return targetIndex;
    }

    /** What the leader is told. */
    ApplyState report() {
        if (isReady) {
            return ApplyState.READY;
        }
        return isHalted ? ApplyState.HALTED : isBehind ? ApplyState.BEHIND : ApplyState.STARTING;
    }
}
