package io.balsa.internal.feed;

import io.balsa.internal.eventloop.CallCost;

/**
 * Predicts the events of the entries that are still to be applied. Nothing can refuse those entries once the disk is full, so a leader appends only as
 * many as the memory for events could take. Loop thread.
 */
final class EventForecast {
    private final CallCost perIndex = new CallCost(true);
    private final EventMemory memory;
    private long countedBytes;
    private long expectedBytes;

    EventForecast(EventMemory memory) {
        this.memory = memory;
    }

    /**
     * Once a turn.
     *
     * @param applied indexes since the last call
     * @param addedBytes of all events so far
     */
    void onTurn(long applied, long addedBytes, long unapplied) {
        if (applied > 0) {
            // One sweep says little about the commands after it.
            perIndex.add(
                    Math.clamp(applied, 1, Integer.MAX_VALUE), 0, 0, Math.min(addedBytes - countedBytes, memory.limit));
            countedBytes = addedBytes;
        }
        long bytes = Math.max(0, unapplied) * perIndex.resultBytes();
        memory.expected += bytes - expectedBytes;
        expectedBytes = bytes;
    }

    /** How many indexes may be unapplied, beside those of the host's other groups. */
    long mostUnapplied() {
        long bytes = perIndex.resultBytes();
        return bytes == 0 ? Long.MAX_VALUE : (memory.room() + expectedBytes) / bytes;
    }
}
