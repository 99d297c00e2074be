package io.balsa.core;

import io.balsa.internal.membership.Quorum;
import io.balsa.spi.Journal;

/**
 * What a leader does about full disks (Rules 46 and 47). While a majority has room, members with a full disk get no entries, so that they keep
 * their reserve, and a leader with a full disk hands over. Otherwise the cluster is read-only: every member gets entries again, and the leader
 * appends only what the reserves of a majority can hold. Safety does not depend on any of this.
 */
final class SpaceQuorum {
    /** A short entry that is written alone takes about twice its length on the disk. */
    private static final int OVERHEAD_FACTOR = 2;

    /** Election timeouts between two attempts to hand over, because commands wait during each. */
    private static final int HANDOVER_PAUSE_TIMEOUTS = 4;

    private final RaftState state;
    private final ProgressTracker progress;
    private final Quorum.Score spare = this::spareOf;
    private boolean isAnyFull;
    private boolean isReadOnly;
    private long handOverAtNs;

    SpaceQuorum(RaftState state, ProgressTracker progress) {
        this.state = state;
        this.progress = progress;
    }

    void beginLeadership() {
        handOverAtNs = state.nowNs();
        update();
    }

    /** Once a turn, after the replies were read. */
    void onTick(Transfer transfer) {
        update();
        if (isAnyFull && !isReadOnly && state.log.isDiskFull() && state.nowNs() - handOverAtNs >= 0) {
            boolean hasBegun = transfer.begin(Transfer.ANYBODY) == null;
            handOverAtNs = state.nowNs() + (hasBegun ? HANDOVER_PAUSE_TIMEOUTS * state.config.electionTimeoutNs() : 0);
        }
    }

    private void update() {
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
        isReadOnly = isVoterFull && state.quorum().reached(spare) != Journal.UNLIMITED;
        for (Progress peer : progress.all()) {
            peer.isPaused = peer.isDiskFull() && !isReadOnly;
        }
    }

    boolean isAnyFull() {
        return isAnyFull;
    }

    /** Whether a voter's disk is full, and the others that answer are no majority. */
    boolean isReadOnly() {
        return isReadOnly;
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
