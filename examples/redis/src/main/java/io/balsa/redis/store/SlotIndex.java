package io.balsa.redis.store;

import org.agrona.DirectBuffer;
import org.jspecify.annotations.Nullable;

/** Where the entry of a key is among the slots of a {@link KeyTable}: open addressing, never over half full. */
final class SlotIndex {
    /** Per bucket 0, or the low half of the key's hash above the slot + 1. */
    private final long[] buckets;

    /** @param slots how many entries there may be; a power of two */
    SlotIndex(int slots) {
        buckets = new long[2 * slots];
    }

    @Nullable
    Entry find(@Nullable Entry[] slots, DirectBuffer buffer, int offset, int length, long hash) {
        int mask = buckets.length - 1;
        int fragment = (int) hash;
        for (int i = fragment & mask; buckets[i] != 0; i = i + 1 & mask) {
            if ((int) (buckets[i] >>> 32) == fragment) {
                Entry entry = slots[(int) buckets[i] - 1];
                if (entry != null && entry.hash == hash && entry.hasKey(buffer, offset, length)) {
                    return entry;
                }
            }
        }
        return null;
    }

    void insert(Entry entry) {
        int mask = buckets.length - 1;
        int i = (int) entry.hash & mask;
        while (buckets[i] != 0) {
            i = i + 1 & mask;
        }
        buckets[i] = entry.hash << 32 | entry.slot + 1;
    }

    /** Closes the gap by moving back what probed past it, so that no tombstones slow the searches. */
    void remove(Entry entry) {
        int mask = buckets.length - 1;
        int gap = (int) entry.hash & mask;
        while ((int) buckets[gap] != entry.slot + 1) {
            gap = gap + 1 & mask;
        }
        for (int i = gap + 1 & mask; buckets[i] != 0; i = i + 1 & mask) {
            int home = (int) (buckets[i] >>> 32) & mask;
            if ((i - home & mask) >= (i - gap & mask)) {
                buckets[gap] = buckets[i];
                gap = i;
            }
        }
        buckets[gap] = 0;
    }
}
