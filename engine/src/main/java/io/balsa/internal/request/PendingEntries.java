package io.balsa.internal.request;

import org.agrona.BitUtil;

/**
 * Who waits for which entry that this node appended as leader: by index, in arrays that grow to the longest run of
 * uncommitted entries. What is here stays across a step-down, because the truth about an entry comes with the commit of its
 * index, whoever leads. Loop thread.
 */
public final class PendingEntries {
    private long[] terms;
    private long[] sources;
    private long[] correlationIds;
    private byte[] kinds;
    private int mask;
    private long low = 1;
    private long high;
    private int size;

    public PendingEntries(int initialCapacity) {
        int capacity = BitUtil.findNextPositivePowerOfTwo(Math.max(2, initialCapacity));
        terms = new long[capacity];
        sources = new long[capacity];
        correlationIds = new long[capacity];
        kinds = new byte[capacity];
        mask = capacity - 1;
    }

    /** Notes who waits for the entry at an index, where {@link #isAt} says that nobody does. */
    void add(long index, long term, Requester requester) {
        if (size == 0) {
            low = index;
            high = index;
        }
        while (Math.max(high, index) - Math.min(low, index) > mask) {
            grow();
        }
        low = Math.min(low, index);
        high = Math.max(high, index);
        int slot = (int) index & mask;
        terms[slot] = term;
        sources[slot] = requester.source;
        correlationIds[slot] = requester.correlationId;
        kinds[slot] = (byte) requester.kind;
        size++;
    }

    /** Whether anybody waits for an index. */
    public boolean isAt(long index) {
        return size > 0 && index >= low && index <= high && kinds[(int) index & mask] != Requester.NONE;
    }

    /** Whether a call of this process waits for what was appended at an index in that term. */
    boolean isLocalAt(long index, long term) {
        int slot = (int) index & mask;
        return isAt(index) && kinds[slot] == Requester.LOCAL && terms[slot] == term;
    }

    /** Says who waits for an index, and forgets it; {@link #isAt} holds. @return the term that was appended in */
    public long take(long index, Requester requester) {
        int slot = (int) index & mask;
        requester.set(kinds[slot], sources[slot], correlationIds[slot]);
        kinds[slot] = Requester.NONE;
        size--;
        return terms[slot];
    }

    /** Nobody waits for an index up to this one any more. */
    public void passed(long index) {
        low = Math.max(low, Math.min(index, high) + 1);
    }

    /** Lowest index that somebody may wait for. */
    public long low() {
        return low;
    }

    /** Highest index that somebody may wait for. */
    public long high() {
        return high;
    }

    /** Forgets all that wait from one source: a client that is gone, or an earlier life of a member. */
    public void removeSource(int kind, long source) {
        for (long index = low; size > 0 && index <= high; index++) {
            int slot = (int) index & mask;
            if (kinds[slot] == kind && sources[slot] == source) {
                kinds[slot] = Requester.NONE;
                size--;
            }
        }
    }

    /** How many wait. */
    public int size() {
        return size;
    }

    private void grow() {
        int capacity = terms.length * 2;
        long[] largerTerms = new long[capacity];
        long[] largerSources = new long[capacity];
        long[] largerCorrelationIds = new long[capacity];
        byte[] largerKinds = new byte[capacity];
        for (long index = low; index <= high; index++) {
            int from = (int) index & mask;
            int to = (int) index & (capacity - 1);
            largerTerms[to] = terms[from];
            largerSources[to] = sources[from];
            largerCorrelationIds[to] = correlationIds[from];
            largerKinds[to] = kinds[from];
        }
        terms = largerTerms;
        sources = largerSources;
        correlationIds = largerCorrelationIds;
        kinds = largerKinds;
        mask = capacity - 1;
    }
}
