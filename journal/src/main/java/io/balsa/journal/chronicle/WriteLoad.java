package io.balsa.journal.chronicle;

/** The load under which one file was filled, as its syncs saw it. One thread at a time. */
final class WriteLoad {
    /** Below this many bytes per sync, a reused file saves more than new pages cost. */
    private static final int HEAVY_SYNC = 64 * 1024;

    /** Below this rate, new pages take a few percent of a processor at most. */
    private static final double HEAVY_BYTES_PER_S = 8 << 20;

    private long syncs;
    private long bytes;
    private long firstNs;
    private long lastNs;

    /** A sync begins that covers the file up to there. */
    void syncs(long end, long nowNs) {
        if (syncs++ == 0) {
            firstNs = nowNs;
        }
        lastNs = nowNs;
        bytes = end;
    }

    /** Whether the file was filled quickly, and with large syncs. */
    boolean isHeavy() {
        return syncs > 0 && bytes / syncs >= HEAVY_SYNC && bytes >= HEAVY_BYTES_PER_S * (lastNs - firstNs) / 1e9;
    }
}
