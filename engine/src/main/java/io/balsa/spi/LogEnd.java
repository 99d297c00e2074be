package io.balsa.spi;

/**
 * The last entry of a log. Ends compare as in an election: by term, and then by index.
 *
 * @hidden Internal, not part of the API.
 */
public record LogEnd(long term, long index) implements Comparable<LogEnd> {
    /** As an index: the log may have ended anywhere in that term. */
    public static final long UNKNOWN = Long.MAX_VALUE;

    public static final LogEnd EMPTY = new LogEnd(0, 0);

    @Override
    public int compareTo(LogEnd other) {
        return term == other.term ? Long.compare(index, other.index) : Long.compare(term, other.term);
    }

    /** Whether a log with that last entry is at least as up to date. */
    public boolean isReachedBy(long lastTerm, long lastIndex) {
        return lastTerm > term || lastTerm == term && lastIndex >= index;
    }

    public LogEnd max(LogEnd other) {
        return compareTo(other) >= 0 ? this : other;
    }

    @Override
    public String toString() {
        return (index == UNKNOWN ? "an unknown index" : "index " + index) + " of term " + term;
    }
}
