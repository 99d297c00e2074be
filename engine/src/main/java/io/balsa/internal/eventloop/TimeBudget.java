package io.balsa.internal.eventloop;

/**
 * How much of a turn one kind of work may take. Answers and heartbeats leave at the end of a turn: what would take longer goes on in the
 * next. Loop thread.
 */
public final class TimeBudget {
    /** Several kinds of work may each take twice their share, and others still hear this node in time. */
    private static final int SHARES_OF_ELECTION_TIMEOUT = 20;

    private static final int MOST_BETWEEN_LOOKS = 64;

    private final LoopClock clock;
    private final long longestNs;
    private long limitNs;
    private long beganNs;
    private int begun;
    private int nextLook;
    private long spentNs;

    public TimeBudget(LoopClock clock, long electionTimeoutNs) {
        this.clock = clock;
        this.longestNs = electionTimeoutNs / SHARES_OF_ELECTION_TIMEOUT;
        this.limitNs = longestNs;
    }

    /** The work begins. {@code pieces}: how many there are at most; one alone costs no look at the clock. */
    public void begin(long pieces) {
        begin(pieces, longestNs);
    }

    /** As {@link #begin(long)}, for a slice that may be shorter than the share. */
    public void begin(long pieces, long sliceNs) {
        limitNs = Math.min(sliceNs, longestNs);
        beganNs = pieces > 1 ? clock.elapsedNs() : 0;
        begun = 0;
        nextLook = 1;
        spentNs = 0;
    }

    /** The piece that has begun turns out to have parts, which count as pieces. */
    public void beginParts() {
        beganNs = beganNs == 0 ? clock.elapsedNs() : beganNs;
    }

    /** The piece that has begun says nothing about the cost of the next ones, so the clock is read as often as at the beginning. */
    public void onTrivialPiece() {
        begun = 1;
        nextLook = 1;
    }

    /**
     * Whether one piece more may begin; the first always may. The clock is read after 1, 2, 4, 8 pieces and so on: slow ones are noticed
     * at once, and quick ones hardly pay for it.
     */
    public boolean allowsAnother() {
        if (begun++ < nextLook) {
            return true;
        }
        spentNs = spentNs >= limitNs ? spentNs : clock.elapsedNs() - beganNs;
        boolean isUsedUp = spentNs >= limitNs;
        nextLook = isUsedUp ? 0 : nextLook + Math.min(nextLook, MOST_BETWEEN_LOOKS);
        return !isUsedUp;
    }

    /** As of the last time that {@link #allowsAnother} read the clock. */
    public long spentNs() {
        return spentNs;
    }
}
