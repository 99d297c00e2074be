package io.balsa.internal.replay;

import io.balsa.spi.SnapshotHead;
import io.balsa.spi.TimeStamps;

/**
 * The part of a log that is replayed.
 *
 * @param fromIndex the replay starts from the newest snapshot before this index; 0 to start as early as possible
 * @param toIndex inclusive; {@link Long#MAX_VALUE} for none
 * @param toTimeMs the replay stops after the last entry with a cluster time up to this; {@link Long#MAX_VALUE} for none
 * @param indexAtTime the index of that entry; 0 if it is not known. Entries with a later time precede it if the cluster time was reset
 */
public record Bounds(long fromIndex, long toIndex, long toTimeMs, long indexAtTime) {
    public static final Bounds ALL = new Bounds(0, Long.MAX_VALUE, Long.MAX_VALUE);

    public Bounds(long fromIndex, long toIndex, long toTimeMs) {
        this(fromIndex, toIndex, toTimeMs, 0);
    }

    public boolean hasTime() {
        return toTimeMs != Long.MAX_VALUE;
    }

    Bounds withIndexAtTime(long index) {
        return new Bounds(fromIndex, toIndex, toTimeMs, index);
    }

    boolean isPastTime(long index, long stamp) {
        return index > indexAtTime && TimeStamps.millis(stamp) > toTimeMs;
    }

    boolean allowsStartAt(SnapshotHead head) {
        return (fromIndex == 0 || head.index() < fromIndex)
                && head.index() <= toIndex
                && !isPastTime(head.index(), head.clusterTimeMs());
    }
}
