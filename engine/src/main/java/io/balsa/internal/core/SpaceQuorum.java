package io.balsa.internal.core;

import io.balsa.api.PeerState;
import io.balsa.internal.membership.Quorum;
import io.balsa.spi.Journal;

/**
 * What a leader does about full disks (Rules 46 and 47). While a majority has room, members with a full disk get no entries, so that they keep
 * their reserve, and a leader with a full disk hands over. Otherwise the cluster is read-only: members get the entries that they
 * can store, and the leader appends only what the reserves of a majority can hold. Safety does not depend on any of this.
 */
final class SpaceQuorum {
    /** A short entry that is written alone takes about twice its length on the disk. */
    private static final int OVERHEAD_FACTOR = 2;

    /** The reserves count as used up when a frame of this length does not fit. */
    private static final int SHORT_FRAME_LENGTH = 1024;

    /** Of the share of the reserves that is closed to commands: for deleting cursors, and the first half for moving them too. */
    private static final int CURSOR_BYTES = 32 * 1024;

    /** Of that share: the longest backlog beyond its spare bytes that a member is sent, if no majority can commit without it. */
    private static final int OVERDRAFT_BYTES = 256 * 1024;

    private final RaftState state;
    private final ProgressTracker progress;
    private final Quorum.Score spare = this::spareOf;
    private boolean isAnyFull;
    private boolean isReadOnly;
    private long cursorBytes;

    SpaceQuorum(RaftState state, ProgressTracker progress) {
        this.state = state;
        this.progress = progress;
    }

    /** Once a turn, after the replies were read. */
    void onTick() {
        update();
        if (cursorBytes > 0 && fits(CURSOR_BYTES)) {
            cursorBytes = 0;
        }
    }

    /** Whether the leader's disk is full, while a majority has room. */
    boolean isFullInMinority() {
        return isAnyFull && !isReadOnly && state.log.isDiskFull();
    }

    /** At the start of a leadership, and once a turn. */
    void update() {
        boolean isVoterFull = state.log.isDiskFull();
        boolean isFull = isVoterFull;
        for (Progress peer : progress.all()) {
            if (peer.isDiskFull()) {
                isFull = true;
                isVoterFull |= state.quorum().isVoter(peer.id);
            }
        }
        if (!isFull && !isAnyFull) {
            return;
        }
        isAnyFull = isFull;
        long quorumSpare = state.quorum().reached(spare);
        isReadOnly = isVoterFull && quorumSpare != Journal.UNLIMITED;
        long overdraft = quorumSpare == 0 ? OVERDRAFT_BYTES : 0;
        for (Progress peer : progress.all()) {
            peer.isPaused = peer.isDiskFull() && (!isReadOnly || backlogOf(peer) - overdraft > peer.spareBytes);
        }
    }

    /** Counts only entries that are in memory. It may be too low, but never keeps entries from a member that could store them. */
    private long backlogOf(Progress peer) {
        return state.log.bytesAfter(peer.state() == PeerState.REPLICATE ? peer.matchIndex() : peer.prevIndex());
    }

    boolean isAnyFull() {
        return isAnyFull;
    }

    /** Whether a voter's disk is full, and the others that answer are no majority. */
    boolean isReadOnly() {
        return isReadOnly;
    }

    boolean isUsedUp() {
        return !fits(SHORT_FRAME_LENGTH);
    }

    /** Whether the closed share still has room for a change of a cursor. */
    boolean fitsCursor(boolean isDeletion, int frameLength) {
        return cursorBytes + (long) OVERHEAD_FACTOR * frameLength <= (isDeletion ? CURSOR_BYTES : CURSOR_BYTES / 2);
    }

    void onCursorAppended(int frameLength) {
        cursorBytes += (long) OVERHEAD_FACTOR * frameLength;
    }

    /** Whether this node and a majority can store a frame of that length, after all that they still have to store. */
    boolean fits(int frameLength) {
        long needed = (long) OVERHEAD_FACTOR * frameLength;
        return spareOf(state.nodeId) >= needed && (!isReadOnly || state.quorum().reached(spare) >= needed);
    }

    private long spareOf(int id) {
        if (id == state.nodeId) {
            return after(state.log.writtenIndex(), state.log.spareBytes());
        }
        Progress peer = progress.find(id);
        boolean counts = peer != null
                && state.lives.counts(id)
                && state.nowNs() - peer.heardAtNs() <= state.config.electionTimeoutNs();
        return peer != null && counts ? after(peer.matchIndex(), peer.spareBytes) : 0;
    }

    /** What is left of {@code spareBytes} once the entries after {@code index} are stored. */
    private long after(long index, long spareBytes) {
        return spareBytes == Journal.UNLIMITED
                ? spareBytes
                : Math.max(0, spareBytes - OVERHEAD_FACTOR * state.log.bytesAfter(index));
    }
}
