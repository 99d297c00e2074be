package io.balsa.api;

/**
 * A recovery or a restore has lost entries that a client has seen: as the result of a command or a query, as a message, or as a change of
 * its session.
 *
 * @param seenIndex the highest index that the client had seen
 * @param lastIndex of the last entry up to there that has survived; 0 if the cluster cannot tell, so that any result may be lost
 * @param lastTerm of that entry, or 0
 */
public record LostResults(long seenIndex, long lastIndex, long lastTerm) {
    /** Whether a result from before this notice comes after the entry that has survived. */
    public boolean includes(Outcome.Applied result) {
        return result.index() > lastIndex || result.term() > lastTerm;
    }
}
