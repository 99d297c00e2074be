package io.balsa.internal.core;

import io.balsa.api.PeerState;
import io.balsa.codec.ApplyState;
import io.balsa.internal.membership.Quorum;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Ranks a leader's followers by their replies, and picks the best for every kind of handover (Rule 75). A rank is a {@link Condition}, and then
 * a priority. A silent member has none.
 */
final class Ranks {
    /** Heartbeats that a member leaves unanswered before it counts as closed. */
    static final int MOST_UNANSWERED = 3;

    /** A disk counts as faster if its syncs take less than the other's divided by this. */
    static final int FASTER_FACTOR = 2;

    private final Quorum.Score room = this::mayHaveRoom;
    private final RaftState state;
    private final ProgressTracker progress;

    /** Null on a node. */
    final Condition.@Nullable Hosts hosts;

    Ranks(RaftState state, ProgressTracker progress) {
        this.state = state;
        this.hosts = state.hosts;
        this.progress = progress;
    }

    /** The best of the voters that pass a filter and could take over now. */
    @Nullable
    Progress best(Predicate<Progress> filter) {
        Progress best = null;
        for (Progress peer : progress.all()) {
            boolean isCandidate = filter.test(peer) && hasRank(peer) && isPresent(peer) && hasKeptUp(peer);
            best = isCandidate && (best == null || compare(peer, best) < 0) ? peer : best;
        }
        return best;
    }

    /** Of equal members with equal logs, the one that was heard last is better: a node that has just closed still counts as present. */
    private int compare(Progress one, Progress other) {
        int order = conditionOf(one).compareTo(conditionOf(other));
        order = order != 0 ? order : one.applyState.compareTo(other.applyState);
        order = order != 0 ? order : Boolean.compare(isCutOff(one), isCutOff(other));
        order = order != 0 ? order : Integer.compare(other.priority, one.priority);
        order = order != 0 ? order : Boolean.compare(isNewcomer(one), isNewcomer(other));
        order = order != 0 || hosts == null ? order : Integer.compare(hosts.order(one.id), hosts.order(other.id));
        order = order != 0 ? order : Long.compare(other.matchIndex(), one.matchIndex());
        return order != 0 ? order : Long.signum(other.heardAtNs() - one.heardAtNs());
    }

    Condition conditionOf(Progress peer) {
        long stallNs = Math.max(state.config.journalStallNs(), FASTER_FACTOR * state.syncs.expectedNs());
        if (peer.applyState != ApplyState.READY || isAsFarBehind(peer) || peer.syncNs > stallNs) {
            return Condition.UNFIT;
        }
        // A full leader hands over once a majority with room answers, so it must not outrank a drained host.
        if (peer.isDiskFull() && state.quorum().reached(room) >= 1) {
            return onHost(peer.id, Condition.AVOIDED);
        }
        boolean isSlow = (peer.hasSlowDisk(state.config) && !syncsFaster(peer)) || peer.isDiskFull();
        // A member that has not led since it failed to take over has not shown that this fault is past.
        if (isSlow || peer.failedTakeovers.leftNs(state.nowNs()) > 0) {
            return onHost(peer.id, Condition.SLOW);
        }
        return onHost(peer.id, peer.penaltyNs(state.nowNs()) > 0 ? Condition.PENALIZED : Condition.FIT);
    }

    /** Whether a member that this leader serves would be without a leader if that peer led. */
    boolean isCutOff(Progress peer) {
        for (Progress other : progress.all()) {
            if (other != peer && isCutOffFrom(peer, other)) {
                return true;
            }
        }
        return false;
    }

    /** The replicas of a sleeping group neither probe each other nor reply, so their hosts report the links. */
    private boolean isCutOffFrom(Progress peer, Progress other) {
        return hosts == null
                ? progress.answers(other, state.nowNs()) && !(peer.hears(other.id) && other.hears(peer.id))
                : hosts.isCutOff(peer.id, other.id);
    }

    /** A silent member counts as it last reported. */
    private long mayHaveRoom(int id) {
        Progress peer = progress.find(id);
        return (peer == null ? state.log.isDiskFull() : peer.isDiskFull()) ? 0 : 1;
    }

    /** The worse of a member's own condition and its host's. */
    Condition onHost(int member, Condition own) {
        Condition ofHost = hosts == null ? own : hosts.of(member);
        return own.isBetterThan(ofHost) ? ofHost : own;
    }

    /** A follower learns of a commit later than the leader, so it may be as slow and still call itself ready. */
    private boolean isAsFarBehind(Progress peer) {
        return state.readiness.isBehind()
                && (peer.appliedIndex < state.readiness.targetIndex() || peer.appliedIndex <= state.usableIndex);
    }

    /** On a host, a write may first wait for the sync of another group, and so take twice as long on an equal disk. */
    boolean syncsFaster(Progress peer) {
        return peer.syncNs < state.syncs.stalledNs() / FASTER_FACTOR / (hosts == null ? 1 : 2);
    }

    /** Whether it is a voter that answers and gets entries. Else commands would wait for nothing. */
    boolean hasRank(Progress peer) {
        return peer.priority >= 0
                && peer.state() == PeerState.REPLICATE
                && !peer.isPaused
                && state.nowNs() - peer.heardAtNs() < state.config.electionTimeoutNs()
                && !state.isFenced(peer.id);
    }

    /** @param peer null for this node */
    boolean isPresent(@Nullable Progress peer) {
        return peer == null || state.nowNs() - peer.heardAtNs() <= MOST_UNANSWERED * state.config.heartbeatIntervalNs();
    }

    /** Commands wait until a successor has what it lacks. So that must be uncommitted, or in memory and no longer than a window. */
    boolean hasKeptUp(Progress peer) {
        long match = peer.matchIndex();
        return match >= state.commitIndex()
                || (match + 1 >= state.log.tail().firstIndex()
                        && state.log.bytesAfter(match) <= state.config.windowBytes());
    }

    /** Whether it came by the change that removed this leader. The others may still be making their links to it, and its election would wait. */
    private boolean isNewcomer(Progress peer) {
        return state.configurations.leaves(state.nodeId)
                && state.configurations.before().outgoing().stream().noneMatch(voter -> voter.id() == peer.id);
    }
}
