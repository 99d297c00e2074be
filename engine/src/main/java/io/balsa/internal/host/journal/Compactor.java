package io.balsa.internal.host.journal;

import io.balsa.spi.Journal;
import java.util.ArrayList;
import java.util.List;
import org.agrona.collections.IntArrayQueue;
import org.jspecify.annotations.Nullable;

/**
 * Purges the underlying log, in steps that each visit a bounded number of groups. A survey finds the oldest block that is still needed,
 * and asks groups with long, old logs for snapshots. If the remaining log exceeds its limit, everything needed in its older half is copied
 * forward, and a second survey follows. On a full disk a {@link ReclaimPlan} decides what is copied.
 *
 * <p>The groups' events have files of their own, and count as log here. The oldest block that a group needs never decreases, so a survey may be spread over many rounds.
 */
final class Compactor {
    private static final int GROUPS_PER_STEP = 256;
    /** Surveys while {@code retainedBytes} are written. */
    private static final int SURVEYS = 8;
    /** The log may be this many times as long as its live data, which bounds how often a byte is copied. */
    private static final int SPACE_FACTOR = 3;
    /** Scans grow by this factor while compaction falls behind the writers. */
    private static final int CATCH_UP_FACTOR = 8;
    /** Compaction is paced until the log exceeds its limit by this fraction. */
    private static final int URGENT_DIVISOR = 4;

    /** On a full disk: the groups that one survey asks for snapshots, and how much shorter than usual their logs may be. */
    private static final int FULL_SNAPSHOTS = 16;

    private static final int FULL_SNAPSHOT_DIVISOR = 8;
    /** A full disk lowers {@code retainedBytes} to this fraction at most. */
    private static final int LEAST_RETAINED_DIVISOR = 16;
    /** The fraction of {@code retainedBytes} that copying on a full disk must free. */
    private static final int LEAST_RECLAIM_DIVISOR = 512;

    private enum Phase {
        IDLE,
        SURVEY,
        AWAIT_DURABLE,
        MOVE,
        AWAIT_COPIES
    }

    private final Journal underlying;
    private final BlockWriter writer;
    private final LogSize size;
    private final Tombstones tombstones;
    private final SharedJournal.Settings settings;
    /** Deleted groups are removed by the next survey, or once they are the majority. */
    private final List<GroupJournal> groups = new ArrayList<>();

    private final IntArrayQueue snapshotsWanted = new IntArrayQueue();
    private Phase phase = Phase.IDLE;
    private int cursor;
    private int deletedGroups;
    private boolean hasMoved;
    /** Groups that need a block before this one are asked for a snapshot by a survey, or copied by a move. */
    private long oldBefore;

    private long neededBlock;
    private long awaitedBlock;
    private long purgedBefore;
    private int copies;
    private long liveBytes;
    private long eventBytes;
    /** Bytes that became garbage, and so are a reason for a survey even if nothing is written. */
    private long freedBytes;

    private long surveyedAtBytes;
    /** Blocks before this one are to be purged whatever the size of the log, because some of them are damaged. */
    private long damagedBefore;

    private boolean isSurveyDue;
    /** As configured, or less once the disk has turned out to be too small for that. */
    private long retainedBytes;
    /** Null unless the disk was full when the last survey began. */
    private @Nullable ReclaimPlan plan;
    /** Copied on a full disk since a segment was last freed. */
    private long spentBytes;

    private int snapshotCursor;

    Compactor(
            Journal underlying,
            BlockWriter writer,
            LogSize size,
            Tombstones tombstones,
            SharedJournal.Settings settings) {
        this.underlying = underlying;
        this.writer = writer;
        this.size = size;
        this.tombstones = tombstones;
        this.settings = settings;
        this.retainedBytes = settings.retainedBytes();
        this.purgedBefore = underlying.recovered().firstIndex();
    }

    void add(GroupJournal group) {
        groups.add(group);
    }

    void onDeleted() {
        deletedGroups++;
    }

    void addLiveBytes(long change) {
        liveBytes += change;
        freedBytes += Math.max(0, -change);
    }

    void addEventBytes(long change) {
        eventBytes += change;
        size.addEvents(Math.max(0, change));
    }

    /** Copies all that is needed up to that block forward, and purges the log. The copies find the holes of the groups. */
    void evacuate(long block) {
        damagedBefore = block + 1;
        isSurveyDue = true;
    }

    /** A group may have stopped needing a damaged block. */
    void onReleased() {
        isSurveyDue |= isEvacuating();
    }

    /** Little is written to a full disk, so surveys follow the probes. One more follows when there is room again. */
    void onProbe() {
        isSurveyDue |= plan != null || writer.isDiskFull();
    }

    private boolean isEvacuating() {
        return purgedBefore < damagedBefore;
    }

    void onCopyEnded() {
        copies--;
    }

    /** The size of the next scan. */
    int scanBytes() {
        boolean isBehind = copies > 0 && size.bytesFrom(purgedBefore) / 2 > limitBytes();
        return isBehind ? CATCH_UP_FACTOR * settings.readBytes() : settings.readBytes();
    }

    /** Whether copying must not give way to the syncs: the log has outgrown its limit, is damaged, or fills the disk. */
    boolean isUrgent() {
        return copies > 0
                && (plan != null
                        || isEvacuating()
                        || size.bytesFrom(purgedBefore) - limitBytes() > limitBytes() / URGENT_DIVISOR);
    }

    int reportSnapshotsWanted(SharedJournal.Events events) {
        int count = snapshotsWanted.size();
        while (!snapshotsWanted.isEmpty()) {
            int groupId = snapshotsWanted.pollInt();
            if (!tombstones.contains(groupId)) {
                events.onSnapshotWanted(groupId);
            }
        }
        return count;
    }

    /** Does one bounded step, and returns 0 if there was nothing to do. */
    int step() {
        switch (phase) {
            case IDLE -> {
                if (2 * deletedGroups > groups.size()) {
                    groups.removeIf(GroupJournal::isDeleted);
                    deletedGroups = 0;
                }
                if (!isSurveyDue && size.totalWithEvents() - surveyedAtBytes + freedBytes < retainedBytes / SURVEYS) {
                    return 0;
                }
                isSurveyDue = false;
                beginSurvey(false);
            }
            case SURVEY -> survey();
            case AWAIT_DURABLE -> {
                if (writer.durableBlock() < awaitedBlock) {
                    return 0;
                }
                purge();
            }
            case MOVE -> move();
            case AWAIT_COPIES -> {
                if (copies > 0) {
                    return 0;
                }
                beginSurvey(true);
            }
        }
        return 1;
    }

    private void beginSurvey(boolean isAfterMove) {
        phase = Phase.SURVEY;
        cursor = 0;
        hasMoved = isAfterMove;
        // What compaction itself wrote does not count towards the next survey, so an idle host comes to rest.
        surveyedAtBytes = size.totalWithEvents() + writer.bufferedBytes();
        freedBytes = 0;
        if (writer.isDiskFull() && plan == null) {
            long least = settings.retainedBytes() / LEAST_RETAINED_DIVISOR;
            retainedBytes = Math.clamp((size.bytesFrom(purgedBefore) + eventBytes) / 2, least, retainedBytes);
        }
        plan = writer.isDiskFull() ? new ReclaimPlan(size, underlying.firstIndex()) : null;
        oldBefore = size.blockAtDistance(retainedBytes / 4);
        neededBlock = Math.min(writer.appendedBlock(), tombstones.oldestBlock());
    }

    private void survey() {
        for (int left = GROUPS_PER_STEP; left > 0 && cursor < groups.size(); left--) {
            GroupJournal group = groups.get(cursor);
            if (group.isDeleted()) {
                groups.set(cursor, groups.getLast());
                groups.removeLast();
                deletedGroups--;
                continue;
            }
            cursor++;
            neededBlock = Math.min(neededBlock, group.oldestBlock());
            Extents extents = group.state().extents();
            if (plan != null) {
                plan.add(group);
            } else if (group.keptBytes() >= settings.snapshotBytes() && extents.oldestBlock() < oldBefore) {
                snapshotsWanted.offerInt(group.id());
            }
        }
        if (cursor == groups.size()) {
            if (plan != null && !hasMoved) {
                askForSnapshotsInTurn();
            }
            // The records that made older blocks unnecessary must be durable before those go.
            awaitedBlock = writer.lastBlock();
            phase = Phase.AWAIT_DURABLE;
        }
    }

    /** On a full disk a few groups take turns, so that each has the two snapshots that free its log before the room is used up. */
    private void askForSnapshotsInTurn() {
        int asked = 0;
        for (int left = groups.size(); left > 0 && asked < FULL_SNAPSHOTS; left--) {
            snapshotCursor = (snapshotCursor + 1) % groups.size();
            GroupJournal group = groups.get(snapshotCursor);
            if (group.keptBytes() > settings.snapshotBytes() / FULL_SNAPSHOT_DIVISOR) {
                snapshotsWanted.offerInt(group.id());
                asked++;
            }
        }
    }

    private void purge() {
        // On a full disk this also ends the current segment, so that it can be freed next time.
        if (neededBlock > purgedBefore || plan != null) {
            long firstBlock = underlying.firstIndex();
            purgedBefore = Math.max(purgedBefore, neededBlock);
            underlying.purgeBefore(purgedBefore);
            size.purgeBefore(underlying.firstIndex());
            spentBytes = underlying.firstIndex() > firstBlock ? 0 : spentBytes;
        }
        phase = Phase.IDLE;
        if (hasMoved || !mayCopy()) {
            return;
        }
        boolean isTooLong = size.bytesFrom(purgedBefore) + eventBytes > limitBytes();
        if (plan != null) {
            reclaim(plan);
        } else if (isTooLong || isEvacuating()) {
            beginMove(Math.max(damagedBefore, isTooLong ? size.blockAtDistance(limitBytes() / 2) : 0));
        }
    }

    /** Copies take at most half of the reserve until a segment is freed. A few checkpoints fit into the part that is closed to commands. */
    private void reclaim(ReclaimPlan prefixes) {
        long leastBytes = settings.retainedBytes() / LEAST_RECLAIM_DIVISOR;
        long budget = Math.max((underlying.spareBytes() - spentBytes) / 2, leastBytes - spentBytes);
        ReclaimPlan.Prefix prefix = prefixes.choose(underlying.firstIndex(), budget, leastBytes);
        if (prefix != null) {
            spentBytes += prefix.costBytes();
            size.startStep();
            beginMove(Math.min(prefix.end(), writer.appendedBlock() + 1));
        }
    }

    /** False if the disk has become full since the survey. Copies that were not planned for that would use up the reserve. */
    boolean mayCopy() {
        return plan != null || !writer.isDiskFull();
    }

    private void beginMove(long beforeBlock) {
        phase = Phase.MOVE;
        cursor = 0;
        oldBefore = beforeBlock;
        if (tombstones.oldestBlock() < oldBefore) {
            tombstones.copyForward(writer);
        }
    }

    private long limitBytes() {
        return Math.max(retainedBytes, SPACE_FACTOR * (liveBytes + tombstones.liveBytes()) + eventBytes);
    }

    private void move() {
        for (int left = GROUPS_PER_STEP; left > 0 && cursor < groups.size(); left--) {
            GroupJournal group = groups.get(cursor++);
            if (group.isDeleted() || !mayCopy()) {
                continue;
            }
            if (group.state().checkpointBlock() < oldBefore) {
                group.writeCheckpoint();
            }
            Extents extents = group.state().extents();
            long from = extents.firstIndexBefore(oldBefore);
            // A hole keeps the old blocks anyway, and the end of its repair causes another survey.
            if (from <= extents.lastIndex() && group.repair().skipHole(from) == from) {
                copies++;
                group.copyForward(from, plan == null ? extents.lastIndex() : extents.lastIndexBefore(oldBefore));
            }
        }
        if (cursor == groups.size()) {
            phase = Phase.AWAIT_COPIES;
        }
    }
}
