package io.balsa.internal.statemachine;

import java.util.Arrays;
import java.util.BitSet;

/**
 * A sorted set of session ids that is iterated without allocating. A removal only marks its slot, so that many sessions can expire at once,
 * and a resumed session finds its slot again. Loop thread.
 */
final class SessionList {
    private static final int FIRST_CAPACITY = 4;

    private final BitSet present = new BitSet();
    private long[] ids;
    private int slots;
    private int size;

    /** The slot that {@link #next} returned last, which saves an iteration its searches. */
    private int cursor;

    /** @param sorted distinct ids; not copied */
    SessionList(long[] sorted) {
        ids = sorted;
        slots = sorted.length;
        size = slots;
        present.set(0, slots);
    }

    /** The lowest id above that one; 0 for none. */
    long next(long after) {
        int found = cursor < slots && ids[cursor] == after ? cursor : find(after);
        int slot = present.nextSetBit(found >= 0 ? found + 1 : ~found);
        if (slot < 0) {
            return 0;
        }
        cursor = slot;
        return ids[slot];
    }

    void add(long id) {
        if (find(id) < 0) {
            insert(id);
        }
        int slot = find(id);
        size += present.get(slot) ? 0 : 1;
        present.set(slot);
    }

    void remove(long id) {
        int slot = find(id);
        if (slot >= 0 && present.get(slot)) {
            present.clear(slot);
            size--;
        }
    }

    private int find(long id) {
        return Arrays.binarySearch(ids, 0, slots, id);
    }

    /** A new session has the highest id, and a resumed one still has its slot, so this normally appends. */
    private void insert(long id) {
        if (slots == ids.length) {
            compact();
        }
        int slot = ~find(id);
        for (int i = slots++; i > slot; i--) {
            ids[i] = ids[i - 1];
            present.set(i, present.get(i - 1));
        }
        ids[slot] = id;
        present.clear(slot);
    }

    private void compact() {
        long[] kept = new long[Math.max(FIRST_CAPACITY, 2 * size)];
        slots = 0;
        for (int slot = present.nextSetBit(0); slot >= 0; slot = present.nextSetBit(slot + 1)) {
            kept[slots++] = ids[slot];
        }
        ids = kept;
        present.clear();
        present.set(0, slots);
    }
}
