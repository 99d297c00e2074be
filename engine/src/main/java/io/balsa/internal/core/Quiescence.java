package io.balsa.internal.core;

import io.balsa.api.PeerState;
import io.balsa.api.RoleName;
import io.balsa.internal.membership.Quorum;

/**
 * What the core knows about whether its group may stop heartbeats, and how heartbeats between hosts stand in for them (Rules 39 and 64). These move
 * only timers: they commit nothing, confirm no read and renew no lease. Called between turns of {@link Raft}.
 *
 * @hidden Internal, not part of the API.
 */
public final class Quiescence {
    /** Election timeouts after which a replica that does not answer, on a host that does, no longer keeps its group awake. */
    private static final int SILENT_TIMEOUTS = 4;

    private final RaftState state;
    private final Roles roles;
    private final Hosts hosts;
    private final Quorum.Score upScore;

    /** The liveness of the hosts on which the members run. A member's id is that of its host. */
    public interface Hosts {
        /** Whether the host was heard within an election timeout. True for this one. */
        boolean isUp(int id);

        /** When it was heard last. */
        long heardAtNs(int id);

        /** Until when load on the two hosts or their link explains the silence of a member that spoke at {@code sinceNs}; at least that. */
        long excusedUntilNs(int id, long sinceNs);

        /** Whether this host is so busy that its leaders save heartbeats, and that host knows it. */
        boolean coversHeartbeatsTo(int id);
    }

    Quiescence(RaftState state, Roles roles, Hosts hosts) {
        this.state = state;
        this.roles = roles;
        this.hosts = hosts;
        this.upScore = id -> hosts.isUp(id) ? 1 : 0;
    }

    /** Whether the hosts that are up could elect a leader. */
    public boolean isQuorumUp() {
        return state.quorum().reached(upScore) >= 1;
    }

    /** Whether this node leads, and has nothing to send to any member that answers. */
    public boolean isLeaderSettled() {
        if (roles.present() != RoleName.LEADER
                || roles.leader.transfer().isUnderWay()
                || roles.leader.reconfiguration().isUnderWay()
                || roles.leader.succession.isDue()
                // Only heartbeats tell the leader that a disk has room again.
                || roles.leader.space().isAnyFull()
                || !isLogSettledAt(state.log.lastIndex())) {
            return false;
        }
        for (Progress peer : roles.leader.progress().all()) {
            boolean answers = hosts.isUp(peer.id)
                    && state.nowNs() - peer.heardAtNs() < SILENT_TIMEOUTS * state.config.electionTimeoutNs();
            // Only a reply tells the leader that a member may lead again.
            if (answers && (!hasEverything(peer) || peer.isRecovering(state.config))) {
                return false;
            }
        }
        return isQuorumUp();
    }

    /** Whether this node leads, has written and sent all that it may, and waits for the acknowledgements. */
    public boolean isLeaderAwaitingCommit() {
        long last = state.log.lastIndex();
        if (roles.present() != RoleName.LEADER
                || state.commitIndex() == last
                || roles.leader.transfer().isUnderWay()
                || roles.leader.reconfiguration().isUnderWay()) {
            return false;
        }
        for (Progress peer : roles.leader.progress().all()) {
            if (peer.nextIndex() <= last && peer.mayAppend() && hosts.isUp(peer.id)) {
                return false;
            }
        }
        return state.log.writtenIndex() == last;
    }

    /** Whether this node leads, and enough members have acknowledged an entry that is not committed yet. */
    public boolean isCommitDue() {
        return roles.present() == RoleName.LEADER && roles.leader.acknowledgedIndex() > state.commitIndex();
    }

    /** Leader: whether a member has everything, or there is no such member. */
    public boolean isLeaderSettledFor(int member) {
        Progress peer = roles.leader.progress().find(member);
        return peer == null || hasEverything(peer);
    }

    private boolean hasEverything(Progress peer) {
        return peer.state() == PeerState.REPLICATE
                && peer.matchIndex() == state.log.lastIndex()
                && peer.sentCommit() == state.commitIndex();
    }

    /** Leader: when the next heartbeat to a host that is up is due, or {@code latestNs} if that is earlier. */
    public long nextHeartbeatNs(long latestNs) {
        long nextNs = latestNs;
        for (Progress peer : roles.leader.progress().all()) {
            long dueNs = peer.heartbeatDueNs(state.config);
            if (hosts.isUp(peer.id) && dueNs - nextNs < 0) {
                nextNs = dueNs;
            }
        }
        return nextNs;
    }

    /** Leader: until the next penalty of a member runs out, which may make a handover due; {@link Long#MAX_VALUE} if there is none. */
    public long nextPenaltyEndNs() {
        long nextNs = Long.MAX_VALUE;
        for (Progress peer : roles.leader.progress().all()) {
            long leftNs = peer.penaltyNs(state.nowNs());
            nextNs = leftNs > 0 ? Math.min(nextNs, leftNs) : nextNs;
        }
        return nextNs;
    }

    /** A settled leader stops its heartbeats. It would otherwise read and send entries for a silent member in every turn. */
    public void pauseSilentMembers() {
        for (Progress peer : roles.leader.progress().all()) {
            if (!hasEverything(peer)) {
                peer.awaitAnswer();
            }
        }
    }

    /** Whether this node follows that leader in that term, and its log ends at that index, committed. */
    public boolean isFollowerSettled(int leader, long term, long index) {
        return roles.present() == RoleName.FOLLOWER
                && state.leaderId() == leader
                && state.term() == term
                && isLogSettledAt(index);
    }

    /** Whether this node follows that leader in that term, and an append after that index can only add to its log. */
    public boolean isContinuedBy(int leader, long term, long prevIndex) {
        return roles.present() == RoleName.FOLLOWER
                && state.leaderId() == leader
                && state.term() == term
                && state.log.lastIndex() == prevIndex
                && state.commitIndex() > 0;
    }

    private boolean isLogSettledAt(long index) {
        return state.log.lastIndex() == index && state.commitIndex() == index && state.log.durableIndex() >= index;
    }

    /** Whether no campaign may begin. One that has begun goes on, and votes are given as usual. */
    public void holdCampaigns(boolean holds) {
        state.timer.hold(holds);
    }

    /** Whether this node waits to campaign because its leader's port is closed (Rule 87). */
    public boolean awaitsEarlyCampaign() {
        return state.timer.hasEarlyDeadline();
    }

    /** Whether this node is new, and may not vote until a majority has answered it. */
    public boolean awaitsAcceptance() {
        return state.own.isAsking();
    }

    /** Whether only a message can give this node a part in the group: it is no voter yet, or the others refuse its data. */
    public boolean isPassive() {
        return !state.own.isAsking() && !state.bootstrap.isWaiting() && !state.mayCampaign();
    }

    /**
     * Leader: a member that has everything counts as heard when its host was.
     *
     * @param skipsHeartbeats whether the next heartbeats are due an interval after {@code nowNs}, and not at once
     */
    public void resumeLeader(long nowNs, boolean skipsHeartbeats) {
        for (Progress peer : roles.leader.progress().all()) {
            if (hasEverything(peer) && hosts.heardAtNs(peer.id) - peer.heardAtNs() > 0) {
                peer.onHeard(hosts.heardAtNs(peer.id), 0);
            }
            if (skipsHeartbeats) {
                peer.skipHeartbeat(nowNs);
            } else {
                peer.requireHeartbeat(nowNs, state.config);
            }
        }
    }

    /** Follower: whether its leader counts as heard within that time. */
    public boolean hasHeardLeaderWithin(long nowNs, long ns) {
        return state.timer.hasContactWithin(nowNs, ns);
    }

    /** Follower: the leader counts as heard when its host was. */
    public void resumeFollower() {
        long heardAtNs = hosts.heardAtNs(state.leaderId());
        if (!state.timer.hasContactWithin(heardAtNs, 1)) {
            state.timer.onContact(heardAtNs);
            state.resetElectionTimerFrom(heardAtNs);
        }
    }

    /**
     * Leader: a member counts as heard for as long as load explains its silence (Rule 64).
     *
     * @param savesHeartbeats whether a busy host may leave most of them out
     */
    public void excuseMembers(boolean savesHeartbeats) {
        for (Progress peer : roles.leader.progress().all()) {
            peer.onHostHeard(hosts.excusedUntilNs(peer.id, peer.answeredAtNs()));
            peer.isCoveredByHost =
                    savesHeartbeats && peer.state() == PeerState.REPLICATE && hosts.coversHeartbeatsTo(peer.id);
        }
    }

    /** Follower: the leader counts as heard for as long as load explains its silence (Rule 64). */
    public void excuseLeader() {
        long untilNs = hosts.excusedUntilNs(state.leaderId(), state.timer.leaderSpokeNs());
        if (state.timer.onHostContact(untilNs)) {
            state.resetElectionTimerFrom(untilNs);
        }
    }
}
