package io.balsa.internal.eventloop;

/**
 * How much of a turn one kind of work may take. Answers and heartbeats leave at the end of a turn: what would take longer goes on in the
 * next. Loop thread.
 */
public final class TimeBudget {
    /** Several kinds of work may each take twice their share, and others still hear this node in time. */
    private static final int SHARES_OF_ELECTION_TIMEOUT = 20;

    private static final int MOST_BETWEEN_LOOKS = 64;

    /** After a stride that took longer, the clock is read for the next piece again. */
    private static final long QUICK_STRIDE_NS = 100_000;

    private final LoopClock clock;
    private final long longestNs;
    private long limitNs;
    private long beganNs;

    /** Pieces between two looks at the clock; 0 before the first look. */
    private int stride;

    /** Pieces that may still begin before the next look. */
    private int unchecked;

    private long spentNs;

    public TimeBudget(LoopClock clock, long electionTimeoutNs) {
        this.clock = clock;
        this.longestNs = shareNs(electionTimeoutNs);
        this.limitNs = longestNs;
    }

    /** The longest time that one kind of work may take in a turn. */
    public static long shareNs(long electionTimeoutNs) {
        return electionTimeoutNs / SHARES_OF_ELECTION_TIMEOUT;
    }

    /** The work begins. {@code pieces}: how many there are at most; one alone costs no look at the clock. */
    public void begin(long pieces) {
        begin(pieces, longestNs);
    }

    /** As {@link #begin(long)}, for a slice that may be shorter than the share. */
    public void begin(long pieces, long sliceNs) {
        limitNs = Math.min(sliceNs, longestNs);
        beganNs = pieces > 1 ? clock.elapsedNs() : 0;
        stride = 0;
        unchecked = 1;
        spentNs = 0;
    }

    /** The piece that has begun turns out to have parts, which count as pieces. */
    public void beginParts() {
        beganNs = beganNs == 0 ? clock.elapsedNs() : beganNs;
    }

    /**
     * Whether one piece more may begin; the first always may. While pieces are quick, the clock is read after 1, 2, 4, 8 of them and so on, so
     * they hardly pay for it. The {@link Alarm} ends such a stride if slow ones follow.
     */
    public boolean allowsAnother() {
        return (unchecked-- > 0 && (stride == 0 || clock.alarm.isPending())) || hasTimeLeft();
    }

    /** No further piece may begin in this slice. */
    public void exhaust() {
        limitNs = 0;
        unchecked = 0;
    }

    private boolean hasTimeLeft() {
        long beforeNs = spentNs;
        spentNs = spentNs >= limitNs ? spentNs : clock.elapsedNs() - beganNs;
        boolean hasTime = spentNs < limitNs;
        stride = hasTime && spentNs - beforeNs < QUICK_STRIDE_NS ? Math.clamp(2L * stride, 1, MOST_BETWEEN_LOOKS) : 1;
        unchecked = stride - 1;
        if (unchecked > 0) {
            clock.alarm.set();
        }
        return hasTime;
    }

    /** As of the last time that {@link #allowsAnother} read the clock. */
    public long spentNs() {
        return spentNs;
    }
}
