package io.balsa.journal.chronicle;

/**
 * How much a sync covers on average. Zeros ahead spare a sync of a few records the allocation, and are a second write of every byte, so they
 * are left out where syncs cover much. The average also decides in which pieces the zeros of a mapped file are written.
 */
final class SyncSize {
    /** About so many of the last syncs make the average. */
    private static final int SYNCS_THAT_COUNT = 16;

    /** Consecutive syncs both write the folio that they share, so it should be a small part of a sync. */
    private static final int FOLIOS_PER_SYNC = 3;

    private static final int SMALLEST_FOLIO = 16 * 1024;

    /** Files keep their folios when the load drops, and a small sync of a larger folio takes several times as long. */
    private static final int LARGEST_FOLIO = 64 * 1024;

    private final int small;
    private int syncedTo;
    private volatile int average;

    /** @param small bytes below which zeros ahead pay */
    SyncSize(int small) {
        this.small = small;
    }

    /** A sync begins, and covers the current file up to there. One thread at a time. */
    void syncs(int end) {
        int covered = end < syncedTo ? end : end - syncedTo;
        int before = average;
        syncedTo = end;
        average = before + (covered - before) / SYNCS_THAT_COUNT;
    }

    /** Whether zeros ahead cost more than they spare. Any thread. */
    boolean isLarge() {
        return average >= small;
    }

    /**
     * The best size for the folios of a mapped file, bytes. Each folio costs a page fault, but a store into one has the next sync write all of
     * it. Any thread.
     */
    int folio() {
        return Math.clamp(Integer.highestOneBit(average / FOLIOS_PER_SYNC), SMALLEST_FOLIO, LARGEST_FOLIO);
    }
}
