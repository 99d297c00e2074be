package io.balsa.internal.snapshot;

import io.balsa.config.SnapshotConfig;
import io.balsa.internal.core.Raft;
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
 * none of these shows progress, if the member is not gaining, if the log exceeds its limit, or if the disk has no room for it. Loop thread.
 */
public final class LogHolds {
    /** A member that makes no progress for so long has what it needs, is gone, or cannot take it. */
    static final long IDLE_NS = 30_000_000_000L;

    private static final System.Logger LOG = new CarrierSafeLogger("io.balsa.snapshot.LogHolds");
    private static final long UNKNOWN = -1;

    private final List<Hold> holds = new ArrayList<>(0);
    private final Raft raft;
    private final Room room;
    private final SnapshotConfig config;
    private final long electionTimeoutNs;
    /** The log before this index was released early, even if its segment is still there. */
    private long releasedBefore;

    /** Null unless a hold delays a purge. The holds share it, so that one after another cannot add up to more than the limit. */
    private @Nullable LogGrowth growth;

    private long delaysSinceNs;
    private boolean hasGrown;
    private int holdingMember;
    private long heldEntries;

    private static final class Hold {
        private final int member;
        private final LagTrend trend;
        private boolean isReported;
        /** The member has, or is getting, everything up to here. */
        private long index;
        /** What it has acknowledged to this leader. */
        private long match = UNKNOWN;

        private long renewedAtNs;
        /** A commit index from after the member got its snapshot, and at most an election timeout old. */
        private long goal = Long.MAX_VALUE;

        private long goalAtNs;

        private Hold(int member, LagTrend trend) {
            this.member = member;
            this.trend = trend;
        }
    }

    public LogHolds(
            Raft raft, SnapshotStore store, BackgroundTasks tasks, SnapshotConfig config, long electionTimeoutNs) {
        this.raft = raft;
        this.config = config;
        this.room = new Room(store, tasks, config);
        this.electionTimeoutNs = electionTimeoutNs;
    }

    /**
     * A member makes progress, and needs the log after that index. Has no effect if that log is gone.
     *
     * @param isFetching whether it is still at work on a snapshot
     */
    void renew(int member, long index, boolean isFetching, long nowNs) {
        Hold hold = find(member);
        if (index < (hold == null ? holdableFrom() : raft.firstIndex()) - 1 || index > raft.lastIndex()) {
            return;
        }
        if (hold == null) {
            if (holds.isEmpty()) {
                room.forget();
            }
            hold = new Hold(member, new LagTrend(config.catchUpWindowNs(), nowNs));
            holds.add(hold);
        }
        hold.index = index;
        hold.renewedAtNs = nowNs;
        if (isFetching) {
            hold.trend.onFetching(index, nowNs);
        } else {
            hold.trend.onReached(index, raft.commitIndex(), nowNs);
        }
    }

    private long holdableFrom() {
        return Math.max(raft.firstIndex(), releasedBefore);
    }

    public void release(int member) {
        holds.remove(find(member));
    }

    /** The member for which the most log is kept; 0 if no hold delays a purge. */
    public int holdingMember() {
        return holdingMember;
    }

    /** Entries that could be purged without any hold. */
    public long heldEntries() {
        return heldEntries;
    }

    /** Once a turn: so many bytes of log were applied, up to that index. */
    public void onApplied(long index, long bytes) {
        hasGrown = bytes > 0;
        if (growth != null) {
            growth.onApplied(index, bytes);
        }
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
        hold.trend.onReached(match, raft.commitIndex(), nowNs);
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
        return (hold.match >= holdableFrom() - 1 ? hold.match : hold.index) + 1;
    }

    /**
     * Ends the holds that may not delay a purge any longer, and reports the others. Once a turn.
     *
     * @param purgeableBefore the index before which the log could be purged without any hold
     * @param onReleased gets each member whose hold has ended
     */
    public void limit(long nowNs, long purgeableBefore, long snapshotBytes, IntConsumer onReleased) {
        holdingMember = 0;
        heldEntries = 0;
        boolean lacksRoom = neededFrom() < purgeableBefore
                && (raft.diskSpace().isFull() || room.isRunningOut(nowNs, raft.commitIndex(), snapshotBytes));
        for (int i = holds.size() - 1; i >= 0; i--) {
            Hold hold = holds.get(i);
            if (neededFrom(hold) >= purgeableBefore) {
                continue;
            }
            String warning = reasonToRelease(hold, lacksRoom);
            if (warning == null) {
                report(hold, purgeableBefore, nowNs);
            } else {
                holds.remove(i);
                releasedBefore = purgeableBefore;
                onReleased.accept(hold.member);
                LOG.log(Level.WARNING, Warnings.nameOf(raft) + warning);
            }
        }
        if (lacksRoom) {
            room.forget();
        }
        if (holdingMember == 0) {
            growth = null;
        }
    }

    /** The text of a warning; null if the hold may stay. */
    private @Nullable String reasonToRelease(Hold hold, boolean lacksRoom) {
        if (lacksRoom) {
            return " has no room for " + describe(hold) + ", so that node may need another snapshot. If this repeats,"
                    + " free disk space, raise balsa.snapshots.transfer-rate, or write less";
        }
        if (growth != null && neededFrom(hold) < growth.withinLimitFrom()) {
            return " releases " + describe(hold) + ", because it exceeds balsa.snapshots.max-catch-up-log."
                    + " That node may need another snapshot. If this repeats, raise that limit or"
                    + " balsa.snapshots.transfer-rate, or write less";
        }
        // While nothing commits, the member gains whatever the last window showed, and the majority may be waiting for
        // it.
        if (hasGrown && hold.trend.isLosing()) {
            return " releases " + describe(hold) + ", because that node is not gaining on the others."
                    + " It may need another snapshot. If this repeats, check its disk, processor and network,"
                    + " or write less";
        }
        return null;
    }

    private String describe(Hold hold) {
        return "the log from index " + neededFrom(hold) + " that node " + hold.member + " needs to catch up";
    }

    private void report(Hold hold, long purgeableBefore, long nowNs) {
        long entries = purgeableBefore - Math.max(raft.firstIndex(), neededFrom(hold));
        if (entries <= 0) {
            return;
        }
        if (growth == null) {
            growth = new LogGrowth(config.maxCatchUpLogBytes());
            delaysSinceNs = nowNs;
        }
        if (entries > heldEntries) {
            heldEntries = entries;
            holdingMember = hold.member;
        }
        if (!hold.isReported && nowNs - delaysSinceNs >= config.catchUpWindowNs()) {
            hold.isReported = true;
            LOG.log(
                    Level.WARNING,
                    Warnings.nameOf(raft) + " keeps its log for node " + hold.member + ", which is catching up: "
                            + entries
                            + " entries more than usual so far. balsa.snapshots.max-catch-up-log limits the growth to "
                            + config.maxCatchUpLogBytes() + " bytes");
        }
    }
}
