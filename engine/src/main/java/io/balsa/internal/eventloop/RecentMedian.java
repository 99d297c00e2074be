package io.balsa.internal.eventloop;

/** The median of the last three samples. It ignores a single stall, and follows a lasting change after two samples. */
public final class RecentMedian {
    private long newest = -1;
    private long middle;
    private long oldest;

    /** @param sample not negative */
    public void add(long sample) {
        oldest = newest < 0 ? sample : middle;
        middle = newest < 0 ? sample : newest;
        newest = sample;
    }

    /** 0 before the first sample. */
    public long get() {
        return Math.clamp(newest, Math.min(middle, oldest), Math.max(middle, oldest));
    }
}
