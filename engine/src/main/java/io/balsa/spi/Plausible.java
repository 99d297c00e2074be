package io.balsa.spi;

/**
 * Whether a number that was received or read can be (Rule 24). The protocol's numbers only rise, and who takes one over takes over its
 * future too: after a term near the end of its range there is no next one, so a cluster that believed it could never elect a leader
 * again, on no node and after no restart.
 *
 * @hidden Internal, not part of the API.
 */
public final class Plausible {
    /**
     * Most that a term may be ahead of one's own, however long one was away: an election in each millisecond of thirty years. No power of
     * two, so that what one wrong bit makes of a true term is never right at the bound.
     */
    public static final long MOST_TERMS_AHEAD = 1_000_000_000_000L;

    /** Most of what is counted one by one, such as entries, requests and lives: a million in each second of thirty years. */
    public static final long MOST_COUNTED = 1_000_000_000_000_000L;

    private Plausible() {}

    /** Whether a cluster can be in that term when this node, or anybody else, knows of the term {@code known}. */
    public static boolean isTerm(long term, long known) {
        return term >= 0 && term - known <= MOST_TERMS_AHEAD;
    }

    /** Whether something can have been counted so far. Also for times in milliseconds, until the year 33658. */
    public static boolean isCount(long number) {
        return number >= 0 && number <= MOST_COUNTED;
    }
}
