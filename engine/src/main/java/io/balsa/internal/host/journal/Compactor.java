package io.balsa.internal.host.journal;

import io.balsa.spi.Journal;
import java.util.ArrayList;
import java.util.List;
import org.agrona.collections.IntArrayQueue;

/**
 * Purges the underlying log, in steps that each visit a bounded number of groups. A survey finds the oldest block that is still needed,
 * and asks groups with long, old logs for snapshots. If the remaining log exceeds its limit, everything needed in its older half is copied
 * forward, and a second survey follows.
 *
 * <p>The oldest block that a group needs never decreases, so a survey may be spread over many rounds.
 */
final class Compactor {
    private static final int GROUPS_PER_STEP = 256;
    /** Surveys while {@code retainedBytes} are written. */
    private static final int SURVEYS = 8;
    /** The log may be this many times as long as its live data, which bounds how often a byte is copied. */
    private static final int SPACE_FACTOR = 3;
    /** Scans grow by this factor while compaction falls behind the writers. */
    private static final int CATCH_UP_FACTOR = 8;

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
    /** Deleted groups are removed by the next survey. */
    private final List<GroupJournal> groups = new ArrayList<>();

    private final IntArrayQueue snapshotsWanted = new IntArrayQueue();
    private Phase phase = Phase.IDLE;
    private int cursor;
    private boolean hasMoved;
    /** Groups that need a block before this one are asked for a snapshot by a survey, or copied by a move. */
    private long oldBefore;

    private long neededBlock;
    private long awaitedBlock;
    private long purgedBefore;
    private int copies;
    private long liveBytes;
    /** Bytes that became garbage, and so are a reason for a survey even if nothing is written. */
    private long freedBytes;

    private long surveyedAtBytes;
    /** Blocks before this one are to be purged whatever the size of the log, because some of them are damaged. */
    private long damagedBefore;

    private boolean isSurveyDue;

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
        this.purgedBefore = underlying.recovered().firstIndex();
    }

    void add(GroupJournal group) {
        groups.add(group);
    }

    void addLiveBytes(long change) {
        liveBytes += change;
        freedBytes += Math.max(0, -change);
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
                if (!isSurveyDue
                        && size.totalBytes() - surveyedAtBytes + freedBytes < settings.retainedBytes() / SURVEYS) {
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
        surveyedAtBytes = size.totalBytes() + writer.bufferedBytes();
        freedBytes = 0;
        oldBefore = size.blockAtDistance(settings.retainedBytes() / 4);
        neededBlock = Math.min(writer.appendedBlock(), tombstones.oldestBlock());
    }

    private void survey() {
        for (int left = GROUPS_PER_STEP; left > 0 && cursor < groups.size(); left--) {
            GroupJournal group = groups.get(cursor);
            if (group.isDeleted()) {
                groups.set(cursor, groups.getLast());
                groups.removeLast();
                continue;
            }
            cursor++;
            neededBlock = Math.min(neededBlock, group.oldestBlock());
            Extents extents = group.state().extents();
            if (extents.bytes() >= settings.snapshotBytes() && extents.oldestBlock() < oldBefore) {
                snapshotsWanted.offerInt(group.id());
            }
        }
        if (cursor == groups.size()) {
            // The records that made older blocks unnecessary must be durable before those go.
            awaitedBlock = writer.lastBlock();
            phase = Phase.AWAIT_DURABLE;
        }
    }

    private void purge() {
        if (neededBlock > purgedBefore) {
            purgedBefore = neededBlock;
            underlying.purgeBefore(purgedBefore);
            size.purgeBefore(purgedBefore);
        }
        boolean isTooLong = size.bytesFrom(purgedBefore) > limitBytes();
        // On a full disk, copies would use up the reserve before they free anything.
        if (hasMoved || underlying.spareBytes() != Journal.UNLIMITED || !isTooLong && !isEvacuating()) {
            phase = Phase.IDLE;
            return;
        }
        phase = Phase.MOVE;
        cursor = 0;
        oldBefore = Math.max(damagedBefore, isTooLong ? size.blockAtDistance(limitBytes() / 2) : 0);
        if (tombstones.oldestBlock() < oldBefore) {
            tombstones.copyForward(writer);
        }
    }

    private long limitBytes() {
        return Math.max(settings.retainedBytes(), SPACE_FACTOR * (liveBytes + tombstones.liveBytes()));
    }

    private void move() {
        for (int left = GROUPS_PER_STEP; left > 0 && cursor < groups.size(); left--) {
            GroupJournal group = groups.get(cursor++);
            if (group.isDeleted()) {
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
                group.copyForward(from, extents.lastIndex());
            }
        }
        if (cursor == groups.size()) {
            phase = Phase.AWAIT_COPIES;
        }
    }
}
