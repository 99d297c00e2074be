package io.balsa.internal.core;

import io.balsa.api.RoleName;
import io.balsa.config.RaftConfig;

/**
 * Whether this member could be part of a majority, which the readiness probe requires in addition to {@link Readiness}. A member applies
 * committed entries from memory, so its apply lag says nothing about its disk. The protocol does not read this. Loop thread.
 *
 * <p>It times one entry after another, from its arrival to its commit, and from there to its own acknowledgement. The first time shows how fast
 * the majority is, so equally slow members do not count as lagging. {@link Reachability} says whether the acknowledgements arrive.
 *
 * @hidden Internal, not part of the API.
 */
public final class Participation {
    /** An entry waits for the sync in progress, and then for its own. */
    private static final int SYNCS_PER_ENTRY = 2;

    /** An election allows for syncs of this many stall limits. */
    private static final int HUNG_STALL_LIMITS = 4;

    private static final long UNCOMMITTED = -1;

    private final RaftState state;
    private final Roles roles;
    private final DiskSpace space;

    /** Of the present leader; 0 for none. */
    private long leaderTerm;

    /** Whether it has stored a timed entry of that leader's term, or the whole log. */
    private boolean hasStored;

    private boolean isLagging;

    /** The entry that is being timed; 0 for none. */
    private long sampleIndex;

    private long sampleAtNs;
    private long commitNs;
    private long previousCommitNs;
    private boolean isSampleLate;

    Participation(RaftState state, Roles roles, DiskSpace space) {
        this.state = state;
        this.roles = roles;
        this.space = space;
    }

    /** Whether a sync has lasted too long, however slow the other disks are. */
    public static boolean isHung(SyncTime syncs, RaftConfig config) {
        return syncs.stalledNs() > HUNG_STALL_LIMITS * config.journalStallNs();
    }

    /** Once a turn, after the replies were sent. @param committedIndex the highest that this node has heard of */
    void onApplied(long committedIndex) {
        roles.follower.reachability.poll();
        long term = state.leaderId() == 0 ? 0 : state.term();
        if (term != leaderTerm) {
            leaderTerm = term;
            hasStored = false;
            isLagging = false;
            isSampleLate = false;
            sampleIndex = 0;
        }
        if (term == 0) {
            return;
        }
        long storedIndex =
                roles.present() == RoleName.LEADER ? state.log.durableIndex() : roles.follower.acknowledgedIndex();
        timeSample(storedIndex, committedIndex);
    }

    private void timeSample(long storedIndex, long committedIndex) {
        long newestIndex = Math.max(state.log.lastIndex(), committedIndex);
        // The log may have been truncated.
        sampleIndex = Math.min(sampleIndex, newestIndex);
        if (storedIndex >= sampleIndex) {
            boolean hasMore = storedIndex < newestIndex;
            if (sampleIndex != 0) {
                previousCommitNs = commitNs == UNCOMMITTED ? state.nowNs() - sampleAtNs : commitNs;
            }
            hasStored = hasStored || ((sampleIndex != 0 || !hasMore) && state.readiness.isOfCurrentTerm(storedIndex));
            isLagging = isSampleLate && hasMore;
            isSampleLate = false;
            sampleIndex = hasMore ? newestIndex : 0;
            sampleAtNs = state.nowNs();
            commitNs = UNCOMMITTED;
        }
        if (sampleIndex != 0 && committedIndex >= sampleIndex) {
            long waitedNs = state.nowNs() - sampleAtNs;
            commitNs = commitNs == UNCOMMITTED ? waitedNs : commitNs;
            isSampleLate =
                    waitedNs > state.config.journalStallNs() + SYNCS_PER_ENTRY * Math.max(commitNs, previousCommitNs);
            isLagging |= isSampleLate;
        }
    }

    Obstacle obstacle() {
        if (state.isStopping) {
            return Obstacle.STOPPING;
        }
        // The leader of a read-only cluster advises no batches. Such a cluster still serves reads and deletions.
        if (space.isFull() && (isLagging || space.advisedBatchLength() > 0)) {
            return Obstacle.DISK_FULL;
        }
        if (roles.follower.stream.isEntryTooLong()) {
            return Obstacle.ENTRY_TOO_LONG;
        }
        if (isLagging) {
            return Obstacle.LAGGING;
        }
        if (isHung(state.syncs, state.config)) {
            return Obstacle.DISK_HUNG;
        }
        if (state.quorum().isVoter(state.nodeId) && !state.own.mayVote()) {
            return Obstacle.NO_VOTE;
        }
        if (roles.follower.reachability.isUnheard()) {
            return Obstacle.UNHEARD;
        }
        if (roles.follower.stream.isStuck()) {
            return Obstacle.STREAM_STUCK;
        }
        // The replicas of a host do not probe each other while they sleep, or while the host is busy.
        if (state.hosts == null && roles.follower.reachability.isCutOffFromVoter()) {
            return Obstacle.CUT_OFF;
        }
        return hasStored && state.readiness.hasCaughtUpWithLeader() ? Obstacle.NONE : Obstacle.NOT_CAUGHT_UP;
    }
}
