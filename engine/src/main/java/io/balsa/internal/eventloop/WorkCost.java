package io.balsa.internal.eventloop;

import org.jspecify.annotations.Nullable;

/**
 * Times one kind of the state machine's work, commands or reads, slice by slice, and charges it to its senders. The clock is read only at the ends
 * of a slice and where the sender changes. It also chooses the length of the next slice. Loop thread.
 */
public final class WorkCost {
    /** Appends and acknowledgements wait for the end of a slice, so it is short. */
    public static final long SLICE_NS = 1_000_000;

    /** A short queue is divided into about so many slices. Replication then goes on between its calls. */
    private static final int SLICES_PER_QUEUE = 16;

    /** No slice is shorter. Calls that cost less gain more from a batch than from a turn between them, so their queue is not divided. */
    private static final long SHORTEST_SLICE_NS = 50_000;

    /** In a long queue, a slice is so many times the gap before it. Long turns or a busy machine then cost little throughput. */
    private static final int SLICE_PER_GAP = 32;

    private final LoopClock clock;

    /** Of all senders together. */
    private final CallCost average = new CallCost(false);

    // The calls of one sender that are being timed.
    private @Nullable Payer payer;
    private long runBeganNs;
    private int runCalls;
    private long runBytes;

    private long beganNs;
    private long endedNs;
    private boolean hasBacklog;
    private long totalNs;

    /** A sender. */
    public interface Payer {
        /** So many of its calls, at least one, took that long, and had results of that length together. */
        void charge(int calls, long tookNs, long resultBytes);
    }

    public WorkCost(LoopClock clock) {
        this.clock = clock;
    }

    /** A slice begins, for which so many calls wait. @return how long it should be */
    public long begin(long waiting) {
        beganNs = clock.nowNs() + clock.elapsedNs();
        runBeganNs = beganNs;
        long shortNs = Math.max(predictNs(waiting) / SLICES_PER_QUEUE, gapNs());
        return shortNs < SLICE_NS && callNs() >= SHORTEST_SLICE_NS
                ? Math.max(SHORTEST_SLICE_NS, shortNs)
                : Math.max(SLICE_NS, SLICE_PER_GAP * gapNs());
    }

    /** The next work of this slice is that sender's, or nobody's. */
    public void chargeTo(@Nullable Payer sender) {
        if (sender != payer && runCalls > 0) {
            endRun(clock.nowNs() + clock.elapsedNs());
        }
        payer = sender;
    }

    /** The state machine has run so many calls. Retries, which cost nothing, must not make a sender seem cheap. */
    public void onResults(int calls, int bytes) {
        runCalls += calls;
        runBytes += bytes;
    }

    /** So much time of this slice went into other work than calls. */
    public void exclude(long ns) {
        beganNs += ns;
        endedNs += ns;
        runBeganNs += ns;
    }

    private void endRun(long atNs) {
        if (payer != null && runCalls > 0) {
            payer.charge(runCalls, atNs - runBeganNs, runBytes);
        }
        payer = null;
        runBeganNs = atNs;
        runCalls = 0;
        runBytes = 0;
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
        endRun(endedNs);
        if (done > 0) {
            average.add(done, tookNs, gapNs, 0);
        }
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

    /** How long so many waiting calls of any senders will take, with whatever else the loop or its host does between their slices. */
    public long predictNs(long waiting) {
        return average.predictNs(waiting);
    }

    /** How long waiting calls that take so long by themselves will take with that other work. */
    public long withGapsNs(long ownNs) {
        return (long) (ownNs * average.stretch());
    }

    /** What an average call takes by itself; 0 before the first. */
    public long callNs() {
        return average.callNs();
    }

    /** The time spent on this work since the start. */
    public long totalNs() {
        return totalNs;
    }
}
