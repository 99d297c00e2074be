package io.balsa.internal.membership;

import io.balsa.spi.RestoredTerms;

/**
 * Infers a recovery or a restore from the distance of two terms. That is a guess, and only for logs, peers and checkpoints of earlier releases, which
 * record no forks. The converse is certain: without a gap there is no fork, so a replica knows when it has none left to apply, and a node without the record
 * of its forks knows whom it can safely answer. Allocates nothing.
 */
public final class TermGaps {
    private TermGaps() {}

    /** For stored terms, between which any number of elections may lie: a million or more. */
    public static boolean separates(long term, long laterTerm) {
        return RestoredTerms.isJump(term, laterTerm);
    }

    /**
     * For a client or member that follows the cluster, and so misses few elections: more than 500. That also separates two recoveries of the same
     * data that are 15 seconds apart. A {@code term} of 0 is not known.
     */
    public static boolean separatesLive(long term, long laterTerm) {
        return RestoredTerms.isBetween(term, laterTerm);
    }

    /**
     * The term that the cluster of a node without a leader is certain to have reached. Each recovered or restored node begins in a term from its
     * own clock, and the others may elect a leader in a lower one.
     */
    public static long reachedWithoutLeader(long nodeTerm, long knownTerm) {
        return separates(0, nodeTerm) ? Math.min(nodeTerm, knownTerm) : nodeTerm;
    }
}
