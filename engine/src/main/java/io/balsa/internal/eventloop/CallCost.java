package io.balsa.internal.eventloop;

/** What a call has lately cost, in time and in bytes of its result: the average of about the last 16 samples. Loop thread. */
public final class CallCost {
    /** The weight that each sample leaves to those before it. */
    private static final double DECAY = 15.0 / 16;

    /** A sample is an outlier if it takes this long, and so many times its prediction. One slow command or pause says nothing about the next. */
    private static final long OUTLIER_NS = 10_000_000;

    private static final int OUTLIER_FACTOR = 4;

    /** The same for the length of its results. */
    private static final long OUTLIER_BYTES = 64 * 1024;

    private final boolean isOfOneSender;

    // Decaying sums. Every replica of a host has some, so they are short.
    private float calls;
    private float ownNs;
    private float withGapsNs;
    private float bytes;

    private boolean wasOutlier;

    /** @param isOfOneSender whether two outliers in a row show that the calls have changed. Among several senders, they are only another one's */
    public CallCost(boolean isOfOneSender) {
        this.isOfOneSender = isOfOneSender;
    }

    /** So many calls, at least one, took that long, after a gap in which they waited for other work. */
    public void add(int done, long tookNs, long gapNs, long resultBytes) {
        double part = calls == 0 ? 0 : (double) done / calls;
        double usualNs = Math.max(OUTLIER_NS, OUTLIER_FACTOR * part * withGapsNs);
        boolean isSlow = tookNs + gapNs > usualNs;
        boolean isOutlier = isSlow || resultBytes > Math.max(OUTLIER_BYTES, OUTLIER_FACTOR * part * bytes);
        double weight = isSlow && !wasOutlier ? usualNs / (tookNs + gapNs) : 1;
        // Thousands of cheap calls would otherwise hide the costly ones for a long time.
        double kept = isOutlier && wasOutlier && isOfOneSender ? Math.min(DECAY, part) : DECAY;
        wasOutlier = isOutlier;
        calls = (float) (kept * calls + done);
        ownNs = (float) (kept * ownNs + weight * tookNs);
        withGapsNs = (float) (kept * withGapsNs + weight * (tookNs + gapNs));
        bytes = (float) (kept * bytes + resultBytes);
    }

    /** Adds the samples of another, which is left without any. */
    public void takeFrom(CallCost other) {
        calls += other.calls;
        ownNs += other.ownNs;
        withGapsNs += other.withGapsNs;
        bytes += other.bytes;
        other.calls = other.ownNs = other.withGapsNs = other.bytes = 0;
    }

    /** Until then, all costs are 0. */
    public boolean isMeasured() {
        return calls > 0;
    }

    /** What one call takes by itself. */
    public long callNs() {
        return isMeasured() ? (long) (ownNs / calls) : 0;
    }

    /** What so many calls take with their gaps. */
    public long predictNs(long count) {
        return isMeasured() ? (long) ((double) count * withGapsNs / calls) : 0;
    }

    /** How many times as long calls take with their gaps as by themselves. */
    double stretch() {
        return ownNs < 1 ? 1 : withGapsNs / ownNs;
    }

    public long resultBytes() {
        return isMeasured() ? (long) (bytes / calls) : 0;
    }
}
