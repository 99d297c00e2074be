package io.balsa.internal.snapshot;

import io.balsa.config.SnapshotConfig;
import io.balsa.core.Raft;
import io.balsa.internal.eventloop.BackgroundTasks;
import io.balsa.spi.CarrierSafeLogger;
import io.balsa.spi.SnapshotStore;
import java.lang.System.Logger.Level;
import java.util.ArrayList;
import java.util.List;
import java.util.function.IntConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Keeps the log that members need after a snapshot, from the start of its transfer until they have caught up. Otherwise a member that is slower
 * than compaction would need one snapshot after another.
 *
 * <p>A hold is renewed by the member's requests for bytes, by its {@link HoldRequests}, and on a leader by its acknowledgements. It ends early if
 * none of these shows progress, or if the disk has no room for it. Loop thread.
 */
public final class LogHolds {
    /** A member that makes no progress for so long has what it needs, is gone, or cannot take it. */
    static final long IDLE_NS = 30_000_000_000L;

    private static final System.Logger LOG = new CarrierSafeLogger("io.balsa.snapshot.LogHolds");
    private static final long UNKNOWN = -1;

    private final List<Hold> holds = new ArrayList<>(0);
    private final Raft raft;
    private final Room room;
    private final long electionTimeoutNs;
    /** The log before this index was released for lack of room, even if its segment is still there. */
    private long releasedBefore;

    private static final class Hold {
        private final int member;
        /** The member has, or is getting, everything up to here. */
        private long index;
        /** What it has acknowledged to this leader. */
        private long match = UNKNOWN;

        private long renewedAtNs;
        /** A commit index from after the member got its snapshot, and at most an election timeout old. */
        private long goal = Long.MAX_VALUE;

        private long goalAtNs;

        private Hold(int member) {
            this.member = member;
        }
    }

    public LogHolds(
            Raft raft, SnapshotStore store, BackgroundTasks tasks, SnapshotConfig config, long electionTimeoutNs) {
        this.raft = raft;
        this.room = new Room(store, tasks, config);
        this.electionTimeoutNs = electionTimeoutNs;
    }

    /** A member makes progress, and needs the log after that index. Has no effect if that log is gone. */
    public void renew(int member, long index, long nowNs) {
        if (index < Math.max(raft.firstIndex(), releasedBefore) - 1 || index > raft.lastIndex()) {
            return;
        }
        Hold hold = find(member);
        if (hold == null) {
            if (holds.isEmpty()) {
                room.forget();
            }
            hold = new Hold(member);
            holds.add(hold);
        }
        hold.index = index;
        hold.renewedAtNs = nowNs;
    }

    public void release(int member) {
        holds.remove(find(member));
    }

    public boolean isEmpty() {
        return holds.isEmpty();
    }

    /** Whether the member has begun a snapshot, and has not caught up since. */
    boolean has(int member) {
        return find(member) != null;
    }

    private @Nullable Hold find(int member) {
        for (int i = 0; i < holds.size(); i++) {
            if (holds.get(i).member == member) {
                return holds.get(i);
            }
        }
        return null;
    }

    /** Follows the members' progress. Once a turn. */
    public void poll(long nowNs, long newestSnapshotIndex) {
        for (int i = holds.size() - 1; i >= 0; i--) {
            Hold hold = holds.get(i);
            follow(hold, nowNs);
            if (hold.match >= Math.max(hold.goal, newestSnapshotIndex) || nowNs - hold.renewedAtNs >= IDLE_NS) {
                holds.remove(i);
            }
        }
    }

    private void follow(Hold hold, long nowNs) {
        long lag = raft.leaderId() == raft.envelope().nodeId() ? raft.lagOf(hold.member) : UNKNOWN;
        long match = lag < 0 ? UNKNOWN : raft.lastIndex() - lag;
        if (match > hold.match) {
            hold.renewedAtNs = nowNs;
        }
        hold.match = match;
        if (match < hold.index) {
            return;
        }
        hold.index = match;
        if (hold.goal == Long.MAX_VALUE || nowNs - hold.goalAtNs >= electionTimeoutNs) {
            hold.goal = raft.commitIndex();
            hold.goalAtNs = nowNs;
        }
    }

    /** The lowest index to keep; {@link Long#MAX_VALUE} for none. */
    public long neededFrom() {
        long needed = Long.MAX_VALUE;
        for (int i = 0; i < holds.size(); i++) {
            needed = Math.min(needed, neededFrom(holds.get(i)));
        }
        return needed;
    }

    /** A member that is sent the log while it fetches a snapshot may go on from either. */
    private long neededFrom(Hold hold) {
        return (hold.match >= raft.firstIndex() - 1 ? hold.match : hold.index) + 1;
    }

    /**
     * Ends the holds that keep a full disk, or one that is running full, from being freed. Once a turn.
     *
     * @param purgeableBefore the index before which the log could be purged without any hold
     * @param onReleased gets each member whose hold has ended
     */
    public void makeRoom(long nowNs, long purgeableBefore, long snapshotBytes, IntConsumer onReleased) {
        if (neededFrom() >= purgeableBefore
                || !(raft.diskSpace().isFull() || room.isRunningOut(nowNs, raft.commitIndex(), snapshotBytes))) {
            return;
        }
        releasedBefore = purgeableBefore;
        room.forget();
        for (int i = holds.size() - 1; i >= 0; i--) {
            Hold hold = holds.get(i);
            if (neededFrom(hold) < purgeableBefore) {
                holds.remove(i);
                onReleased.accept(hold.member);
                warnOfRelease(hold);
            }
        }
    }

    private void warnOfRelease(Hold hold) {
        LOG.log(
                Level.WARNING,
                Warnings.nameOf(raft) + " has no room for the log from index " + neededFrom(hold) + " that node "
                        + hold.member + " needs to catch up, so that node may need another snapshot. If this repeats,"
                        + " free disk space, raise balsa.snapshots.transfer-rate, or write less");
    }
}
