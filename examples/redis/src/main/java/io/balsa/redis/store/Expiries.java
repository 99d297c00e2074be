package io.balsa.redis.store;

import java.util.Arrays;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The entries that expire, the earliest first; of the same time in the order of their slots, which is the same on every replica. A
 * binary heap in which each entry knows its place.
 */
final class Expiries {
    /** Instead of a time, where nothing expires. */
    static final long NEVER = Long.MAX_VALUE;

    private static final int INITIAL_LENGTH = 16;

    private @Nullable Entry[] heap = new @Nullable Entry[INITIAL_LENGTH];
    private int size;

    /** When the next entry expires, or {@link #NEVER}. */
    long nextAtMs() {
        return size == 0 ? NEVER : at(0).expiresAtMs;
    }

    /** The entry that expires next, of which there is one. */
    Entry first() {
        return at(0);
    }

    int size() {
        return size;
    }

    /** The time of an entry may have changed; 0 is never. */
    void changed(Entry entry) {
        if (entry.expiresAtMs == 0) {
            remove(entry);
        } else if (entry.expiryPlace < 0) {
            if (size == heap.length) {
                heap = Arrays.copyOf(heap, 2 * size);
            }
            up(size++, entry);
        } else {
            settle(entry.expiryPlace, entry);
        }
    }

    /** An entry goes; one that does not expire may be given, too. */
    void remove(Entry entry) {
        int place = entry.expiryPlace;
        if (place < 0) {
            return;
        }
        entry.expiryPlace = -1;
        Entry last = at(--size);
        heap[size] = null;
        if (place < size) {
            settle(place, last);
        }
    }

    /** A copy takes the place of the entry that it was made of. */
    void replace(Entry copy) {
        if (copy.expiryPlace >= 0) {
            heap[copy.expiryPlace] = copy;
        }
    }

    private void settle(int place, Entry entry) {
        up(place, entry);
        down(entry.expiryPlace, entry);
    }

    private void up(int from, Entry entry) {
        int place = from;
        while (place > 0 && isBefore(entry, at((place - 1) / 2))) {
            put(place, at((place - 1) / 2));
            place = (place - 1) / 2;
        }
        put(place, entry);
    }

    private void down(int from, Entry entry) {
        int place = from;
        for (int child = 2 * place + 1; child < size; child = 2 * place + 1) {
            if (child + 1 < size && isBefore(at(child + 1), at(child))) {
                child++;
            }
            if (!isBefore(at(child), entry)) {
                break;
            }
            put(place, at(child));
            place = child;
        }
        put(place, entry);
    }

    private static boolean isBefore(Entry a, Entry b) {
        return a.expiresAtMs < b.expiresAtMs || a.expiresAtMs == b.expiresAtMs && a.slot < b.slot;
    }

    private void put(int place, Entry entry) {
        heap[place] = entry;
        entry.expiryPlace = place;
    }

    /** The entries by their places, which are below {@link #size}. */
    Entry at(int place) {
        return Objects.requireNonNull(heap[place]);
    }
}
