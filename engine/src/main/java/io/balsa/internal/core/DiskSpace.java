package io.balsa.internal.core;

import io.balsa.api.RoleName;
import io.balsa.spi.EntryFrame;
import org.agrona.DirectBuffer;
import org.jspecify.annotations.Nullable;

/**
 * What a node knows about full disks in its cluster. Called as {@link Raft} is.
 *
 * @hidden Internal, not part of the API.
 */
public final class DiskSpace {
    private final RaftState state;
    private final Roles roles;

    DiskSpace(RaftState state, Roles roles) {
        this.state = state;
        this.roles = roles;
    }

    /** Whether this node's own disk is full. */
    public boolean isFull() {
        return state.log.isDiskFull();
    }

    /** The same of any member. Only a leader knows it of the others. */
    public boolean isFull(int member) {
        Progress peer = peer(member);
        return member == state.nodeId ? isFull() : peer != null && peer.isDiskFull();
    }

    /** Whether this node leads, and sends that member neither entries nor snapshots because its disk is full. */
    public boolean isPaused(int member) {
        Progress peer = peer(member);
        return peer != null && peer.isPaused;
    }

    /** Whether this node leads, and no majority has room (Rule 47). */
    public boolean isReadOnly() {
        return isLeader() && roles.leader.space().isReadOnly();
    }

    /** Leader: whether the reserves can hold an entry with a payload of that length. */
    public boolean fits(int payloadLength) {
        return roles.leader.space().fits(EntryFrame.frameLength(payloadLength));
    }

    /** Whether this node leads, and the reserves cannot hold even a short entry. */
    public boolean isUsedUp() {
        return isLeader() && roles.leader.space().isUsedUp();
    }

    /**
     * Appends an entry that moves or deletes a cursor, after {@link Raft#append} found no room for it. Such entries release the log, so a
     * few may use the share of the reserves that is closed to commands. Returns as {@link Raft#append} does.
     */
    public long appendCursorChange(boolean isDeletion, DirectBuffer payload, int offset, int length) {
        return isLeader() ? roles.leader.appendCursorChange(isDeletion, payload, offset, length) : Raft.NOT_LEADER;
    }

    /**
     * The longest batch that senders should make; 0 for none. While the cluster is read-only each command is accepted or refused by itself,
     * so the leader asks for single commands, although it still takes batches that are on their way.
     */
    public int advisedBatchLength() {
        return isLeader() ? roles.leader.advisedBatchLength() : roles.follower.maxBatchLength();
    }

    private @Nullable Progress peer(int member) {
        return isLeader() ? roles.leader.progress().find(member) : null;
    }

    private boolean isLeader() {
        return roles.present() == RoleName.LEADER;
    }
}
