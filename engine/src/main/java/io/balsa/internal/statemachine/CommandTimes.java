package io.balsa.internal.statemachine;

import java.util.Arrays;

/**
 * When the commands that cursors have not passed were logged, for the metric of their lag. Commands are grouped into spans of a second, and
 * older spans are merged, so the memory is bounded. Not replicated: it begins empty after a restore. Loop thread.
 */
final class CommandTimes {
    /** The time for a cursor that has no command ahead of it. */
    static final long NONE = Long.MAX_VALUE;

    private static final long SPAN_MS = 1000;
    private static final int MAX_SPANS = 256;

    private long[] lastIndexes = new long[1];
    private long[] startsMs = new long[1];
    private int size;

    /** @param lowestCursor spans before this index are no longer needed */
    void onCommands(long lastIndex, long timeMs, long lowestCursor) {
        if (size == 0 || timeMs - startsMs[size - 1] >= SPAN_MS || timeMs < startsMs[size - 1]) {
            startSpan(timeMs, lowestCursor);
        }
        lastIndexes[size - 1] = lastIndex;
    }

    /** The start of the span with the first command at or after an index, or {@link #NONE}. */
    long firstFrom(long index) {
        int span = spansBefore(index);
        return span == size ? NONE : startsMs[span];
    }

    private int spansBefore(long index) {
        int found = Arrays.binarySearch(lastIndexes, 0, size, index);
        return found < 0 ? -found - 1 : found;
    }

    private void startSpan(long timeMs, long lowestCursor) {
        remove(0, spansBefore(lowestCursor));
        // After a reset of the cluster time, earlier commands must not seem to lie in the future.
        for (int span = size - 1; span >= 0 && startsMs[span] > timeMs; span--) {
            startsMs[span] = timeMs;
        }
        if (size == MAX_SPANS) {
            mergeTwo(timeMs);
        } else if (size == startsMs.length) {
            lastIndexes = Arrays.copyOf(lastIndexes, 2 * size);
            startsMs = Arrays.copyOf(startsMs, 2 * size);
        }
        startsMs[size++] = timeMs;
    }

    /** Merges the neighbours that are shortest for their age, which keeps the relative error small. */
    private void mergeTwo(long nowMs) {
        int best = 0;
        double leastError = Double.MAX_VALUE;
        for (int span = 0; span + 2 < size; span++) {
            long endMs = startsMs[span + 2];
            double error = (double) (endMs - startsMs[span]) / (nowMs - endMs + 1);
            if (error < leastError) {
                leastError = error;
                best = span;
            }
        }
        lastIndexes[best] = lastIndexes[best + 1];
        remove(best + 1, 1);
    }

    private void remove(int from, int count) {
        size -= count;
        System.arraycopy(lastIndexes, from + count, lastIndexes, from, size - from);
        System.arraycopy(startsMs, from + count, startsMs, from, size - from);
    }
}
