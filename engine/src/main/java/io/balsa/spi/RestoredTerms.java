package io.balsa.spi;

/**
 * The terms by which those who outlive a cluster tell it from the one that takes its place: it is restored from a backup, or recovered from
 * a survivor, and its log may have the same indices again. Its terms begin so far ahead that no elections explain it.
 *
 * @hidden Internal, not part of the API.
 */
public final class RestoredTerms {
    /** Elections that somebody may miss who listens to the cluster. */
    private static final long MOST_MISSED = 500;
    /** Ahead even where the clock is wrong. */
    private static final long LEAST_AHEAD = 1_000_000;

    private static final long TERM_MS = 10;
    private static final long YEAR_2020_MS = 1_577_836_800_000L;

    private RestoredTerms() {}

    /**
     * The term in which a log of before goes on. One that begins later has a higher term, though it goes on from the same place, where 15
     * seconds lie between: in so long the terms rise by {@link #MOST_MISSED} at least.
     *
     * @param known highest term in what is left
     */
    public static long termAfter(long known, long wallMs) {
        long byClock = (wallMs - YEAR_2020_MS) / TERM_MS;
        if (byClock <= known || !Plausible.isTerm(byClock, known)) {
            return known + LEAST_AHEAD;
        }
        // Where the log is of hardly any time ago, half as fast as the clock, until that is far enough ahead.
        return Math.max(byClock, known + LEAST_AHEAD + (byClock - known) / 2);
    }

    /** Whether a recovery or a restore lies between two terms of one log. */
    public static boolean isJump(long earlier, long later) {
        return later - earlier >= LEAST_AHEAD;
    }

    /** Whether a node in that term belongs to another cluster than the one which was in the term {@code known}; 0: none is known. */
    public static boolean isBetween(long known, long term) {
        return known > 0 && term - known > MOST_MISSED;
    }
}
