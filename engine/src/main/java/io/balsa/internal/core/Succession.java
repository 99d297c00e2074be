package io.balsa.internal.core;

import io.balsa.api.ClusterRefusal;
import io.balsa.internal.membership.Quorum;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Decides when a leader gives up the lead by itself: for a member that {@link Ranks} puts clearly above it (Rules 75 and 76). What slows the
 * leader often slows all members, so its own disk counts against it only if a majority could do better without it.
 */
final class Succession {
    /** Election timeouts from the end of one attempt to the next, because commands wait during each. */
    private static final int PAUSE_TIMEOUTS = 3;

    /** A slow leader keeps the lead from a penalized member for its own last penalty divided by this. */
    private static final int TURN_DIVISOR = 16;

    private final Predicate<Progress> better = this::isBetter;
    private final Quorum.Score faster = id -> counts(id, true);
    private final RaftState state;
    private final ProgressTracker progress;
    private final Ranks ranks;
    private final Transfer transfer;
    private final ApplyPace pace;

    private Condition own = Condition.FIT;
    private boolean hasServed;
    private boolean isAttempting;
    private boolean earnsPenalty;
    private long attemptedAtNs;
    private long ledSinceNs;
    private long fitSinceNs;
    private long eligibleAtNs;

    Succession(RaftState state, ProgressTracker progress, Ranks ranks, Transfer transfer, ApplyPace pace) {
        this.state = state;
        this.progress = progress;
        this.ranks = ranks;
        this.transfer = transfer;
        this.pace = pace;
    }

    /** @param lostLeader the predecessor, which led for {@code ledNs}, if it did not hand over; else 0 */
    void beginLeadership(int lostLeader, long ledNs) {
        Progress predecessor = progress.find(lostLeader);
        if (predecessor != null) {
            predecessor.lostLeaderships.onLedFor(ledNs);
            predecessor.lostLeaderships.impose(state.nowNs());
        }
        ledSinceNs = state.nowNs();
        fitSinceNs = state.nowNs();
        eligibleAtNs = state.nowNs();
        hasServed = false;
        earnsPenalty = false;
    }

    void endLeadership() {
        if (earnsPenalty) {
            state.penalty.escalate(state.nowNs());
        }
    }

    /**
     * A leader that is fenced (Rule 49), or whose removal or demotion is committed (§6), hands over whatever the ranks are. If that fails it steps down: the
     * others may reach each other better than it does.
     */
    boolean isForcedOut() {
        boolean isRemoved =
                !state.quorum().isVoter(state.nodeId) && state.configurations.index() <= state.commitIndex();
        if (!isRemoved && !state.isFenced) {
            eligibleAtNs = state.nowNs();
            return stepsDownIf(state.isPauseStalled, HandoverReason.STALLED_PAUSE);
        }
        HandoverReason why = isRemoved ? HandoverReason.NO_VOTER : HandoverReason.FENCED;
        boolean isOverdue = state.nowNs() - eligibleAtNs > (isRemoved ? 1 : 2) * state.config.electionTimeoutNs();
        return stepsDownIf(
                isOverdue || (transfer.begin(Transfer.ANYBODY, why) == ClusterRefusal.NO_SUCCESSOR && isRemoved), why);
    }

    private boolean stepsDownIf(boolean isDue, HandoverReason why) {
        if (isDue) {
            state.observer.onHandover(0, why.text);
        }
        return isDue;
    }

    /** Once a turn, before a transfer can time out. @return whether the leader steps down without a successor (Rule 16) */
    boolean onTick(boolean isReadStalled, boolean isFullInMinority) {
        long nowNs = state.nowNs();
        hasServed = state.readiness.isReady() || (hasServed && !state.readiness.isStuck());
        boolean isStalled =
                isOutpacedFor(state.config.journalStallNs()) || (isReadStalled && isMajority(id -> counts(id, false)));
        HandoverReason stall = isReadStalled ? HandoverReason.STALLED_READ : HandoverReason.STALLED_DISK;
        HandoverReason fault = isStalled || isReadStalled ? stall : fault(isFullInMinority);
        Condition health = fault == null ? Condition.FIT : fault.condition;
        own = ranks.onHost(state.nodeId, health);
        state.penalty.onLedFor(nowNs - fitSinceNs);
        fitSinceNs = health == Condition.FIT ? fitSinceNs : nowNs;
        for (Progress peer : progress.all()) {
            peer.betterSinceNs = isBetter(peer) ? peer.betterSinceNs : nowNs;
        }
        boolean isAtFault = hasServed && health != Condition.FIT;
        if (transfer.isUnderWay()) {
            attemptedAtNs = nowNs;
        } else if (!isAttempting || nowNs - attemptedAtNs >= PAUSE_TIMEOUTS * state.config.electionTimeoutNs()) {
            Progress best = ranks.best(better);
            isAttempting = best != null
                    && isSuccessor(best)
                    && !state.isStopping
                    && transfer.beginWithBestOf(this::isSuccessor, reasonFor(fault));
            earnsPenalty = isAttempting && isAtFault;
            isAttempting = isAttempting || handsOverForWitness();
            attemptedAtNs = nowNs;
        }
        earnsPenalty |= isStalled && isAtFault;
        return stepsDownIf(isStalled, stall);
    }

    /**
     * A new leader may need members for its first commit that wait for a snapshot with a witness. A member that has applied more cannot be one, and
     * the leader never reaches its state. The other way round, it does.
     */
    private boolean handsOverForWitness() {
        boolean isStuck = state.nowNs() - ledSinceNs > PAUSE_TIMEOUTS * state.config.electionTimeoutNs()
                && state.log.termAt(state.commitIndex()) != state.term();
        return isStuck
                && state.surroundings.withholdsSnapshots()
                && transfer.beginWithBestOf(peer -> peer.appliedIndex > state.commitIndex(), HandoverReason.NO_WITNESS);
    }

    /** Its own fault, unless its host makes its condition worse. */
    private HandoverReason reasonFor(@Nullable HandoverReason fault) {
        if (fault != null && fault.condition == own) {
            return fault;
        }
        if (own == Condition.FIT) {
            return ranks.hosts == null ? HandoverReason.PRIORITY : HandoverReason.PREFERRED_HOST;
        }
        return own == Condition.AVOIDED ? HandoverReason.DRAINED : HandoverReason.STOPPING;
    }

    /** A leader that is behind without serving replays its log or pauses for a snapshot, which says nothing about how it will lead later. */
    private @Nullable HandoverReason fault(boolean isFullInMinority) {
        boolean isBehind = state.readiness.isBehind();
        Condition.Hosts hosts = ranks.hosts;
        if (isFullInMinority) {
            return HandoverReason.FULL_DISK;
        }
        if (hosts != null && hosts.isDiskStalled() && isMajority(id -> hosts.syncsFaster(id) ? counts(id, false) : 0)) {
            return HandoverReason.STALLED_DISK;
        }
        if (isBehind && !hasServed) {
            return HandoverReason.NOT_CAUGHT_UP;
        }
        boolean isDiskSlow = isOutpacedFor(state.config.changes().slowDiskNs())
                && state.commitIndex() > state.log.durableIndex()
                && (hosts == null || !hosts.explainsSlowSync());
        if (isDiskSlow) {
            return HandoverReason.SLOW_DISK;
        }
        return pace.isOutpaced(isBehind) ? HandoverReason.SLOW_STATE_MACHINE : null;
    }

    private boolean isOutpacedFor(long limitNs) {
        return limitNs > 0 && state.syncs.stalledNs() > limitNs && isMajority(faster);
    }

    private boolean isMajority(Quorum.Score score) {
        return state.quorum().reached(score) >= 1;
    }

    private long counts(int id, boolean onlyIfFaster) {
        Progress peer = progress.find(id);
        return peer != null && progress.isAlive(peer, state.nowNs()) && (!onlyIfFaster || ranks.syncsFaster(peer))
                ? 1
                : 0;
    }

    /** A priority alone is worth a handover only between fit members, and only if every member keeps a leader. */
    private boolean isBetter(Progress peer) {
        return own == Condition.FIT
                ? peer.priority > state.priority()
                        && ranks.hasRank(peer)
                        && ranks.conditionOf(peer) == own
                        && !ranks.isCutOff(peer)
                : ranks.hasRank(peer) && ranks.conditionOf(peer).isBetterThan(own);
    }

    /**
     * A leader's condition worsens only after a limit has passed, so only a priority needs a delay here. It also waits until the member has caught up: a
     * ready one may still lag by {@code max-apply-lag}, and would serve nobody for that long.
     */
    private boolean isSuccessor(Progress peer) {
        long delayNs = state.config.changes().priorityDelayNs();
        boolean hasLasted = delayNs > 0 && state.nowNs() - peer.betterSinceNs > delayNs;
        Condition.Hosts hosts = ranks.hosts;
        return isBetter(peer)
                && !awaitsChange()
                && !keepsTurnFrom(peer)
                && (own != Condition.FIT
                        || (!pace.lags(peer) && (hosts == null ? hasLasted : hosts.isSteady(peer.id))));
    }

    /** If all members are slow as leaders, all have penalties. Each leadership then lasts twice as long as that member's last one. */
    private boolean keepsTurnFrom(Progress peer) {
        long turnNs =
                Math.max(PAUSE_TIMEOUTS * state.config.electionTimeoutNs(), state.penalty.lengthNs() / TURN_DIVISOR);
        return own == Condition.SLOW
                && ranks.conditionOf(peer) == Condition.PENALIZED
                && state.nowNs() - ledSinceNs < turnNs;
    }

    /** A leader that serves well finishes a change of members first. Its successor might lack the last step, and then lose its election. */
    private boolean awaitsChange() {
        return (own == Condition.FIT || own == Condition.AVOIDED) && state.configurations.index() > state.commitIndex();
    }

    /** Whether a handover waits only for the pause to end, or for the successor's next reply. */
    boolean isDue() {
        for (Progress peer : progress.all()) {
            if (isSuccessor(peer) && ranks.hasKeptUp(peer)) {
                return true;
            }
        }
        return false;
    }
}
