package io.balsa.typed.internal.table;

import org.jspecify.annotations.Nullable;

/**
 * The time for which a snapshot reads the pages of tables. Afterwards the tables change those pages in place again. Otherwise each snapshot
 * would make them copy every page once, and the collector would pause the node to move all those copies.
 */
public final class Loan implements AutoCloseable {
    private volatile boolean isClosed;
    private volatile boolean isPermanent;
    private volatile @Nullable SavedLeaves saved;

    /** @param isOnlyScanned whether large tables are read only by {@link PageScan} and {@link Footprint}, never as maps */
    public Loan(boolean isOnlyScanned) {
        saved = isOnlyScanned ? new SavedLeaves() : null;
    }

    public void requireOpen() {
        if (isClosed) {
            throw new IllegalStateException("a snapshot can be written only once: take another one");
        }
    }

    /** The borrowed pages are not read any more. */
    @Override
    public void close() {
        isClosed = true;
        saved = null;
    }

    /** Null if the lenders must copy their leaves, and after the loan. */
    @Nullable
    SavedLeaves saved() {
        return saved;
    }

    /** The pages have been passed on, to a table that may outlive the snapshot. */
    void makePermanent() {
        isPermanent = true;
    }

    boolean hasEnded() {
        return isClosed && !isPermanent;
    }
}
