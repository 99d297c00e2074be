package io.balsa.internal.eventloop;

/**
 * Times one kind of the state machine's work, commands or reads, slice by slice. It predicts what a queue of that work will take, and chooses the
 * length of the next slice. Loop thread.
 */
public final class WorkCost {
    /** Assumed until something is measured. It limits a first burst to some hundred calls for one round. */
    private static final double FIRST_GUESS_NS = 50_000;

    /** The weight that each slice leaves to those before it. */
    private static final double DECAY = 15.0 / 16;

    /** A slice is an outlier if it takes this long, and so many times its prediction. One slow command or pause says nothing about the next. */
    private static final long OUTLIER_NS = 10_000_000;

    private static final int OUTLIER_FACTOR = 4;

    /** Appends and acknowledgements wait for the end of a slice, so it is short. */
    public static final long SLICE_NS = 1_000_000;

    /** A short queue is divided into about so many slices. Replication then goes on between its calls. */
    private static final int SLICES_PER_QUEUE = 16;

    /** No slice is shorter. Calls that cost less gain more from a batch than from a turn between them, so their queue is not divided. */
    private static final long SHORTEST_SLICE_NS = 50_000;

    /** In a long queue, a slice is so many times the gap before it. Long turns or a busy machine then cost little throughput. */
    private static final int SLICE_PER_GAP = 32;

    private final LoopClock clock;

    // Decaying sums.
    private double calls = 1;
    private double ownNs = FIRST_GUESS_NS;
    private double withGapsNs = FIRST_GUESS_NS;

    private long beganNs;
    private long endedNs;
    private boolean hasBacklog;
    private boolean wasOutlier;
    private boolean isMeasured;
    private long totalNs;

    public WorkCost(LoopClock clock) {
        this.clock = clock;
    }

    /** A slice begins, for which so many calls wait. @return how long it should be */
    public long begin(long waiting) {
        beganNs = clock.nowNs() + clock.elapsedNs();
        long shortNs = Math.max(predictNs(waiting) / SLICES_PER_QUEUE, gapNs());
        return shortNs < SLICE_NS && callNs() >= SHORTEST_SLICE_NS
                ? Math.max(SHORTEST_SLICE_NS, shortNs)
                : Math.max(SLICE_NS, SLICE_PER_GAP * gapNs());
    }

    private long gapNs() {
        return hasBacklog ? beganNs - endedNs : 0;
    }

    /**
     * The slice has done so many calls.
     *
     * @param leavesBacklog whether more could begin at once
     * @return how long it took
     */
    public long end(int done, boolean leavesBacklog) {
        long gapNs = gapNs();
        endedNs = clock.nowNs() + clock.elapsedNs();
        long tookNs = endedNs - beganNs;
        double usualNs = Math.max(OUTLIER_NS, OUTLIER_FACTOR * done * withGapsNs / calls);
        boolean isOutlier = tookNs + gapNs > usualNs;
        double weight = isOutlier && !wasOutlier ? usualNs / (tookNs + gapNs) : 1;
        wasOutlier = isOutlier;
        isMeasured = true;
        // Timers are work without calls, which must not let the number of calls decay to nothing.
        calls = Math.max(1, DECAY * calls + done);
        ownNs = DECAY * ownNs + weight * tookNs;
        withGapsNs = DECAY * withGapsNs + weight * (tookNs + gapNs);
        hasBacklog = leavesBacklog;
        totalNs += tookNs;
        return tookNs;
    }

    /** No work is waiting for the next slice. */
    public void onIdle() {
        hasBacklog = false;
    }

    /** Counts work that did not wait in the queue. */
    public void addUnqueued(long ns) {
        totalNs += ns;
    }

    /** Whether the last slice left work undone. */
    public boolean hasBacklog() {
        return hasBacklog;
    }

    /** How long so many waiting calls will take, with whatever else the loop or its host does between their slices. */
    public long predictNs(long waiting) {
        return (long) (waiting * withGapsNs / calls);
    }

    /** What one call takes by itself; 0 before the first. */
    public long callNs() {
        return isMeasured ? (long) (ownNs / calls) : 0;
    }

    /** The time spent on this work since the start. */
    public long totalNs() {
        return totalNs;
    }
}
