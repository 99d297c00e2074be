package io.balsa.internal.membership;

/**
 * Rounds in which a leader makes sure that it still is one, before it answers reads (ReadIndex, dissertation §6.4). All
 * reads that arrive before a round's appends leave share it; each round has a number never used before.
 */
public final class ReadRounds {
    /** Confirmed from the start, for reads that need no round. */
    public static final long NONE = 0;

    private long newestRound;
    private boolean left = true;

    /** The round that a read arriving now has to wait for. */
    public long open() {
        if (left) {
            newestRound++;
            left = false;
        }
        return newestRound;
    }

    /** The newest round has left, or is about to: reads from now on need the next. */
    public void onLeft() {
        left = true;
    }

    public long newestRound() {
        return newestRound;
    }
}
