package io.balsa.redis.store;

/** What the entries of a {@link KeyTable} make together. */
final class Totals {
    /** Of keys. */
    int size;
    /** What keys and values take on the heap, as {@link HeapCost} counts. */
    long usedBytes;
    /** Length of the longest value since the table was empty. */
    int longestValue;
    /** Bytes of the largest collection since the table was empty. */
    long largestCollection;

    private long shares;

    Totals copy() {
        Totals copy = new Totals();
        copy.size = size;
        copy.usedBytes = usedBytes;
        copy.longestValue = longestValue;
        copy.largestCollection = largestCollection;
        copy.shares = shares;
        return copy;
    }

    void valueChanged(Entry entry, boolean hashesByWords) {
        long cost = entry.computeCost();
        usedBytes += cost - entry.cost;
        entry.cost = cost;
        longestValue = Math.max(longestValue, entry.longestValue());
        largestCollection = Math.max(largestCollection, entry.members == null ? 0 : entry.members.heapBytes);
        long share = entry.computeShare(hashesByWords);
        shares += share - entry.share;
        entry.share = share;
    }

    void removed(Entry entry) {
        shares -= entry.share;
        usedBytes -= entry.cost;
        size--;
    }

    /** Depends on the keys and values alone, not on the order of what led to them. */
    long stateHash() {
        return Hash64.pair(shares, size);
    }
}
