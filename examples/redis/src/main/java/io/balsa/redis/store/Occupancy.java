package io.balsa.redis.store;

import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;

/** How much the store holds and may hold. Written by the node's loop, read by any thread; each number is for itself. */
public final class Occupancy {
    /** The room of a node that has not told how much it can hold. */
    public static final long UNTOLD = Long.MAX_VALUE;

    private final int longestAnswer;
    private final AtomicLong index = new AtomicLong();
    private final AtomicLong usedBytes = new AtomicLong();
    private final AtomicLong longestValue = new AtomicLong();
    private final AtomicLong largestCollection = new AtomicLong();
    private final AtomicReference<Rooms> rooms = new AtomicReference<>(Rooms.NONE);

    /** @param longestAnswer bytes of the longest answer that the store gives */
    public Occupancy(int longestAnswer) {
        this.longestAnswer = longestAnswer;
    }

    void set(long newIndex, long newUsedBytes, long newLongestValue) {
        usedBytes.setRelease(newUsedBytes);
        longestValue.setRelease(newLongestValue);
        // After the others: who sees this index sees what it brought.
        index.setRelease(newIndex);
    }

    /** Keys went between two commands. */
    void setUsedBytes(long newUsedBytes) {
        usedBytes.setRelease(newUsedBytes);
    }

    void setLargestCollection(long bytes) {
        largestCollection.setRelease(bytes);
    }

    void setRooms(Rooms told) {
        rooms.setRelease(told);
    }

    /** Last index in the log that the numbers reflect. */
    public long index() {
        return index.getAcquire();
    }

    /** What keys and values take on the heap, as {@link HeapCost} counts. */
    public long usedBytes() {
        return usedBytes.getAcquire();
    }

    /** Length of the longest value since the store was empty. */
    public int longestValue() {
        return (int) longestValue.getAcquire();
    }

    /** What the largest collection has taken since the store was empty: more than its members take in an answer. */
    public long largestCollection() {
        return largestCollection.getAcquire();
    }

    /** Bytes of the longest answer that the store gives. */
    public int longestAnswer() {
        return longestAnswer;
    }

    /** How much each node can hold. The same object until another one tells. */
    public Rooms rooms() {
        return rooms.getAcquire();
    }
}
