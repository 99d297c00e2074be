package io.balsa.internal.core;

import io.balsa.api.PeerState;
import io.balsa.api.RoleName;

/** How far a leader's entries got, and how fast; -1 on any other node, unless noted. Called as {@link Raft} is. */
public final class Replication {
    @FunctionalInterface
    public interface LagHandler {
        /** @param entries that are committed, and that the member has not acknowledged */
        void onLagging(int member, long entries, AppendLimit limit);
    }

    private final RaftState state;
    private final Roles roles;

    Replication(RaftState state, Roles roles) {
        this.state = state;
        this.roles = roles;
    }

    /** Last index that left for any other member. */
    public long sentIndex() {
        return isLeader() ? roles.leader.sentIndex() : -1;
    }

    /** Last index that a majority has as soon as it is durable here. */
    public long acknowledgedIndex() {
        return isLeader() ? roles.leader.acknowledgedIndex() : -1;
    }

    /** Nanoseconds that a member takes to acknowledge an append, its disk included; -1 also when not known. */
    public long roundTripNs(int member) {
        return isLeader() ? roles.leader.roundTripNs(member) : -1;
    }

    /** The shortest of these in this leadership, which has met the least queue; {@link Long#MAX_VALUE} when not known. */
    public long shortestRoundTripNs(int member) {
        return isLeader() ? roles.leader.shortestRoundTripNs(member) : Long.MAX_VALUE;
    }

    /** Nanoseconds that the syncs of a member take. Any node knows its own; 0 when not known. */
    public long syncNs(int member) {
        Progress peer = isLeader() ? roles.leader.progress().find(member) : null;
        return member == state.nodeId ? state.syncs.observedNs() : peer == null ? 0 : peer.syncNs;
    }

    /** Bytes of a leader's entries that are not committed yet. */
    public long uncommittedBytes() {
        return state.log.bytesAfter(state.commitIndex());
    }

    /**
     * Once a turn, on any node (Rule 89).
     *
     * @param commandNs how long each waiting command takes here, with the other work of the loop
     * @param ownCommandNs without that work
     * @param totalNs what all commands have taken since the start
     * @param overloadedNs for how long commands have kept finding a long queue
     */
    public void onLoad(long commandNs, long ownCommandNs, long totalNs, long overloadedNs) {
        roles.leader.pace.onLoad(commandNs, ownCommandNs, totalNs, overloadedNs);
    }

    /**
     * Leader: how long the followers of the fastest majority need for what this node has applied; negative if they have presumably had time to spare,
     * and far below 0 unless a majority is ready. Their average cost says nothing about later commands, which may be of other senders.
     */
    public long majorityLagNs() {
        return roles.leader.pace.majorityLagNs();
    }

    /** Leader: the index that enough followers for a majority have reported as applied. */
    public long majorityAppliedIndex() {
        return roles.leader.pace.majorityAppliedIndex();
    }

    /** Leader: what a command costs the slowest of itself and the fastest majority. */
    public long majorityCostNs() {
        return roles.leader.pace.majorityCostNs();
    }

    /** Leader: the time for each command with which the members that are catching up gain, if it takes the cluster so long; 0 if none would. */
    public long catchUpPaceNs(long commandNs) {
        return roles.leader.pace.catchUpPaceNs(commandNs, roles.leader.reconfiguration());
    }

    /**
     * An estimate of the bytes of log that a snapshot up to {@code index} would spare a member, from the entries that were read for it last.
     * 0 unless it agrees with this log and is sent entries that have left memory.
     */
    public long bytesSparedBySnapshot(int member, long index) {
        Progress peer = isLeader() ? roles.leader.progress().find(member) : null;
        return peer == null || peer.state() != PeerState.REPLICATE
                ? 0
                : peer.cold().estimateBytes(Math.max(0, index + 1 - peer.nextIndex()));
    }

    /** Reports the members that answer and take entries, but have not even been sent all that is committed. */
    public void findLagging(LagHandler handler) {
        if (!isLeader()) {
            return;
        }
        long committed = state.commitIndex();
        for (Progress peer : roles.leader.progress().all()) {
            if (isLagging(peer)) {
                handler.onLagging(peer.id, committed - peer.matchIndex(), peer.limit(state.config.maxAppendBytes()));
            }
        }
    }

    /** Whether {@link #findLagging} would report any. */
    public boolean isAnyLagging() {
        if (isLeader()) {
            for (Progress peer : roles.leader.progress().all()) {
                if (isLagging(peer)) {
                    return true;
                }
            }
        }
        return false;
    }

    private boolean isLagging(Progress peer) {
        return peer.nextIndex() <= state.commitIndex()
                && peer.state() == PeerState.REPLICATE
                && !peer.isPaused
                && peer.tooLongIndex != peer.nextIndex()
                && state.nowNs() - peer.answeredAtNs() < 2 * state.config.electionTimeoutNs();
    }

    private boolean isLeader() {
        return roles.present() == RoleName.LEADER;
    }
}
