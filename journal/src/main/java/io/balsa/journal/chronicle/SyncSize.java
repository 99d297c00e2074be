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

    /** Changing to single pages and back is costly, so that follows a longer average. */
    private static final int SYNCS_OF_TREND = 256;

    /** Below this many bytes per sync, writing a larger folio twice costs more than a page fault for each page. */
    private static final int SINGLE_PAGES_BELOW = 24 * 1024;

    private static final int SMALLEST_FOLIO = 16 * 1024;

    /** When the load drops, a small sync of a larger folio takes several times as long. */
    private static final int LARGEST_FOLIO = 64 * 1024;

    private final int small;
    private int syncedTo;
    private volatile int average;
    private volatile int trend;

    /** @param small bytes below which zeros ahead pay */
    SyncSize(int small) {
        this.small = small;
    }

    /** A sync begins, and covers the current file up to there. One thread at a time. @return the bytes that it covers */
    int syncs(int end) {
        int covered = end < syncedTo ? end : end - syncedTo;
        int before = average;
        syncedTo = end;
        average = before + (covered - before) / SYNCS_THAT_COUNT;
        int trendBefore = trend;
        trend = trendBefore + (covered - trendBefore) / SYNCS_OF_TREND;
        return covered;
    }

    /** Whether syncs have long been so small that a folio should be one page. Any thread. */
    boolean needsSinglePages() {
        return trend < SINGLE_PAGES_BELOW;
    }

    /** Whether they have long been so large that a file of single pages is not worth reusing. In between, any file will do. Any thread. */
    boolean needsLargeFolios() {
        return trend >= 2 * SINGLE_PAGES_BELOW;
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
        if (needsSinglePages()) {
            return Folios.PAGE;
        }
        return Math.clamp(Integer.highestOneBit(average / FOLIOS_PER_SYNC), SMALLEST_FOLIO, LARGEST_FOLIO);
    }
}
