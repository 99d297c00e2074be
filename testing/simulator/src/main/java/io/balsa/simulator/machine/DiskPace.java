package io.balsa.simulator.machine;

/** How long one node's disk takes. Outlives the processes that use it. */
public final class DiskPace {
    private static final long RECHECK_NS = 10_000_000;
    private static final long SECOND_NS = 1_000_000_000;
    private static final int SNAPSHOTS = 1;

    private final Chance chance;
    private long minSyncNs;
    private long maxSyncNs;
    private long minReadNs;
    private long maxReadNs;
    private long minSnapshotNs;
    private long maxSnapshotNs;
    private long stalledUntilNs;
    private long bytesPerSecond = Long.MAX_VALUE;
    private final Chance ofSnapshots;

    public DiskPace(Chance chance) {
        this.chance = chance;
        this.ofSnapshots = chance.branch(SNAPSHOTS);
    }

    /** How long a sync takes, from when it begins. */
    public void sync(long minNs, long maxNs) {
        minSyncNs = requireOrder(minNs, maxNs);
        maxSyncNs = maxNs;
    }

    /** The rate at which a sync writes; {@link Long#MAX_VALUE} for no limit. */
    public void bandwidth(long rate) {
        bytesPerSecond = Math.max(1, rate);
    }

    /** How long a cold read or a deletion takes; several at a time do not wait for each other. */
    public void read(long minNs, long maxNs) {
        minReadNs = requireOrder(minNs, maxNs);
        maxReadNs = maxNs;
    }

    /** How long each piece of work with snapshots takes; they end in any order. */
    public void snapshot(long minNs, long maxNs) {
        minSnapshotNs = requireOrder(minNs, maxNs);
        maxSnapshotNs = maxNs;
    }

    /** Nothing ends before that time; then all that should have ended does. */
    public void stallUntil(long timeNs) {
        stalledUntilNs = timeNs;
    }

    public long longestSyncNs() {
        return maxSyncNs;
    }

    long syncNs(long bytes) {
        return chance.between(minSyncNs, maxSyncNs) + bytes * SECOND_NS / bytesPerSecond;
    }

    long readNs() {
        return chance.between(minReadNs, maxReadNs);
    }

    long snapshotNs() {
        return ofSnapshots.between(minSnapshotNs, maxSnapshotNs);
    }

    /** How far work with snapshots gets when its process ends: less than so many steps. */
    int steps(int bound) {
        return ofSnapshots.below(bound);
    }

    /** After how long to see whether the stall is over; 0 when it is. It may be ended early. */
    long stalledNs(long nowNs) {
        return Math.clamp(stalledUntilNs - nowNs, 0, RECHECK_NS);
    }

    /** Whether nothing ends at that time. */
    public boolean isStalledAt(long nowNs) {
        return stalledUntilNs > nowNs;
    }

    private static long requireOrder(long minNs, long maxNs) {
        if (minNs < 0 || maxNs < minNs) {
            throw new IllegalArgumentException("nothing takes between " + minNs + " and " + maxNs + " ns");
        }
        return minNs;
    }
}
