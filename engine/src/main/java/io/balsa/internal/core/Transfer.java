package io.balsa.internal.core;

import io.balsa.api.ClusterRefusal;
import io.balsa.codec.ApplyState;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Hands leadership over (dissertation §3.10). The leader takes no more commands, brings the successor up to date, and tells it to campaign.
 * It ends with this leadership, or after an election timeout: then the leader takes commands again.
 *
 * <p>The successor must be ready (Rule 75). Only a leader that cannot stay settles for one that is not.
 */
final class Transfer {
    /** In place of a member: whoever is best. */
    static final int ANYBODY = 0;

    /** Far less than the 250 ms after which a client gives up the answers that it is owed here, and follows the name. */
    private static final long EXPECTED_NS = 50_000_000;

    private static final int NOBODY = 0;

    private final RaftState state;
    private final ProgressTracker progress;
    private final Ranks ranks;

    private int successor = NOBODY;
    /** Among which members the successor is chosen. */
    private Predicate<Progress> choice = _ -> false;

    private final Predicate<Progress> others = peer -> peer.id != successor && choice.test(peer) && mayServe(peer);

    private @Nullable HandoverReason reason;
    /** Whether the observer knows of this successor. */
    private boolean isReported;

    private long sinceNs;
    private long askedAtNs;
    private boolean isAsked;
    private long firstAskedAtNs;
    private long askedAtIndex;

    Transfer(RaftState state, ProgressTracker progress, Ranks ranks) {
        this.ranks = ranks;
        this.state = state;
        this.progress = progress;
    }

    boolean isUnderWay() {
        return successor != NOBODY;
    }

    /** Who was told to campaign a moment ago; 0 for nobody. A successor that takes longer may never do it. */
    int expected() {
        return isAsked && state.nowNs() - firstAskedAtNs < EXPECTED_NS ? successor : NOBODY;
    }

    /**
     * Whether somebody may be elected whom this leader told to campaign, also after it gave up, because the message was late. Who obeys has
     * nothing of what follows the end that the message names. Nobody wins without it once it is committed.
     */
    boolean mayBeObeyed() {
        return isUnderWay() || state.commitIndex() <= askedAtIndex;
    }

    /** Begins. @param target a member, or {@link #ANYBODY}. @return why it does not, or null */
    @Nullable
    ClusterRefusal begin(int target, HandoverReason why) {
        if (isUnderWay()) {
            return ClusterRefusal.TRANSFER_UNDER_WAY;
        }
        if (target == ANYBODY) {
            return beginWithBestOf(_ -> true, why) ? null : ClusterRefusal.NO_SUCCESSOR;
        }
        Progress next = progress.find(target);
        if (next == null || !ranks.hasRank(next)) {
            boolean isKnown = state.configurations.membership().find(target) != null;
            return isKnown ? ClusterRefusal.NO_SUCCESSOR : ClusterRefusal.UNKNOWN_MEMBER;
        }
        // No other member may take its place.
        beginWithBestOf(_ -> false, why);
        successor = target;
        return null;
    }

    /** Begins with the best of the members that meet a condition, while no transfer is under way. @return false if there is none */
    boolean beginWithBestOf(Predicate<Progress> condition, HandoverReason why) {
        choice = condition;
        reason = why;
        isReported = false;
        sinceNs = state.nowNs();
        isAsked = false;
        chooseAnother();
        return isUnderWay();
    }

    /** A member that is only starting may be chosen, but is told to campaign only once it is ready. */
    private boolean mayServe(Progress peer) {
        return peer.applyState == ApplyState.READY || peer.applyState == ApplyState.STARTING || mustLeave();
    }

    private boolean mustLeave() {
        return state.isStopping || state.isFenced || !state.quorum().isVoter(state.nodeId);
    }

    /** Whether enough members answer to elect anybody. */
    boolean isMajorityPresent() {
        return state.quorum().reached(id -> ranks.isPresent(progress.find(id)) ? 1 : 0) >= 1;
    }

    /** Ends, whatever came of it. */
    void end() {
        successor = NOBODY;
    }

    /** The leadership ends. */
    void leave() {
        end();
        askedAtIndex = 0;
    }

    /** Gives up when it is time. */
    void onTick() {
        if (!isUnderWay()) {
            return;
        }
        if (isOverdue() || isSuccessorUnfit()) {
            end();
        } else if (hasDeclined() || !ranks.isPresent(progress.find(successor))) {
            chooseAnother();
        }
    }

    /** A successor that was told at the last moment gets time to campaign. It would lose to the commands taken meanwhile, and still end this term. */
    private boolean isOverdue() {
        return state.nowNs() - sinceNs > state.config.electionTimeoutNs()
                && (!isAsked
                        || state.nowNs() - firstAskedAtNs > state.config.heartbeatIntervalNs() + state.exchangeNs());
    }

    /** A member that was asked for by name gets a moment, because its last report may be out of date. */
    private boolean isSuccessorUnfit() {
        Progress next = progress.find(successor);
        return !isAsked
                && next != null
                && !mayServe(next)
                && next.answeredAtNs() - sinceNs > state.config.heartbeatIntervalNs();
    }

    /**
     * A successor that campaigns answers no more appends of this term. One that still does is shutting down, or may not campaign. On a busy host it may
     * also wait for its turn, and a second successor would split the vote.
     */
    private boolean hasDeclined() {
        Progress next = progress.find(successor);
        long limitNs = Ranks.MOST_UNANSWERED * state.config.heartbeatIntervalNs() + state.exchangeNs();
        return isAsked && next != null && next.heardAtNs() - firstAskedAtNs > limitNs;
    }

    /** The penalty is cleared once the member has led. One that declines, or cannot win, is passed over the next time. */
    private void chooseAnother() {
        Progress next = ranks.best(others);
        if (next != null) {
            next.failedTakeovers.impose(state.nowNs());
            successor = next.id;
            isReported = false;
            isAsked = false;
        }
    }

    /** Once a turn, after appends have left: tells the successor as soon as it has everything, again and again. */
    void poll() {
        Progress next = isUnderWay() ? progress.find(successor) : null;
        boolean isDue = !isAsked || state.nowNs() - askedAtNs >= state.config.heartbeatIntervalNs();
        if (next != null
                && isDue
                && next.matchIndex() == state.log.lastIndex()
                && isAnswered()
                && (next.applyState == ApplyState.READY || mustLeave() || isAwaitedInVain(next))) {
            askedAtIndex = state.log.lastIndex();
            firstAskedAtNs = isAsked ? firstAskedAtNs : state.nowNs();
            isAsked = state.outbox.sendCampaignNow(next.id, state.term(), askedAtIndex, progress.majoritySyncNs(state));
            askedAtNs = state.nowNs();
            if (isAsked && !isReported && reason != null) {
                isReported = true;
                state.observer.onHandover(successor, reason.text);
            }
        }
    }

    /** A member is ready only after a commit in this term, which a leader without a witness cannot make. */
    private boolean isAwaitedInVain(Progress next) {
        return reason == HandoverReason.NO_WITNESS && next.applyState == ApplyState.STARTING;
    }

    /**
     * Whether this node may learn what becomes of its commands. One that was removed hears nothing of the next leader, so it commits them itself
     * before it goes.
     */
    private boolean isAnswered() {
        return state.quorum().isVoter(state.nodeId) || state.commitIndex() == state.log.lastIndex();
    }
}
