package io.balsa.internal.host.journal;

import org.agrona.collections.LongArrayList;

/** Converts between block indexes and distances in bytes from the end of the underlying log, to within a fixed step. */
final class LogSize {
    private final long stepBytes;
    private final LongArrayList blocks = new LongArrayList();
    /** The bytes written before each of {@link #blocks}. */
    private final LongArrayList offsets = new LongArrayList();

    /** The bytes of events that were stored before each of them. */
    private final LongArrayList eventOffsets = new LongArrayList();

    private long totalBytes;
    private long eventBytes;
    private boolean isStepDue = true;

    LogSize(long stepBytes) {
        this.stepBytes = stepBytes;
    }

    /** Counts blocks of that total length, of which the first has that index. */
    void add(long block, int length) {
        if (isStepDue || distanceWithEvents(offsets.size() - 1) >= stepBytes) {
            isStepDue = false;
            blocks.addLong(block);
            offsets.addLong(totalBytes);
            eventOffsets.addLong(eventBytes);
        }
        totalBytes += length;
    }

    /** The groups have stored so many more bytes of events. */
    void addEvents(long bytes) {
        eventBytes += bytes;
    }

    /** As {@link #totalBytes}, and all that was stored of events. */
    long totalWithEvents() {
        return totalBytes + eventBytes;
    }

    private long distanceWithEvents(int step) {
        return totalWithEvents() - offsets.getLong(step) - eventOffsets.getLong(step);
    }

    /** All bytes replayed and appended in this process. */
    long totalBytes() {
        return totalBytes;
    }

    /** The bytes from a block to the end, rounded up. */
    long bytesFrom(long block) {
        int at = blocks.size() - 1;
        while (at > 0 && blocks.getLong(at) > block) {
            at--;
        }
        return at < 0 ? 0 : totalBytes - offsets.getLong(at);
    }

    /** Makes distances from the next block exact. */
    void startStep() {
        isStepDue = true;
    }

    /** The bytes from one block up to another, rounded down; {@link Long#MAX_VALUE} stands for the end. */
    long bytesBetween(long from, long to) {
        for (int at = 0; at < blocks.size(); at++) {
            if (blocks.getLong(at) >= from) {
                return totalBytes - offsets.getLong(at) - (to == Long.MAX_VALUE ? 0 : bytesFrom(to));
            }
        }
        return 0;
    }

    /** A block such that all before it are at least that far from the end; 0 if the log is shorter. The events stored meanwhile count. */
    long blockAtDistance(long bytes) {
        for (int at = blocks.size() - 1; at >= 0; at--) {
            if (distanceWithEvents(at) >= bytes) {
                return blocks.getLong(at);
            }
        }
        return 0;
    }

    void purgeBefore(long block) {
        while (blocks.size() > 1 && blocks.getLong(1) <= block) {
            blocks.removeAt(0);
            offsets.removeAt(0);
            eventOffsets.removeAt(0);
        }
    }
}
