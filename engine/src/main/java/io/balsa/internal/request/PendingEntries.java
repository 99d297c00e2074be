package io.balsa.internal.request;

import java.util.Arrays;

/**
 * The requesters that wait for entries which this node appended as leader: one slot for each entry, in the order of the log. Slots stay across a
 * step-down, because the outcome of an entry is decided by the commit of its first index, under any leader. Loop thread.
 */
public final class PendingEntries {
    private static final int INDEX = 0;
    private static final int TERM = 1;
    private static final int KIND = 2;
    private static final int SOURCE = 3;
    private static final int CORRELATION = 4;
    private static final int STRIDE = 5;

    private final Requester visited = new Requester();
    private long[] slots = new long[STRIDE];

    // Offsets in slots.
    private int head;
    private int tail;
    private int waiting;

    /** Decides about one requester. */
    @FunctionalInterface
    public interface Filter {
        /** @return whether it waits no longer */
        boolean removes(long index, Requester requester);
    }

    /** Notes the requester of the entry that begins at an index beyond {@link #lastIndex}. */
    void add(long index, long term, Requester requester) {
        if (tail == slots.length) {
            int used = tail - head;
            if (2 * used > slots.length) {
                slots = Arrays.copyOf(slots, 2 * slots.length);
            }
            System.arraycopy(slots, head, slots, 0, used);
            head = 0;
            tail = used;
        }
        slots[tail + INDEX] = index;
        slots[tail + TERM] = term;
        slots[tail + KIND] = requester.kind;
        slots[tail + SOURCE] = requester.source;
        slots[tail + CORRELATION] = requester.correlationId;
        tail += STRIDE;
        waiting++;
    }

    /** Where the oldest entry begins that has a requester; {@link Long#MAX_VALUE} for none. */
    public long firstIndex() {
        return waiting == 0 ? Long.MAX_VALUE : slots[head + INDEX];
    }

    /** Where the newest one begins; 0 for none. */
    long lastIndex() {
        return waiting == 0 ? 0 : slots[tail - STRIDE + INDEX];
    }

    /** Term in which the oldest was appended. */
    public long firstTerm() {
        return slots[head + TERM];
    }

    /** The requester of the oldest, which there is. */
    public Requester first(Requester into) {
        return read(head, into);
    }

    /** As {@link #first}, and forgets it. */
    public Requester removeFirst(Requester into) {
        read(head, into);
        head += STRIDE;
        waiting--;
        return into;
    }

    Requester removeLast(Requester into) {
        tail -= STRIDE;
        waiting--;
        return read(tail, into);
    }

    /** Forgets the requesters that the filter says, which must not change this table. */
    public void removeIf(Filter filter) {
        int kept = head;
        for (int at = head; at < tail; at += STRIDE) {
            if (filter.removes(slots[at + INDEX], read(at, visited))) {
                waiting--;
            } else {
                System.arraycopy(slots, at, slots, kept, STRIDE);
                kept += STRIDE;
            }
        }
        tail = kept;
    }

    /** Forgets all that wait from one source: a client that is gone, or an earlier incarnation of a member. */
    public void removeSource(int kind, long source) {
        removeIf((index, requester) -> requester.kind == kind && requester.source == source);
    }

    /** Gives up an array that has grown, when nobody waits. */
    public void releaseBuffers() {
        if (waiting == 0 && slots.length > STRIDE) {
            slots = new long[STRIDE];
            head = 0;
            tail = 0;
        }
    }

    /** How many entries have a requester. */
    public int size() {
        return waiting;
    }

    private Requester read(int at, Requester into) {
        return into.set((int) slots[at + KIND], slots[at + SOURCE], slots[at + CORRELATION]);
    }
}
