package io.balsa.redis.store;

/**
 * Scores as numbers that sort as they do, for the bounds of {@link Operation#SORTED_RANGE}: a range begins at its first bound and ends
 * before its last.
 */
public final class ScoreBound {
    private ScoreBound() {}

    /** Before all members of that score. */
    public static long before(double score) {
        // Both zeros are one score.
        long bits = Double.doubleToRawLongBits(score == 0 ? 0 : score);
        return bits ^ bits >> 63 & Long.MAX_VALUE;
    }

    /** Behind all members of that score: no score lies between two neighbours. */
    public static long behind(double score) {
        return before(score) + 1;
    }
}
