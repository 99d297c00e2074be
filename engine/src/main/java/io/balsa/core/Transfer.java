package io.balsa.core;

import io.balsa.api.ClusterRefusal;
import io.balsa.api.PeerState;
import io.balsa.codec.ApplyState;
import io.balsa.internal.membership.Quorum;
import io.balsa.internal.wire.Features;
import java.util.function.Predicate;
import org.agrona.collections.IntHashSet;
import org.jspecify.annotations.Nullable;

/**
 * Hands leadership over (dissertation §3.10). The leader takes no more commands, brings the successor up to date, and tells it to campaign.
 * It ends with this leadership, or after an election timeout: then the leader takes commands again.
 *
 * <p>A leader hands over by itself to a member of a higher priority that has kept up for a while.
 *
 * <p>The successor must be ready (Rule 75). Only a leader that cannot stay settles for one that is not.
 */
final class Transfer {
    /** In place of a member: whoever is best. */
    static final int ANYBODY = 0;

    /** Far less than the 250 ms after which a client gives up the answers that it is owed here, and follows the name. */
    private static final long EXPECTED_NS = 50_000_000;

    private static final int NOBODY = 0;
    private static final int MOST_DOUBLINGS = 10;
    /** Heartbeats that a member leaves unanswered before it counts as closed. */
    private static final int MOST_UNANSWERED = 3;

    private final Quorum.Score electors = this::elects;
    private final Quorum.Score present = this::answers;
    private static final Predicate<Progress> ANY = _ -> true;

    private final RaftState state;
    private final ProgressTracker progress;
    /** Members that were told to campaign in this transfer, and went on following. */
    private final IntHashSet declined = new IntHashSet();

    private int successor = NOBODY;
    private boolean mayBeAnybody;
    /** Among which members another successor is chosen. */
    private Predicate<Progress> choice = ANY;

    private long sinceNs;
    private long askedAtNs;
    private boolean isAsked;
    private long firstAskedAtNs;
    private long askedAtIndex;
    private int preferred = NOBODY;
    private long preferredSinceNs;

    Transfer(RaftState state, ProgressTracker progress) {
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
    ClusterRefusal begin(int target) {
        if (isUnderWay()) {
            return ClusterRefusal.TRANSFER_UNDER_WAY;
        }
        declined.clear();
        choice = ANY;
        Progress next = target == ANYBODY ? best() : progress.find(target);
        if (next == null || next.priority < 0) {
            boolean isKnown = target == ANYBODY
                    || state.configurations.membership().learners().stream()
                            .anyMatch(learner -> learner.id() == target);
            return isKnown ? ClusterRefusal.NO_SUCCESSOR : ClusterRefusal.UNKNOWN_MEMBER;
        }
        if (!mayFollow(next)) {
            return ClusterRefusal.NO_SUCCESSOR;
        }
        start(next, target == ANYBODY);
        return null;
    }

    /** Begins with the best of the members that meet a condition. @return false if there is none, or a transfer is under way */
    boolean beginWithBestOf(Predicate<Progress> condition) {
        if (isUnderWay()) {
            return false;
        }
        declined.clear();
        choice = condition;
        Progress next = best();
        if (next != null) {
            start(next, true);
        }
        return next != null;
    }

    private void start(Progress next, boolean isReplaceable) {
        successor = next.id;
        mayBeAnybody = isReplaceable;
        sinceNs = state.nowNs();
        isAsked = false;
    }

    /** A member that is only starting may be chosen, but is told to campaign only once it is ready. */
    private boolean mayServe(Progress peer) {
        return peer.applyState == ApplyState.READY || peer.applyState == ApplyState.STARTING || mustLeave();
    }

    private boolean mustLeave() {
        return state.isStopping || state.isFenced || !state.quorum().isVoter(state.nodeId);
    }

    /** For a transfer that nothing urges: the member is ready, and its disk is fast enough for the election (Rules 75 and 76). */
    private boolean isHealthy(Progress peer) {
        return peer.applyState == ApplyState.READY && !peer.hasSlowDisk(state.config);
    }

    /** Whether a transfer to that member could begin, and commands would not wait long for it. */
    boolean isReady(int member, boolean mayStay) {
        Progress peer = progress.find(member);
        return peer != null
                && mayFollow(peer)
                && hasKeptUp(peer)
                && (mayStay ? isHealthy(peer) : peer.applyState == ApplyState.READY);
    }

    /** Whether enough members answer to elect anybody. */
    boolean isMajorityPresent() {
        return state.quorum().reached(present) >= 1;
    }

    private long answers(int id) {
        return isPresent(progress.find(id)) ? 1 : 0;
    }

    /** @param peer null for this node */
    private boolean isPresent(@Nullable Progress peer) {
        return peer == null || state.nowNs() - peer.heardAtNs() <= MOST_UNANSWERED * state.config.heartbeatIntervalNs();
    }

    /** Of the voters that answer and have kept up. */
    private @Nullable Progress best() {
        Progress best = null;
        for (Progress peer : progress.all()) {
            boolean isWilling =
                    peer.priority >= 0 && !declined.contains(peer.id) && mayServe(peer) && choice.test(peer);
            if (isWilling && isPresent(peer) && mayFollow(peer) && hasKeptUp(peer) && isBetter(peer, best)) {
                best = peer;
            }
        }
        return best;
    }

    /**
     * The readiest first, then the highest priority, then who is no newcomer, then the longest log, then who was heard last: a node that has just
     * closed still counts as answering.
     */
    private boolean isBetter(Progress peer, @Nullable Progress best) {
        if (best != null && peer.applyState != best.applyState) {
            return peer.applyState.value() < best.applyState.value();
        }
        if (best == null || peer.priority != best.priority) {
            return best == null || peer.priority > best.priority;
        }
        if (isNewcomer(peer) != isNewcomer(best)) {
            return isNewcomer(best);
        }
        long ahead = peer.matchIndex() - best.matchIndex();
        return ahead > 0 || ahead == 0 && peer.heardAtNs() - best.heardAtNs() > 0;
    }

    /** Whether it came by the change that removed this leader. The others may still be making their links to it, and its election would wait. */
    private boolean isNewcomer(Progress peer) {
        return state.configurations.leaves(state.nodeId)
                && state.configurations.before().outgoing().stream().noneMatch(voter -> voter.id() == peer.id);
    }

    /** Commands wait until a successor has what it lacks. So that must be uncommitted, or in memory and no longer than a window. */
    private boolean hasKeptUp(Progress peer) {
        long match = peer.matchIndex();
        return match >= state.commitIndex()
                || match + 1 >= state.log.tail().firstIndex()
                        && state.log.bytesAfter(match) <= state.config.windowBytes();
    }

    /** Whether that member answers, and a majority knows what to do. Else commands would wait for nothing, or for an election. */
    private boolean mayFollow(Progress peer) {
        return peer.state() == PeerState.REPLICATE
                && !peer.isPaused
                && state.nowNs() - peer.heardAtNs() < state.config.electionTimeoutNs()
                && peer.version >= Features.LEADERSHIP_TRANSFER
                && !state.isFenced(peer.id)
                && state.quorum().reached(electors) >= 1;
    }

    private long elects(int id) {
        Progress peer = progress.find(id);
        return peer == null || peer.version >= Features.LEADERSHIP_TRANSFER ? 1 : 0;
    }

    /** Ends, whatever came of it. */
    void end() {
        successor = NOBODY;
        preferred = NOBODY;
    }

    /** The leadership ends. */
    void leave() {
        end();
        askedAtIndex = 0;
    }

    /** Gives up when it is time, and leads back to a higher priority. */
    void onTick() {
        if (isUnderWay()) {
            if (state.nowNs() - sinceNs > state.config.electionTimeoutNs() || isSuccessorUnfit()) {
                end();
            } else if (mayBeAnybody && hasDeclined()) {
                declined.add(successor);
                chooseAnother();
            } else if (mayBeAnybody && !isPresent(progress.find(successor))) {
                chooseAnother();
            }
        } else if (state.config.changes().priorityDelayNs() > 0) {
            preferHigherPriority();
        }
    }

    /** A member that was asked for by name gets a moment, because its last report may be out of date. */
    private boolean isSuccessorUnfit() {
        Progress next = progress.find(successor);
        return !isAsked
                && next != null
                && !mayServe(next)
                && next.answeredAtNs() - sinceNs > state.config.heartbeatIntervalNs();
    }

    /** A successor that campaigns answers no more appends of this term. One that still does is shutting down, or may not campaign. */
    private boolean hasDeclined() {
        Progress next = progress.find(successor);
        return isAsked
                && next != null
                && next.heardAtNs() - firstAskedAtNs > MOST_UNANSWERED * state.config.heartbeatIntervalNs();
    }

    /** The successor has declined, or closed before it was told or just after. */
    private void chooseAnother() {
        Progress next = best();
        if (next != null) {
            successor = next.id;
            isAsked = false;
        }
    }

    private void preferHigherPriority() {
        Progress best = null;
        for (Progress peer : progress.all()) {
            if (peer.priority > state.priority()
                    && mayFollow(peer)
                    && isHealthy(peer)
                    && (best == null || peer.priority > best.priority)) {
                best = peer;
            }
        }
        if (best == null || best.id != preferred) {
            preferred = best == null ? NOBODY : best.id;
            preferredSinceNs = state.nowNs();
        } else if (state.nowNs() - preferredSinceNs > patienceNs(best) && hasKeptUp(best)) {
            best.vainPreferences = Math.min(best.vainPreferences + 1, MOST_DOUBLINGS);
            preferred = NOBODY;
            begin(best.id);
        }
    }

    /** One that does not win must not keep commands waiting again and again, whether this node leads on meanwhile or is elected again. */
    private long patienceNs(Progress peer) {
        if (state.haveLed.remove(peer.id)) {
            peer.vainPreferences = 0;
        }
        return state.config.changes().priorityDelayNs() << peer.vainPreferences;
    }

    /** Once a turn, after appends have left: tells the successor as soon as it has everything, again and again. */
    void poll() {
        Progress next = isUnderWay() ? progress.find(successor) : null;
        boolean isDue = !isAsked || state.nowNs() - askedAtNs >= state.config.heartbeatIntervalNs();
        if (next != null
                && isDue
                && next.matchIndex() == state.log.lastIndex()
                && isAnswered()
                && (next.applyState == ApplyState.READY || mustLeave())) {
            askedAtIndex = state.log.lastIndex();
            firstAskedAtNs = isAsked ? firstAskedAtNs : state.nowNs();
            isAsked = state.outbox.sendCampaignNow(next.id, state.term(), state.log.lastIndex());
            askedAtNs = state.nowNs();
        }
    }

    /**
     * Whether this node may learn what becomes of its commands. One that was removed hears nothing of the next leader, so it commits them itself
     * before it goes.
     */
    private boolean isAnswered() {
        return state.quorum().isVoter(state.nodeId) || state.commitIndex() == state.log.lastIndex();
    }
}
